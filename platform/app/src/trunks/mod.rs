//! This node's in-memory view of its trunks: health, load and call results. The outbound policy
//! reads it for every call.

mod counts;
pub mod drain;
mod messages;
mod query;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};
use std::time::Instant;

use arc_swap::ArcSwap;
use counts::TrunkCounters;
pub use counts::TrunkTotals;
pub use drain::drain;
use messages::LastMessages;
pub use messages::TrunkMessage;
use parking_lot::Mutex;
pub use query::{TrunkView, get, list, list_messages};
use yunling_domain::Micros;
use yunling_domain::trunk_health::{
    ProbeState, Registration, TrunkHealth, TrunkHealthConfig, TrunkObservation, TrunkState,
    TrunkStatus,
};

use crate::config::snapshot::{ConfigSnapshot, Trunk};
use crate::ports::TrunkLoads;

/// The runtime state of every enabled trunk.
#[derive(Default)]
pub struct Trunks {
    entries: Mutex<BTreeMap<Arc<str>, TrunkEntry>>,
    draining: ArcSwap<BTreeSet<String>>,
    down: ArcSwap<BTreeSet<String>>,
    unavailable: ArcSwap<BTreeSet<String>>,
    loads: OnceLock<Arc<dyn TrunkLoads>>,
}

struct TrunkEntry {
    /// The trunk's configuration, used to detect a change of address, which resets its health.
    trunk: Arc<Trunk>,
    health: TrunkHealth,
    messages: LastMessages,
    counters: TrunkCounters,
}

/// A change of a trunk's state.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TrunkStateChange {
    pub trunk: Arc<str>,
    /// The new status.
    pub status: TrunkStatus,
}

/// A trunk's runtime state at one moment.
#[derive(Debug, Clone)]
pub struct TrunkSnapshot {
    pub status: TrunkStatus,
    /// `None` if the trunk does not register.
    pub registration: Option<Registration>,
    /// Its responses to OPTIONS.
    pub probing: ProbeState,
    /// Calls in progress.
    pub calls: u32,
    /// Calls sent in the last second.
    pub cps: u32,
    /// Totals since this process started.
    pub counts: TrunkTotals,
}

impl Trunks {
    /// Applies the configuration. New and moved trunks start with unknown health, removed ones are
    /// dropped, and the rest are unaffected.
    pub(crate) fn sync_config(&self, config: &ConfigSnapshot, now: Micros) {
        let mut entries = self.entries.lock();
        let mut previous = std::mem::take(&mut *entries);
        for trunk in config.trunks().filter(|trunk| trunk.enabled) {
            let previous_entry = previous.remove(&trunk.name);
            let (old, counters) = match previous_entry {
                Some(TrunkEntry { trunk: old, health, messages, counters }) => {
                    (Some((old, health, messages)), counters)
                }
                None => (None, TrunkCounters::default()),
            };
            let (health, messages) = match old {
                Some((old, health, messages)) if old.has_same_connection(trunk) => {
                    (health, messages)
                }
                _ => {
                    let expected = TrunkHealthConfig { registers: trunk.register.is_some() };
                    (TrunkHealth::new(expected, now), LastMessages::default())
                }
            };
            let entry = TrunkEntry { trunk: Arc::clone(trunk), health, messages, counters };
            entries.insert(Arc::clone(&trunk.name), entry);
        }
        let draining = config.draining().keys().map(ToString::to_string).collect();
        self.draining.store(Arc::new(draining));
        self.publish(&entries);
    }

    /// Returns the trunks that are down or draining. A request that can use only these is rejected.
    pub fn known_down(&self) -> Arc<BTreeSet<String>> {
        self.down.load_full()
    }

    /// Returns the trunks that get no calls now: [`Self::known_down`], and those still registering.
    pub fn unavailable(&self) -> Arc<BTreeSet<String>> {
        self.unavailable.load_full()
    }

