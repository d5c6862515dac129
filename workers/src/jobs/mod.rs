//! The jobs that run beside the calls, on apalis. It is an at-least-once wake-up here: state, retry
//! times and attempts are in our own rows (`yunling_app::jobs`), jobs carry nothing that matters, are
//! idempotent and are tried once; whatever is lost comes again with the next slot of the schedule.
//!
//! Jobs are pushed on the pool that the store keeps for this library, beside its writer: sea-orm's
//! transactions give no access to the connection that `push` wants. So a wake-up is stored just
//! after the attempt that it belongs to and not with it; [`sweep`] covers the gap.

mod call_counts;
mod call_records;
mod dead_endpoints;
mod depth;
mod desk;
mod export_files;
mod exports;
mod far_wakes;
mod figures;
mod kinds;
mod on_postgres;
mod on_sqlite;
pub mod page;
mod poll_tick;
mod recordings;
mod retention;
mod schedule;
mod sweep;
pub mod tables;
mod wake_delivery;
mod worker;

use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use yunling_app::config::settings::Migration;
use yunling_app::{App, jobs};
use yunling_store::StoreError;

pub(crate) use desk::Desk;
use kinds::KINDS;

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
    pub(crate) async fn start(desk: Desk, far: mpsc::Receiver<i64>) -> Result<Self, StoreError> {
        let store = desk.app().store();
        match desk.app().settings().database.migrate {
            Migration::Automatic => tables::migrate(store).await?,
            Migration::Manual => match tables::pending(store).await? {
                0 => {}
                pending => return Err(left_to_the_operator(pending)),
            },
        }
        jobs::settle_earlier(desk.app()).await?;
        let stopping = CancellationToken::new();
        let mut tasks = JoinSet::new();
        for kind in &KINDS {
            tasks.spawn((kind.work)(desk.clone(), stopping.clone()));
            tasks.spawn((kind.keep)(desk.clone(), stopping.clone()));
        }
        tasks.spawn(figures::show(desk.clone(), stopping.clone()));
        tasks.spawn(export_files::expire(desk.clone(), stopping.clone()));
        let app = desk.app().clone();
        tasks.spawn(far_wakes::store(desk, far, stopping.clone()));
        Ok(Self { app, stopping, tasks })
    }

    /// Lets running jobs end for a moment, then drops them: they come again.
    pub(crate) async fn stop(mut self) {
        self.stopping.cancel();
        let ended = async { while self.tasks.join_next().await.is_some() {} };
        if tokio::time::timeout(worker::FINISH, ended).await.is_err() {
            tracing::warn!("jobs were dropped at the stop; they come again");
        }
        self.tasks.shutdown().await;
        if let Err(error) = jobs::leave(&self.app).await {
            tracing::warn!(%error, "what was dropped is taken for work that its process died of");
        }
    }
}

fn left_to_the_operator(pending: usize) -> StoreError {
    StoreError::Schema(format!(
        "{pending} changes of the job library's tables are still to be applied, and \
         `database.migrate: manual` leaves that to the operator: run `yunling migrate --config FILE`"
    ))
}
