//! Trunk health, derived from registration, OPTIONS probes and call results.
//!
//! A trunk is *down* if any of these holds:
//! - it must register, and the registrar refused or the registration expired;
//! - two OPTIONS in a row got no response. A trunk that has never responded to one may simply
//!   ignore them, so it is excluded only temporarily, and a response to a call lifts the exclusion;
//! - it refused a call with Retry-After. Only time ends this;
//! - five calls in a row got no response. It is excluded temporarily, then one more call is tried.
//!
//! It is *up* after any sign of life, and *unknown* before the first.

use crate::{EndKind, Micros, Termination};

/// Consecutive calls without a response that mark a trunk down. Fewer could be individual numbers
/// that the carrier fails to route.
const NO_RESPONSE_CALLS_THRESHOLD: u32 = 5;
/// Consecutive unanswered OPTIONS that mark a trunk down. A single one may be lost.
const UNANSWERED_PROBES_THRESHOLD: u32 = 2;
/// How long an unresponsive trunk is excluded before another call is tried.
const EXCLUSION_MS: i64 = 30_000;
/// The cap on a trunk's Retry-After, because some carriers forward the value from a single callee's
/// exchange.
const MAX_RETRY_AFTER_S: u32 = 300;

/// An observation that affects a trunk's health.
#[derive(Debug, Clone, PartialEq)]
pub enum TrunkObservation {
    /// Registration succeeded.
    Registered { expires_s: u32 },
    /// Registration or a refresh failed.
    NotRegistered {
        /// The final status, if any.
        sip_code: Option<u16>,
        /// The registrar's reason phrase, or the local error.
        text: String,
    },
    /// An OPTIONS request got a response.
    ProbeAnswered { round_trip_ms: f32 },
    /// An OPTIONS request got no response, or 408 or 503.
    ProbeFailed {
        /// The status, if any.
        sip_code: Option<u16>,
        /// A description of the failure.
        text: String,
        /// Consecutive failures, including this one.
        count: u32,
    },
    /// A call got a response of any kind.
    CallResponded,
    /// A call was refused with 503 and Retry-After (RFC 3261 §21.5.4, §20.33).
    CallRefused {
        retry_after_s: u32,
        /// The trunk's reason phrase.
        text: String,
    },
    /// A call ended without any response.
    CallNoResponse,
}

impl TrunkObservation {
    /// Derives an observation from a call's termination. Returns `None` if we ended the call
    /// ourselves.
    pub fn from_call_end(termination: &Termination) -> Option<Self> {
        match termination.kind {
            EndKind::NoReply | EndKind::Unreachable => Some(Self::CallNoResponse),
            _ if termination.sip_code.is_some() => Some(Self::CallResponded),
            _ => None,
        }
    }
}

/// The parts of a trunk's configuration that affect its health.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct TrunkHealthConfig {
    /// The trunk requires registration.
    pub registers: bool,
}

/// A trunk's current health.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TrunkStatus {
    pub state: TrunkState,
    /// Set if the trunk is down.
    pub reason: Option<DownReason>,
    /// When the trunk entered this state.
    pub since: Micros,
    /// The latest time at which a call is tried again, if the trunk is down for a known period.
    pub until: Option<Micros>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum TrunkState {
    /// No recent sign of life.
    Unknown,
    Up,
    /// The trunk gets no calls.
    Down,
}

impl TrunkState {
    /// Returns the stable name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Unknown => "unknown",
            Self::Up => "up",
            Self::Down => "down",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DownReason {
    /// A required registration is missing. Holds the registrar's reason.
    NotRegistered(String),
    /// OPTIONS requests fail. Holds the error.
    ProbesFailed(String),
    /// The trunk refused a call with Retry-After. Holds its reason phrase.
    CallsRefused(String),
    /// Calls get no response.
    CallsNoResponse,
}

impl DownReason {
    /// Returns the stable name.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::NotRegistered(_) => "not_registered",
            Self::ProbesFailed(_) => "options_silent",
            Self::CallsRefused(_) => "calls_refused",
            Self::CallsNoResponse => "calls_silent",
        }
    }

    /// Returns the reason phrase or error, which may be empty.
    pub fn detail(&self) -> &str {
        match self {
            Self::NotRegistered(text) | Self::ProbesFailed(text) | Self::CallsRefused(text) => text,
            Self::CallsNoResponse => "",
        }
    }
}

/// A trunk's registration state.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Registration {
    /// The expiry of the last registration, possibly in the past.
    pub expires_at: Option<Micros>,
    /// The status of the last attempt, if any; 200 after a success.
    pub last_code: Option<u16>,
    /// The registrar's reason for the last failure.
    pub text: String,
    attempted: bool,
}

