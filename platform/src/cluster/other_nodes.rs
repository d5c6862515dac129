//! The state of the other nodes, derived from their leases and published info.
//!
//! A node's liveness depends on how long this node has seen its lease unchanged. That needs no
//! common clock, and time without a database is not counted. A node that stops renewing is *cut
//! off* while it answers probes, and loses only its homes. Otherwise it is *dead*, and also loses
//! its calls.

use std::collections::{BTreeMap, HashMap};
use std::ops::Range;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use yunling_domain::Micros;
use yunling_store::cluster::cluster_state::SharedDocument;
use yunling_store::cluster::lease::NodeRow;

use super::NODE_LEASE_MS;
use super::probe::Report;

/// A node renews its lease every second, so after this long it has missed a renewal.
pub(super) const LATE_AFTER: Duration = Duration::from_secs(2);
/// A node is dead after this long with neither a renewal nor direct contact.
pub(super) const DEAD_AFTER: Duration = Duration::from_secs(6);
/// Shorter than [`DEAD_AFTER`], so that a node notices that it is isolated before the other nodes
/// do.
const CUT_OFF_AFTER: Duration = Duration::from_secs(5);
/// While `unrenewed_for` is in this range, a node may hold locks in an open transaction. PostgreSQL
/// ends that transaction itself after 20 s.
const MAY_HOLD_LOCKS: Range<Duration> = Duration::from_millis(1_500)..Duration::from_secs(25);
/// How long a node that answers probes may take to reconnect after an outage that this node shared.
/// It may first have to wait for a hung statement to time out.
const RECONNECT_TIME: Duration = Duration::from_secs(20);
/// A node that has been silent for this long may already be dead in another node's view.
const SUSPECT_AFTER: Duration = Duration::from_secs(3);
/// How long a report describes the present.
const REPORT_TTL: Duration = Duration::from_secs(2);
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
    /// Whether rows under its number may still be those of an earlier process.
    pub(crate) is_recovering: bool,
    /// False for a release that neither answers probes nor stops acting when in doubt.
    pub(super) is_fenced: bool,
}

impl SharedDocument for NodeInfo {
    const KIND: &'static str = "node";
}

pub(super) fn process_name(node: &str, started_at: Micros) -> String {
    format!("{node}:{}", started_at.0)
}

pub(super) fn node_of(process: &str) -> &str {
    process.split_once(':').map_or(process, |(node, _)| node)
}

#[derive(Default)]
pub(super) struct OtherNode {
    pub(super) node: String,
    pub(super) process: String,
    /// `None` while the node starts, and for a release that publishes no info.
    pub(super) info: Option<NodeInfo>,
    pub(super) unrenewed_for: Duration,
    /// The part of `unrenewed_for` since the last direct contact.
    pub(super) silent_for: Duration,
    /// The `unrenewed_for` that an outage of the whole cluster explains.
    excused_for: Duration,
    roles: Option<String>,
    pub(super) lease_until: Micros,
    /// Whether its lease was valid at the first poll, or it has shown life since.
    was_alive: bool,
    /// Its last report, and when that arrived.
    pub(super) heard: Option<(Report, Instant)>,
}

impl OtherNode {
    pub(super) fn is_live(&self) -> bool {
        self.was_alive && !self.has_lapsed()
    }

    /// Whether it is live or cut off.
    pub(super) fn is_running(&self) -> bool {
        self.was_alive && !self.is_dead()
    }

    pub(super) fn is_late(&self) -> bool {
        self.unrenewed_for >= LATE_AFTER
    }

    /// Whether it is cut off or dead.
    pub(super) fn has_lapsed(&self) -> bool {
        self.is_dead() || self.unrenewed_for >= DEAD_AFTER.max(self.excused_for)
    }

    pub(super) fn is_cut_off(&self) -> bool {
        self.has_lapsed() && !self.is_dead()
    }

    pub(super) fn is_dead(&self) -> bool {
        self.silent_for >= DEAD_AFTER
    }

