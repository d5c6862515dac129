//! A campaign's numbers: filtered, paged by position, and linked to their calls.

use leptos::prelude::*;

use crate::address;
use crate::api::operations::{download_campaign_numbers, list_campaign_numbers};
use crate::api::types::{CampaignNumber, CampaignNumberStatus};
use crate::lang::t;
use crate::part::{
    Column, Tone, badge, choice, column, column_with, cursor, download, empty, filters, listing,
    load, nothing, text,
};
use crate::time;

const FILTERS: [&str; 2] = ["search", "status"];

pub fn view(id: String) -> AnyView {
    let (listed, linked) = (id.clone(), id.clone());
    let found = load(move || {
        let request = list_campaign_numbers(&listed).with_asked(&FILTERS);
        request.with("limit", "50").with("after", &cursor())
    });
    let statuses =
        CampaignNumberStatus::ALL.iter().map(|one| (one.as_str(), status(one.as_str()).1));
    let statuses: Vec<_> = std::iter::once(("", t("全部", "All"))).chain(statuses).collect();
    let fields = vec![
        text("search", t("号码或用户数据", "Number or user data")),
        choice("status", t("结果", "Result"), &statuses),
    ];
    let none = || {
        if FILTERS.iter().all(|name| address::asked(name).is_empty()) {
            return empty(t("没有号码", "No numbers"), "", nothing());
        }
        let next = t("请调整或清除筛选条件。", "Change or clear the filters.");
        empty(t("没有符合条件的号码", "No matching numbers"), next, nothing())
    };
    let all = download("numbers.csv", t("下载全部", "Download all"), "text/csv", move || {
        download_campaign_numbers(&id)
    });
    let list = listing(
        found,
        |page| (page.numbers, page.next_after.map(|after| after.to_string())),
        move || columns(linked.clone()),
        None,
        none,
    );
    view! { <div class="between report-tools">{filters(fields)}{all}</div>{list} }.into_any()
}

fn columns(campaign: String) -> Vec<Column<CampaignNumber>> {
    vec![
        column(t("号码", "Number"), "num", |one: &CampaignNumber| one.number.clone().into_any()),
        column(t("结果", "Result"), "", result),
        column(t("通话", "Calls"), "num", |one| one.calls.into_any()),
        column(t("下次", "Next"), "num", |one| time::when_some(one.next_at.as_ref())),
        column(t("用户数据", "User data"), "wide", |one| one.userdata.clone().into_any()),
        column_with("", "", move |one: &CampaignNumber| {
            let (campaign, number) = (address::part(&campaign), address::part(&one.number));
            let calls = address::href(&format!("/calls?requestId={campaign}&to={number}"));
            (one.calls > 0)
                .then(|| view! { <a href=calls>{t("查看通话", "View calls")}</a> })
                .into_any()
        }),
    ]
}

fn result(one: &CampaignNumber) -> AnyView {
    let (tone, word) = status(one.result.as_deref().unwrap_or(&one.state));
    let why = one.rule.as_deref().map(|rule| crate::words::call_rule(rule).to_owned());
    let why = why.map(|why| view! { <span class="soft">{why}</span> });
    view! { <span class="stack">{badge(tone, word)}{why}</span> }.into_any()
}

fn status(name: &str) -> (Tone, &'static str) {
    match name {
        "waiting" => (Tone::Plain, t("等待", "Waiting")),
        "out" => (Tone::Busy, t("正在呼叫", "In progress")),
        "confirmed" => (Tone::Good, t("按键确认", "Confirmed")),
        "answered" => (Tone::Good, t("接听", "Answered")),
        "no_answer" => (Tone::Warn, t("无人接听", "No answer")),
        "busy" => (Tone::Warn, t("占线", "Busy")),
        "declined" => (Tone::Warn, t("拒接", "Declined")),
        "no_such_number" => (Tone::Bad, t("空号", "Unallocated number")),
        "refused" => (Tone::Bad, t("规则拦截", "Blocked by policy")),
        "cancelled" => (Tone::Plain, t("已取消", "Cancelled")),
        _ => (Tone::Bad, t("接续失败", "Connection failed")),
    }
}
