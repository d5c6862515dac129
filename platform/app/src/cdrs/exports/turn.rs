//! A worker's turn at an export.

use super::{file, push, tell};
use crate::App;
use crate::jobs::{self, Trouble, Unfinished};
use serde_json::json;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use yunling_domain::{AccountId, Micros};
use yunling_store::cdrs;
use yunling_store::exports::platform_side::{self, ExportEnd};
use yunling_store::exports::{Export, ExportFormat, Holder, Progress};
use yunling_store::jobs::Work;
use yunling_store::{Lane, StoreError, attempts, deliveries};

/// So long a writer that is not heard of is believed to live.
const LEASE_MS: i64 = 30_000;
/// How often a lease is renewed while nothing is written.
const RENEWAL: Duration = Duration::from_secs(10);
/// When an export is tried again that the disk or the database stood in the way of.
const AGAIN_MS: i64 = 10_000;
/// When a scheduled export looks again whether the calls of its time are over.
const CALLS_MS: i64 = 30_000;
/// So long after its beginning a call may be dialled anew, and its row then knows only of the last time:
/// three trunks in a row may keep silent for half a minute each, and a leg waits for a line.
const ANEW_MS: i64 = 120_000;
/// An export that has come no further for so long has failed.
const GIVE_UP_MS: i64 = 24 * 3_600 * 1_000;
/// The queue under which an operator sees exports.
pub const QUEUE: &str = jobs::EXPORTS_QUEUE;
/// Why an export has failed that is held.
const DIED_OF: &str = "the export was interrupted repeatedly by server crashes";
/// When an export is tried again that panicked.
const PANICKED_MS: i64 = 60_000;

/// How an export goes.
#[derive(Debug, Clone, Copy)]
pub struct Pace {
    /// Records of a page.
    pub records: u64,
    /// Rows that a page looks at where a condition has no index.
    pub scanned_rows: u64,
    /// How often the progress is kept: what is written since is written again after a crash.
    pub checkpoint: Duration,
    /// After so many pages others have their turn.
    pub pages: u32,
}

impl Default for Pace {
    fn default() -> Self {
        Self {
            records: 2_000,
            scanned_rows: cdrs::SCANNED_ROWS,
            checkpoint: Duration::from_millis(500),
            pages: 250,
        }
    }
}

/// How a turn ended.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum TurnEnd {
    /// The export is complete.
    Complete {
        /// What it came to.
        whole: Progress,
        /// Its file lies in the object store.
        in_objects: bool,
    },
    /// It goes on in another turn, not before that instant.
    GoesOn(Micros),
    /// It is somebody else's, or nobody wants it any more.
    Lost,
}