    /// A node without info has not started any call yet.
    fn is_fenced(&self) -> bool {
        self.info.as_ref().is_none_or(|info| info.is_fenced)
    }

    pub(super) fn has_lost_calls(&self) -> bool {
        self.is_dead() && self.is_fenced()
    }

    /// Whether its conversations may be about to need a new owner.
    pub(super) fn is_suspect(&self) -> bool {
        let is_recovering = self.info.as_ref().is_none_or(|info| info.is_recovering);
        (is_recovering && !self.is_cut_off())
            || (self.is_fenced() && self.silent_for >= SUSPECT_AFTER)
    }

    /// Whether it could take this node's calls, and can be asked.
    pub(super) fn is_rival(&self) -> bool {
        self.was_alive && self.has_calls_role() && self.probe_url().is_some()
    }

    pub(super) fn probe_url(&self) -> Option<&str> {
        self.info.as_ref().filter(|info| info.is_fenced && !self.is_dead())?.url.as_deref()
    }

    pub(super) fn current_report(&self, now: Instant) -> Option<&Report> {
        self.heard.as_ref().filter(|(_, at)| now - *at < REPORT_TTL).map(|(report, _)| report)
    }

    /// Its last renewal or report, on its own clock.
    pub(super) fn last_alive(&self) -> Micros {
        let renewed_at = self.lease_until.plus_ms(-NODE_LEASE_MS);
        self.heard.as_ref().map_or(renewed_at, |(report, _)| report.at.max(renewed_at))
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
        let was_isolated = at - self.heartbeat.1 >= CUT_OFF_AFTER;
        let mut before = std::mem::take(&mut self.nodes);
        for NodeRow { node, until: lease_until, roles, started_at, .. } in rows {
            if node == self.own_node {
                if lease_until != self.heartbeat.0 {
                    self.heartbeat = (lease_until, at);
                }
                continue;
            }
            let mut other = match before.remove(&node) {
                Some(mut other) if other.lease_until == lease_until => {
                    let unheard_for = other.heard.as_ref().map_or(step, |(_, heard)| at - *heard);
                    if was_isolated && !other.has_lapsed() {
                        other.excused_for = other.unrenewed_for + RECONNECT_TIME;
                    }
                    other.unrenewed_for += step;
                    other.silent_for += step.min(unheard_for);
                    other
                }
                previous => OtherNode {
                    was_alive: previous.is_some() || lease_until > now,
                    // The change may date from before the outage.
                    excused_for: if was_isolated { RECONNECT_TIME } else { Duration::ZERO },
                    heard: previous.and_then(|previous| previous.heard),
                    ..OtherNode::default()
                },
            };
            let process = process_name(&node, started_at.unwrap_or_default());
            let info = infos.remove(&node).filter(|info| info.process == process);
            other.heard.take_if(|(report, _)| report.process != process);
            let other = OtherNode { node, process, info, roles, lease_until, ..other };
            self.nodes.insert(other.node.clone(), other);
        }
    }

    /// Records direct contact. Returns false if the sender has been given up, which only a renewal
    /// of its lease reverses.
    pub(super) fn hear(&mut self, report: Report, at: Instant) -> bool {
        let sender = self.nodes.values_mut().find(|other| other.process == report.process);
        let Some(other) = sender else { return true };
        // A node in doubt has suspended its calls, so they are better off elsewhere.
        if other.is_dead() || (report.is_in_doubt && other.has_lapsed()) {
            return false;
        }
        (other.silent_for, other.was_alive) = (Duration::ZERO, true);
        other.heard = Some((report, at));
        true
    }

    /// Whether this node has failed to read the leases on time.
    pub(super) fn is_outdated(&self, at: Instant) -> bool {
        at - self.polled_at >= LATE_AFTER
    }