    /// Updates a trunk's health, and returns its state change, if any. Ignores trunks that are no
    /// longer configured.
    pub fn record_observation(
        &self,
        trunk: &str,
        observation: TrunkObservation,
        now: Micros,
    ) -> Option<TrunkStateChange> {
        let mut entries = self.entries.lock();
        let entry = entries.get_mut(trunk)?;
        let was_accepting_calls = entry.health.accepts_calls();
        let changed = entry.health.observe(now, observation);
        let state_change = changed.then(|| TrunkStateChange {
            trunk: Arc::clone(&entry.trunk.name),
            status: entry.health.status().clone(),
        });
        if changed || entry.health.accepts_calls() != was_accepting_calls {
            self.publish(&entries);
        }
        state_change
    }

    /// Advances time, and returns the resulting state changes.
    pub fn tick(&self, now: Micros) -> Vec<TrunkStateChange> {
        let mut entries = self.entries.lock();
        let changes = entries.values_mut().filter_map(|entry| {
            entry.health.tick(now).then(|| TrunkStateChange {
                trunk: Arc::clone(&entry.trunk.name),
                status: entry.health.status().clone(),
            })
        });
        let changes: Vec<TrunkStateChange> = changes.collect();
        if !changes.is_empty() {
            self.publish(&entries);
        }
        changes
    }

    /// Returns a trunk's state; `None` if it is disabled or not configured.
    pub fn snapshot(&self, trunk: &str, now: Micros) -> Option<TrunkSnapshot> {
        let calls = self.loads.get().map_or(0, |loads| loads.calls(trunk));
        let entries = self.entries.lock();
        let entry = entries.get(trunk)?;
        Some(TrunkSnapshot {
            status: entry.health.status().clone(),
            registration: entry.health.registration().cloned(),
            probing: entry.health.probes().clone(),
            calls,
            cps: entry.counters.cps(now),
            counts: entry.counters.counts().clone(),
        })
    }

    /// Records a SIP message exchanged with a trunk outside any call.
    pub fn record_message(&self, trunk: &str, at: Instant, message: TrunkMessage) {
        if let Some(entry) = self.entries.lock().get_mut(trunk) {
            entry.messages.add(at, message);
        }
    }

    /// Returns a trunk's recent SIP messages outside calls, oldest first.
    pub fn last_messages(&self, trunk: &str) -> Vec<TrunkMessage> {
        self.entries.lock().get(trunk).map(|entry| entry.messages.all()).unwrap_or_default()
    }

    /// Sets the source of per-trunk call counts. Later calls are ignored.
    pub fn set_load_source(&self, loads: Arc<dyn TrunkLoads>) {
        // A process has one dispatcher.
        let _ = self.loads.set(loads);
    }

    pub fn record_dialled(&self, trunk: &str, now: Micros) {
        self.update_counters(trunk, |counters| counters.record_dialled(now));
    }

    pub fn record_answered(&self, trunk: &str) {
        self.update_counters(trunk, |counters| counters.counts.answered += 1);
    }

    /// Counts a call that ended unanswered. `cause` is its SIP status or another reason.
    pub fn record_failed(&self, trunk: &str, cause: &str) {
        self.update_counters(trunk, |counters| counters.record_failed(cause));
    }

    /// Counts a call that failed over from this trunk to the next.
    pub fn record_failover(&self, trunk: &str) {
        self.update_counters(trunk, |counters| counters.counts.failed_over += 1);
    }

    /// Counts a call that skipped this trunk because it was unavailable.
    pub fn record_skipped(&self, trunk: &str) {
        self.update_counters(trunk, |counters| counters.counts.skipped += 1);
    }

    fn update_counters(&self, trunk: &str, change: impl FnOnce(&mut TrunkCounters)) {
        if let Some(entry) = self.entries.lock().get_mut(trunk) {
            change(&mut entry.counters);
        }
    }

    fn publish(&self, entries: &BTreeMap<Arc<str>, TrunkEntry>) {
        let draining = self.draining.load();
        let names = |excluded: &dyn Fn(&TrunkHealth) -> bool| {
            let excluded = entries.values().filter(|entry| excluded(&entry.health));
            let names = excluded.map(|entry| entry.trunk.name.to_string());
            Arc::new(names.chain(draining.iter().cloned()).collect::<BTreeSet<_>>())
        };
        self.down.store(names(&|health| health.status().state == TrunkState::Down));
        self.unavailable.store(names(&|health| !health.accepts_calls()));
    }
}

#[cfg(test)]
mod tests;
