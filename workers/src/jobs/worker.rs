//! One worker per job type, restarted whenever it stops.

use std::sync::Arc;
use std::time::Duration;

use apalis::prelude::{BackendExt, BoxDynError, Data, WorkerBuilder, WorkerError};
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tokio_util::sync::CancellationToken;
use yunling_app::jobs::{self, AttemptError};
use yunling_store::jobs::JobInfo;
use yunling_store::{JobPool, StoreError};

use super::context::{JobContext, KeyedJob};
use super::poll_tick::PollTick;
use super::{postgres, sqlite};

/// How long running jobs may continue at shutdown.
pub(crate) const STOP_TIMEOUT: Duration = Duration::from_secs(5);
/// A worker stops on any database error. apalis's monitor would restart it at once, which spins
/// while the disk is full.
const RESTART_DELAY: Duration = Duration::from_secs(1);

/// The retry delay after each consecutive failure of a job.
const RETRY_DELAYS_S: [u32; 3] = [60, 300, 900];

/// A background job type.
pub(crate) trait Job:
    Clone + Default + Serialize + DeserializeOwned + Send + Sync + Unpin + 'static
{
    /// The queue's name, as stored.
    const QUEUE: &'static str;
    /// The schedule's interval. `None` if the job runs only when it is pushed.
    const INTERVAL_S: Option<u32> = None;
    /// How many jobs a worker fetches at once.
    const BATCH_SIZE: usize = 1;

    /// Identifies the object that the job works on. Failures are counted per subject.
    fn subject(&self) -> String {
        String::new()
    }

    /// Whether a scheduled run may find work. Each run costs several commits, so a frequent job
    /// should check first.
    fn may_have_work(_context: &JobContext) -> impl Future<Output = bool> + Send {
        async { true }
    }

    /// Runs the job. Must be idempotent, because it may run twice.
    fn run(self, context: JobContext) -> impl Future<Output = Result<(), StoreError>> + Send;
}

type JobResult = Result<(), BoxDynError>;

/// A job type's queue. apalis sees only JSON payloads, so its large worker is compiled once instead
/// of once per job type.
#[derive(Clone, Copy)]
pub(crate) struct Queue {
    pub(crate) name: &'static str,
    pub(super) batch_size: usize,
    run: fn(Value, JobContext) -> BoxFuture<'static, JobResult>,
}

impl Queue {
    pub(super) const fn of<J: Job>() -> Self {
        Self {
            name: J::QUEUE,
            batch_size: J::BATCH_SIZE,
            run: |payload, context| Box::pin(run_job::<J>(payload, context)),
        }
    }
}

/// Runs the queue's worker until `stopping` is cancelled.
pub(crate) async fn run_worker(queue: Queue, context: JobContext, stopping: CancellationToken) {
    while !stopping.is_cancelled() {
        let builder = WorkerBuilder::new(worker_name(&context, queue.name));
        let tick = PollTick::new(Arc::clone(&context.pushed));
        let stop = stopping.clone();
        let stopped = async move {
            stop.cancelled().await;
            Ok::<(), WorkerError>(())
        };
        let ended = match context.pool() {
            JobPool::Sqlite(pool) => {
                let storage = sqlite::storage(pool, queue).poll_with_strategy(tick);
                let worker =
                    builder.backend(storage).data(context.clone()).data(queue).build(run_payload);
                worker.run_until(stopped).await
            }
            JobPool::Postgres(pool) => {
                let storage = postgres::storage(pool, queue).poll_with_strategy(tick);
                let worker =
                    builder.backend(storage).data(context.clone()).data(queue).build(run_payload);
                worker.run_until(stopped).await
            }
        };
        if let Err(error) = ended {
            tracing::warn!(queue = queue.name, %error, "a worker stopped; restarting it");
            metrics::counter!("yunling_job_workers_restarted_total", "queue" => queue.name)
                .increment(1);
        }
        // Shutdown cuts the delay short.
        let _ = stopping.run_until_cancelled(tokio::time::sleep(RESTART_DELAY)).await;
    }
}

async fn run_payload(payload: Value, queue: Data<Queue>, context: Data<JobContext>) -> JobResult {
    (queue.run)(payload, context.0.clone()).await
}

/// Returns a unique name. With a reused name, apalis would mistake a restarted worker for the old
/// one, and its jobs for orphans.
fn worker_name(context: &JobContext, queue: &str) -> String {
    let mut bytes = [0; 8];
    context.app().random().fill(&mut bytes);
    format!("{queue}-{:016x}", u64::from_le_bytes(bytes))
}

/// Runs a job and records the attempt. Catches panics, because one that reached apalis would leave
/// the job "Running" for ever.
async fn run_job<J: Job>(payload: Value, context: JobContext) -> JobResult {
    let job: J = serde_json::from_value(payload)?;
    let work = JobInfo {
        queue: J::QUEUE.to_owned(),
        subject: job.subject(),
        payload: serde_json::to_value(&job)?,
        checkpoint: String::new(),
    };
    let (app, job_context) = (context.app().clone(), context.clone());
    let retry = job.clone();
    let running = async move { Ok(job.run(job_context).await?) }.boxed();
    let (outcome, unfinished) = match jobs::attempt(&app, work, running).await {
        Ok(()) => ("done", None),
        Err(unfinished @ AttemptError::Held) => ("held", Some(unfinished)),
        Err(unfinished @ AttemptError::NotStarted(_)) => ("not_begun", Some(unfinished)),
        Err(unfinished @ AttemptError::Failed { attempts, .. }) => {
            schedule_retry(&context, retry, attempts).await;
            ("failed", Some(unfinished))
        }
        Err(unfinished @ AttemptError::Panicked { attempts }) => {
            schedule_retry(&context, retry, attempts).await;
            ("panicked", Some(unfinished))
        }
    };
    metrics::counter!("yunling_jobs_total", "queue" => J::QUEUE, "outcome" => outcome).increment(1);
    match unfinished {
        None => Ok(()),
        Some(unfinished) => {
            tracing::warn!(queue = J::QUEUE, %unfinished, "a job failed; it will be retried");
            Err(unfinished.into())
        }
    }
}

/// Schedules one of a few retries of a failed job, unless the schedule's interval is no longer than
/// the delay.
async fn schedule_retry<J: Job>(context: &JobContext, job: J, attempts: u32) {
    let wait_s = attempts.checked_sub(1).and_then(|index| RETRY_DELAYS_S.get(index as usize));
    let Some(wait_s) =
        wait_s.filter(|wait_s| J::INTERVAL_S.is_none_or(|interval_s| **wait_s < interval_s))
    else {
        return;
    };
    let at_s = context.app().clock().now().second() + i64::from(*wait_s);
    let job = KeyedJob {
        key: format!("again-{at_s}-{}", job.subject()),
        job,
        run_at_s: u64::try_from(at_s).ok(),
    };
    if let Err(error) = context.push(vec![job]).await {
        tracing::warn!(queue = J::QUEUE, error, "a job failed; it runs again at the next interval");
    }
}
