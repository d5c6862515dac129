//! Limits the slots that one client address holds at once.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::net::{IpAddr, Ipv6Addr};
use std::sync::Arc;

use parking_lot::Mutex;

/// Clones share their counts.
#[derive(Clone)]
pub(crate) struct AddressLimit {
    per_address: usize,
    total: usize,
    counts: Arc<Mutex<Counts>>,
}

#[derive(Default)]
struct Counts {
    by_address: HashMap<IpAddr, usize>,
    total: usize,
}

/// Released when dropped.
pub(crate) struct Slot {
    address: IpAddr,
    counts: Arc<Mutex<Counts>>,
}

impl AddressLimit {
    pub(crate) fn new(per_address: usize, total: usize) -> Self {
        Self { per_address, total, counts: Arc::default() }
    }

    /// An IPv6 client is counted by its /64 network.
    pub(crate) fn try_acquire(&self, address: IpAddr) -> Option<Slot> {
        let address = match address.to_canonical() {
            IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() >> 64 << 64).into(),
            address @ IpAddr::V4(_) => address,
        };
        let mut counts = self.counts.lock();
        let held = counts.by_address.get(&address).copied().unwrap_or(0);
        (held < self.per_address && counts.total < self.total).then(|| {
            counts.by_address.insert(address, held + 1);
            counts.total += 1;
            Slot { address, counts: Arc::clone(&self.counts) }
        })
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        let mut counts = self.counts.lock();
        counts.total -= 1;
        if let Entry::Occupied(mut held) = counts.by_address.entry(self.address) {
            *held.get_mut() -= 1;
            if *held.get() == 0 {
                held.remove();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn slots_are_limited_by_address_and_in_total() {
        let (limit, mut slots) = (AddressLimit::new(1, 3), Vec::new());
        for (address, expected) in [
            ("192.0.2.1", true),
            ("::ffff:192.0.2.1", false),
            ("2001:db8::1", true),
            ("2001:db8::2", false),
            ("2001:db8:0:1::1", true),
            ("192.0.2.2", false),
        ] {
            let slot = limit.try_acquire(address.parse().unwrap());
            assert_eq!(slot.is_some(), expected, "{address}");
            slots.extend(slot);
        }
        slots.clear();
        assert!(limit.counts.lock().by_address.is_empty());
        assert!(limit.try_acquire("192.0.2.2".parse().unwrap()).is_some());
    }
}
