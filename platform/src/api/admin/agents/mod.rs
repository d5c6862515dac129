//! Agents' live state and operations.

pub(super) mod directory;
pub(super) mod flow_calls;
pub(super) mod history;
pub(super) mod queue_calls;
pub(super) mod roster;
pub(super) mod streams;

use poem::web::Data;
use poem_openapi::param::Path;
use poem_openapi::payload::Json;
use poem_openapi::types::ToJSON;
use poem_openapi::{Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::{Dial, ReadCalls};
use yunling_app::centre::agents;
use yunling_app::centre::reports::waiting;
use yunling_domain::centre::acd::{AgentView, QueueView};
use yunling_domain::centre::operation::Params;

use super::conventions::query::format_time;
use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::principal::{ScopedPrincipal, UserPrincipal};
use crate::api::tags::Tags;

/// An agent's live state.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct AgentState {
    /// The agent's number.
    agent_no: String,
    /// The agent's name.
    name: Option<String>,
    /// `signed_off`, `ready`, `paused`, `ringing`, `talking` or `wrap_up`.
    activity: String,
    /// When the activity began, RFC 3339.
    since: String,
    /// False also for an agent who is reached off duty.
    is_signed_in: bool,
    /// Present while the agent is paused.
    pause_cause: Option<String>,
    /// The phone that a call would ring: `1` SIP, `2` PSTN, `3` WebPhone. Absent if none can be
    /// reached.
    phone_type: Option<String>,
    /// Whether a SIP phone is registered.
    is_sip_registered: bool,
    /// The current call.
    conversation_id: Option<String>,
    /// Calls connected today.
    calls_today: u32,
    /// The agent's queues.
    queues: Vec<String>,
    /// Why a colleague should not ring the agent: `signed_out`, `paused`, `busy` or `unreachable`.
    unavailable_cause: Option<String>,
    /// Whether a forced sign-out is waiting for the end of the call.
    is_signing_out: bool,
}

/// A queue's live state.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct QueueState {
    /// The queue's name.
    name: String,
    /// The queue's title.
    title: Option<String>,
    /// Whether its schedule is open.
    is_open: bool,
    /// Callers on the line, including those for whom a phone rings.
    waiting: u64,
    /// The longest current wait, in seconds.
    longest_wait_s: i64,
    /// Call-backs and queue calls that are not connected yet.
    to_dial: u64,
    /// Agents who are signed in or reached off duty.
    on_duty: u64,
    /// Agents who can take a call now.
    free: u64,
    /// The first 20 waiting callers, in queue order.
    callers: Vec<WaitingCaller>,
}

/// A caller who is waiting in a queue.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct WaitingCaller {
    conversation_id: String,
    /// Empty if withheld. A masked number is shown in full only with the scope `numbers:read`.
    number: String,
    /// When the wait began, RFC 3339.
    since: String,
    /// Whether an agent's phone is ringing for the caller.
    is_ringing: bool,
    /// The caller's wait in earlier queues, which counts towards their position.
    earlier_wait_ms: i64,
}

/// The live state of the contact centre.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct Wallboard {
    /// By name.
    queues: Vec<QueueState>,
    /// By number.
    agents: Vec<AgentState>,
}

/// An operation, with the parameters that PhoneKit takes for it.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct AgentAction {
    /// `login`, `logout`, `ready`, `pause`, `callOut`, `answer`, `hangup`, `bridge`, `holdCall`,
    /// `retrieveCall`, `mute`, `unmute`, `transfer`, `consult`, `consultCancel`, `consultComplete`,
    /// `conference`, `monitor`, `whisper`, `barge`, `sendDtmf`, `disposition`, `note`, `swap`,
    /// `transferCancel`, `pickup`, `listCaller`, `extendWrapUp`, `endWrapUp`, `forceHangup` or
    /// `forceLogout`.
    action: String,
    /// Default: the application that the agent signed in to, else their first.
    app_sid: Option<String>,
    /// For `login`: `1` SIP, `2` PSTN, `3` WebPhone. Default: the agent's `phone`.
    phone_type: Option<String>,
    /// For `login`: `1` ready (default), `2` paused.
    work_status: Option<String>,
    /// For `pause`: at most 64 characters.
    pause_cause: Option<String>,
    /// For `callOut`: the number to call.
    user_number: Option<String>,
    /// For `callOut`: at most 256 bytes.
    user_data: Option<String>,
    /// The other agent, for `transfer`, `consult`, `pickup` and a supervisor's operations.
    agent_no: Option<String>,
    /// An outside number, for `transfer` and `consult`.
    number: Option<String>,
    /// A queue, for `transfer`.
    queue: Option<String>,
    /// A flow, for `transfer`.
    flow: Option<String>,
    /// For `sendDtmf`: 1 to 32 of `0`-`9`, `*` and `#`.
    digits: Option<String>,
    /// For `listCaller`, which lists the call's customer: `blocked` or `vip`.
    list: Option<String>,
    /// For `listCaller`: at most 200 characters.
    remark: Option<String>,
    /// For `disposition`: one of the call's `dispositions`, which come from its queue, the agent's
    /// queues or the application.
    disposition: Option<String>,
    /// For the action `note`: the agent's note on the call, at most 1,000 characters. An empty one
    /// removes it.
    note: Option<String>,
    /// The call that the operation is meant for. It is refused if that is not the agent's current
    /// call or, for supervision, the other agent's. For `disposition` and `note`: any call that the
    /// agent placed, answered or missed.
    conversation_sid: Option<String>,
    /// For `transfer`, `consult` and `callOut`: `1` refuses a colleague who is paused or cannot be
    /// rung.
    if_available: Option<String>,
    /// For `extendWrapUp`: 1 to 600. Default: 30.
    seconds: Option<String>,
}

