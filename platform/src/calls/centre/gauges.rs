//! Exports this node's totals of callers, agents and phones as metrics.

use std::time::Duration;

use yunling_domain::centre::acd::Activity;

use crate::calls::ContactCentres;

const INTERVAL: Duration = Duration::from_secs(1);
const ACTIVITIES: [Activity; 6] = [
    Activity::SignedOff,
    Activity::Ready,
    Activity::Paused,
    Activity::Ringing,
    Activity::Talking,
    Activity::WrapUp,
];

impl ContactCentres {
    pub(super) async fn export_gauges(&self) {
        loop {
            self.set_gauges();
            tokio::time::sleep(INTERVAL).await;
        }
    }

    fn set_gauges(&self) {
        let (mut queues, mut agents, mut web_phones) = (Vec::new(), Vec::new(), 0);
        for account in self.account_ids() {
            let state = self.state(&account);
            let state = state.lock();
            queues.extend(state.acd.queues(self.app.clock().now()));
            // In a cluster, only the node that serves an agent counts them.
            let served = |agent: &str| self.serves(&state, agent);
            agents.extend(state.acd.agents().into_iter().filter(|view| served(&view.agent.number)));
            web_phones += state.streams.values().filter(|stream| stream.is_attached()).count();
        }
        let waiting: usize = queues.iter().map(|queue| queue.waiting).sum();
        let unstaffed = queues.iter().filter(|queue| queue.on_duty == 0);
        let unstaffed: usize = unstaffed.map(|queue| queue.waiting).sum();
        let pending: usize = queues.iter().map(|queue| queue.to_dial).sum();
        let longest_ms = queues.iter().map(|queue| queue.longest_wait_ms).max().unwrap_or(0);
        metrics::gauge!("yunling_queue_waiting_callers").set(waiting as f64);
        metrics::gauge!("yunling_queue_unstaffed_callers").set(unstaffed as f64);
        metrics::gauge!("yunling_queue_pending_calls").set(pending as f64);
        metrics::gauge!("yunling_queue_longest_wait_seconds").set(longest_ms as f64 / 1_000.0);
        for activity in ACTIVITIES {
            let count = agents.iter().filter(|view| view.activity == activity).count();
            metrics::gauge!("yunling_agents", "state" => activity.name()).set(count as f64);
        }
        let sip_phones = agents.iter().filter(|view| view.is_sip_registered).count();
        metrics::gauge!("yunling_phones_registered", "type" => "sip").set(sip_phones as f64);
        metrics::gauge!("yunling_phones_registered", "type" => "web").set(web_phones as f64);
    }
}
