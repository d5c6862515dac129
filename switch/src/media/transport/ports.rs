//! The pool of free UDP port pairs.

use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use yunling_switch_contract::PortReservation;

/// The free pairs, in order of use. A released pair goes to the back of the queue, and is not
/// reused until its quarantine ends.
#[derive(Debug)]
pub(crate) struct PortPool {
    free: VecDeque<FreePair>,
    quarantine: Duration,
    pairs: usize,
    /// The number of available pairs reserved for legs that are about to be dialled.
    reserved: usize,
}

#[derive(Debug)]
struct FreePair {
    /// The even port. RTCP uses the next one.
    rtp: u16,
    /// `None` if the pair has never been used.
    released_at: Option<Instant>,
}

impl PortPool {
    /// Creates a pool of all the even/odd pairs within `ports`.
    pub(crate) fn new(ports: RangeInclusive<u16>, quarantine: Duration) -> Self {
        let last = *ports.end();
        let free: VecDeque<_> = ports
            .filter(|port| port % 2 == 0 && *port != 0 && *port < last)
            .map(|rtp| FreePair { rtp, released_at: None })
            .collect();
        Self { pairs: free.len(), free, quarantine, reserved: 0 }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.free.is_empty()
    }

    /// Whether more than `count` pairs are out of quarantine.
    fn has_more_than(&self, count: usize, now: Instant) -> bool {
        let is_available = |since| now.saturating_duration_since(since) >= self.quarantine;
        self.free.get(count).is_some_and(|free| free.released_at.is_none_or(is_available))
    }

    /// Takes the pair that has been free longest, and returns its RTP port. Returns `None` if all
    /// are in use, quarantined or reserved.
    pub(crate) fn take(&mut self, now: Instant) -> Option<u16> {
        self.take_leaving(self.reserved, now)
    }

    fn take_leaving(&mut self, count: usize, now: Instant) -> Option<u16> {
        self.has_more_than(count, now).then(|| self.free.pop_front()).flatten().map(|free| free.rtp)
    }

    pub(crate) fn release(&mut self, rtp: u16, now: Instant) {
        self.free.push_back(FreePair { rtp, released_at: Some(now) });
    }
}

/// Reserves a pair, provided that `spare_percent` of all pairs remain free.
pub(crate) fn reserve(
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

/// A pair in use. It returns to its pool when dropped.
#[derive(Debug)]
pub(crate) struct PortLease {
    rtp: u16,
    pool: Arc<Mutex<PortPool>>,
}

impl PortLease {
    /// Takes a pair from the pool.
    pub(crate) fn take(pool: &Arc<Mutex<PortPool>>, now: Instant) -> Option<Self> {
        let rtp = pool.lock().take(now)?;
        Some(Self { rtp, pool: Arc::clone(pool) })
    }

    /// Takes one of the reserved pairs.
    pub(crate) fn take_reserved(pool: &Arc<Mutex<PortPool>>, now: Instant) -> Option<Self> {
        let rtp = pool.lock().take_leaving(0, now)?;
        Some(Self { rtp, pool: Arc::clone(pool) })
    }

    /// The number of the pool's pairs that are in use.
    pub(crate) fn pairs_in_use(&self) -> usize {
        let pool = self.pool.lock();
        pool.pairs - pool.free.len()
    }

    /// The even port.
    pub(crate) fn rtp(&self) -> u16 {
        self.rtp
    }

    /// The odd port.
    pub(crate) fn rtcp(&self) -> u16 {
        self.rtp + 1
    }
}

impl Drop for PortLease {
    fn drop(&mut self) {
        self.pool.lock().release(self.rtp, Instant::now());
    }
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;

    const QUARANTINE: Duration = Duration::from_secs(4);

    #[test]
    fn pairs_start_on_even_ports_within_the_range() {
        for (range, pairs) in [
            (20_000..=20_005, vec![20_000, 20_002, 20_004]),
            (20_001..=20_004, vec![20_002]),
            (20_000..=20_000, vec![]),
            (20_001..=20_001, vec![]),
            (65_534..=65_535, vec![65_534]),
            (0..=3, vec![2]),
            (RangeInclusive::new(1, 0), vec![]),
        ] {
            let mut pool = PortPool::new(range.clone(), QUARANTINE);
            let now = Instant::now();
            let got: Vec<_> = std::iter::from_fn(|| pool.take(now)).collect();
            assert_eq!(got, pairs, "{range:?}");
        }
    }

    #[test]
    fn released_pairs_are_quarantined_and_reused_in_order() {
        let mut pool = PortPool::new(100..=105, QUARANTINE);
        let start = Instant::now();
        let (first, second) = (pool.take(start).unwrap(), pool.take(start).unwrap());
        pool.release(second, start);
        pool.release(first, start + Duration::from_secs(1));
        assert_eq!(pool.take(start), Some(104), "an unused pair is preferred to released ones");
        assert_eq!(pool.take(start + QUARANTINE - Duration::from_millis(1)), None);
        assert_eq!(pool.take(start + QUARANTINE), Some(second));
        assert_eq!(pool.take(start + QUARANTINE), None);
        assert_eq!(pool.take(start + QUARANTINE + Duration::from_secs(1)), Some(first));
        assert_eq!(pool.take(start + QUARANTINE * 9), None, "all pairs are in use");
    }

    #[test]
    fn a_reserved_pair_goes_to_no_other_leg() {
        let (pool, now) =
            (Arc::new(Mutex::new(PortPool::new(100..=109, QUARANTINE))), Instant::now());
        let mut reserved: Vec<_> = std::iter::from_fn(|| reserve(&pool, 20, now)).collect();
        assert_eq!(reserved.len(), 4, "one of five pairs is spare");
        let _spare = PortLease::take(&pool, now).unwrap();
        assert!(PortLease::take(&pool, now).is_none() && reserve(&pool, 0, now).is_none());
        let used = PortLease::take_reserved(&pool, now).unwrap();
        drop((reserved.pop(), used));
        assert!(reserve(&pool, 0, now).is_none(), "the used pair is in quarantine");
        assert!(reserve(&pool, 0, Instant::now() + QUARANTINE).is_some());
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
