//! Deletes expired CDR exports from this node's disk and from the object store.

use std::time::Duration;

use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;
use yunling_app::cdrs::exports;

use super::context::JobContext;

/// How often to check for expired files. Exports are retained for days.
const INTERVAL: Duration = Duration::from_secs(600);

/// Runs until `stopping` is cancelled. Every node runs it, because other nodes might be unable to
/// reach its files.
pub(crate) async fn expire(context: JobContext, stopping: CancellationToken) {
    let mut tick = tokio::time::interval(INTERVAL);
    tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
    while stopping.run_until_cancelled(tick.tick()).await.is_some() {
        match exports::expire(context.app()).await {
            Ok(0) => {}
            Ok(files) => tracing::info!(files, "deleted expired exports"),
            Err(error) => tracing::warn!(%error, "failed to delete expired exports"),
        }
    }
}
