//! The call detail record (呼叫话单) of a conversation. Look-ups, searches, exports and re-pushes
//! all use this object (docs/spec/RESOLUTIONS.md, CDR push, re-push, batch push, query).
//!
//! For click-to-call, the first fields are those of the callback, in the same order. A notice or
//! captcha has one leg and no `byeType`. All values are strings, `""` if absent. Our additions
//! follow the published fields.

use chrono_tz::Tz;
use serde::Serialize;

use crate::Micros;
use crate::announcement::AnnouncementClass;
use crate::billing::Charge;
use crate::callback::duration_s;
use crate::conversation::Ending;
use crate::records::call_outcome::CallOutcome;
use crate::records::call_quality::Mos;
use crate::records::inbound_outcome::InboundOutcome;
use crate::records::survey::SurveyObject;

/// The inputs to a finished conversation's CDR.
#[derive(Debug, Clone)]
pub struct CdrInput<'a> {
    pub account: &'a str,
    pub application: &'a str,
    pub conversation: &'a str,
    /// The request that started the conversation.
    pub request: &'a str,
    /// The request's kind, such as `notice`, `click` or `inbound`.
    pub kind: &'a str,
    pub recording_url: Option<&'a str>,
    pub recording_duration_s: Option<u64>,
    /// Echoed from the request.
    pub user_data: Option<&'a str>,
    pub ending: Option<CdrEnding<'a>>,
    /// 0 if and only if the callee answered.
    pub result: u8,
    /// The reason that a notice or captcha was not answered.
    pub reason: Option<u8>,
    /// The DTMF key that the callee pressed to confirm.
    pub input_key: Option<&'a str>,
    /// Ordered by `callSeq`.
    pub legs: Vec<CdrLegInput<'a>>,
    /// The account's time zone.
    pub zone: Tz,
}

/// How a multi-leg conversation ended.
#[derive(Debug, Clone, Copy)]
pub struct CdrEnding<'a> {
    /// The published `byeType`.
    pub bye_type: u8,
    /// `endedBy`, an extension to the published interface.
    pub by: &'a str,
    /// `hangupReason`, an extension to the published interface.
    pub hangup_reason: &'a str,
}

impl<'a> CdrEnding<'a> {
    pub fn new(ending: Ending, hangup_reason: &'a str) -> Self {
        Self { bye_type: ending.bye_type.number(), by: ending.by.as_str(), hangup_reason }
    }
}

/// The inputs to one leg's CDR.
#[derive(Debug, Clone)]
pub struct CdrLegInput<'a> {
    /// `callSeq`
    pub seq: u16,
    pub call: &'a str,
    /// The caller ID, in national form.
    pub from: &'a str,
    /// The called number, in national form. Masked if the reader may not see it.
    pub to: &'a str,
    /// When the leg was first dialled.
    pub started_at: Micros,
    /// When the first 18x arrived.
    pub ring_at: Option<Micros>,
    pub answered_at: Option<Micros>,
    pub ended_at: Micros,
    /// The published cause.
    pub cause: &'a str,
    /// `hangupReason`. This and the following fields are extensions to the published interface.
    pub hangup_reason: &'a str,
    /// `sipCode`.
    pub sip_code: Option<u16>,
    /// `agentNo`.
    pub agent: Option<&'a str>,
    /// `queue`.
    pub queue: Option<&'a str>,
    /// `noMedia`.
    pub no_media: bool,
    /// `mos`.
    pub mos: Option<Mos>,
    /// `disposition`.
    pub disposition: Option<&'a str>,
    /// `note`.
    pub note: Option<&'a str>,
    /// `announcement`.
    pub announcement: Option<AnnouncementClass>,
    /// `charge`, `billedDuration` and the rate's fields.
    pub charge: Option<Charge>,
}

/// A call detail record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CdrObject {
    pub account_sid: String,
    pub app_sid: String,
    pub conversation_sid: String,
    /// An expiring link to the recording.
    pub recording_url: String,
    /// In seconds.
    pub recording_duration: String,
    /// Echoed from the request.
    pub user_data: String,
    /// How a multi-leg conversation ended, 0 to 5.
    pub bye_type: String,
    /// The legs, newest first.
    pub cdrs: Vec<CdrLegObject>,
    /// The party or event that ended the conversation.
    pub ended_by: String,
    pub hangup_reason: String,
    /// The request's kind, such as `notice`, `click` or `inbound`.
    pub call_type: String,
    /// The request that started the conversation.
    pub request_id: String,
    /// `0` if and only if the callee answered, else `1`.
    pub result: String,
    /// For an unanswered notice or captcha: `1` if not answered in time, otherwise `2`.
    pub reason: String,
    /// The DTMF key that the callee pressed to confirm.
    pub input_key: String,
    /// Known for stored records; left out of a call's own callback.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<CallOutcome>,
    /// Known for the stored records of inbound calls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inbound_outcome: Option<InboundOutcome>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub survey: Option<Box<SurveyObject>>,
    /// The sum of the legs' charges; left out if no leg is billed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub total_charge: Option<String>,
    /// For people, so it is not pushed.
    #[serde(skip)]
    pub summary: Option<Box<CdrSummary>>,
}

