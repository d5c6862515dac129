//! What a campaign is expected to cost.

use leptos::prelude::*;

use crate::api::types::CampaignEstimate;
use crate::components::{Callout, Tone, money};
use crate::lang::t;

pub fn view(estimate: CampaignEstimate) -> AnyView {
    let basis = format!(
        "{}{}{}{}{}",
        t("按 ", "For one run, if every number ("),
        estimate.numbers,
        t(" 个号码各接听一次、每通 ", ") answers once and each call lasts "),
        estimate.assumed_duration_s,
        t(" 秒估算，不含呼叫坐席和转接的费用。", " s. Calls to agents and transfers cost extra."),
    );
    let unrated = (estimate.unrated > 0).then(|| {
        view! { <p>{t("没有费率、不会呼叫的号码：", "Numbers without a rate, which will not be called: ")}{estimate.unrated}</p> }
    });
    let shortfall = (!estimate.is_covered).then(|| match estimate.limited_by.as_deref() {
        Some("daily_spend") => t(
            "预计会达到每日消费上限，届时任务暂停，次日自动继续。",
            "The campaign may pause at the daily spending limit, and resume the next day.",
        ),
        Some("monthly_spend") => t(
            "预计会达到每月消费上限，届时任务暂停，次月自动继续。",
            "The campaign may pause at the monthly spending limit, and resume the next month.",
        ),
        _ => t(
            "可用金额可能不够。用完后任务将暂停，直到充值。",
            "Your funds may run out. The campaign then pauses until a top-up.",
        ),
    });
    let tone = if shortfall.is_some() || unrated.is_some() { Tone::Warn } else { Tone::Neutral };
    view! {
        <Callout tone>
            <strong>{t("预估费用：", "Estimated cost: ")}{money(&estimate.amount)}</strong>
            <p>{basis}</p>{unrated}<p>{shortfall}</p>
        </Callout>
    }
    .into_any()
}
