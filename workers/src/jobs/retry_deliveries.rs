//! Retries callbacks whose back-off is longer than a minute.

use std::collections::BTreeSet;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::sync::mpsc;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use yunling_store::StoreError;
use yunling_store::deliveries::{self, Delivery, DeliveryState};

use super::context::{JobContext, KeyedJob};
use super::worker::Job;
use crate::delivery::ScheduledRetry;

/// Jobs pushed in one transaction.
const PUSH_LIMIT: usize = 256;
/// The maximum number of deliveries whose outcome one job reports. The endpoint's queue sends all
/// that are due.
const REPORT_LIMIT: u64 = 32;
const CHECK_INTERVAL: Duration = Duration::from_millis(500);

/// Sends an endpoint's due callbacks through its queue and logs the outcome. A receiver's error
/// does not fail the job: the delivery has its own retry schedule.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct RetryDeliveries {
    /// `None` wakes all endpoint queues.
    endpoint: Option<i64>,
}

impl Job for RetryDeliveries {
    const QUEUE: &'static str = "wake_delivery";
    const BATCH_SIZE: usize = 64;

    fn subject(&self) -> String {
        self.endpoint.map(|id| id.to_string()).unwrap_or_default()
    }

    async fn run(self, context: JobContext) -> Result<(), StoreError> {
        let Some(endpoint) = self.endpoint else {
            context.wake_deliveries();
            return Ok(());
        };
        let (app, reader) = (context.app(), context.app().store().reader());
        let due = deliveries::cross_tenant::due_at_endpoint(
            reader,
            endpoint,
            app.clock().now(),
            REPORT_LIMIT,
        )
        .await?;
        context.wake_deliveries();
        let timeout = Duration::from_millis(app.settings().callbacks.timeout_ms.into());
        let until = Instant::now() + timeout + CHECK_INTERVAL;
        let (mut delivered, mut failed, mut waiting) = (0, 0, 0);
        for delivery in &due {
            match wait_for_attempt(&context, delivery, until).await? {
                Some(DeliveryState::Delivered) => delivered += 1,
                Some(_) => failed += 1,
                None => waiting += 1,
            }
        }
        if !due.is_empty() {
            tracing::info!(endpoint, delivered, failed, waiting, "retried callbacks");
        }
        Ok(())
    }
}

/// Waits for the delivery's next attempt and returns the resulting state, or `None` on timeout or
/// shutdown.
async fn wait_for_attempt(
    context: &JobContext,
    before: &Delivery,
    until: Instant,
) -> Result<Option<DeliveryState>, StoreError> {
    loop {
        let found =
            deliveries::get(context.app().store().reader(), &before.account, &before.event.id)
                .await?;
        let tried = found
            .filter(|(current, _)| current.tries != before.tries || current.state != before.state);
        if tried.is_some() || Instant::now() >= until || context.stopping.is_cancelled() {
            return Ok(tried.map(|(delivery, _)| delivery.state));
        }
        tokio::time::sleep(CHECK_INTERVAL).await;
    }
}

/// Enqueues one job per endpoint and second for the retries it receives.
pub(crate) async fn schedule(
    context: JobContext,
    mut retries: mpsc::Receiver<ScheduledRetry>,
    stopping: CancellationToken,
) {
    let mut batch = Vec::new();
    while stopping.run_until_cancelled(retries.recv_many(&mut batch, PUSH_LIMIT)).await > Some(0) {
        let distinct: BTreeSet<ScheduledRetry> = batch.drain(..).collect();
        let jobs = distinct.into_iter().map(|ScheduledRetry { endpoint, second }| KeyedJob {
            job: RetryDeliveries { endpoint: Some(endpoint) },
            key: format!("{second}-{endpoint}"),
            run_at_s: u64::try_from(second).ok(),
        });
        if let Err(error) = context.push(jobs.collect()).await {
            tracing::warn!(error, "failed to enqueue callback retries; the sweep will find them");
        }
    }
}
