//! Rows that this node has claimed and that wait for a line: held in memory with their lease, so
//! that a full trunk costs no writes.

use std::collections::HashMap;

use yunling_domain::{AccountId, Micros, RequestId};
use yunling_store::attempts::{Attempt, AttemptLane};

use super::admission::Full;
use super::speech::Texts;
use crate::calls::runtime::event_log::EventLog;

/// How many rows of a lane wait here at most; the others wait in the database. Each lane has its
/// own places, so that a flood of notices keeps no captcha out.
const CAPACITY: usize = 2_048;
/// From how many rows of one account and lane on no more of them are claimed: enough to fill every
/// line that comes free until the next round, and few enough to leave the places to others.
const ENOUGH: usize = 8;
/// The same for rows whose trunks are all down: more, because they keep none of the account's other
/// rows from lines that are free, and with an end, because they take the places of other accounts.
const ENOUGH_FOR_TRUNKS: usize = 64;
/// The same for batch rows that wait for speech. Each batch or campaign stops at [`ENOUGH`] itself.
const ENOUGH_FOR_SPEECH: usize = 256;

/// Rows of a lane that are claimed at a time.
pub(super) const CLAIM: usize = 64;

/// Rows that wait, in the order in which they are to be tried.
#[derive(Default)]
pub(crate) struct Waiting {
    rows: Vec<Waiter>,
    /// In which turn an account that waits was served last.
    served: HashMap<AccountId, u64>,
    turn: u64,
    batch_claims: RecentClaims,
}

/// Rows claimed in the current second and in the one before.
#[derive(Default)]
struct RecentClaims {
    second: i64,
    rows: [usize; 2],
}

impl RecentClaims {
    fn at(&self, now: Micros) -> [usize; 2] {
        match now.0 / 1_000_000 - self.second {
            0 => self.rows,
            1 => [0, self.rows[0]],
            _ => [0, 0],
        }
    }

    fn add(&mut self, now: Micros) {
        let [current, before] = self.at(now);
        *self = Self { second: now.0 / 1_000_000, rows: [current + 1, before] };
    }

    /// How many rows to claim next, while so many still wait.
    fn next(&self, now: Micros, waiting: usize) -> usize {
        self.at(now).iter().sum::<usize>().saturating_sub(waiting).clamp(ENOUGH, CLAIM)
    }
}

/// One row that waits.
pub(crate) struct Waiter {
    pub(crate) attempt: Attempt,
    pub(crate) log: EventLog,
    /// Not before this instant, where the limit says so.
    pub(crate) until: Option<Micros>,
    /// What it waited for when it was last looked at; its story has told so.
    pub(crate) waited_for: Option<Full>,
    pub(super) texts: Texts,
}

impl Waiter {
    pub(super) fn new(attempt: Attempt, log: EventLog, until: Option<Micros>) -> Self {
        Self { attempt, log, until, waited_for: None, texts: Texts::default() }
    }

    fn is_batch_awaiting_speech(&self) -> bool {
        self.attempt.queued.lane == AttemptLane::Batch && self.texts.are_pending()
    }

    /// How many rows of its account and lane may wait for the same thing.
    fn allowance(&self) -> usize {
        let for_trunks = self.waited_for.as_ref().is_some_and(Full::is_for_trunks);
        if self.is_batch_awaiting_speech() {
            ENOUGH_FOR_SPEECH
        } else if for_trunks || self.texts.are_pending() {
            // A notice that waits for speech holds no line either.
            ENOUGH_FOR_TRUNKS
        } else {
            ENOUGH
        }
    }
}

impl Waiting {
    /// How many rows of each lane the next claim may take. Batch rows are claimed no faster than they
    /// leave, because a batch that starts later cannot pass the rows that wait here.
    pub(crate) fn room(&self, now: Micros) -> [usize; AttemptLane::ALL.len()] {
        AttemptLane::ALL.map(|lane| {
            let rows = self.rows.iter().filter(|row| row.attempt.queued.lane == lane).count();
            let is_batch = lane == AttemptLane::Batch;
            let claim = if is_batch { self.batch_claims.next(now, rows) } else { CLAIM };
            CAPACITY.saturating_sub(rows).min(claim)
        })
    }

    /// Accounts that have enough rows of a lane here.
    pub(crate) fn saturated(&self) -> Vec<(AttemptLane, AccountId)> {
        let waiters = self
            .rows
            .iter()
            .map(|row| (row.attempt.queued.lane, &row.attempt.queued.account, row.allowance()));
        saturated(waiters)
    }

    /// Batches and campaigns that have enough rows waiting for the speech provider.
    pub(crate) fn waiting_for_speech(&self) -> Vec<RequestId> {
        let mut counts: HashMap<&RequestId, usize> = HashMap::new();
        for row in self.rows.iter().filter(|row| row.is_batch_awaiting_speech()) {
            *counts.entry(&row.attempt.queued.request_id).or_default() += 1;
        }
        counts.into_iter().filter(|(_, rows)| *rows >= ENOUGH).map(|(id, _)| id.clone()).collect()
    }

