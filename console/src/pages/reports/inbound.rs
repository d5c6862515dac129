//! The inbound report: what became of each call, and where callers left the IVR.

use leptos::prelude::*;

use super::links::Calls;
use super::volume::{VolumeChart, interval_label};
use super::{Toolbar, duration, in_period, interval_field, no_data, percent};
use crate::api::Request;
use crate::api::operations::{download_inbound_workbook, get_inbound_report};
use crate::api::types::{InboundMetrics, InboundReport};
use crate::components::{
    Section, Slice, StatCard, Tone, choice_of, column, column_with, load, nothing, table,
};
use crate::lang::t;
use crate::names::Kind;
use crate::{labels, time};

const OUTCOMES: [(&str, Tone); 9] = [
    ("answered", Tone::Good),
    ("self_service", Tone::Good),
    ("ivr_abandoned", Tone::Warn),
    ("queue_abandoned", Tone::Bad),
    ("voicemail", Tone::Warn),
    ("call_back", Tone::Busy),
    ("closed", Tone::Neutral),
    ("unanswered", Tone::Bad),
    ("failed", Tone::Neutral),
];

/// A label, its metrics and their calls.
type Row = (String, InboundMetrics, Calls);

fn with_filters<T>(request: Request<T>) -> Request<T> {
    in_period(request).router_params(&["interval", "flow"])
}

#[component]
pub fn InboundTab() -> impl IntoView {
    let report = load(|| with_filters(get_inbound_report()));
    let extra_fields =
        vec![choice_of("flow", t("语音导航", "IVR flow"), Kind::Flow), interval_field()];
    view! {
        <Toolbar extra_fields workbook=|| with_filters(download_inbound_workbook())/>
        {report.show(render)}
    }
}

fn count(metrics: &InboundMetrics, outcome: &str) -> i64 {
    metrics.outcomes.get(outcome).copied().unwrap_or(0)
}

/// The filter for the records that `calls` counts, which leaves out blocked calls.
fn counted_result(metrics: &InboundMetrics) -> &'static str {
    if count(metrics, "blocked") > 0 { "not_blocked" } else { "" }
}

fn share(part: i64, whole: i64) -> String {
    percent((whole > 0).then(|| part as f64 / whole as f64))
}

fn render(report: InboundReport) -> AnyView {
    if report.total.outcomes.is_empty() {
        return no_data();
    }
    let calls = Calls::since(&report.since).with("callType", "inbound").with_page_filter("flow");
    let chart = chart(&report);
    let InboundReport { total, steps, hotlines, intervals, .. } = report;
    let steps = steps.into_iter().map(|step| {
        let calls = calls.with("flow", &step.flow).with("step", &step.step);
        let (flow, title) =
            (step.flow_title.unwrap_or(step.flow), step.step_title.unwrap_or(step.step));
        (format!("{flow} › {title}"), step.metrics, calls)
    });
    let hotlines = hotlines
        .into_iter()
        .map(|item| (item.hotline.clone(), item.metrics, calls.with("to", &item.hotline)));
    let intervals = intervals.iter().enumerate().map(|(at, item)| {
        let calls = calls.in_interval(&item.start, intervals.get(at + 1).map(|next| &next.start));
        (interval_label(time::parse_ms(&item.start)), item.metrics.clone(), calls)
    });
    let steps = part(
        t("来电去向", "Where callers ended up"),
        t("语音导航的最后步骤", "Last IVR step"),
        steps.collect(),
        &total,
    );
    let hotlines =
        part(t("按热线", "By hotline"), t("热线号码", "Hotline"), hotlines.collect(), &total);
    let intervals =
        part(t("分时段", "By interval"), t("时段", "Interval"), intervals.collect(), &total);
    let (in_ivr, voicemails) = (count(&total, "ivr_abandoned"), count(&total, "voicemail"));
    let to = |result| calls.with("result", result).url();
    view! {
        <div class="figures">
            <StatCard name=t("呼入量", "Inbound calls") value=total.calls.to_string() to=to(counted_result(&total))>
                {t("通话时长 ", "talk time ")}{duration(total.talk_s * 1_000)}
            </StatCard>
            <StatCard name=t("接听率", "Answer rate") value=percent(total.answer_rate) to=to("answered")>
                {total.answered}{t(" 通由人工接听", " answered by a person")}
            </StatCard>
            <StatCard name=t("未接来电", "Missed calls") value=total.missed.to_string() to=to("missed")>
                {voicemails}{t(" 通已留言", " left a voicemail")}
            </StatCard>
            <StatCard name=t("IVR 放弃率", "IVR abandon rate") value=share(in_ivr, total.calls) to=to("ivr_abandoned")>
                {in_ivr}{t(" 通止于语音导航", " gave up in the IVR")}
            </StatCard>
        </div>
        {steps}
        <Section title=t("话务量", "Call volume")>{chart}</Section>
        {hotlines}{intervals}
    }
    .into_any()
}

/// A table with a column for each outcome that occurs in `total`.
fn part(
    title: &'static str,
    first_column: &'static str,
    rows: Vec<Row>,
    total: &InboundMetrics,
) -> AnyView {
    if rows.is_empty() {
        return nothing();
    }
    let all_calls = total.calls;
    let mut columns = vec![
        column(first_column, "", |(label, ..): &Row| label.clone().into_any()),
        column(t("呼入量", "Calls"), "num", |(_, metrics, calls)| {
            calls.with("result", counted_result(metrics)).count(metrics.calls)
        }),
        column_with(t("占比", "Share"), "num", move |(_, metrics, _): &Row| {
            share(metrics.calls, all_calls).into_any()
        }),
    ];
    // A blocked call reaches no step, so that table has no such column.
    let blocked = rows.iter().any(|row| count(&row.1, "blocked") > 0).then_some("blocked");
    let outcomes = OUTCOMES.into_iter().map(|(outcome, _)| outcome).chain(blocked);
    for outcome in outcomes.filter(|outcome| count(total, outcome) > 0) {
        // Among call records, `failed` is the outcome of an outbound call.
        let result = if outcome == "failed" { "inbound_failed" } else { outcome };
        let cell = move |(_, metrics, calls): &Row| {
            calls.with("result", result).count(count(metrics, outcome))
        };
        columns.push(column_with(labels::inbound_outcome(outcome), "num", cell));
    }
    let rows = table(&rows, &columns, None);
    view! { <Section title><div class="wrapped-headers">{rows}</div></Section> }.into_any()
}

pub(super) fn chart(report: &InboundReport) -> AnyView {
    let counts = report
        .intervals
        .iter()
        .map(|item| (item.start.clone(), item.metrics.calls, item.metrics.answered));
    let outcomes = OUTCOMES.map(|(outcome, tone)| Slice {
        tone,
        label: labels::inbound_outcome(outcome),
        count: count(&report.total, outcome) as u32,
    });
    let period = [report.since.clone(), report.until.clone()];
    view! { <VolumeChart period counts=counts.collect() unit=t("呼入", "Inbound") outcomes=outcomes.into()/> }.into_any()
}
