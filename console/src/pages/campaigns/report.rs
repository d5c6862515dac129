//! A campaign's results by hour.

use leptos::prelude::*;

use super::CampaignId;
use crate::api::operations::{download_campaign_report_xlsx, get_campaign_report};
use crate::api::types::{Campaign, CampaignReport};
use crate::components::{Bar, EmptyState, Load, bar_chart, description_list, load};
use crate::lang::t;
use crate::pages::calls::announcements;
use crate::pages::reports::XlsxButton;
use crate::time;

#[component]
pub fn Report(id: CampaignId, campaign: Load<Campaign>) -> impl IntoView {
    let report = load(move || get_campaign_report(&id.get_value()));
    // Reload when the campaign's call count changes.
    Effect::new(move |before: Option<u32>| {
        let calls = campaign.get().map_or(0, |current| current.progress.calls);
        if before.is_some_and(|before| before != calls) {
            report.reload();
        }
        calls
    });
    report.show(move |report| render(id, report))
}

fn render(id: CampaignId, report: CampaignReport) -> AnyView {
    if report.hours.is_empty() {
        return view! {
            <EmptyState title=t("还没有通话", "No calls yet") advice=t("第一通电话结束后即可查看报表。", "The report appears after the first call ends.")/>
        }.into_any();
    }
    let percent = format!("{:.1} %", report.answer_rate * 100.0);
    let entries = vec![
        (t("接通率", "Answer rate"), view! { <span class="num">{percent}</span> }.into_any()),
        (t("通话", "Calls"), view! { <span class="num">{report.calls.all}</span> }.into_any()),
        (
            t("按键确认", "Confirmed"),
            view! { <span class="num">{report.calls.confirmed}</span> }.into_any(),
        ),
        (
            t("总时长", "Talk time"),
            view! { <span class="num">{time::format_duration(report.talk_s as f64)}</span> }
                .into_any(),
        ),
        (
            t("平均时长", "Average talk time"),
            view! { <span class="num">{time::format_duration(report.mean_talk_s)}</span> }
                .into_any(),
        ),
    ];
    let caption = format!("{}{}", report.calls.all, t(" 通电话，按小时统计", " calls, by hour"));
    let step = report.hours.len().div_ceil(8).max(1);
    let data = report.hours.iter().enumerate().map(|(at, hour)| {
        let start = time::format_datetime(time::parse_ms(&hour.at));
        let start = start.get(5..13).unwrap_or_default();
        let tooltip = format!(
            "{start}:00  {}{}{}",
            hour.answered,
            t(" 接听 / ", " answered of "),
            hour.calls
        );
        let label = if at % step == 0 { start.replace(' ', "\u{a0}") } else { String::new() };
        Bar { label, tooltip, total: f64::from(hour.calls), filled: f64::from(hour.answered) }
    });
    let request = move || download_campaign_report_xlsx(&id.get_value());
    let numbers = format!("/campaigns/{}?tab=numbers", report.campaign_id);
    view! {
        <div class="panel">{description_list(entries)}</div>
        {announcements::counts(report.announcements, &numbers)}
        <section class="part"><header class="spaced"><h2>{t("每小时通话", "Calls per hour")}</h2><XlsxButton request/></header>
        <div class="panel">{bar_chart(&caption, data.collect())}</div></section>
    }
    .into_any()
}