    /// Takes all rows out in the order in which they are to be tried: by lane, within a lane the
    /// accounts in turns (whoever was served longest ago comes first), each account's by age.
    pub(crate) fn take(&mut self) -> Vec<Waiter> {
        let mut rows = std::mem::take(&mut self.rows);
        rows.sort_by_key(|row| (row.attempt.queued.due_at, row.attempt.id));
        let origins = rows.iter().map(|row| (row.attempt.queued.lane, &row.attempt.queued.account));
        let places = places(origins, &self.served);
        let mut placed: Vec<_> = places.into_iter().zip(rows).collect();
        // Stable: what is alike stays in the order of age.
        placed.sort_by_key(|(place, _)| *place);
        placed.into_iter().map(|(_, row)| row).collect()
    }

    /// Notes that an account got a line.
    pub(crate) fn served(&mut self, account: &AccountId) {
        self.turn += 1;
        self.served.insert(account.clone(), self.turn);
    }

    /// Forgets whom it served once nobody waits.
    pub(crate) fn settle(&mut self) {
        if self.rows.is_empty() {
            self.served.clear();
        }
    }

    /// Adds a row that was just claimed.
    pub(crate) fn claimed(&mut self, row: Waiter, now: Micros) {
        if row.attempt.queued.lane == AttemptLane::Batch {
            self.batch_claims.add(now);
        }
        self.put(row);
    }

    /// Keeps a row for the next round.
    pub(crate) fn put(&mut self, row: Waiter) {
        self.rows.push(row);
    }

    /// When a row has to be looked at again though no line comes free: the earliest of what the
    /// limits and the deadlines say.
    pub(crate) fn next_at(&self) -> Option<Micros> {
        self.rows
            .iter()
            .map(|row| {
                row.until
                    .unwrap_or(row.attempt.queued.deadline_at)
                    .min(row.attempt.queued.deadline_at)
            })
            .min()
    }

    /// How many wait.
    pub(crate) fn len(&self) -> usize {
        self.rows.len()
    }
}

/// The lanes and accounts that have used up an allowance. Each row comes with its own.
fn saturated<'a>(
    waiters: impl Iterator<Item = (AttemptLane, &'a AccountId, usize)>,
) -> Vec<(AttemptLane, AccountId)> {
    let mut counts: HashMap<(AttemptLane, &AccountId, usize), usize> = HashMap::new();
    for waiter in waiters {
        *counts.entry(waiter).or_default() += 1;
    }
    let full = counts.into_iter().filter(|((.., allowance), rows)| rows >= allowance);
    full.map(|((lane, account, _), _)| (lane, account.clone())).collect()
}

/// A row's place in the order: its lane, the how manieth of its account it is there, and when that
/// account was served last.
type Place = (AttemptLane, usize, u64);

/// The places of rows that come in the order of their age.
fn places<'a>(
    origins: impl Iterator<Item = (AttemptLane, &'a AccountId)>,
    served: &HashMap<AccountId, u64>,
) -> Vec<Place> {
    let mut ranks: HashMap<(AttemptLane, &AccountId), usize> = HashMap::new();
    origins
        .map(|(lane, account)| {
            let rank = ranks.entry((lane, account)).or_default();
            *rank += 1;
            (lane, *rank, served.get(account).copied().unwrap_or(0))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_waits_for_trunks_has_an_end_too() {
        let account = AccountId::new("a");
        for (rows, allowance, expected) in
            [(7, ENOUGH, 0), (8, ENOUGH, 1), (63, ENOUGH_FOR_TRUNKS, 0), (64, ENOUGH_FOR_TRUNKS, 1)]
        {
            let waiters = (0..rows).map(|_| (AttemptLane::Notice, &account, allowance));
            assert_eq!(saturated(waiters).len(), expected, "{rows} {allowance}");
        }
    }

    #[test]
    fn batch_claims_follow_the_rate_at_which_rows_leave() {
        let (mut claims, start) = (RecentClaims::default(), Micros(7_000_000));
        assert_eq!(claims.next(start, 0), ENOUGH);
        (0..30).for_each(|_| claims.add(start));
        assert_eq!([0, 10, 30].map(|waiting| claims.next(start, waiting)), [30, 20, ENOUGH]);
        (0..40).for_each(|_| claims.add(start.plus_ms(1_000)));
        let later = [1_000, 2_000, 3_000].map(|ms| claims.next(start.plus_ms(ms), 0));
        assert_eq!(later, [CLAIM, 40, ENOUGH]);
    }

    #[test]
    fn lanes_come_first_and_accounts_take_turns() {
        use AttemptLane::{Batch, Captcha, Notice};
        let (a, b, c) = (AccountId::new("a"), AccountId::new("b"), AccountId::new("c"));
        // By age: a has a backlog, b and c came later; a was served last, b before it, c never.
        let rows =
            [(Notice, &a), (Notice, &a), (Batch, &c), (Notice, &a), (Notice, &b), (Captcha, &b)];
        let served = HashMap::from([(a.clone(), 9), (b.clone(), 4)]);
        let mut order: Vec<_> = places(rows.into_iter(), &served).into_iter().zip(rows).collect();
        order.sort_by_key(|(place, _)| *place);
        let order: Vec<_> =
            order.iter().map(|(_, (lane, account))| (*lane, account.as_str())).collect();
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
