//! The deadline of [`yunling_switch_contract::Engine::set_fence`], and the detection of pauses of
//! the process. Media threads read it on every turn, so it takes no lock.

use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::SeqCst;
use std::time::{Duration, Instant};

use tokio::sync::Notify;

/// A longer gap between observations is a pause. A busy machine causes far shorter ones.
const MIN_PAUSE_US: u64 = 2_000_000;
const NEVER: u64 = u64::MAX;

/// One engine's fence. Its times count from `start`.
#[derive(Debug)]
pub(crate) struct Fence {
    start: Instant,
    deadline_us: AtomicU64,
    observed_us: AtomicU64,
    /// The end of the last pause.
    woke_us: AtomicU64,
    moved: Notify,
}

/// The last pause of the process. The value changes with each pause, and when its effect ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Pause {
    woke_us: u64,
    /// The deadline, if it had passed when the process woke.
    missed_deadline: Option<Instant>,
}

impl Pause {
    /// Whether another node has probably taken a call that was answered at this time.
    pub(crate) fn silences(self, answered_at: Instant) -> bool {
        self.missed_deadline.is_some_and(|deadline| answered_at < deadline)
    }
}

impl Fence {
    pub(crate) fn new(start: Instant) -> Self {
        Self {
            start,
            deadline_us: AtomicU64::new(NEVER),
            observed_us: AtomicU64::new(0),
            woke_us: AtomicU64::new(0),
            moved: Notify::new(),
        }
    }

    pub(crate) fn set(&self, deadline: Option<Instant>) {
        self.deadline_us.store(deadline.map_or(NEVER, |at| self.offset_us(at)), SeqCst);
        self.moved.notify_waiters();
    }

    /// Whether a call that was answered at this time must send no request.
    pub(crate) fn holds(&self, answered_at: Instant, now: Instant) -> bool {
        let deadline_us = self.deadline_us.load(SeqCst);
        self.offset_us(answered_at) < deadline_us && deadline_us <= self.offset_us(now)
    }

    /// Completes once the fence does not hold that call. Safe to cancel.
    pub(crate) async fn released(&self, answered_at: Instant) {
        loop {
            let moved = self.moved.notified();
            if !self.holds(answered_at, Instant::now()) {
                return;
            }
            moved.await;
        }
    }

    /// Records that the process is running, and returns its last pause. A media thread with legs
    /// calls this many times a second. Time without legs looks like a pause, but affects no call.
    pub(crate) fn observe(&self, now: Instant) -> Pause {
        let now_us = self.offset_us(now);
        // In this order, every thread that wakes sees either the gap or its recorded end.
        if now_us > self.observed_us.load(SeqCst) + MIN_PAUSE_US {
            self.woke_us.fetch_max(now_us, SeqCst);
        }
        self.observed_us.fetch_max(now_us, SeqCst);
        let (woke_us, deadline_us) = (self.woke_us.load(SeqCst), self.deadline_us.load(SeqCst));
        let missed_deadline =
            (deadline_us <= woke_us).then(|| self.start + Duration::from_micros(deadline_us));
        Pause { woke_us, missed_deadline }
    }

    fn offset_us(&self, at: Instant) -> u64 {
        u64::try_from(at.saturating_duration_since(self.start).as_micros()).unwrap_or(NEVER)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fence_at(deadline_s: u64) -> (Fence, impl Fn(u64) -> Instant) {
        let start = Instant::now();
        let (fence, at) = (Fence::new(start), move |second| start + Duration::from_secs(second));
        fence.set(Some(at(deadline_s)));
        (fence, at)
    }

    #[test]
    fn a_passed_deadline_holds_earlier_calls_but_leaves_their_audio() {
        let (fence, at) = fence_at(5);
        for second in 1..30 {
            assert_eq!(fence.holds(at(1), at(second)), second >= 5);
            assert!(!fence.observe(at(second)).silences(at(1)));
        }
        assert!(!fence.holds(at(6), at(30)));
        fence.set(None);
        assert!(!fence.holds(at(1), at(30)));
    }

    #[test]
    fn a_pause_beyond_the_deadline_silences_earlier_calls_until_the_fence_moves() {
        let (fence, at) = fence_at(5);
        assert!(!fence.observe(at(4)).silences(at(1)), "this pause ended in time");
        assert!(fence.observe(at(24)).silences(at(1)));
        assert!(!fence.observe(at(25)).silences(at(24)));
        fence.set(Some(at(9)));
        assert!(fence.observe(at(26)).silences(at(1)), "a renewal from before the pause");
        fence.set(Some(at(27)));
        assert!(!fence.observe(at(26)).silences(at(1)));
        assert!(!fence.observe(at(28)).silences(at(1)), "this deadline passed without a pause");
    }
}
