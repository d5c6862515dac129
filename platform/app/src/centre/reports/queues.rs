//! The queue report.

use std::collections::BTreeMap;
use std::sync::Arc;

use yunling_domain::centre::Queue;
use yunling_domain::{Micros, csv};
use yunling_store::TimeRange;
use yunling_store::centre::reports;

use super::{Interval, QueueStats, Window, cell};
use crate::auth::ReadCalls;
use crate::{App, AppError, Granted};

const HEADER: &str = "queue,start,offered,answered,answeredInTarget,abandoned,shortAbandoned,\
    diverted,closed,callBacks,maxWaitMs,talkMs,holdMs,wrapUpMs,serviceLevel,abandonRate,\
    averageSpeedOfAnswerMs,averageHandleMs,targetPercent,targetWithinS,dispositions,keyExits\r\n";

#[derive(Debug)]
pub struct QueueReport {
    pub window: Window,
    pub total: QueueStats,
    pub queues: BTreeMap<String, QueueSummary>,
}

#[derive(Debug, Default)]
pub struct QueueSummary {
    /// Absent for a deleted queue.
    pub config: Option<Arc<Queue>>,
    pub total: QueueStats,
    pub intervals: BTreeMap<Micros, QueueStats>,
    pub dispositions: BTreeMap<String, i64>,
}

/// Reports on the queues and intervals that had calls.
pub async fn report(
    app: &App,
    principal: &Granted<ReadCalls>,
    range: TimeRange,
    interval: Interval,
    queue: Option<&str>,
) -> Result<QueueReport, AppError> {
    let account = principal.account();
    let window = Window::new(app, account, range, interval)?;
    let groups =
        reports::visits(app.store().reader(), account, &window.bounds(interval), queue).await?;
    let routing = app.config().routing_of(account);
    let mut report = QueueReport { window, total: QueueStats::default(), queues: BTreeMap::new() };
    for group in groups {
        let summary = report.queues.entry(group.queue.clone()).or_insert_with(|| QueueSummary {
            config: routing.queues.get(group.queue.as_str()).cloned(),
            ..QueueSummary::default()
        });
        report.total.add(&group);
        summary.total.add(&group);
        summary.intervals.entry(Micros(group.starts_at)).or_default().add(&group);
    }
    let disposition_counts =
        reports::dispositions(app.store().reader(), account, &report.window.range, queue).await?;
    for (queue, disposition, count) in disposition_counts {
        if let Some(summary) = report.queues.get_mut(&queue) {
            summary.dispositions.insert(disposition, count);
        }
    }
    Ok(report)
}

impl QueueReport {
    /// One row per queue and interval, and a `total` row per queue.
    pub fn to_csv(&self) -> String {
        let mut text = HEADER.to_owned();
        for (queue, summary) in &self.queues {
            let target = summary.config.as_ref().map(|queue| queue.service_level);
            let target =
                [target.map(|level| level.percent), target.map(|level| level.within_s)].map(cell);
            let mut push = |start: &str, metrics: &QueueStats, dispositions: &str| {
                let values = cells(metrics);
                let values = values.iter().chain(&target).map(String::as_str);
                let last = [dispositions, &metrics.key_exits.to_string()];
                csv::push_record(
                    &mut text,
                    [queue.as_str(), start].into_iter().chain(values).chain(last),
                );
            };
            for (start, metrics) in &summary.intervals {
                push(&start.rfc3339(self.window.zone), metrics, "");
            }
            let dispositions: Vec<_> = summary
                .dispositions
                .iter()
                .map(|(name, count)| format!("{name}: {count}"))
                .collect();
            push("total", &summary.total, &dispositions.join("; "));
        }
        text
    }
}

fn cells(metrics: &QueueStats) -> Vec<String> {
    let counts = [
        metrics.offered,
        metrics.answered,
        metrics.answered_in_target,
        metrics.abandoned,
        metrics.short_abandoned,
        metrics.diverted,
        metrics.closed,
        metrics.call_backs,
        metrics.max_wait_ms,
        metrics.talk_ms,
        metrics.hold_ms,
        metrics.wrap_up_ms,
    ];
    let ratios = [metrics.service_level(), metrics.abandon_rate()]
        .map(|ratio| cell(ratio.map(|ratio| format!("{ratio:.4}"))));
    let averages = [metrics.average_speed_of_answer_ms(), metrics.average_handle_ms()].map(cell);
    counts.iter().map(i64::to_string).chain(ratios).chain(averages).collect()
}
