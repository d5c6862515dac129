//! Tables of rates.

use leptos::prelude::*;

use super::AccountSid;
use crate::api::operations::list_rates;
use crate::api::types::{RateDirection, RatePage, TariffRate};
use crate::components::{Column, EmptyState, Filters, Listing, column, cursor, load, money, text};
use crate::lang::t;

/// The rates that an account pays.
#[component]
pub fn AccountRates(account: AccountSid) -> impl IntoView {
    let rates = load(move || {
        let request = list_rates().in_account(&account.get_value()).router_params(&["prefix"]);
        request.param("limit", "50").param("cursor", &cursor())
    });
    view! {
        {filter()}
        <Listing data=rates rows=|page: RatePage| (page.rates, page.next_cursor) columns>{empty()}</Listing>
    }
}

pub fn filter() -> AnyView {
    view! { <Filters fields=vec![text("prefix", t("查找前缀或号码", "Find a prefix or number"))]/> }
        .into_any()
}

pub fn empty() -> AnyView {
    let advice = t(
        "没有费率的号码无法呼出；没有费率的呼入不收费。",
        "Without a rate, an outbound call is refused and an inbound call is free.",
    );
    view! { <EmptyState title=t("没有费率", "No rates") advice/> }.into_any()
}

pub fn prefix_label(prefix: &str) -> &str {
    if prefix == "*" { t("所有号码", "All numbers") } else { prefix }
}

pub fn direction_label(direction: RateDirection) -> &'static str {
    match direction {
        RateDirection::Outbound => t("呼出", "Outbound"),
        RateDirection::Inbound => t("呼入", "Inbound"),
    }
}

pub fn columns() -> Vec<Column<TariffRate>> {
    vec![
        column(t("号码前缀", "Prefix"), "num", |rate: &TariffRate| {
            prefix_label(&rate.prefix).to_owned().into_any()
        }),
        column(t("方向", "Direction"), "", |rate| direction_label(rate.direction).into_any()),
        column(t("每分钟单价", "Per minute"), "num", |rate| money(&rate.price)),
        column(t("接通费", "Connection fee"), "num", |rate| money(&rate.connection_fee)),
        column(t("首段时长（秒）", "First block (s)"), "num", |rate| {
            rate.first_block_s.into_any()
        }),
        column(t("计费步长（秒）", "Increment (s)"), "num", |rate| {
            rate.increment_s.into_any()
        }),
        column(t("生效日期", "Effective from"), "num", |rate| {
            rate.effective_from.as_deref().unwrap_or("—").to_owned().into_any()
        }),
    ]
}
