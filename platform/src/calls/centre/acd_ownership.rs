//! Moves an account's contact centre between the nodes of a cluster.
//!
//! One node owns each account's ACD. A draining owner names its successor, which
//! takes all new calls at once. The old owner retains the agents until its own callers are served,
//! then releases each idle agent. Until then the successor's ACD treats that agent as busy, like an
//! agent in a call on a dead node.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use yunling_domain::centre::Name;
use yunling_domain::centre::acd::{AcdRequest, Activity, AgentView};
use yunling_domain::{AccountId, ConversationId, Micros};
use yunling_store::StoreError;
use yunling_store::centre::agents::in_calls_elsewhere;

use super::{AccountState, ContactCentres};
use crate::calls::context::CallContext;
use crate::cluster::{AcdOwner, Cluster};

const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// The time for calls accepted just before the handover to register.
const HANDOVER_SETTLE_TIME: Duration = Duration::from_millis(500);
/// A phone that answered a dead node's call holds it for 32 s, waiting for the ACK (RFC 3261
/// §13.3.1.4). Counted from the takeover of the ACD, 6 s after the node died.
const STRANDED_TIMEOUT: Duration = Duration::from_secs(32);
const STORE_TIMEOUT: Duration = Duration::from_secs(2);
/// The ID prefix of placeholder calls, which represent calls on other nodes.
const PLACEHOLDER_CALL_PREFIX: &str = "elsewhere:";

type Agents = BTreeSet<String>;

/// This node's ownership of one account's ACD. Unused without a cluster.
#[derive(Default)]
pub(super) struct AcdOwnership {
    owns_acd: bool,
    /// On the owner: agents that a former owner still serves.
    remote: Agents,
    /// On a former owner: agents that it still serves.
    retained: Agents,
    left_at: Option<Instant>,
    /// On the owner: agents that were in calls on a dead node, and when that was detected.
    stranded: Option<(Agents, Instant)>,
    /// Agents that are offered no calls on this node.
    blocked: Agents,
}

impl AccountState {
    /// Occupies exactly these agents with placeholder calls.
    fn set_blocked(&mut self, agents: Agents, now: Micros) {
        let call = |agent: &str| ConversationId::new(format!("{PLACEHOLDER_CALL_PREFIX}{agent}"));
        for agent in agents.difference(&self.ownership.blocked) {
            let number = Name::from(agent.as_str());
            self.acd.request(&call(agent), AcdRequest::Occupy(Arc::clone(&number)), now);
            self.acd.request(&call(agent), AcdRequest::Listening(number), now);
        }
        for agent in self.ownership.blocked.difference(&agents) {
            self.acd.request(&call(agent), AcdRequest::Ended, now);
        }
        self.ownership.blocked = agents;
    }

    fn all_agents(&self) -> Agents {
        self.routing.agents.keys().map(ToString::to_string).collect()
    }

    fn give_up_acd(&mut self, now: Micros) {
        self.ownership.retained = &self.all_agents() - &std::mem::take(&mut self.ownership.remote);
        (self.ownership.owns_acd, self.ownership.left_at) = (false, Some(Instant::now()));
        // Outbound calls are stored, and the new owner loads them.
        self.withdraw_outbound(now, |_| true);
    }

    fn disconnect(&mut self, agent: &str) {
        if let Some(stream) = self.streams.get_mut(agent) {
            stream.disconnect_pages();
        }
    }
}

/// Hides a placeholder call from an agent's state.
pub(super) fn without_placeholder_call(mut view: AgentView) -> AgentView {
    view.conversation.take_if(|id| id.as_str().starts_with(PLACEHOLDER_CALL_PREFIX));
    view
}

impl ContactCentres {
    /// Whether this node publishes and stores the agent's state.
    pub(super) fn serves(&self, state: &AccountState, agent: &str) -> bool {
        let AcdOwnership { owns_acd, remote, retained, .. } = &state.ownership;
        self.cluster().is_none()
            || (*owns_acd && !remote.contains(agent))
            || retained.contains(agent)
    }

    pub(crate) fn serves_agent(&self, account: &AccountId, agent: &str) -> bool {
        self.is_enabled() && self.serves(&self.state(account).lock(), agent)
    }