/// A conversation as one row of a table, with display names.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CdrSummary {
    pub call_type: String,
    pub start_time: String,
    pub customer: String,
    /// The number that the customer dialled or saw.
    pub hotline: String,
    pub queues: String,
    /// Those who placed the call or talked to the customer.
    pub agents: String,
    /// In seconds, without the time before a person answered.
    pub talk_duration: String,
    /// An inbound call's seconds in queues.
    pub wait_duration: String,
    /// An inbound call's last flow step.
    pub last_step: String,
    pub survey_status: String,
    pub survey_score: String,
    pub survey_label: String,
    pub dispositions: String,
    /// One paragraph per agent, with their name if there are several.
    pub notes: String,
}

/// One leg of a call detail record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CdrLegObject {
    /// Starts at 0. In click-to-call, the caller is 0 and the callee 1.
    pub call_seq: String,
    pub call_sid: String,
    /// The caller ID.
    pub from: String,
    /// The called number.
    pub to: String,
    /// When the leg was first dialled. All timestamps are 14 digits in the account's time zone.
    pub start_time: String,
    /// When ringing started.
    pub ring_time: String,
    pub answer_time: String,
    pub stop_time: String,
    /// Seconds from the answer to the end.
    pub duration: String,
    /// `completed`, `no-answer`, `time-out` or `failed`.
    pub cause: String,
    pub hangup_reason: String,
    /// The final SIP status.
    pub sip_code: String,
    /// The number of the agent whose phone was called.
    pub agent_no: String,
    /// The queue that the call came through.
    pub queue: String,
    /// `1` if it was answered but no media arrived; otherwise left out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub no_media: Option<String>,
    /// The estimated MOS; left out if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mos: Option<String>,
    /// The disposition that this leg's agent chose; left out if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disposition: Option<String>,
    /// The class of the carrier's announcement; left out if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub announcement: Option<String>,
    /// The note of this leg's agent; left out if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// In yuan. This and the following fields are left out if the leg is not billed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub charge: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub billed_duration: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate_price: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate_connection_fee: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate_first_block: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate_increment: Option<String>,
}

impl CdrObject {
    pub fn new(input: &CdrInput<'_>) -> Self {
        let (bye_type, ended_by, hangup_reason) = match input.ending {
            Some(ending) => (ending.bye_type.to_string(), ending.by, ending.hangup_reason),
            None => (String::new(), "", ""),
        };
        let charges = input.legs.iter().filter_map(|leg| Some(leg.charge?.amount));
        Self {
            account_sid: input.account.to_owned(),
            app_sid: input.application.to_owned(),
            conversation_sid: input.conversation.to_owned(),
            recording_url: input.recording_url.unwrap_or_default().to_owned(),
            recording_duration: string_or_empty(input.recording_duration_s),
            user_data: input.user_data.unwrap_or_default().to_owned(),
            bye_type,
            cdrs: input.legs.iter().rev().map(|leg| CdrLegObject::new(leg, input.zone)).collect(),
            ended_by: ended_by.to_owned(),
            hangup_reason: hangup_reason.to_owned(),
            call_type: input.kind.to_owned(),
            request_id: input.request.to_owned(),
            result: input.result.to_string(),
            reason: string_or_empty(input.reason),
            input_key: input.input_key.unwrap_or_default().to_owned(),
            outcome: None,
            inbound_outcome: None,
            survey: None,
            total_charge: charges.reduce(|sum, amount| sum + amount).map(|sum| sum.to_string()),
            summary: None,
        }
    }

    /// Returns the JSON used for export lines and re-pushes.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("a struct of strings serialises to JSON")
    }
}

