//! Concurrency limits for callbacks. Pure.
//!
//! Each receiver (an account's scheme, host and port: one endpoint row) has its own queue, so a
//! dead receiver slows no other, however many URLs it has. Each delivery in flight takes a slot. An
//! account gets at most half of all slots, however many dead receivers it has. First attempts of
//! one conversation are sent in sequence.

use std::collections::hash_map::Entry;
use std::collections::{HashMap, HashSet, VecDeque};

use yunling_domain::{AccountId, ConversationId, Micros};
use yunling_store::deliveries::Delivery;

/// The maximum number of idle queues retained only because their receivers did not respond.
const MAX_IDLE_SUSPECTS: usize = 10_000;
/// The maximum number of paused endpoints. Further ones are only limited to one delivery at a time.
const MAX_PAUSED: usize = 1_000;

/// Limits on deliveries in flight.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Limits {
    pub(crate) total: usize,
    pub(crate) per_endpoint: usize,
}

/// The endpoint queues and their deliveries in flight.
#[derive(Debug)]
pub(crate) struct EndpointQueues {
    limits: Limits,
    queues: HashMap<i64, EndpointQueue>,
    /// Slots in use by each account. Idle accounts have no entry.
    accounts: HashMap<AccountId, usize>,
    /// Keyed by delivery ID.
    in_flight: HashMap<String, Slot>,
    /// Conversations with a first attempt in flight. Tracked per endpoint, so that a dead CDR
    /// receiver does not delay status events to another receiver.
    first_attempts: HashSet<(i64, ConversationId)>,
    /// Endpoints that asked us to slow down, and when their pause ends.
    paused: HashMap<i64, Micros>,
}

#[derive(Debug, Default, Clone, Copy)]
struct EndpointQueue {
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
    first_attempt_of: Option<ConversationId>,
}

/// The result of [`EndpointQueues::pick`].
#[derive(Debug)]
pub(crate) struct Picked {
    /// Deliveries that got a slot and must be sent now.
    pub(crate) ready: Vec<Delivery>,
    /// Deliveries without a slot, in their original order per endpoint.
    pub(crate) rest: Vec<Delivery>,
    /// Whether any delivery must wait for a slot.
    pub(crate) has_backlog: bool,
}

impl EndpointQueues {
    pub(crate) fn new(limits: Limits) -> Self {
        Self {
            limits,
            queues: HashMap::new(),
            accounts: HashMap::new(),
            in_flight: HashMap::new(),
            first_attempts: HashSet::new(),
            paused: HashMap::new(),
        }
    }

    pub(crate) fn in_flight(&self) -> usize {
        self.in_flight.len()
    }

    /// Returns the number of endpoints with deliveries in flight.
    pub(crate) fn busy_endpoints(&self) -> usize {
        self.queues.values().filter(|queue| queue.in_flight > 0).count()
    }

    pub(crate) fn has_capacity(&self) -> bool {
        self.in_flight.len() < self.limits.total
    }

    /// Returns the endpoints that are at their limit or paused.
    pub(crate) fn full_endpoints(&self) -> Vec<i64> {
        let suspects_full = self.suspects_in_flight() >= self.suspects_limit();
        let full = self.queues.iter().filter(|(_, queue)| {
            queue.in_flight >= self.endpoint_limit(**queue) || (queue.suspect && suspects_full)
        });
        let full = full.map(|(endpoint, _)| *endpoint);
        let full = full.filter(|endpoint| !self.paused.contains_key(endpoint));
        full.chain(self.paused.keys().copied()).collect()
    }

