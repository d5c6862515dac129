//! Conversations in the `/Accounts` API's format. As in its callbacks, all values are strings,
//! timestamps have 14 digits in the account's zone, and a missing value is `""`.

use chrono_tz::Tz;
use poem_openapi::Object;
use poem_openapi::types::Any;
use serde_json::Value;
use yunling_app::conversations::follow::StopReason;
use yunling_app::outbound::click_to_call::get::{ConversationView, LegView};
use yunling_app::outbound::click_to_call::list::ConversationSummary;
use yunling_domain::Micros;
use yunling_domain::callback::duration_s;
use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_store::conversations::conversation_ends::ConversationEnd;

use crate::api::voice::national_number;

/// A queued, active or ended conversation.
#[derive(Debug, Object)]
#[oai(rename = "ConversationRecord", rename_all = "camelCase")]
pub(super) struct ConversationRecord {
    conversation_sid: String,
    account_sid: String,
    app_sid: String,
    /// `waiting`, `calling_caller`, `calling_callee`, `connected`, `adding`, `ending`, `under_way`
    /// (on an unreachable node) or `ended`.
    state: String,
    user_data: String,
    /// When it was accepted.
    create_time: String,
    /// When the parties were connected.
    bridge_time: String,
    /// When it ended.
    end_time: String,
    /// The hang-up reason, `0` to `5`, as in the CDR. Set once the state is `ended`.
    bye_type: String,
    /// `caller`, `callee`, `third_party`, `api`, `time_limit` or `platform`.
    ended_by: String,
    /// A one-word hang-up reason.
    hangup_reason: String,
    recording_sid: String,
    /// A new link to the recording, once it is ready.
    recording_url: String,
    /// The recording's duration, in seconds.
    recording_duration: String,
    /// The SoftVersion in the request path.
    api_version: String,
    /// In dialling order.
    calls: Vec<LegRecord>,
    /// The events so far, in order.
    timeline: Vec<TimelineEntry>,
}

/// One leg.
#[derive(Debug, Object)]
#[oai(rename = "ConversationLeg", rename_all = "camelCase")]
pub(super) struct LegRecord {
    /// `0` the caller, `1` the callee, `2`… third parties.
    call_seq: String,
    call_sid: String,
    /// The caller ID.
    from: String,
    to: String,
    /// `initiated`, `ringing`, `answered`, `completed`; `""` before it is dialled.
    call_status: String,
    start_time: String,
    ring_time: String,
    answer_time: String,
    stop_time: String,
    /// Talk time in seconds, from answer to hang-up.
    duration: String,
    /// `completed`, `no-answer`, `time-out` or `failed`, once the leg has ended.
    cause: String,
    /// The final SIP status.
    sip_code: String,
    /// The carrier's announcement, if the call was not answered and one was recognised.
    #[oai(skip_serializing_if_is_none)]
    announcement: Option<String>,
}

/// A timeline event.
#[derive(Debug, Object)]
#[oai(rename = "ConversationTimelineEntry", rename_all = "camelCase")]
pub(super) struct TimelineEntry {
    /// The position in the conversation, from 0.
    pub(super) seq: String,
    timestamp: String,
    /// The event type: `dialling`, `ringing`, `answered`, `connected`, `recording_started`,
    /// `ended`, `talk_finished`, …
    pub(super) event: String,
    /// The event's leg, or `""` if it concerns the whole conversation.
    call_seq: String,
    /// Event details, which depend on `event`.
    detail: Any<Value>,
}

/// A conversation in a list.
#[derive(Debug, Object)]
#[oai(rename = "ConversationSummary", rename_all = "camelCase")]
pub(super) struct SummaryRecord {
    conversation_sid: String,
    /// The conversation's state, with the same values as in a single conversation.
    state: String,
    caller: String,
    callee: String,
    user_data: String,
    create_time: String,
    bridge_time: String,
    end_time: String,
    bye_type: String,
    ended_by: String,
    hangup_reason: String,
}

/// The fields that describe how a conversation ended. All are `""` until it has.
struct EndFields {
    bridge_time: String,
    end_time: String,
    bye_type: String,
    ended_by: String,
    hangup_reason: String,
}

impl EndFields {
    fn new(ending: Option<ConversationEnd>, zone: Tz) -> Self {
        let at = |at: Option<Micros>| at.map(|at| at.compact_timestamp(zone)).unwrap_or_default();
        let text =
            |field: fn(&ConversationEnd) -> String| ending.as_ref().map(field).unwrap_or_default();
        Self {
            bridge_time: at(ending.as_ref().and_then(|end| end.bridged_at)),
            end_time: at(ending.as_ref().map(|end| end.ended_at)),
            bye_type: text(|end| end.bye_type.number().to_string()),
            ended_by: text(|end| end.ended_by.clone()),
            hangup_reason: text(|end| end.hangup_reason.clone()),
        }
    }
}

