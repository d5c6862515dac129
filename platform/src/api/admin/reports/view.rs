//! The queue and agent reports as JSON. A queue visit is one stay of a call in a queue.

use std::collections::BTreeMap;

use poem_openapi::Object;
use yunling_app::centre::reports::{QueueStats, agents, queues};
use yunling_domain::Micros;
use yunling_store::Page;
use yunling_store::centre::reports::Period;

use crate::api::admin::conventions::query::format_time;

/// Metrics for queue visits. The base of both ratios is `offered` minus `shortAbandoned`,
/// `callBacks` and `closed`. A ratio or average of no visits is null.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct QueueMetrics {
    /// The sum of `answered`, `abandoned`, `diverted` and `callBacks`.
    offered: i64,
    answered: i64,
    /// Answered within the queue's `service_level.within_s`.
    answered_in_target: i64,
    abandoned: i64,
    /// The part of `abandoned` that waited under 5 seconds.
    short_abandoned: i64,
    diverted: i64,
    /// The part of `diverted` that found the queue closed.
    closed: i64,
    call_backs: i64,
    max_wait_ms: i64,
    talk_ms: i64,
    hold_ms: i64,
    wrap_up_ms: i64,
    /// From 0 to 1.
    #[oai(nullable)]
    service_level: Option<f64>,
    /// From 0 to 1, without short abandons.
    #[oai(nullable)]
    abandon_rate: Option<f64>,
    #[oai(nullable)]
    average_speed_of_answer_ms: Option<i64>,
    /// Talk, hold and wrap-up time per answered visit.
    #[oai(nullable)]
    average_handle_ms: Option<i64>,
    /// The part of `diverted` that left by one of the queue's `exit_keys`.
    key_exits: i64,
}

impl From<QueueStats> for QueueMetrics {
    fn from(metrics: QueueStats) -> Self {
        Self {
            offered: metrics.offered,
            answered: metrics.answered,
            answered_in_target: metrics.answered_in_target,
            abandoned: metrics.abandoned,
            short_abandoned: metrics.short_abandoned,
            diverted: metrics.diverted,
            closed: metrics.closed,
            key_exits: metrics.key_exits,
            call_backs: metrics.call_backs,
            max_wait_ms: metrics.max_wait_ms,
            talk_ms: metrics.talk_ms,
            hold_ms: metrics.hold_ms,
            wrap_up_ms: metrics.wrap_up_ms,
            service_level: metrics.service_level(),
            abandon_rate: metrics.abandon_rate(),
            average_speed_of_answer_ms: metrics.average_speed_of_answer_ms(),
            average_handle_ms: metrics.average_handle_ms(),
        }
    }
}

/// The visits that began in one interval.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct QueueInterval {
    /// With the offset of the account's zone.
    start: String,
    metrics: QueueMetrics,
}

/// One queue's metrics.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct QueueSummary {
    queue: String,
    title: Option<String>,
    /// The current service-level target; absent for a deleted queue.
    target_percent: Option<u32>,
    target_within_s: Option<u32>,
    total: QueueMetrics,
    /// The intervals that had calls, oldest first.
    intervals: Vec<QueueInterval>,
    /// How often each disposition was chosen. Each agent of a visit has their own.
    dispositions: BTreeMap<String, i64>,
}

/// The queues that had calls.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
pub(super) struct QueueReport {
    since: String,
    until: String,
    zone: String,
    total: QueueMetrics,
    queues: Vec<QueueSummary>,
}

impl From<queues::QueueReport> for QueueReport {
    fn from(queues::QueueReport { window, total, queues }: queues::QueueReport) -> Self {
        let queues = queues.into_iter().map(|(queue, summary)| {
            let config = summary.config.as_deref();
            let intervals = summary.intervals.into_iter().map(|(start, metrics)| QueueInterval {
                start: start.rfc3339(window.zone),
                metrics: metrics.into(),
            });
            QueueSummary {
                queue,
                title: config.and_then(|queue| queue.title.clone()),
                target_percent: config.map(|queue| queue.service_level.percent),
                target_within_s: config.map(|queue| queue.service_level.within_s),
                total: summary.total.into(),
                intervals: intervals.collect(),
                dispositions: summary.dispositions,
            }
        });
        Self {
            since: format_time(window.range.start),
            until: format_time(window.range.end),
            zone: window.zone.name().to_owned(),
            total: total.into(),
            queues: queues.collect(),
        }
    }
}

/// One agent's metrics.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct AgentSummary {
    agent_no: String,
    #[oai(skip_serializing_if_is_none)]
    name: Option<String>,
    /// Finished calls that the agent took or placed.
    calls: i64,
    /// Offers that rang out or were declined.
    missed: i64,
    /// Queue visits that the agent answered or took over. Talk, hold, wrap-up and handle time cover
    /// the agent's own part of queue visits.
    queue_calls: i64,
    talk_ms: i64,
    hold_ms: i64,
    wrap_up_ms: i64,
    #[oai(nullable)]
    average_handle_ms: Option<i64>,
    /// The time spent `ready`, `paused`, `ringing`, `talking` and in `wrap_up`.
    activity_ms: BTreeMap<String, i64>,
    /// The time paused, by `pauseCause`. The key is empty for pauses without a reason.
    pause_ms: BTreeMap<String, i64>,
}

/// The agents who were signed in or had calls.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
pub(super) struct AgentReport {
    since: String,
    until: String,
    zone: String,
    agents: Vec<AgentSummary>,
}

impl From<agents::AgentReport> for AgentReport {
    fn from(agents::AgentReport { window, agents, .. }: agents::AgentReport) -> Self {
        let agents = agents.into_iter().map(|agent| AgentSummary {
            agent_no: agent.number,
            name: agent.name,
            average_handle_ms: agent.average_handle_ms,
            calls: agent.totals.calls,
            missed: agent.totals.missed,
            queue_calls: agent.totals.queue_calls,
            talk_ms: agent.totals.talk_ms,
            hold_ms: agent.totals.hold_ms,
            wrap_up_ms: agent.totals.wrap_up_ms,
            activity_ms: agent.totals.activity_ms,
            pause_ms: agent.totals.pause_ms,
        });
        Self {
            since: format_time(window.range.start),
            until: format_time(window.range.end),
            zone: window.zone.name().to_owned(),
            agents: agents.collect(),
        }
    }
}

/// Time that an agent spent in one activity.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct AgentPeriod {
    /// `ready`, `paused`, `ringing`, `talking` or `wrap_up`.
    activity: String,
    pause_cause: Option<String>,
    started_at: String,
    /// Absent for the current period.
    ended_at: Option<String>,
    duration_ms: i64,
}

/// A page of an agent's periods.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(super) struct AgentHistory {
    periods: Vec<AgentPeriod>,
    /// Absent on the last page.
    next_cursor: Option<String>,
}

impl AgentHistory {
    pub(super) fn new(page: Page<Period>, now: Micros) -> Self {
        let periods = page.rows.into_iter().map(|period| AgentPeriod {
            activity: period.activity,
            pause_cause: period.pause_cause,
            started_at: format_time(period.started_at),
            ended_at: period.ended_at.map(format_time),
            duration_ms: period.ended_at.unwrap_or(now).ms_since(period.started_at).max(0),
        });
        Self { periods: periods.collect(), next_cursor: page.next.map(|cursor| cursor.encode()) }
    }
}
