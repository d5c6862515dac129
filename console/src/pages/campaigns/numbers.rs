//! A campaign's numbers: filtered, paged by position, and linked to their calls.

use leptos::prelude::*;

use super::CampaignId;
use crate::api::operations::{download_campaign_numbers_xlsx, list_campaign_numbers};
use crate::api::types::{CampaignNumber, CampaignNumberStatus};
use crate::components::{
    Column, EmptyState, Filters, Listing, Tone, badge, choice, column, column_with, cursor, load,
    text,
};
use crate::lang::t;
use crate::pages::calls::announcements;
use crate::pages::reports::XlsxButton;
use crate::{router, time};

const FILTERS: [&str; 3] = ["search", "status", "announcement"];
/// Further columns of the list follow the result, so that it stays on the screen.
const LEADING_COLUMNS: usize = 3;

#[component]
pub fn Numbers(id: CampaignId) -> impl IntoView {
    let numbers = load(move || {
        let request = list_campaign_numbers(&id.get_value()).router_params(&FILTERS);
        request.param("limit", "50").param("after", &cursor())
    });
    let statuses =
        CampaignNumberStatus::ALL.iter().map(|entry| (entry.as_str(), status(entry.as_str()).1));
    let statuses: Vec<_> = std::iter::once(("", t("全部", "All"))).chain(statuses).collect();
    let fields = vec![
        text("search", t("号码或客户信息", "Number or customer")),
        choice("status", t("结果", "Result"), &statuses),
        announcements::filter(),
    ];
    let empty_view = || {
        if FILTERS.iter().all(|name| router::query_param(name).is_empty()) {
            return view! { <EmptyState title=t("没有号码", "No numbers")/> }.into_any();
        }
        let advice = t("请调整或清除筛选条件。", "Change or clear the filters.");
        view! { <EmptyState title=t("没有符合条件的号码", "No matching numbers") advice/> }
            .into_any()
    };
    let download = move || download_campaign_numbers_xlsx(&id.get_value()).router_params(&FILTERS);
    let columns = move || {
        let page = numbers.get_untracked().unwrap_or_default();
        let mut columns = columns(id, &page.numbers);
        let mut own = page.columns.into_iter().flatten().enumerate().map(list_column);
        columns.splice(1..1, own.by_ref().take(LEADING_COLUMNS));
        columns.extend(own);
        columns
    };
    view! {
        <div class="spaced report-tools"><Filters fields/><XlsxButton request=download/></div>
        <Listing data=numbers rows=|page| (page.numbers, page.next_after.map(|after| after.to_string())) columns>
            {empty_view}
        </Listing>
    }
}

/// One of the contact list's own columns.
fn list_column((index, name): (usize, String)) -> Column<CampaignNumber> {
    let cell = move |entry: &CampaignNumber| {
        let value = entry.values.iter().flatten().nth(index).filter(|value| !value.is_empty());
        value.map(|value| view! { <span class="list-value" title=value.clone()>{value.clone()}</span> }).into_any()
    };
    Column { title: name.into(), ..column_with("", "", cell) }
}

fn columns(id: CampaignId, rows: &[CampaignNumber]) -> Vec<Column<CampaignNumber>> {
    let mut columns = vec![
        column(t("号码", "Number"), "num", |entry: &CampaignNumber| {
            entry.number.clone().into_any()
        }),
        column(t("结果", "Result"), "", result),
        column(t("呼叫次数", "Calls"), "num", |entry| entry.calls.into_any()),
    ];
    if rows.iter().any(|entry| entry.next_at.is_some()) {
        columns.push(column(t("下次呼叫", "Next call"), "num", |entry| {
            time::timestamp_opt(entry.next_at.as_ref())
        }));
    }
    if rows.iter().any(|entry| entry.userdata.is_some()) {
        columns.push(column(t("用户数据", "User data"), "wide", |entry| {
            entry.userdata.clone().into_any()
        }));
    }
    columns.push(column_with("", "", move |entry: &CampaignNumber| {
        let [campaign, number] =
            [&id.get_value(), &entry.number].map(|text| router::encode_component(text));
        let calls = router::href(&format!("/calls?requestId={campaign}&to={number}"));
        (entry.calls > 0)
            .then(|| view! { <a href=calls>{t("查看通话", "View calls")}</a> })
            .into_any()
    }));
    columns
}

fn result(entry: &CampaignNumber) -> AnyView {
    let (tone, label) = status(entry.result.as_deref().unwrap_or(&entry.state));
    let reason = entry.rule.as_deref().map(|rule| crate::labels::call_rule(rule).to_owned());
    let reason = reason.map(|reason| view! { <span class="soft">{reason}</span> });
    let note = announcements::note(entry.announcement.map(|class| class.as_str()));
    view! { <span class="stack">{badge(tone, label)}{note}{reason}</span> }.into_any()
}

pub(super) fn status(name: &str) -> (Tone, &'static str) {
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
