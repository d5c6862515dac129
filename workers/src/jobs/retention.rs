//! Deletes expired rows and refreshes the query planner's statistics.

use futures_util::future::BoxFuture;
use serde::{Deserialize, Serialize};
use yunling_app::system::request_log;
use yunling_domain::Micros;
use yunling_store::compliance::number_dials;
use yunling_store::conversations::sip_traces;
use yunling_store::deliveries::endpoints;
use yunling_store::requests::{idempotency, trace_contexts};
use yunling_store::{BULK_ROWS, DatabaseTransaction, JobPool, StoreError, WritePriority, attempts};

use super::context::JobContext;
use super::worker::Job;
use super::{postgres, sqlite};

/// How long the response to an `Idempotency-Key` is retained (docs/spec/RESOLUTIONS.md).
const IDEMPOTENCY_RETENTION_MS: i64 = 24 * 3_600 * 1_000;
/// How long ended attempts and unreferenced endpoints are retained. Their call records stay.
const WEEK_MS: i64 = 7 * DAY_MS;
const DAY_MS: i64 = 24 * 3_600 * 1_000;
/// Small, because the database checks each deleted endpoint for deliveries.
const ENDPOINTS_PER_BATCH: u32 = 20;
/// How long finished jobs are retained. They hold their schedule's keys, so this must exceed the
/// longest schedule interval.
pub(super) const JOB_RETENTION_S: i64 = 2 * 3_600;
/// How long dead workers are retained.
pub(super) const WORKER_RETENTION_S: i64 = 24 * 3_600;
pub(super) const JOBS_PER_BATCH: i64 = BULK_ROWS as i64;

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Retention {}

impl Job for Retention {
    const QUEUE: &'static str = "retention";
    const INTERVAL_S: Option<u32> = Some(3_600);

    async fn run(self, context: JobContext) -> Result<(), StoreError> {
        let now = context.app().clock().now();
        let keys = purge_idempotency(&context, now.plus_ms(-IDEMPOTENCY_RETENTION_MS)).await?;
        let week_ago = now.plus_ms(-WEEK_MS);
        let attempts = purge_attempts(&context, week_ago).await?;
        let endpoints = purge_endpoints(&context, week_ago).await?;
        let keep_days = i64::from(context.app().settings().sip_trace.keep_days);
        let sip_traces =
            purge_in_batches(&context, now.plus_ms(-keep_days * DAY_MS), |tx, before, limit| {
                Box::pin(sip_traces::cross_tenant::purge(tx, before, limit))
            })
            .await?;
        let contexts = purge_in_batches(&context, week_ago, |tx, before, limit| {
            Box::pin(trace_contexts::cross_tenant::purge(tx, before, limit))
        })
        .await?;
        // The longest window of the per-number limits is a day.
        let dials = purge_in_batches(&context, now.plus_ms(-DAY_MS), |tx, before, limit| {
            Box::pin(number_dials::cross_tenant::purge(tx, before, limit))
        })
        .await?;
        let requests = request_log::expire(context.app()).await?;
        let jobs = purge_jobs(&context, now).await?;
        // Without statistics, SQLite may scan a table even though it has an index.
        if let Err(error) = context.app().store().analyze().await {
            tracing::warn!(%error, "failed to refresh the query planner's statistics: searches may be slow");
        }
        tracing::info!(
            keys,
            attempts,
            endpoints,
            sip_traces,
            contexts,
            dials,
            requests,
            jobs,
            "retention cleanup finished"
        );
        Ok(())
    }
}

/// Deletes in batches at bulk write priority, so that no call waits for it.
async fn purge_idempotency(context: &JobContext, before: Micros) -> Result<u64, StoreError> {
    let mut purged = 0;
    loop {
        let limit = u32::try_from(BULK_ROWS).unwrap_or(u32::MAX);
        let writer = context.app().store().writer();
        let deleted = writer
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move { idempotency::cross_tenant::purge(tx, before, limit).await })
            })
            .await?;
        purged += deleted;
        if deleted < u64::from(limit) {
            return Ok(purged);
        }
    }
}

/// Deletes a limited number of rows older than a given time.
type PurgeFn =
    for<'t> fn(&'t DatabaseTransaction, Micros, u32) -> BoxFuture<'t, Result<u64, StoreError>>;

async fn purge_in_batches(
    context: &JobContext,
    before: Micros,
    purge: PurgeFn,
) -> Result<u64, StoreError> {
    let mut purged = 0;
    loop {
        let limit = u32::try_from(BULK_ROWS).unwrap_or(u32::MAX);
        let writer = context.app().store().writer();
        let deleted = writer
            .write_with_backpressure(WritePriority::Bulk, move |tx| purge(tx, before, limit))
            .await?;
        purged += deleted;
        if deleted < u64::from(limit) {
            return Ok(purged);
        }
    }
}

async fn purge_attempts(context: &JobContext, before: Micros) -> Result<u64, StoreError> {
    let store = context.app().store();
    let (mut purged, mut after_id) = (0, 0);
    loop {
        let limit = BULK_ROWS as u64;
        let ids =
            attempts::cross_tenant::ended_ids(store.reader(), before, after_id, limit).await?;
        let Some(last) = ids.last() else { return Ok(purged) };
        after_id = *last;
        purged += store
            .writer()
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move { attempts::cross_tenant::purge_ended(tx, &ids).await })
            })
            .await?;
    }
}

async fn purge_endpoints(context: &JobContext, before: Micros) -> Result<u64, StoreError> {
    let mut purged = 0;
    loop {
        let limit = ENDPOINTS_PER_BATCH;
        let writer = context.app().store().writer();
        let deleted = writer
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(
                    async move { endpoints::cross_tenant::purge_idle(tx, before, limit).await },
                )
            })
            .await?;
        purged += deleted;
        if deleted < u64::from(limit) {
            return Ok(purged);
        }
    }
}

async fn purge_jobs(context: &JobContext, now: Micros) -> Result<u64, StoreError> {
    let purged = match context.pool() {
        JobPool::Sqlite(pool) => sqlite::purge(pool, now).await,
        JobPool::Postgres(pool) => postgres::purge(pool, now).await,
    };
    purged.map_err(|error| StoreError::Statement(format!("job tables: {error}")))
}
