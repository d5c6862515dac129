//! Whether a registered address still replies, and when it needs a keep-alive. Pure.

use std::time::{Duration, Instant};

/// Many NATs forget a UDP mapping after 30 s. STUN or an ALG can hide a NAT.
const KEEP_ALIVE_S: u32 = 25;
/// The response timeout for an address that is known to reply to keep-alives.
const RETRY_S: u32 = 2;
/// An address that is known to reply becomes unreachable after this many consecutive unanswered
/// keep-alives.
const MAX_UNANSWERED: u8 = 4;
const UNREACHABLE_KEEP_ALIVE_S: u32 = 10;

#[derive(Debug, Clone, Copy)]
pub(super) struct Reachability {
    is_reachable: bool,
    /// Some phones ignore OPTIONS, so a missing response alone proves nothing.
    replies_to_keep_alives: bool,
    unanswered: u8,
    sent_at: Option<Instant>,
    last_message_at: Instant,
}

impl Reachability {
    pub(super) fn registered(now: Instant) -> Self {
        Self { sent_at: Some(now), ..Self::restored(true, now) }
    }

    /// Restores the state after a restart. A keep-alive is due at once, because the NAT mapping has
    /// aged.
    pub(super) fn restored(is_reachable: bool, now: Instant) -> Self {
        Self {
            is_reachable,
            replies_to_keep_alives: false,
            unanswered: 0,
            sent_at: None,
            last_message_at: now,
        }
    }

    pub(super) fn is_reachable(&self) -> bool {
        self.is_reachable
    }

    pub(super) fn on_message(&mut self, now: Instant) {
        (self.is_reachable, self.unanswered, self.last_message_at) = (true, 0, now);
    }

    pub(super) fn on_keep_alive_reply(&mut self, now: Instant) {
        self.replies_to_keep_alives = true;
        self.on_message(now);
    }

    /// Records that a call's request, sent at `sent_at`, got no response.
    pub(super) fn on_timeout(&mut self, sent_at: Instant) {
        self.is_reachable &= self.last_message_at > sent_at;
    }

    /// Runs the timer. Returns whether a keep-alive must be sent now.
    pub(super) fn on_timer(&mut self, one_second: Duration, now: Instant) -> bool {
        let is_overdue = self.replies_to_keep_alives && self.unanswered > 0;
        let wait_s = match (self.is_reachable, is_overdue) {
            (false, _) => UNREACHABLE_KEEP_ALIVE_S,
            (true, true) => RETRY_S,
            (true, false) => KEEP_ALIVE_S,
        };
        if self.sent_at.is_some_and(|at| now < at + one_second * wait_s) {
            return false;
        }
        // Counting attempts instead of seconds means that a stall of this process marks no phone
        // unreachable.
        self.is_reachable &= !(is_overdue && self.unanswered >= MAX_UNANSWERED);
        (self.sent_at, self.unanswered) = (Some(now), self.unanswered.saturating_add(1));
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    /// Simulates two minutes. Returns the seconds at which keep-alives were sent and at which
    /// reachability changed.
    fn run(replies: impl Fn(u32) -> bool) -> (Vec<u32>, Vec<u32>) {
        let start = Instant::now();
        let (mut state, mut sent, mut changes) = (Reachability::registered(start), vec![], vec![]);
        for second in 1..=120 {
            let (now, was_reachable) = (start + SECOND * second, state.is_reachable());
            if state.on_timer(SECOND, now) {
                sent.push(second);
                if replies(second) {
                    state.on_keep_alive_reply(now);
                }
            }
            if state.is_reachable() != was_reachable {
                changes.push(second);
            }
        }
        (sent, changes)
    }

    #[test]
    fn an_unplugged_phone_is_detected_and_recovers() {
        let (sent, changes) = run(|second| !(30..70).contains(&second));
        assert_eq!(sent, [25, 50, 52, 54, 56, 58, 68, 78, 103]);
        assert_eq!(changes, [58, 78]);
    }

    #[test]
    fn three_lost_keep_alives_change_nothing() {
        assert_eq!(run(|second| !(50..56).contains(&second)).1, [0u32; 0]);
    }

    #[test]
    fn a_phone_that_never_answers_keep_alives_stays_reachable() {
        assert_eq!(run(|_| false), (vec![25, 50, 75, 100], vec![]));
    }

    #[test]
    fn an_unanswered_request_counts_unless_the_address_was_heard_since() {
        let start = Instant::now();
        let mut state = Reachability::registered(start);
        state.on_keep_alive_reply(start + SECOND * 2);
        state.on_timeout(start + SECOND);
        assert!(state.is_reachable());
        state.on_timeout(start + SECOND * 3);
        assert!(!state.is_reachable());
        state.on_message(start + SECOND * 4);
        assert!(state.is_reachable());
    }
}
