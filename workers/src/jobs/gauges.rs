//! Metrics for queue depths and dead letters.

use std::time::Duration;

use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;
use yunling_store::{StoreError, jobs};

use super::context::JobContext;
use super::depth;

const INTERVAL: Duration = Duration::from_secs(15);

/// Updates the gauges until `stopping` is cancelled. Every node runs it, because gauges are per
/// process.
pub(crate) async fn run(context: JobContext, stopping: CancellationToken) {
    let mut tick = tokio::time::interval(INTERVAL);
    tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
    while stopping.run_until_cancelled(tick.tick()).await.is_some() {
        if let Err(error) = update(&context).await {
            tracing::warn!(%error, "failed to read job statistics");
        }
    }
}

async fn update(context: &JobContext) -> Result<(), StoreError> {
    for (queue, depth) in depth::read(context.app()).await? {
        metrics::gauge!("yunling_jobs_waiting", "queue" => queue).set(depth.waiting as f64);
    }
    let dead_letters = jobs::count_dead_letters(context.app().store().reader()).await?;
    metrics::gauge!("yunling_job_dead_letters").set(dead_letters as f64);
    Ok(())
}
