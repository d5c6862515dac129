//! Paces a queue campaign: one customer per free agent.

use std::sync::Arc;

use yunling_domain::billing::Balance;
use yunling_domain::centre::acd::QueueView;
use yunling_domain::{Micros, Number};
use yunling_store::billing::balances;
use yunling_store::campaigns::Campaign;
use yunling_store::campaigns::cross_tenant::list_live;
use yunling_store::{ConnectionTrait, StoreError, attempts};

use crate::App;
use crate::billing::funds::{FundsCheck, dearest_agent};
use crate::centre::agents::flow_calls::has_flow;
use crate::config::snapshot::Account;

#[derive(Default)]
pub(super) struct DialCapacity {
    pub(super) calls: usize,
    /// The customers that are being dialled for the queue and have no agent yet.
    pub(super) unconnected: usize,
}

/// Returns how many more customers the campaign may dial now: unlimited if it has no queue, and
/// none while its flow is missing.
pub(super) async fn dial_capacity(
    app: &App,
    connection: &impl ConnectionTrait,
    campaign: &Campaign,
) -> Result<DialCapacity, StoreError> {
    if campaign.rules.flow.as_ref().is_some_and(|flow| !has_flow(app, &campaign.account, flow)) {
        return Ok(DialCapacity::default());
    }
    let Some(queue) = &campaign.rules.queue else {
        return Ok(DialCapacity { calls: usize::MAX, unconnected: 0 });
    };
    let spare_agents = || {
        let centre = app.centre().filter(|centre| centre.accepts_calls(&campaign.account));
        let views: Vec<QueueView> =
            centre.map(|centre| centre.queues(&campaign.account)).unwrap_or_default();
        let view = views.iter().find(|view| view.queue.name == *queue && view.is_open);
        view.map_or(0, |view| view.free.saturating_sub(view.waiting))
    };
    if spare_agents() == 0 {
        return Ok(DialCapacity::default());
    }
    let mut same_queue_campaigns = list_live(connection, Some(&campaign.account)).await?;
    same_queue_campaigns.retain(|other| other.rules.queue == campaign.rules.queue);
    let mut unconnected = attempts::unconnected_requests(connection, &campaign.account).await?;
    unconnected.retain(|request| same_queue_campaigns.iter().any(|other| other.id == *request));
    // Agents are read last: a customer connected meanwhile is counted twice, never missed.
    Ok(DialCapacity {
        calls: spare_agents().saturating_sub(unconnected.len()),
        unconnected: unconnected.len(),
    })
}

/// Keeps funds free for agents on outside lines, whose legs are reserved only once a customer has
/// answered.
pub(super) struct AgentBudget {
    account: Arc<Account>,
    agent: Number,
    balance: Balance,
}

impl AgentBudget {
    /// Returns `None` unless the campaign's queue has an agent whose calls are charged.
    pub(super) async fn read(
        app: &App,
        connection: &impl ConnectionTrait,
        campaign: &Campaign,
        now: Micros,
    ) -> Result<Option<Self>, StoreError> {
        if let Some(queue) = &campaign.rules.queue
            && let Some(account) = app.config().account(&campaign.account)
            && let Some((billing, centre)) = account.billing.as_ref().zip(app.centre())
            && let Some(agent) = dearest_agent(account, &centre.agents(&account.id), queue, now)
        {
            let balance = balances::get(connection, &billing.payer).await?;
            return Ok(Some(Self { account: Arc::clone(account), agent, balance }));
        }
        Ok(None)
    }

    /// Whether a customer may be queued behind `ahead` others. The first always may, so that the
    /// dispatcher can pause the campaign.
    pub(super) fn allows(&self, to: &Number, ahead: usize, now: Micros) -> bool {
        ahead == 0
            || FundsCheck::new(&self.account, [to, &self.agent], now).is_none_or(|funds| {
                let promised = funds.needed().times(ahead.try_into().unwrap_or(i64::MAX));
                funds.shortfall(&self.balance, promised).is_none()
            })
    }
}
