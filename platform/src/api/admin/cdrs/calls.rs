//! Call records and conversation timelines.

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::types::Any;
use poem_openapi::{Object, OpenApi};
use serde_json::Value;
use yunling_app::auth::ReadCalls;
use yunling_app::cdrs::CallView;
use yunling_app::{App, AppError, cdrs, conversations};
use yunling_domain::error_code::{BAD_PARAMETER, INTERNAL};
use yunling_domain::event::ConversationEvent;
use yunling_domain::records::call_quality::Mos;
use yunling_domain::{ApplicationId, CallId, ConversationId, RequestId};
use yunling_store::attempts::Attempt;
use yunling_store::cdrs::calls::{CallFilter, Cdr};

use super::charge::CallCharge;
use super::conditions::{CallType, parse_number};
use crate::api::admin::Problem;
use crate::api::admin::conventions::announcement::Announcement;
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::{format_time, parse_page, parse_time_range};
use crate::api::tags::Tags;
use crate::api::voice::live_state;

/// A call: one leg of a conversation.
#[derive(Debug, Object)]
#[oai(rename = "Call", rename_all = "camelCase", skip_serializing_if_is_none)]
struct Call {
    call_id: String,
    conversation_id: String,
    request_id: String,
    /// The appid.
    application: String,
    /// `queued`, `dialing`, `ringing`, `answered` or `ended`.
    state: String,
    /// The called number, in E.164 if possible.
    to: String,
    /// The caller ID, in E.164 if possible.
    from: Option<String>,
    /// The last trunk used.
    trunk: Option<String>,
    started_at: Option<String>,
    /// The time of the first 180 or 183 response.
    ring_at: Option<String>,
    answered_at: Option<String>,
    ended_at: Option<String>,
    /// Talk time in seconds, from answer to hang-up.
    duration_s: Option<u32>,
    /// 0 if the callee answered, otherwise 1.
    result: Option<u8>,
    /// 1 for a ring timeout, 2 for any other failure.
    reason: Option<u8>,
    /// `completed`, `no-answer`, `time-out` or `failed`.
    cause: Option<String>,
    /// The party responsible for a failure: `nobody`, `callee`, `trunk`, `platform`, …
    fault: Option<String>,
    /// The final SIP status.
    sip_code: Option<u16>,
    /// The Q.850 cause, if the network sent one.
    q850: Option<u8>,
    /// The confirmation key that was pressed.
    input_key: Option<String>,
    /// The outbound policy rule that decided the call.
    rule: Option<String>,
    /// Media statistics.
    figures: Option<Any<Value>>,
    /// The estimated mean opinion score (ITU-T G.107) of an answered call, from 1 to 4.5.
    mos: Option<f64>,
    /// In a contact-centre call: `customer`, `handler` (talked to or dialled the customer), `offered`
    /// (only rung or consulted) or `supervisor`.
    role: Option<String>,
    /// The agent on this leg.
    agent_no: Option<String>,
    /// The queue that the call came through.
    queue: Option<String>,
    /// The carrier's announcement, if the call was not answered and one was recognised.
    announcement: Option<Announcement>,
    charge: Option<CallCharge>,
}

impl From<Cdr> for Call {
    fn from(record: Cdr) -> Self {
        Self {
            call_id: record.call_id.to_string(),
            conversation_id: record.conversation_id.to_string(),
            request_id: record.request_id.to_string(),
            application: record.application.to_string(),
            state: "ended".to_owned(),
            to: record.to_number,
            from: Some(record.from_number).filter(|from| !from.is_empty()),
            trunk: record.trunk,
            started_at: Some(format_time(record.started_at)),
            ring_at: record.ring_at.map(format_time),
            answered_at: record.answered_at.map(format_time),
            ended_at: Some(format_time(record.ended_at)),
            duration_s: Some(record.duration_s),
            result: Some(record.result),
            reason: record.reason,
            cause: Some(record.cause),
            fault: record.fault,
            sip_code: record.sip_code,
            q850: record.q850,
            announcement: record.announcement.map(Into::into),
            input_key: record.input_key,
            rule: record.rule,
            figures: record.media_stats.map(Any),
            mos: record.mos.map(Mos::value),
            role: record.role,
            agent_no: record.agent,
            queue: record.queue,
            charge: record.charge.map(Into::into),
        }
    }
}

impl From<Attempt> for Call {
    fn from(attempt: Attempt) -> Self {
        let state = live_state(&attempt).to_owned();
        let queued = attempt.queued;
        let info = queued.info.as_ref();
        Self {
            call_id: queued.call_id.to_string(),
            conversation_id: queued.conversation_id.to_string(),
            request_id: queued.request_id.to_string(),
            application: queued.application.to_string(),
            state,
            to: queued.to_number,
            from: queued.from_number,
            trunk: attempt.trunk,
            started_at: attempt.invited_at.map(format_time),
            ring_at: attempt.ring_at.map(format_time),
            answered_at: attempt.answered_at.map(format_time),
            ended_at: None,
            duration_s: None,
            result: None,
            reason: None,
            cause: None,
            fault: None,
            sip_code: None,
            q850: None,
            announcement: None,
            input_key: None,
            rule: queued.rule,
            figures: None,
            mos: None,
            charge: None,
            role: info.map(|info| info.role.name().to_owned()),
            agent_no: info.and_then(|info| info.agent.as_deref()).map(str::to_owned),
            queue: info.and_then(|info| info.queue.as_deref()).map(str::to_owned),
        }
    }
}

