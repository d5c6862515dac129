//! The polling strategy of the job workers.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use apalis::prelude::{PollSnapshot, PollStrategy};
use tokio::sync::Notify;
use tokio::sync::futures::OwnedNotified;
use tokio::time::{Interval, MissedTickBehavior};

/// Polls at a steady interval. apalis's own interval does not register its next wake-up when it
/// fires, so a worker could sleep until its heartbeat, half a minute later.
#[derive(Debug)]
pub(crate) struct PollTick {
    interval: Interval,
    /// Triggers a fetch at once when this process has pushed a job.
    pushed: Arc<Notify>,
    next_push: Pin<Box<OwnedNotified>>,
}

impl PollTick {
    /// Must be called within a tokio runtime.
    pub(crate) fn new(period: Duration, pushed: Arc<Notify>) -> Self {
        let mut interval = tokio::time::interval(period);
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
