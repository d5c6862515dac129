//! Moves an account's contact centre between the nodes of a cluster.
//!
//! One node owns each account's ACD. A draining owner names its successor, which
//! takes all new calls at once. The old owner retains the agents until its own callers are served,
//! then releases each idle agent. Until then the successor's ACD treats that agent as busy.
//!
//! An owner that loses the database retains only its busy agents, because it cannot dial. When it
//! returns, it borrows agents for the callers who still wait there.

mod former_owner;
mod owner;
mod reports;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use yunling_domain::centre::Name;
use yunling_domain::centre::acd::{AcdRequest, Activity, AgentView};
use yunling_domain::{AccountId, ConversationId, Micros};
use yunling_store::StoreError;

use super::{AccountState, ContactCentres, has_contact_centre};
use crate::calls::context::CallContext;
use crate::cluster::Cluster;

const POLL_INTERVAL: Duration = Duration::from_millis(200);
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
    /// On a former owner: borrowed agents whose pages have not connected, and since when.
    awaited_pages: BTreeMap<String, Instant>,
    /// On the owner: agents whose SIP phones a dead node left ringing, and when that was detected.
    stranded: BTreeMap<String, Instant>,
    /// Agents on their way to or from this node. They keep their state, but queues skip them.
    withheld: Agents,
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

    fn set_withheld(&mut self, agents: Agents) {
        self.acd.withhold(|agent| agents.contains(agent));
        self.ownership.withheld = agents;
    }

    /// Whether an agent has a call or its wrap-up on this node.
    fn is_busy(&self, agent: &str) -> bool {
        let view = self.acd.agent(agent).map(without_placeholder_call);
        view.is_some_and(|view| view.conversation.is_some() || view.activity == Activity::WrapUp)
    }

    /// Gives the pages of an agent who has moved here the usual time to reconnect.
    fn expect_page(&mut self, agent: &str, now: Micros) {
        let is_attached = self.streams.get(agent).is_some_and(|stream| stream.is_attached());
        self.acd.set_page_attached(agent, true, now);
        self.acd.set_page_attached(agent, is_attached, now);
    }

    fn all_agents(&self) -> Agents {
        self.routing.agents.keys().map(ToString::to_string).collect()
    }

    fn give_up_acd(&mut self, now: Micros) {
        if !self.ownership.owns_acd {
            return;
        }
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
    /// Whether another node may have taken this node's accounts and calls.
    pub(super) fn is_in_doubt(&self) -> bool {
        self.cluster().is_some_and(|cluster| cluster.is_in_doubt())
    }

    /// Whether this node knows which agents it serves.
    pub(super) fn may_offer(&self) -> bool {
        self.cluster().is_none_or(|cluster| cluster.is_settled())
    }

    /// Whether this node should take an account's interrupted conversations.
    pub(crate) fn rescues(&self, account: &AccountId) -> bool {
        let Some(cluster) = self.cluster() else { return true };
        let has_centre =
            self.app.config().account(account).is_some_and(|account| has_contact_centre(account));
        match cluster.serving_node(account, None).filter(|_| has_centre) {
            // Flows run only on nodes with `calls.contact_centre`.
            None if !has_centre && self.is_enabled() => true,
            Some(home) => cluster.is_own(&home),
            None => cluster.acd_owner_candidate(account).is_none(),
        }
    }

    /// Whether this node publishes and stores the agent's state.
    pub(super) fn serves(&self, state: &AccountState, agent: &str) -> bool {
        let AcdOwnership { owns_acd, remote, retained, .. } = &state.ownership;
        self.cluster().is_none()
            || (*owns_acd && !remote.contains(agent))
            || retained.contains(agent)
    }

    pub(crate) fn serves_agent(&self, account: &AccountId, agent: &str) -> bool {
        self.is_enabled() && !self.is_in_doubt() && self.serves(&self.state(account).lock(), agent)
    }

    /// Whether this node takes an account's new queue calls.
    pub(crate) fn owns_acd(&self, account: &AccountId) -> bool {
        self.is_enabled()
            && !self.is_in_doubt()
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
        let Ok(context) = self.ready().await else { return Ok(()) };
        let synced = self.sync_acd_owner(&context, cluster, account).await;
        // Agents who are already here keep their controls without the database.
        synced.or_else(|error| if self.is_involved(account) { Ok(()) } else { Err(error) })
    }

    /// Whether this node owns the account or serves any of its agents.
    fn is_involved(&self, account: &AccountId) -> bool {
        let state = self.state(account);
        let ownership = &state.lock().ownership;
        ownership.owns_acd || !ownership.retained.is_empty()
    }

    /// Follows the cluster's owner assignments. Returns immediately without a cluster.
    pub(super) async fn watch_acd_owners(&self, context: &Arc<CallContext>) {
        let Some(cluster) = self.cluster() else { return };
        tokio::join!(self.sync_with_database(context), self.sync_with_nodes(context, cluster));
    }

    async fn sync_with_database(&self, context: &Arc<CallContext>) {
        let mut changes = self.app.watch_config();
        loop {
            let _ = tokio::time::timeout(POLL_INTERVAL, changes.changed()).await;
            self.sync_acd_owners(context).await;
        }
    }

    /// Never waits for the database.
    async fn sync_with_nodes(&self, context: &CallContext, cluster: &Cluster) {
        loop {
            tokio::time::sleep(POLL_INTERVAL).await;
            if cluster.is_in_doubt() {
                self.account_ids().iter().for_each(|account| self.disconnect_all(account));
            } else if cluster.is_offline() {
                self.give_up_moved(context, cluster);
            }
            self.publish_reports(cluster);
        }
    }

    pub(crate) async fn sync_acd_owners(&self, context: &Arc<CallContext>) {
        let Some(cluster) = self.cluster().filter(|_| self.started.is_cancelled()) else { return };
        let mut accounts: BTreeSet<AccountId> = self.accounts.lock().keys().cloned().collect();
        accounts.retain(|account| {
            let state = self.state(account);
            let ownership = &state.lock().ownership;
            ownership.owns_acd || ownership.left_at.is_some()
        });
        accounts.extend(self.centre_accounts().iter().map(|account| account.id.clone()));
        for account in accounts {
            if let Err(error) = self.sync_acd_owner(context, cluster, &account).await
                && !cluster.is_offline()
            {
                tracing::warn!(%error, %account, "failed to move a contact centre");
            }
        }
    }

    /// Disconnects every page, so that it can reach the node that takes over the account.
    fn disconnect_all(&self, account: &AccountId) {
        self.with_state(account, |state, _| {
            state.streams.values_mut().for_each(|stream| stream.close_sockets());
        });
    }

    pub(super) async fn sync_acd_owner(
        &self,
        context: &Arc<CallContext>,
        cluster: &Cluster,
        account: &AccountId,
    ) -> Result<(), StoreError> {
        cluster.unless_offline(Box::pin(self.follow_assignment(context, cluster, account))).await
    }

    async fn follow_assignment(
        &self,
        context: &Arc<CallContext>,
        cluster: &Cluster,
        account: &AccountId,
    ) -> Result<(), StoreError> {
        let _guard = self.handover_lock.lock().await;
        if cluster.acd_owner(account).is_none() && cluster.acd_owner_candidate(account).is_some() {
            cluster.assign_acd_owner(account).await?;
        }
        let owner = cluster.acd_owner(account).unwrap_or_default();
        if !cluster.is_own(&owner.node) {
            return self.exchange_agents(context, cluster, account).await;
        }
        self.take_agents(context, cluster, account, &owner).await?;
        self.lend_agents(cluster, account).await?;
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
}
