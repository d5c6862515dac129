//! The apalis tables on PostgreSQL, in the schema `apalis`.

use std::time::Duration;

use apalis_postgres::{Config, PostgresStorage};
use serde_json::Value;
use sqlx::{AssertSqlSafe, PgPool, SqlSafeStr as _};
use yunling_domain::Micros;

use super::context::KeyedJob;
use super::retention::{JOB_RETENTION_S, JOBS_PER_BATCH, WORKER_RETENTION_S};
use super::worker::Queue;

/// A worker that misses this many 30 s heartbeats is dead, and another takes over its jobs. This
/// matches SQLite; the apalis default is five minutes.
const MISSED_HEARTBEATS: usize = 2;
const HEARTBEAT: Duration = Duration::from_secs(30);

/// Replaces apalis's own statement, which fails entirely if one key already exists. That would put
/// an error in the server's log every ten seconds.
const PUSH: &str = "INSERT INTO apalis.jobs \
    (id, job_type, job, status, attempts, max_attempts, run_at, priority, idempotency_key) \
    SELECT apalis.generate_ulid(), $1, new.job, 'Pending', 0, 1, \
        coalesce(to_timestamp(new.run_at), now()), 0, new.key \
    FROM unnest($2::bytea[], $3::bigint[], $4::text[]) AS new (job, run_at, key) \
    ON CONFLICT (job_type, idempotency_key) DO NOTHING";
const PURGE_JOBS: &str = "DELETE FROM apalis.jobs WHERE id IN (\
    SELECT id FROM apalis.jobs WHERE status IN ('Done', 'Failed', 'Killed') \
    AND done_at < to_timestamp($1) LIMIT $2)";
const PURGE_WORKERS: &str = "DELETE FROM apalis.workers WHERE last_seen < to_timestamp($1) \
    AND NOT EXISTS (SELECT 1 FROM apalis.jobs WHERE jobs.lock_by = workers.id)";

const ACTIVE_QUEUES: &str = "SELECT DISTINCT job_type FROM apalis.jobs \
    WHERE status IN ('Pending', 'Queued', 'Running') AND run_at <= now()";
const WAITING: &str = "SELECT job_type, COUNT(*), \
    CAST(extract(epoch FROM MIN(run_at)) AS BIGINT) FROM apalis.jobs \
    WHERE status = 'Pending' AND run_at <= to_timestamp($1) GROUP BY job_type";

/// The statement with which the first apalis migration creates its schema.
const CREATE_SCHEMA: &str = "CREATE SCHEMA IF NOT EXISTS apalis;";

/// Applies the apalis migrations. Runs no DDL if they are all applied.
pub(super) async fn migrate(pool: &PgPool) -> Result<(), String> {
    let mut migrator = PostgresStorage::migrations();
    if applied(pool).await.map_err(|error| error.to_string())? == migrator.iter().count() {
        return Ok(());
    }
    let schema = "SELECT EXISTS (SELECT 1 FROM pg_namespace WHERE nspname = 'apalis')";
    let has_schema = sqlx::query_scalar::<_, bool>(schema).fetch_one(pool).await;
    if has_schema.map_err(|error| error.to_string())? {
        // IF NOT EXISTS needs CREATE on the database even when the schema exists. The stored
        // checksums stay the library's own.
        migrator.create_schemas.to_mut().clear();
        for migration in migrator.migrations.to_mut() {
            let sql = migration.sql.as_str().replace(CREATE_SCHEMA, "");
            migration.sql = AssertSqlSafe(sql).into_sql_str();
        }
    }
    migrator
        .run(pool)
        .await
        .map_err(|error| format!("{error} (the extensions hstore and pgcrypto are required)"))
}

/// Returns the number of pending apalis migrations.
pub(super) async fn pending(pool: &PgPool) -> Result<usize, sqlx::Error> {
    let total = PostgresStorage::migrations().iter().count();
    Ok(total.saturating_sub(applied(pool).await?))
}

async fn applied(pool: &PgPool) -> Result<usize, sqlx::Error> {
    let history = "SELECT to_regclass('apalis._sqlx_migrations') IS NOT NULL";
    if !sqlx::query_scalar::<_, bool>(history).fetch_one(pool).await? {
        return Ok(0);
    }
    let applied: i64 =
        sqlx::query_scalar("SELECT COUNT(*) FROM apalis._sqlx_migrations WHERE success")
            .fetch_one(pool)
            .await?;
    Ok(usize::try_from(applied).unwrap_or_default())
}

/// Returns the storage for a job type's queue.
pub(super) fn storage(pool: &PgPool, queue: Queue) -> PostgresStorage<Value> {
    let config = Config::default()
        .queue(queue.name)
        .batch_size(queue.batch_size)
        .heartbeat_interval(HEARTBEAT)
        .missed_heartbeats(MISSED_HEARTBEATS);
    PostgresStorage::new(pool).with_config(config)
}

/// Enqueues jobs, skipping those whose key already exists.
pub(super) async fn push(
    pool: &PgPool,
    queue: Queue,
    jobs: Vec<KeyedJob<Value>>,
) -> Result<(), String> {
    let mut bodies = Vec::with_capacity(jobs.len());
    let mut run_at_s: Vec<Option<i64>> = Vec::with_capacity(jobs.len());
    let mut keys = Vec::with_capacity(jobs.len());
    for job in jobs {
        bodies.push(job.job.to_string().into_bytes());
        run_at_s.push(job.run_at_s.and_then(|second| i64::try_from(second).ok()));
        keys.push(job.key);
    }
    let push = sqlx::query(PUSH).bind(queue.name).bind(bodies).bind(run_at_s).bind(keys);
    push.execute(pool).await.map(drop).map_err(|error| error.to_string())
}

/// Deletes old finished jobs and dead workers. Returns the number of jobs deleted.
pub(super) async fn purge(pool: &PgPool, now: Micros) -> Result<u64, sqlx::Error> {
    let mut purged = 0;
    loop {
        let statement = sqlx::query(PURGE_JOBS)
            .bind((now.second() - JOB_RETENTION_S) as f64)
            .bind(JOBS_PER_BATCH);
        let deleted = statement.execute(pool).await?.rows_affected();
        purged += deleted;
        if deleted < JOBS_PER_BATCH.unsigned_abs() {
            break;
        }
    }
    let workers = sqlx::query(PURGE_WORKERS).bind((now.second() - WORKER_RETENTION_S) as f64);
    workers.execute(pool).await?;
    Ok(purged)
}

/// Returns each queue's name, its number of due jobs, and the second at which the oldest became
/// due.
pub(super) async fn waiting(
    pool: &PgPool,
    now: Micros,
) -> Result<Vec<(String, i64, i64)>, sqlx::Error> {
    // Use fractional seconds, so that a job pushed a moment ago counts as due.
    sqlx::query_as(WAITING).bind(now.0 as f64 / 1_000_000.0).fetch_all(pool).await
}

/// Returns the queues that have due or running jobs.
pub(super) async fn active_queues(pool: &PgPool) -> Result<Vec<String>, sqlx::Error> {
    sqlx::query_scalar(ACTIVE_QUEUES).fetch_all(pool).await
}
