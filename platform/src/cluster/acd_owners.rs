//! Assigns each account's ACD to one node, so that there is one queue order and no agent is offered
//! two calls. The manual calls this owner the account's home node.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use serde::{Deserialize, Serialize};
use yunling_domain::AccountId;
use yunling_store::cluster::cluster_state::{self, SharedDocument};
use yunling_store::{DatabaseTransaction, StoreError};

use super::Cluster;
use super::other_nodes::node_of;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct AcdOwner {
    pub(crate) node: String,
    /// The agents that a former owner still serves while its calls end, by process.
    #[serde(rename = "kept")]
    pub(crate) retained_agents: BTreeMap<String, BTreeSet<String>>,
}

impl SharedDocument for AcdOwner {
    const KIND: &'static str = "centre";
}

impl AcdOwner {
    fn serving_node(&self, agent: Option<&str>) -> &str {
        let mut former = self.retained_agents.iter();
        let former = former.find(|(_, agents)| agent.is_some_and(|agent| agents.contains(agent)));
        former.map_or(self.node.as_str(), |(process, _)| node_of(process))
    }
}

impl Cluster {
    /// Returns an account's ACD owner as of the last refresh, unless that node's lease has lapsed.
    pub(crate) fn acd_owner(&self, account: &AccountId) -> Option<AcdOwner> {
        let mut owner = self.acd_owners.read().get(account.as_str()).cloned()?;
        self.drop_released(account, &mut owner);
        self.can_own_acd(&owner.node).then_some(owner)
    }

    /// Drops the agents of dead processes, and those that a cut-off process reports as released.
    fn drop_released(&self, account: &AccountId, owner: &mut AcdOwner) {
        owner.retained_agents.retain(|process, agents| {
            if let Some((_, reported)) = self.retained_while_cut_off(account, node_of(process)) {
                agents.retain(|agent| reported.contains(agent));
            }
            self.may_be_running(process) && !agents.is_empty()
        });
    }

    /// If a node is cut off, returns its process and the agents that it cannot release.
    fn retained_while_cut_off(
        &self,
        account: &AccountId,
        node: &str,
    ) -> Option<(String, BTreeSet<String>)> {
        let others = self.other_nodes.read();
        let (report, _) = others.get(node).filter(|other| other.is_cut_off())?.heard.as_ref()?;
        let agents = report.centres.get(account).map(|centre| centre.retained.clone());
        Some((report.process.clone(), agents.unwrap_or_default()))
    }

    /// If another node owns the account, returns it and the agents that this process may serve.
    pub(crate) fn retained_from(&self, account: &AccountId) -> Option<(String, BTreeSet<String>)> {
        let owners = self.acd_owners.read();
        let owner = owners.get(account.as_str()).filter(|owner| !self.is_own(&owner.node))?;
        let agents = owner.retained_agents.get(&self.process).cloned();
        Some((owner.node.clone(), agents.unwrap_or_default()))
    }

    /// Returns the node that serves `agent`, or else the account's ACD owner.
    pub(crate) fn serving_node(&self, account: &AccountId, agent: Option<&str>) -> Option<String> {
        Some(self.acd_owner(account)?.serving_node(agent).to_owned())
    }

    /// Whether this node may store an agent's state. A change that waited for the database must not
    /// replace what the agent's new node has stored since.
    pub(crate) async fn may_store_agent(
        &self,
        tx: &DatabaseTransaction,
        account: &AccountId,
        agent: &str,
    ) -> Result<bool, StoreError> {
        let is_served = |node: String| self.is_own(&node);
        if self.is_settled() && self.serving_node(account, Some(agent)).is_some_and(is_served) {
            return Ok(true);
        }
        let mut owner: AcdOwner = cluster_state::read_in(tx, account.as_str()).await?;
        self.drop_released(account, &mut owner);
        Ok(self.is_own(owner.serving_node(Some(agent))))
    }

