//! This node among the others on one PostgreSQL database: who is running, and how to reach them.
//!
//! There is no membership protocol. Each node renews its lease and publishes a profile, and reads
//! the others' twice a second.

mod address;
pub(crate) mod forward;
mod homes;
pub(crate) mod internal;
mod peers;
pub(crate) mod relay;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::{Mutex, RwLock};
use yunling_app::App;
use yunling_app::ports::{Clock as _, ConversationPhase, Nodes, Pending};
use yunling_domain::event::ConversationEvent;
use yunling_domain::{AccountId, ConversationId, Micros};
use yunling_store::cluster_state::ClusterState;
use yunling_store::{StoreError, lease};

pub(crate) use self::address::node_url;
pub(crate) use self::homes::Home;
use self::peers::Peers;
pub(crate) use self::peers::Profile;
use crate::clock::SystemClock;

const POLL: Duration = Duration::from_millis(500);
/// By then every running node has read a change of this one's profile.
pub(crate) const NOTICE: Duration = Duration::from_millis(1_200);

pub(crate) struct Cluster {
    pub(crate) state: ClusterState,
    node: String,
    /// This run of the node. What an earlier run held is void.
    pub(crate) process: String,
    profile: Mutex<Profile>,
    peers: RwLock<Peers>,
    homes: RwLock<HashMap<String, Home>>,
    /// Keeps a slow read from replacing a later change in `homes`.
    refreshing: tokio::sync::Mutex<()>,
    client: forward::Client,
    joined_at: Instant,
}

impl Cluster {
    /// `None` on SQLite.
    pub(crate) async fn join(
        app: &App,
        started_at: Micros,
        has_calls: bool,
    ) -> anyhow::Result<Option<Arc<Self>>> {
        let Some(state) = ClusterState::of(app.store()) else { return Ok(None) };
        let node = app.settings().node.0.to_string();
        let process = peers::process_name(&node, started_at);
        let has_centre = has_calls && app.settings().calls.contact_centre;
        let profile =
            Profile { process: process.clone(), has_calls, has_centre, ..Profile::default() };
        let cluster = Arc::new(Self {
            state,
            peers: RwLock::new(Peers::new(node.clone(), Instant::now())),
            node,
            process,
            profile: Mutex::new(profile),
            homes: RwLock::default(),
            refreshing: tokio::sync::Mutex::default(),
            client: forward::Client::new(app)?,
            joined_at: Instant::now(),
        });
        cluster.refresh().await?;
        app.set_nodes(Arc::clone(&cluster) as _);
        Ok(Some(cluster))
    }

    /// Refreshes until it is dropped.
    pub(crate) async fn watch(self: Arc<Self>) {
        loop {
            tokio::time::sleep(POLL).await;
            if let Err(error) = self.refresh().await {
                tracing::debug!(%error, "failed to read the cluster's state");
            } else if self.peers.read().iter().any(peers::Peer::may_hold_locks) {
                self.release_locks().await;
            }
        }
    }

    /// A node that is cut off in a transaction keeps its locks. Every writer that needs one stops,
    /// and its heartbeat with it, so the healthy nodes would declare each other dead.
    async fn release_locks(&self) {
        match self.state.end_stalled_sessions().await {
            Ok(0) => {}
            Ok(sessions) => tracing::warn!(sessions, "ended a stalled node's transaction"),
            Err(error) => tracing::warn!(%error, "failed to check for stalled transactions"),
        }
    }

    /// Changes what the next refresh publishes about this node.
    pub(crate) fn describe(&self, change: impl FnOnce(&mut Profile)) {
        change(&mut self.profile.lock());
    }

    /// Publishes this node's profile if it has changed, and reads the others' and the homes.
    pub(crate) async fn refresh(&self) -> Result<(), StoreError> {
        let _one_at_a_time = self.refreshing.lock().await;
        // Homes first: a node that they name has had its lease since before.
        let homes = self.state.all::<Home>().await?;
        let profiles: HashMap<String, Profile> = self.state.all().await?.into_iter().collect();
        let own = self.profile.lock().clone();
        if profiles.get(&self.node) != Some(&own) {
            self.state.update(&self.node, |stored: &mut Profile| stored.clone_from(&own)).await?;
        }
        let rows = tokio::time::timeout(peers::SILENT, lease::list(self.state.connection())).await;
        let rows = rows.map_err(|_| StoreError::Statement("timed out".to_owned()))??;
        self.peers.write().observe(rows, profiles, SystemClock.now(), Instant::now());
        *self.homes.write() = homes.into_iter().collect();
        Ok(())
    }