    /// Whether this node takes an account's new queue calls.
    pub(crate) fn owns_acd(&self, account: &AccountId) -> bool {
        self.is_enabled()
            && (self.cluster().is_none() || self.state(account).lock().ownership.owns_acd)
    }

    /// Returns the account's ACD owner, if it is another node.
    pub(crate) fn remote_acd_owner(&self, account: &AccountId) -> Option<String> {
        let cluster = self.cluster()?;
        cluster.serving_node(account, None).filter(|node| !cluster.is_own(node))
    }

    pub(super) async fn adopt_now(&self, account: &AccountId) -> Result<(), StoreError> {
        let is_complete =
            |ownership: &AcdOwnership| ownership.owns_acd && ownership.remote.is_empty();
        let Some(cluster) = self.cluster() else { return Ok(()) };
        if is_complete(&self.state(account).lock().ownership) {
            return Ok(());
        }
        match self.ready().await {
            Ok(context) => self.sync_acd_owner(&context, cluster, account).await,
            Err(_) => Ok(()),
        }
    }

    /// Follows the cluster's owner assignments. Returns immediately without a cluster.
    pub(super) async fn watch_acd_owners(&self, context: &CallContext) {
        let mut changes = self.app.watch_config();
        while self.cluster().is_some() {
            let _ = tokio::time::timeout(POLL_INTERVAL, changes.changed()).await;
            self.sync_acd_owners(context).await;
        }
    }

    pub(crate) async fn sync_acd_owners(&self, context: &CallContext) {
        let Some(cluster) = self.cluster().filter(|_| self.started.is_cancelled()) else { return };
        let mut accounts: BTreeSet<AccountId> = self.accounts.lock().keys().cloned().collect();
        accounts.retain(|account| {
            let state = self.state(account);
            let ownership = &state.lock().ownership;
            ownership.owns_acd || ownership.left_at.is_some()
        });
        accounts.extend(self.centre_accounts().iter().map(|account| account.id.clone()));
        for account in accounts {
            if cluster.is_isolated() {
                self.disconnect_idle_agents(&account);
            } else if let Err(error) = self.sync_acd_owner(context, cluster, &account).await {
                tracing::warn!(%error, %account, "failed to move a contact centre");
            }
        }
    }

    /// Disconnects idle agents' pages, because another node is about to take over the account.
    fn disconnect_idle_agents(&self, account: &AccountId) {
        self.with_state(account, |state, _| {
            for view in state.acd.agents().into_iter().filter(|view| view.conversation.is_none()) {
                state.disconnect(&view.agent.number);
            }
        });
    }

    pub(super) async fn sync_acd_owner(
        &self,
        context: &CallContext,
        cluster: &Cluster,
        account: &AccountId,
    ) -> Result<(), StoreError> {
        let _guard = self.handover_lock.lock().await;
        if cluster.acd_owner(account).is_none() && cluster.acd_owner_candidate(account).is_some() {
            cluster.assign_acd_owner(account).await?;
        }
        let owner = cluster.acd_owner(account).unwrap_or_default();
        if !cluster.is_own(&owner.node) {
            return self.release_agents(context, cluster, account, &owner).await;
        }
        self.take_agents(context, cluster, account, &owner).await?;
        if let Some(successor) =
            cluster.acd_owner_candidate(account).filter(|_| cluster.is_draining())
        {
            let served =
                self.with_state(account, |state, _| &state.all_agents() - &state.ownership.remote);
            cluster.hand_over(account, &successor, served).await?;
            self.with_state(account, AccountState::give_up_acd);
            tracing::info!(%account, node = successor, "handed a contact centre over");
        }
        Ok(())
    }

