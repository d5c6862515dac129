//! Tracks the other nodes that share the PostgreSQL database: which are running, and how to reach
//! them.
//!
//! There is no membership protocol. Each node renews its lease, publishes its info, and reads
//! those of the other nodes twice a second. When a lease is late, the nodes probe each other
//! directly.

mod acd_owners;
mod address;
mod fencing;
pub(crate) mod forward;
pub(crate) mod internal;
mod other_nodes;
pub(crate) mod probe;
pub(crate) mod relay;

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::{Mutex, RwLock};
use yunling_app::App;
use yunling_app::ports::{Clock as _, ConversationPhase, Nodes, PortFuture};
use yunling_domain::event::ConversationEvent;
use yunling_domain::{AccountId, ConversationId, Micros};
use yunling_store::cluster::cluster_state::ClusterState;
use yunling_store::cluster::lease;
use yunling_store::{StoreError, Unavailability};

pub(crate) use self::acd_owners::AcdOwner;
pub(crate) use self::address::node_url;
use self::fencing::Fencing;
pub(crate) use self::other_nodes::NodeInfo;
use self::other_nodes::OtherNodes;
use crate::clock::SystemClock;

/// How long the lease on a node number lasts without renewal.
pub(crate) const NODE_LEASE_MS: i64 = 30_000;
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// A slower refresh is discarded, because a home may have moved since it began.
const REFRESH_TIMEOUT: Duration = Duration::from_secs(5);
/// The time within which every running node reads a change to this node's info.
pub(crate) const PROPAGATION_DELAY: Duration = Duration::from_millis(1_200);

pub(crate) struct Cluster {
    pub(crate) state: ClusterState,
    node: String,
    /// Identifies this run of the node. Anything held by an earlier run is void.
    pub(crate) process: String,
    info: Mutex<NodeInfo>,
    other_nodes: RwLock<OtherNodes>,
    acd_owners: RwLock<HashMap<String, AcdOwner>>,
    /// Keeps a slow read from replacing a later change in `acd_owners`.
    refreshing: tokio::sync::Mutex<()>,
    pub(crate) fencing: Mutex<Fencing>,
    centre_reports: Mutex<BTreeMap<AccountId, probe::CentreReport>>,
    client: forward::Client,
    joined_at: Instant,
}

impl Cluster {
    /// Joins the cluster. Returns `None` on SQLite.
    pub(crate) async fn join(
        app: &App,
        started_at: Micros,
        claimed_at: Instant,
        has_calls: bool,
    ) -> anyhow::Result<Option<Arc<Self>>> {
        let Some(state) = ClusterState::from_store(app.store()) else { return Ok(None) };
        let node = app.settings().node.0.to_string();
        let process = other_nodes::process_name(&node, started_at);
        let has_centre = has_calls && app.settings().calls.contact_centre;
        let info = NodeInfo {
            process: process.clone(),
            has_calls,
            has_centre,
            is_recovering: has_calls,
            is_fenced: true,
            ..NodeInfo::default()
        };
        let cluster = Arc::new(Self {
            state,
            other_nodes: RwLock::new(OtherNodes::new(node.clone(), Instant::now())),
            node,
            process,
            info: Mutex::new(info),
            acd_owners: RwLock::default(),
            refreshing: tokio::sync::Mutex::default(),
            fencing: Mutex::new(Fencing::new(claimed_at)),
            centre_reports: Mutex::default(),
            client: forward::Client::new(app)?,
            joined_at: Instant::now(),
        });
        cluster.refresh().await?;
        app.set_nodes(Arc::clone(&cluster) as _);
        Ok(Some(cluster))
    }

    /// Refreshes periodically until the future is dropped.
    pub(crate) async fn watch(self: Arc<Self>) {
        loop {
            tokio::time::sleep(POLL_INTERVAL).await;
            if let Err(error) = self.refresh().await {
                tracing::debug!(%error, "failed to read the cluster's state");
            } else if self.other_nodes.read().iter().any(other_nodes::OtherNode::may_hold_locks) {
                self.release_locks().await;
            }
        }
    }

    /// Ends stalled transactions. A node that is isolated in mid-transaction holds its locks, which
    /// blocks the other nodes' writers and heartbeats, so healthy nodes would declare each other
    /// dead.
    async fn release_locks(&self) {
        match self.state.end_stalled_sessions().await {
            Ok(0) => {}
            Ok(sessions) => tracing::warn!(sessions, "ended a stalled node's transaction"),
            Err(error) => tracing::warn!(%error, "failed to check for stalled transactions"),
        }
    }

