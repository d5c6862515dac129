//! Moves an account's contact centre between the nodes of a cluster.
//!
//! A draining home names its successor, which takes all new calls at once. The old home keeps the
//! agents until its own callers are served, then releases each agent who is idle. Until then the
//! successor's ACD counts that agent as busy, as it does one who is in a call on a dead node.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use yunling_domain::centre::Name;
use yunling_domain::centre::acd::{Activity, AgentView, Request};
use yunling_domain::{AccountId, ConversationId, Micros};
use yunling_store::StoreError;
use yunling_store::centre::agents::in_calls_elsewhere;

use super::{AccountState, Hub};
use crate::calls::context::CallContext;
use crate::cluster::{Cluster, Home};

const LOOK: Duration = Duration::from_millis(200);
/// Calls that were accepted just before the handover have registered by then.
const SETTLE: Duration = Duration::from_millis(500);
/// A phone that answered a dead node's call holds it for 32 s, waiting for the ACK (RFC 3261
/// §13.3.1.4). Counted from the takeover of the home, 6 s after the node died.
const STRANDED: Duration = Duration::from_secs(32);
const STORE_TIMEOUT: Duration = Duration::from_secs(2);
/// The start of the ID of the call that stands for one on another node.
const ELSEWHERE: &str = "elsewhere:";

type Agents = BTreeSet<String>;

/// What this node has of one account. Unused without a cluster.
#[derive(Default)]
pub(super) struct Tenure {
    is_home: bool,
    /// At the home: agents whom a former home still serves.
    foreign: Agents,
    /// At a former home: agents whom it still serves.
    kept: Agents,
    left_at: Option<Instant>,
    /// At the home: agents who were in calls on a dead node, and since when that is known.
    stranded: Option<(Agents, Instant)>,
    /// Agents who are offered no call here.
    blocked: Agents,
}

impl AccountState {
    /// Occupies exactly these agents with a call that is not here.
    fn block(&mut self, agents: Agents, now: Micros) {
        let call = |agent: &str| ConversationId::new(format!("{ELSEWHERE}{agent}"));
        for agent in agents.difference(&self.tenure.blocked) {
            let number = Name::from(agent.as_str());
            self.acd.request(&call(agent), Request::Occupy(Arc::clone(&number)), now);
            self.acd.request(&call(agent), Request::Listening(number), now);
        }
        for agent in self.tenure.blocked.difference(&agents) {
            self.acd.request(&call(agent), Request::Ended, now);
        }
        self.tenure.blocked = agents;
    }

    fn all_agents(&self) -> Agents {
        self.routing.agents.keys().map(ToString::to_string).collect()
    }

    fn leave(&mut self, now: Micros) {
        self.tenure.kept = &self.all_agents() - &std::mem::take(&mut self.tenure.foreign);
        (self.tenure.is_home, self.tenure.left_at) = (false, Some(Instant::now()));
        // They are stored, and the new home loads them.
        self.withdraw_outbound(now, |_| true);
    }

    fn disconnect(&mut self, agent: &str) {
        if let Some(stream) = self.streams.get_mut(agent) {
            stream.disconnect_pages();
        }
    }
}

/// An agent's state, without the call that stands for one on another node.
pub(super) fn shown(mut view: AgentView) -> AgentView {
    view.conversation.take_if(|id| id.as_str().starts_with(ELSEWHERE));
    view
}

impl Hub {
    /// Whether an agent's state is this node's to publish and store.
    pub(super) fn serves(&self, state: &AccountState, agent: &str) -> bool {
        let Tenure { is_home, foreign, kept, .. } = &state.tenure;
        self.cluster().is_none() || (*is_home && !foreign.contains(agent)) || kept.contains(agent)
    }

    pub(crate) fn serves_agent(&self, account: &AccountId, agent: &str) -> bool {
        self.is_enabled() && self.serves(&self.state(account).lock(), agent)
    }

