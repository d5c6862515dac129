//! A timing wheel for the legs' frames, so that a shard's legs do not all send at the same instant.

/// The length of a slot. A 20 ms frame has 10 slots.
pub(crate) const SLOT_MS: u64 = 2;

/// More slots than the longest frame has (60 ms: 30), so that a leg is never rescheduled into the
/// slot being served.
const SLOTS: usize = 32;

/// The number of legs that share a slot before another is used. This many packets are sent within
/// half a millisecond, and each slot in use costs a wake-up, which costs more than a packet. With
/// 20, CPU use measured 10 % higher at 100 and 300 legs, and packet timing was no better.
const LEGS_PER_SLOT: usize = 100;

/// Legs by the slot in which they are due. Slots are numbered from the wheel's start.
#[derive(Debug, Default)]
pub(crate) struct Wheel {
    slots: [Vec<u32>; SLOTS],
}

/// The number of slots between frames.
pub(crate) fn period(frame_ms: u8) -> u64 {
    u64::from(frame_ms) / SLOT_MS
}

impl Wheel {
    /// Adds a leg to a slot of the next frame: the fullest one below [`LEGS_PER_SLOT`], or else the
    /// emptiest. `next` is the next slot to be served.
    pub(crate) fn add(&mut self, leg: u32, next: u64, period: u64) {
        let legs = |slot: &u64| self.slots[index(*slot)].len();
        let frame = next..next + period;
        let slot = frame
            .clone()
            .filter(|slot| legs(slot) < LEGS_PER_SLOT)
            .max_by_key(legs)
            .or_else(|| frame.min_by_key(legs))
            .unwrap_or(next);
        self.insert(leg, slot);
    }

    pub(crate) fn insert(&mut self, leg: u32, slot: u64) {
        self.slots[index(slot)].push(leg);
    }

    /// Moves a slot's legs into `due`, which must be empty. Both allocations are reused.
    pub(crate) fn take(&mut self, slot: u64, due: &mut Vec<u32>) {
        std::mem::swap(&mut self.slots[index(slot)], due);
    }

    /// Removes a leg from whichever slot holds it.
    pub(crate) fn remove(&mut self, leg: u32) {
        for slot in &mut self.slots {
            slot.retain(|other| *other != leg);
        }
    }

    /// The first slot from `next` on, at most `within` ahead, in which a leg is due.
    pub(crate) fn next_busy(&self, next: u64, within: u64) -> u64 {
        (next..next + within)
            .find(|slot| !self.slots[index(*slot)].is_empty())
            .unwrap_or(next + within)
    }
}

fn index(slot: u64) -> usize {
    (slot % SLOTS as u64) as usize
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs the wheel over `slots`, and returns each (slot, leg) served.
    fn run(wheel: &mut Wheel, slots: std::ops::Range<u64>, periods: &[u64]) -> Vec<(u64, u32)> {
        let mut served = Vec::new();
        let mut due = Vec::new();
        for slot in slots {
            wheel.take(slot, &mut due);
            for leg in due.drain(..) {
                served.push((slot, leg));
                wheel.insert(leg, slot + periods[leg as usize]);
            }
        }
        served
    }

    #[test]
    fn each_leg_keeps_its_own_period() {
        for frame_ms in [10, 20, 30, 40, 50, 60] {
            let period = period(frame_ms);
            let mut wheel = Wheel::default();
            wheel.add(0, 1_000, period);
            let served = run(&mut wheel, 1_000..1_000 + 10 * period, &[period]);
            assert_eq!(served.len(), 10, "{frame_ms} ms");
            assert!(served.windows(2).all(|pair| pair[1].0 - pair[0].0 == period), "{frame_ms} ms");
        }
    }

    /// Returns the number of legs in each slot of a 20 ms frame, fullest first.
    fn slot_loads(legs: u32) -> Vec<usize> {
        let mut wheel = Wheel::default();
        for leg in 0..legs {
            wheel.add(leg, 7, 10);
        }
        let served = run(&mut wheel, 7..17, &vec![10; legs as usize]);
        let mut counts: Vec<usize> =
            (7..17).map(|slot| served.iter().filter(|(at, _)| *at == slot).count()).collect();
        counts.sort_unstable_by(|one, other| other.cmp(one));
        counts
    }

    #[test]
    fn few_legs_share_slots_and_many_are_spread_evenly() {
        assert_eq!(slot_loads(1), [1, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
        assert_eq!(slot_loads(250), [100, 100, 50, 0, 0, 0, 0, 0, 0, 0]);
        assert_eq!(slot_loads(1_000), [100; 10]);
        assert_eq!(slot_loads(2_000), [200; 10]);
    }

    #[test]
    fn a_removed_leg_is_not_served() {
        let mut wheel = Wheel::default();
        wheel.add(0, 0, 10);
        wheel.add(1, 0, 10);
        wheel.remove(0);
        assert!(run(&mut wheel, 0..40, &[10, 10]).iter().all(|(_, leg)| *leg == 1));
    }

    #[test]
    fn the_next_busy_slot_is_found() {
        let mut wheel = Wheel::default();
        assert_eq!(wheel.next_busy(5, 5), 10);
        wheel.insert(3, 8);
        assert_eq!(wheel.next_busy(5, 5), 8);
        assert_eq!(wheel.next_busy(5, 2), 7);
    }
}
