//! Claimed calls that wait for a channel. They stay in memory under their lease, so a full
//! trunk costs no writes.

use std::collections::HashMap;

use yunling_app::requests::direct_claims::BusyQueues;
use yunling_domain::{AccountId, Micros, RequestId};
use yunling_store::attempts::{Attempt, DialPriority};

use super::admission::Blocked;
use super::speech::SpeechState;
use crate::calls::runtime::event_log::EventLog;

/// The most calls of one priority that wait in memory; the rest wait in the database. The limit is
/// per priority, so a flood of notices cannot shut out captchas.
const CAPACITY_PER_PRIORITY: usize = 2_048;
/// No more calls of an account and priority are claimed once this many are waiting. That is enough
/// to fill the channels that come free before the next round, and leaves space for other accounts.
const ACCOUNT_QUOTA: usize = 8;
/// The quota for calls whose trunks are all down. It is higher so that they do not block the
/// account's other calls from free channels, but bounded because they take space from other
/// accounts.
const STALLED_QUOTA: usize = 64;
/// The quota for batch calls that wait for speech. Each batch or campaign is also limited to
/// [`ACCOUNT_QUOTA`].
const SPEECH_QUOTA: usize = 256;

/// The most calls of one priority per claim.
pub(super) const MAX_CLAIM: usize = 64;

/// The waiting calls, with round-robin state for their accounts.
#[derive(Default)]
pub(crate) struct WaitQueue {
    calls: Vec<WaitingCall>,
    /// The value of `serve_count` when each account was last served.
    last_served: HashMap<AccountId, u64>,
    serve_count: u64,
    batch_claims: RecentClaims,
}

/// The number of calls claimed in the current second and in the previous one.
#[derive(Default)]
struct RecentClaims {
    second: i64,
    calls: [usize; 2],
}

impl RecentClaims {
    fn counts_at(&self, now: Micros) -> [usize; 2] {
        match now.0 / 1_000_000 - self.second {
            0 => self.calls,
            1 => [0, self.calls[0]],
            _ => [0, 0],
        }
    }

    fn add(&mut self, now: Micros) {
        let [current, before] = self.counts_at(now);
        *self = Self { second: now.0 / 1_000_000, calls: [current + 1, before] };
    }

    /// Returns how many calls to claim next, given the number that are still waiting.
    fn next_claim_size(&self, now: Micros, waiting: usize) -> usize {
        self.counts_at(now)
            .iter()
            .sum::<usize>()
            .saturating_sub(waiting)
            .clamp(ACCOUNT_QUOTA, MAX_CLAIM)
    }
}

pub(crate) struct WaitingCall {
    pub(crate) attempt: Attempt,
    pub(crate) log: EventLog,
    /// The earliest time to try again, if a limit gives one.
    pub(crate) until: Option<Micros>,
    /// The limit that blocked the call at its last check. It is already in the event log.
    pub(crate) blocked_by: Option<Blocked>,
    pub(super) speech: SpeechState,
}

impl WaitingCall {
    pub(super) fn new(attempt: Attempt, log: EventLog, until: Option<Micros>) -> Self {
        Self { attempt, log, until, blocked_by: None, speech: SpeechState::default() }
    }

    fn is_batch_awaiting_speech(&self) -> bool {
        self.attempt.queued.priority == DialPriority::Batch && self.speech.is_pending()
    }

    /// Returns how many calls of this account and priority may wait for the same reason.
    fn quota(&self) -> usize {
        let for_trunks = self.blocked_by.as_ref().is_some_and(Blocked::is_waiting_for_trunks);
        if self.is_batch_awaiting_speech() {
            SPEECH_QUOTA
        } else if for_trunks || self.speech.is_pending() {
            // A notice that waits for speech holds no channel either.
            STALLED_QUOTA
        } else {
            ACCOUNT_QUOTA
        }
    }
}

