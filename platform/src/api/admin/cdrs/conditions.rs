//! CDR filters, shared by searches, exports and range resends.

use poem_openapi::{Enum, Object};
use serde_json::json;
use yunling_app::AppError;
use yunling_domain::announcement::AnnouncementClass;
use yunling_domain::conversation::ByeType;
use yunling_domain::error_code::{BAD_NUMBER, BAD_PARAMETER};
use yunling_domain::records::call_cause::CallCause;
use yunling_domain::records::call_outcome::CallOutcome;
use yunling_domain::records::inbound_outcome::InboundOutcome;
use yunling_domain::requests::parameter::MAX_USERDATA_BYTES;
use yunling_domain::{ApplicationId, Number, RequestId};
use yunling_store::RequestKind;
use yunling_store::cdrs::{AgentOutcome, CdrFilter, QueueExit};

use crate::api::admin::conventions::announcement::Announcement;
use crate::api::admin::conventions::query::{format_time, parse_time_range};
use crate::api::admin::reports::surveys::SurveyResult;

/// Record filters, combined with AND. Unknown filters are rejected, because ignoring one would match
/// too many records.
#[derive(Debug, Default, Object)]
#[oai(rename = "CdrConditions", rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Conditions {
    /// Filter by application.
    pub(crate) application: Option<String>,
    /// Filter by request ID.
    pub(crate) request_id: Option<String>,
    /// Filter by call type.
    pub(crate) call_type: Option<CallType>,
    /// Filter by any leg's called number, in any format. Matches both the caller and the callee of a
    /// click-to-call.
    pub(crate) to: Option<String>,
    /// Filter by any leg's caller ID, in any format.
    pub(crate) from: Option<String>,
    /// Filter by any leg's agent number (`agentNo`).
    pub(crate) agent: Option<String>,
    /// Filter by any leg's queue name.
    pub(crate) queue: Option<String>,
    /// Filter by any leg's last trunk.
    pub(crate) trunk: Option<String>,
    /// Filter by any leg's cause.
    pub(crate) cause: Option<Cause>,
    /// 0 if the callee answered, otherwise 1.
    pub(crate) result: Option<u8>,
    /// Filter by click-to-call hang-up reason, 0 to 5.
    pub(crate) bye_type: Option<u8>,
    /// Started at or after this time (RFC 3339).
    pub(crate) since: Option<String>,
    /// Started before this time (RFC 3339).
    pub(crate) until: Option<String>,
    /// Filter by outcome.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) outcome: Option<Outcome>,
    /// Filter by exact user data.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) user_data: Option<String>,
    /// Filter by the last 4 to 15 digits of any leg's called number.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) to_suffix: Option<String>,
    /// Filter by the last 4 to 15 digits of any leg's caller ID or inbound caller.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) from_suffix: Option<String>,
    /// Filter by any leg's audio quality.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) quality: Option<Quality>,
    /// Filter by either party: a whole number in any format, or its last 4 or more digits.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) number: Option<String>,
    /// Filter by an inbound call's outcome.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) inbound_outcome: Option<InboundResult>,
    /// Only inbound calls that were missed, or only those that were not.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) missed: Option<bool>,
    /// Filter by an inbound call's last flow.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) flow: Option<String>,
    /// Filter by an inbound call's last flow step.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) step: Option<String>,
    /// With `agent`: filter by what that agent did with the call.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) agent_outcome: Option<AgentResult>,
    /// Filter by direction.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) direction: Option<Direction>,
    /// Filter by how a wait in a queue ended. `queue` then names the queue of that wait.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) queue_exit: Option<VisitEnd>,
    /// Filter by carrier announcement.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) announcement: Option<Announcement>,
    /// Filter by survey result. `agent` and `queue` then name whom the survey is about.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) survey: Option<SurveyResult>,
    /// Filter by any agent's disposition or, with `agent`, by that agent's.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) disposition: Option<String>,
    /// Filter by text in any agent's note or, with `agent`, in that agent's.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) note: Option<String>,
    /// Only inbound calls that were blocked, or only those that were not.
    #[oai(skip_serializing_if_is_none)]
    pub(crate) blocked: Option<bool>,
}

/// Audio quality. `poor` means a low `mos`, including an answered leg without media.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "CdrQuality", rename_all = "snake_case")]
pub(crate) enum Quality {
    Poor,
}

/// How a conversation turned out. `not_connected` means that one party was on the line and was never
/// connected to the other.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "CdrOutcome", rename_all = "snake_case", remote = "CallOutcome")]
pub(crate) enum Outcome {
    Answered,
    NoAnswer,
    Busy,
    Declined,
    NoSuchNumber,
    Failed,
    NotDialled,
    NotConnected,
}