impl Registration {
    /// Returns `registered`, `not_registered` or `pending`.
    pub fn state(&self, now: Micros) -> &'static str {
        match (self.is_valid(now), self.attempted) {
            (true, _) => "registered",
            (false, true) => "not_registered",
            (false, false) => "pending",
        }
    }

    fn is_valid(&self, now: Micros) -> bool {
        self.expires_at.is_some_and(|at| at > now)
    }

    fn succeed(&mut self, now: Micros, expires_s: u32) {
        *self = Self {
            expires_at: Some(now.plus_ms(i64::from(expires_s) * 1_000)),
            last_code: Some(200),
            text: String::new(),
            attempted: true,
        };
    }

    /// A refusal ends the current registration. After no response, 408 or 5xx, it stays valid until
    /// it expires.
    fn fail(&mut self, sip_code: Option<u16>, text: String) {
        let refused = sip_code.is_some_and(|code| code != 408 && !(500..600).contains(&code));
        if refused {
            self.expires_at = None;
        }
        self.last_code = sip_code;
        self.text = text;
        self.attempted = true;
    }
}

/// The results of a trunk's OPTIONS probes.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct ProbeState {
    /// The round trip of the last response.
    pub round_trip_ms: Option<f32>,
    /// When the last probe completed or failed.
    pub last_at: Option<Micros>,
    /// Consecutive failed probes.
    pub no_response_count: u32,
    /// The last failure's description.
    text: String,
    /// At least one probe has succeeded.
    answered: bool,
    /// At least one probe got a response, even a 503.
    supports_options: bool,
    exclusion: Exclusion,
}

/// Recent call results on the trunk.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
struct CallStats {
    no_response_count: u32,
    responded: bool,
    exclusion: Exclusion,
}

/// A pause that the trunk requested with Retry-After.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Backoff {
    until: Micros,
    text: String,
}

/// How long a trunk is excluded from routing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
enum Exclusion {
    #[default]
    No,
    Until(Micros),
    UntilResponse,
}

impl Exclusion {
    fn is_active(self, now: Micros) -> bool {
        match self {
            Self::No => false,
            Self::Until(at) => at > now,
            Self::UntilResponse => true,
        }
    }

    /// Returns the expiry, if the exclusion has one.
    fn until(self) -> Option<Micros> {
        match self {
            Self::Until(at) => Some(at),
            Self::No | Self::UntilResponse => None,
        }
    }
}

/// The health state machine of one trunk.
#[derive(Debug, Clone)]
pub struct TrunkHealth {
    config: TrunkHealthConfig,
    registration: Registration,
    probes: ProbeState,
    backoff: Option<Backoff>,
    calls: CallStats,
    status: TrunkStatus,
}

impl TrunkHealth {
    /// Starts in the unknown state.
    pub fn new(config: TrunkHealthConfig, now: Micros) -> Self {
        Self {
            config,
            registration: Registration::default(),
            probes: ProbeState::default(),
            backoff: None,
            calls: CallStats::default(),
            status: TrunkStatus {
                state: TrunkState::Unknown,
                reason: None,
                since: now,
                until: None,
            },
        }
    }

    /// Records an observation. Returns true if the trunk's state changed.
    pub fn observe(&mut self, now: Micros, observation: TrunkObservation) -> bool {
        match observation {
            TrunkObservation::Registered { expires_s } => self.registration.succeed(now, expires_s),
            TrunkObservation::NotRegistered { sip_code, text } => {
                self.registration.fail(sip_code, text)
            }
            TrunkObservation::ProbeAnswered { round_trip_ms } => {
                self.probes = ProbeState {
                    round_trip_ms: Some(round_trip_ms),
                    last_at: Some(now),
                    answered: true,
                    supports_options: true,
                    ..ProbeState::default()
                };
                self.calls.exclusion.end_early(&mut self.calls.no_response_count);
            }
            TrunkObservation::ProbeFailed { sip_code, text, count } => {
                self.on_probe_unanswered(now, sip_code, text, count);
            }
            TrunkObservation::CallResponded => self.on_call_responded(),
            TrunkObservation::CallRefused { retry_after_s, text } => {
                self.on_call_responded();
                self.on_call_refused(now, retry_after_s, text);
            }
            TrunkObservation::CallNoResponse => self.on_call_no_response(now),
        }
        self.tick(now)
    }

