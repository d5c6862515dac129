//! Direct contact between nodes, which needs no database. Nodes exchange reports while a lease is
//! late, and while a former home still has calls. A healthy cluster sends none.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use yunling_app::ports::Clock as _;
use yunling_domain::{AccountId, ConversationId, Micros};

use super::fencing::{Answer, is_protected};
use super::{AcdOwner, Cluster, POLL_INTERVAL};
use crate::clock::SystemClock;

pub(crate) const PATH: &str = "/internal/probe";
const TIMEOUT: Duration = Duration::from_secs(1);

/// What a node says about itself, in a probe and in its reply.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Report {
    pub(super) process: String,
    /// The time on the sender's clock.
    pub(super) at: Micros,
    pub(super) is_in_doubt: bool,
    /// The other nodes that renew their leases on time. `None` if the sender has no database.
    pub(super) renewing: Option<BTreeSet<String>>,
    pub(super) centres: BTreeMap<AccountId, CentreReport>,
}

/// The part of an account's contact centre that stays on a node when the home moves.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct CentreReport {
    /// The agents that the node cannot release yet.
    pub(crate) retained: BTreeSet<String>,
    /// The agents that it asks the home for.
    pub(crate) wanted: BTreeSet<String>,
    pub(crate) queues: BTreeMap<String, QueueReport>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct QueueReport {
    pub(crate) waiting: usize,
    pub(crate) longest_wait_ms: i64,
    pub(crate) callers: Vec<CallerReport>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct CallerReport {
    pub(crate) conversation: ConversationId,
    pub(crate) number: Option<String>,
    pub(crate) wait_ms: i64,
    pub(crate) earlier_wait_ms: i64,
    pub(crate) is_ringing: bool,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct Reply {
    report: Report,
    /// Whether the replying node has declared the probing one dead.
    has_given_up: bool,
    /// The current assignments, for a node that cannot read them.
    acd_owners: Option<HashMap<String, AcdOwner>>,
}

impl Cluster {
    /// Probes the other nodes when necessary, until the future is dropped.
    pub(crate) async fn run_probes(self: Arc<Self>) {
        loop {
            tokio::join!(self.probe_all(), tokio::time::sleep(POLL_INTERVAL));
        }
    }

    async fn probe_all(&self) {
        let (sent_at, report) = (Instant::now(), &self.report());
        let is_for_all = report.renewing.is_none() || !report.centres.is_empty();
        let targets: Vec<_> = (self.other_nodes.read().iter())
            .filter(|other| {
                let theirs = other.current_report(sent_at);
                is_for_all || other.is_late() || theirs.is_some_and(|it| !it.centres.is_empty())
            })
            .filter_map(|other| {
                Some((other.node.clone(), other.probe_url()?.to_owned(), other.is_rival()))
            })
            .collect();
        let probes = targets.into_iter().map(|(node, url, is_rival)| async move {
            let answer = self.probe(&node, &url, report).await;
            is_rival.then_some((node, answer))
        });
        let answers: Vec<_> =
            futures_util::future::join_all(probes).await.into_iter().flatten().collect();
        if is_for_all && is_protected(&answers) {
            self.fencing.lock().protect(sent_at, Instant::now());
        }
    }

    async fn probe(&self, node: &str, url: &str, report: &Report) -> Answer {
        let request = self.client.post(node, &format!("{url}{PATH}")).timeout(TIMEOUT).json(report);
        let reply = async { request.send().await?.error_for_status()?.json::<Reply>().await };
        let Reply { report, has_given_up, acd_owners } = match reply.await {
            Ok(reply) => reply,
            Err(error) => {
                tracing::debug!(node, %error, "a node did not answer a probe");
                return if is_refused(error) { Answer::Refused } else { Answer::Silent };
            }
        };
        let renewing = report.renewing.clone();
        self.other_nodes.write().hear(report, Instant::now());
        // Follow one node only, because their copies differ in age.
        if let Some(owners) = acd_owners
            && self.is_offline()
            && self.node_with_database().is_some_and(|first| first == node)
        {
            *self.acd_owners.write() = owners;
        }
        if has_given_up { Answer::GivenUp } else { Answer::Accepted { renewing } }
    }

    /// Answers another node's probe.
    pub(crate) fn answer_probe(&self, theirs: Report) -> Reply {
        let report = self.report();
        let needs_owners = theirs.renewing.is_none() && report.renewing.is_some();
        let has_given_up = !self.other_nodes.write().hear(theirs, Instant::now());
        let acd_owners = needs_owners.then(|| self.acd_owners.read().clone());
        Reply { report, has_given_up, acd_owners }
    }

    fn report(&self) -> Report {
        let renewing = self.has_database().then(|| {
            let others = self.other_nodes.read();
            others.iter().filter(|other| !other.is_late()).map(|other| other.node.clone()).collect()
        });
        Report {
            process: self.process.clone(),
            at: SystemClock.now(),
            is_in_doubt: self.is_in_doubt(),
            renewing,
            centres: self.centre_reports.lock().clone(),
        }
    }

    /// Sets what this node reports about its contact centres.
    pub(crate) fn report_centres(&self, centres: BTreeMap<AccountId, CentreReport>) {
        *self.centre_reports.lock() = centres;
    }

    /// Returns the other nodes' current reports about an account, by process.
    pub(crate) fn centre_reports(&self, account: &AccountId) -> Vec<(String, CentreReport)> {
        let (others, now) = (self.other_nodes.read(), Instant::now());
        (others.iter().filter_map(|other| other.current_report(now)))
            .filter_map(|report| {
                Some((report.process.clone(), report.centres.get(account)?.clone()))
            })
            .collect()
    }

    /// Returns the first other calls node that has just reported having the database.
    pub(crate) fn node_with_database(&self) -> Option<String> {
        let (others, now) = (self.other_nodes.read(), Instant::now());
        let found = others.iter().filter(|other| other.has_calls_role()).find(|other| {
            other.current_report(now).is_some_and(|report| report.renewing.is_some())
        });
        found.map(|other| other.node.clone())
    }
}

fn is_refused(error: reqwest::Error) -> bool {
    let error = anyhow::Error::new(error);
    let mut causes = error.chain().filter_map(|cause| cause.downcast_ref::<std::io::Error>());
    causes.any(|cause| cause.kind() == std::io::ErrorKind::ConnectionRefused)
}