/// A page of calls.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct CallPage {
    /// Newest first.
    calls: Vec<Call>,
    /// The cursor for the next page. Absent on the last page.
    next_cursor: Option<String>,
}

/// A conversation with its events.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct Conversation {
    conversation_id: String,
    /// In chronological order.
    events: Vec<TimelineEvent>,
    /// The location of the SIP trace, if it was stored.
    sip: Option<String>,
}

/// A timeline event.
#[derive(Debug, Object)]
struct TimelineEvent {
    /// The position in the conversation, from 0.
    seq: u32,
    at: String,
    /// The event type: `accepted`, `dialling`, `ringing`, `answered`, `key_pressed`, …
    kind: String,
    /// Event details, which depend on `kind`.
    detail: Any<Value>,
}

impl TimelineEvent {
    fn from_event(event: &ConversationEvent) -> Result<Self, AppError> {
        let mut detail = serde_json::to_value(&event.body).map_err(|error| {
            tracing::error!(%error, "a stored timeline event is not valid JSON");
            AppError::new(INTERNAL)
        })?;
        if let Some(fields) = detail.as_object_mut() {
            fields.remove("kind");
        }
        Ok(Self {
            seq: event.seq,
            at: format_time(event.at),
            kind: event.kind().to_owned(),
            detail: Any(detail),
        })
    }
}

pub(crate) struct CallsApi;

#[OpenApi]
impl CallsApi {
    /// List call records
    ///
    /// Returns a page of the account's ended calls, newest first. Filters are combined with AND.
    /// Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/calls",
        method = "get",
        operation_id = "listCalls",
        tag = "Tags::CallRecords"
    )]
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter of the query")]
    async fn list_calls(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// Filter by application.
        application: Query<Option<String>>,
        /// Filter by request ID.
        #[oai(name = "requestId")]
        request_id: Query<Option<String>>,
        /// Filter by called number, in any format.
        to: Query<Option<String>>,
        /// Filter by caller ID or inbound caller, in any format.
        from: Query<Option<String>>,
        /// 0 for answered, 1 for not answered.
        result: Query<Option<u8>>,
        /// Started at or after this time (RFC 3339).
        since: Query<Option<String>>,
        /// Started before this time (RFC 3339).
        until: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
        /// Filter by call type. Not indexed: combine it with a time range.
        #[oai(name = "callType")]
        call_type: Query<Option<CallType>>,
        /// Filter by agent number.
        agent: Query<Option<String>>,
        /// Filter by queue.
        queue: Query<Option<String>>,
        /// Filter by carrier announcement.
        announcement: Query<Option<Announcement>>,
    ) -> Result<Json<CallPage>, Problem> {
        if result.0.is_some_and(|result| result > 1) {
            return Err(AppError::field(BAD_PARAMETER, "result", "expected 0 or 1").into());
        }
        let filter = CallFilter {
            to_number: parse_number("to", to.0)?,
            from_number: parse_number("from", from.0)?,
            application: application.0.map(ApplicationId::new),
            request_id: request_id.0.map(RequestId::new),
            result: result.0,
            masked_numbers: false,
            kind: call_type.0.map(Into::into),
            agent: agent.0,
            queue: queue.0,
            announcement: announcement.0.map(Into::into),
            customers_only: false,
            started: parse_time_range(since.0.as_deref(), until.0.as_deref())?,
        };
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let calls = cdrs::list_calls(&app, &principal.0, &filter, &page).await?;
        Ok(Json(CallPage {
            calls: calls.rows.into_iter().map(Call::from).collect(),
            next_cursor: calls.next.map(|cursor| cursor.encode()),
        }))
    }

    /// Get a call record
    ///
    /// Returns a queued, active or ended call. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/calls/:callId",
        method = "get",
        operation_id = "getCall",
        tag = "Tags::CallRecords"
    )]
    async fn get_call(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The call ID.
        #[oai(name = "callId")]
        call_id: Path<String>,
    ) -> Result<Json<Call>, Problem> {
        Ok(Json(match cdrs::get_call(&app, &principal.0, &CallId::new(call_id.0)).await? {
            CallView::Live(attempt) => (*attempt).into(),
            CallView::Ended(record) => (*record).into(),
        }))
    }

    /// Get a conversation's events
    ///
    /// Returns all events of an ended conversation, in order. `getTimeline` has more detail and also
    /// covers conversations that have not ended. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/conversations/:conversationId",
        method = "get",
        operation_id = "getConversation",
        tag = "Tags::CallRecords"
    )]
    async fn get_conversation(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The conversation ID.
        #[oai(name = "conversationId")]
        conversation_id: Path<String>,
    ) -> Result<Json<Conversation>, Problem> {
        let id = ConversationId::new(conversation_id.0);
        let event_log = cdrs::get_event_log(&app, &principal.0, &id).await?;
        let events = event_log.iter().map(TimelineEvent::from_event).collect::<Result<_, _>>()?;
        let has_sip_trace =
            conversations::get_sip::has_stored_trace(&app, &principal.0, &id).await?;
        let sip = has_sip_trace.then(|| crate::api::admin::conversations::sip_path(&id));
        Ok(Json(Conversation { conversation_id: id.to_string(), events, sip }))
    }
}