impl CdrLegObject {
    fn new(leg: &CdrLegInput<'_>, zone: Tz) -> Self {
        let stamp =
            |at: Option<Micros>| at.map(|at| at.compact_timestamp(zone)).unwrap_or_default();
        Self {
            call_seq: leg.seq.to_string(),
            call_sid: leg.call.to_owned(),
            from: leg.from.to_owned(),
            to: leg.to.to_owned(),
            start_time: stamp(Some(leg.started_at)),
            ring_time: stamp(leg.ring_at),
            answer_time: stamp(leg.answered_at),
            stop_time: stamp(Some(leg.ended_at)),
            duration: duration_s(leg.answered_at, leg.ended_at).to_string(),
            cause: leg.cause.to_owned(),
            hangup_reason: leg.hangup_reason.to_owned(),
            sip_code: string_or_empty(leg.sip_code),
            agent_no: string_or_empty(leg.agent),
            queue: string_or_empty(leg.queue),
            no_media: leg.no_media.then(|| "1".to_owned()),
            mos: leg.mos.map(|mos| mos.to_string()),
            disposition: leg.disposition.map(str::to_owned),
            note: leg.note.map(str::to_owned),
            announcement: leg.announcement.map(|class| class.as_str().to_owned()),
            charge: leg.charge.map(|charge| charge.amount.to_string()),
            billed_duration: leg.charge.map(|charge| charge.billed_s.to_string()),
            rate_price: leg.charge.map(|charge| charge.rate.price.to_string()),
            rate_connection_fee: leg.charge.map(|charge| charge.rate.connection_fee.to_string()),
            rate_first_block: leg.charge.map(|charge| charge.rate.first_block_s.to_string()),
            rate_increment: leg.charge.map(|charge| charge.rate.increment_s.to_string()),
        }
    }
}

pub(crate) fn string_or_empty(value: Option<impl ToString>) -> String {
    value.map(|value| value.to_string()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use serde_json::Value;

    use super::*;
    use crate::conversation::CdrCallback;

    const START: Micros = Micros(1_795_500_000_000_000);

    fn leg(seq: u16, call: &'static str) -> CdrLegInput<'static> {
        CdrLegInput {
            seq,
            call,
            from: "01080001001",
            to: "13800138000",
            started_at: START.plus_ms(i64::from(seq) * 2_000),
            ring_at: Some(START.plus_ms(3_000)),
            answered_at: Some(START.plus_ms(5_000)),
            ended_at: START.plus_ms(20_000),
            cause: "completed",
            hangup_reason: "normal",
            sip_code: None,
            agent: None,
            queue: None,
            no_media: false,
            mos: None,
            disposition: None,
            note: None,
            announcement: None,
            charge: None,
        }
    }

    fn click() -> CdrInput<'static> {
        CdrInput {
            account: "acc",
            application: "app",
            conversation: "CV1",
            request: "RQ1",
            kind: "click",
            recording_url: Some("http://127.0.0.1/record/x.wav"),
            recording_duration_s: Some(14),
            user_data: Some("订单 \"7\""),
            ending: Some(CdrEnding { bye_type: 4, by: "callee", hangup_reason: "normal" }),
            result: 0,
            reason: None,
            input_key: None,
            legs: vec![leg(0, "CA0"), leg(1, "CA1")],
            zone: chrono_tz::Asia::Shanghai,
        }
    }

    /// RESOLUTIONS, CDR push, re-push, batch push, query: the same object everywhere.
    #[test]
    fn click_to_call_cdr_starts_with_its_callback_fields() {
        let input = click();
        let callback = CdrCallback::new(&input).to_json();
        let object = CdrObject::new(&input).to_json();
        let common = callback.strip_suffix('}').unwrap();
        assert!(object.starts_with(common), "{callback}\n{object}");
    }

    #[test]
    fn a_notice_has_one_leg_and_no_bye_type() {
        let input = CdrInput {
            kind: "notice",
            ending: None,
            recording_url: None,
            recording_duration_s: None,
            result: 1,
            reason: Some(2),
            input_key: Some("1"),
            legs: vec![CdrLegInput { answered_at: None, ..leg(0, "CA0") }],
            ..click()
        };
        let object: Value = serde_json::from_str(&CdrObject::new(&input).to_json()).unwrap();
        for (name, value) in [
            ("byeType", ""),
            ("endedBy", ""),
            ("recordingUrl", ""),
            ("callType", "notice"),
            ("result", "1"),
            ("reason", "2"),
            ("inputKey", "1"),
        ] {
            assert_eq!(object[name], value, "{name}");
        }
        assert_eq!(object["cdrs"].as_array().unwrap().len(), 1);
        assert_eq!(object["cdrs"][0]["duration"], "0");
        assert_eq!(object["cdrs"][0]["answerTime"], "");
    }
}
