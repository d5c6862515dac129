//! The dry run: which numbers would be called when, and which are excluded.

use leptos::prelude::*;

use super::CampaignId;
use super::detail::rules_table;
use crate::api::operations::plan_campaign;
use crate::api::types::{CampaignEstimate, CampaignPlan, PlannedNumber};
use crate::components::{Bar, EmptyState, Section, Tone, badge, bar_chart, column, load, table};
use crate::lang::t;
use crate::time;

#[component]
pub fn DryRun(
    id: CampaignId,
    /// Receives the plan's estimate.
    #[prop(optional)]
    estimate: RwSignal<Option<CampaignEstimate>>,
) -> impl IntoView {
    let plan = load(move || plan_campaign(&id.get_value()));
    Effect::new(move |_| estimate.set(plan.get().and_then(|plan| plan.estimate)));
    plan.show(render)
}

fn render(plan: CampaignPlan) -> AnyView {
    let CampaignPlan { at, estimate, later, never, now, numbers, refused, waiting } = plan;
    if waiting == 0 {
        let title = t("没有待呼叫的号码", "No numbers left to call");
        return view! { <EmptyState title/> }.into_any();
    }
    let later_sum: u32 = later.iter().map(|hour| hour.numbers).sum();
    let excluded: u32 = never.values().chain(refused.values()).sum();
    let caption = format!(
        "{}{}{now}{}{later_sum}{}{excluded}{}",
        time::format_datetime(time::parse_ms(&at)),
        t("：", ": "),
        t(" 个立即呼叫，", " to call now, "),
        t(" 个稍后呼叫，", " later, "),
        t(" 个不呼叫。", " excluded.")
    );
    let data = later.into_iter().map(|hour| {
        let at = time::format_datetime(time::parse_ms(&hour.at));
        let label = at.get(5..13).unwrap_or_default().replace(' ', "\u{a0}");
        let tooltip = format!("{label}:00  {}", hour.numbers);
        Bar { label, tooltip, total: f64::from(hour.numbers), filled: 0.0 }
    });
    let data: Vec<Bar> = data.collect();
    // A chart of many hours has space for only a few labels.
    let step = data.len().div_ceil(8).max(1);
    let data: Vec<Bar> = data
        .into_iter()
        .enumerate()
        .map(|(at, bar)| if at % step == 0 { bar } else { Bar { label: String::new(), ..bar } })
        .collect();
    let chart = (!data.is_empty()).then(|| {
        let chart = bar_chart(&caption, data);
        view! {
            <Section title=t("每小时计划呼叫量", "Scheduled calls per hour")>
                <div class="panel">{chart}</div>
            </Section>
        }
    });
    let excluded: Vec<(String, u32)> = refused.into_iter().chain(never).collect();
    let excluded = (!excluded.is_empty())
        .then(|| view! { <Section title=t("不呼叫的号码", "Excluded numbers")>{rules_table(excluded)}</Section> });
    let columns = vec![
        column(t("号码", "Number"), "num", |planned: &PlannedNumber| {
            planned.number.clone().into_any()
        }),
        column(t("预计结果", "Expected result"), "", outcome_badge),
        column(t("时间", "Time"), "num", |planned| time::timestamp_opt(planned.at.as_ref())),
        column(t("显示号码", "Caller ID"), "num", |planned| {
            planned.caller_id.clone().into_any()
        }),
        column(t("原因", "Reason"), "wide", |planned| planned.because.clone().into_any()),
    ];
    let numbers = table(&numbers, &columns, None);
    view! {
        {estimate.map(super::estimate::view)}
        <p class="num">{caption}</p>{chart}{excluded}
        <Section title=t("前 200 个号码", "First 200 numbers")>{numbers}</Section>
    }
    .into_any()
}

fn outcome_badge(planned: &PlannedNumber) -> AnyView {
    match planned.fate.as_str() {
        "called" => badge(Tone::Good, t("立即呼叫", "Call now")),
        "later" => badge(Tone::Neutral, t("稍后呼叫", "Call later")),
        "refused" => badge(Tone::Bad, t("规则拦截", "Blocked by policy")),
        _ => badge(Tone::Warn, t("不呼叫", "Excluded")),
    }
}