    /// Whether this node takes an account's new queue calls.
    pub(crate) fn is_home(&self, account: &AccountId) -> bool {
        self.is_enabled() && (self.cluster().is_none() || self.state(account).lock().tenure.is_home)
    }

    /// The other node that takes an account's new queue calls.
    pub(crate) fn home_elsewhere(&self, account: &AccountId) -> Option<String> {
        let cluster = self.cluster()?;
        cluster.holder(account, None).filter(|node| !cluster.is_own(node))
    }

    pub(super) async fn adopt_now(&self, account: &AccountId) -> Result<(), StoreError> {
        let is_complete = |tenure: &Tenure| tenure.is_home && tenure.foreign.is_empty();
        let Some(cluster) = self.cluster() else { return Ok(()) };
        if is_complete(&self.state(account).lock().tenure) {
            return Ok(());
        }
        match self.ready().await {
            Ok(context) => self.follow_home(&context, cluster, account).await,
            Err(_) => Ok(()),
        }
    }

    /// Follows the cluster's assignments. Ends at once without a cluster.
    pub(super) async fn watch_homes(&self, context: &CallContext) {
        let mut changes = self.app.directory_moves();
        while self.cluster().is_some() {
            let _ = tokio::time::timeout(LOOK, changes.changed()).await;
            self.follow_homes(context).await;
        }
    }

    pub(crate) async fn follow_homes(&self, context: &CallContext) {
        let Some(cluster) = self.cluster().filter(|_| self.started.is_cancelled()) else { return };
        let mut accounts: BTreeSet<AccountId> = self.accounts.lock().keys().cloned().collect();
        accounts.retain(|account| {
            let state = self.state(account);
            let tenure = &state.lock().tenure;
            tenure.is_home || tenure.left_at.is_some()
        });
        accounts.extend(self.centres().iter().map(|account| account.id.clone()));
        for account in accounts {
            if cluster.is_cut_off() {
                self.disconnect_idle_agents(&account);
            } else if let Err(error) = self.follow_home(context, cluster, &account).await {
                tracing::warn!(%error, %account, "failed to move a contact centre");
            }
        }
    }

    /// The other nodes are about to take the account over.
    fn disconnect_idle_agents(&self, account: &AccountId) {
        self.with(account, |state, _| {
            for view in state.acd.agents().into_iter().filter(|view| view.conversation.is_none()) {
                state.disconnect(&view.agent.number);
            }
        });
    }

    pub(super) async fn follow_home(
        &self,
        context: &CallContext,
        cluster: &Cluster,
        account: &AccountId,
    ) -> Result<(), StoreError> {
        let _one_at_a_time = self.moving.lock().await;
        if cluster.home(account).is_none() && cluster.candidate(account).is_some() {
            cluster.assign(account).await?;
        }
        let home = cluster.home(account).unwrap_or_default();
        if !cluster.is_own(&home.node) {
            return self.release_agents(context, cluster, account, &home).await;
        }
        self.take_agents(context, cluster, account, &home).await?;
        if let Some(successor) = cluster.candidate(account).filter(|_| cluster.is_draining()) {
            let served = self.with(account, |state, _| &state.all_agents() - &state.tenure.foreign);
            cluster.hand_over(account, &successor, served).await?;
            self.with(account, AccountState::leave);
            tracing::info!(%account, node = successor, "handed a contact centre over");
        }
        Ok(())
    }

