//! The published click-to-call callbacks: call status (呼叫状态) and CDR (呼叫话单). All values are
//! strings, `""` if absent. Our additions follow the published fields.

use chrono_tz::Tz;
use serde::Serialize;

use super::{CallStatus, Ending};
use crate::Micros;
use crate::records::call_cause::CallCause;
use crate::records::cdr;
use crate::records::cdr::{CdrLegFacts, CdrLegObject, string_or_empty};

/// The inputs to a status callback.
#[derive(Debug, Clone)]
pub struct StatusFacts<'a> {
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
    /// Additive `hangupReason`; on `completed` only.
    pub hangup_reason: Option<&'a str>,
    /// Additive `sipCode`: the final status, if any.
    pub sip_code: Option<u16>,
    /// Echoed from the request.
    pub user_data: Option<&'a str>,
    /// Additive `seq`, increasing within the conversation.
    pub seq: u32,
    /// The account's time zone.
    pub zone: Tz,
    /// Whether the far end placed the call.
    pub is_inbound: bool,
}

/// The body of a status callback (RESOLUTIONS, status callback).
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
}

impl StatusCallback {
    pub fn new(facts: &StatusFacts<'_>) -> Self {
        Self {
            conversation_sid: facts.conversation.to_owned(),
            call_sid: facts.call.to_owned(),
            api_version: facts.api_version.to_owned(),
            account_sid: facts.account.to_owned(),
            app_sid: facts.application.to_owned(),
            from: facts.from.to_owned(),
            to: facts.to.to_owned(),
            direction: if facts.is_inbound { "inbound" } else { "outbound" },
            call_status: facts.status,
            timestamp: facts.at.stamp14(facts.zone),
            call_cause: facts.cause.map_or("", CallCause::as_str),
            user_data: facts.user_data.unwrap_or_default().to_owned(),
            seq: facts.seq.to_string(),
            hangup_reason: facts.hangup_reason.unwrap_or_default().to_owned(),
            sip_code: string_or_empty(facts.sip_code),
        }
    }

    /// Returns the exact text that is signed, sent and retried.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("a struct of strings is always JSON")
    }
}

/// The inputs to a conversation's CDR callback.
#[derive(Debug, Clone)]
pub struct CdrFacts<'a> {
    pub account: &'a str,
    pub application: &'a str,
    pub conversation: &'a str,
    /// Set if the recording is already available.
    pub recording_url: Option<&'a str>,
    pub recording_duration_s: Option<u64>,
    /// Echoed from the request.
    pub user_data: Option<&'a str>,
    pub ending: Ending,
    /// Additive `hangupReason`.
    pub hangup_reason: &'a str,
    /// Ordered by `callSeq`.
    pub legs: Vec<CdrLegFacts<'a>>,
    /// The account's time zone.
    pub zone: Tz,
}

/// The body of the CDR callback (RESOLUTIONS, CDR), in the sample's order.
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
    ended_by: &'static str,
    hangup_reason: String,
}

impl CdrFacts<'_> {
    /// Converts to the full record, which contact-centre calls send instead of [`CdrCallback`].
    pub fn into_record(self, request: &str, kind: &str) -> cdr::CdrObject {
        let Self {
            account,
            application,
            conversation,
            recording_url,
            recording_duration_s,
            user_data,
            ending,
            hangup_reason,
            legs,
            zone,
        } = self;
        let result = u8::from(ending.bye_type.number() < super::ByeType::CallerHungUp.number());
        let ending = Some(cdr::CdrEnding {
            bye_type: ending.bye_type.number(),
            by: ending.by.as_str(),
            hangup_reason,
        });
        cdr::CdrObject::new(&cdr::CdrFacts {
            account,
            application,
            conversation,
            request,
            kind,
            recording_url,
            recording_duration_s,
            user_data,
            ending,
            result,
            reason: None,
            input_key: None,
            legs,
            zone,
        })
    }
}

impl CdrCallback {
    pub fn new(facts: &CdrFacts<'_>) -> Self {
        Self {
            account_sid: facts.account.to_owned(),
            app_sid: facts.application.to_owned(),
            conversation_sid: facts.conversation.to_owned(),
            recording_url: facts.recording_url.unwrap_or_default().to_owned(),
            recording_duration: string_or_empty(facts.recording_duration_s),
            user_data: facts.user_data.unwrap_or_default().to_owned(),
            bye_type: facts.ending.bye_type.number().to_string(),
            cdrs: facts.legs.iter().rev().map(|leg| CdrLegObject::new(leg, facts.zone)).collect(),
            ended_by: facts.ending.by.as_str(),
            hangup_reason: facts.hangup_reason.to_owned(),
        }
    }

    /// Returns the exact text that is signed, sent and retried.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("a struct of strings is always JSON")
    }
}

#[cfg(test)]
#[path = "callback_tests.rs"]
mod tests;
