//! Concurrency limits for callbacks. Pure.
//!
//! Each receiver (an account's scheme, host and port: one endpoint row) has its own lane, so a dead
//! receiver slows no other, however many URLs it has. An account gets at most half of all slots,
//! however many dead receivers it has. First attempts of one conversation are sent in sequence.

use std::collections::hash_map::Entry;
use std::collections::{HashMap, HashSet, VecDeque};

use yunling_domain::{AccountId, ConversationId, Micros};
use yunling_store::deliveries::Delivery;

/// The maximum number of idle lanes retained only because their receivers did not respond.
const MAX_IDLE_SUSPECTS: usize = 10_000;
/// The maximum number of paused lanes. Further ones are only narrowed.
const MAX_PAUSED: usize = 1_000;

/// Limits on deliveries in flight.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Limits {
    pub(crate) total: usize,
    pub(crate) per_endpoint: usize,
}

/// The lanes and their deliveries in flight.
#[derive(Debug)]
pub(crate) struct Lanes {
    limits: Limits,
    lanes: HashMap<i64, Lane>,
    /// Slots in use by each account. Idle accounts have no entry.
    accounts: HashMap<AccountId, usize>,
    /// Keyed by delivery ID.
    in_flight: HashMap<String, Slot>,
    /// Conversations with a first attempt in flight. Tracked per endpoint, so that a dead CDR
    /// receiver does not delay status events to another receiver.
    heads: HashSet<(i64, ConversationId)>,
    /// Endpoints that asked us to slow down, and when their pause ends.
    paused: HashMap<i64, Micros>,
}

#[derive(Debug, Default, Clone, Copy)]
struct Lane {
    in_flight: usize,
    /// The last attempt got no response or an overload status. Until it responds normally, the
    /// receiver gets one delivery at a time, and all suspect receivers share at most half of the
    /// slots.
    suspect: bool,
}

#[derive(Debug)]
struct Slot {
    endpoint: i64,
    account: AccountId,
    head_of: Option<ConversationId>,
}

/// The result of [`Lanes::pick`].
#[derive(Debug)]
pub(crate) struct Picked {
    /// Deliveries that got a slot and must be sent now.
    pub(crate) ready: Vec<Delivery>,
    /// Deliveries without a slot, in their original order per endpoint.
    pub(crate) rest: Vec<Delivery>,
    /// Whether any delivery must wait for a slot.
    pub(crate) has_backlog: bool,
}

impl Lanes {
    pub(crate) fn new(limits: Limits) -> Self {
        Self {
            limits,
            lanes: HashMap::new(),
            accounts: HashMap::new(),
            in_flight: HashMap::new(),
            heads: HashSet::new(),
            paused: HashMap::new(),
        }
    }

    pub(crate) fn in_flight(&self) -> usize {
        self.in_flight.len()
    }

    /// Returns the number of endpoints with deliveries in flight.
    pub(crate) fn busy_endpoints(&self) -> usize {
        self.lanes.values().filter(|lane| lane.in_flight > 0).count()
    }

    pub(crate) fn has_capacity(&self) -> bool {
        self.in_flight.len() < self.limits.total
    }

    /// Returns the endpoints that are at their limit or paused.
    pub(crate) fn full_endpoints(&self) -> Vec<i64> {
        let suspects_full = self.suspects_in_flight() >= self.suspects_limit();
        let full = self.lanes.iter().filter(|(_, lane)| {
            lane.in_flight >= self.width(**lane) || (lane.suspect && suspects_full)
        });
        let full = full.map(|(endpoint, _)| *endpoint);
        let full = full.filter(|endpoint| !self.paused.contains_key(endpoint));
        full.chain(self.paused.keys().copied()).collect()
    }

    /// Returns whether only its lane's width can keep this delivery waiting.
    pub(crate) fn is_unconstrained(&self, delivery: &Delivery) -> bool {
        self.has_capacity()
            && self.account_slots(&delivery.account) < self.account_limit()
            && !self.paused.contains_key(&delivery.endpoint_id)
    }

    /// Pauses new deliveries to an endpoint until `until`.
    pub(crate) fn pause(&mut self, endpoint: i64, until: Micros) {
        if let Some(end) = self.paused.get_mut(&endpoint) {
            *end = until.max(*end);
        } else if self.paused.len() < MAX_PAUSED {
            self.paused.insert(endpoint, until);
        }
    }

    /// Removes expired pauses.
    pub(crate) fn resume(&mut self, now: Micros) {
        self.paused.retain(|_, until| *until > now);
    }

    /// Returns the accounts that are at their limit.
    pub(crate) fn full_accounts(&self) -> Vec<AccountId> {
        let full = self.accounts.iter().filter(|(_, slots)| **slots >= self.account_limit());
        full.map(|(account, _)| account.clone()).collect()
    }

