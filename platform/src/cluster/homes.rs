//! Assigns each account's contact centre to a node, its *home*. One node runs the whole ACD, so
//! there is one queue order and no agent is offered two calls.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use serde::{Deserialize, Serialize};
use yunling_domain::AccountId;
use yunling_store::StoreError;
use yunling_store::cluster::cluster_state::SharedDocument;

use super::Cluster;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Home {
    pub(crate) node: String,
    /// The agents that a former home still serves while its calls end, by process.
    #[serde(rename = "kept")]
    pub(crate) retained_agents: BTreeMap<String, BTreeSet<String>>,
}

impl SharedDocument for Home {
    const KIND: &'static str = "centre";
}

impl Cluster {
    /// Returns an account's home as of the last refresh, unless that node is dead.
    pub(crate) fn home(&self, account: &AccountId) -> Option<Home> {
        let mut home = self.homes.read().get(account.as_str()).cloned()?;
        home.retained_agents.retain(|process, _| self.may_be_running(process));
        self.can_be_home(&home.node).then_some(home)
    }

    /// Returns the node that serves `agent`, or else the account's home.
    pub(crate) fn serving_node(&self, account: &AccountId, agent: Option<&str>) -> Option<String> {
        let Home { node, retained_agents: retained } = self.home(account)?;
        let former_home = retained
            .iter()
            .find(|(_, retained)| agent.is_some_and(|agent| retained.contains(agent)));
        Some(
            former_home
                .and_then(|(process, _)| process.split(':').next())
                .unwrap_or(&node)
                .to_owned(),
        )
    }

    fn can_be_home(&self, node: &str) -> bool {
        if self.is_own(node) {
            return self.profile.lock().has_centre;
        }
        self.other_nodes.read().get(node).is_some_and(|other| {
            !other.is_dead() && other.profile.as_ref().is_none_or(|profile| profile.has_centre)
        })
    }

    /// The best node for a new home. Rendezvous hashing spreads accounts evenly.
    pub(crate) fn home_candidate(&self, account: &AccountId) -> Option<String> {
        let own = self.profile.lock().clone();
        let own = (own.has_centre && !own.is_draining).then_some(&self.node);
        let other_nodes = self.other_nodes.read();
        let others = other_nodes
            .iter()
            .filter(|other| other.available_profile().is_some_and(|profile| profile.has_centre));
        let rank = |node: &&String| {
            let mut hasher = DefaultHasher::new();
            (account.as_str(), node).hash(&mut hasher);
            hasher.finish()
        };
        others.map(|other| &other.node).chain(own).max_by_key(rank).cloned()
    }

    /// Refreshes, and gives the account a home if it has none.
    pub(crate) async fn assign_home(&self, account: &AccountId) -> Result<(), StoreError> {
        self.refresh().await?;
        let observed_home =
            self.homes.read().get(account.as_str()).cloned().unwrap_or_default().node;
        let Some(node) = self.home_candidate(account).filter(|_| !self.can_be_home(&observed_home))
        else {
            return Ok(());
        };
        self.change_home(account, |home| {
            if home.node == observed_home {
                home.node.clone_from(&node);
            }
        })
        .await
    }

    /// Moves a home from this node to another. This process continues to serve `agents`.
    pub(crate) async fn hand_over(
        &self,
        account: &AccountId,
        to: &str,
        agents: BTreeSet<String>,
    ) -> Result<(), StoreError> {
        self.change_home(account, |home| {
            if self.is_own(&home.node) {
                to.clone_into(&mut home.node);
                home.retained_agents.retain(|process, _| self.may_be_running(process));
                home.retained_agents.insert(self.process.clone(), agents.clone());
            }
        })
        .await
    }

    /// Releases this process's agents to the home, except for `agents`.
    pub(crate) async fn retain_agents(
        &self,
        account: &AccountId,
        agents: &BTreeSet<String>,
    ) -> Result<(), StoreError> {
        self.change_home(account, |home| {
            if let Some(retained) = home.retained_agents.get_mut(&self.process) {
                retained.retain(|agent| agents.contains(agent));
            }
            home.retained_agents.retain(|_, retained| !retained.is_empty());
        })
        .await
    }

    async fn change_home(
        &self,
        account: &AccountId,
        change: impl FnMut(&mut Home),
    ) -> Result<(), StoreError> {
        let _guard = self.refreshing.lock().await;
        let home = self.state.update(account.as_str(), change).await?;
        self.homes.write().insert(account.to_string(), home);
        Ok(())
    }
}