/// What became of an inbound call. `answered` means that a person talked to the caller. All but
/// `answered`, `self_service`, `call_back` and `blocked` count as missed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "InboundOutcome", rename_all = "snake_case", remote = "InboundOutcome")]
pub(crate) enum InboundResult {
    Answered,
    SelfService,
    IvrAbandoned,
    QueueAbandoned,
    Voicemail,
    CallBack,
    Closed,
    Unanswered,
    Failed,
    Blocked,
}

/// How a wait in a queue ended. `diverted` means that the queue was full, closed or unstaffed, or
/// that the wait was too long.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "CdrQueueExit", rename_all = "snake_case", remote = "QueueExit")]
pub(crate) enum VisitEnd {
    Any,
    Answered,
    Abandoned,
    CallBack,
    Diverted,
}

/// `handled` means that the agent took or placed the call, and `missed` that they declined it or let
/// it ring out.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "CdrAgentOutcome", rename_all = "snake_case", remote = "AgentOutcome")]
pub(crate) enum AgentResult {
    Handled,
    Missed,
}

/// `outbound` means every call type but `inbound`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "CdrDirection", rename_all = "snake_case")]
pub(crate) enum Direction {
    Inbound,
    Outbound,
}

/// The call type.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename_all = "lowercase", remote = "RequestKind")]
pub(crate) enum CallType {
    /// A voice notification to one number.
    Notice,
    /// A voice verification code.
    Captcha,
    /// A batch voice notification.
    Batch,
    /// A click-to-call conversation.
    #[oai(rename = "click")]
    ClickToCall,
    /// A campaign.
    Campaign,
    /// A call to an inbound number.
    Inbound,
    /// A call placed by an agent.
    Agent,
    /// A call-back or API call that dials a customer into a queue.
    Queue,
    /// An API call that dials a customer into a flow.
    Flow,
}

/// Why a leg ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "CallCause", rename_all = "kebab-case", remote = "CallCause")]
pub(crate) enum Cause {
    /// The call was answered.
    Completed,
    /// The network reported no answer.
    NoAnswer,
    /// The ring timeout expired.
    TimeOut,
    /// Any other failure.
    Failed,
}

impl Conditions {
    /// Validates the conditions and converts them to a store filter.
    ///
    /// # Errors
    /// `BAD_NUMBER` or `BAD_PARAMETER` for the first invalid field.
    pub(crate) fn into_filter(self) -> Result<CdrFilter, AppError> {
        if self.result.is_some_and(|result| result > 1) {
            return Err(AppError::field(BAD_PARAMETER, "result", "expected 0 or 1"));
        }
        let bye_type = self
            .bye_type
            .map(ByeType::try_from)
            .transpose()
            .map_err(|error| AppError::field(BAD_PARAMETER, "byeType", error))?;
        if self.agent_outcome.is_some() && self.agent.is_none() {
            return Err(AppError::field(BAD_PARAMETER, "agentOutcome", "allowed only with agent"));
        }
        let (queue, visited_queue) =
            if self.queue_exit.is_some() { (None, self.queue) } else { (self.queue, None) };
        Ok(CdrFilter {
            number: parse_party(self.number)?,
            inbound_outcome: self.inbound_outcome.map(InboundOutcome::from),
            missed: self.missed,
            blocked: self.blocked,
            flow: self.flow,
            step: self.step,
            agent_outcome: self.agent_outcome.map(AgentOutcome::from),
            inbound: self.direction.map(|direction| direction == Direction::Inbound),
            queue_exit: self.queue_exit.map(QueueExit::from),
            visited_queue,
            survey: self.survey.map(Into::into),
            outcome: self.outcome.map(CallOutcome::from),
            user_data: validate_search_text("userData", self.user_data)?,
            disposition: validate_search_text("disposition", self.disposition)?,
            note: validate_search_text("note", self.note)?,
            to_suffix: validate_suffix("toSuffix", self.to_suffix)?,
            from_suffix: validate_suffix("fromSuffix", self.from_suffix)?,
            poor_quality: self.quality == Some(Quality::Poor),
            to_number: parse_number("to", self.to)?,
            masked_numbers: false,
            from_number: parse_number("from", self.from)?,
            agent: self.agent,
            queue,
            trunk: self.trunk,
            announcement: self
                .announcement
                .map(|class| AnnouncementClass::from(class).as_str().to_owned()),
            cause: self.cause.map(|cause| CallCause::from(cause).as_str().to_owned()),
            application: self.application.map(ApplicationId::new),
            request_id: self.request_id.map(RequestId::new),
            kind: self.call_type.map(RequestKind::from),
            result: self.result,
            bye_type,
            started: parse_time_range(self.since.as_deref(), self.until.as_deref())?,
        })
    }
}

