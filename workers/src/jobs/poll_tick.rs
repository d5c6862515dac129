//! The polling strategy of the job workers. One query watches all of a role's queues, and wakes only
//! the workers that have jobs.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use apalis::prelude::{PollSnapshot, PollStrategy};
use tokio::sync::Notify;
use tokio::sync::futures::OwnedNotified;
use tokio::time::{Interval, MissedTickBehavior};
use yunling_store::JobPool;

use super::context::JobContext;
use super::{postgres, sqlite};

/// How often a worker fetches without being woken. This also sends a heartbeat that became due
/// during a fetch, well before the worker counts as dead.
const FALLBACK_INTERVAL: Duration = Duration::from_secs(20);
const QUERY_TIMEOUT: Duration = Duration::from_secs(3);

/// Wakes the workers whose queues have due or running jobs, until dropped. Running jobs count
/// because apalis stores a result that arrives during a fetch only at the next wake-up.
pub(super) async fn watch_queues(
    context: JobContext,
    period: Duration,
    workers: Vec<(&'static str, Arc<Notify>)>,
) {
    loop {
        tokio::time::sleep(period).await;
        let query = async {
            match context.pool() {
                JobPool::Sqlite(pool) => sqlite::active_queues(pool).await,
                JobPool::Postgres(pool) => postgres::active_queues(pool).await,
            }
        };
        // After a failure, every worker tries for itself and reports its own error.
        let active = tokio::time::timeout(QUERY_TIMEOUT, query).await.ok().and_then(Result::ok);
        for (queue, wake) in &workers {
            if active.as_ref().is_none_or(|active| active.iter().any(|name| name == queue)) {
                wake.notify_one();
            }
        }
    }
}

/// Polls at a steady interval. apalis's own interval does not register its next wake-up when it
/// fires, so a worker could sleep until its heartbeat, half a minute later.
#[derive(Debug)]
pub(crate) struct PollTick {
    interval: Interval,
    /// Triggers a fetch at once when this process has pushed or found a job.
    pushed: Arc<Notify>,
    next_push: Pin<Box<OwnedNotified>>,
}

impl PollTick {
    /// Must be called within a tokio runtime.
    pub(crate) fn new(pushed: Arc<Notify>) -> Self {
        let mut interval = tokio::time::interval(FALLBACK_INTERVAL);
        interval.set_missed_tick_behavior(MissedTickBehavior::Delay);
        Self { interval, next_push: Box::pin(Arc::clone(&pushed).notified_owned()), pushed }
    }
}

impl PollStrategy for PollTick {
    fn poll_drive(&mut self, cx: &mut Context<'_>, _: &PollSnapshot) -> Poll<Option<()>> {
        let mut fired = Poll::Pending;
        // Poll until pending, because only then is the waker registered.
        while self.interval.poll_tick(cx).is_ready() {
            fired = Poll::Ready(Some(()));
        }
        while self.next_push.as_mut().poll(cx).is_ready() {
            self.next_push.set(Arc::clone(&self.pushed).notified_owned());
            fired = Poll::Ready(Some(()));
        }
        fired
    }
}