impl WaitQueue {
    /// Returns how many calls of each priority the next claim may take. Batch calls are claimed no
    /// faster than they leave, because a batch that starts later cannot overtake the calls that
    /// wait here.
    pub(crate) fn claim_capacity(&self, now: Micros) -> [usize; DialPriority::ALL.len()] {
        DialPriority::ALL.map(|priority| {
            let calls =
                self.calls.iter().filter(|call| call.attempt.queued.priority == priority).count();
            let is_batch = priority == DialPriority::Batch;
            let claim =
                if is_batch { self.batch_claims.next_claim_size(now, calls) } else { MAX_CLAIM };
            CAPACITY_PER_PRIORITY.saturating_sub(calls).min(claim)
        })
    }

    /// Returns the queues whose new calls must wait in the database.
    pub(crate) fn busy_queues(&self, now: Micros) -> BusyQueues {
        let rows = self.calls.iter().map(|call| &call.attempt.queued);
        let capacities = DialPriority::ALL.into_iter().zip(self.claim_capacity(now));
        BusyQueues {
            accounts: rows.map(|row| (row.priority, row.account.clone())).collect(),
            priorities: capacities
                .filter_map(|(priority, capacity)| (capacity < MAX_CLAIM).then_some(priority))
                .collect(),
        }
    }

    /// Returns the pairs of priority and account that have reached a quota.
    pub(crate) fn saturated(&self) -> Vec<(DialPriority, AccountId)> {
        let waiters = self
            .calls
            .iter()
            .map(|call| (call.attempt.queued.priority, &call.attempt.queued.account, call.quota()));
        saturated(waiters)
    }

    /// Returns the batches and campaigns that have reached their quota of calls waiting for the
    /// speech provider.
    pub(crate) fn waiting_for_speech(&self) -> Vec<RequestId> {
        let mut counts: HashMap<&RequestId, usize> = HashMap::new();
        for call in self.calls.iter().filter(|call| call.is_batch_awaiting_speech()) {
            *counts.entry(&call.attempt.queued.request_id).or_default() += 1;
        }
        counts
            .into_iter()
            .filter(|(_, calls)| *calls >= ACCOUNT_QUOTA)
            .map(|(id, _)| id.clone())
            .collect()
    }

    /// Removes all calls and returns them in dispatch order: by priority, then round-robin across
    /// accounts (least recently served first), then by age.
    pub(crate) fn take_sorted(&mut self) -> Vec<WaitingCall> {
        let mut calls = std::mem::take(&mut self.calls);
        calls.sort_by_key(|call| (call.attempt.queued.due_at, call.attempt.id));
        let priorities_and_accounts =
            calls.iter().map(|call| (call.attempt.queued.priority, &call.attempt.queued.account));
        let keys = sort_keys(priorities_and_accounts, &self.last_served);
        let mut keyed: Vec<_> = keys.into_iter().zip(calls).collect();
        // The sort is stable, so calls with equal keys stay in order of age.
        keyed.sort_by_key(|(key, _)| *key);
        keyed.into_iter().map(|(_, call)| call).collect()
    }

    /// Records that an account got a channel.
    pub(crate) fn mark_served(&mut self, account: &AccountId) {
        self.serve_count += 1;
        self.last_served.insert(account.clone(), self.serve_count);
    }

    /// Clears the round-robin state if no calls are waiting.
    pub(crate) fn reset_if_empty(&mut self) {
        if self.calls.is_empty() {
            self.last_served.clear();
        }
    }

    /// Adds a call that was just claimed.
    pub(crate) fn push_claimed(&mut self, call: WaitingCall, now: Micros) {
        if call.attempt.queued.priority == DialPriority::Batch {
            self.batch_claims.add(now);
        }
        self.push(call);
    }

    /// Holds a call for the next round.
    pub(crate) fn push(&mut self, call: WaitingCall) {
        self.calls.push(call);
    }

    /// Returns when a call next needs checking even if no channel comes free: the earliest retry
    /// time or deadline.
    pub(crate) fn next_check_at(&self) -> Option<Micros> {
        self.calls
            .iter()
            .map(|call| {
                call.until
                    .unwrap_or(call.attempt.queued.deadline_at)
                    .min(call.attempt.queued.deadline_at)
            })
            .min()
    }

