//! A campaign's numbers: filtered, paged by position, and linked to their calls.

use leptos::prelude::*;

use crate::api::operations::{download_campaign_numbers, list_campaign_numbers};
use crate::api::types::{CampaignNumber, CampaignNumberStatus};
use crate::components::{
    Column, Tone, badge, choice, column, column_with, cursor, download, empty_state, filters,
    listing, load, nothing, text,
};
use crate::lang::t;
use crate::{router, time};

const FILTERS: [&str; 2] = ["search", "status"];

pub fn view(id: String) -> AnyView {
    let (list_id, link_id) = (id.clone(), id.clone());
    let numbers = load(move || {
        let request = list_campaign_numbers(&list_id).router_params(&FILTERS);
        request.param("limit", "50").param("after", &cursor())
    });
    let statuses =
        CampaignNumberStatus::ALL.iter().map(|entry| (entry.as_str(), status(entry.as_str()).1));
    let statuses: Vec<_> = std::iter::once(("", t("全部", "All"))).chain(statuses).collect();
    let fields = vec![
        text("search", t("号码或用户数据", "Number or user data")),
        choice("status", t("结果", "Result"), &statuses),
    ];
    let empty_view = || {
        if FILTERS.iter().all(|name| router::query_param(name).is_empty()) {
            return empty_state(t("没有号码", "No numbers"), "", nothing());
        }
        let advice = t("请调整或清除筛选条件。", "Change or clear the filters.");
        empty_state(t("没有符合条件的号码", "No matching numbers"), advice, nothing())
    };
    let download_button =
        download("numbers.csv", t("下载全部", "Download all"), "text/csv", move || {
            download_campaign_numbers(&id)
        });
    let list = listing(
        numbers,
        |page| (page.numbers, page.next_after.map(|after| after.to_string())),
        move || columns(link_id.clone()),
        None,
        empty_view,
    );
    view! { <div class="spaced report-tools">{filters(fields)}{download_button}</div>{list} }
        .into_any()
}

fn columns(campaign: String) -> Vec<Column<CampaignNumber>> {
    vec![
        column(t("号码", "Number"), "num", |entry: &CampaignNumber| {
            entry.number.clone().into_any()
        }),
        column(t("结果", "Result"), "", result),
        column(t("通话", "Calls"), "num", |entry| entry.calls.into_any()),
        column(t("下次", "Next"), "num", |entry| time::timestamp_opt(entry.next_at.as_ref())),
        column(t("用户数据", "User data"), "wide", |entry| entry.userdata.clone().into_any()),
        column_with("", "", move |entry: &CampaignNumber| {
            let (campaign, number) =
                (router::encode_component(&campaign), router::encode_component(&entry.number));
            let calls = router::href(&format!("/calls?requestId={campaign}&to={number}"));
            (entry.calls > 0)
                .then(|| view! { <a href=calls>{t("查看通话", "View calls")}</a> })
                .into_any()
        }),
    ]
}

fn result(entry: &CampaignNumber) -> AnyView {
    let (tone, label) = status(entry.result.as_deref().unwrap_or(&entry.state));
    let reason = entry.rule.as_deref().map(|rule| crate::labels::call_rule(rule).to_owned());
    let reason = reason.map(|reason| view! { <span class="soft">{reason}</span> });
    view! { <span class="stack">{badge(tone, label)}{reason}</span> }.into_any()
}

fn status(name: &str) -> (Tone, &'static str) {
    match name {
        "waiting" => (Tone::Neutral, t("等待", "Waiting")),
        "out" => (Tone::Busy, t("正在呼叫", "In progress")),
        "confirmed" => (Tone::Good, t("按键确认", "Confirmed")),
        "answered" => (Tone::Good, t("接听", "Answered")),
        "no_answer" => (Tone::Warn, t("无人接听", "No answer")),
        "busy" => (Tone::Warn, t("占线", "Busy")),
        "declined" => (Tone::Warn, t("拒接", "Declined")),
        "no_such_number" => (Tone::Bad, t("空号", "Unallocated number")),
        "refused" => (Tone::Bad, t("规则拦截", "Blocked by policy")),
        "cancelled" => (Tone::Neutral, t("已取消", "Cancelled")),
        _ => (Tone::Bad, t("接续失败", "Connection failed")),
    }
}