    /// Re-evaluates the state, applying expiries. Returns true if it changed.
    pub fn tick(&mut self, now: Micros) -> bool {
        let (state, reason, until) = self.evaluate(now);
        let changed = state != self.status.state;
        let since = if changed { now } else { self.status.since };
        self.status = TrunkStatus { state, reason, since, until };
        changed
    }

    pub fn status(&self) -> &TrunkStatus {
        &self.status
    }

    /// Whether a call may be sent now. A trunk that must register accepts none before it has.
    pub fn accepts_calls(&self) -> bool {
        self.status.state != TrunkState::Down
            && (!self.config.registers || self.registration.attempted)
    }

    /// Returns the registration state, if the trunk registers.
    pub fn registration(&self) -> Option<&Registration> {
        self.config.registers.then_some(&self.registration)
    }

    pub fn probes(&self) -> &ProbeState {
        &self.probes
    }

    /// Returns the state and, if down, the reason and expiry.
    fn evaluate(&self, now: Micros) -> (TrunkState, Option<DownReason>, Option<Micros>) {
        let down = |reason, until| (TrunkState::Down, Some(reason), until);
        let registered = self.config.registers && self.registration.is_valid(now);
        if self.config.registers && self.registration.attempted && !registered {
            return down(DownReason::NotRegistered(self.registration.text.clone()), None);
        }
        if self.probes.exclusion.is_active(now) {
            let until = self.probes.exclusion.until();
            return down(DownReason::ProbesFailed(self.probes.text.clone()), until);
        }
        if let Some(backoff) = self.backoff.as_ref().filter(|backoff| backoff.until > now) {
            return down(DownReason::CallsRefused(backoff.text.clone()), Some(backoff.until));
        }
        if self.calls.exclusion.is_active(now) {
            return down(DownReason::CallsNoResponse, self.calls.exclusion.until());
        }
        let answers_probes =
            self.probes.answered && self.probes.no_response_count < UNANSWERED_PROBES_THRESHOLD;
        if registered || answers_probes || self.calls.responded {
            (TrunkState::Up, None, None)
        } else {
            (TrunkState::Unknown, None, None)
        }
    }

    fn on_probe_unanswered(
        &mut self,
        now: Micros,
        sip_code: Option<u16>,
        text: String,
        count: u32,
    ) {
        let probes = &mut self.probes;
        // A 503 shows that the trunk supports OPTIONS but accepts no calls.
        probes.supports_options |= sip_code.is_some();
        probes.last_at = Some(now);
        probes.round_trip_ms = None;
        probes.text = text;
        let crossed_threshold = probes.no_response_count < UNANSWERED_PROBES_THRESHOLD
            && count >= UNANSWERED_PROBES_THRESHOLD;
        probes.no_response_count = count;
        if crossed_threshold {
            probes.exclude(now);
        }
    }

    fn on_call_responded(&mut self) {
        self.calls = CallStats { responded: true, ..CallStats::default() };
        self.probes.exclusion = Exclusion::No;
    }

    /// Concurrent calls may get different Retry-After values; the latest deadline wins.
    fn on_call_refused(&mut self, now: Micros, retry_after_s: u32, text: String) {
        let until = now.plus_ms(i64::from(retry_after_s.min(MAX_RETRY_AFTER_S)) * 1_000);
        if self.backoff.as_ref().is_none_or(|backoff| backoff.until < until) {
            self.backoff = Some(Backoff { until, text });
        }
    }

    fn on_call_no_response(&mut self, now: Micros) {
        if self.probes.no_response_count >= UNANSWERED_PROBES_THRESHOLD
            && !self.probes.exclusion.is_active(now)
        {
            self.probes.exclude(now);
        }
        let calls = &mut self.calls;
        if let Exclusion::Until(at) = calls.exclusion {
            if at > now {
                return;
            }
            calls.exclusion.end_early(&mut calls.no_response_count);
        }
        calls.no_response_count += 1;
        if calls.no_response_count >= NO_RESPONSE_CALLS_THRESHOLD {
            calls.responded = false;
            calls.exclusion = Exclusion::Until(now.plus_ms(EXCLUSION_MS));
        }
    }
}

impl ProbeState {
    fn exclude(&mut self, now: Micros) {
        self.exclusion = if self.supports_options {
            Exclusion::UntilResponse
        } else {
            Exclusion::Until(now.plus_ms(EXCLUSION_MS))
        };
    }
}

impl Exclusion {
    /// Lifts the exclusion for a trial call. One more call without a response restores it.
    fn end_early(&mut self, no_response_count: &mut u32) {
        if *self != Self::No {
            *self = Self::No;
            *no_response_count = NO_RESPONSE_CALLS_THRESHOLD - 1;
        }
    }
}

#[cfg(test)]
mod tests;
