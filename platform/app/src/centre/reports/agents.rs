//! The agent report, and an agent's state history.

use std::sync::Arc;

use yunling_domain::centre::Routing;
use yunling_domain::centre::acd::Activity;
use yunling_domain::csv;
use yunling_domain::error_code::NOT_FOUND;
use yunling_store::centre::reports::{self, AgentTotals, Period};
use yunling_store::{Page, PageRequest, TimeRange};

use super::{Interval, Window, cell};
use crate::auth::ReadCalls;
use crate::{App, AppError, Granted};

const ACTIVITIES: [Activity; 5] =
    [Activity::Ready, Activity::Paused, Activity::Ringing, Activity::Talking, Activity::WrapUp];
const HEADER: &str = "agentNo,name,calls,missed,queueCalls,talkMs,holdMs,wrapUpMs,averageHandleMs,\
    activityReadyMs,activityPausedMs,activityRingingMs,activityTalkingMs,activityWrapUpMs\r\n";

#[derive(Debug)]
pub struct AgentReport {
    pub window: Window,
    pub agents: Vec<AgentSummary>,
    /// For the display names of pause reasons.
    pub routing: Arc<Routing>,
}

#[derive(Debug)]
pub struct AgentSummary {
    pub number: String,
    pub name: Option<String>,
    pub totals: AgentTotals,
    pub average_handle_ms: Option<i64>,
}

/// Reports on the agents who were signed in or had calls.
pub async fn report(
    app: &App,
    principal: &Granted<ReadCalls>,
    range: TimeRange,
) -> Result<AgentReport, AppError> {
    let account = principal.account();
    let window = Window::new(app, account, range, Interval::Day)?;
    let agents =
        reports::agents(app.store().reader(), account, &window.range, app.clock().now()).await?;
    let routing = app.config().routing_of(account);
    let agents = agents.into_iter().map(|(number, mut totals)| {
        for activity in ACTIVITIES {
            totals.activity_ms.entry(activity.name().to_owned()).or_default();
        }
        let handle_ms = totals.talk_ms + totals.hold_ms + totals.wrap_up_ms;
        let name = routing.agents.get(number.as_str()).and_then(|agent| agent.name.clone());
        AgentSummary {
            number,
            name,
            average_handle_ms: handle_ms.checked_div(totals.queue_calls),
            totals,
        }
    });
    Ok(AgentReport { window, agents: agents.collect(), routing })
}

impl AgentReport {
    /// One row per agent.
    pub fn to_csv(&self) -> String {
        let mut text = HEADER.to_owned();
        for AgentSummary { number, name, totals, average_handle_ms } in &self.agents {
            let counts = [
                totals.calls,
                totals.missed,
                totals.queue_calls,
                totals.talk_ms,
                totals.hold_ms,
                totals.wrap_up_ms,
            ];
            let mut row = vec![number.clone(), cell(name.as_ref())];
            row.extend(counts.iter().map(i64::to_string));
            row.push(cell(*average_handle_ms));
            row.extend(ACTIVITIES.map(|activity| cell(totals.activity_ms.get(activity.name()))));
            csv::push_record(&mut text, row.iter().map(String::as_str));
        }
        text
    }
}

/// An agent's periods, newest first. A deleted agent's history stays readable.
pub async fn get_history(
    app: &App,
    principal: &Granted<ReadCalls>,
    agent: &str,
    range: TimeRange,
    page: &PageRequest,
) -> Result<Page<Period>, AppError> {
    let found =
        reports::history(app.store().reader(), principal.account(), agent, range, page).await?;
    if found.rows.is_empty()
        && !app.config().routing_of(principal.account()).agents.contains_key(agent)
    {
        return Err(AppError::new(NOT_FOUND).with_detail(format!("agent {agent:?} not found")));
    }
    Ok(found)
}
