//! A pure state machine for registering with a trunk (RFC 3261 §10.2). It takes each REGISTER's
//! outcome, the time and a random number, and returns the event to report and the time of the next
//! REGISTER.

use std::time::{Duration, Instant};

use yunling_switch_contract::TrunkEventKind;

use super::outcome::{Outcome, TrunkResponse, jitter};

/// The delay after the first failure. It doubles with each further one.
const MIN_RETRY_S: u32 = 30;

const MAX_RETRY_S: u32 = 1_800;

/// The delay after a permanent rejection. One side must change its password first, and each attempt
/// appears in the registrar's intrusion log.
const REJECTED_RETRY_S: u32 = 600;

const MAX_RETRY_AFTER_S: u32 = 3_600;

/// The longest expiry that a registrar's Min-Expires can make us request.
const MAX_MIN_EXPIRES_S: u32 = 7 * 86_400;

/// The registration state of one trunk.
#[derive(Debug)]
pub(super) struct Registration {
    user: String,
    requested_s: u32,
    /// The length of a second, which only tests shorten.
    one_second: Duration,
    failures: u32,
    /// The expiry was raised after a 423. This happens once per registration attempt.
    raised: bool,
    registered_at: Option<Instant>,
    registered_until: Option<Instant>,
    due: Instant,
}

impl Registration {
    /// The first REGISTER is due at once.
    pub(super) fn new(user: &str, expires_s: u32, one_second: Duration, now: Instant) -> Self {
        Self {
            user: user.to_owned(),
            requested_s: expires_s,
            one_second,
            failures: 0,
            raised: false,
            registered_at: None,
            registered_until: None,
            due: now,
        }
    }

    /// Returns when the next REGISTER is due.
    pub(super) fn due(&self) -> Instant {
        self.due
    }

    /// Returns the expiry to request.
    pub(super) fn requested_s(&self) -> u32 {
        self.requested_s
    }

    /// Whether we are registered, as far as we know.
    pub(super) fn is_registered(&self, now: Instant) -> bool {
        self.registered_until.is_some_and(|until| now < until)
    }

    /// Handles a REGISTER's outcome and returns the event to report, if any. `random` adds jitter,
    /// so that a recovering registrar does not get all requests at once.
    pub(super) fn on_outcome(
        &mut self,
        outcome: &Outcome,
        now: Instant,
        random: u64,
    ) -> Option<TrunkEventKind> {
        let response = match outcome {
            Outcome::Responded(response) => response,
            Outcome::AuthFailed { sip_code, text } => {
                self.registered_until = None;
                let text = format!("the trunk {text}");
                return Some(self.on_rejection(Some(*sip_code), text, now, random));
            }
            Outcome::TimedOut | Outcome::ConnectionLost | Outcome::Unreachable(_) => {
                return Some(self.on_temporary_failure(None, outcome.text(), None, now, random));
            }
        };
        let code = Some(response.code);
        match response.code {
            200..300 => return Some(self.on_success(response, now, random)),
            // Interval Too Brief (§10.2.8): retry at once with the registrar's minimum, but only
            // once.
            423 => match response.min_expires_s {
                Some(min_expires_s) if !self.raised && self.may_raise_to(min_expires_s) => {
                    (self.requested_s, self.raised, self.due) = (min_expires_s, true, now);
                    return None;
                }
                _ => {}
            },
            _ => {}
        }
        if !matches!(response.code, 408 | 500..600) {
            // The registrar's response overrides any earlier registration.
            self.registered_until = None;
        }
        Some(match response.code {
            408 | 429 | 480 | 491 | 500..600 => self.on_temporary_failure(
                code,
                response.phrase.clone(),
                response.retry_after_s,
                now,
                random,
            ),
            _ => {
                let text = self.rejection_text(response);
                self.on_rejection(code, text, now, random)
            }
        })
    }

