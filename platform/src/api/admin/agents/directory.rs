//! An agent's directory and queue status.

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{Object, OpenApi};
use serde_json::json;
use yunling_app::App;
use yunling_app::auth::ReadCalls;
use yunling_app::centre::agents::{directory, queue_status};
use yunling_domain::centre::acd::QueueView;
use yunling_domain::centre::operation::Params;

use super::{AgentState, cti_params};
use crate::api::admin::Problem;
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::tags::Tags;

/// The colleagues and queues that an agent can call.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct AgentDirectory {
    /// An exact number comes first, then available agents. Signed-out agents come last.
    agents: Vec<AgentState>,
    /// The number of matches on all pages.
    agent_count: u64,
    /// By name.
    queues: Vec<QueueLoad>,
    /// The number of matches on all pages.
    queue_count: u64,
}

/// A queue's live state.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct QueueLoad {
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
    /// Agents who are signed in or reached off duty.
    on_duty: u64,
    /// Agents who can take a call now.
    free: u64,
}

/// The state of an agent's queues, and the agent's totals.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct AgentQueueStatus {
    /// Callers on the line, including those for whom a phone rings.
    waiting: u64,
    /// The longest current wait, in seconds.
    longest_wait_s: i64,
    /// The agent's queues.
    queues: Vec<QueueLoad>,
    today: AgentDayTotals,
}

/// An agent's totals in today's agent report.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct AgentDayTotals {
    /// Finished calls that the agent took or placed.
    calls: i64,
    /// Offers that rang out or were declined.
    missed: i64,
    /// The time on calls of any kind: the report's `activityMs.talking`.
    talking_ms: i64,
}

impl From<QueueView> for QueueLoad {
    fn from(view: QueueView) -> Self {
        Self {
            name: view.queue.name.to_string(),
            title: view.queue.title.clone(),
            is_open: view.is_open,
            waiting: view.waiting as u64,
            longest_wait_s: view.longest_wait_ms / 1_000,
            on_duty: view.on_duty as u64,
            free: view.free as u64,
        }
    }
}

pub(in crate::api::admin) struct DirectoryApi;

#[OpenApi]
impl DirectoryApi {
    /// Search an agent's directory
    ///
    /// Returns the account's queues and the other agents of the agent's application, with their live
    /// state. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/agent-states/:agentNo/directory",
        method = "get",
        operation_id = "getAgentDirectory",
        tag = "Tags::ContactCentre"
    )]
    #[expect(clippy::too_many_arguments, reason = "one per parameter")]
    async fn get_agent_directory(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The agent's number.
        #[oai(name = "agentNo")]
        agent_no: Path<String>,
        /// Part of a number, name or display name.
        q: Query<Option<String>>,
        /// `signed_off`, `ready`, `paused`, `ringing`, `talking` or `wrap_up`.
        activity: Query<Option<String>>,
        /// The maximum length of each list.
        limit: Query<Option<u32>>,
        /// The number of entries to skip in each list.
        offset: Query<Option<u32>>,
    ) -> Result<Json<AgentDirectory>, Problem> {
        let query =
            json!({ "q": q.0, "activity": activity.0, "limit": limit.0, "offset": offset.0 });
        let found =
            directory::get(&app, &principal.0, &agent_no.0, Params(&cti_params(&query))).await?;
        Ok(Json(AgentDirectory {
            agents: found.agents.into_iter().map(Into::into).collect(),
            agent_count: found.agent_count as u64,
            queues: found.queues.into_iter().map(Into::into).collect(),
            queue_count: found.queue_count as u64,
        }))
    }

    /// Get an agent's queue status
    ///
    /// Returns how many callers wait in the agent's queues, and the agent's totals since midnight in
    /// the account's time zone. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/agent-states/:agentNo/queue-status",
        method = "get",
        operation_id = "getAgentQueueStatus",
        tag = "Tags::ContactCentre"
    )]
    async fn get_agent_queue_status(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The agent's number.
        #[oai(name = "agentNo")]
        agent_no: Path<String>,
    ) -> Result<Json<AgentQueueStatus>, Problem> {
        let (status, totals) = queue_status::get(&app, &principal.0, &agent_no.0).await?;
        Ok(Json(AgentQueueStatus {
            waiting: status.waiting as u64,
            longest_wait_s: status.longest_wait_ms / 1_000,
            queues: status.queues.into_iter().map(Into::into).collect(),
            today: AgentDayTotals {
                calls: totals.calls,
                missed: totals.missed,
                talking_ms: totals.talking_ms(app.clock().now()),
            },
        }))
    }
}
