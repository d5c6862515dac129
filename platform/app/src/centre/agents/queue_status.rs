//! Who is waiting in an agent's queues, and the agent's own totals.

use yunling_domain::centre::Agent;
use yunling_domain::centre::acd::QueueView;
use yunling_store::centre::reports::{self, OwnTotals};

use super::{centre, get_state};
use crate::auth::ReadCalls;
use crate::{App, AppError, Granted};

#[derive(Debug)]
pub struct QueueStatus {
    pub queues: Vec<QueueView>,
    pub waiting: usize,
    pub longest_wait_ms: i64,
}

impl QueueStatus {
    /// Selects the agent's queues from those of the account.
    pub fn new(agent: &Agent, all: &[QueueView]) -> Self {
        let own = all.iter().filter(|view| agent.queues.contains_key(&view.queue.name));
        Self {
            waiting: own.clone().map(|view| view.waiting).sum(),
            longest_wait_ms: own.clone().map(|view| view.longest_wait_ms).max().unwrap_or(0),
            queues: own.cloned().collect(),
        }
    }
}

/// Returns an agent's queue status and today's totals through the REST API.
pub async fn get(
    app: &App,
    principal: &Granted<ReadCalls>,
    number: &str,
) -> Result<(QueueStatus, OwnTotals), AppError> {
    let (view, account) = (get_state(app, principal, number).await?, principal.account());
    let today = app.clock().now().day_start(app.config().routing_of(account).zone);
    let totals = reports::own_totals(app.store().reader(), account, number, today).await?;
    Ok((QueueStatus::new(&view.agent, &centre(app)?.queues(account)), totals))
}
