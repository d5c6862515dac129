//! Caches the queue status that every agent's page requests every few seconds, so that a request
//! normally runs neither the ACD nor a query.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::OnceCell;
use yunling_app::centre::agents::queue_status::QueueStatus;
use yunling_app::conversations::finish::ConversationDetails;
use yunling_app::ports::AgentRef;
use yunling_domain::centre::Name;
use yunling_domain::centre::acd::QueueView;
use yunling_domain::{AccountId, Micros};
use yunling_store::centre::reports::{self, OwnTotals};

use crate::calls::ContactCentres;

const QUEUES_MAX_AGE_MS: i64 = 500;
/// Covers the calls that another node stores.
const TOTALS_MAX_AGE_MS: i64 = 60_000;
const TOTALS_TIMEOUT: Duration = Duration::from_secs(1);

/// An account's queues at one instant, shared by its agents.
#[derive(Default)]
pub(super) struct QueueSnapshot {
    at: Micros,
    queues: Vec<QueueView>,
}

/// Agents' totals, each kept until a call or period of that agent is stored.
#[derive(Default)]
pub(crate) struct TotalsCache(Mutex<HashMap<(AccountId, Name), Arc<CachedTotals>>>);

struct CachedTotals {
    at: Micros,
    totals: OnceCell<OwnTotals>,
}

impl TotalsCache {
    /// Call it after the commit. A query that is still running then fills a discarded entry.
    pub(crate) fn invalidate(&self, account: &AccountId, agent: &Name) {
        self.0.lock().remove(&(account.clone(), Arc::clone(agent)));
    }

    fn entry(&self, agent: &AgentRef, today: Micros, now: Micros) -> Arc<CachedTotals> {
        let empty = || Arc::new(CachedTotals { at: now, totals: OnceCell::new() });
        let mut entries = self.0.lock();
        let key = (agent.account.clone(), Arc::clone(&agent.number));
        let entry = entries.entry(key).or_insert_with(empty);
        if entry.at < today || !(0..TOTALS_MAX_AGE_MS).contains(&now.ms_since(entry.at)) {
            *entry = empty();
        }
        Arc::clone(entry)
    }
}

impl ContactCentres {
    /// Invalidates the totals of the agents whose legs have just been stored.
    pub(crate) fn invalidate_totals(&self, ended: &ConversationDetails) {
        for agent in self.agents_of(ended) {
            self.journal.totals.invalidate(&ended.attempt.queued.account, &agent);
        }
    }

    /// Returns `None` if the agent has been deleted.
    pub(crate) fn queue_status(&self, agent: &AgentRef) -> Option<QueueStatus> {
        let state = self.state(&agent.account);
        let (mut state, now) = (state.lock(), self.app.clock().now());
        if !(0..QUEUES_MAX_AGE_MS).contains(&now.ms_since(state.queue_snapshot.at)) {
            let mut queues = state.acd.queues(now);
            queues.iter_mut().for_each(|queue| queue.callers.clear());
            state.queue_snapshot = QueueSnapshot { at: now, queues };
        }
        let config = state.routing.agents.get(&agent.number)?;
        Some(QueueStatus::new(config, &state.queue_snapshot.queues))
    }

    /// Returns `None` while the database is slow or unavailable.
    pub(crate) async fn totals_today(&self, agent: &AgentRef) -> Option<OwnTotals> {
        let now = self.app.clock().now();
        let today = now.day_start(self.app.config().account(&agent.account)?.zone);
        let (entry, reader) =
            (self.journal.totals.entry(agent, today, now), self.app.store().reader());
        let read = || Box::pin(reports::own_totals(reader, &agent.account, &agent.number, today));
        let totals =
            self.app.store().writer().unless_unavailable(entry.totals.get_or_try_init(read));
        let totals = tokio::time::timeout(TOTALS_TIMEOUT, totals).await;
        totals.ok()?.ok().copied()
    }
}

#[cfg(test)]
mod tests {
    use yunling_domain::ApplicationId;

    use super::*;

    #[test]
    fn totals_are_kept_until_a_change_midnight_or_their_maximum_age() {
        let (account, application) = (AccountId::new("AC"), ApplicationId::new("app"));
        let agent = AgentRef { account, application, number: "1001".into() };
        let cache = TotalsCache::default();
        let read_at = |today_s: i64, now_s: i64| {
            cache.entry(&agent, Micros(today_s * 1_000_000), Micros(now_s * 1_000_000)).at.second()
        };
        assert_eq!([read_at(0, 1), read_at(0, 60), read_at(0, 61)], [1, 1, 61]);
        cache.invalidate(&agent.account, &"1002".into());
        assert_eq!(read_at(0, 62), 61);
        cache.invalidate(&agent.account, &agent.number);
        assert_eq!([read_at(0, 63), read_at(64, 65)], [63, 65]);
    }
}