    /// Returns a node if requests may be sent to it. Without the database, only probes show that.
    pub(super) fn reachable(&self, node: &str, at: Instant) -> Option<&OtherNode> {
        let other = self.get(node).filter(|other| other.is_running())?;
        let heard_at = other.heard.as_ref().map_or(self.polled_at, |(_, heard_at)| *heard_at);
        (at - heard_at.max(self.polled_at) < DEAD_AFTER).then_some(other)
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

    fn report(is_in_doubt: bool) -> Report {
        Report { process: "2:0".to_owned(), is_in_doubt, ..Report::default() }
    }

    /// Polls at these seconds. Node 2 never renews its lease, and sends the reports that `reports`
    /// returns. Returns the first seconds at which it has lost its homes and its calls.
    fn losses(
        seconds: impl Iterator<Item = i64>,
        reports: impl Fn(i64) -> Option<Report>,
    ) -> (Option<i64>, Option<i64>) {
        let start = Instant::now();
        let (mut others, mut homes, mut calls) = (OtherNodes::new("1".into(), start), None, None);
        for second in seconds {
            let at = start + Duration::from_secs(second.unsigned_abs());
            others.observe(vec![row("1", second + 1), row("2", 9)], HashMap::new(), Micros(0), at);
            let is_heard = reports(second).is_some_and(|report| others.hear(report, at));
            let other = others.get("2").expect("node 2 has a lease");
            homes = homes.or(other.has_lapsed().then_some(second));
            calls = calls.or(other.has_lost_calls().then_some(second));
            assert!(!(is_heard && calls.is_some()), "a dead node was promised its calls");
            assert_eq!(others.reachable("2", at).is_some(), calls.is_none());
        }
        (homes, calls)
    }

    #[test]
    fn calls_are_lost_only_after_six_seconds_without_renewal_or_contact() {
        assert_eq!(losses(0..600, |_| None), (Some(6), Some(6)), "killed");
        assert_eq!(losses(0..600, |_| Some(report(false))), (Some(6), None), "cut off");
        let killed_later = |second| (second <= 100).then(|| report(false));
        assert_eq!(losses(0..600, killed_later), (Some(6), Some(106)));
        let paused = |second| (second >= 20).then(|| report(false));
        assert_eq!(losses(0..600, paused), (Some(6), Some(6)));
        let in_doubt = |second| Some(report(second > 5));
        assert_eq!(losses(0..600, in_doubt), (Some(6), Some(11)));
    }

    #[test]
    fn shared_outage_leaves_an_answering_node_time_to_reconnect() {
        let polls = || (0..1).chain(100..200);
        assert_eq!(losses(polls(), |_| Some(report(false))), (Some(119), None));
        assert_eq!(losses(polls(), |_| None), (Some(105), Some(105)));
    }

    #[test]
    fn without_the_database_a_node_is_reachable_while_it_answers() {
        let start = Instant::now();
        let at = |second| start + Duration::from_secs(second);
        let mut others = OtherNodes::new("1".to_owned(), start);
        others.observe(vec![row("2", 9)], HashMap::new(), Micros(0), start);
        others.hear(report(false), at(100));
        let reachable = [105, 106].map(|second| others.reachable("2", at(second)).is_some());
        assert_eq!(reachable, [true, false]);
    }

    /// Tries every pattern of lost probes in 14 s without a renewal.
    #[test]
    fn node_is_in_doubt_before_its_calls_are_taken() {
        for delivered in 0..1_u32 << 14 {
            let start = Instant::now();
            let mut taker = OtherNodes::new("1".to_owned(), start);
            let mut owner = crate::cluster::fencing::Fencing::new(start);
            owner.set_rivals(true, start);
            for second in 0..14_u8 {
                let at = start + Duration::from_secs(second.into());
                let rows = vec![row("1", second.into()), row("2", 9)];
                taker.observe(rows, HashMap::new(), Micros(0), at);
                if delivered & (1 << second) != 0 && taker.hear(report(owner.is_in_doubt(at)), at) {
                    owner.protect(at, at);
                }
                let is_taken = taker.iter().any(OtherNode::has_lost_calls);
                assert!(!is_taken || owner.is_in_doubt(at), "{delivered:b} at {second} s");
            }
        }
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
