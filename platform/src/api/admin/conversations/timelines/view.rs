//! Response types for timelines.

use poem_openapi::Object;
use poem_openapi::types::Any;
use serde_json::Value;
use yunling_app::App;
use yunling_app::conversations::timeline::{Entry, Leg, Quality, Timeline};
use yunling_domain::Micros;
use yunling_domain::records::call_quality::Mos;

use super::super::recordings::Recording;
use super::live::CallPosition;
use crate::api::admin::callbacks::deliveries::CallbackDelivery;
use crate::api::admin::cdrs::CallSummary;
use crate::api::admin::cdrs::charge::CallCharge;
use crate::api::admin::cdrs::conditions::InboundResult;
use crate::api::admin::conventions::announcement::Announcement;
use crate::api::admin::conventions::bilingual::Bilingual;
use crate::api::admin::conventions::query::format_time;

/// A conversation's complete history.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
pub(super) struct ConversationTimeline {
    conversation: TimelineHead,
    /// The events, in chronological order.
    events: Vec<TimelineEvent>,
    /// Sorted by position in the conversation.
    legs: Vec<TimelineLeg>,
    recordings: Vec<Recording>,
    /// The callbacks in order of creation, each with all its attempts.
    deliveries: Vec<CallbackDelivery>,
}

/// A summary of the conversation.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct TimelineHead {
    id: String,
    /// `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`.
    kind: String,
    /// `queued`, `dialing`, `ringing`, `answered` or `ended`.
    state: String,
    /// When its request was accepted.
    started_at: String,
    ended_at: Option<String>,
    request_id: String,
    application_sid: String,
    /// The caller of a click-to-call, inbound or agent call; otherwise the caller ID shown.
    from: Option<String>,
    /// The called number. For click-to-call, the callee.
    to: String,
    /// The request's user data.
    user_data: Option<String>,
    /// `answered` or `failed`, once the conversation has ended.
    result: Option<String>,
    /// The failure reason.
    reason: Option<Bilingual>,
    inbound_outcome: Option<InboundResult>,
    summary: Option<CallSummary>,
    position: Option<CallPosition>,
    /// The sum of the legs' charges, in yuan. Left out if no leg is billed.
    total_charge: Option<String>,
}

/// A timeline event.
#[derive(Debug, Object)]
#[oai(rename = "ConversationTimelineEvent", rename_all = "camelCase", skip_serializing_if_is_none)]
pub(super) struct TimelineEvent {
    /// A stable number, unique in the conversation. Events are sorted by time, not by this number.
    pub(super) seq: u32,
    at: String,
    /// Milliseconds since the first event.
    offset_ms: i64,
    /// The event type: `accepted`, `gate_decided`, `dialling`, `ringing`, `answered`, `key_pressed`, …,
    /// `media_measured`, `callback_delivered`, `callback_failed`.
    pub(super) kind: String,
    /// The event's leg, matching `leg` in `legs`.
    leg: Option<u16>,
    /// A readable description.
    title: Bilingual,
    /// Event details, which depend on `kind`.
    detail: Any<Value>,
}

/// One party's leg.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct TimelineLeg {
    /// The position in the conversation, from 0.
    leg: u16,
    call_id: String,
    /// `caller`, `callee` or `third_party`.
    party: String,
    /// In a contact-centre call: `customer`, `handler` (talked to or dialled the customer), `offered`
    /// (only rung or consulted) or `supervisor`.
    role: Option<String>,
    /// The agent on this leg.
    agent_no: Option<String>,
    /// The queue that the call came through.
    queue: Option<String>,
    number: String,
    /// The caller ID shown; on an incoming leg, the caller's number.
    line: Option<String>,
    /// The last trunk used.
    trunk: Option<String>,
    /// `queued`, `dialing`, `ringing`, `answered` or `ended`.
    state: String,
    started_at: Option<String>,
    ring_at: Option<String>,
    answered_at: Option<String>,
    ended_at: Option<String>,
    /// `completed`, `no-answer`, `time-out` or `failed`, once the leg has ended.
    outcome: Option<String>,
    /// Why it was not answered.
    reason: Option<Bilingual>,
    /// The final SIP status.
    sip_code: Option<u16>,
    /// Media quality, once the leg has ended and if it had media.
    quality: Option<MediaQuality>,
    /// The estimated mean opinion score (ITU-T G.107), from 1 to 4.5, once an answered leg has ended.
    mos: Option<f64>,
    /// Whether `mos` is low enough for the CDR filter `quality=poor`.
    is_poor_quality: Option<bool>,
    /// The carrier's announcement, if the call was not answered and one was recognised.
    announcement: Option<Announcement>,
    charge: Option<CallCharge>,
}

