//! Passes callbacks from the transaction that stores them straight to this node's deliverer, which
//! then need neither read nor claim them.
//!
//! The deliverer makes an *offer* for each receiver that keeps up. Within it, callbacks are inserted
//! as already claimed. If one is lost on the way, its claim expires like any other.

use std::collections::HashMap;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::Instant;
use yunling_store::deliveries::Delivery;

/// How many callbacks one offer covers.
const OFFER_SIZE: u32 = 128;
const OFFER_LIFETIME: Duration = Duration::from_secs(4);
/// Callbacks to further receivers are polled for.
const MAX_OFFERS: usize = 256;

/// The callbacks that one transaction claimed.
#[derive(Debug)]
pub struct ClaimedCallbacks {
    pub claimed_at: Instant,
    pub deliveries: Vec<Delivery>,
}

#[derive(Debug)]
struct Offer {
    remaining: u32,
    claim_ms: i64,
    expires_at: Instant,
}

#[derive(Debug, Default)]
pub struct Handoff {
    /// Keyed by receiver ID.
    offers: Mutex<HashMap<i64, Offer>>,
    /// Bounded by the offers, which only a running deliverer renews.
    committed: Mutex<Vec<ClaimedCallbacks>>,
    arrived: Notify,
}

impl Handoff {
    /// Makes or renews the offer for a receiver. Its callbacks are claimed for `claim_ms`.
    pub fn offer(&self, endpoint: i64, claim_ms: i64, now: Instant) {
        let mut offers = self.offers.lock();
        offers.remove(&endpoint);
        if offers.len() >= MAX_OFFERS {
            offers.retain(|_, offer| now < offer.expires_at);
        }
        if offers.len() < MAX_OFFERS {
            let expires_at = now + OFFER_LIFETIME;
            offers.insert(endpoint, Offer { remaining: OFFER_SIZE, claim_ms, expires_at });
        }
    }

    pub fn withdraw(&self, endpoint: i64) {
        self.offers.lock().remove(&endpoint);
    }

    pub fn withdraw_all(&self) {
        self.offers.lock().clear();
    }

    /// Uses a receiver's offer for one callback. Returns the duration of its claim in milliseconds.
    pub(crate) fn reserve(&self, endpoint: i64, now: Instant) -> Option<i64> {
        let mut offers = self.offers.lock();
        let offer = offers.get_mut(&endpoint).filter(|offer| now < offer.expires_at)?;
        offer.remaining = offer.remaining.checked_sub(1)?;
        Some(offer.claim_ms)
    }

    /// Passes on callbacks whose transaction has committed.
    pub fn send(&self, claimed: ClaimedCallbacks) {
        self.committed.lock().push(claimed);
        self.arrived.notify_one();
    }

    /// Waits until there may be callbacks to [`take`](Self::take).
    pub async fn arrived(&self) {
        self.arrived.notified().await;
    }

    pub fn take(&self) -> Vec<ClaimedCallbacks> {
        std::mem::take(&mut self.committed.lock())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_offer_ends_when_used_up_expired_or_withdrawn() {
        let (handoff, now) = (Handoff::default(), Instant::now());
        handoff.offer(1, 25_000, now);
        assert_eq!(handoff.reserve(2, now), None);
        assert_eq!((0..200).filter_map(|_| handoff.reserve(1, now)).count(), 128);
        handoff.offer(1, 25_000, now);
        assert_eq!(handoff.reserve(1, now), Some(25_000));
        assert_eq!(handoff.reserve(1, now + OFFER_LIFETIME), None);
        handoff.withdraw(1);
        assert_eq!(handoff.reserve(1, now), None);
    }

    #[test]
    fn offers_are_bounded_and_expired_ones_make_way() {
        let (handoff, now) = (Handoff::default(), Instant::now());
        (0..=300).for_each(|endpoint| handoff.offer(endpoint, 1, now));
        assert_eq!(handoff.reserve(300, now), None);
        let later = now + OFFER_LIFETIME;
        handoff.offer(300, 1, later);
        assert_eq!(handoff.reserve(300, later), Some(1));
    }
}
