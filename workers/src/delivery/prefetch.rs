//! Prefetched deliveries are claimed before they have a slot, so that one claim covers many
//! callbacks of a fast receiver's backlog. Pure.

use std::collections::HashMap;
use std::time::Duration;

use tokio::time::Instant;
use yunling_app::callbacks::ClaimedCallbacks;
use yunling_store::deliveries::Delivery;

/// A receiver is fast if it acknowledged its last callback within this time.
pub(super) const FAST_MS: u32 = 250;
/// How long a receiver counts as fast, and how long a claimed delivery may wait. The lease of a
/// claim is longer than this plus the attempt timeout.
const MAX_AGE: Duration = Duration::from_secs(4);
/// The maximum number of waiting deliveries. The rest stay in the database.
const CAPACITY: usize = 4_096;
/// The maximum number of fast receivers tracked. The rest are treated as slow.
const MAX_FAST: usize = 1_024;

#[derive(Debug, Default)]
pub(super) struct PrefetchBuffer {
    /// When each fast endpoint last responded.
    fast: HashMap<i64, Instant>,
    /// Each endpoint's claim time and ordered deliveries.
    waiting: HashMap<i64, (Instant, Vec<Delivery>)>,
    /// Deliveries to release, because their endpoint has since been slow or failed.
    withdrawn: Vec<Delivery>,
}

impl PrefetchBuffer {
    /// Records whether an endpoint's last attempt was fast.
    pub(super) fn record_attempt(&mut self, endpoint: i64, is_fast: bool, now: Instant) {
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

    /// Returns the deliveries in `due` that are worth prefetching.
    pub(super) fn choose(&self, due: impl Iterator<Item = Delivery>) -> Vec<Delivery> {
        let fast = due.filter(|delivery| self.fast.contains_key(&delivery.endpoint_id));
        fast.take(self.free_capacity()).collect()
    }

    pub(super) fn add(&mut self, delivery: Delivery, now: Instant) {
        self.waiting.entry(delivery.endpoint_id).or_insert((now, Vec::new())).1.push(delivery);
    }

    /// Adds deliveries that were claimed as they were inserted. Those that would not have been
    /// prefetched are withdrawn.
    pub(super) fn adopt(
        &mut self,
        claimed: ClaimedCallbacks,
        is_allowed: impl Fn(&Delivery) -> bool,
        now: Instant,
    ) {
        let ClaimedCallbacks { claimed_at, deliveries } = claimed;
        let mut free = if now < claimed_at + MAX_AGE { self.free_capacity() } else { 0 };
        for delivery in deliveries {
            if free > 0 && self.fast.contains_key(&delivery.endpoint_id) && is_allowed(&delivery) {
                free -= 1;
                self.add(delivery, claimed_at);
            } else {
                self.withdrawn.push(delivery);
            }
        }
    }

    fn free_capacity(&self) -> usize {
        CAPACITY.saturating_sub(self.waiting.values().map(|(_, deliveries)| deliveries.len()).sum())
    }

    pub(super) fn has_waiting(&self, endpoint: i64) -> bool {
        self.waiting.contains_key(&endpoint)
    }

    /// Returns the endpoints that have waiting deliveries.
    pub(super) fn endpoints(&self) -> Vec<i64> {
        self.waiting.keys().copied().collect()
    }

    /// Offers an endpoint's deliveries to `pick`, which returns those that must still wait.
    pub(super) fn offer(
        &mut self,
        endpoint: i64,
        pick: impl FnOnce(Vec<Delivery>) -> Vec<Delivery>,
    ) {
        let Some((claimed_at, deliveries)) = self.waiting.remove(&endpoint) else { return };
        let rest = pick(deliveries);
        if !rest.is_empty() {
            self.waiting.insert(endpoint, (claimed_at, rest));
        }
    }

    /// Returns when the oldest waiting delivery becomes stale.
    pub(super) fn expires_at(&self) -> Option<Instant> {
        self.waiting.values().map(|(claimed_at, _)| *claimed_at + MAX_AGE).min()
    }

    /// Removes the deliveries that waited too long, or whose receiver is no longer fast.
    pub(super) fn take_stale(&mut self, now: Instant) -> Vec<Delivery> {
        self.fast.retain(|_, at| now < *at + MAX_AGE);
        let stale = self.waiting.extract_if(|_, (claimed_at, _)| now >= *claimed_at + MAX_AGE);
        stale.flat_map(|(_, (_, deliveries))| deliveries).chain(self.withdrawn.drain(..)).collect()
    }

    /// Removes all deliveries.
    pub(super) fn take_all(&mut self) -> Vec<Delivery> {
        let waiting = self.waiting.drain().flat_map(|(_, (_, deliveries))| deliveries);
        waiting.chain(self.withdrawn.drain(..)).collect()
    }
}
