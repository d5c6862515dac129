//! What a campaign has come to, hour by hour.

use leptos::prelude::*;

use crate::api::operations::{download_campaign_report, get_campaign_report};
use crate::api::types::{Campaign, CampaignReport};
use crate::lang::t;
use crate::part::{Bar, Load, bars, download, empty, facts, load, nothing};
use crate::time;

pub fn view(id: String, campaign: Load<Campaign>) -> AnyView {
    let wanted = id.clone();
    let report = load(move || get_campaign_report(&wanted));
    // It is counted anew when the campaign has gone on.
    Effect::new(move |before: Option<u32>| {
        let calls = campaign.get().map_or(0, |one| one.progress.calls);
        if before.is_some_and(|before| before != calls) {
            report.again();
        }
        calls
    });
    report.show(move |report| draw(&id, report))
}

fn draw(id: &str, report: CampaignReport) -> AnyView {
    if report.hours.is_empty() {
        return empty(
            t("还没有通话", "No calls yet"),
            t("第一通电话结束后即可查看报表。", "The report appears after the first call ends."),
            nothing(),
        );
    }
    let percent = format!("{:.1} %", report.answer_rate * 100.0);
    let known = vec![
        (t("接通率", "Answer rate"), view! { <span class="num">{percent}</span> }.into_any()),
        (t("通话", "Calls"), view! { <span class="num">{report.calls.all}</span> }.into_any()),
        (
            t("按键确认", "Confirmed"),
            view! { <span class="num">{report.calls.confirmed}</span> }.into_any(),
        ),
        (
            t("总时长", "Talk time"),
            view! { <span class="num">{time::length(report.talk_s as f64)}</span> }.into_any(),
        ),
        (
            t("平均时长", "Average talk time"),
            view! { <span class="num">{time::length(report.mean_talk_s)}</span> }.into_any(),
        ),
    ];
    let about = format!("{}{}", report.calls.all, t(" 通电话，按小时统计", " calls, by hour"));
    let step = report.hours.len().div_ceil(8).max(1);
    let drawn = report.hours.iter().enumerate().map(|(at, hour)| {
        let begun = time::full(time::ms(&hour.at));
        let begun = begun.get(5..13).unwrap_or_default();
        let told = format!(
            "{begun}:00  {}{}{}",
            hour.answered,
            t(" 接听 / ", " answered of "),
            hour.calls
        );
        let label = if at % step == 0 { begun.replace(' ', "\u{a0}") } else { String::new() };
        Bar { label, told, whole: f64::from(hour.calls), part: f64::from(hour.answered) }
    });
    let wanted = id.to_owned();
    let take = download("report.csv", t("下载 CSV", "Download CSV"), "text/csv", move || {
        download_campaign_report(&wanted)
    });
    view! {
        <div class="panel">{facts(known)}</div>
        <section class="part"><header class="between"><h2>{t("每小时通话", "Calls per hour")}</h2>{take}</header>
        <div class="panel">{bars(&about, drawn.collect())}</div></section>
    }
    .into_any()
}
