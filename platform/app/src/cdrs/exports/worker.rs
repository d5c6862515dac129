//! Claims due exports and runs one time slice of each.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use serde_json::json;
use yunling_domain::{AccountId, Micros};
use yunling_store::cdrs::exports::cross_tenant::ExportEnd;
use yunling_store::cdrs::exports::{Export, ExportFormat, LeaseHolder, Progress, cross_tenant};
use yunling_store::jobs::JobInfo;
use yunling_store::{ConnectionTrait, StoreError, WritePriority, attempts, cdrs, deliveries};

use super::{file, notify, push};
use crate::jobs::{AttemptError, JobError};
use crate::{App, jobs};

/// How long a worker is assumed to be alive without renewing its lease.
const LEASE_MS: i64 = 30_000;
/// How often a lease is renewed while nothing is written.
const RENEWAL_INTERVAL: Duration = Duration::from_secs(10);
/// The retry delay after a disk or database error.
const RETRY_DELAY_MS: i64 = 10_000;
/// How often a scheduled export checks whether its period's calls have ended.
const ACTIVE_CALLS_POLL_MS: i64 = 30_000;
/// How long after its start a call may be redialled, after which its row shows only the last time.
/// Three trunks in a row may each time out after 30 s, and a leg may wait for a channel.
const REDIAL_WINDOW_MS: i64 = 120_000;
/// An export fails after making no progress for this long.
const STALL_TIMEOUT_MS: i64 = 24 * 3_600 * 1_000;
/// The queue under which operators see exports.
pub const QUEUE: &str = jobs::EXPORTS_QUEUE;
/// The failure message of an export that is held after repeated crashes.
const CRASH_FAILURE: &str = "the export was interrupted repeatedly by server crashes";
const PANIC_RETRY_DELAY_MS: i64 = 60_000;

/// An export's page size, slice size and checkpoint interval.
#[derive(Debug, Clone, Copy)]
pub struct ExportLimits {
    pub page_records: u64,
    /// Rows scanned per page when a condition has no index.
    pub scanned_rows: u64,
    /// Output since the last checkpoint is written again after a crash.
    pub checkpoint_interval: Duration,
    /// After this many pages, other exports run.
    pub pages_per_slice: u32,
}

impl Default for ExportLimits {
    fn default() -> Self {
        Self {
            page_records: 2_000,
            scanned_rows: cdrs::MAX_SCANNED_ROWS,
            checkpoint_interval: Duration::from_millis(500),
            pages_per_slice: 250,
        }
    }
}

#[derive(Debug, Clone, PartialEq)]
pub(super) enum SliceOutcome {
    Complete {
        final_progress: Progress,
        in_object_store: bool,
    },
    /// The export continues in another slice, no earlier than this time.
    Continue(Micros),
    /// Another worker holds the export, or it was cancelled.
    LeaseLost,
}