    /// How long this node has been visible to the others.
    pub(crate) fn age(&self) -> Duration {
        self.joined_at.elapsed()
    }

    pub(crate) fn is_own(&self, node: &str) -> bool {
        node == self.node
    }

    /// Whether another node's heartbeat is current.
    pub(crate) fn is_live(&self, node: &str) -> bool {
        self.peers.read().get(node).is_some_and(peers::Peer::is_live)
    }

    pub(crate) fn is_draining(&self) -> bool {
        self.profile.lock().is_draining
    }

    /// Whether the other nodes are about to treat this one as dead.
    pub(crate) fn is_cut_off(&self) -> bool {
        self.peers.read().is_cut_off(Instant::now())
    }

    /// The other nodes that have the `calls` role, dead ones included until their takeover.
    pub(crate) fn diallers(&self) -> Vec<Dialler> {
        let peers = self.peers.read();
        let diallers = peers.iter().filter(|peer| peer.dials()).map(|peer| Dialler {
            node: peer.node.clone(),
            process: peer.process.clone(),
            is_live: peer.is_live(),
            silent_for: peer.silent_for,
        });
        diallers.collect()
    }

    /// Whether a process had a lease at the last refresh, and was not dead.
    pub(crate) fn may_be_running(&self, process: &str) -> bool {
        process == self.process || self.peers.read().may_be_running(process)
    }

    fn url(&self, node: &str) -> Option<String> {
        let peers = self.peers.read();
        peers.get(node).filter(|peer| peer.is_live())?.profile.as_ref()?.url.clone()
    }
}

/// Another node that has the `calls` role.
pub(crate) struct Dialler {
    pub(crate) node: String,
    pub(crate) process: String,
    pub(crate) is_live: bool,
    pub(crate) silent_for: Duration,
}

impl Nodes for Cluster {
    fn has_peers(&self) -> bool {
        self.peers.read().iter().any(peers::Peer::is_live)
    }

    fn forward(&self, node: &str) -> bool {
        self.url(node).is_some() && forward::request_for(node)
    }

    fn dialler(&self) -> Option<String> {
        let peers = self.peers.read();
        let open = peers.iter().filter(|peer| peer.open().is_some_and(|open| open.has_calls));
        open.min_by_key(|peer| peer.silent_for).map(|peer| peer.node.clone())
    }

    fn knows_operator_token(&self, digest: &[u8]) -> bool {
        let (peers, digest) = (self.peers.read(), hex::encode(digest));
        let mut profiles = peers.iter().filter_map(|peer| peer.profile.as_ref());
        profiles.any(|profile| profile.operator_token.as_ref() == Some(&digest))
    }

    fn centre_node<'a>(
        &'a self,
        account: &'a AccountId,
        agent: Option<&'a str>,
    ) -> Pending<'a, Result<Option<String>, StoreError>> {
        Box::pin(async move {
            // A node that forwards to us knows something that we may not have read yet.
            let is_current = |node: &String| self.is_own(node) || forward::hops() == 0;
            match self.holder(account, agent).filter(is_current) {
                Some(node) if !self.is_cut_off() => Ok(Some(node)),
                _ => self.assign(account).await.map(|()| self.holder(account, agent)),
            }
        })
    }

    fn story<'a>(
        &'a self,
        node: &'a str,
        account: &'a AccountId,
        conversation: &'a ConversationId,
    ) -> Pending<'a, Option<Vec<ConversationEvent>>> {
        Box::pin(internal::story_of(self, node, account, conversation))
    }

    fn phases<'a>(
        &'a self,
        account: &'a AccountId,
        by_node: HashMap<&'a str, Vec<&'a ConversationId>>,
    ) -> Pending<'a, Vec<(ConversationId, ConversationPhase)>> {
        let asked = by_node.into_iter().map(move |(node, conversations)| async move {
            internal::phases_of(self, node, account, &conversations).await
        });
        let answers = futures_util::future::join_all(asked);
        Box::pin(async move { answers.await.into_iter().flatten().flatten().collect() })
    }
}
