//! Requests and calls in the `/Accounts` API's format. Fields match the result callback: all are
//! strings, timestamps are 14 digits in the account's time zone, and absent values are `""`.

use chrono_tz::Tz;
use poem_openapi::Object;
use yunling_app::cdrs::CallView;
use yunling_domain::{Micros, Number};
use yunling_store::attempts::{Attempt, AttemptState};
use yunling_store::cdrs::calls::Cdr;
use yunling_store::requests::Request;

/// An accepted request.
#[derive(Debug, Object)]
pub(super) struct NoticeRecord {
    requestid: String,
    appid: String,
    /// `accepted`, `expanding`, `cancelled` or `finished`.
    state: String,
    /// The `to` value from the request.
    to: String,
    /// The requested caller ID.
    from: String,
    userdata: String,
    /// When it was accepted.
    createtime: String,
    /// The SoftVersion in the request path.
    #[oai(rename = "apiVersion")]
    api_version: String,
}

/// A queued, active or ended call.
#[derive(Debug, Object)]
pub(super) struct CallRecord {
    callid: String,
    requestid: String,
    conversationid: String,
    appid: String,
    /// `queued`, `dialing`, `ringing`, `answered` or `ended`. The result fields are set once the
    /// call has ended.
    state: String,
    to: String,
    /// The caller ID.
    from: String,
    starttime: String,
    ringtime: String,
    answertime: String,
    endtime: String,
    /// Talk time in seconds, from answer to hang-up. `0` if unanswered.
    duration: String,
    /// `0` if the callee answered, otherwise `1`.
    result: String,
    /// `1` for a ring timeout, `2` for any other failure, `""` if answered.
    reason: String,
    /// The confirmation key that was pressed.
    inputkey: String,
    /// `completed`, `no-answer`, `time-out` or `failed`.
    #[oai(rename = "callCause")]
    call_cause: String,
    /// The final SIP status.
    #[oai(rename = "sipCode")]
    sip_code: String,
    /// The carrier's announcement, if the call was not answered and one was recognised.
    #[oai(skip_serializing_if_is_none)]
    announcement: Option<String>,
}

impl NoticeRecord {
    pub(super) fn from_request(request: Request, zone: Tz) -> Self {
        let accepted = request.accepted;
        Self {
            requestid: accepted.id.to_string(),
            appid: accepted.application.to_string(),
            state: request.state.as_str().to_owned(),
            to: accepted.to_raw,
            from: accepted.from_number.unwrap_or_default(),
            userdata: accepted.userdata.unwrap_or_default(),
            createtime: accepted.created_at.compact_timestamp(zone),
            api_version: accepted.api_version,
        }
    }
}

impl CallRecord {
    pub(super) fn from_view(call: CallView, zone: Tz) -> Self {
        match call {
            CallView::Live(attempt) => Self::from_attempt(*attempt, zone),
            CallView::Ended(record) => Self::from_cdr(*record, zone),
        }
    }

    fn from_attempt(attempt: Attempt, zone: Tz) -> Self {
        let timestamp =
            |at: Option<Micros>| at.map(|at| at.compact_timestamp(zone)).unwrap_or_default();
        let state = live_state(&attempt);
        let queued = attempt.queued;
        Self {
            callid: queued.call_id.to_string(),
            requestid: queued.request_id.to_string(),
            conversationid: queued.conversation_id.to_string(),
            appid: queued.application.to_string(),
            state: state.to_owned(),
            to: queued.to_as_entered,
            from: queued.from_number.as_deref().map(national_number).unwrap_or_default(),
            starttime: timestamp(attempt.invited_at),
            ringtime: timestamp(attempt.ring_at),
            answertime: timestamp(attempt.answered_at),
            endtime: String::new(),
            duration: String::new(),
            result: String::new(),
            reason: String::new(),
            inputkey: String::new(),
            call_cause: String::new(),
            sip_code: String::new(),
            announcement: None,
        }
    }

    pub(super) fn from_cdr(record: Cdr, zone: Tz) -> Self {
        let timestamp =
            |at: Option<Micros>| at.map(|at| at.compact_timestamp(zone)).unwrap_or_default();
        Self {
            callid: record.call_id.to_string(),
            requestid: record.request_id.to_string(),
            conversationid: record.conversation_id.to_string(),
            appid: record.application.to_string(),
            state: "ended".to_owned(),
            to: national_number(&record.to_number),
            from: national_number(&record.from_number),
            starttime: timestamp(Some(record.started_at)),
            ringtime: timestamp(record.ring_at),
            answertime: timestamp(record.answered_at),
            endtime: timestamp(Some(record.ended_at)),
            duration: record.duration_s.to_string(),
            result: record.result.to_string(),
            reason: record.reason.map(|reason| reason.to_string()).unwrap_or_default(),
            inputkey: record.input_key.unwrap_or_default(),
            call_cause: record.cause,
            sip_code: record.sip_code.map(|code| code.to_string()).unwrap_or_default(),
            announcement: record.announcement.map(|class| class.as_str().to_owned()),
        }
    }
}

/// Returns the published state of a call that is still in progress.
pub(in crate::api) fn live_state(attempt: &Attempt) -> &'static str {
    match attempt.state {
        AttemptState::Queued | AttemptState::Claimed => "queued",
        AttemptState::Invited if attempt.ring_at.is_some() => "ringing",
        AttemptState::Invited => "dialing",
        AttemptState::Answered => "answered",
        AttemptState::Ended => "ended",
    }
}

/// Converts a stored number to the national format that the API shows.
pub(in crate::api) fn national_number(stored: &str) -> String {
    Number::parse_dialable(stored)
        .map_or_else(|_| stored.to_owned(), |number| number.national().to_owned())
}
