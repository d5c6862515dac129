//! The state of the other nodes, derived from their leases and published info.
//!
//! A node's liveness depends on how long this node has seen its lease unchanged. That needs no
//! common clock, and time without a database is not counted.

use std::collections::{BTreeMap, HashMap};
use std::ops::Range;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use yunling_domain::Micros;
use yunling_store::cluster::cluster_state::SharedDocument;
use yunling_store::cluster::lease::NodeRow;

/// A node renews its lease every second, and is treated as dead after this long without a renewal.
pub(super) const DEAD_AFTER: Duration = Duration::from_secs(6);
/// Shorter than [`DEAD_AFTER`], so that a node notices that it is isolated before the other nodes
/// do.
const CUT_OFF_AFTER: Duration = Duration::from_secs(5);
/// While `unrenewed_for` is in this range, a node may hold locks in an open transaction. PostgreSQL
/// ends that transaction itself after 20 s.
const MAY_HOLD_LOCKS: Range<Duration> = Duration::from_millis(1_500)..Duration::from_secs(25);
/// The most that one poll adds to another node's `unrenewed_for`.
const MAX_STEP: Duration = Duration::from_secs(1);

/// The state that a node publishes about itself.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct NodeInfo {
    pub(super) process: String,
    pub(super) has_calls: bool,
    pub(super) has_centre: bool,
    /// The base URL for forwarded requests.
    pub(crate) url: Option<String>,
    /// The SHA-256 of its operator token, in hex.
    pub(crate) operator_token: Option<String>,
    pub(crate) is_ready: bool,
    pub(crate) is_draining: bool,
}

impl SharedDocument for NodeInfo {
    const KIND: &'static str = "node";
}

pub(super) fn process_name(node: &str, started_at: Micros) -> String {
    format!("{node}:{}", started_at.0)
}

pub(super) struct OtherNode {
    pub(super) node: String,
    pub(super) process: String,
    /// `None` while the node starts, and for a release that publishes no info.
    pub(super) info: Option<NodeInfo>,
    pub(super) unrenewed_for: Duration,
    roles: Option<String>,
    lease_until: Micros,
    /// Whether its lease was valid at the first poll, or has been renewed since.
    was_alive: bool,
}

impl OtherNode {
    pub(super) fn is_live(&self) -> bool {
        self.was_alive && !self.is_dead()
    }

    pub(super) fn is_dead(&self) -> bool {
        self.unrenewed_for >= DEAD_AFTER
    }

    pub(super) fn may_hold_locks(&self) -> bool {
        MAY_HOLD_LOCKS.contains(&self.unrenewed_for)
    }

    pub(super) fn has_calls_role(&self) -> bool {
        self.roles.as_deref().is_none_or(|roles| roles.split(',').any(|role| role == "calls"))
    }

    /// Returns the info if the node accepts new work.
    pub(super) fn available_info(&self) -> Option<&NodeInfo> {
        self.info.as_ref().filter(|info| self.is_live() && info.is_ready && !info.is_draining)
    }
}

pub(super) struct OtherNodes {
    own_node: String,
    nodes: BTreeMap<String, OtherNode>,
    polled_at: Instant,
    /// This node's lease, and when it was last seen to change.
    heartbeat: (Micros, Instant),
}

impl OtherNodes {
    pub(super) fn new(own: String, at: Instant) -> Self {
        Self { own_node: own, nodes: BTreeMap::new(), polled_at: at, heartbeat: (Micros(0), at) }
    }

    pub(super) fn observe(
        &mut self,
        rows: Vec<NodeRow>,
        mut infos: HashMap<String, NodeInfo>,
        now: Micros,
        at: Instant,
    ) {
        let step = (at - std::mem::replace(&mut self.polled_at, at)).min(MAX_STEP);
        let before = std::mem::take(&mut self.nodes);
        for NodeRow { node, until: lease_until, roles, started_at, .. } in rows {
            if node == self.own_node {
                if lease_until != self.heartbeat.0 {
                    self.heartbeat = (lease_until, at);
                }
                continue;
            }
            let (unrenewed_for, was_alive) = match before.get(&node) {
                Some(previous) if previous.lease_until == lease_until => {
                    (previous.unrenewed_for + step, previous.was_alive)
                }
                Some(_) => (Duration::ZERO, true),
                None => (Duration::ZERO, lease_until > now),
            };
            let process = process_name(&node, started_at.unwrap_or_default());
            let info = infos.remove(&node).filter(|info| info.process == process);
            let other =
                OtherNode { node, process, info, unrenewed_for, roles, lease_until, was_alive };
            self.nodes.insert(other.node.clone(), other);
        }
    }

    pub(super) fn get(&self, node: &str) -> Option<&OtherNode> {
        self.nodes.get(node)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &OtherNode> {
        self.nodes.values()
    }

    pub(super) fn is_isolated(&self, at: Instant) -> bool {
        at - self.heartbeat.1 >= CUT_OFF_AFTER && self.iter().any(OtherNode::is_live)
    }

    pub(super) fn may_be_running(&self, process: &str) -> bool {
        self.iter().any(|other| other.process == process && !other.is_dead())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(node: &str, lease_until: i64) -> NodeRow {
        let node = node.to_owned();
        NodeRow { node, until: Micros(lease_until), roles: None, version: None, started_at: None }
    }

    fn live(others: &OtherNodes) -> Vec<&str> {
        others.iter().filter(|other| other.is_live()).map(|other| other.node.as_str()).collect()
    }

    #[test]
    fn node_is_live_while_it_renews_its_lease_despite_clock_skew() {
        let start = Instant::now();
        let mut others = OtherNodes::new("1".to_owned(), start);
        for second in 0..=6 {
            // Node 2's clock is far behind, and node 3 has stopped.
            let rows = vec![row("1", 900 + second), row("2", second), row("3", 900)];
            let at = start + Duration::from_secs(second.unsigned_abs());
            others.observe(rows, HashMap::new(), Micros(100), at);
            let expected = match second {
                0 => vec!["3"],
                6 => vec!["2"],
                _ => vec!["2", "3"],
            };
            assert_eq!(live(&others), expected, "after {second} s");
            assert!(!others.is_isolated(at));
        }
    }

    #[test]
    fn outage_cuts_this_node_off_and_marks_no_other_node_dead() {
        let start = Instant::now();
        let mut others = OtherNodes::new("1".to_owned(), start);
        let rows = || vec![row("1", 900), row("2", 900)];
        others.observe(rows(), HashMap::new(), Micros(0), start);
        let later = start + Duration::from_secs(60);
        assert!(others.is_isolated(later));
        others.observe(rows(), HashMap::new(), Micros(0), later);
        assert_eq!(live(&others), ["2"]);
    }

    #[test]
    fn only_nodes_with_the_calls_role_dial() {
        let mut others = OtherNodes::new("0".to_owned(), Instant::now());
        let with_roles =
            |node, roles: &str| NodeRow { roles: Some(roles.to_owned()), ..row(node, 9) };
        let rows = vec![with_roles("1", "api,calls"), with_roles("2", "workers"), row("3", 9)];
        others.observe(rows, HashMap::new(), Micros(0), Instant::now());
        assert_eq!(
            others.iter().map(OtherNode::has_calls_role).collect::<Vec<_>>(),
            [true, false, true]
        );
    }
}
