//! Deletes exports of call records from this node's disk, and from the object store, when their time is
//! over.

use std::time::Duration;

use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;
use yunling_app::cdrs::exports;

use super::context::JobContext;

/// How often it is looked for such files, which are kept for days.
const EVERY: Duration = Duration::from_secs(600);

/// Does so until `stopping`. Every node does it for itself: another one may not reach its files.
pub(crate) async fn expire(context: JobContext, stopping: CancellationToken) {
    let mut tick = tokio::time::interval(EVERY);
    tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
    while stopping.run_until_cancelled(tick.tick()).await.is_some() {
        match exports::expire(context.app()).await {
            Ok(0) => {}
            Ok(files) => tracing::info!(files, "deleted expired exports"),
            Err(error) => tracing::warn!(%error, "failed to delete expired exports"),
        }
    }
}