    /// Handles the loss of the connection over which the registrar reaches us (RFC 5626 §4.4).
    /// Registers again almost at once, or after a delay if the last registration was recent.
    pub(super) fn on_connection_lost(&mut self, now: Instant, random: u64) {
        let spread = jitter(self.one_second * 2, random, 0, 100);
        let is_flapping = self
            .registered_at
            .is_some_and(|at| now.saturating_duration_since(at) < self.one_second * MIN_RETRY_S);
        let delay = if is_flapping { self.one_second * MIN_RETRY_S } else { Duration::ZERO };
        self.due = now + spread + delay;
    }

    fn may_raise_to(&self, min_expires_s: u32) -> bool {
        min_expires_s > self.requested_s && min_expires_s <= MAX_MIN_EXPIRES_S
    }

    fn on_success(
        &mut self,
        response: &TrunkResponse,
        now: Instant,
        random: u64,
    ) -> TrunkEventKind {
        let expires_s = response.expires_s.unwrap_or(self.requested_s);
        if expires_s == 0 {
            let text =
                "the registrar accepted the request but did not store the registration".to_owned();
            return self.on_rejection(Some(response.code), text, now, random);
        }
        (self.failures, self.raised) = (0, false);
        let lifetime = self.one_second * expires_s;
        self.registered_at = Some(now);
        self.registered_until = Some(now + lifetime);
        // Refresh at about half the lifetime, so that a failed refresh can be retried before
        // expiry.
        self.due = now + jitter(lifetime, random, 45, 55).max(self.one_second);
        TrunkEventKind::Registered { expires_s }
    }

    /// Schedules a retry with exponential backoff.
    fn on_temporary_failure(
        &mut self,
        sip_code: Option<u16>,
        text: String,
        retry_after_s: Option<u32>,
        now: Instant,
        random: u64,
    ) -> TrunkEventKind {
        let backoff_s = MIN_RETRY_S.saturating_mul(1 << self.failures.min(10)).min(MAX_RETRY_S);
        self.failures += 1;
        let min_delay_s = retry_after_s.unwrap_or(0).min(MAX_RETRY_AFTER_S);
        let delay = jitter(self.one_second * backoff_s, random, 75, 125).max(jitter(
            self.one_second * min_delay_s,
            random,
            100,
            110,
        ));
        self.schedule_retry(sip_code, text, delay, now)
    }

    /// Handles a failure that persists until a setting is changed.
    fn on_rejection(
        &mut self,
        sip_code: Option<u16>,
        text: String,
        now: Instant,
        random: u64,
    ) -> TrunkEventKind {
        let delay = jitter(self.one_second * REJECTED_RETRY_S, random, 75, 125);
        self.schedule_retry(sip_code, text, delay, now)
    }

    fn schedule_retry(
        &mut self,
        sip_code: Option<u16>,
        text: String,
        delay: Duration,
        now: Instant,
    ) -> TrunkEventKind {
        self.raised = false;
        self.due = now + delay;
        let retry_ms = u64::try_from(delay.as_millis()).unwrap_or(u64::MAX);
        TrunkEventKind::NotRegistered { sip_code, text, retry_ms }
    }

