//! Recurring jobs: one per time slot, enqueued by whichever node is first.

use std::time::Duration;

use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;

use super::context::{JobContext, KeyedJob};
use super::worker::Job;

/// Enqueues one job per slot until `stopping` is cancelled. Returns at once if the job has no
/// schedule.
pub(crate) async fn run<J: Job>(context: JobContext, stopping: CancellationToken) {
    let Some(interval_s) = J::INTERVAL_S else { return };
    let mut tick = tokio::time::interval(Duration::from_secs(interval_s.into()));
    tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
    while stopping.run_until_cancelled(tick.tick()).await.is_some() {
        let slot = context.app().clock().now().second() / i64::from(interval_s);
        let job = KeyedJob { job: J::default(), key: slot.to_string(), run_at_s: None };
        if let Err(error) = context.push(vec![job]).await {
            tracing::warn!(
                queue = J::QUEUE,
                error,
                "failed to enqueue a scheduled job; it runs at the next interval"
            );
        }
    }
}
