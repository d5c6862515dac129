//! The operator's list of every account's balance.

use leptos::prelude::*;

use super::post_entry::{EntryDialogs, Posting};
use super::{account_name, describe, status_badge};
use crate::api::operations::{list_balances, list_tariff_summaries};
use crate::api::types::{AccountBalance, BalanceList, BalanceStatus, TariffSummaries};
use crate::components::{
    Column, EmptyState, Filters, Listing, Load, PageHeader, choice, column, column_with, load,
    money_opt, page_of, text,
};
use crate::lang::t;
use crate::router::{self, encode_component, query_param};

#[component]
pub fn BalancesPage() -> impl IntoView {
    let (balances, tariffs) = (load(list_balances).poll(15), load(list_tariff_summaries));
    let posting = Posting::new();
    let mut statuses = vec![("", t("全部", "All"))];
    statuses.extend(BalanceStatus::ALL.iter().map(|&status| (status.as_str(), describe(status).1)));
    let fields = vec![
        text("account", t("账号名称或 AccountSid", "Name or AccountSid")),
        choice("status", t("状态", "Status"), &statuses),
    ];
    let rows = |list: BalanceList| {
        let (name, status) = (query_param("account").to_lowercase(), query_param("status"));
        page_of(list.balances.into_iter().filter(|row| {
            (status.is_empty() || row.status.as_str() == status)
                && (account_name(row).to_lowercase().contains(&name)
                    || row.account_sid.eq_ignore_ascii_case(&name))
        }))
    };
    let subtitle = t(
        "在账号设置中选择资费即可开启计费。建议先充值，以免通话中断。",
        "To turn billing on, choose a tariff in the account's settings. Top up first, so that its calls continue.",
    );
    view! {
        <PageHeader title=t("账号余额", "Balances") subtitle/>
        <Filters fields/>
        <Listing data=balances rows columns=move || columns(posting, tariffs)>
            <EmptyState title=t("没有符合条件的账号", "No matching accounts")/>
        </Listing>
        <EntryDialogs posting on_posted=move || balances.reload()/>
    }
}

fn columns(posting: Posting, tariffs: Load<TariffSummaries>) -> Vec<Column<AccountBalance>> {
    let tariffs = tariffs.get().unwrap_or_default().tariffs;
    vec![
        column(t("账号", "Account"), "brief", |row: &AccountBalance| {
            let name = account_name(row).to_owned();
            if row.status == BalanceStatus::Deleted {
                return name.into_any();
            }
            let to = router::href(&format!("/balances/{}", encode_component(&row.account_sid)));
            view! { <a class="row" href=to>{name}</a> }.into_any()
        }),
        column(t("状态", "Status"), "", |row| status_badge(row.status)),
        column_with(t("资费", "Tariff"), "brief", move |row: &AccountBalance| {
            let name = row.tariff.as_deref().unwrap_or("—");
            let tariff = tariffs.iter().find(|tariff| tariff.name == name);
            tariff.and_then(|tariff| tariff.title.as_deref()).unwrap_or(name).to_owned().into_any()
        }),
        column(t("余额", "Balance"), "num", |row| money_opt(row.amount.as_deref())),
        column(t("授信额度", "Credit limit"), "num", |row| {
            money_opt(row.credit_limit.as_deref())
        }),
        column(t("可用金额", "Available"), "num", |row| money_opt(row.available.as_deref())),
        column(t("本月消费", "Spent this month"), "num", |row| {
            money_opt(row.spent_this_month.as_deref())
        }),
        column_with("", "", move |row| posting.buttons(row)),
    ]
}
