//! A pure state machine that schedules OPTIONS probes of a trunk (RFC 3261 §11) and interprets
//! their responses.

use std::time::{Duration, Instant};

use yunling_switch_contract::TrunkEventKind;

use super::outcome::{Outcome, jitter};

/// The probe interval while a trunk is not responding.
const RETRY_INTERVAL_S: u32 = 5;

/// The first probes after a start are spread over this period.
const INITIAL_SPREAD_S: u32 = 1;

/// The probe schedule of one trunk.
#[derive(Debug)]
pub(super) struct Probe {
    interval: Duration,
    /// The length of a second, which only tests shorten.
    one_second: Duration,
    /// The number of consecutive failed probes.
    failures: u32,
    due: Instant,
}

impl Probe {
    /// The first probe is due almost at once. `one_second` is the length of a second, which only
    /// tests shorten.
    pub(super) fn new(interval: Duration, one_second: Duration, now: Instant, random: u64) -> Self {
        // A zero interval would flood the trunk.
        let interval = interval.max(one_second);
        let first = jitter((one_second * INITIAL_SPREAD_S).min(interval), random, 0, 100);
        Self { interval, one_second, failures: 0, due: now + first }
    }

    /// Returns when the next probe is due.
    pub(super) fn due(&self) -> Instant {
        self.due
    }

    /// Handles a probe's outcome and returns the event to report.
    pub(super) fn on_outcome(
        &mut self,
        outcome: &Outcome,
        round_trip: Duration,
        now: Instant,
        random: u64,
    ) -> TrunkEventKind {
        match outcome.sip_code().filter(|code| !matches!(code, 408 | 503)) {
            Some(sip_code) => {
                self.failures = 0;
                self.due = now + jitter(self.interval, random, 90, 110);
                TrunkEventKind::Alive { sip_code, round_trip_ms: round_trip.as_secs_f32() * 1e3 }
            }
            None => {
                self.failures = self.failures.saturating_add(1);
                let retry_interval = (self.one_second * RETRY_INTERVAL_S).min(self.interval);
                self.due = now + jitter(retry_interval, random, 90, 110);
                TrunkEventKind::ProbeFailed {
                    sip_code: outcome.sip_code(),
                    text: outcome.text(),
                    failures: self.failures,
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::trunks::outcome::TrunkResponse;

    const SECOND: Duration = Duration::from_secs(1);

    fn responded(code: u16) -> Outcome {
        Outcome::Responded(TrunkResponse { code, phrase: "p".into(), ..TrunkResponse::default() })
    }

    #[test]
    fn any_response_but_408_and_503_means_alive() {
        let now = Instant::now();
        let mut probe = Probe::new(SECOND * 60, SECOND, now, 0);
        assert_eq!(probe.due(), now);
        let trip = Duration::from_micros(1_500);
        for code in [200, 301, 403, 404, 405, 486, 500, 501] {
            let event = probe.on_outcome(&responded(code), trip, now, 0);
            assert_eq!(event, TrunkEventKind::Alive { sip_code: code, round_trip_ms: 1.5 });
            assert_eq!(probe.due() - now, SECOND * 54);
        }
        let failures = [
            (responded(503), Some(503), "p"),
            (responded(408), Some(408), "p"),
            (Outcome::TimedOut, None, "no response"),
            (Outcome::Unreachable("why".into()), None, "why"),
            (Outcome::ConnectionLost, None, "the connection was lost before a response"),
        ];
        for (times, (outcome, sip_code, text)) in (1..).zip(failures) {
            let event = probe.on_outcome(&outcome, trip, now, u64::MAX);
            assert_eq!(
                event,
                TrunkEventKind::ProbeFailed { sip_code, text: text.into(), failures: times }
            );
            assert_eq!((probe.due() - now).as_millis(), 5_500, "a failed probe is retried early");
        }
        probe.on_outcome(&responded(200), trip, now, 0);
        let event = probe.on_outcome(&Outcome::TimedOut, trip, now, 0);
        assert!(matches!(event, TrunkEventKind::ProbeFailed { failures: 1, .. }), "count resets");
    }

    #[test]
    fn probes_are_spread_and_have_a_minimum_interval() {
        let now = Instant::now();
        let first = |random| Probe::new(SECOND * 60, SECOND, now, random).due() - now;
        assert_eq!(first(u64::MAX), SECOND);
        assert!(first(1 << 62) > first(1 << 61));
        let mut zero_interval = Probe::new(Duration::ZERO, SECOND, now, 0);
        zero_interval.on_outcome(&Outcome::TimedOut, SECOND, now, 0);
        assert!(zero_interval.due() - now >= SECOND * 9 / 10);
    }
}
