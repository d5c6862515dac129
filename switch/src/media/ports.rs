//! Which UDP port pairs are free.

use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use yunling_switch_contract::PortReservation;

/// The free pairs, in the order in which they will be used: a pair that comes back goes to the end
/// of the queue, and rests there for the quarantine before it is given out again.
#[derive(Debug)]
pub(super) struct PortPool {
    free: VecDeque<Free>,
    quarantine: Duration,
    pairs: usize,
    /// So many of the rested pairs are promised to legs that are about to be dialled.
    reserved: usize,
}

#[derive(Debug)]
struct Free {
    /// The even port; RTCP has the one above.
    rtp: u16,
    /// Absent: never used.
    since: Option<Instant>,
}

impl PortPool {
    /// All pairs of an even port and the odd one above it that lie within `ports`.
    pub(super) fn new(ports: RangeInclusive<u16>, quarantine: Duration) -> Self {
        let last = *ports.end();
        let free: VecDeque<_> = ports
            .filter(|port| port % 2 == 0 && *port != 0 && *port < last)
            .map(|rtp| Free { rtp, since: None })
            .collect();
        Self { pairs: free.len(), free, quarantine, reserved: 0 }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.free.is_empty()
    }

    /// Whether more than `count` pairs have rested long enough.
    fn has_more_than(&self, count: usize, now: Instant) -> bool {
        let has_rested = |since| now.saturating_duration_since(since) >= self.quarantine;
        self.free.get(count).is_some_and(|free| free.since.is_none_or(has_rested))
    }

    /// The pair that has rested longest, by its RTP port; none if all are in use, resting or reserved.
    pub(super) fn take(&mut self, now: Instant) -> Option<u16> {
        self.take_leaving(self.reserved, now)
    }

    fn take_leaving(&mut self, count: usize, now: Instant) -> Option<u16> {
        self.has_more_than(count, now).then(|| self.free.pop_front()).flatten().map(|free| free.rtp)
    }

    /// Takes a pair back.
    pub(super) fn give_back(&mut self, rtp: u16, now: Instant) {
        self.free.push_back(Free { rtp, since: Some(now) });
    }
}

/// Reserves a pair, if `spare_percent` of all pairs stay free besides.
pub(super) fn reserve(
    pool: &Arc<Mutex<PortPool>>,
    spare_percent: u32,
    now: Instant,
) -> Option<PortReservation> {
    struct Release(Arc<Mutex<PortPool>>);

    impl Drop for Release {
        fn drop(&mut self) {
            self.0.lock().reserved -= 1;
        }
    }

    let mut ports = pool.lock();
    let spare = (ports.pairs * spare_percent as usize / 100).min(ports.pairs.saturating_sub(1));
    ports.has_more_than(ports.reserved + spare, now).then(|| {
        ports.reserved += 1;
        PortReservation::new(Release(Arc::clone(pool)))
    })
}

/// A pair in use; goes back to its pool when dropped.
#[derive(Debug)]
pub(super) struct PortLease {
    rtp: u16,
    pool: Arc<Mutex<PortPool>>,
}

impl PortLease {
    /// Takes a pair from the pool.
    pub(super) fn take(pool: &Arc<Mutex<PortPool>>, now: Instant) -> Option<Self> {
        let rtp = pool.lock().take(now)?;
        Some(Self { rtp, pool: Arc::clone(pool) })
    }

    /// Takes one of the reserved pairs.
    pub(super) fn take_reserved(pool: &Arc<Mutex<PortPool>>, now: Instant) -> Option<Self> {
        let rtp = pool.lock().take_leaving(0, now)?;
        Some(Self { rtp, pool: Arc::clone(pool) })
    }

    /// The even port.
    pub(super) fn rtp(&self) -> u16 {
        self.rtp
    }

    /// The odd port.
    pub(super) fn rtcp(&self) -> u16 {
        self.rtp + 1
    }
}

impl Drop for PortLease {
    fn drop(&mut self) {
        self.pool.lock().give_back(self.rtp, Instant::now());
    }
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "a test fails by panicking")]
mod tests {
    use super::*;

    const REST: Duration = Duration::from_secs(4);

    #[test]
    fn pairs_are_even_and_whole() {
        for (range, pairs) in [
            (20_000..=20_005, vec![20_000, 20_002, 20_004]),
            (20_001..=20_004, vec![20_002]),
            (20_000..=20_000, vec![]),
            (20_001..=20_001, vec![]),
            (65_534..=65_535, vec![65_534]),
            (0..=3, vec![2]),
            (RangeInclusive::new(1, 0), vec![]),
        ] {
            let mut pool = PortPool::new(range.clone(), REST);
            let now = Instant::now();
            let got: Vec<_> = std::iter::from_fn(|| pool.take(now)).collect();
            assert_eq!(got, pairs, "{range:?}");
        }
    }

    #[test]
    fn a_pair_rests_and_the_longest_rested_is_next() {
        let mut pool = PortPool::new(100..=105, REST);
        let start = Instant::now();
        let (first, second) = (pool.take(start).unwrap(), pool.take(start).unwrap());
        pool.give_back(second, start);
        pool.give_back(first, start + Duration::from_secs(1));
        assert_eq!(pool.take(start), Some(104), "an unused pair comes before those given back");
        assert_eq!(pool.take(start + REST - Duration::from_millis(1)), None);
        assert_eq!(pool.take(start + REST), Some(second));
        assert_eq!(pool.take(start + REST), None);
        assert_eq!(pool.take(start + REST + Duration::from_secs(1)), Some(first));
        assert_eq!(pool.take(start + REST * 9), None, "all in use");
    }

    #[test]
    fn a_reserved_pair_goes_to_no_other_leg() {
        let (pool, now) = (Arc::new(Mutex::new(PortPool::new(100..=109, REST))), Instant::now());
        let mut reserved: Vec<_> = std::iter::from_fn(|| reserve(&pool, 20, now)).collect();
        assert_eq!(reserved.len(), 4, "one of five pairs is spare");
        let _spare = PortLease::take(&pool, now).unwrap();
        assert!(PortLease::take(&pool, now).is_none() && reserve(&pool, 0, now).is_none());
        let used = PortLease::take_reserved(&pool, now).unwrap();
        drop((reserved.pop(), used));
        assert!(reserve(&pool, 0, now).is_none(), "the used pair is resting");
        assert!(reserve(&pool, 0, Instant::now() + REST).is_some());
        reserved.pop();
        assert!(
            PortLease::take(&pool, now).is_some(),
            "an unused reservation frees its pair at once"
        );
    }

    #[test]
    fn a_lease_gives_its_pair_back() {
        let pool = Arc::new(Mutex::new(PortPool::new(100..=101, Duration::ZERO)));
        let lease = PortLease::take(&pool, Instant::now()).unwrap();
        assert_eq!((lease.rtp(), lease.rtcp()), (100, 101));
        assert!(PortLease::take(&pool, Instant::now()).is_none());
        drop(lease);
        assert!(PortLease::take(&pool, Instant::now()).is_some());
    }
}
