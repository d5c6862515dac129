//! Background jobs on apalis.
//!
//! A job names its subject; our own rows hold the state, due times and attempts. Jobs are idempotent,
//! and a sweep replaces any that are lost. This matters because a job cannot be pushed inside a
//! sea-orm transaction: it is stored just after the rows that it refers to.

mod call_counts;
mod call_records;
mod context;
mod dead_endpoints;
mod depth;
mod export_files;
mod exports;
mod feed;
mod figures;
mod kinds;
mod on_postgres;
mod on_sqlite;
pub mod page;
mod poll_tick;
mod recordings;
mod retention;
mod retry_deliveries;
mod schedule;
mod sweep;
pub mod tables;
mod worker;

use std::sync::Arc;

use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use yunling_app::config::settings::Migration;
use yunling_app::{App, jobs};
use yunling_store::StoreError;

pub(crate) use context::JobContext;
use kinds::{KINDS, Role};

use crate::delivery::FarWake;

/// The jobs, running.
#[derive(Debug)]
pub(crate) struct Jobs {
    app: App,
    stopping: CancellationToken,
    tasks: JoinSet<()>,
}

impl Jobs {
    /// Makes the library's tables and starts the workers and the schedule. `far` gives the instants
    /// at which deliveries are due again.
    ///
    /// # Errors
    /// [`StoreError::Schema`] where the tables cannot be made, or are behind and left to the
    /// operator.
    pub(crate) async fn start(
        context: JobContext,
        far: mpsc::Receiver<FarWake>,
    ) -> Result<Self, StoreError> {
        prepare(context.app()).await?;
        let stopping = CancellationToken::new();
        let mut tasks = spawn(Role::Workers, &context, &stopping);
        tasks.spawn(figures::show(context.clone(), stopping.clone()));
        tasks.spawn(export_files::expire(context.clone(), stopping.clone()));
        let app = context.app().clone();
        tasks.spawn(retry_deliveries::schedule(context, far, stopping.clone()));
        Ok(Self { app, stopping, tasks })
    }

    /// Lets running jobs end for a moment, then drops them: they come again.
    pub(crate) async fn stop(mut self) {
        self.stopping.cancel();
        finish(&mut self.tasks).await;
        if let Err(error) = jobs::leave(&self.app).await {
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
            pending => return Err(left_to_the_operator(pending)),
        },
    }
    jobs::settle_earlier(app).await.map(drop)
}

/// Runs the batch and campaign queues until `stopping`. Requires [`prepare`].
pub async fn run_feeds(app: App, stopping: CancellationToken) {
    let mut tasks = spawn(Role::Calls, &JobContext::new(app, Arc::default()), &stopping);
    stopping.cancelled().await;
    finish(&mut tasks).await;
}

fn spawn(role: Role, context: &JobContext, stopping: &CancellationToken) -> JoinSet<()> {
    let mut tasks = JoinSet::new();
    let mut context = context.clone();
    context.stopping = stopping.clone();
    for kind in KINDS.iter().filter(|kind| kind.role == role) {
        // An alert on increase() needs the series to exist before the first event.
        metrics::counter!("yunling_jobs_given_up_total", "queue" => kind.queue).increment(0);
        metrics::counter!("yunling_job_workers_restarted_total", "queue" => kind.queue)
            .increment(0);
        (context.turn, context.pushed) = Default::default();
        tasks.spawn((kind.work)(context.clone(), stopping.clone()));
        tasks.spawn((kind.keep)(context.clone(), stopping.clone()));
    }
    tasks
}

async fn finish(tasks: &mut JoinSet<()>) {
    let ended = async { while tasks.join_next().await.is_some() {} };
    if tokio::time::timeout(worker::FINISH, ended).await.is_err() {
        tracing::warn!("jobs were interrupted by the shutdown and will be retried");
    }
    tasks.shutdown().await;
}

fn left_to_the_operator(pending: usize) -> StoreError {
    StoreError::Schema(format!(
        "{pending} job table migrations are pending and `database.migrate` is `manual`: run `yunling migrate --config FILE`"
    ))
}
