use std::collections::BTreeMap;

use sea_orm::{ConnectionTrait, EntityTrait};
use yunling_domain::Micros;

use crate::StoreError;
use crate::db::backend;
use crate::entity::jobs::job_figure::Entity;

/// The result of one job run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JobOutcome {
    pub started_at: Micros,
    pub duration_ms: i64,
    pub error: Option<String>,
}

/// A queue's totals across all nodes.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct JobStats {
    /// Successful runs.
    pub done: u64,
    /// Failed runs.
    pub failed: u64,
    /// When the latest run started.
    pub last_run_at: Option<Micros>,
    pub last_duration_ms: u64,
    pub last_error: Option<String>,
    pub last_error_at: Option<Micros>,
}

/// Adds a run's outcome to the stats of its queue and node.
pub async fn record_outcome(
    tx: &impl ConnectionTrait,
    (queue, node): (&str, &str),
    outcome: &JobOutcome,
) -> Result<(), StoreError> {
    let sql = "INSERT INTO job_figure (queue, node, done, failed, last_run_at, last_duration_ms, \
               last_error, last_error_at) VALUES (?, ?, ?, ?, ?, ?, ?, ?) \
               ON CONFLICT (queue, node) DO UPDATE SET \
               done = job_figure.done + excluded.done, \
               failed = job_figure.failed + excluded.failed, \
               last_run_at = excluded.last_run_at, \
               last_duration_ms = excluded.last_duration_ms, \
               last_error = coalesce(excluded.last_error, job_figure.last_error), \
               last_error_at = coalesce(excluded.last_error_at, job_figure.last_error_at)";
    let failed = i64::from(outcome.error.is_some());
    let error_at =
        outcome.error.is_some().then(|| outcome.started_at.0 + outcome.duration_ms * 1_000);
    let values = vec![
        queue.into(),
        node.into(),
        (1 - failed).into(),
        failed.into(),
        outcome.started_at.0.into(),
        outcome.duration_ms.into(),
        outcome.error.clone().into(),
        error_at.into(),
    ];
    tx.execute_raw(backend::statement(tx.get_database_backend(), sql, values)).await?;
    Ok(())
}

/// Returns the stats of every queue, by name.
pub async fn queue_stats(
    connection: &impl ConnectionTrait,
) -> Result<BTreeMap<String, JobStats>, StoreError> {
    let mut stats_by_queue = BTreeMap::<String, JobStats>::new();
    for row in Entity::find().all(connection).await? {
        let stats = stats_by_queue.entry(row.queue).or_default();
        stats.done += row.done.unsigned_abs();
        stats.failed += row.failed.unsigned_abs();
        if stats.last_run_at.is_none_or(|at| at.0 < row.last_run_at) {
            stats.last_run_at = Some(Micros(row.last_run_at));
            stats.last_duration_ms = row.last_duration_ms.unsigned_abs();
        }
        if row.last_error_at > stats.last_error_at.map(|at| at.0) {
            stats.last_error_at = row.last_error_at.map(Micros);
            stats.last_error = row.last_error;
        }
    }
    Ok(stats_by_queue)
}
