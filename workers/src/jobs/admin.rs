//! Operator actions on the job queues.

use std::sync::Arc;

use serde_json::{Value, json};
use tokio::sync::Notify;
use yunling_app::system::dead_letters;
use yunling_app::{App, AppError, Operator};
use yunling_domain::error_code::{NO_WORKERS, NOT_FOUND};
use yunling_domain::{AccountId, Micros};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::jobs::{self, JobStats};
use yunling_store::{StoreError, Unavailability, WritePriority};

use super::context::JobContext;
use super::depth::{self, QueueDepth};
use super::kinds::{JOB_KINDS, JobKind};
use super::tables;

/// A queue of background work.
#[derive(Debug, Clone)]
pub struct Queue {
    pub name: &'static str,
    /// The schedule's interval, or `None` if the job has no schedule.
    pub interval_s: Option<u32>,
    /// The number of jobs that are due but not started.
    pub waiting: u64,
    /// When the oldest of them became due.
    pub waiting_since: Option<Micros>,
    pub running: u64,
    /// Totals across all nodes.
    pub stats: JobStats,
}

/// Lists the queues, sorted by name.
///
/// # Errors
/// Database errors.
pub async fn list_queues(app: &App, _operator: &Operator) -> Result<Vec<Queue>, AppError> {
    let reader = app.store().reader();
    let depths = depth::read(app).await?;
    let (running, mut stats) =
        (jobs::count_running(reader).await?, jobs::queue_stats(reader).await?);
    let queues = JOB_KINDS.iter().map(|kind| {
        let QueueDepth { waiting, since } =
            depths.get(kind.queue.name).copied().unwrap_or_default();
        Queue {
            name: kind.queue.name,
            interval_s: kind.interval_s,
            waiting,
            waiting_since: since,
            running: running.get(kind.queue.name).copied().unwrap_or_default(),
            stats: stats.remove(kind.queue.name).unwrap_or_default(),
        }
    });
    Ok(queues.collect())
}

/// Enqueues a queue's job to run now, on the first process that fetches it.
///
/// # Errors
/// `NOT_FOUND` for an unknown queue, `NO_WORKERS`, or a database error.
pub async fn run_now(app: &App, operator: &Operator, queue: &str) -> Result<(), AppError> {
    let not_found = || {
        let names = JOB_KINDS.each_ref().map(|kind| kind.queue.name).join(", ");
        AppError::new(NOT_FOUND).with_detail(format!("queue not found: expected one of {names}"))
    };
    let kind = JobKind::find(queue).ok_or_else(not_found)?;
    push(app, kind, json!({})).await?;
    let entry = AuditEntry {
        at: app.clock().now(),
        account: AccountId::new(""),
        actor: operator.actor().to_owned(),
        action: "job.run".to_owned(),
        object: format!("job/{queue}"),
        detail: json!({}),
    };
    let writing = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move { audit::append(tx, &entry).await })
    });
    Ok(writing.await?)
}

/// Enqueues a dead letter's job to run again now.
///
/// # Errors
/// `NOT_FOUND` for an unknown dead letter, `NO_WORKERS`, or a database error.
pub async fn retry_dead_letter(
    app: &App,
    operator: &Operator,
    dead_letter_id: &str,
) -> Result<(), AppError> {
    let failing = dead_letters::retry(app, operator, dead_letter_id).await?;
    // A queue from an earlier release has no worker.
    match JobKind::find(&failing.job.queue) {
        Some(kind) => push(app, kind, failing.job.payload).await,
        None => Ok(()),
    }
}

async fn push(app: &App, kind: &JobKind, payload: Value) -> Result<(), AppError> {
    if tables::pending(app.store()).await? > 0 {
        return Err(AppError::new(NO_WORKERS));
    }
    let context = JobContext::new(app.clone(), Arc::new(Notify::new()));
    let key = format!("now-{}", app.clock().now().0);
    let pushed = (kind.push)(context, key, payload).await;
    Ok(pushed.map_err(|detail| StoreError::Unavailable {
        reason: Unavailability::NoConnection,
        detail,
    })?)
}