    /// At the home: loads the account, and then each agent whom another node has let go.
    async fn take_agents(
        &self,
        context: &CallContext,
        cluster: &Cluster,
        account: &AccountId,
        home: &Home,
    ) -> Result<(), StoreError> {
        let (is_new, missing, is_complete) = {
            let state = self.state(account);
            let Tenure { is_home, foreign, kept, blocked, .. } = &state.lock().tenure;
            (!is_home, if *is_home { foreign.clone() } else { kept.clone() }, blocked.is_empty())
        };
        if !is_new && is_complete {
            return Ok(());
        }
        let others = home.kept.iter().filter(|(process, _)| **process != cluster.process);
        let foreign: Agents = others.flat_map(|(_, agents)| agents.clone()).collect();
        let in_calls = in_calls_elsewhere(self.app.store().reader(), account, context.node).await?;
        let released = &missing - &foreign;
        // A new home loads every agent, except for those whom it kept from an earlier tenure.
        let is_loaded =
            |agent: &str| if is_new { !missing.contains(agent) } else { released.contains(agent) };
        if is_new || !released.is_empty() {
            if is_new && self.context().is_some() {
                // No call is offered until the agents' states are loaded.
                self.with(account, |state, now| state.block(&state.all_agents() - &missing, now));
            }
            self.load(context, account, is_loaded).await?;
        }
        if home.kept.contains_key(&cluster.process) {
            cluster.keep_only(account, &Agents::new()).await?;
        }
        self.with(account, |state, now| {
            for agent in state.all_agents().iter().filter(|agent| is_loaded(agent)) {
                // Its pages get the usual time to reconnect.
                let stream = state.streams.get(agent.as_str());
                let is_attached = stream.is_some_and(|stream| stream.is_attached());
                state.acd.set_page_attached(agent, true, now);
                state.acd.set_page_attached(agent, is_attached, now);
            }
            let in_calls: Agents = in_calls.into_iter().collect();
            let stranded = match state.tenure.stranded.take() {
                _ if is_new => Some((&in_calls - &foreign, Instant::now())),
                stranded => stranded.filter(|(_, since)| since.elapsed() < STRANDED),
            };
            let mut busy = &foreign | &in_calls;
            busy.extend(stranded.iter().flat_map(|(agents, _)| agents.clone()));
            state.block(busy, now);
            let blocked = std::mem::take(&mut state.tenure.blocked);
            state.tenure =
                Tenure { is_home: true, foreign, stranded, blocked, ..Tenure::default() };
        });
        Ok(())
    }

    /// At a former home: lets go of the agents whom its remaining calls do not need.
    async fn release_agents(
        &self,
        context: &CallContext,
        cluster: &Cluster,
        account: &AccountId,
        home: &Home,
    ) -> Result<(), StoreError> {
        let listed = home.kept.get(&cluster.process);
        let is_involved = |tenure: &Tenure| tenure.is_home || !tenure.kept.is_empty();
        if listed.is_none() && !is_involved(&self.state(account).lock().tenure) {
            return Ok(());
        }
        let unanswered = context.conversations.unbridged(account);
        let is_last = context.running.is_closed() && context.running.is_empty();
        let kept = self.with(account, |state, now| {
            if state.tenure.is_home {
                tracing::warn!(%account, node = home.node, "another node has taken over a contact centre");
                state.leave(now);
            }
            let is_settled = state.tenure.left_at.is_some_and(|at| at.elapsed() >= SETTLE);
            let has_callers =
                unanswered > 0 || state.acd.queues(now).iter().any(|queue| queue.waiting > 0);
            // Without a listing, the new home already counts on every idle agent.
            if is_last || listed.is_none() || (is_settled && !has_callers) {
                let is_busy = |view: AgentView| {
                    let view = shown(view);
                    view.conversation.is_some() || view.activity == Activity::WrapUp
                };
                let acd = &state.acd;
                state.tenure.kept.retain(|agent| !is_last && acd.agent(agent).is_some_and(is_busy));
                state.block(&state.all_agents() - &state.tenure.kept, now);
            }
            state.tenure.kept.clone()
        });
        if listed.is_some_and(|listed| *listed != kept || kept.is_empty()) {
            self.journal.flush(STORE_TIMEOUT).await;
            cluster.keep_only(account, &kept).await?;
        }
        self.with(account, |state, _| {
            (&state.all_agents() - &kept).iter().for_each(|agent| state.disconnect(agent));
        });
        Ok(())
    }
}