/// Why a turn came to a stop.
#[derive(Debug, thiserror::Error)]
pub(super) enum Stopped {
    #[error("export file: {0}")]
    Disk(#[from] io::Error),
    #[error("{0}")]
    Objects(String),
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Writes what is due, a turn each, until nothing is due or the node is about to stop. Does nothing
/// where this process is at it already. Gives how many turns were taken.
///
/// # Errors
/// The database cannot be written.
pub async fn write_due(app: &App, pace: &Pace) -> Result<u32, StoreError> {
    let Ok(_at_it) = app.export_context().writing.try_acquire() else { return Ok(0) };
    let mut turns = 0;
    while !app.is_draining() && write_one(app, pace).await? {
        turns += 1;
    }
    Ok(turns)
}

/// One turn at what is due longest. Gives false where nothing is due.
pub(super) async fn write_one(app: &App, pace: &Pace) -> Result<bool, StoreError> {
    let Some((export, holder)) = take(app).await? else { return Ok(false) };
    let work = Work {
        queue: QUEUE.to_owned(),
        subject: export.ordered.id.clone(),
        payload: json!({ "exportId": export.ordered.id }),
        // An export that comes further each time is not what its process dies of.
        mark: format!("{} {:?}", export.progress.records, export.progress.reached_at),
    };
    let (export, held) = (Arc::new(export), holder.clone());
    let (writing, written, pace) = (app.clone(), Arc::clone(&export), *pace);
    let turn = async move { one_turn(&writing, &written, holder, &pace).await };
    match jobs::attempt(app, work, turn).await {
        Ok(()) => {}
        // Whoever ordered it would wait for ever. It is begun again when its dead letter is run.
        Err(Unfinished::Held) => fail(app, &export, held, DIED_OF).await?,
        // Others have their turn meanwhile.
        Err(Unfinished::Panicked { .. }) => {
            let again_at = app.clock().now().plus_ms(PANICKED_MS);
            give_back(app, &export.ordered.id, held, again_at).await?;
        }
        Err(Unfinished::Failed { trouble: Trouble::ForGood(_), .. }) => {}
        Err(
            Unfinished::NotBegun(error) | Unfinished::Failed { trouble: Trouble::Store(error), .. },
        ) => return Err(error),
    }
    Ok(true)
}

pub(super) async fn take(app: &App) -> Result<Option<(Export, Holder)>, StoreError> {
    let mut bytes = [0; 8];
    app.random().fill(&mut bytes);
    let now = app.clock().now();
    let node = app.settings().node.0.to_string();
    let name = format!("{node}-{:016x}", u64::from_le_bytes(bytes));
    let holder = Holder { node, name, until: now.plus_ms(LEASE_MS) };
    let taking = holder.clone();
    let taken = app
        .store()
        .writer()
        .write_patiently(Lane::Bulk, move |tx| {
            Box::pin(async move { platform_side::take(tx, &taking, now).await })
        })
        .await?;
    Ok(taken.map(|export| (export, holder)))
}

async fn one_turn(
    app: &App,
    export: &Export,
    mut holder: Holder,
    pace: &Pace,
) -> Result<(), Trouble> {
    let id = export.ordered.id.as_str();
    if waits_for_calls(app, export).await? {
        return Ok(give_back(app, id, holder, app.clock().now().plus_ms(CALLS_MS)).await?);
    }
    let turn = if export.ordered.format == ExportFormat::Push {
        push::turn(app, export, &mut holder, pace).await
    } else {
        file::turn(app, export, &mut holder, pace).await
    };
    match turn {
        Ok(TurnEnd::Complete { whole, in_objects }) => {
            let keep_days = i64::from(keep_days(app, &export.ordered.account));
            let now = app.clock().now();
            let end = ExportEnd {
                at: now,
                expires_at: Some(now.plus_days(keep_days)),
                in_objects,
                failure: None,
            };
            let records = whole.records;
            let is_ours = end_with(app, export, holder, Some(whole), end).await?;
            if in_objects || !is_ours {
                file::let_go(app, export).await;
            }
            tracing::info!(export = id, account = %export.ordered.account, records, "export ready");
        }
        Ok(TurnEnd::GoesOn(due_at)) => give_back(app, id, holder, due_at).await?,
        Ok(TurnEnd::Lost) => tracing::info!(export = id, "this node abandoned an export"),
        Err(stopped) => {
            metrics::counter!("yunling_exports_stopped_total").increment(1);
            let now = app.clock().now();
            let stuck_ms = app.export_context().stuck.stopped(id, &export.progress, now);
            if stuck_ms > GIVE_UP_MS {
                tracing::error!(export = id, error = %stopped, "export failed");
                let failure = match stopped {
                    Stopped::Disk(_) | Stopped::Objects(_) => "the file could not be written",
                    Stopped::Store(_) => "the database could not be read",
                };
                fail(app, export, holder, failure).await?;
                return Err(Trouble::ForGood(stopped.to_string()));
            } else {
                tracing::warn!(export = id, error = %stopped, "export interrupted; it will resume");
                give_back(app, id, holder, now.plus_ms(AGAIN_MS)).await?;
            }
        }
    }
    Ok(())
}

/// How long an account's file is kept: no longer than the records that it has copies of.
fn keep_days(app: &App, account: &AccountId) -> u32 {
    let usual = app.settings().exports.keep_days;
    let directory = app.directory();
    let own = directory.account(account).and_then(|account| account.cdr_keep_days);
    own.map_or(usual, |own| own.min(usual))
}

/// A scheduled export covers what began in its time, and has no record yet of what still goes on.
async fn waits_for_calls(app: &App, export: &Export) -> Result<bool, StoreError> {
    let ordered = &export.ordered;
    let Some(to) = ordered.filter.started.to.filter(|_| ordered.schedule.is_some()) else {
        return Ok(false);
    };
    let (reader, before) = (app.store().reader(), to.plus_ms(ANEW_MS));
    attempts::platform_side::is_any_dialled_before(reader, &ordered.account, before).await
}

async fn give_back(app: &App, id: &str, holder: Holder, due_at: Micros) -> Result<(), StoreError> {
    let id = id.to_owned();
    app.store()
        .writer()
        .write_patiently(Lane::Bulk, move |tx| {
            Box::pin(async move { platform_side::give_back(tx, &id, &holder, due_at).await })
        })
        .await
}

/// Ends an export that comes to nothing.
async fn fail(app: &App, export: &Export, holder: Holder, failure: &str) -> Result<(), StoreError> {
    let (now, failure) = (app.clock().now(), Some(failure.to_owned()));
    let end = ExportEnd { at: now, expires_at: Some(now), in_objects: false, failure };
    end_with(app, export, holder, None, end).await?;
    Ok(())
}

/// In one transaction: whoever finds it ended finds it whole, and whoever wants to know is told.
async fn end_with(
    app: &App,
    export: &Export,
    holder: Holder,
    whole: Option<Progress>,
    end: ExportEnd,
) -> Result<bool, StoreError> {
    let (id, account) = (export.ordered.id.clone(), export.ordered.account.clone());
    let told = tell::callback(app, export, whole.as_ref(), &end);
    let is_told = told.is_some();
    let is_ours = app
        .store()
        .writer()
        .write_patiently(Lane::Bulk, move |tx| {
            Box::pin(async move {
                if let Some(whole) = whole {
                    platform_side::keep(tx, &id, &holder, &whole).await?;
                }
                if !platform_side::end(tx, &id, &holder, &end).await? {
                    return Ok(false);
                }
                if let Some(callback) = &told {
                    deliveries::insert(tx, &account, callback).await?;
                }
                Ok(true)
            })
        })
        .await?;
    if is_told && is_ours {
        app.poke().deliveries();
    }
    Ok(is_ours)
}

/// Does what may take longer than the lease, which is renewed meanwhile. Nothing where the export is
/// somebody else's by now.
pub(super) async fn held<T>(
    app: &App,
    export: &Export,
    holder: &mut Holder,
    progress: &Progress,
    long: impl Future<Output = Result<T, Stopped>>,
) -> Result<Option<T>, Stopped> {
    let mut long = std::pin::pin!(long);
    loop {
        match tokio::time::timeout(RENEWAL, &mut long).await {
            Ok(done) => return done.map(Some),
            Err(_) if keep(app, export, holder, progress).await? => {}
            Err(_) => return Ok(None),
        }
    }
}

/// The lease begins anew with the next write.
pub(super) fn renew(app: &App, holder: &mut Holder) {
    holder.until = app.clock().now().plus_ms(LEASE_MS);
}

/// Keeps how much is done, and the lease.
pub(super) async fn keep(
    app: &App,
    export: &Export,
    holder: &mut Holder,
    progress: &Progress,
) -> Result<bool, StoreError> {
    renew(app, holder);
    let (id, holder, progress) = (export.ordered.id.clone(), holder.clone(), progress.clone());
    app.store()
        .writer()
        .write_patiently(Lane::Bulk, move |tx| {
            Box::pin(async move { platform_side::keep(tx, &id, &holder, &progress).await })
        })
        .await
}