    /// Describes a rejection so that the operator can act on it.
    fn rejection_text(&self, response: &TrunkResponse) -> String {
        let TrunkResponse { code, phrase, .. } = response;
        match code {
            300..400 => {
                let to = response.contact.as_deref().unwrap_or("another address");
                format!(
                    "the registrar redirects to {to}, and redirects are not followed: set it as the trunk's host"
                )
            }
            403 => format!(
                "the registrar refused the registration ({phrase}): check the username, password and source address"
            ),
            404 => format!("the registrar does not know the user {} ({phrase})", self.user),
            423 => {
                let min_expires =
                    response.min_expires_s.map_or("more".to_owned(), |s| s.to_string());
                format!(
                    "the registrar requires an expiry of {min_expires} s and refuses {}",
                    self.requested_s
                )
            }
            _ => phrase.clone(),
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use proptest::prelude::*;

    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    fn response(code: u16) -> TrunkResponse {
        TrunkResponse { code, phrase: format!("phrase {code}"), ..TrunkResponse::default() }
    }

    fn registration(now: Instant) -> Registration {
        Registration::new("u1", 600, SECOND, now)
    }

    /// Returns the seconds until the next attempt, with mid-range jitter.
    fn delay_s(registration: &mut Registration, outcome: &Outcome, now: Instant) -> u64 {
        registration.on_outcome(outcome, now, u64::MAX / 2);
        (registration.due() - now).as_secs()
    }

    #[test]
    fn a_registration_is_refreshed_at_about_half_of_what_the_registrar_grants() {
        for (granted, expected_s) in [(None, 600), (Some(120), 120), (Some(7_200), 7_200)] {
            let now = Instant::now();
            let mut registration = registration(now);
            assert_eq!(registration.due(), now);
            let outcome = Outcome::Responded(TrunkResponse { expires_s: granted, ..response(200) });
            let event = registration.on_outcome(&outcome, now, 0).unwrap();
            assert_eq!(event, TrunkEventKind::Registered { expires_s: expected_s });
            let earliest = SECOND * expected_s * 45 / 100;
            assert_eq!(registration.due() - now, earliest);
            registration.on_outcome(&outcome, now, u64::MAX);
            assert!(registration.due() - now <= SECOND * expected_s * 55 / 100);
            assert!(registration.is_registered(now + SECOND * (expected_s - 1)));
            assert!(!registration.is_registered(now + SECOND * expected_s));
        }
    }

    #[test]
    fn failures_are_retried_less_and_less_often() {
        let now = Instant::now();
        let mut registration = registration(now);
        let outcomes = [
            Outcome::TimedOut,
            Outcome::Responded(response(503)),
            Outcome::Unreachable("x".into()),
            Outcome::ConnectionLost,
            Outcome::Responded(response(408)),
            Outcome::TimedOut,
            Outcome::TimedOut,
            Outcome::TimedOut,
        ];
        let delays = outcomes.map(|outcome| delay_s(&mut registration, &outcome, now));
        assert_eq!(delays, [30, 60, 120, 240, 480, 960, 1_800, 1_800]);
        registration.on_outcome(&Outcome::Responded(response(200)), now, 0);
        assert_eq!(delay_s(&mut registration, &Outcome::TimedOut, now), 30, "the backoff resets");
    }

    #[test]
    fn retry_after_is_honoured_up_to_a_limit() {
        for (retry_after, expected) in [(5, 30), (100, 105), (999_999, 3_780)] {
            let now = Instant::now();
            let outcome = Outcome::Responded(TrunkResponse {
                retry_after_s: Some(retry_after),
                ..response(503)
            });
            assert_eq!(delay_s(&mut registration(now), &outcome, now), expected, "{retry_after}");
        }
    }

    #[test]
    fn rejections_are_explained_and_retried_slowly() {
        let contact = Some("sip:other.example".to_owned());
        let rows = [
            (
                Outcome::AuthFailed {
                    sip_code: 401,
                    text: "rejected the configured username or password".into(),
                },
                "the trunk rejected the configured username or password",
            ),
            (
                Outcome::Responded(response(403)),
                "the registrar refused the registration (phrase 403): check the username, password",
            ),
            (
                Outcome::Responded(response(404)),
                "the registrar does not know the user u1 (phrase 404)",
            ),
            (
                Outcome::Responded(TrunkResponse { contact, ..response(302) }),
                "the registrar redirects to sip:other.example",
            ),
            (Outcome::Responded(response(405)), "phrase 405"),
            (
                Outcome::Responded(TrunkResponse { expires_s: Some(0), ..response(200) }),
                "the registrar accepted the request but",
            ),
            (
                Outcome::Responded(TrunkResponse { min_expires_s: Some(10), ..response(423) }),
                "the registrar requires an expiry of 10 s and refuses 600",
            ),
            (
                Outcome::Responded(TrunkResponse {
                    min_expires_s: Some(u32::MAX),
                    ..response(423)
                }),
                "the registrar requires an expiry of 4294967295 s",
            ),
            (Outcome::Responded(response(423)), "the registrar requires an expiry of more s"),
            (Outcome::Responded(response(603)), "phrase 603"),
        ];
        for (outcome, prefix) in rows {
            let now = Instant::now();
            let mut registration = registration(now);
            registration.on_outcome(&Outcome::Responded(response(200)), now, 0);
            let event = registration.on_outcome(&outcome, now, u64::MAX / 2).unwrap();
            let TrunkEventKind::NotRegistered { text, retry_ms, .. } = event else {
                panic!("{prefix}: {event:?}");
            };
            assert!(text.starts_with(prefix), "{text}");
            assert!((450_000..=750_000).contains(&retry_ms), "{text}: {retry_ms}");
        }
    }

    #[test]
    fn a_longer_expiry_is_tried_once_and_kept() {
        let now = Instant::now();
        let mut registration = registration(now);
        let brief =
            Outcome::Responded(TrunkResponse { min_expires_s: Some(1_800), ..response(423) });
        assert_eq!(registration.on_outcome(&brief, now, 0), None);
        assert_eq!((registration.requested_s(), registration.due()), (1_800, now));
        let more =
            Outcome::Responded(TrunkResponse { min_expires_s: Some(3_600), ..response(423) });
        assert!(registration.on_outcome(&more, now, 0).is_some(), "a second 423 is a failure");
        registration.on_outcome(&Outcome::Responded(response(200)), now, 0);
        assert_eq!(registration.requested_s(), 1_800);
    }

    #[test]
    fn re_registers_at_once_after_connection_loss_but_not_in_a_loop() {
        let now = Instant::now();
        let mut registration = registration(now);
        registration.on_outcome(&Outcome::Responded(response(200)), now, 0);
        registration.on_connection_lost(now + SECOND, 0);
        assert_eq!(registration.due(), now + SECOND * 31);
        registration.on_connection_lost(now + SECOND * 60, 0);
        assert_eq!(registration.due(), now + SECOND * 60);
    }

    #[test]
    fn a_registration_survives_a_temporary_refresh_failure() {
        let now = Instant::now();
        let mut registration = registration(now);
        registration.on_outcome(&Outcome::Responded(response(200)), now, 0);
        registration.on_outcome(&Outcome::TimedOut, now + SECOND, 0);
        registration.on_outcome(&Outcome::Responded(response(503)), now + SECOND, 0);
        assert!(registration.is_registered(now + SECOND * 2));
        registration.on_outcome(&Outcome::Responded(response(403)), now + SECOND * 2, 0);
        assert!(!registration.is_registered(now + SECOND * 3));
    }

    proptest! {
        /// For any responses, the registrar is never flooded and always retried.
        #[test]
        fn the_next_try_is_never_too_soon_and_always_comes(
            responses in prop::collection::vec(
                (100u16..700, any::<Option<u32>>(), any::<Option<u32>>(), any::<u64>()),
                1..50,
            ),
        ) {
            let mut now = Instant::now();
            let mut registration = registration(now);
            let mut immediate_retries = 0;
            for (code, expiry_s, retry_after_s, random) in responses {
                let outcome = Outcome::Responded(TrunkResponse {
                    expires_s: expiry_s.map(|n| n % 100_000),
                    min_expires_s: expiry_s,
                    retry_after_s,
                    ..response(code)
                });
                registration.on_outcome(&outcome, now, random);
                let delay = registration.due() - now;
                if delay < SECOND {
                    immediate_retries += 1;
                    prop_assert!(immediate_retries <= 1, "{outcome:?}");
                } else {
                    immediate_retries = 0;
                }
                prop_assert!(delay <= SECOND * 55_000, "{delay:?} {outcome:?}");
                now += delay;
            }
        }
    }
}