    fn can_own_acd(&self, node: &str) -> bool {
        if self.is_own(node) {
            return self.info.lock().has_centre;
        }
        self.other_nodes.read().get(node).is_some_and(|other| {
            !other.has_lapsed() && other.info.as_ref().is_none_or(|info| info.has_centre)
        })
    }

    /// The best node for a new owner. Rendezvous hashing spreads accounts evenly.
    pub(crate) fn acd_owner_candidate(&self, account: &AccountId) -> Option<String> {
        let own = self.info.lock().clone();
        let own = (own.has_centre && !own.is_draining).then_some(&self.node);
        let other_nodes = self.other_nodes.read();
        let others = other_nodes
            .iter()
            .filter(|other| other.available_info().is_some_and(|info| info.has_centre));
        let rank = |node: &&String| {
            let mut hasher = DefaultHasher::new();
            (account.as_str(), node).hash(&mut hasher);
            hasher.finish()
        };
        others.map(|other| &other.node).chain(own).max_by_key(rank).cloned()
    }

    /// Refreshes, and gives the account an owner if it has none. An owner that is only cut off from
    /// the database retains its busy agents.
    pub(crate) async fn assign_acd_owner(&self, account: &AccountId) -> Result<(), StoreError> {
        self.refresh().await?;
        let observed_acd_owner =
            self.acd_owners.read().get(account.as_str()).cloned().unwrap_or_default().node;
        let Some(node) =
            self.acd_owner_candidate(account).filter(|_| !self.can_own_acd(&observed_acd_owner))
        else {
            return Ok(());
        };
        let retained = self.retained_while_cut_off(account, &observed_acd_owner);
        self.change_acd_owner(account, |owner| {
            if owner.node == observed_acd_owner {
                owner.retained_agents.extend(retained.clone());
                owner.node.clone_from(&node);
            }
        })
        .await
    }

    /// Moves an ACD from this node to another. This process continues to serve `agents`.
    pub(crate) async fn hand_over(
        &self,
        account: &AccountId,
        to: &str,
        agents: BTreeSet<String>,
    ) -> Result<(), StoreError> {
        self.change_acd_owner(account, |owner| {
            if self.is_own(&owner.node) {
                to.clone_into(&mut owner.node);
                owner.retained_agents.retain(|process, _| self.may_be_running(process));
                owner.retained_agents.insert(self.process.clone(), agents.clone());
            }
        })
        .await
    }

    /// Releases this process's agents to the owner, except for `agents`.
    pub(crate) async fn retain_agents(
        &self,
        account: &AccountId,
        agents: &BTreeSet<String>,
    ) -> Result<(), StoreError> {
        self.change_acd_owner(account, |owner| {
            if let Some(retained) = owner.retained_agents.get_mut(&self.process) {
                retained.retain(|agent| agents.contains(agent));
            }
            owner.retained_agents.retain(|_, retained| !retained.is_empty());
        })
        .await
    }

    /// Stores the releases that dead and cut-off processes cannot, so that they stand if such a
    /// process returns.
    pub(crate) async fn forget_released_agents(
        &self,
        account: &AccountId,
    ) -> Result<(), StoreError> {
        self.change_acd_owner(account, |owner| self.drop_released(account, owner)).await
    }

    /// Assigns agents to former owners. `borrowers` maps each agent to a process.
    pub(crate) async fn lend_agents(
        &self,
        account: &AccountId,
        borrowers: &BTreeMap<String, String>,
    ) -> Result<(), StoreError> {
        self.change_acd_owner(account, |owner| {
            if self.is_own(&owner.node) {
                for (agent, process) in borrowers {
                    owner.retained_agents.entry(process.clone()).or_default().insert(agent.clone());
                }
            }
        })
        .await
    }

    async fn change_acd_owner(
        &self,
        account: &AccountId,
        change: impl FnMut(&mut AcdOwner),
    ) -> Result<(), StoreError> {
        let _guard = self.refreshing.lock().await;
        let owner = self.state.update(account.as_str(), change).await?;
        self.acd_owners.write().insert(account.to_string(), owner);
        Ok(())
    }
}
