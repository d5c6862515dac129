//! An agent's own calls, and the earlier calls of their customer.

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::ReadCalls;
use yunling_app::centre::agents::history::{History, PastCall, ShownNote};
use yunling_domain::{ConversationId, error_code};

use crate::api::admin::Problem;
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::{format_time, parse_page};
use crate::api::tags::Tags;

/// One agent's disposition and note. Either may be empty.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", remote = "ShownNote")]
struct CallNote {
    agent_no: String,
    agent_name: String,
    disposition: String,
    note: String,
}

/// An ended call. In an agent's own calls, the result and talk time are that agent's.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct AgentCall {
    conversation_sid: String,
    /// `inbound` or `outbound`.
    direction: String,
    is_internal: bool,
    /// When the call started, RFC 3339.
    started_at: String,
    is_answered: bool,
    is_missed: bool,
    talk_s: i64,
    /// The number for `callOut`, or a token if it is masked. Empty if the party cannot be called.
    user_number: String,
    user_number_shown: String,
    /// The display names of the queues that connected the call, and of its last queue.
    queue_title: String,
    /// The names and numbers of those who placed the call or talked to the customer.
    agents: String,
    notes: Vec<CallNote>,
    /// The dispositions that the agent may choose. Empty in a customer's calls.
    dispositions: Vec<String>,
}

impl From<PastCall> for AgentCall {
    fn from(call: PastCall) -> Self {
        Self {
            conversation_sid: call.conversation.to_string(),
            direction: if call.is_inbound { "inbound" } else { "outbound" }.to_owned(),
            is_internal: call.is_internal,
            started_at: format_time(call.started_at),
            is_answered: call.is_answered,
            is_missed: call.is_missed,
            talk_s: call.talk_s,
            user_number: call.user_number,
            user_number_shown: call.user_number_shown,
            queue_title: call.queues,
            agents: call.agents,
            notes: call.notes.into_iter().map(Into::into).collect(),
            dispositions: call.dispositions,
        }
    }
}

/// A page of an agent's calls.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct AgentCallPage {
    /// Newest first.
    calls: Vec<AgentCall>,
    /// The cursor for the next page. A short or empty page can still have one.
    next_cursor: Option<String>,
}

/// The history of an agent's customer.
#[derive(Debug, Default, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct CustomerCalls {
    /// The agent's current or last call. Absent if they have had none.
    conversation_sid: Option<String>,
    /// What colleagues have recorded about that call.
    notes: Vec<CallNote>,
    /// Newest first.
    calls: Vec<AgentCall>,
}

pub(crate) struct HistoryApi;

#[OpenApi]
impl HistoryApi {
    /// List an agent's calls
    ///
    /// Returns the ended calls that the agent placed, answered or missed. Requires the `calls:read`
    /// scope.
    #[oai(
        path = "/api/v1/agent-states/:agentNo/calls",
        method = "get",
        operation_id = "listAgentCalls",
        tag = "Tags::ContactCentre"
    )]
    async fn list_agent_calls(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The agent's number.
        #[oai(name = "agentNo")]
        agent_no: Path<String>,
        /// Whether to return only missed calls.
        missed: Query<Option<bool>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<AgentCallPage>, Problem> {
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let history = History::for_principal(&app, &principal.0, &agent_no.0)?;
        let calls = history.own_calls(missed.0 == Some(true), &page).await?;
        Ok(Json(AgentCallPage {
            calls: calls.rows.into_iter().map(Into::into).collect(),
            next_cursor: calls.next.map(|cursor| cursor.encode()),
        }))
    }

    /// Get the earlier calls of an agent's customer
    ///
    /// Returns up to 15 other calls of the customer in the agent's ringing, current or last call,
    /// with their notes. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/agent-states/:agentNo/customer-calls",
        method = "get",
        operation_id = "getCustomerCalls",
        tag = "Tags::ContactCentre"
    )]
    async fn get_customer_calls(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The agent's number.
        #[oai(name = "agentNo")]
        agent_no: Path<String>,
        /// If given, the request is refused unless this is the agent's latest call.
        #[oai(name = "conversationSid")]
        conversation_sid: Query<Option<String>>,
    ) -> Result<Json<CustomerCalls>, Problem> {
        let id = conversation_sid.0.map(ConversationId::new);
        let history = History::for_principal(&app, &principal.0, &agent_no.0)?;
        let found = match history.customer_calls_on_any_node(id.as_ref()).await {
            Err(error) if error.code == error_code::NO_CALL && id.is_none() => {
                return Ok(Json(CustomerCalls::default()));
            }
            found => found?,
        };
        Ok(Json(CustomerCalls {
            conversation_sid: Some(found.conversation.to_string()),
            notes: found.notes.into_iter().map(Into::into).collect(),
            calls: found.calls.into_iter().map(Into::into).collect(),
        }))
    }
}