impl ConversationRecord {
    pub(super) fn new(view: ConversationView, zone: Tz) -> Self {
        let mut end_fields = EndFields::new(view.end, zone);
        let is_connected =
            |event: &&ConversationEvent| matches!(event.body, EventBody::Connected { .. });
        if let Some(first) = view.events.iter().find(is_connected) {
            end_fields.bridge_time = first.at.compact_timestamp(zone);
        }
        let recording = view.recording;
        let duration = recording.as_ref().and_then(|recording| recording.duration_s);
        Self {
            conversation_sid: view.start.conversation.to_string(),
            account_sid: view.start.account.to_string(),
            app_sid: view.start.application.to_string(),
            state: view.state.to_owned(),
            user_data: view.request.accepted.userdata.unwrap_or_default(),
            create_time: view.start.created_at.compact_timestamp(zone),
            bridge_time: end_fields.bridge_time,
            end_time: end_fields.end_time,
            bye_type: end_fields.bye_type,
            ended_by: end_fields.ended_by,
            hangup_reason: end_fields.hangup_reason,
            recording_sid: recording
                .as_ref()
                .map(|stored| stored.id.to_string())
                .unwrap_or_default(),
            recording_duration: duration.map(|seconds| seconds.to_string()).unwrap_or_default(),
            recording_url: recording.and_then(|recording| recording.url).unwrap_or_default(),
            api_version: view.request.accepted.api_version,
            calls: view.legs.into_iter().map(|leg| LegRecord::new(leg, zone)).collect(),
            timeline: view.events.iter().map(|event| TimelineEntry::new(event, zone)).collect(),
        }
    }
}

impl LegRecord {
    fn new(leg: LegView, zone: Tz) -> Self {
        let stamp =
            |at: Option<Micros>| at.map(|at| at.compact_timestamp(zone)).unwrap_or_default();
        let duration = leg.ended_at.map(|ended_at| duration_s(leg.answered_at, ended_at));
        Self {
            call_seq: leg.seq.to_string(),
            call_sid: leg.call.to_string(),
            from: national_number(&leg.caller_id),
            to: national_number(&leg.number),
            call_status: leg.status.map(|status| status.as_str().to_owned()).unwrap_or_default(),
            start_time: stamp(leg.started_at),
            ring_time: stamp(leg.ring_at),
            answer_time: stamp(leg.answered_at),
            stop_time: stamp(leg.ended_at),
            duration: duration.map(|seconds| seconds.to_string()).unwrap_or_default(),
            cause: leg.cause.unwrap_or_default(),
            sip_code: leg.sip_code.map(|code| code.to_string()).unwrap_or_default(),
            announcement: leg.announcement.map(|class| class.as_str().to_owned()),
        }
    }
}

impl TimelineEntry {
    pub(super) fn new(event: &ConversationEvent, zone: Tz) -> Self {
        // An event body holds only strings and numbers, so serialising cannot fail.
        let mut detail = serde_json::to_value(&event.body).unwrap_or_default();
        if let Some(fields) = detail.as_object_mut() {
            fields.remove("kind");
        }
        Self {
            seq: event.seq.to_string(),
            timestamp: event.at.compact_timestamp(zone),
            event: event.kind().to_owned(),
            call_seq: event.party.map(|party| party.0.to_string()).unwrap_or_default(),
            detail: Any(detail),
        }
    }
}

impl TimelineEntry {
    /// The last entry of a stream that ends before its conversation. It has no `seq`, because it is
    /// not part of the timeline.
    pub(super) fn stopped(reason: StopReason, at: Micros, zone: Tz) -> Self {
        Self {
            seq: String::new(),
            timestamp: at.compact_timestamp(zone),
            event: "stream_ended".to_owned(),
            call_seq: String::new(),
            detail: Any(serde_json::json!({ "reason": reason.name() })),
        }
    }
}

impl SummaryRecord {
    pub(super) fn new(summary: ConversationSummary, zone: Tz) -> Self {
        let end_fields = EndFields::new(summary.end, zone);
        Self {
            conversation_sid: summary.start.conversation.to_string(),
            state: summary.state.to_owned(),
            caller: summary.caller,
            callee: summary.callee,
            user_data: summary.user_data.unwrap_or_default(),
            create_time: summary.start.created_at.compact_timestamp(zone),
            bridge_time: end_fields.bridge_time,
            end_time: end_fields.end_time,
            bye_type: end_fields.bye_type,
            ended_by: end_fields.ended_by,
            hangup_reason: end_fields.hangup_reason,
        }
    }
}