/// An error that interrupts a slice.
#[derive(Debug, thiserror::Error)]
pub(super) enum SliceError {
    #[error("export file: {0}")]
    Disk(#[from] io::Error),
    #[error("{0}")]
    ObjectStore(String),
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Runs slices of due exports until none is due or the node is draining, and returns the number of
/// slices. Does nothing if this process is already writing.
///
/// # Errors
/// The database cannot be written.
pub async fn write_due(app: &App, limits: &ExportLimits) -> Result<u32, StoreError> {
    let Ok(_permit) = app.export_context().write_permits.try_acquire() else { return Ok(0) };
    let mut slices = 0;
    while !app.is_draining() && write_one(app, limits).await? {
        slices += 1;
    }
    Ok(slices)
}

/// Runs one slice of the export that has been due longest. Returns false if none is due.
pub(super) async fn write_one(app: &App, limits: &ExportLimits) -> Result<bool, StoreError> {
    let Some((export, holder)) = claim(app).await? else { return Ok(false) };
    let job = JobInfo {
        queue: QUEUE.to_owned(),
        subject: export.request.id.clone(),
        payload: json!({ "exportId": export.request.id }),
        // An export that progresses each time is not the cause of its process's crashes.
        checkpoint: format!("{} {:?}", export.progress.records, export.progress.reached_at),
    };
    let (export, lease) = (Arc::new(export), holder.clone());
    let (task_app, task_export, limits) = (app.clone(), Arc::clone(&export), *limits);
    let slice = async move { run_slice(&task_app, &task_export, holder, &limits).await };
    match jobs::attempt(app, job, slice).await {
        Ok(()) => {}
        // Otherwise the client would wait for ever. Running its dead letter restarts the export.
        Err(AttemptError::Held) => fail(app, &export, lease, CRASH_FAILURE).await?,
        // Other exports run meanwhile.
        Err(AttemptError::Panicked { .. }) => {
            let retry_at = app.clock().now().plus_ms(PANIC_RETRY_DELAY_MS);
            release(app, &export.request.id, lease, retry_at).await?;
        }
        Err(AttemptError::Failed { job_error: JobError::Permanent(_), .. }) => {}
        Err(
            AttemptError::NotStarted(error)
            | AttemptError::Failed { job_error: JobError::Store(error), .. },
        ) => return Err(error),
    }
    Ok(true)
}

pub(super) async fn claim(app: &App) -> Result<Option<(Export, LeaseHolder)>, StoreError> {
    let mut bytes = [0; 8];
    app.random().fill(&mut bytes);
    let now = app.clock().now();
    let node = app.settings().node.0.to_string();
    let name = format!("{node}-{:016x}", u64::from_le_bytes(bytes));
    let holder = LeaseHolder { node, name, until: now.plus_ms(LEASE_MS) };
    let claimant = holder.clone();
    let claimed = app
        .store()
        .writer()
        .write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move { cross_tenant::claim(tx, &claimant, now).await })
        })
        .await?;
    Ok(claimed.map(|export| (export, holder)))
}

async fn run_slice(
    app: &App,
    export: &Export,
    mut holder: LeaseHolder,
    limits: &ExportLimits,
) -> Result<(), JobError> {
    let id = export.request.id.as_str();
    if waits_for_calls(app, export).await? {
        return Ok(release(app, id, holder, app.clock().now().plus_ms(ACTIVE_CALLS_POLL_MS)).await?);
    }
    let slice = if export.request.format == ExportFormat::Push {
        push::write_slice(app, export, &mut holder, limits).await
    } else {
        file::write_slice(app, export, &mut holder, limits).await
    };
    match slice {
        Ok(SliceOutcome::Complete { final_progress, in_object_store }) => {
            let retention_days = i64::from(retention_days(app, &export.request.account));
            let now = app.clock().now();
            let end = ExportEnd {
                at: now,
                expires_at: Some(now.plus_days(retention_days)),
                in_object_store,
                failure: None,
            };
            let records = final_progress.records;
            let is_ours = finish(app, export, holder, Some(final_progress), end).await?;
            if in_object_store || !is_ours {
                file::discard_if_unneeded(app, export).await;
            }
            tracing::info!(export = id, account = %export.request.account, records, "export ready");
        }
        Ok(SliceOutcome::Continue(due_at)) => release(app, id, holder, due_at).await?,
        Ok(SliceOutcome::LeaseLost) => tracing::info!(export = id, "this node abandoned an export"),
        Err(error) => {
            metrics::counter!("yunling_exports_stopped_total").increment(1);
            let now = app.clock().now();
            let stalled_ms = app.export_context().stalls.record_failure(id, &export.progress, now);
            if stalled_ms > STALL_TIMEOUT_MS {
                tracing::error!(export = id, error = %error, "export failed");
                let failure = match error {
                    SliceError::Disk(_) | SliceError::ObjectStore(_) => {
                        "the file could not be written"
                    }
                    SliceError::Store(_) => "the database could not be read",
                };
                fail(app, export, holder, failure).await?;
                return Err(JobError::Permanent(error.to_string()));
            } else {
                tracing::warn!(export = id, error = %error, "export interrupted; it will resume");
                release(app, id, holder, now.plus_ms(RETRY_DELAY_MS)).await?;
            }
        }
    }
    Ok(())
}

/// Returns how long an account's export files are retained: no longer than the records that they
/// copy.
fn retention_days(app: &App, account: &AccountId) -> u32 {
    let default_days = app.settings().exports.keep_days;
    let config = app.config();
    let account_days = config.account(account).and_then(|account| account.cdr_keep_days);
    account_days.map_or(default_days, |account_days| account_days.min(default_days))
}