    /// Returns whether only its endpoint's concurrency limit can keep this delivery waiting.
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
            waiting.retain_mut(|(endpoint, deliveries)| {
                let taken = self.pick_one(*endpoint, deliveries, &mut picked.rest);
                if taken.is_none() {
                    picked.rest.extend(deliveries.drain(..));
                }
                taken.map(|delivery| picked.ready.push(delivery)).is_some()
            });
        }
        picked.rest.extend(waiting.into_iter().flat_map(|(_, deliveries)| deliveries));
        picked.has_backlog = !picked.rest.is_empty();
        picked
    }

    /// Assigns a slot to the first eligible delivery in an endpoint's queue.
    fn pick_one(
        &mut self,
        endpoint: i64,
        deliveries: &mut VecDeque<Delivery>,
        skipped: &mut Vec<Delivery>,
    ) -> Option<Delivery> {
        while let Some(delivery) = deliveries.front() {
            if self.in_flight.contains_key(&delivery.event.id) {
                // Its claim expired during a stalled attempt, which will still finish by itself.
                deliveries.pop_front();
                continue;
            }
            let first_attempt_of =
                delivery.event.conversation_id.clone().filter(|_| delivery.tries == 0);
            if let Some(conversation) = &first_attempt_of
                && self.first_attempts.contains(&(endpoint, conversation.clone()))
            {
                skipped.extend(deliveries.pop_front());
                continue;
            }
            let queue = self.queues.get(&endpoint).copied().unwrap_or_default();
            let suspects_full = queue.suspect
                && (self.suspects_in_flight() >= self.suspects_limit()
                    || self.account_suspect_slots(&delivery.account)
                        >= self.account_suspects_limit());
            let account_full = self.account_slots(&delivery.account) >= self.account_limit();
            let endpoint_full = queue.in_flight >= self.endpoint_limit(queue) || suspects_full;
            if !self.has_capacity()
                || account_full
                || endpoint_full
                || self.paused.contains_key(&endpoint)
            {
                return None;
            }
            let delivery = deliveries.pop_front()?;
            self.take_slot(&delivery, first_attempt_of);
            return Some(delivery);
        }
        None
    }

    fn take_slot(&mut self, delivery: &Delivery, first_attempt_of: Option<ConversationId>) {
        let endpoint = delivery.endpoint_id;
        self.queues.entry(endpoint).or_default().in_flight += 1;
        if let Some(conversation) = &first_attempt_of {
            self.first_attempts.insert((endpoint, conversation.clone()));
        }
        let account = delivery.account.clone();
        *self.accounts.entry(account.clone()).or_default() += 1;
        self.in_flight
            .insert(delivery.event.id.clone(), Slot { endpoint, account, first_attempt_of });
    }

    /// Frees a slot. `responsive` is whether the receiver responded without an overload status, or
    /// `None` if it was not contacted.
    pub(crate) fn release(&mut self, id: &str, responsive: Option<bool>) {
        let Some(slot) = self.in_flight.remove(id) else { return };
        if let Some(conversation) = slot.first_attempt_of {
            self.first_attempts.remove(&(slot.endpoint, conversation));
        }
        if let Entry::Occupied(mut slots) = self.accounts.entry(slot.account) {
            *slots.get_mut() -= 1;
            if *slots.get() == 0 {
                slots.remove();
            }
        }
        let Some(queue) = self.queues.get_mut(&slot.endpoint) else { return };
        queue.in_flight -= 1;
        queue.suspect = responsive.map_or(queue.suspect, |responsive| !responsive);
        let idle = queue.in_flight == 0;
        if idle && (!queue.suspect || self.queues.len() > MAX_IDLE_SUSPECTS) {
            self.queues.remove(&slot.endpoint);
        }
    }

    fn endpoint_limit(&self, queue: EndpointQueue) -> usize {
        if queue.suspect { 1 } else { self.limits.per_endpoint }
    }

    fn account_slots(&self, account: &AccountId) -> usize {
        self.accounts.get(account).copied().unwrap_or(0)
    }

    fn account_suspect_slots(&self, account: &AccountId) -> usize {
        let suspect =
            |slot: &Slot| self.queues.get(&slot.endpoint).is_some_and(|queue| queue.suspect);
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
        self.queues.values().filter(|queue| queue.suspect).map(|queue| queue.in_flight).sum()
    }
}

#[cfg(test)]
#[path = "endpoint_queues_tests.rs"]
mod tests;
