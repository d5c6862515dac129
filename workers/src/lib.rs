//! Background jobs and callback delivery.

mod delivery;
mod jobs;

pub mod signature;

use std::sync::Arc;

use delivery::ScheduledRetrySender;
pub use delivery::{
    Deliveries, DeliverySettings, WebhookClient, blocked_address, blocked_reason, send_test_event,
};
use jobs::{JobContext, Jobs};
pub use jobs::{admin, prepare, run_feeds, tables};
use tokio::sync::Notify;
use tokio::task::JoinHandle;
use yunling_app::App;
use yunling_store::StoreError;

/// The running `workers` role of a node.
#[derive(Debug)]
pub struct Workers {
    deliveries: Deliveries,
    jobs: Jobs,
    cdr_batches: JoinHandle<()>,
}

impl Workers {
    /// Starts the jobs and callback delivery. Notify `wake` when deliveries may have become due.
    ///
    /// # Errors
    /// [`StoreError::Schema`] if the job tables cannot be migrated, or a migration is pending and
    /// set to manual.
    pub async fn start(app: App, wake: Arc<Notify>) -> Result<Self, StoreError> {
        let (retry_sender, retry_receiver) = ScheduledRetrySender::channel();
        let context = JobContext::new(app.clone(), Arc::clone(&wake));
        let jobs = Jobs::start(context, retry_receiver).await?;
        let settings = DeliverySettings::from_app(&app);
        let deliveries = Deliveries::start_with(app.clone(), wake, &settings, retry_sender)?;
        let cdr_batches = tokio::spawn(delivery::cdr_batches::run(app));
        Ok(Self { deliveries, jobs, cdr_batches })
    }

    /// Stops, giving work in progress a few seconds to finish.
    pub async fn stop(self) {
        self.cdr_batches.abort();
        self.deliveries.stop().await;
        self.jobs.stop().await;
    }
}
