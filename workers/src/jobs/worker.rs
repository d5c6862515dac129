//! One worker a kind of job: started again whenever it ends, whatever the reason.

use std::sync::Arc;
use std::time::Duration;

use apalis::prelude::{BackendExt, BoxDynError, Data, WorkerBuilder, WorkerError};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio_util::sync::CancellationToken;
use yunling_app::jobs::{self, Unfinished};
use yunling_store::jobs::Work;
use yunling_store::{JobPool, StoreError};

use super::context::{JobContext, Keyed};
use super::poll_tick::PollTick;
use super::{on_postgres, on_sqlite};

/// How long running jobs may go on at the stop.
pub(crate) const FINISH: Duration = Duration::from_secs(5);
/// A worker ends at any failure of the database. It is started again after this time, and not at
/// once as the library's monitor would: that spins while the disk is full.
const START_AGAIN: Duration = Duration::from_secs(1);

/// After how long a job that failed is tried again, for each failure in a row.
const AGAIN_S: [u32; 3] = [60, 300, 900];

/// A kind of job.
pub(crate) trait Job:
    Clone + Default + Serialize + DeserializeOwned + Send + Sync + Unpin + 'static
{
    /// The queue's name, as stored.
    const QUEUE: &'static str;
    /// The length of a slot of its schedule, seconds; none: it comes when it is pushed.
    const EVERY_S: Option<u32> = None;
    /// How often its worker asks for jobs.
    const POLL: Duration;
    /// How many jobs a worker fetches at once.
    const BATCH: usize = 1;

    /// What the job works on. Failures are counted per subject.
    fn subject(&self) -> String {
        String::new()
    }

    /// Does it. It may be done twice.
    fn run(self, context: JobContext) -> impl Future<Output = Result<(), StoreError>> + Send;
}

/// Works until `stopping`.
pub(crate) async fn work<J: Job>(context: JobContext, stopping: CancellationToken) {
    while !stopping.is_cancelled() {
        let builder = WorkerBuilder::new(worker_name(&context, J::QUEUE));
        let tick = PollTick::new(J::POLL, Arc::clone(&context.pushed));
        let stop = stopping.clone();
        let stopped = async move {
            stop.cancelled().await;
            Ok::<(), WorkerError>(())
        };
        let ended = match context.pool() {
            JobPool::Sqlite(pool) => {
                let storage = on_sqlite::storage::<J>(pool).poll_with_strategy(tick);
                let worker = builder.backend(storage).data(context.clone()).build(run::<J>);
                worker.run_until(stopped).await
            }
            JobPool::Postgres(pool) => {
                let storage = on_postgres::storage::<J>(pool).poll_with_strategy(tick);
                let worker = builder.backend(storage).data(context.clone()).build(run::<J>);
                worker.run_until(stopped).await
            }
        };
        if let Err(error) = ended {
            tracing::warn!(queue = J::QUEUE, %error, "a worker stopped; restarting it");
            metrics::counter!("yunling_job_workers_restarted_total", "queue" => J::QUEUE)
                .increment(1);
        }
        // Stopped meanwhile: no need to wait.
        let _ = stopping.run_until_cancelled(tokio::time::sleep(START_AGAIN)).await;
    }
}

/// Under one name a second start would be taken for the first, and its jobs for orphans.
fn worker_name(context: &JobContext, queue: &str) -> String {
    let mut bytes = [0; 8];
    context.app().random().fill(&mut bytes);
    format!("{queue}-{:016x}", u64::from_le_bytes(bytes))
}

/// A panic that reached the library would leave the job "Running" for ever.
async fn run<J: Job>(job: J, context: Data<JobContext>) -> Result<(), BoxDynError> {
    let context = context.0.clone();
    let work = Work {
        queue: J::QUEUE.to_owned(),
        subject: job.subject(),
        payload: serde_json::to_value(&job)?,
        mark: String::new(),
    };
    let (app, at_it) = (context.app().clone(), context.clone());
    let retry = job.clone();
    let doing = async move { Ok(job.run(at_it).await?) };
    let (told, unfinished) = match jobs::attempt(&app, work, doing).await {
        Ok(()) => ("done", None),
        Err(unfinished @ Unfinished::Held) => ("held", Some(unfinished)),
        Err(unfinished @ Unfinished::NotBegun(_)) => ("not_begun", Some(unfinished)),
        Err(unfinished @ Unfinished::Failed { attempts, .. }) => {
            again(&context, retry, attempts).await;
            ("failed", Some(unfinished))
        }
        Err(unfinished @ Unfinished::Panicked { attempts }) => {
            again(&context, retry, attempts).await;
            ("panicked", Some(unfinished))
        }
    };
    metrics::counter!("yunling_jobs_total", "queue" => J::QUEUE, "outcome" => told).increment(1);
    match unfinished {
        None => Ok(()),
        Some(unfinished) => {
            tracing::warn!(queue = J::QUEUE, %unfinished, "a job failed; it will be retried");
            Err(unfinished.into())
        }
    }
}

/// A job whose next slot is far is tried again before that, a few times.
async fn again<J: Job>(context: &JobContext, job: J, attempts: u32) {
    let wait_s = attempts.checked_sub(1).and_then(|index| AGAIN_S.get(index as usize));
    let Some(wait_s) = wait_s.filter(|wait_s| J::EVERY_S.is_none_or(|every_s| **wait_s < every_s))
    else {
        return;
    };
    let at_s = context.app().clock().now().second() + i64::from(*wait_s);
    let job = Keyed {
        key: format!("again-{at_s}-{}", job.subject()),
        job,
        run_at_s: u64::try_from(at_s).ok(),
    };
    if let Err(error) = context.push(vec![job]).await {
        tracing::warn!(queue = J::QUEUE, error, "a job failed; it runs again at the next interval");
    }
}
