//! The timeline's view of one waiting, live or ended leg.

use serde_json::Value;
use yunling_domain::announcement::AnnouncementClass;
use yunling_domain::billing::Charge;
use yunling_domain::i18n::{FailedCall, LocalisedText, describe_failure};
use yunling_domain::records::call_quality::Mos;
use yunling_domain::{CallId, Micros};
use yunling_store::RequestKind;
use yunling_store::attempts::{Attempt, AttemptState};
use yunling_store::cdrs::calls::Cdr;
use yunling_store::conversations::conversation_starts::ConversationStart;

use crate::compliance::number_privacy;

#[derive(Debug, Clone, PartialEq)]
pub struct Leg {
    /// The position in the conversation, published as `callSeq`.
    pub seq: u16,
    pub call: CallId,
    /// `caller`, `callee` or `third_party`.
    pub party: &'static str,
    /// In a contact-centre call: `customer`, `handler`, `offered` or `supervisor`.
    pub role: Option<String>,
    /// The agent's number.
    pub agent: Option<String>,
    /// The queue that the call came through.
    pub queue: Option<String>,
    /// The called number, in stored form or masked.
    pub number: String,
    /// The caller ID, in stored form.
    pub caller_id: Option<String>,
    /// The last trunk tried.
    pub trunk: Option<String>,
    /// `queued`, `dialing`, `ringing`, `answered` or `ended`.
    pub state: &'static str,
    /// The time of the first dial, or of the decision not to dial.
    pub started_at: Option<Micros>,
    /// The time of the first 18x.
    pub ring_at: Option<Micros>,
    pub answered_at: Option<Micros>,
    pub ended_at: Option<Micros>,
    /// The cause, as the public API reports it, once the leg has ended.
    pub outcome: Option<String>,
    /// The reason why the leg was not answered.
    pub failure_reason: Option<LocalisedText>,
    /// The final SIP status, once the leg has ended.
    pub sip_code: Option<u16>,
    /// The carrier's announcement, if the call was not answered and one was recognised.
    pub announcement: Option<AnnouncementClass>,
    /// `None` if no media flowed.
    pub quality: Option<Quality>,
    /// The estimated audio quality, once the leg has ended.
    pub mos: Option<Mos>,
    /// Known for a billed leg once the conversation has ended.
    pub charge: Option<Charge>,
}

/// A leg's media quality, as measured here and as reported by the peer.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Quality {
    /// Packets received.
    pub packets: u64,
    /// Packet loss, from sequence numbers (RFC 3550 §A.3).
    pub lost_percent: f64,
    /// Interarrival jitter (RFC 3550 §A.8).
    pub jitter_ms: f64,
    /// The loss of sent packets, from the peer's reports.
    pub reported_lost_percent: Option<f64>,
    /// Measured by RTCP.
    pub round_trip_ms: Option<f64>,
}

impl Leg {
    pub(super) fn from_cdr(record: &Cdr) -> Self {
        let failed = FailedCall {
            cause: &record.cause,
            hangup_reason: record.hangup_reason.as_deref(),
            sip_code: record.sip_code,
            announcement: record.announcement,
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
            caller_id: Some(record.from_number.clone()).filter(|caller_id| !caller_id.is_empty()),
            trunk: record.trunk.clone(),
            state: "ended",
            started_at: Some(record.started_at),
            ring_at: record.ring_at,
            answered_at: record.answered_at,
            ended_at: Some(record.ended_at),
            outcome: Some(record.cause.clone()),
            failure_reason: record.answered_at.is_none().then(|| describe_failure(&failed)),
            sip_code: record.sip_code,
            announcement: record.announcement,
            quality: record.media_stats.as_ref().and_then(Quality::from_stats),
            mos: record.mos,
            charge: record.charge,
        }
    }

    pub(super) fn from_attempt(kind: RequestKind, seq: u16, attempt: &Attempt) -> Self {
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
            caller_id: queued.from_number.clone(),
            trunk: attempt.trunk.clone(),
            state: state(attempt),
            started_at: attempt.invited_at,
            ring_at: attempt.ring_at,
            answered_at: attempt.answered_at,
            ended_at: attempt.ended_at,
            outcome: None,
            failure_reason: None,
            sip_code: None,
            announcement: None,
            quality: None,
            mos: None,
            charge: None,
        }
    }

    /// Masks the called numbers of a masked conversation, and an inbound caller's number.
    pub(super) fn mask(&mut self, kind: RequestKind, start: &ConversationStart) {
        if kind == RequestKind::Inbound && self.seq == 0 {
            self.caller_id = self.caller_id.as_deref().map(number_privacy::mask_stored);
        }
        if self.call != start.caller_call {
            self.number = number_privacy::mask_stored(&self.number);
        }
    }
}

/// Returns the state of a call that has no CDR yet.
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

/// Returns the leg's party. The recipient of a notice is a callee.
fn party(kind: RequestKind, seq: u16, role: Option<&str>) -> &'static str {
    match (kind, seq) {
        (RequestKind::ClickToCall | RequestKind::Inbound | RequestKind::Agent, 0) => "caller",
        (RequestKind::ClickToCall | RequestKind::Agent, 2..) => "third_party",
        _ if role == Some("supervisor") => "third_party",
        _ => "callee",
    }
}

impl Quality {
    /// Parses the stats stored by the calls role. Returns `None` if no media flowed.
    fn from_stats(stats: &Value) -> Option<Self> {
        let count = |name: &str| stats.get(name).and_then(Value::as_u64);
        let measure = |name: &str| stats.get(name).and_then(Value::as_f64);
        let packets = count("received_packets")?;
        let lost = count("lost_packets").unwrap_or_default();
        if packets + lost == 0 {
            return None;
        }
        Some(Self {
            packets,
            lost_percent: round_to_tenths(100.0 * lost as f64 / (packets + lost) as f64),
            jitter_ms: round_to_tenths(measure("jitter_ms").unwrap_or_default()),
            reported_lost_percent: measure("reported_loss")
                .map(|share| round_to_tenths(100.0 * share)),
            round_trip_ms: measure("round_trip_ms").map(round_to_tenths),
        })
    }
}

/// More digits would be noise.
fn round_to_tenths(value: f64) -> f64 {
    (value * 10.0).round() / 10.0
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn quality_is_computed_from_media_stats() {
        let stats = json!({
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
        assert_eq!(Quality::from_stats(&stats), Some(quality));
        assert_eq!(Quality::from_stats(&json!({ "received_packets": 0, "lost_packets": 0 })), None);
        assert_eq!(Quality::from_stats(&json!({ "jitter_ms": 1 })), None);
    }
}