/// Converts a stored filter to JSON with the field names of [`Conditions`].
pub(crate) fn filter_to_json(filter: &CdrFilter) -> serde_json::Value {
    let mut object = json!({
        "application": filter.application,
        "requestId": filter.request_id,
        "callType": filter.kind.map(RequestKind::as_str),
        "to": filter.to_number,
        "from": filter.from_number,
        "agent": filter.agent,
        "agentOutcome": filter.agent_outcome,
        "direction": filter.inbound.map(|is_inbound| if is_inbound { "inbound" } else { "outbound" }),
        "queue": filter.queue.as_ref().or(filter.visited_queue.as_ref()),
        "number": filter.number,
        "inboundOutcome": filter.inbound_outcome,
        "missed": filter.missed,
        "blocked": filter.blocked,
        "flow": filter.flow,
        "step": filter.step,
        "queueExit": filter.queue_exit,
        "survey": filter.survey,
        "trunk": filter.trunk,
        "cause": filter.cause,
        "announcement": filter.announcement,
        "result": filter.result,
        "byeType": filter.bye_type.map(ByeType::number),
        "outcome": filter.outcome,
        "userData": filter.user_data,
        "disposition": filter.disposition,
        "note": filter.note,
        "toSuffix": filter.to_suffix,
        "fromSuffix": filter.from_suffix,
        "quality": filter.poor_quality.then_some("poor"),
        "since": filter.started.from.map(format_time),
        "until": filter.started.to.map(format_time),
    });
    if let Some(fields) = object.as_object_mut() {
        fields.retain(|_, value| !value.is_null());
    }
    object
}

/// Parses a phone number into its stored form.
pub(super) fn parse_number(field: &str, text: Option<String>) -> Result<Option<String>, AppError> {
    let parse = |text: String| Number::parse_dialable(&text).map(|number| number.stored());
    text.map(parse)
        .transpose()
        .map_err(|error| AppError::field(BAD_NUMBER, field, error.to_string()))
}

/// Parses a whole number or its last digits into the text that a stored number ends with.
pub(crate) fn parse_party(text: Option<String>) -> Result<Option<String>, AppError> {
    let Some(text) = text else { return Ok(None) };
    // Chinese input methods type full-width digits.
    let narrow = |c: char| match c {
        '０'..='９' => char::from_digit(u32::from(c) - u32::from('０'), 10),
        _ => Some(c).filter(|c| !c.is_whitespace() && *c != '-'),
    };
    let digits: String = text.chars().filter_map(narrow).collect();
    match Number::parse_dialable(&text) {
        // Fewer digits are an ending, even if they start like a foreign number.
        Ok(number) if digits.len() >= 10 => Ok(Some(number.stored())),
        _ => validate_suffix("number", Some(digits)).map_err(|_| {
            let expected = "expected a phone number or at least its last 4 digits";
            AppError::field(BAD_PARAMETER, "number", expected)
        }),
    }
}

fn validate_suffix(field: &str, digits: Option<String>) -> Result<Option<String>, AppError> {
    let is_valid = |digits: &String| {
        (4..=15).contains(&digits.len()) && digits.bytes().all(|byte| byte.is_ascii_digit())
    };
    if !digits.as_ref().is_none_or(is_valid) {
        return Err(AppError::field(BAD_PARAMETER, field, "expected 4 to 15 digits"));
    }
    Ok(digits)
}

/// Checks the length of a text that is compared with user data.
pub(crate) fn validate_search_text(
    field: &str,
    text: Option<String>,
) -> Result<Option<String>, AppError> {
    if text.as_ref().is_some_and(|text| text.len() > MAX_USERDATA_BYTES) {
        let expected = format!("expected at most {MAX_USERDATA_BYTES} bytes of text");
        return Err(AppError::field(BAD_PARAMETER, field, expected));
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn conditions_round_trip_through_the_filter() {
        let conditions = Conditions {
            to: Some("138 0013 8000".to_owned()),
            result: Some(1),
            bye_type: Some(4),
            call_type: Some(CallType::ClickToCall),
            cause: Some(Cause::TimeOut),
            since: Some("2026-11-24T14:00:00+08:00".to_owned()),
            ..Conditions::default()
        };
        let filter = conditions.into_filter().unwrap();
        assert_eq!(
            filter_to_json(&filter),
            json!({
                "to": "+8613800138000", "result": 1, "byeType": 4, "callType": "click",
                "cause": "time-out", "since": "2026-11-24T06:00:00.000000Z",
            })
        );
        assert_eq!(filter_to_json(&Conditions::default().into_filter().unwrap()), json!({}));
    }

    #[test]
    fn error_names_the_invalid_field() {
        let cases = [
            (Conditions { result: Some(2), ..Conditions::default() }, "result"),
            (Conditions { bye_type: Some(6), ..Conditions::default() }, "byeType"),
            (Conditions { to: Some("x".to_owned()), ..Conditions::default() }, "to"),
            (Conditions { from: Some("".to_owned()), ..Conditions::default() }, "from"),
            (Conditions { since: Some("today".to_owned()), ..Conditions::default() }, "since"),
        ];
        for (conditions, field) in cases {
            assert_eq!(conditions.into_filter().unwrap_err().field.as_deref(), Some(field));
        }
    }
}
