//! The timer that moves pending CDRs into the outbox as batches.

use std::time::Duration;

use yunling_app::App;
use yunling_app::cdrs::live_batches;

const INTERVAL: Duration = Duration::from_secs(1);

/// Runs until it is aborted, which is safe because each batch is one transaction.
pub(crate) async fn run(app: App) {
    loop {
        tokio::time::sleep(INTERVAL).await;
        if let Err(error) = live_batches::flush_due(&app, live_batches::BATCH_SIZE).await {
            tracing::warn!(%error, "failed to batch pending CDRs; retrying");
        }
    }
}
