//! A former owner's side: keeps or borrows the agents that its remaining calls need, and releases
//! the rest.

use std::time::{Duration, Instant};

use yunling_domain::centre::acd::Activity;
use yunling_domain::{AccountId, Micros};
use yunling_store::StoreError;

use super::{AccountState, Agents, ContactCentres, STORE_TIMEOUT};
use crate::calls::context::CallContext;
use crate::cluster::Cluster;

/// The time for calls accepted just before the handover to register.
const HANDOVER_SETTLE_TIME: Duration = Duration::from_millis(500);
/// How long a borrowed agent's page may take to follow them here before they are offered a call.
const PAGE_TIMEOUT: Duration = Duration::from_secs(3);

impl AccountState {
    /// Returns the members of the queues in which callers wait on this node.
    pub(super) fn agents_for_waiting_callers(&self, now: Micros) -> Agents {
        let mut queues = self.acd.queues(now);
        queues.retain(|view| view.waiting > 0);
        let members =
            self.routing.agents.values().filter(|agent| {
                queues.iter().any(|view| agent.queues.contains_key(&view.queue.name))
            });
        members.map(|agent| agent.number.to_string()).collect()
    }

    /// Offers calls only to retained agents, and to borrowed ones only once their pages can get the
    /// events.
    fn restrict_to_retained(&mut self, now: Micros) {
        let streams = &self.streams;
        self.ownership.awaited_pages.retain(|agent, since| {
            since.elapsed() < PAGE_TIMEOUT
                && !streams.get(agent.as_str()).is_some_and(|stream| stream.has_pages())
        });
        self.set_withheld(self.ownership.awaited_pages.keys().cloned().collect());
        self.set_blocked(&self.all_agents() - &self.ownership.retained, now);
    }

    fn disconnect_released(&mut self) {
        (&self.all_agents() - &self.ownership.retained)
            .iter()
            .for_each(|agent| self.disconnect(agent));
    }
}

impl ContactCentres {
    /// Gives up the accounts and agents that moved while this node's lease had lapsed. Needs no
    /// database.
    pub(crate) fn give_up_moved(&self, context: &CallContext, cluster: &Cluster) {
        for account in self.account_ids() {
            if self.is_involved(&account) && self.shrink(context, cluster, &account).is_some() {
                self.with_state(&account, |state, _| state.disconnect_released());
            }
        }
    }

    /// Stops serving the agents that this node has lost or does not need. Returns the rest, or
    /// `None` if this node is the owner.
    fn shrink(
        &self,
        context: &CallContext,
        cluster: &Cluster,
        account: &AccountId,
    ) -> Option<Agents> {
        let unanswered = context.conversations.unbridged_count(account);
        let is_drained = context.running.is_closed() && context.running.is_empty();
        let can_dial = cluster.fencing.lock().holds_lease(Instant::now());
        self.with_state(account, |state, now| {
            let (node, recorded) = cluster.retained_from(account)?;
            if state.ownership.owns_acd {
                tracing::warn!(%account, node, "another node has taken over a contact centre");
                state.give_up_acd(now);
            }
            let wanted = state.agents_for_waiting_callers(now);
            let expects_callers = cluster.is_draining()
                && (unanswered > 0
                    || state
                        .ownership
                        .left_at
                        .is_some_and(|at| at.elapsed() < HANDOVER_SETTLE_TIME));
            let mut retained = &state.ownership.retained & &recorded;
            retained.retain(|agent| {
                let is_needed = if can_dial {
                    expects_callers || wanted.contains(agent)
                } else {
                    // The owner would miss a pause or sign-out that cannot be stored.
                    state.acd.agent(agent).is_some_and(|view| view.activity != Activity::Ready)
                };
                !is_drained && (is_needed || state.is_busy(agent))
            });
            state.ownership.retained.clone_from(&retained);
            state.restrict_to_retained(now);
            Some(retained)
        })
    }

    /// Loads the agents that the owner has lent to this node, and releases those that it no longer
    /// needs.
    pub(super) async fn exchange_agents(
        &self,
        context: &CallContext,
        cluster: &Cluster,
        account: &AccountId,
    ) -> Result<(), StoreError> {
        let Some((_, recorded)) = cluster.retained_from(account) else { return Ok(()) };
        if recorded.is_empty() && !self.is_involved(account) {
            return Ok(());
        }
        if cluster.is_settled() {
            self.load_borrowed(context, account, &recorded).await?;
        }
        let Some(retained) = self.shrink(context, cluster, account) else { return Ok(()) };
        if retained != recorded {
            self.journal.flush(STORE_TIMEOUT).await;
            cluster.retain_agents(account, &retained).await?;
        }
        self.with_state(account, |state, _| state.disconnect_released());
        Ok(())
    }

    async fn load_borrowed(
        &self,
        context: &CallContext,
        account: &AccountId,
        recorded: &Agents,
    ) -> Result<(), StoreError> {
        let borrowed = self.with_state(account, |state, _| {
            (!state.ownership.owns_acd).then(|| recorded - &state.ownership.retained)
        });
        let Some(borrowed) = borrowed.filter(|agents| !agents.is_empty()) else { return Ok(()) };
        // Loading also queues the owner's outbound calls, which must not be dialled here.
        self.with_state(account, |state, _| state.set_withheld(state.all_agents()));
        let loaded = self.load(context, account, |agent| borrowed.contains(agent)).await;
        self.with_state(account, |state, now| {
            state.withdraw_outbound(now, |_| true);
            for agent in borrowed.into_iter().filter(|_| loaded.is_ok()) {
                state.expect_page(&agent, now);
                state.ownership.awaited_pages.insert(agent.clone(), Instant::now());
                state.ownership.retained.insert(agent);
            }
        });
        loaded
    }
}