    /// On the owner: loads the account, and then each agent that another node has released.
    async fn take_agents(
        &self,
        context: &CallContext,
        cluster: &Cluster,
        account: &AccountId,
        owner: &AcdOwner,
    ) -> Result<(), StoreError> {
        let (is_new, missing, none_blocked) = {
            let state = self.state(account);
            let AcdOwnership { owns_acd, remote, retained, blocked, .. } = &state.lock().ownership;
            (
                !owns_acd,
                if *owns_acd { remote.clone() } else { retained.clone() },
                blocked.is_empty(),
            )
        };
        if !is_new && none_blocked {
            return Ok(());
        }
        let others =
            owner.retained_agents.iter().filter(|(process, _)| **process != cluster.process);
        let remote: Agents = others.flat_map(|(_, agents)| agents.clone()).collect();
        let in_calls = in_calls_elsewhere(self.app.store().reader(), account, context.node).await?;
        let released = &missing - &remote;
        // A new owner loads every agent except those that it retained from an earlier period as
        // owner.
        let is_loaded =
            |agent: &str| if is_new { !missing.contains(agent) } else { released.contains(agent) };
        if is_new || !released.is_empty() {
            if is_new && self.context().is_some() {
                // No call is offered until the agents' states are loaded.
                self.with_state(account, |state, now| {
                    state.set_blocked(&state.all_agents() - &missing, now)
                });
            }
            self.load(context, account, is_loaded).await?;
        }
        if owner.retained_agents.contains_key(&cluster.process) {
            cluster.retain_agents(account, &Agents::new()).await?;
        }
        self.with_state(account, |state, now| {
            for agent in state.all_agents().iter().filter(|agent| is_loaded(agent)) {
                // Give the agent's pages the usual time to reconnect.
                let stream = state.streams.get(agent.as_str());
                let is_attached = stream.is_some_and(|stream| stream.is_attached());
                state.acd.set_page_attached(agent, true, now);
                state.acd.set_page_attached(agent, is_attached, now);
            }
            let in_calls: Agents = in_calls.into_iter().collect();
            let stranded = match state.ownership.stranded.take() {
                _ if is_new => Some((&in_calls - &remote, Instant::now())),
                stranded => stranded.filter(|(_, since)| since.elapsed() < STRANDED_TIMEOUT),
            };
            let mut busy = &remote | &in_calls;
            busy.extend(stranded.iter().flat_map(|(agents, _)| agents.clone()));
            state.set_blocked(busy, now);
            let blocked = std::mem::take(&mut state.ownership.blocked);
            state.ownership = AcdOwnership {
                owns_acd: true,
                remote,
                stranded,
                blocked,
                ..AcdOwnership::default()
            };
        });
        Ok(())
    }

    /// On a former owner: releases the agents that its remaining calls do not need.
    async fn release_agents(
        &self,
        context: &CallContext,
        cluster: &Cluster,
        account: &AccountId,
        owner: &AcdOwner,
    ) -> Result<(), StoreError> {
        let recorded_agents = owner.retained_agents.get(&cluster.process);
        let is_involved =
            |ownership: &AcdOwnership| ownership.owns_acd || !ownership.retained.is_empty();
        if recorded_agents.is_none() && !is_involved(&self.state(account).lock().ownership) {
            return Ok(());
        }
        let unanswered = context.conversations.unbridged_count(account);
        let is_drained = context.running.is_closed() && context.running.is_empty();
        let retained = self.with_state(account, |state, now| {
            if state.ownership.owns_acd {
                tracing::warn!(%account, node = owner.node, "another node has taken over a contact centre");
                state.give_up_acd(now);
            }
            let is_settled = state.ownership.left_at.is_some_and(|at| at.elapsed() >= HANDOVER_SETTLE_TIME);
            let has_callers =
                unanswered > 0 || state.acd.queues(now).iter().any(|queue| queue.waiting > 0);
            // If this node is not listed, the new owner already treats every idle agent as
            // available.
            if is_drained || recorded_agents.is_none() || (is_settled && !has_callers) {
                let is_busy = |view: AgentView| {
                    let view = without_placeholder_call(view);
                    view.conversation.is_some() || view.activity == Activity::WrapUp
                };
                let acd = &state.acd;
                state.ownership.retained.retain(|agent| !is_drained && acd.agent(agent).is_some_and(is_busy));
                state.set_blocked(&state.all_agents() - &state.ownership.retained, now);
            }
            state.ownership.retained.clone()
        });
        if recorded_agents
            .is_some_and(|recorded_agents| *recorded_agents != retained || retained.is_empty())
        {
            self.journal.flush(STORE_TIMEOUT).await;
            cluster.retain_agents(account, &retained).await?;
        }
        self.with_state(account, |state, _| {
            (&state.all_agents() - &retained).iter().for_each(|agent| state.disconnect(agent));
        });
        Ok(())
    }
}