/// Reception statistics for a leg (RFC 3550).
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct MediaQuality {
    /// Packets received.
    packets: u64,
    /// Packet loss, in percent.
    lost_percent: f64,
    /// Interarrival jitter.
    jitter_ms: f64,
    /// Packet loss reported by the peer, if available.
    reported_lost_percent: Option<f64>,
    round_trip_ms: Option<f64>,
}

impl ConversationTimeline {
    pub(super) fn new(app: &App, timeline: Timeline) -> Self {
        let started_at = timeline.started_at;
        let result = |is_answered| if is_answered { "answered" } else { "failed" }.to_owned();
        Self {
            conversation: TimelineHead {
                id: timeline.conversation.to_string(),
                kind: timeline.kind.as_str().to_owned(),
                state: timeline.state.to_owned(),
                started_at: format_time(started_at),
                ended_at: timeline.ended_at.map(format_time),
                request_id: timeline.request.to_string(),
                application_sid: timeline.application.to_string(),
                from: timeline.from,
                to: timeline.to,
                user_data: timeline.user_data,
                result: timeline.is_answered.map(result),
                reason: timeline.failure_reason.map(Bilingual::from),
                inbound_outcome: timeline
                    .record
                    .as_ref()
                    .and_then(|record| record.inbound_outcome)
                    .map(Into::into),
                total_charge: timeline
                    .record
                    .as_ref()
                    .and_then(|record| record.total_charge.clone()),
                summary: timeline.record.and_then(|record| record.summary).map(|row| (*row).into()),
                position: timeline.position.map(CallPosition::from),
            },
            events: timeline
                .entries
                .into_iter()
                .map(|item| TimelineEvent::new(item, started_at))
                .collect(),
            legs: timeline.legs.into_iter().map(TimelineLeg::from).collect(),
            recordings: timeline
                .recordings
                .into_iter()
                .map(|item| Recording::new(app, item))
                .collect(),
            deliveries: timeline
                .deliveries
                .into_iter()
                .map(CallbackDelivery::with_attempts)
                .collect(),
        }
    }
}

impl TimelineEvent {
    pub(super) fn new(entry: Entry, started_at: Micros) -> Self {
        Self {
            seq: entry.seq,
            at: format_time(entry.at),
            offset_ms: entry.at.ms_since(started_at),
            kind: entry.kind.to_owned(),
            leg: entry.leg,
            title: entry.title.into(),
            detail: Any(entry.detail),
        }
    }
}

impl From<Leg> for TimelineLeg {
    fn from(leg: Leg) -> Self {
        Self {
            leg: leg.seq,
            call_id: leg.call.to_string(),
            party: leg.party.to_owned(),
            role: leg.role,
            agent_no: leg.agent,
            queue: leg.queue,
            number: leg.number,
            line: leg.caller_id,
            trunk: leg.trunk,
            state: leg.state.to_owned(),
            started_at: leg.started_at.map(format_time),
            ring_at: leg.ring_at.map(format_time),
            answered_at: leg.answered_at.map(format_time),
            ended_at: leg.ended_at.map(format_time),
            outcome: leg.outcome,
            reason: leg.failure_reason.map(Bilingual::from),
            sip_code: leg.sip_code,
            announcement: leg.announcement.map(Into::into),
            quality: leg.quality.map(MediaQuality::from),
            mos: leg.mos.map(Mos::value),
            is_poor_quality: leg.mos.map(Mos::is_poor),
            charge: leg.charge.map(Into::into),
        }
    }
}

impl From<Quality> for MediaQuality {
    fn from(quality: Quality) -> Self {
        Self {
            packets: quality.packets,
            lost_percent: quality.lost_percent,
            jitter_ms: quality.jitter_ms,
            reported_lost_percent: quality.reported_lost_percent,
            round_trip_ms: quality.round_trip_ms,
        }
    }
}
