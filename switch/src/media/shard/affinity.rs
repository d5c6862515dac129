//! Assigns all legs of a conversation to one shard (media thread), so that they can hear each other.

use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;
use yunling_switch_contract::ConversationHandle;

/// With this many legs, a shard needs between an eighth of a core (prompts) and most of one (WebRTC).
const BUSY_LEGS: usize = 400;

/// Chooses the shard with the fewest legs, given each one's index and legs. The `reserve` is chosen
/// only while all others are busy, which normally leaves a core to signalling and the database.
pub(crate) fn choose_shard(
    loads: impl Iterator<Item = (usize, usize)>,
    reserve: Option<usize>,
) -> Option<usize> {
    let load = |&(index, legs): &(usize, usize)| {
        if Some(index) == reserve { legs.max(BUSY_LEGS) } else { legs }
    };
    loads.min_by_key(load).map(|(index, _)| index)
}

/// The shard of each owner that has legs.
#[derive(Debug, Default)]
pub(crate) struct ShardAffinity(Mutex<HashMap<ConversationHandle, Assignment>>);

#[derive(Debug)]
struct Assignment {
    shard: usize,
    leases: usize,
}

/// Keeps an owner on its shard until dropped.
#[derive(Debug)]
pub(crate) struct ShardLease {
    owner: ConversationHandle,
    shard: usize,
    affinity: Arc<ShardAffinity>,
}

impl ShardAffinity {
    /// Returns a lease on the owner's shard, calling `choose` if it has none yet. Returns `None` if
    /// `choose` does.
    pub(crate) fn assign(
        self: &Arc<Self>,
        owner: ConversationHandle,
        choose: impl FnOnce() -> Option<usize>,
    ) -> Option<ShardLease> {
        let mut assignments = self.0.lock();
        let shard = match assignments.get_mut(&owner) {
            Some(assignment) => {
                assignment.leases += 1;
                assignment.shard
            }
            None => {
                let shard = choose()?;
                assignments.insert(owner, Assignment { shard, leases: 1 });
                shard
            }
        };
        Some(ShardLease { owner, shard, affinity: Arc::clone(self) })
    }

    /// The owner's shard, if it has any legs.
    pub(crate) fn shard_of(&self, owner: ConversationHandle) -> Option<usize> {
        self.0.lock().get(&owner).map(|assignment| assignment.shard)
    }
}

impl ShardLease {
    pub(crate) fn shard(&self) -> usize {
        self.shard
    }
}

impl Drop for ShardLease {
    fn drop(&mut self) {
        let mut assignments = self.affinity.0.lock();
        if let Some(assignment) = assignments.get_mut(&self.owner) {
            assignment.leases -= 1;
            if assignment.leases == 0 {
                assignments.remove(&self.owner);
            }
        }
    }
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn the_reserve_takes_calls_only_while_the_other_shards_are_busy() {
        for (legs, expected) in
            [([9, 5, 0], 1), ([400, 900, 0], 0), ([401, 900, 0], 2), ([500, 900, 600], 0)]
        {
            assert_eq!(choose_shard(legs.into_iter().enumerate(), Some(2)), Some(expected));
        }
        assert_eq!(choose_shard([(0, 0)].into_iter(), Some(0)), Some(0));
        assert_eq!(choose_shard([(0, 1), (1, 0)].into_iter(), None), Some(1));
    }

    #[test]
    fn an_owners_legs_stay_together_until_the_last_has_gone() {
        let affinity = Arc::<ShardAffinity>::default();
        let one = affinity.assign(ConversationHandle(1), || Some(3)).unwrap();
        let two = affinity.assign(ConversationHandle(1), || panic!("already assigned")).unwrap();
        assert_eq!((one.shard(), two.shard()), (3, 3));
        assert_eq!(affinity.assign(ConversationHandle(2), || Some(5)).unwrap().shard(), 5);
        drop(one);
        assert_eq!(
            affinity.assign(ConversationHandle(1), || panic!("one leg remains")).unwrap().shard(),
            3
        );
        assert_eq!(
            (affinity.shard_of(ConversationHandle(1)), affinity.shard_of(ConversationHandle(9))),
            (Some(3), None)
        );
        drop(two);
        assert_eq!(affinity.assign(ConversationHandle(1), || Some(7)).unwrap().shard(), 7);
        assert!(affinity.0.lock().is_empty());
        assert!(affinity.assign(ConversationHandle(1), || None).is_none());
    }
}
