//! The colleagues and queues that an agent can call, with their state.

use std::sync::Arc;

use yunling_domain::centre::Routing;
use yunling_domain::centre::acd::{Activity, AgentView, QueueView};
use yunling_domain::centre::operation::{BadParam, Params};

use super::operate::agent_not_found;
use super::{agent_ref, centre, get_state};
use crate::auth::ReadCalls;
use crate::ports::AgentRef;
use crate::{App, AppError, Granted};

const DEFAULT_LIMIT: u32 = 50;
const MAX_LIMIT: u32 = 500;
const MAX_SEARCH_BYTES: usize = 512;

#[derive(Debug)]
pub struct Search {
    /// In lower case.
    text: String,
    activity: Option<Activity>,
    offset: usize,
    limit: usize,
}

impl Search {
    pub fn parse(params: Params<'_>) -> Result<Self, BadParam> {
        let activities = Activity::ALL.map(|activity| (activity.name(), activity));
        Ok(Self {
            text: params.text("q", MAX_SEARCH_BYTES)?.unwrap_or_default().trim().to_lowercase(),
            activity: params.one_of("activity", &activities)?,
            offset: params.integer("offset", 0, u32::MAX)?.unwrap_or(0) as usize,
            limit: params.integer("limit", 1, MAX_LIMIT)?.unwrap_or(DEFAULT_LIMIT) as usize,
        })
    }

    fn matches(&self, key: &str, title: Option<&str>) -> bool {
        self.text.is_empty()
            || [key].into_iter().chain(title).any(|text| text.to_lowercase().contains(&self.text))
    }

    fn page<T>(&self, matches: Vec<T>) -> Vec<T> {
        matches.into_iter().skip(self.offset).take(self.limit).collect()
    }
}

/// One page of each list, and the numbers of all matches.
#[derive(Debug)]
pub struct Directory {
    pub agents: Vec<AgentView>,
    pub agent_count: usize,
    pub queues: Vec<QueueView>,
    pub queue_count: usize,
    /// For the display names of pause reasons.
    pub routing: Arc<Routing>,
}

/// Searches the account's queues, and the other agents of the agent's application.
pub fn search(app: &App, agent: &AgentRef, search: &Search) -> Result<Directory, AppError> {
    let centre = centre(app)?;
    let (mut agents, mut queues) = (centre.agents(&agent.account), centre.queues(&agent.account));
    agents.retain(|view| {
        view.agent.number != agent.number
            && view.agent.works_for(&agent.application)
            && search.activity.is_none_or(|activity| activity == view.activity)
            && search.matches(&view.agent.number, view.agent.name.as_deref())
    });
    agents.sort_by_key(|view| {
        let is_exact = *view.agent.number == *search.text;
        (!is_exact, view.activity == Activity::SignedOff, view.unavailable().is_some())
    });
    queues.retain(|view| search.matches(&view.queue.name, view.queue.title.as_deref()));
    Ok(Directory {
        agent_count: agents.len(),
        agents: search.page(agents),
        queue_count: queues.len(),
        queues: search.page(queues),
        routing: app.config().routing_of(&agent.account),
    })
}

/// Searches an agent's directory through the REST API.
pub async fn get(
    app: &App,
    principal: &Granted<ReadCalls>,
    number: &str,
    params: Params<'_>,
) -> Result<Directory, AppError> {
    let wanted = Search::parse(params)?;
    let view = get_state(app, principal, number).await?;
    let config = app.config();
    let account = config.account(principal.account()).ok_or_else(agent_not_found)?;
    search(app, &agent_ref(app, account, &view.agent, None)?, &wanted)
}
