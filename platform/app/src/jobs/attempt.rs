//! Runs one attempt at a background job and records its result.

use yunling_domain::Micros;
use yunling_store::jobs::{self, JobFailure, JobInfo, JobOutcome, Run};
use yunling_store::{ConnectionTrait, StoreError, WritePriority};

use super::failure_policy::{self, FailureKind};
use crate::App;

/// An error returned by a job.
#[derive(Debug, thiserror::Error)]
pub enum JobError {
    /// A database error; a retry may succeed.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// A failure that retries cannot fix.
    #[error("{0}")]
    Permanent(String),
}

/// The reason that an attempt did not succeed.
#[derive(Debug, thiserror::Error)]
pub enum AttemptError {
    /// The job crashed the process repeatedly, and is on hold until an operator retries it.
    #[error("the job is on hold because it crashed the process repeatedly")]
    Held,
    /// The job did not start, because its start could not be recorded.
    #[error("not started: {0}")]
    NotStarted(StoreError),
    /// The job returned an error.
    #[error("{job_error} (attempt {attempts})")]
    Failed {
        job_error: JobError,
        /// Consecutive failures.
        attempts: u32,
    },
    #[error("the job panicked (attempt {attempts})")]
    Panicked {
        /// Consecutive failures.
        attempts: u32,
    },
}

/// Runs a job in its own task, recording its start and end.
///
/// The job finishes and is recorded even if this future is dropped, which the job library does when
/// it cannot fetch jobs.
///
/// # Errors
/// [`AttemptError`].
pub async fn attempt<T, F>(app: &App, info: JobInfo, job: F) -> Result<T, AttemptError>
where
    T: Send + 'static,
    F: Future<Output = Result<T, JobError>> + Send + 'static,
{
    let run = Run {
        id: new_job_id(app),
        job: info,
        node: app.settings().node.0.to_string(),
        started_at: app.clock().now(),
    };
    app.running_jobs().run_ids.lock().insert(run.id.clone());
    let app = app.clone();
    let task = tokio::spawn(async move {
        let outcome = run_recorded(&app, &run, job).await;
        app.running_jobs().run_ids.lock().remove(&run.id);
        outcome
    });
    // The job runs in a nested task, so a panic here came from the recording code.
    task.await.unwrap_or(Err(AttemptError::Panicked { attempts: 1 }))
}

async fn run_recorded<T, F>(app: &App, run: &Run, job: F) -> Result<T, AttemptError>
where
    T: Send + 'static,
    F: Future<Output = Result<T, JobError>> + Send + 'static,
{
    if !record_start(app, run).await.map_err(AttemptError::NotStarted)? {
        return Err(AttemptError::Held);
    }
    let (job_error, failure) = match tokio::spawn(job).await {
        Ok(Ok(output)) => {
            record_end(app, run, None).await;
            return Ok(output);
        }
        Ok(Err(job_error @ JobError::Permanent(_))) => (Some(job_error), FailureKind::Permanent),
        Ok(Err(job_error)) => (Some(job_error), FailureKind::Transient),
        Err(_panic) => (None, FailureKind::Transient),
    };
    let error =
        job_error.as_ref().map_or_else(|| "the job panicked".to_owned(), ToString::to_string);
    let attempts = record_end(app, run, Some((failure, error))).await;
    Err(match job_error {
        Some(job_error) => AttemptError::Failed { job_error, attempts },
        None => AttemptError::Panicked { attempts },
    })
}

/// Records the start of a run. Returns false if the job is on hold.
async fn record_start(app: &App, run: &Run) -> Result<bool, StoreError> {
    let run = run.clone();
    let writing = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            if jobs::find(tx, &run.job)
                .await?
                .is_some_and(|previous| failure_policy::is_held(&previous))
            {
                return Ok(false);
            }
            jobs::begin(tx, &run).await.map(|()| true)
        })
    });
    writing.await
}

/// Records the end of a run and returns the number of consecutive failures. If the write fails,
/// [`recover_orphaned_runs`](super::recover_orphaned_runs) cleans up later.
async fn record_end(app: &App, run: &Run, failure: Option<(FailureKind, String)>) -> u32 {
    let (ended_run, id, now) = (run.clone(), new_job_id(app), app.clock().now());
    let recorded = app
        .store()
        .writer()
        .write_with_backpressure(WritePriority::Live, move |tx| {
            Box::pin(async move { record_result(tx, &ended_run, id, failure, now).await })
        })
        .await;
    match recorded {
        Ok(None) => 0,
        Ok(Some(failure_record)) => {
            report_dead_letter(&failure_record);
            failure_record.attempts
        }
        Err(error) => {
            tracing::warn!(queue = run.job.queue, %error, "failed to record a job's result");
            1
        }
    }
}

/// Ends a run, updates its queue's stats, and returns the job's updated failure record. Does
/// nothing if another process has already ended the run.
pub(super) async fn record_result(
    tx: &impl ConnectionTrait,
    run: &Run,
    id: String,
    failure: Option<(FailureKind, String)>,
    now: Micros,
) -> Result<Option<JobFailure>, StoreError> {
    if !jobs::end(tx, &run.id).await? {
        return Ok(None);
    }
    let outcome = JobOutcome {
        started_at: run.started_at,
        duration_ms: now.ms_since(run.started_at).max(0),
        error: failure.as_ref().map(|(_, error)| error.clone()),
    };
    jobs::record_outcome(tx, (&run.job.queue, &run.node), &outcome).await?;
    let Some(failure) = failure else {
        jobs::clear(tx, &run.job).await?;
        return Ok(None);
    };
    let previous = jobs::find(tx, &run.job).await?;
    let failure_record = failure_policy::add_failure(previous, id, run.job.clone(), failure, now);
    jobs::put(tx, &failure_record).await?;
    Ok(Some(failure_record))
}

/// Logs and counts a dead letter, once.
pub(super) fn report_dead_letter(failure_record: &JobFailure) {
    if failure_record.given_up_at != Some(failure_record.at) {
        return;
    }
    let queue = failure_record.job.queue.clone();
    tracing::error!(
        queue,
        payload = %failure_record.job.payload,
        attempts = failure_record.attempts,
        held = failure_policy::is_held(failure_record),
        error = failure_record.error,
        "a job failed permanently: see GET /api/v1/jobs/dead-letters"
    );
    metrics::counter!("yunling_jobs_given_up_total", "queue" => queue).increment(1);
}

pub(super) fn new_job_id(app: &App) -> String {
    let mut bytes = [0; 12];
    app.random().fill(&mut bytes);
    format!("job_{}", hex::encode(bytes))
}
