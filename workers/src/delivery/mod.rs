//! Callback delivery. Due outbox rows are sent as signed POSTs and retried on a schedule, with one
//! queue per endpoint. The rows hold the state, so anything lost in memory is recovered from them.

mod acknowledged;
mod attempt;
pub(crate) mod cdr_batches;
mod current_url;
mod deliverer;
mod endpoint_queues;
pub(crate) mod endpoint_status;
mod guard;
pub(crate) mod pending;
mod prefetch;
mod probe;
mod record;
mod resolver;
mod schedule;
mod sender;
mod wakes;
mod webhook_client;

use std::sync::Arc;
use std::time::Duration;

use deliverer::Deliverer;
use endpoint_queues::{EndpointQueues, Limits};
use guard::AddressGuard;
pub use guard::blocked_reason;
pub use probe::{blocked_address, send_test_event};
use sender::Sender;
use tokio::sync::Notify;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;
use wakes::WakeTimers;
pub(crate) use wakes::{ScheduledRetry, ScheduledRetrySender};
pub use webhook_client::WebhookClient;
use yunling_app::App;
use yunling_app::config::settings::Callbacks;
use yunling_store::StoreError;

#[derive(Debug, Clone)]
pub struct DeliverySettings {
    /// The operator's configuration.
    pub callbacks: Callbacks,
    /// The interval at which the outbox is polled without a wake-up.
    pub sweep_ms: u64,
    /// How long attempts in flight may continue at shutdown.
    pub stop_timeout_ms: u64,
}

impl DeliverySettings {
    pub fn from_app(app: &App) -> Self {
        Self {
            callbacks: app.settings().callbacks.clone(),
            sweep_ms: 5_000,
            stop_timeout_ms: 5_000,
        }
    }
}

/// A handle to the running callback delivery task.
#[derive(Debug)]
pub struct Deliveries {
    stopping: CancellationToken,
    task: JoinHandle<()>,
}

impl Deliveries {
    /// Starts delivery. Notify `wake` when deliveries may have become due.
    ///
    /// # Errors
    /// [`StoreError::Configuration`] if the HTTP client cannot be created.
    pub fn start(
        app: App,
        wake: Arc<Notify>,
        settings: &DeliverySettings,
    ) -> Result<Self, StoreError> {
        let (retry_sender, _) = ScheduledRetrySender::channel();
        Self::start_with(app, wake, settings, retry_sender)
    }

    /// Like [`start`](Self::start), but stores distant retries as wake-up jobs.
    pub(crate) fn start_with(
        app: App,
        wake: Arc<Notify>,
        settings: &DeliverySettings,
        retry_sender: ScheduledRetrySender,
    ) -> Result<Self, StoreError> {
        let callbacks = &settings.callbacks;
        let guard = AddressGuard::new(callbacks.allow.iter().map(|range| range.0).collect());
        let per_endpoint = at_least_one(callbacks.max_in_flight_per_endpoint);
        // Callbacks come in bursts. With fewer connections than slots, each burst would connect again.
        let sender = Sender::with_idle_connections(guard, callbacks.timeout_ms, per_endpoint);
        let sender = sender.map_err(|error| StoreError::Configuration {
            detail: format!("failed to create the callback HTTP client: {error}"),
            expected: "a TLS library that starts",
        })?;
        let queues = EndpointQueues::new(Limits {
            total: at_least_one(callbacks.max_in_flight),
            per_endpoint,
        });
        let stopping = CancellationToken::new();
        let deliverer =
            Deliverer::new(app, sender, queues, WakeTimers::new(retry_sender), settings);
        let task = tokio::spawn(deliverer.run(wake, stopping.clone()));
        Ok(Self { stopping, task })
    }

    /// Stops claiming, gives attempts in flight time to finish, then drops the rest. Their claims
    /// expire and they are sent again.
    pub async fn stop(self) {
        self.stopping.cancel();
        if let Err(error) = self.task.await {
            tracing::error!(%error, "callback delivery did not stop cleanly");
        }
    }
}

fn at_least_one(setting: u32) -> usize {
    usize::try_from(setting).unwrap_or(usize::MAX).max(1)
}

/// Returns the duration of a claim, which must outlast an attempt and the write of its result.
fn claim_ms(timeout_ms: u32) -> i64 {
    i64::from(timeout_ms) + 15_000
}

fn millis(ms: u64) -> Duration {
    Duration::from_millis(ms)
}