/// An accepted operation.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct AgentActionResult {
    /// The conversation, for `callOut` and `pickup`.
    conversation_sid: Option<String>,
}

/// Parameters for PhoneKit's `initial`.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct AgentToken {
    /// The application.
    app_sid: String,
    /// The agent's number.
    agent_no: String,
    /// Valid for a day, while the user stays signed in.
    token: String,
}

impl From<AgentView> for AgentState {
    fn from(view: AgentView) -> Self {
        Self {
            agent_no: view.agent.number.to_string(),
            name: view.agent.name.clone(),
            activity: view.activity.name().to_owned(),
            since: format_time(view.since),
            unavailable_cause: view.unavailable().map(|cause| cause.name().to_owned()),
            is_signing_out: view.is_signing_out,
            is_signed_in: view.sign_in.is_some(),
            pause_cause: view.sign_in.and_then(|sign_in| sign_in.pause),
            phone_type: view.phone.map(|phone| phone.code().to_owned()),
            is_sip_registered: view.is_sip_registered,
            conversation_id: view.conversation.map(|id| id.to_string()),
            calls_today: view.calls_today,
            queues: view.agent.queues.keys().map(ToString::to_string).collect(),
        }
    }
}

impl From<QueueView> for QueueState {
    fn from(view: QueueView) -> Self {
        let callers = view.callers.into_iter().map(|caller| WaitingCaller {
            conversation_id: caller.conversation.to_string(),
            number: caller.number.unwrap_or_default(),
            since: format_time(caller.since),
            earlier_wait_ms: caller.earlier_wait_ms,
            is_ringing: caller.is_ringing,
        });
        Self {
            name: view.queue.name.to_string(),
            title: view.queue.title.clone(),
            is_open: view.is_open,
            waiting: view.waiting as u64,
            longest_wait_s: view.longest_wait_ms / 1_000,
            to_dial: view.to_dial as u64,
            on_duty: view.on_duty as u64,
            free: view.free as u64,
            callers: callers.collect(),
        }
    }
}

/// Converts a body to the equivalent CTI parameters.
fn cti_params(body: &impl ToJSON) -> serde_json::Map<String, serde_json::Value> {
    body.to_json().and_then(|body| body.as_object().cloned()).unwrap_or_default()
}

pub(super) struct AgentsApi;

#[OpenApi]
impl AgentsApi {
    /// Get the wallboard
    ///
    /// Returns the live state of every queue and agent. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/wallboard",
        method = "get",
        operation_id = "getWallboard",
        tag = "Tags::ContactCentre"
    )]
    async fn get_wallboard(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
    ) -> Result<Json<Wallboard>, Problem> {
        let (mut queues, agents) = agents::get_wallboard(&app, &principal.0).await?;
        waiting::mask_callers(&app, &principal.0, &mut queues).await?;
        Ok(Json(Wallboard {
            queues: queues.into_iter().map(Into::into).collect(),
            agents: agents.into_iter().map(Into::into).collect(),
        }))
    }

    /// Get an agent's state
    ///
    /// Returns the agent's live state. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/agent-states/:agentNo",
        method = "get",
        operation_id = "getAgentState",
        tag = "Tags::ContactCentre"
    )]
    async fn get_agent_state(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The agent's number.
        #[oai(name = "agentNo")]
        agent_no: Path<String>,
    ) -> Result<Json<AgentState>, Problem> {
        Ok(Json(agents::get_state(&app, &principal.0, &agent_no.0).await?.into()))
    }

    /// Perform an agent operation
    ///
    /// Works like the PhoneKit function of the same name. Events go to the agent's pages and to the
    /// application's `agent_url`. A user can act only as their own agent; a supervisor can also change
    /// another agent's status. Requires the `calls:dial` scope.
    #[oai(
        path = "/api/v1/agent-states/:agentNo/actions",
        method = "post",
        operation_id = "performAgentAction",
        tag = "Tags::ContactCentre"
    )]
    async fn perform_agent_action(
        &self,
        principal: ScopedPrincipal<Dial>,
        app: Data<&App>,
        /// The agent's number.
        #[oai(name = "agentNo")]
        agent_no: Path<String>,
        body: JsonBody<AgentAction>,
    ) -> Result<Json<AgentActionResult>, Problem> {
        let conversation = agents::perform_operation_as(
            &app,
            &principal.0,
            &agent_no.0,
            &body.0.action,
            Params(&cti_params(&body.0)),
        )
        .await?;
        Ok(Json(AgentActionResult { conversation_sid: conversation.map(|id| id.to_string()) }))
    }

    /// Get a PhoneKit token for my agent
    ///
    /// Returns a token for the agent whose `user` is the signed-in user.
    #[oai(
        path = "/api/v1/me/agent-token",
        method = "post",
        operation_id = "mintAgentToken",
        tag = "Tags::ContactCentre"
    )]
    async fn mint_agent_token(
        &self,
        principal: UserPrincipal,
        app: Data<&App>,
    ) -> Result<Json<AgentToken>, Problem> {
        let session = agents::session::for_user(&app, &principal.0)?;
        Ok(Json(AgentToken {
            app_sid: session.agent.application.to_string(),
            agent_no: session.agent.number.to_string(),
            token: session.token(&app),
        }))
    }
}
