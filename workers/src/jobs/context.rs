//! The context that jobs run in, and job enqueueing.

use std::sync::Arc;

use apalis::prelude::{Task, TaskBuilder};
use serde_json::Value;
use tokio::sync::{Mutex, Notify};
use tokio_util::sync::CancellationToken;
use yunling_app::App;
use yunling_store::JobPool;

use super::worker::{Job, Queue};
use super::{postgres, sqlite};

/// Shared state for jobs. Cheap to clone.
#[derive(Clone)]
pub(crate) struct JobContext {
    app: App,
    delivery_wake: Arc<Notify>,
    /// Signals long jobs to return early.
    pub(super) stopping: CancellationToken,
    /// Serialises database work among the concurrent jobs of one queue.
    pub(super) db_lock: Arc<Mutex<()>>,
    /// Wakes this queue's worker.
    pub(super) pushed: Arc<Notify>,
}

impl JobContext {
    pub(crate) fn new(app: App, delivery_wake: Arc<Notify>) -> Self {
        Self {
            app,
            delivery_wake,
            stopping: CancellationToken::new(),
            db_lock: Arc::default(),
            pushed: Arc::default(),
        }
    }

    pub(crate) fn app(&self) -> &App {
        &self.app
    }

    /// Returns the pool for the apalis tables.
    pub(crate) fn pool(&self) -> &JobPool {
        self.app.store().job_pool()
    }

    /// Signals that deliveries may have become due.
    pub(crate) fn wake_deliveries(&self) {
        self.delivery_wake.notify_one();
    }

    /// Enqueues jobs. Only the first job with a given key is stored, whichever node pushes it.
    ///
    /// # Errors
    /// The storage's error message.
    pub(crate) async fn push<J: Job>(&self, jobs: Vec<KeyedJob<J>>) -> Result<(), String> {
        let jobs: Result<_, _> = jobs.into_iter().map(KeyedJob::into_json).collect();
        let (queue, jobs) = (Queue::of::<J>(), jobs.map_err(|error| error.to_string())?);
        match self.pool() {
            JobPool::Sqlite(pool) => sqlite::push(pool, queue, jobs).await,
            JobPool::Postgres(pool) => postgres::push(pool, queue, jobs).await,
        }
    }
}

/// A job with its deduplication key.
#[derive(Debug)]
pub(crate) struct KeyedJob<J> {
    pub(crate) job: J,
    pub(crate) key: String,
    /// The earliest start, in Unix seconds. `None` runs it at once.
    pub(crate) run_at_s: Option<u64>,
}

impl<J: Job> KeyedJob<J> {
    fn into_json(self) -> serde_json::Result<KeyedJob<Value>> {
        Ok(KeyedJob {
            job: serde_json::to_value(self.job)?,
            key: self.key,
            run_at_s: self.run_at_s,
        })
    }
}

impl KeyedJob<Value> {
    pub(super) fn into_task(self) -> Task<Value> {
        // apalis's own retries have no back-off.
        let task = TaskBuilder::new(self.job).idempotency_key(self.key).max_attempts(1);
        match self.run_at_s {
            Some(second) => task.run_at_timestamp(second).build(),
            None => task.build(),
        }
    }
}