    /// Assigns slots to as many of `due` as possible, round-robin over endpoints and in the given
    /// order within each.
    pub(crate) fn pick(&mut self, due: Vec<Delivery>) -> Picked {
        let mut waiting: Vec<(i64, VecDeque<Delivery>)> = Vec::new();
        let mut indexes = HashMap::new();
        for delivery in due {
            let endpoint = delivery.endpoint_id;
            let index = *indexes.entry(endpoint).or_insert_with(|| {
                waiting.push((endpoint, VecDeque::new()));
                waiting.len() - 1
            });
            waiting[index].1.push_back(delivery);
        }
        let mut picked = Picked { ready: Vec::new(), rest: Vec::new(), has_backlog: false };
        while !waiting.is_empty() && self.has_capacity() {
            waiting.retain_mut(|(endpoint, queue)| {
                let taken = self.pick_one(*endpoint, queue, &mut picked.rest);
                if taken.is_none() {
                    picked.rest.extend(queue.drain(..));
                }
                taken.map(|delivery| picked.ready.push(delivery)).is_some()
            });
        }
        picked.rest.extend(waiting.into_iter().flat_map(|(_, queue)| queue));
        picked.has_backlog = !picked.rest.is_empty();
        picked
    }

    /// Assigns a slot to the first eligible delivery in an endpoint's queue.
    fn pick_one(
        &mut self,
        endpoint: i64,
        queue: &mut VecDeque<Delivery>,
        skipped: &mut Vec<Delivery>,
    ) -> Option<Delivery> {
        while let Some(delivery) = queue.front() {
            if self.in_flight.contains_key(&delivery.event.id) {
                // Its claim expired during a stalled attempt, which will still finish by itself.
                queue.pop_front();
                continue;
            }
            let head_of = delivery.event.conversation_id.clone().filter(|_| delivery.tries == 0);
            if let Some(conversation) = &head_of
                && self.heads.contains(&(endpoint, conversation.clone()))
            {
                skipped.extend(queue.pop_front());
                continue;
            }
            let lane = self.lanes.get(&endpoint).copied().unwrap_or_default();
            let suspects_full = lane.suspect
                && (self.suspects_in_flight() >= self.suspects_limit()
                    || self.account_suspect_slots(&delivery.account)
                        >= self.account_suspects_limit());
            let account_full = self.account_slots(&delivery.account) >= self.account_limit();
            let lane_full = lane.in_flight >= self.width(lane) || suspects_full;
            if !self.has_capacity()
                || account_full
                || lane_full
                || self.paused.contains_key(&endpoint)
            {
                return None;
            }
            let delivery = queue.pop_front()?;
            self.take_slot(&delivery, head_of);
            return Some(delivery);
        }
        None
    }

    fn take_slot(&mut self, delivery: &Delivery, head_of: Option<ConversationId>) {
        let endpoint = delivery.endpoint_id;
        self.lanes.entry(endpoint).or_default().in_flight += 1;
        if let Some(conversation) = &head_of {
            self.heads.insert((endpoint, conversation.clone()));
        }
        let account = delivery.account.clone();
        *self.accounts.entry(account.clone()).or_default() += 1;
        self.in_flight.insert(delivery.event.id.clone(), Slot { endpoint, account, head_of });
    }

    /// Frees a slot. `responsive` is whether the receiver responded without an overload status, or
    /// `None` if it was not contacted.
    pub(crate) fn release(&mut self, id: &str, responsive: Option<bool>) {
        let Some(slot) = self.in_flight.remove(id) else { return };
        if let Some(conversation) = slot.head_of {
            self.heads.remove(&(slot.endpoint, conversation));
        }
        if let Entry::Occupied(mut slots) = self.accounts.entry(slot.account) {
            *slots.get_mut() -= 1;
            if *slots.get() == 0 {
                slots.remove();
            }
        }
        let Some(lane) = self.lanes.get_mut(&slot.endpoint) else { return };
        lane.in_flight -= 1;
        lane.suspect = responsive.map_or(lane.suspect, |responsive| !responsive);
        let idle = lane.in_flight == 0;
        if idle && (!lane.suspect || self.lanes.len() > MAX_IDLE_SUSPECTS) {
            self.lanes.remove(&slot.endpoint);
        }
    }

    fn width(&self, lane: Lane) -> usize {
        if lane.suspect { 1 } else { self.limits.per_endpoint }
    }

    fn account_slots(&self, account: &AccountId) -> usize {
        self.accounts.get(account).copied().unwrap_or(0)
    }

    fn account_suspect_slots(&self, account: &AccountId) -> usize {
        let suspect = |slot: &Slot| self.lanes.get(&slot.endpoint).is_some_and(|lane| lane.suspect);
        self.in_flight.values().filter(|slot| slot.account == *account && suspect(slot)).count()
    }

    /// An account's dead receivers get half of its slots, leaving the rest for its other receivers.
    fn account_suspects_limit(&self) -> usize {
        (self.account_limit() / 2).max(1)
    }

    /// An account gets half of all slots, however many receivers it has.
    fn account_limit(&self) -> usize {
        self.limits.total.div_ceil(2)
    }

    fn suspects_limit(&self) -> usize {
        (self.limits.total / 2).max(1)
    }

    fn suspects_in_flight(&self) -> usize {
        self.lanes.values().filter(|lane| lane.suspect).map(|lane| lane.in_flight).sum()
    }
}

#[cfg(test)]
#[path = "lanes_tests.rs"]
mod tests;
