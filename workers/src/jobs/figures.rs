//! How much waits, for whoever fetches the node's figures.

use std::time::Duration;

use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;
use yunling_store::{StoreError, jobs};

use super::context::JobContext;
use super::depth;

const EVERY: Duration = Duration::from_secs(15);

/// Shows it until `stopping`. Every node does so for itself: a gauge that another one has moved
/// would stand still here.
pub(crate) async fn show(context: JobContext, stopping: CancellationToken) {
    let mut tick = tokio::time::interval(EVERY);
    tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
    while stopping.run_until_cancelled(tick.tick()).await.is_some() {
        if let Err(error) = show_once(&context).await {
            tracing::warn!(%error, "failed to read job statistics");
        }
    }
}

async fn show_once(context: &JobContext) -> Result<(), StoreError> {
    for (queue, depth) in depth::read(context.app()).await? {
        metrics::gauge!("yunling_jobs_waiting", "queue" => queue).set(depth.waiting as f64);
    }
    let letters = jobs::count_given_up(context.app().store().reader()).await?;
    metrics::gauge!("yunling_job_dead_letters").set(letters as f64);
    Ok(())
}
