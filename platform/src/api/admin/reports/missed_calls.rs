//! The missed-call list.

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{Enum, Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::{Dial, ReadCalls};
use yunling_app::centre::reports::missed_calls::{self, MissedCallQuery};
use yunling_domain::records::inbound_outcome::InboundOutcome;
use yunling_domain::{ConversationId, Micros};
use yunling_store::centre::missed_calls::MissedCall as StoredCall;

use crate::api::admin::Problem;
use crate::api::admin::cdrs::conditions::InboundResult;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::{format_time, parse_page, parse_time_range};
use crate::api::tags::Tags;

/// `pending` and `calling_back` are open. `reached`: the customer has since talked to someone.
/// `handled`: a user marked the call.
#[derive(Debug, Clone, Copy, Enum)]
#[oai(rename_all = "snake_case")]
enum MissedCallState {
    Pending,
    CallingBack,
    Reached,
    Handled,
}

/// A missed inbound call.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct MissedCall {
    conversation_id: String,
    started_at: String,
    /// Empty if withheld. A masked number is shown in full only with the scope `numbers:read`.
    customer: String,
    hotline: String,
    outcome: InboundResult,
    queue: Option<String>,
    flow: Option<String>,
    step: Option<String>,
    wait_ms: i64,
    state: MissedCallState,
    /// The conversation that reached the customer or, failing that, the latest attempt.
    follow_up_id: Option<String>,
    handled_at: Option<String>,
    /// The user's email address. Absent for an API credential.
    handled_by: Option<String>,
    note: Option<String>,
}

impl From<StoredCall> for MissedCall {
    fn from(call: StoredCall) -> Self {
        let state = match call {
            StoredCall { reached_in: Some(_), .. } => MissedCallState::Reached,
            StoredCall { handled_at: Some(_), .. } => MissedCallState::Handled,
            StoredCall { is_calling_back: true, .. } => MissedCallState::CallingBack,
            _ => MissedCallState::Pending,
        };
        Self {
            conversation_id: call.conversation_id,
            started_at: format_time(Micros(call.started_at)),
            customer: call.customer,
            hotline: call.hotline,
            outcome: InboundOutcome::parse(&call.outcome).unwrap_or(InboundOutcome::Failed).into(),
            queue: call.queue,
            flow: call.flow,
            step: call.step,
            wait_ms: call.wait_ms,
            state,
            follow_up_id: call.reached_in.or(call.last_attempt).filter(|id| !id.is_empty()),
            handled_at: call.handled_at.map(Micros).map(format_time),
            handled_by: call.handled_by.filter(|email| !email.is_empty()),
            note: call.note.filter(|note| !note.is_empty()),
        }
    }
}

/// A page of missed calls.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct MissedCallPage {
    missed_calls: Vec<MissedCall>,
    /// The number of open calls that match the other filters.
    open: i64,
    /// Absent on the last page.
    next_cursor: Option<String>,
}

/// A missed call's new state.
#[derive(Debug, Object)]
#[oai(deny_unknown_fields)]
struct MissedCallUpdate {
    handled: bool,
    /// At most 200 characters. Default: unchanged.
    note: Option<String>,
}

/// Who calls the customer back.
#[derive(Debug, Object)]
#[oai(deny_unknown_fields)]
struct MissedCallReturn {
    /// The queue's name.
    queue: String,
}

pub(crate) struct MissedCallsApi;

#[OpenApi]
impl MissedCallsApi {
    /// List missed calls
    ///
    /// Returns the missed inbound calls of up to 31 days, newest first. Requires the
    /// `calls:read` scope.
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter of the query")]
    #[oai(
        path = "/api/v1/missed-calls",
        method = "get",
        operation_id = "listMissedCalls",
        tag = "Tags::ContactCentre"
    )]
    async fn list_missed_calls(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The start (RFC 3339). Default: the last 7 calendar days up to `until`.
        since: Query<Option<String>>,
        /// The exclusive end (RFC 3339). Default: now.
        until: Query<Option<String>>,
        /// Whether the call still needs a follow-up.
        open: Query<Option<bool>>,
        /// Only calls with this outcome.
        outcome: Query<Option<InboundResult>>,
        /// Only this queue.
        queue: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<MissedCallPage>, Problem> {
        let query = MissedCallQuery {
            range: parse_time_range(since.0.as_deref(), until.0.as_deref())?,
            is_open: open.0,
            outcome: outcome.0.map(Into::into),
            queue: queue.0.as_deref(),
        };
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let (calls, open) = missed_calls::list(&app, &principal.0, query, &page).await?;
        Ok(Json(MissedCallPage {
            missed_calls: calls.rows.into_iter().map(Into::into).collect(),
            open,
            next_cursor: calls.next.map(|cursor| cursor.encode()),
        }))
    }

    /// Mark a missed call as handled or open
    ///
    /// Requires the `calls:dial` and `calls:read` scopes.
    #[oai(
        path = "/api/v1/missed-calls/:conversationId",
        method = "put",
        operation_id = "updateMissedCall",
        tag = "Tags::ContactCentre"
    )]
    async fn update_missed_call(
        &self,
        principal: ScopedPrincipal<Dial>,
        app: Data<&App>,
        /// The missed call's conversation.
        #[oai(name = "conversationId")]
        id: Path<String>,
        body: JsonBody<MissedCallUpdate>,
    ) -> Result<Json<MissedCall>, Problem> {
        let (id, MissedCallUpdate { handled, note }) = (ConversationId::new(id.0), body.0);
        Ok(Json(missed_calls::set_handled(&app, &principal.0, &id, handled, note).await?.into()))
    }

    /// Return a missed call
    ///
    /// The queue's next free agent calls the customer once. Does nothing if the customer is already
    /// being called back. Requires the `calls:dial` and `calls:read` scopes.
    #[oai(
        path = "/api/v1/missed-calls/:conversationId/call-back",
        method = "post",
        operation_id = "returnMissedCall",
        tag = "Tags::ContactCentre"
    )]
    async fn return_missed_call(
        &self,
        principal: ScopedPrincipal<Dial>,
        app: Data<&App>,
        /// The missed call's conversation.
        #[oai(name = "conversationId")]
        id: Path<String>,
        body: JsonBody<MissedCallReturn>,
    ) -> Result<Json<MissedCall>, Problem> {
        let id = ConversationId::new(id.0);
        Ok(Json(missed_calls::call_back(&app, &principal.0, &id, &body.0.queue).await?.into()))
    }
}
