//! Background jobs on apalis.
//!
//! A job names its subject; our own rows hold the state, due times and attempts. Jobs are idempotent,
//! and a sweep replaces any that are lost. This matters because a job cannot be pushed inside a
//! sea-orm transaction: it is stored just after the rows that it refers to.

pub mod admin;
mod call_counts;
mod call_records;
mod context;
mod dead_endpoints;
mod depth;
mod export_files;
mod exports;
mod feed;
mod gauges;
mod kinds;
mod poll_tick;
mod postgres;
mod recordings;
mod retention;
mod retry_deliveries;
mod schedule;
mod sqlite;
mod sweep;
pub mod tables;
mod worker;

use std::sync::Arc;

pub(crate) use context::JobContext;
use futures_util::FutureExt as _;
use kinds::{JOB_KINDS, Role};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use yunling_app::config::settings::Migration;
use yunling_app::{App, jobs};
use yunling_store::StoreError;

use crate::delivery::ScheduledRetry;

/// A handle to the running job workers.
#[derive(Debug)]
pub(crate) struct Jobs {
    app: App,
    stopping: CancellationToken,
    tasks: JoinSet<()>,
}

impl Jobs {
    /// Migrates the job tables and starts the workers and their schedules. `retries` receives
    /// the times at which deliveries are due again.
    ///
    /// # Errors
    /// [`StoreError::Schema`] if the migration fails, or is pending and set to manual.
    pub(crate) async fn start(
        context: JobContext,
        retries: mpsc::Receiver<ScheduledRetry>,
    ) -> Result<Self, StoreError> {
        prepare(context.app()).await?;
        let stopping = CancellationToken::new();
        let mut tasks = spawn(Role::Workers, &context, &stopping);
        tasks.spawn(gauges::run(context.clone(), stopping.clone()));
        tasks.spawn(export_files::expire(context.clone(), stopping.clone()));
        let app = context.app().clone();
        tasks.spawn(retry_deliveries::schedule(context, retries, stopping.clone()));
        Ok(Self { app, stopping, tasks })
    }

    /// Gives running jobs a moment to finish, then drops them. They run again later.
    pub(crate) async fn stop(mut self) {
        self.stopping.cancel();
        wait_for_tasks(&mut self.tasks).await;
        if let Err(error) = jobs::release_runs(&self.app).await {
            tracing::warn!(%error, "abandoned jobs will be recovered as interrupted");
        }
    }
}

/// Migrates the job tables and records the jobs that this node's last process left unfinished.
/// [`Workers::start`](crate::Workers::start) includes this step.
///
/// # Errors
/// [`StoreError::Schema`] if the migration fails, or is pending and set to manual.
pub async fn prepare(app: &App) -> Result<(), StoreError> {
    match app.settings().database.migrate {
        Migration::Automatic => tables::migrate(app.store()).await?,
        Migration::Manual => match tables::pending(app.store()).await? {
            0 => {}
            pending => return Err(manual_migration_error(pending)),
        },
    }
    jobs::recover_previous_runs(app).await.map(drop)
}

/// Runs the batch and campaign queues until `stopping`. Requires [`prepare`].
pub async fn run_feeds(app: App, stopping: CancellationToken) {
    let mut tasks = spawn(Role::Calls, &JobContext::new(app, Arc::default()), &stopping);
    stopping.cancelled().await;
    wait_for_tasks(&mut tasks).await;
}

fn spawn(role: Role, context: &JobContext, stopping: &CancellationToken) -> JoinSet<()> {
    let mut tasks = JoinSet::new();
    let mut context = context.clone();
    context.stopping = stopping.clone();
    let mut workers = Vec::new();
    for kind in JOB_KINDS.iter().filter(|kind| kind.role == role) {
        // An alert on increase() needs the series to exist before the first event.
        metrics::counter!("yunling_jobs_given_up_total", "queue" => kind.queue.name).increment(0);
        metrics::counter!("yunling_job_workers_restarted_total", "queue" => kind.queue.name)
            .increment(0);
        (context.db_lock, context.pushed) = Default::default();
        workers.push((kind.queue.name, Arc::clone(&context.pushed)));
        tasks.spawn(worker::run_worker(kind.queue, context.clone(), stopping.clone()));
        tasks.spawn((kind.scheduler)(context.clone(), stopping.clone()));
    }
    let watch = poll_tick::watch_queues(context, role.poll_interval(), workers);
    tasks.spawn(stopping.clone().run_until_cancelled_owned(watch).map(drop));
    tasks
}

async fn wait_for_tasks(tasks: &mut JoinSet<()>) {
    let ended = async { while tasks.join_next().await.is_some() {} };
    if tokio::time::timeout(worker::STOP_TIMEOUT, ended).await.is_err() {
        tracing::warn!("jobs were interrupted by the shutdown and will be retried");
    }
    tasks.shutdown().await;
}

fn manual_migration_error(pending: usize) -> StoreError {
    StoreError::Schema(format!(
        "{pending} job table migrations are pending and `database.migrate` is `manual`: run `yunling migrate --config FILE`"
    ))
}
