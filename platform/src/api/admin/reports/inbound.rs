//! The inbound report as JSON.

use std::collections::BTreeMap;

use poem_openapi::Object;
use yunling_app::centre::reports::inbound::{self, InboundStats};
use yunling_domain::records::inbound_outcome::InboundOutcome;

use crate::api::admin::conventions::query::format_time;

/// Totals of ended inbound calls.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct InboundMetrics {
    /// Excludes blocked calls, which only `outcomes` counts.
    calls: i64,
    /// Calls in which a person talked to the caller.
    answered: i64,
    /// Calls that are on the missed-call list.
    missed: i64,
    /// The answer rate, 0 to 1. Absent if there were no calls.
    answer_rate: Option<f64>,
    /// Total talk time, in seconds.
    talk_s: i64,
    /// The number of calls with each `InboundOutcome` that occurred.
    outcomes: BTreeMap<String, i64>,
}

impl From<InboundStats> for InboundMetrics {
    fn from(stats: InboundStats) -> Self {
        let outcomes = InboundOutcome::ALL.iter();
        let outcomes = outcomes.map(|outcome| (outcome.as_str().to_owned(), stats.count(*outcome)));
        Self {
            calls: stats.calls,
            answered: stats.count(InboundOutcome::Answered),
            missed: stats.missed,
            answer_rate: stats.answer_rate(),
            talk_s: stats.talk_s,
            outcomes: outcomes.filter(|(_, count)| *count > 0).collect(),
        }
    }
}

/// The inbound calls that began in one interval.
#[derive(Debug, Object)]
struct InboundInterval {
    /// With the offset of the account's zone.
    start: String,
    metrics: InboundMetrics,
}

/// The calls to one inbound number.
#[derive(Debug, Object)]
struct HotlineSummary {
    hotline: String,
    metrics: InboundMetrics,
}

/// The calls whose last IVR step this was.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct StepSummary {
    flow: String,
    flow_title: Option<String>,
    step: String,
    step_title: Option<String>,
    metrics: InboundMetrics,
}

/// The intervals, hotlines and IVR steps that had inbound calls.
#[derive(Debug, Object)]
pub(super) struct InboundReport {
    since: String,
    until: String,
    zone: String,
    total: InboundMetrics,
    intervals: Vec<InboundInterval>,
    hotlines: Vec<HotlineSummary>,
    steps: Vec<StepSummary>,
}

impl From<inbound::InboundReport> for InboundReport {
    fn from(report: inbound::InboundReport) -> Self {
        let window = report.window;
        let intervals = report.intervals.into_iter().map(|(start, stats)| InboundInterval {
            start: start.rfc3339(window.zone),
            metrics: stats.into(),
        });
        let hotlines = report.hotlines.into_iter();
        let hotlines =
            hotlines.map(|(hotline, stats)| HotlineSummary { hotline, metrics: stats.into() });
        let steps = report.steps.into_iter().map(|step| StepSummary {
            flow: step.flow,
            flow_title: step.flow_title,
            step: step.step,
            step_title: step.step_title,
            metrics: step.total.into(),
        });
        Self {
            since: format_time(window.range.start),
            until: format_time(window.range.end),
            zone: window.zone.name().to_owned(),
            total: report.total.into(),
            intervals: intervals.collect(),
            hotlines: hotlines.collect(),
            steps: steps.collect(),
        }
    }
}