/// Whether a scheduled export must wait for active calls from its period, which have no record yet.
async fn waits_for_calls(app: &App, export: &Export) -> Result<bool, StoreError> {
    let request = &export.request;
    let Some(to) = request.filter.started.to.filter(|_| request.schedule.is_some()) else {
        return Ok(false);
    };
    let (reader, before) = (app.store().reader(), to.plus_ms(REDIAL_WINDOW_MS));
    attempts::cross_tenant::is_any_dialled_before(reader, &request.account, before).await
}

async fn release(
    app: &App,
    id: &str,
    holder: LeaseHolder,
    due_at: Micros,
) -> Result<(), StoreError> {
    let id = id.to_owned();
    app.store()
        .writer()
        .write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move { cross_tenant::release(tx, &id, &holder, due_at).await })
        })
        .await
}

/// Ends an export as failed.
async fn fail(
    app: &App,
    export: &Export,
    holder: LeaseHolder,
    failure: &str,
) -> Result<(), StoreError> {
    let (now, failure) = (app.clock().now(), Some(failure.to_owned()));
    let end = ExportEnd { at: now, expires_at: Some(now), in_object_store: false, failure };
    finish(app, export, holder, None, end).await?;
    Ok(())
}

/// Stores the final progress, the end and the callback in one transaction. Returns false if the
/// lease was lost.
async fn finish(
    app: &App,
    export: &Export,
    holder: LeaseHolder,
    final_progress: Option<Progress>,
    end: ExportEnd,
) -> Result<bool, StoreError> {
    let (id, account) = (export.request.id.clone(), export.request.account.clone());
    let notification = notify::callback(app, export, final_progress.as_ref(), &end);
    let has_notification = notification.is_some();
    let is_ours = app
        .store()
        .writer()
        .write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move {
                if let Some(final_progress) = final_progress {
                    cross_tenant::save_progress(tx, &id, &holder, &final_progress).await?;
                }
                if !cross_tenant::end(tx, &id, &holder, &end).await? {
                    return Ok(false);
                }
                if let Some(callback) = &notification {
                    deliveries::insert(tx, &account, callback).await?;
                }
                Ok(true)
            })
        })
        .await?;
    if has_notification && is_ours {
        app.wake().deliveries();
    }
    Ok(is_ours)
}

/// Awaits a future that may outlast the lease, renewing the lease meanwhile. Returns `None` if the
/// lease is lost.
pub(super) async fn with_lease_renewal<T>(
    app: &App,
    export: &Export,
    holder: &mut LeaseHolder,
    progress: &Progress,
    future: impl Future<Output = Result<T, SliceError>>,
) -> Result<Option<T>, SliceError> {
    let mut future = std::pin::pin!(future);
    loop {
        match tokio::time::timeout(RENEWAL_INTERVAL, &mut future).await {
            Ok(result) => return result.map(Some),
            Err(_) if save_progress(app, export, holder, progress).await? => {}
            Err(_) => return Ok(None),
        }
    }
}

/// Extends the lease in memory. The next write stores it.
pub(super) fn extend_lease(app: &App, holder: &mut LeaseHolder) {
    holder.until = app.clock().now().plus_ms(LEASE_MS);
}

/// Stores the progress and renews the lease. Returns false if the lease was lost.
pub(super) async fn save_progress(
    app: &App,
    export: &Export,
    holder: &mut LeaseHolder,
    progress: &Progress,
) -> Result<bool, StoreError> {
    extend_lease(app, holder);
    let (id, holder, progress) = (export.request.id.clone(), holder.clone(), progress.clone());
    app.store()
        .writer()
        .write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move { cross_tenant::save_progress(tx, &id, &holder, &progress).await })
        })
        .await
}

/// Makes an export due again when an operator retries it. Ignores other kinds of work.
pub(crate) async fn reopen(
    tx: &impl ConnectionTrait,
    work: &JobInfo,
    now: Micros,
) -> Result<(), StoreError> {
    if work.queue == QUEUE && !work.subject.is_empty() {
        cross_tenant::reopen(tx, &work.subject, now).await?;
    }
    Ok(())
}
