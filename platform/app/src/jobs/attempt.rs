//! An attempt at a piece of background work.

use super::failure_policy::{self, Failure};
use crate::App;
use yunling_domain::Micros;
use yunling_store::jobs::{self, Failing, Outcome, Run, Work};
use yunling_store::{ConnectionTrait, Lane, StoreError};

/// What stood in the way of an attempt.
#[derive(Debug, thiserror::Error)]
pub enum Trouble {
    /// It may go well the next time.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// It will never go well by itself.
    #[error("{0}")]
    ForGood(String),
}

/// Why work is not done.
#[derive(Debug, thiserror::Error)]
pub enum Unfinished {
    /// Its processes died of it: it is not begun until an operator says so.
    #[error("the job is on hold because it crashed the process repeatedly")]
    Held,
    /// It was not begun, because that could not be noted.
    #[error("not started: {0}")]
    NotBegun(StoreError),
    /// It failed, for the how manieth time in a row.
    #[error("{trouble} (attempt {attempts})")]
    Failed {
        /// Why.
        trouble: Trouble,
        /// In a row.
        attempts: u32,
    },
    /// A fault of ours.
    #[error("the job panicked (attempt {attempts})")]
    Panicked {
        /// In a row.
        attempts: u32,
    },
}

/// Does a piece of work, in a task of its own, with a note before and after.
///
/// It goes on to its end, and that is noted, even if nobody waits for it any more: where the job library
/// cannot fetch, it drops whoever waits.
///
/// # Errors
/// [`Unfinished`].
pub async fn attempt<T, F>(app: &App, work: Work, doing: F) -> Result<T, Unfinished>
where
    T: Send + 'static,
    F: Future<Output = Result<T, Trouble>> + Send + 'static,
{
    let run = Run {
        id: fresh_id(app),
        work,
        node: app.settings().node.0.to_string(),
        started_at: app.clock().now(),
    };
    app.running_jobs().under_way.lock().insert(run.id.clone());
    let app = app.clone();
    let noted = tokio::spawn(async move {
        let outcome = attempt_noted(&app, &run, doing).await;
        app.running_jobs().under_way.lock().remove(&run.id);
        outcome
    });
    // The work has a task of its own within: what panicked here is the taking of notes.
    noted.await.unwrap_or(Err(Unfinished::Panicked { attempts: 1 }))
}

async fn attempt_noted<T, F>(app: &App, run: &Run, doing: F) -> Result<T, Unfinished>
where
    T: Send + 'static,
    F: Future<Output = Result<T, Trouble>> + Send + 'static,
{
    if !begin(app, run).await.map_err(Unfinished::NotBegun)? {
        return Err(Unfinished::Held);
    }
    let (trouble, failure) = match tokio::spawn(doing).await {
        Ok(Ok(done)) => {
            end(app, run, None).await;
            return Ok(done);
        }
        Ok(Err(trouble @ Trouble::ForGood(_))) => (Some(trouble), Failure::ForGood),
        Ok(Err(trouble)) => (Some(trouble), Failure::Attempt),
        Err(_panic) => (None, Failure::Attempt),
    };
    let error = trouble.as_ref().map_or_else(|| "the job panicked".to_owned(), ToString::to_string);
    let attempts = end(app, run, Some((failure, error))).await;
    Err(match trouble {
        Some(trouble) => Unfinished::Failed { trouble, attempts },
        None => Unfinished::Panicked { attempts },
    })
}

/// Notes that work begins. False where it is held.
async fn begin(app: &App, run: &Run) -> Result<bool, StoreError> {
    let run = run.clone();
    let writing = app.store().writer().write(Lane::Live, move |tx| {
        Box::pin(async move {
            if jobs::find(tx, &run.work).await?.is_some_and(|known| failure_policy::is_held(&known))
            {
                return Ok(false);
            }
            jobs::begin(tx, &run).await.map(|()| true)
        })
    });
    writing.await
}

/// Notes how work ended. Gives how often it has failed in a row. A note that is lost is made good by
/// [`settle_lost`](super::settle_lost).
async fn end(app: &App, run: &Run, failure: Option<(Failure, String)>) -> u32 {
    let (ended, id, now) = (run.clone(), fresh_id(app), app.clock().now());
    let noted = app
        .store()
        .writer()
        .write_patiently(Lane::Live, move |tx| {
            Box::pin(async move { note_end(tx, &ended, id, failure, now).await })
        })
        .await;
    match noted {
        Ok(None) => 0,
        Ok(Some(failing)) => {
            tell(&failing);
            failing.attempts
        }
        Err(error) => {
            tracing::warn!(queue = run.work.queue, %error, "failed to record a job's result");
            1
        }
    }
}

/// Ends a run in its queue's figures and in what is known of the work's failures, which it gives.
/// Nothing where another process has ended it.
pub(super) async fn note_end(
    tx: &impl ConnectionTrait,
    run: &Run,
    id: String,
    failure: Option<(Failure, String)>,
    now: Micros,
) -> Result<Option<Failing>, StoreError> {
    if !jobs::end(tx, &run.id).await? {
        return Ok(None);
    }
    let outcome = Outcome {
        began_at: run.started_at,
        duration_ms: now.ms_since(run.started_at).max(0),
        error: failure.as_ref().map(|(_, error)| error.clone()),
    };
    jobs::count(tx, (&run.work.queue, &run.node), &outcome).await?;
    let Some(failure) = failure else {
        jobs::forget(tx, &run.work).await?;
        return Ok(None);
    };
    let known = jobs::find(tx, &run.work).await?;
    let failing = failure_policy::after(known, id, run.work.clone(), failure, now);
    jobs::put(tx, &failing).await?;
    Ok(Some(failing))
}

/// The alarm, once for each dead letter.
pub(super) fn tell(failing: &Failing) {
    if failing.given_up_at != Some(failing.at) {
        return;
    }
    let queue = failing.work.queue.clone();
    tracing::error!(
        queue,
        payload = %failing.work.payload,
        attempts = failing.attempts,
        held = failure_policy::is_held(failing),
        error = failing.error,
        "a job failed permanently: see GET /api/v1/jobs/dead-letters"
    );
    metrics::counter!("yunling_jobs_given_up_total", "queue" => queue).increment(1);
}

pub(super) fn fresh_id(app: &App) -> String {
    let mut bytes = [0; 12];
    app.random().fill(&mut bytes);
    format!("job_{}", hex::encode(bytes))
}
