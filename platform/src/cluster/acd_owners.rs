//! Assigns each account's ACD to one node, so that there is one queue order and no agent is offered
//! two calls. The manual calls this owner the account's home node.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use serde::{Deserialize, Serialize};
use yunling_domain::AccountId;
use yunling_store::StoreError;
use yunling_store::cluster::cluster_state::SharedDocument;

use super::Cluster;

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

impl Cluster {
    /// Returns an account's ACD owner as of the last refresh, unless that node is dead.
    pub(crate) fn acd_owner(&self, account: &AccountId) -> Option<AcdOwner> {
        let mut owner = self.acd_owners.read().get(account.as_str()).cloned()?;
        owner.retained_agents.retain(|process, _| self.may_be_running(process));
        self.can_own_acd(&owner.node).then_some(owner)
    }

    /// Returns the node that serves `agent`, or else the account's ACD owner.
    pub(crate) fn serving_node(&self, account: &AccountId, agent: Option<&str>) -> Option<String> {
        let AcdOwner { node, retained_agents: retained } = self.acd_owner(account)?;
        let former_acd_owner = retained
            .iter()
            .find(|(_, retained)| agent.is_some_and(|agent| retained.contains(agent)));
        Some(
            former_acd_owner
                .and_then(|(process, _)| process.split(':').next())
                .unwrap_or(&node)
                .to_owned(),
        )
    }

    fn can_own_acd(&self, node: &str) -> bool {
        if self.is_own(node) {
            return self.info.lock().has_centre;
        }
        self.other_nodes.read().get(node).is_some_and(|other| {
            !other.is_dead() && other.info.as_ref().is_none_or(|info| info.has_centre)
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

    /// Refreshes, and gives the account an owner if it has none.
    pub(crate) async fn assign_acd_owner(&self, account: &AccountId) -> Result<(), StoreError> {
        self.refresh().await?;
        let observed_acd_owner =
            self.acd_owners.read().get(account.as_str()).cloned().unwrap_or_default().node;
        let Some(node) =
            self.acd_owner_candidate(account).filter(|_| !self.can_own_acd(&observed_acd_owner))
        else {
            return Ok(());
        };
        self.change_acd_owner(account, |owner| {
            if owner.node == observed_acd_owner {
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
