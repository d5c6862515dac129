//! Jobs that come again and again: one for each slot of time, whichever node pushes it first.

use std::time::Duration;

use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;

use super::context::{JobContext, Keyed};
use super::worker::Job;

/// Pushes one job a slot until `stopping`; nothing for a job that has no schedule.
pub(crate) async fn keep<J: Job>(context: JobContext, stopping: CancellationToken) {
    let Some(every_s) = J::EVERY_S else { return };
    let mut tick = tokio::time::interval(Duration::from_secs(every_s.into()));
    tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
    while stopping.run_until_cancelled(tick.tick()).await.is_some() {
        let slot = context.app().clock().now().second() / i64::from(every_s);
        let job = Keyed { job: J::default(), key: slot.to_string(), run_at_s: None };
        if let Err(error) = context.push(vec![job]).await {
            tracing::warn!(
                queue = J::QUEUE,
                error,
                "failed to enqueue a scheduled job; it runs at the next interval"
            );
        }
    }
}