    /// Changes what the next refresh publishes about this node.
    pub(crate) fn update_info(&self, change: impl FnOnce(&mut NodeInfo)) {
        change(&mut self.info.lock());
    }

    /// Publishes this node's info if it has changed, and reads the other nodes' info and the
    /// accounts' ACD owners.
    pub(crate) async fn refresh(&self) -> Result<(), StoreError> {
        let _guard = self.refreshing.lock().await;
        let (own_info, began_at) = (self.info.lock().clone(), Instant::now());
        let read = async {
            // Read owners first, so that every node they name is in the leases read below.
            let owners = self.state.all::<AcdOwner>().await?;
            let infos: HashMap<String, NodeInfo> = self.state.all().await?.into_iter().collect();
            if infos.get(&self.node) != Some(&own_info) {
                self.state
                    .update(&self.node, |stored: &mut NodeInfo| stored.clone_from(&own_info))
                    .await?;
            }
            Ok::<_, StoreError>((owners, infos, lease::list(self.state.connection()).await?))
        };
        let (owners, infos, rows) = match tokio::time::timeout(REFRESH_TIMEOUT, read).await {
            Ok(read) if began_at.elapsed() < REFRESH_TIMEOUT => read?,
            _ => return Err(Self::unavailable("reading the cluster's state timed out")),
        };
        self.other_nodes.write().observe(rows, infos, SystemClock.now(), Instant::now());
        *self.acd_owners.write() = owners.into_iter().collect();
        let has_rivals = self.other_nodes.read().iter().any(other_nodes::OtherNode::is_rival);
        self.fencing.lock().set_rivals(has_rivals && own_info.has_calls, Instant::now());
        Ok(())
    }

    /// Builds an error that clients see as a reason to retry.
    pub(crate) fn unavailable(detail: &str) -> StoreError {
        StoreError::Unavailable { reason: Unavailability::NoConnection, detail: detail.to_owned() }
    }

    /// Whether this node cannot read the database.
    pub(crate) fn is_offline(&self) -> bool {
        self.other_nodes.read().is_outdated(Instant::now())
    }

    /// Whether this node reads the database and renews its lease on time.
    pub(crate) fn has_database(&self) -> bool {
        !self.is_offline() && !self.fencing.lock().is_late(Instant::now())
    }

    /// Runs database work, but cancels it rather than hang in an outage.
    pub(crate) async fn unless_offline<T>(
        &self,
        work: impl Future<Output = Result<T, StoreError>>,
    ) -> Result<T, StoreError> {
        let mut work = Box::pin(work);
        while !self.is_offline() {
            if let Ok(result) = tokio::time::timeout(POLL_INTERVAL, &mut work).await {
                return result;
            }
        }
        Err(Self::unavailable("the cluster's state cannot be read"))
    }

    /// Whether another node may have taken this node's conversations.
    pub(crate) fn is_in_doubt(&self) -> bool {
        self.fencing.lock().is_in_doubt(Instant::now())
    }

    /// Whether no home or agent can have left this node without its knowledge.
    pub(crate) fn is_settled(&self) -> bool {
        self.fencing.lock().is_settled(Instant::now())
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
        self.other_nodes.read().get(node).is_some_and(other_nodes::OtherNode::is_live)
    }

    /// Whether another node runs, but has lost its homes because it cannot renew its lease.
    pub(crate) fn is_cut_off(&self, node: &str) -> bool {
        self.other_nodes.read().get(node).is_some_and(other_nodes::OtherNode::is_cut_off)
    }

    /// Whether another node runs, with or without the database.
    pub(crate) fn is_reachable(&self, node: &str) -> bool {
        self.other_nodes.read().reachable(node, Instant::now()).is_some()
    }

