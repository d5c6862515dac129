//! Recurring jobs: one per time slot, enqueued by whichever node is first.

use std::time::Duration;

use tokio::time::{Instant, MissedTickBehavior};
use tokio_util::sync::CancellationToken;

use super::context::{JobContext, KeyedJob};
use super::worker::Job;

/// A job runs this often even without work, which clears its failures and shows that it is alive.
const IDLE_INTERVAL: Duration = Duration::from_secs(60);

/// Enqueues one job per slot until `stopping` is cancelled. Returns at once if the job has no
/// schedule.
pub(crate) async fn run<J: Job>(context: JobContext, stopping: CancellationToken) {
    let Some(interval_s) = J::INTERVAL_S else { return };
    let mut tick = tokio::time::interval(Duration::from_secs(interval_s.into()));
    tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut idle_run_at = Instant::now();
    while stopping.run_until_cancelled(tick.tick()).await.is_some() {
        if Instant::now() < idle_run_at && !J::may_have_work(&context).await {
            continue;
        }
        idle_run_at = Instant::now() + IDLE_INTERVAL;
        let slot = context.app().clock().now().second() / i64::from(interval_s);
        let job = KeyedJob { job: J::default(), key: slot.to_string(), run_at_s: None };
        if let Err(error) = context.push(vec![job]).await {
            tracing::warn!(
                queue = J::QUEUE,
                error,
                "failed to enqueue a scheduled job; it runs at the next interval"
            );
        } else {
            context.pushed.notify_one();
        }
    }
}
