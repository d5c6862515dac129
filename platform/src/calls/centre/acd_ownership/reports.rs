//! Reports a former owner's agents and callers to the other nodes, and shows their callers here.

use yunling_domain::centre::acd::{CallerView, QueueView};
use yunling_domain::{AccountId, Micros};

use super::{AccountState, ContactCentres};
use crate::cluster::Cluster;
use crate::cluster::probe::{CallerReport, CentreReport, QueueReport};

impl ContactCentres {
    pub(super) fn publish_reports(&self, cluster: &Cluster) {
        let now = self.app.clock().now();
        let reports = self.account_ids().into_iter().filter_map(|account| {
            let report = self.state(&account).lock().report(cluster, now)?;
            (report != CentreReport::default()).then_some((account, report))
        });
        cluster.report_centres(reports.collect());
    }

    /// Adds the callers who wait on former owners. They come first.
    pub(crate) fn with_callers_elsewhere(
        &self,
        account: &AccountId,
        mut queues: Vec<QueueView>,
    ) -> Vec<QueueView> {
        let Some(cluster) = self.cluster() else { return queues };
        let now = self.app.clock().now();
        for (_, mut report) in cluster.centre_reports(account) {
            for view in &mut queues {
                let Some(queue) = report.queues.remove(&*view.queue.name) else { continue };
                view.waiting += queue.waiting;
                view.longest_wait_ms = view.longest_wait_ms.max(queue.longest_wait_ms);
                let callers = queue.callers.into_iter().map(|caller| CallerView {
                    conversation: caller.conversation,
                    number: caller.number,
                    since: now.plus_ms(-caller.wait_ms),
                    earlier_wait_ms: caller.earlier_wait_ms,
                    is_ringing: caller.is_ringing,
                });
                view.callers.splice(..0, callers);
                view.callers.truncate(CallerView::MAX_PER_QUEUE);
            }
        }
        queues
    }
}

impl AccountState {
    fn report(&self, cluster: &Cluster, now: Micros) -> Option<CentreReport> {
        let ownership = &self.ownership;
        // An owner without the database may be about to become a former one.
        let is_leaving = ownership.owns_acd && !(cluster.has_database() && cluster.is_settled());
        if !is_leaving && ownership.left_at.is_none() {
            return None;
        }
        let mut busy = self.all_agents();
        busy.retain(|agent| self.is_busy(agent));
        let mut report = CentreReport::default();
        if cluster.is_settled() && !is_leaving {
            report.wanted = &self.agents_for_waiting_callers(now) | &busy;
        }
        report.retained = if is_leaving { busy } else { ownership.retained.clone() };
        if !cluster.is_in_doubt() {
            let queues = self.acd.queues(now).into_iter().filter(|view| view.waiting > 0);
            report.queues =
                queues.map(|view| (view.queue.name.to_string(), report_queue(view, now))).collect();
        }
        Some(report)
    }
}

fn report_queue(view: QueueView, now: Micros) -> QueueReport {
    let callers = view.callers.into_iter().map(|caller| CallerReport {
        conversation: caller.conversation,
        number: caller.number,
        wait_ms: now.ms_since(caller.since),
        earlier_wait_ms: caller.earlier_wait_ms,
        is_ringing: caller.is_ringing,
    });
    QueueReport {
        waiting: view.waiting,
        longest_wait_ms: view.longest_wait_ms,
        callers: callers.collect(),
    }
}
