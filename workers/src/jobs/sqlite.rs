//! The apalis tables on SQLite.

use apalis::prelude::{Task, TaskSink};
use apalis_sqlite::{Config, SqliteStorage};
use futures_util::stream;
use serde_json::Value;
use sqlx::SqlitePool;
use yunling_domain::Micros;

use super::context::KeyedJob;
use super::retention::{JOB_RETENTION_S, JOBS_PER_BATCH, WORKER_RETENTION_S};
use super::worker::Queue;

/// Replaces apalis's own clean-up, whose `VACUUM` rewrites the whole database.
const PURGE_JOBS: &str = "DELETE FROM Jobs WHERE id IN (\
    SELECT id FROM Jobs WHERE status IN ('Done', 'Failed', 'Killed') AND done_at < ?1 LIMIT ?2)";
const PURGE_WORKERS: &str = "DELETE FROM Workers WHERE last_seen < ?1 \
    AND NOT EXISTS (SELECT 1 FROM Jobs WHERE Jobs.lock_by = Workers.id)";

/// The `+` stops SQLite from scanning every job through an index on `job_type`.
const ACTIVE_QUEUES: &str = "SELECT DISTINCT +job_type FROM Jobs \
    WHERE status IN ('Pending', 'Queued', 'Running') AND run_at <= unixepoch()";
const WAITING: &str = "SELECT job_type, COUNT(*), MIN(run_at) FROM Jobs \
    WHERE status = 'Pending' AND run_at <= ?1 GROUP BY job_type";

/// Applies the apalis migrations. Avoids its `setup`, which would disable syncing for the whole
/// database.
pub(super) async fn migrate(pool: &SqlitePool) -> Result<(), String> {
    SqliteStorage::migrations().run(pool).await.map_err(|error| error.to_string())
}

/// Returns the number of pending apalis migrations.
pub(super) async fn pending(pool: &SqlitePool) -> Result<usize, sqlx::Error> {
    let total = SqliteStorage::migrations().iter().count();
    let history = "SELECT COUNT(*) FROM sqlite_schema WHERE name = '_sqlx_migrations'";
    if sqlx::query_scalar::<_, i64>(history).fetch_one(pool).await? == 0 {
        return Ok(total);
    }
    let applied: i64 = sqlx::query_scalar("SELECT COUNT(*) FROM _sqlx_migrations WHERE success")
        .fetch_one(pool)
        .await?;
    Ok(total.saturating_sub(usize::try_from(applied).unwrap_or_default()))
}

/// Returns the storage for a job type's queue.
pub(super) fn storage(pool: &SqlitePool, queue: Queue) -> SqliteStorage<Value> {
    SqliteStorage::new(pool)
        .with_config(Config::default().queue(queue.name).batch_size(queue.batch_size))
}

/// Enqueues jobs, skipping those whose key already exists.
pub(super) async fn push(
    pool: &SqlitePool,
    queue: Queue,
    jobs: Vec<KeyedJob<Value>>,
) -> Result<(), String> {
    let tasks: Vec<Task<Value>> = jobs.into_iter().map(KeyedJob::into_task).collect();
    let mut storage = storage(pool, queue);
    storage.push_all(stream::iter(tasks)).await.map_err(|error| error.to_string())
}

/// Deletes old finished jobs and dead workers. Returns the number of jobs deleted.
pub(super) async fn purge(pool: &SqlitePool, now: Micros) -> Result<u64, sqlx::Error> {
    let mut purged = 0;
    loop {
        let statement =
            sqlx::query(PURGE_JOBS).bind(now.second() - JOB_RETENTION_S).bind(JOBS_PER_BATCH);
        let deleted = statement.execute(pool).await?.rows_affected();
        purged += deleted;
        if deleted < JOBS_PER_BATCH.unsigned_abs() {
            break;
        }
    }
    sqlx::query(PURGE_WORKERS).bind(now.second() - WORKER_RETENTION_S).execute(pool).await?;
    Ok(purged)
}

/// Returns each queue's name, its number of due jobs, and the second at which the oldest became
/// due.
pub(super) async fn waiting(
    pool: &SqlitePool,
    now: Micros,
) -> Result<Vec<(String, i64, i64)>, sqlx::Error> {
    sqlx::query_as(WAITING).bind(now.second()).fetch_all(pool).await
}

/// Returns the queues that have due or running jobs.
pub(super) async fn active_queues(pool: &SqlitePool) -> Result<Vec<String>, sqlx::Error> {
    sqlx::query_scalar(ACTIVE_QUEUES).fetch_all(pool).await
}
