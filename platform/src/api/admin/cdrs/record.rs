//! Response types for call detail records.

use poem_openapi::Object;
use yunling_domain::records::cdr::{CdrLegObject, CdrObject, CdrSummary};

use super::conditions::{InboundResult, Outcome};
use crate::api::admin::reports::surveys::CallSurvey;

/// A call detail record (CDR). All call types use the format of the click-to-call CDR callback. Every
/// value is a string, and a missing value is `""`. Timestamps have 14 digits, in the account's time
/// zone.
#[derive(Debug, Object)]
#[oai(rename = "CallDetailRecord", rename_all = "camelCase", skip_serializing_if_is_none)]
pub(super) struct CallDetailRecord {
    account_sid: String,
    app_sid: String,
    conversation_sid: String,
    /// An expiring link. Requires the `recordings:read` scope.
    recording_url: String,
    /// The recording's duration, in seconds.
    recording_duration: String,
    user_data: String,
    /// The click-to-call hang-up reason, `0` to `5`.
    bye_type: String,
    /// The legs, newest first.
    cdrs: Vec<CallDetailLeg>,
    /// Who or what ended a click-to-call conversation.
    ended_by: String,
    hangup_reason: String,
    /// `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`.
    call_type: String,
    request_id: String,
    /// `0` if the callee answered, otherwise `1`.
    result: String,
    /// For a notification or verification code: `1` for a ring timeout, `2` for any other failure.
    reason: String,
    /// The confirmation key that was pressed.
    input_key: String,
    /// Absent from the callback that is sent when a call ends.
    outcome: Option<Outcome>,
    /// For inbound calls. Absent from the callback that is sent when a call ends.
    inbound_outcome: Option<InboundResult>,
    survey: Option<CallSurvey>,
    /// The sum of the legs' charges, in yuan. Left out if no leg is billed.
    total_charge: Option<String>,
    /// Only in a search with `summary=true`.
    summary: Option<CallSummary>,
}

/// A conversation as one row, for display. Several names are joined by arrows, in order.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", remote = "CdrSummary")]
pub(crate) struct CallSummary {
    call_type: String,
    start_time: String,
    /// Empty if the number was withheld. In an internal call, what the agent dialled.
    customer: String,
    /// The number that the customer dialled or saw.
    hotline: String,
    /// The display names of the queues that connected the call, and of its last queue.
    queues: String,
    /// The names and numbers of those who placed the call or talked to the customer.
    agents: String,
    /// Talk time in seconds, without the time in flows and queues before a person answered.
    talk_duration: String,
    /// An inbound call's time in queues, in seconds.
    wait_duration: String,
    /// The display name of an inbound call's last flow step.
    last_step: String,
    survey_status: String,
    survey_score: String,
    survey_label: String,
    dispositions: String,
    notes: String,
}

/// A leg of a call detail record.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", remote = "CdrLegObject", skip_serializing_if_is_none)]
struct CallDetailLeg {
    /// The leg's position, from `0`. In click-to-call, `0` is the caller and `1` the callee.
    call_seq: String,
    call_sid: String,
    /// The caller ID.
    from: String,
    to: String,
    start_time: String,
    ring_time: String,
    answer_time: String,
    stop_time: String,
    /// Talk time in seconds, from answer to hang-up.
    duration: String,
    /// `completed`, `no-answer`, `time-out` or `failed`.
    cause: String,
    hangup_reason: String,
    /// The final SIP status.
    sip_code: String,
    /// The number of the agent whose phone was called.
    agent_no: String,
    /// The queue that the call came through. Notifications, verification codes and click-to-call have
    /// none.
    queue: String,
    /// `1` if the call was answered but no media arrived from this party; otherwise left out.
    no_media: Option<String>,
    /// The estimated mean opinion score (ITU-T G.107), from `1.00` to `4.50`. Left out if the leg was
    /// not answered or not measured.
    mos: Option<String>,
    /// The disposition that this leg's agent chose. Left out if there is none.
    disposition: Option<String>,
    /// The carrier's announcement, if the call was not answered and one was recognised.
    announcement: Option<String>,
    /// The note of this leg's agent. Left out if there is none.
    note: Option<String>,
    /// The charge, in yuan. This and the following fields are left out if the leg is not billed.
    charge: Option<String>,
    /// Talk time in seconds, rounded up to the first block and whole increments.
    billed_duration: Option<String>,
    /// The price per minute, in yuan.
    rate_price: Option<String>,
    /// The connection fee, in yuan.
    rate_connection_fee: Option<String>,
    /// The first block, in seconds.
    rate_first_block: Option<String>,
    /// The increment, in seconds.
    rate_increment: Option<String>,
}

impl CallDetailRecord {
    pub(super) fn new(record: CdrObject, with_summary: bool) -> Self {
        Self {
            account_sid: record.account_sid,
            app_sid: record.app_sid,
            conversation_sid: record.conversation_sid,
            recording_url: record.recording_url,
            recording_duration: record.recording_duration,
            user_data: record.user_data,
            bye_type: record.bye_type,
            cdrs: record.cdrs.into_iter().map(CallDetailLeg::from).collect(),
            ended_by: record.ended_by,
            hangup_reason: record.hangup_reason,
            call_type: record.call_type,
            request_id: record.request_id,
            result: record.result,
            reason: record.reason,
            input_key: record.input_key,
            outcome: record.outcome.map(Outcome::from),
            inbound_outcome: record.inbound_outcome.map(InboundResult::from),
            survey: record.survey.map(|survey| (*survey).into()),
            total_charge: record.total_charge,
            summary: record.summary.filter(|_| with_summary).map(|summary| (*summary).into()),
        }
    }
}
