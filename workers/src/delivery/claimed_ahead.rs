//! Deliveries that are claimed before they have a seat, so that a fast receiver's backlog costs one
//! claim for many callbacks. Pure.

use std::collections::HashMap;
use std::time::Duration;

use tokio::time::Instant;
use yunling_store::deliveries::Delivery;

/// A receiver is fast if it acknowledged its last callback within this time.
pub(super) const FAST_MS: u32 = 250;
/// How long a receiver counts as fast, and a claimed delivery may wait. A claim outlasts an attempt
/// by more than this.
const PATIENCE: Duration = Duration::from_secs(4);
/// Deliveries that may wait in total. Further ones stay in the database.
const CAPACITY: usize = 4_096;
/// Fast receivers that are remembered. Further ones are treated as slow.
const MAX_FAST: usize = 1_024;

#[derive(Debug, Default)]
pub(super) struct ClaimedAhead {
    /// When each fast endpoint last answered.
    fast: HashMap<i64, Instant>,
    /// By endpoint: when they were claimed, and the deliveries in order.
    waiting: HashMap<i64, (Instant, Vec<Delivery>)>,
    /// Those of endpoints that were slow or failed since, to be given back.
    withdrawn: Vec<Delivery>,
}

impl ClaimedAhead {
    /// Notes how an endpoint's attempt went.
    pub(super) fn answered(&mut self, endpoint: i64, is_fast: bool, now: Instant) {
        if !is_fast {
            self.fast.remove(&endpoint);
            self.withdrawn
                .extend(self.waiting.remove(&endpoint).into_iter().flat_map(|(_, rest)| rest));
        } else if self.fast.len() < MAX_FAST || self.fast.contains_key(&endpoint) {
            self.fast.insert(endpoint, now);
        }
    }

    pub(super) fn is_any_fast(&self) -> bool {
        !self.fast.is_empty()
    }

    /// Those of `due` that are worth claiming ahead.
    pub(super) fn choose(&self, due: impl Iterator<Item = Delivery>) -> Vec<Delivery> {
        let held: usize = self.waiting.values().map(|(_, deliveries)| deliveries.len()).sum();
        let fast = due.filter(|delivery| self.fast.contains_key(&delivery.endpoint_id));
        fast.take(CAPACITY.saturating_sub(held)).collect()
    }

    pub(super) fn add(&mut self, delivery: Delivery, now: Instant) {
        self.waiting.entry(delivery.endpoint_id).or_insert((now, Vec::new())).1.push(delivery);
    }

    /// Endpoints that have deliveries here.
    pub(super) fn endpoints(&self) -> Vec<i64> {
        self.waiting.keys().copied().collect()
    }

    /// Offers an endpoint's deliveries to `seat`, which returns those that still wait.
    pub(super) fn offer(
        &mut self,
        endpoint: i64,
        seat: impl FnOnce(Vec<Delivery>) -> Vec<Delivery>,
    ) {
        let Some((claimed_at, deliveries)) = self.waiting.remove(&endpoint) else { return };
        let rest = seat(deliveries);
        if !rest.is_empty() {
            self.waiting.insert(endpoint, (claimed_at, rest));
        }
    }

    /// When the oldest has waited too long.
    pub(super) fn expires_at(&self) -> Option<Instant> {
        self.waiting.values().map(|(claimed_at, _)| *claimed_at + PATIENCE).min()
    }

    /// Removes the deliveries that waited too long, or whose receiver is no longer fast.
    pub(super) fn take_stale(&mut self, now: Instant) -> Vec<Delivery> {
        self.fast.retain(|_, at| now < *at + PATIENCE);
        let stale = self.waiting.extract_if(|_, (claimed_at, _)| now >= *claimed_at + PATIENCE);
        stale.flat_map(|(_, (_, deliveries))| deliveries).chain(self.withdrawn.drain(..)).collect()
    }

    /// Removes all deliveries.
    pub(super) fn take_all(&mut self) -> Vec<Delivery> {
        let waiting = self.waiting.drain().flat_map(|(_, (_, deliveries))| deliveries);
        waiting.chain(self.withdrawn.drain(..)).collect()
    }
}
