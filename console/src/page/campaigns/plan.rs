//! The dry run: who would be called when, and who would not.

use leptos::prelude::*;

use super::one::rules;
use crate::api::operations::plan_campaign;
use crate::api::types::{CampaignPlan, PlannedNumber};
use crate::lang::t;
use crate::part::{Bar, Tone, badge, bars, column, empty, load, nothing, section, table};
use crate::time;

pub fn view(id: String) -> AnyView {
    load(move || plan_campaign(&id)).show(draw)
}

fn draw(plan: CampaignPlan) -> AnyView {
    let CampaignPlan { at, later, never, now, numbers, refused, waiting } = plan;
    if waiting == 0 {
        let title = t("没有待呼叫的号码", "No numbers left to call");
        return empty(title, "", nothing());
    }
    let later_sum: u32 = later.iter().map(|hour| hour.numbers).sum();
    let held: u32 = never.values().chain(refused.values()).sum();
    let about = format!(
        "{}{}{now}{}{later_sum}{}{held}{}",
        time::full(time::ms(&at)),
        t("：", ": "),
        t(" 个立即呼叫，", " to call now, "),
        t(" 个稍后呼叫，", " later, "),
        t(" 个不呼叫。", " excluded.")
    );
    let drawn = later.into_iter().map(|hour| {
        let at = time::full(time::ms(&hour.at));
        let label = at.get(5..13).unwrap_or_default().replace(' ', "\u{a0}");
        let told = format!("{label}:00  {}", hour.numbers);
        Bar { label, told, whole: f64::from(hour.numbers), part: 0.0 }
    });
    let drawn: Vec<Bar> = drawn.collect();
    // A chart of many hours has room for a few of their names.
    let step = drawn.len().div_ceil(8).max(1);
    let drawn: Vec<Bar> = drawn
        .into_iter()
        .enumerate()
        .map(|(at, bar)| if at % step == 0 { bar } else { Bar { label: String::new(), ..bar } })
        .collect();
    let chart = (!drawn.is_empty()).then(|| {
        section(
            t("每小时计划呼叫量", "Scheduled calls per hour"),
            view! { <div class="panel">{bars(&about, drawn)}</div> }.into_any(),
        )
    });
    let held: Vec<(String, u32)> = refused.into_iter().chain(never).collect();
    let held =
        (!held.is_empty()).then(|| section(t("不呼叫的号码", "Excluded numbers"), rules(held)));
    let columns = vec![
        column(t("号码", "Number"), "num", |one: &PlannedNumber| one.number.clone().into_any()),
        column(t("预计结果", "Expected result"), "", fate),
        column(t("时间", "Time"), "num", |one| time::when_some(one.at.as_ref())),
        column(t("显示号码", "Caller ID"), "num", |one| one.caller_id.clone().into_any()),
        column(t("原因", "Reason"), "wide", |one| one.because.clone().into_any()),
    ];
    view! {
        <p class="num">{about}</p>{chart}{held}
        {section(t("前 200 个号码", "First 200 numbers"), table(&numbers, &columns, None))}
    }
    .into_any()
}

fn fate(one: &PlannedNumber) -> AnyView {
    match one.fate.as_str() {
        "called" => badge(Tone::Good, t("立即呼叫", "Call now")),
        "later" => badge(Tone::Plain, t("稍后呼叫", "Call later")),
        "refused" => badge(Tone::Bad, t("规则拦截", "Blocked by policy")),
        _ => badge(Tone::Warn, t("不呼叫", "Excluded")),
    }
}
