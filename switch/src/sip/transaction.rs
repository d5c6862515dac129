//! Client transactions (RFC 3261 §17.1, RFC 6026): retransmissions and timeouts.

use std::time::Instant;

use bytes::Bytes;

use super::timers::Timers;

/// The action that a transaction's timers require.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TimerAction {
    Wait,
    Retransmit,
    /// No final response came in 64·T1 (timers B and F).
    TimedOut,
}

/// A pending request. The owner sends [`ClientTransaction::request`] at the start, and again
/// whenever [`ClientTransaction::on_timer`] requires it.
#[derive(Debug)]
pub(crate) struct ClientTransaction {
    request: Bytes,
    is_invite: bool,
    retransmission: Option<Retransmission>,
    timeout_at: Option<Instant>,
}

#[derive(Debug)]
struct Retransmission {
    at: Instant,
    interval: std::time::Duration,
}

impl ClientTransaction {
    /// Starts an INVITE transaction whose request was just sent.
    pub(crate) fn invite(request: Bytes, reliable: bool, timers: &Timers, now: Instant) -> Self {
        Self::new(request, true, reliable, timers, now)
    }

    /// Starts a non-INVITE transaction whose request was just sent.
    pub(crate) fn non_invite(
        request: Bytes,
        reliable: bool,
        timers: &Timers,
        now: Instant,
    ) -> Self {
        Self::new(request, false, reliable, timers, now)
    }

    fn new(request: Bytes, is_invite: bool, reliable: bool, timers: &Timers, now: Instant) -> Self {
        // Nothing is retransmitted over a reliable transport (§17.1.1.2).
        let retransmission =
            (!reliable).then(|| Retransmission { at: now + timers.t1, interval: timers.t1 });
        Self { request, is_invite, retransmission, timeout_at: Some(now + timers.t1x64()) }
    }

    pub(crate) fn request(&self) -> &Bytes {
        &self.request
    }

    /// Handles a 1xx. An INVITE stops retransmitting and may ring as long as its owner allows.
    /// Other requests are retransmitted every T2 (§17.1.1.2, §17.1.2.2).
    pub(crate) fn on_provisional(&mut self, timers: &Timers) {
        if self.is_invite {
            self.retransmission = None;
            self.timeout_at = None;
        } else if let Some(retransmission) = &mut self.retransmission {
            retransmission.interval = timers.t2;
        }
    }

    /// Stops retransmissions. The timeout still runs.
    pub(crate) fn stop_retransmitting(&mut self) {
        self.retransmission = None;
    }

    /// Returns when [`ClientTransaction::on_timer`] is next due.
    pub(crate) fn deadline(&self) -> Option<Instant> {
        [self.retransmission.as_ref().map(|retransmission| retransmission.at), self.timeout_at]
            .into_iter()
            .flatten()
            .min()
    }

    /// Runs the timers.
    pub(crate) fn on_timer(&mut self, timers: &Timers, now: Instant) -> TimerAction {
        if self.timeout_at.is_some_and(|at| at <= now) {
            self.timeout_at = None;
            self.retransmission = None;
            return TimerAction::TimedOut;
        }
        match &mut self.retransmission {
            Some(retransmission) if retransmission.at <= now => {
                // Timer A doubles without a cap, timer E up to T2.
                let doubled = retransmission.interval * 2;
                retransmission.interval =
                    if self.is_invite { doubled } else { doubled.min(timers.t2) };
                retransmission.at = now + retransmission.interval;
                TimerAction::Retransmit
            }
            _ => TimerAction::Wait,
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::time::Duration;

    use super::*;

    /// Returns the times at which the transaction's timers fire, up to its timeout.
    fn timer_times_ms(
        mut transaction: ClientTransaction,
        timers: &Timers,
        start: Instant,
    ) -> Vec<u64> {
        let mut times = Vec::new();
        while let Some(at) = transaction.deadline() {
            let action = transaction.on_timer(timers, at);
            assert_ne!(action, TimerAction::Wait);
            times.push(u64::try_from((at - start).as_millis()).unwrap());
        }
        times
    }

    #[test]
    fn retransmissions_follow_the_rfc() {
        let (timers, now) = (Timers::default(), Instant::now());
        let request = Bytes::from_static(b"x");
        let invite = ClientTransaction::invite(request.clone(), false, &timers, now);
        assert_eq!(
            timer_times_ms(invite, &timers, now),
            [500, 1500, 3500, 7500, 15_500, 31_500, 32_000]
        );
        let bye = ClientTransaction::non_invite(request.clone(), false, &timers, now);
        assert_eq!(
            timer_times_ms(bye, &timers, now),
            [500, 1500, 3500, 7500, 11_500, 15_500, 19_500, 23_500, 27_500, 31_500, 32_000]
        );
        let stream = ClientTransaction::invite(request, true, &timers, now);
        assert_eq!(timer_times_ms(stream, &timers, now), [32_000]);
    }

    #[test]
    fn a_provisional_response_ends_an_invites_timers() {
        let (timers, now) = (Timers::default(), Instant::now());
        let mut invite = ClientTransaction::invite(Bytes::new(), false, &timers, now);
        invite.on_provisional(&timers);
        assert_eq!(invite.deadline(), None);
        assert_eq!(invite.on_timer(&timers, now + Duration::from_secs(99)), TimerAction::Wait);
    }
}