    pub(crate) fn len(&self) -> usize {
        self.calls.len()
    }
}

/// Returns the pairs of priority and account that have used up a quota. Each call comes with its
/// own quota.
fn saturated<'a>(
    waiters: impl Iterator<Item = (DialPriority, &'a AccountId, usize)>,
) -> Vec<(DialPriority, AccountId)> {
    let mut counts: HashMap<(DialPriority, &AccountId, usize), usize> = HashMap::new();
    for waiter in waiters {
        *counts.entry(waiter).or_default() += 1;
    }
    let full = counts.into_iter().filter(|((.., quota), calls)| calls >= quota);
    full.map(|((priority, account, _), _)| (priority, account.clone())).collect()
}

/// A call's priority, its rank among its account's calls of that priority, and when that account
/// was last served.
type SortKey = (DialPriority, usize, u64);

/// Returns the sort keys of calls that are given oldest first.
fn sort_keys<'a>(
    priorities_and_accounts: impl Iterator<Item = (DialPriority, &'a AccountId)>,
    last_served: &HashMap<AccountId, u64>,
) -> Vec<SortKey> {
    let mut ranks: HashMap<(DialPriority, &AccountId), usize> = HashMap::new();
    priorities_and_accounts
        .map(|(priority, account)| {
            let rank = ranks.entry((priority, account)).or_default();
            *rank += 1;
            (priority, *rank, last_served.get(account).copied().unwrap_or(0))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn calls_waiting_for_trunks_have_a_quota_too() {
        let account = AccountId::new("a");
        for (calls, quota, expected) in [
            (7, ACCOUNT_QUOTA, 0),
            (8, ACCOUNT_QUOTA, 1),
            (63, STALLED_QUOTA, 0),
            (64, STALLED_QUOTA, 1),
        ] {
            let waiters = (0..calls).map(|_| (DialPriority::Notice, &account, quota));
            assert_eq!(saturated(waiters).len(), expected, "{calls} {quota}");
        }
    }

    #[test]
    fn batch_claims_follow_the_rate_at_which_calls_leave() {
        let (mut claims, start) = (RecentClaims::default(), Micros(7_000_000));
        assert_eq!(claims.next_claim_size(start, 0), ACCOUNT_QUOTA);
        (0..30).for_each(|_| claims.add(start));
        assert_eq!(
            [0, 10, 30].map(|waiting| claims.next_claim_size(start, waiting)),
            [30, 20, ACCOUNT_QUOTA]
        );
        (0..40).for_each(|_| claims.add(start.plus_ms(1_000)));
        let later = [1_000, 2_000, 3_000].map(|ms| claims.next_claim_size(start.plus_ms(ms), 0));
        assert_eq!(later, [MAX_CLAIM, 40, ACCOUNT_QUOTA]);
    }

    #[test]
    fn calls_sort_by_priority_then_round_robin_by_account() {
        use DialPriority::{Batch, Captcha, Notice};
        let (a, b, c) = (AccountId::new("a"), AccountId::new("b"), AccountId::new("c"));
        // By age: a has a backlog, b and c came later; a was served last, b before it, c never.
        let calls =
            [(Notice, &a), (Notice, &a), (Batch, &c), (Notice, &a), (Notice, &b), (Captcha, &b)];
        let last_served = HashMap::from([(a.clone(), 9), (b.clone(), 4)]);
        let mut order: Vec<_> =
            sort_keys(calls.into_iter(), &last_served).into_iter().zip(calls).collect();
        order.sort_by_key(|(key, _)| *key);
        let order: Vec<_> =
            order.iter().map(|(_, (priority, account))| (*priority, account.as_str())).collect();
        let expected = [
            (Captcha, "b"),
            (Notice, "b"),
            (Notice, "a"),
            (Notice, "a"),
            (Notice, "a"),
            (Batch, "c"),
        ];
        assert_eq!(order, expected);
    }
}
