//! The public API's click-to-call callbacks: call status (呼叫状态) and CDR (呼叫话单). All values
//! are strings, `""` if absent. Our extensions follow the original fields.

use chrono_tz::Tz;
use serde::Serialize;

use super::CallStatus;
use crate::Micros;
use crate::announcement::AnnouncementClass;
use crate::records::call_cause::CallCause;
use crate::records::cdr::{CdrInput, CdrLegObject, CdrObject, string_or_empty};

/// The inputs to a status callback.
#[derive(Debug, Clone)]
pub struct StatusCallbackInput<'a> {
    pub conversation: &'a str,
    /// The leg's call ID.
    pub call: &'a str,
    /// The SoftVersion of the request.
    pub api_version: &'a str,
    pub account: &'a str,
    pub application: &'a str,
    /// The caller ID, in national form.
    pub from: &'a str,
    /// The called number, formatted for callbacks.
    pub to: &'a str,
    pub status: CallStatus,
    pub at: Micros,
    /// On `completed` only.
    pub cause: Option<CallCause>,
    /// `hangupReason`, an extension to the published interface; on `completed` only.
    pub hangup_reason: Option<&'a str>,
    /// `sipCode`, an extension to the published interface: the final status, if any.
    pub sip_code: Option<u16>,
    /// The carrier's announcement, if the call was not answered and one was recognised.
    pub announcement: Option<AnnouncementClass>,
    /// Echoed from the request.
    pub user_data: Option<&'a str>,
    /// `seq`, an extension to the published interface. It increases within the conversation.
    pub seq: u32,
    /// The account's time zone.
    pub zone: Tz,
    /// Whether the far end placed the call.
    pub is_inbound: bool,
}

/// The body of a status callback (docs/spec/RESOLUTIONS.md, status callback).
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct StatusCallback {
    conversation_sid: String,
    call_sid: String,
    api_version: String,
    account_sid: String,
    app_sid: String,
    from: String,
    to: String,
    direction: &'static str,
    call_status: CallStatus,
    timestamp: String,
    call_cause: &'static str,
    user_data: String,
    seq: String,
    hangup_reason: String,
    sip_code: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    announcement: Option<AnnouncementClass>,
}

impl StatusCallback {
    pub fn new(input: &StatusCallbackInput<'_>) -> Self {
        Self {
            conversation_sid: input.conversation.to_owned(),
            call_sid: input.call.to_owned(),
            api_version: input.api_version.to_owned(),
            account_sid: input.account.to_owned(),
            app_sid: input.application.to_owned(),
            from: input.from.to_owned(),
            to: input.to.to_owned(),
            direction: if input.is_inbound { "inbound" } else { "outbound" },
            call_status: input.status,
            timestamp: input.at.compact_timestamp(input.zone),
            call_cause: input.cause.map_or("", CallCause::as_str),
            user_data: input.user_data.unwrap_or_default().to_owned(),
            seq: input.seq.to_string(),
            hangup_reason: input.hangup_reason.unwrap_or_default().to_owned(),
            sip_code: string_or_empty(input.sip_code),
            announcement: input.announcement,
        }
    }

    /// Returns the exact text that is signed, sent and retried.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("a struct of strings serialises to JSON")
    }
}

/// The body of the CDR callback (RESOLUTIONS, CDR), in the sample's order: the first fields of
/// [`CdrObject`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CdrCallback {
    account_sid: String,
    app_sid: String,
    conversation_sid: String,
    recording_url: String,
    recording_duration: String,
    user_data: String,
    bye_type: String,
    cdrs: Vec<CdrLegObject>,
    ended_by: String,
    hangup_reason: String,
}

impl CdrCallback {
    pub fn new(input: &CdrInput<'_>) -> Self {
        let record = CdrObject::new(input);
        Self {
            account_sid: record.account_sid,
            app_sid: record.app_sid,
            conversation_sid: record.conversation_sid,
            recording_url: record.recording_url,
            recording_duration: record.recording_duration,
            user_data: record.user_data,
            bye_type: record.bye_type,
            cdrs: record.cdrs,
            ended_by: record.ended_by,
            hangup_reason: record.hangup_reason,
        }
    }

    /// Returns the exact text that is signed, sent and retried.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("a struct of strings serialises to JSON")
    }
}

#[cfg(test)]
#[path = "callback_tests.rs"]
mod tests;
