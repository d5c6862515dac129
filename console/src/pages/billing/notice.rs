//! The notice above every page while the account's funds are low or gone.

use leptos::prelude::*;

use crate::api::types::BalanceStatus;
use crate::components::Callout;
use crate::lang::t;
use crate::router;
use crate::shell::Features;

#[component]
pub fn FundsNotice() -> impl IntoView {
    let balance = Features::current().balance;
    let status = Memo::new(move |_| Some(balance?.get()?.status));
    move || {
        let status = status.get()?;
        let text = match status {
            BalanceStatus::Low => t(
                "余额已降至预警值，请及时联系平台运营方充值。",
                "Your balance is low. Ask the platform operator for a top-up. ",
            ),
            BalanceStatus::Exhausted => t(
                "余额不足，收费通话已无法接通。请联系平台运营方充值。",
                "You are out of funds, so chargeable calls are refused. Ask the platform operator for a top-up. ",
            ),
            BalanceStatus::DailyLimit => t(
                "今日消费已达上限，收费通话将于明日恢复。",
                "You have reached the daily spending limit. Chargeable calls are refused until tomorrow. ",
            ),
            BalanceStatus::MonthlyLimit => t(
                "本月消费已达上限，收费通话将于下月恢复。",
                "You have reached the monthly spending limit. Chargeable calls are refused until next month. ",
            ),
            _ => return None,
        };
        let link = (router::path() != "/billing").then(
            || view! { <a href=router::href("/billing")>{t("查看余额", "View balance")}</a> },
        );
        Some(view! { <Callout tone=super::describe(status).0>{text}{link}</Callout> })
    }
}