    /// Completes when a node stops. A host that dies closes no connection.
    async fn until_unreachable(&self, node: &str) {
        while self.is_reachable(node) {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    pub(crate) fn is_draining(&self) -> bool {
        self.info.lock().is_draining
    }

    /// Whether the other nodes are about to drop this one's leases.
    pub(crate) fn is_isolated(&self) -> bool {
        self.other_nodes.read().is_isolated(Instant::now())
    }

    /// Returns the other nodes with the `calls` role, including dead ones until they are taken
    /// over.
    pub(crate) fn call_nodes(&self) -> Vec<CallNode> {
        let other_nodes = self.other_nodes.read();
        let call_nodes =
            other_nodes.iter().filter(|other| other.has_calls_role()).map(|other| CallNode {
                node: other.node.clone(),
                process: other.process.clone(),
                is_live: other.is_live(),
                is_suspect: other.is_suspect(),
                has_lost_calls: other.has_lost_calls(),
                unrenewed_for: other.unrenewed_for,
                silent_for: other.silent_for,
                lease_until: other.lease_until,
                last_alive: other.last_alive(),
            });
        call_nodes.collect()
    }

    /// Whether a process had a lease and was not dead at the last refresh.
    pub(crate) fn may_be_running(&self, process: &str) -> bool {
        process == self.process || self.other_nodes.read().may_be_running(process)
    }

    /// Whether a process is neither dead nor cut off.
    pub(crate) fn holds_lease(&self, process: &str) -> bool {
        self.may_be_running(process) && !self.is_cut_off(other_nodes::node_of(process))
    }

    fn url(&self, node: &str) -> Option<String> {
        let other_nodes = self.other_nodes.read();
        other_nodes.reachable(node, Instant::now())?.info.as_ref()?.url.clone()
    }
}

/// Another node that has the `calls` role.
pub(crate) struct CallNode {
    pub(crate) node: String,
    pub(crate) process: String,
    pub(crate) is_live: bool,
    /// Whether its conversations may be about to need a new owner.
    pub(crate) is_suspect: bool,
    /// Whether the fencing rule allows its conversations to be taken.
    pub(crate) has_lost_calls: bool,
    pub(crate) unrenewed_for: Duration,
    /// The time with neither a renewal nor direct contact.
    pub(crate) silent_for: Duration,
    pub(crate) lease_until: Micros,
    pub(crate) last_alive: Micros,
}

impl Nodes for Cluster {
    fn has_other_nodes(&self) -> bool {
        self.other_nodes.read().iter().any(other_nodes::OtherNode::is_running)
    }

    fn forward(&self, node: &str) -> bool {
        self.url(node).is_some() && forward::request_forward(node)
    }

    fn available_call_node(&self) -> Option<String> {
        let other_nodes = self.other_nodes.read();
        let candidates = other_nodes
            .iter()
            .filter(|other| other.available_info().is_some_and(|info| info.has_calls));
        candidates.min_by_key(|other| other.unrenewed_for).map(|other| other.node.clone())
    }

    fn accepts_operator_token(&self, digest: &[u8]) -> bool {
        let (other_nodes, digest) = (self.other_nodes.read(), hex::encode(digest));
        let mut infos = other_nodes.iter().filter_map(|other| other.info.as_ref());
        infos.any(|info| info.operator_token.as_ref() == Some(&digest))
    }

    fn centre_node<'a>(
        &'a self,
        account: &'a AccountId,
        agent: Option<&'a str>,
    ) -> PortFuture<'a, Result<Option<String>, StoreError>> {
        Box::pin(async move {
            // A node that forwards to us may have seen a newer owner than we have.
            let is_current = |node: &String| self.is_own(node) || forward::hops() == 0;
            let mut node = self.serving_node(account, agent).filter(is_current);
            if node.is_none() {
                let assigned = self.unless_offline(self.assign_acd_owner(account)).await;
                // Without the database, the last known assignment applies.
                node = self.serving_node(account, agent);
                if node.is_none() {
                    assigned?;
                }
            }
            if self.is_in_doubt() && node.as_ref().is_some_and(|node| self.is_own(node)) {
                return Err(Self::unavailable("another node may have taken the account"));
            }
            Ok(node)
        })
    }

    fn event_log<'a>(
        &'a self,
        node: &'a str,
        account: &'a AccountId,
        conversation: &'a ConversationId,
    ) -> PortFuture<'a, Option<Vec<ConversationEvent>>> {
        Box::pin(internal::fetch_event_log(self, node, account, conversation))
    }

    fn phases<'a>(
        &'a self,
        account: &'a AccountId,
        by_node: HashMap<&'a str, Vec<&'a ConversationId>>,
    ) -> PortFuture<'a, Vec<(ConversationId, ConversationPhase)>> {
        let requests = by_node.into_iter().map(move |(node, conversations)| async move {
            internal::fetch_phases(self, node, account, &conversations).await
        });
        let responses = futures_util::future::join_all(requests);
        Box::pin(async move { responses.await.into_iter().flatten().flatten().collect() })
    }
}
