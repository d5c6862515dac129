//! One party's leg, waiting, live or over.

use crate::compliance::number_privacy;
use serde_json::Value;
use yunling_domain::call_quality::Mos;
use yunling_domain::words::{Failed, Words, why_failed};
use yunling_domain::{CallId, Micros};
use yunling_store::RequestKind;
use yunling_store::attempts::{Attempt, AttemptState};
use yunling_store::calls::Cdr;
use yunling_store::clicks::Click;

/// A leg.
#[derive(Debug, Clone, PartialEq)]
pub struct Leg {
    /// Its place in the conversation, the published `callSeq`.
    pub seq: u16,
    /// Its call.
    pub call: CallId,
    /// `caller`, `callee` or `third_party`.
    pub party: &'static str,
    /// In a contact-centre call: `customer`, `handler`, `offered` or `supervisor`.
    pub role: Option<String>,
    /// The agent's number.
    pub agent: Option<String>,
    /// The queue that it came through.
    pub queue: Option<String>,
    /// The number called, as it is stored, or masked.
    pub number: String,
    /// The line number shown, as it is stored.
    pub line: Option<String>,
    /// The trunk that it was last dialled on.
    pub trunk: Option<String>,
    /// `queued`, `dialing`, `ringing`, `answered` or `ended`.
    pub state: &'static str,
    /// The first dial; never dialled: when that was decided.
    pub started_at: Option<Micros>,
    /// The first 18x.
    pub ring_at: Option<Micros>,
    /// The answer.
    pub answered_at: Option<Micros>,
    /// The end.
    pub ended_at: Option<Micros>,
    /// The published cause, once it is over.
    pub outcome: Option<String>,
    /// Why it was not answered.
    pub why: Option<Words>,
    /// The final SIP status, once it is over.
    pub sip_code: Option<u16>,
    /// What its media were like, where any flowed.
    pub quality: Option<Quality>,
    /// Its estimated audio quality, once it is over.
    pub mos: Option<Mos>,
}

/// What we received of a leg, and what its peer said that it received of ours.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Quality {
    /// Packets that came.
    pub packets: u64,
    /// The share that never came, by sequence numbers (RFC 3550 §A.3).
    pub lost_percent: f64,
    /// Interarrival jitter (RFC 3550 §A.8).
    pub jitter_ms: f64,
    /// What the peer's reports say that it lost of ours.
    pub reported_lost_percent: Option<f64>,
    /// By RTCP.
    pub round_trip_ms: Option<f64>,
}

impl Leg {
    pub(super) fn of_record(record: &Cdr) -> Self {
        let failed = Failed {
            cause: &record.cause,
            hangup_reason: record.hangup_reason.as_deref(),
            sip_code: record.sip_code,
            rule: record.rule.as_deref(),
            was_dialled: record.was_dialled(),
        };
        Self {
            seq: record.leg,
            call: record.call_id.clone(),
            party: party(record.kind, record.leg, record.role.as_deref()),
            role: record.role.clone(),
            agent: record.agent.clone(),
            queue: record.queue.clone(),
            number: record.to_number.clone(),
            line: Some(record.from_number.clone()).filter(|line| !line.is_empty()),
            trunk: record.trunk.clone(),
            state: "ended",
            started_at: Some(record.started_at),
            ring_at: record.ring_at,
            answered_at: record.answered_at,
            ended_at: Some(record.ended_at),
            outcome: Some(record.cause.clone()),
            why: record.answered_at.is_none().then(|| why_failed(&failed)),
            sip_code: record.sip_code,
            quality: record.figures.as_ref().and_then(Quality::of),
            mos: record.mos,
        }
    }

    pub(super) fn of_attempt(kind: RequestKind, seq: u16, attempt: &Attempt) -> Self {
        let queued = &attempt.queued;
        let info = queued.info.as_ref();
        let role = info.map(|info| info.role.name());
        Self {
            seq,
            call: queued.call_id.clone(),
            party: party(kind, seq, role),
            role: role.map(str::to_owned),
            agent: info.and_then(|info| info.agent.as_deref()).map(str::to_owned),
            queue: info.and_then(|info| info.queue.as_deref()).map(str::to_owned),
            number: queued.to_number.clone(),
            line: queued.from_number.clone(),
            trunk: attempt.trunk.clone(),
            state: state(attempt),
            started_at: attempt.invited_at,
            ring_at: attempt.ring_at,
            answered_at: attempt.answered_at,
            ended_at: attempt.ended_at,
            outcome: None,
            why: None,
            sip_code: None,
            quality: None,
            mos: None,
        }
    }

    /// Hides the called numbers of a masked conversation, and an inbound caller.
    pub(super) fn mask(&mut self, kind: RequestKind, click: &Click) {
        if kind == RequestKind::Inbound && self.seq == 0 {
            self.line = self.line.as_deref().map(number_privacy::hidden);
        }
        if self.call != click.caller_call {
            self.number = number_privacy::hidden(&self.number);
        }
    }
}

/// How far a call that has no record yet is.
pub(crate) fn state(attempt: &Attempt) -> &'static str {
    match attempt.state {
        _ if attempt.ended_at.is_some() => "ended",
        AttemptState::Queued | AttemptState::Claimed => "queued",
        AttemptState::Invited if attempt.ring_at.is_some() => "ringing",
        AttemptState::Invited => "dialing",
        AttemptState::Answered => "answered",
        AttemptState::Ended => "ended",
    }
}

/// Whose leg it is. Whoever gets a notice is called by us.
fn party(kind: RequestKind, seq: u16, role: Option<&str>) -> &'static str {
    match (kind, seq) {
        (RequestKind::Click | RequestKind::Inbound | RequestKind::Agent, 0) => "caller",
        (RequestKind::Click | RequestKind::Agent, 2..) => "third_party",
        _ if role == Some("supervisor") => "third_party",
        _ => "callee",
    }
}

impl Quality {
    /// Reads what the calls role has stored; nothing where no media flowed.
    fn of(figures: &Value) -> Option<Self> {
        let count = |name: &str| figures.get(name).and_then(Value::as_u64);
        let measure = |name: &str| figures.get(name).and_then(Value::as_f64);
        let packets = count("received_packets")?;
        let lost = count("lost_packets").unwrap_or_default();
        if packets + lost == 0 {
            return None;
        }
        Some(Self {
            packets,
            lost_percent: tenths(100.0 * lost as f64 / (packets + lost) as f64),
            jitter_ms: tenths(measure("jitter_ms").unwrap_or_default()),
            reported_lost_percent: measure("reported_loss").map(|share| tenths(100.0 * share)),
            round_trip_ms: measure("round_trip_ms").map(tenths),
        })
    }
}

/// More digits would be noise.
fn tenths(value: f64) -> f64 {
    (value * 10.0).round() / 10.0
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn quality_is_what_was_received() {
        let figures = json!({
            "received_packets": 950, "lost_packets": 50, "jitter_ms": 2.345, "reported_loss": 0.01,
            "round_trip_ms": null
        });
        let quality = Quality {
            packets: 950,
            lost_percent: 5.0,
            jitter_ms: 2.3,
            reported_lost_percent: Some(1.0),
            round_trip_ms: None,
        };
        assert_eq!(Quality::of(&figures), Some(quality));
        assert_eq!(Quality::of(&json!({ "received_packets": 0, "lost_packets": 0 })), None);
        assert_eq!(Quality::of(&json!({ "jitter_ms": 1 })), None);
    }
}
