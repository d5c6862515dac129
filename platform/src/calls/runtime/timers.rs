//! A conversation's timers.

use std::time::{Duration, Instant};

/// Armed timers, keyed by reason. A conversation has only a few, so a scan is faster than a heap.
#[derive(Debug)]
pub(crate) struct Timers<Reason> {
    armed: Vec<(Instant, Reason)>,
}

impl<Reason> Default for Timers<Reason> {
    fn default() -> Self {
        Self { armed: Vec::new() }
    }
}

impl<Reason: Copy + PartialEq> Timers<Reason> {
    /// Arms or re-arms a timer.
    pub(crate) fn arm(&mut self, reason: Reason, now: Instant, after_ms: u32) {
        self.disarm(reason);
        self.armed.push((now + Duration::from_millis(u64::from(after_ms)), reason));
    }

    /// Cancels a timer, if it is armed.
    pub(crate) fn disarm(&mut self, reason: Reason) {
        self.armed.retain(|(_, armed)| *armed != reason);
    }

    /// Waits for the next timer and removes it. Never returns if none is armed.
    ///
    /// Cancel-safe: a timer is removed only once it is due.
    pub(crate) async fn next(&mut self) -> Reason {
        let Some(index) = (0..self.armed.len()).min_by_key(|index| self.armed[*index].0) else {
            return std::future::pending().await;
        };
        tokio::time::sleep_until(self.armed[index].0.into()).await;
        self.armed.swap_remove(index).1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn the_earliest_comes_first_and_re_arming_moves_it() {
        let mut timers = Timers::default();
        let now = Instant::now();
        timers.arm("Ring", now, 20);
        timers.arm("NoReply", now, 1);
        timers.arm("KeyWindow", now, 2);
        timers.arm("NoReply", now, 40);
        timers.disarm("KeyWindow");
        assert_eq!(timers.next().await, "Ring");
        assert_eq!(timers.next().await, "NoReply");
    }
}
