//! Enforces an account's queue limit per dial priority. Queue lengths are counted in the database
//! periodically, not per request, because a count costs more as the queue grows.

use std::collections::HashMap;

use parking_lot::Mutex;
use yunling_domain::error_code::QUEUE_FULL;
use yunling_domain::{AccountId, Micros};
use yunling_store::attempts::{self, DialPriority};

use crate::config::snapshot::Account;
use crate::{App, AppError};

/// How long a count is cached. Calls leaving the queue can make it too high but never too low, so
/// it is refreshed early only when it would reject a request.
const COUNT_TTL_MS: i64 = 1_000;
/// How long a count that rejects requests is cached, so that a retrying client does not cause a
/// query each time.
const FULL_COUNT_TTL_MS: i64 = 50;

/// An account and a dial priority. Each priority has its own capacity, so that notices and batches
/// cannot crowd out a captcha.
type QueueKey = (AccountId, DialPriority);

/// The cached length of each queue.
#[derive(Debug, Default)]
pub(crate) struct QueueCapacity(Mutex<HashMap<QueueKey, CachedCount>>);

#[derive(Debug, Clone, Copy)]
struct CachedCount {
    at: Micros,
    waiting: u64,
}

/// When calls are added to the cached count.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReserveMode {
    /// Immediately, so that a burst cannot exceed the limit.
    Immediate,
    /// On commit, because of several requests that may be duplicates, only one needs the capacity.
    OnCommit,
}

/// Capacity in a queue. An immediate reservation is released if dropped without a commit.
pub(crate) struct QueueReservation<'a> {
    capacity: &'a QueueCapacity,
    queue: QueueKey,
    calls: u64,
    counted_at: Micros,
    is_reserved: bool,
}

impl QueueReservation<'_> {
    /// Confirms that the calls were queued.
    pub(crate) fn commit(mut self) {
        if !std::mem::take(&mut self.is_reserved) {
            self.capacity.adjust(&self.queue, self.counted_at, |waiting| waiting + self.calls);
        }
    }
}

impl Drop for QueueReservation<'_> {
    fn drop(&mut self) {
        if self.is_reserved {
            self.capacity
                .adjust(&self.queue, self.counted_at, |waiting| waiting.saturating_sub(self.calls));
        }
    }
}

/// The result of checking the cached count.
#[derive(Debug, PartialEq, Eq)]
enum Availability {
    /// There is capacity, according to the count taken at this time.
    Available(Micros),
    /// The queue is full, with this many calls waiting.
    Full(u64),
    /// There is no recent count.
    Stale,
}

impl QueueCapacity {
    /// Checks for capacity, and reserves it if `should_reserve` is set.
    fn try_reserve(
        &self,
        queue: &QueueKey,
        (calls, should_reserve): (u64, bool),
        limit: u64,
        now: Micros,
    ) -> Availability {
        let mut counts = self.0.lock();
        let Some(cached) = counts.get_mut(queue) else { return Availability::Stale };
        let age_ms = now.ms_since(cached.at);
        if cached.waiting.saturating_add(calls) <= limit {
            if age_ms >= COUNT_TTL_MS {
                return Availability::Stale;
            }
            if should_reserve {
                cached.waiting += calls;
            }
            return Availability::Available(cached.at);
        }
        if age_ms >= FULL_COUNT_TTL_MS {
            return Availability::Stale;
        }
        Availability::Full(cached.waiting)
    }

    /// Adjusts the count taken at `counted_at`. Does nothing if a newer count has replaced it.
    fn adjust(&self, queue: &QueueKey, counted_at: Micros, update: impl FnOnce(u64) -> u64) {
        let mut counts = self.0.lock();
        let cached = counts.get_mut(queue).filter(|cached| cached.at == counted_at);
        if let Some(cached) = cached {
            cached.waiting = update(cached.waiting);
        }
    }

    fn set_count(&self, queue: &QueueKey, waiting: u64, at: Micros) {
        self.0.lock().insert(queue.clone(), CachedCount { at, waiting });
    }
}

/// Reserves capacity for `calls` in the account's queue for one dial priority.
///
/// # Errors
/// `QUEUE_FULL` with a retry delay, or the database cannot be read.
pub(crate) async fn reserve<'a>(
    app: &'a App,
    (account, priority): (&Account, DialPriority),
    (calls, mode): (u64, ReserveMode),
    now: Micros,
    retry_after_s: u32,
) -> Result<QueueReservation<'a>, AppError> {
    let limit = u64::from(account.queue_max_len);
    let (capacity, queue) = (app.queue_capacity(), (account.id.clone(), priority));
    let is_reserved = mode == ReserveMode::Immediate;
    let mut availability = capacity.try_reserve(&queue, (calls, is_reserved), limit, now);
    if availability == Availability::Stale {
        let waiting = attempts::queue_len(app.store().reader(), &account.id, priority).await?;
        capacity.set_count(&queue, waiting, now);
        availability = capacity.try_reserve(&queue, (calls, is_reserved), limit, now);
    }
    match availability {
        Availability::Available(counted_at) => {
            Ok(QueueReservation { capacity, queue, calls, counted_at, is_reserved })
        }
        Availability::Full(waiting) => Err(queue_full(waiting, limit, retry_after_s)),
        // A count that was just taken is stale only if the clocks disagree. Treat the queue as
        // full.
        Availability::Stale => Err(queue_full(limit, limit, retry_after_s)),
    }
}

fn queue_full(waiting: u64, limit: u64, retry_after_s: u32) -> AppError {
    let detail = format!("the account has {waiting} calls in this queue: the limit is {limit}");
    AppError::new(QUEUE_FULL).with_detail(detail).retry_after(retry_after_s)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn notices_of(account: &str) -> QueueKey {
        (AccountId::new(account), DialPriority::Notice)
    }

    #[test]
    fn reserves_until_full_and_counts_expire() {
        let (capacity, queue) = (QueueCapacity::default(), notices_of("a"));
        let at = |ms: i64| Micros(0).plus_ms(ms);
        let reserve_at = |calls, ms| capacity.try_reserve(&queue, (calls, true), 3, at(ms));
        assert_eq!(reserve_at(1, 0), Availability::Stale);
        capacity.set_count(&queue, 1, at(0));
        // (time, calls, expected availability)
        let rows = [
            (0, 1, Availability::Available(at(0))),
            (1, 2, Availability::Full(2)),
            (2, 1, Availability::Available(at(0))),
            (3, 1, Availability::Full(3)),
            (FULL_COUNT_TTL_MS, 1, Availability::Stale),
        ];
        for (ms, calls, availability) in rows {
            assert_eq!(reserve_at(calls, ms), availability, "{ms}");
        }
        capacity.set_count(&queue, 0, at(100));
        assert_eq!(reserve_at(1, 99 + COUNT_TTL_MS), Availability::Available(at(100)));
        assert_eq!(reserve_at(1, 100 + COUNT_TTL_MS), Availability::Stale);
        for other in [notices_of("b"), (queue.0, DialPriority::Captcha)] {
            assert_eq!(
                capacity.try_reserve(&other, (1, true), 3, at(100)),
                Availability::Stale,
                "{other:?}"
            );
        }
    }

    #[test]
    fn only_committed_reservations_stay_counted() {
        let (capacity, queue) = (QueueCapacity::default(), notices_of("a"));
        let now = Micros(7);
        capacity.set_count(&queue, 0, now);
        let waiting = || capacity.0.lock().get(&queue).map(|recounted| recounted.waiting);
        // (reserved immediately, committed, recounted meanwhile, expected count)
        let rows = [
            (true, true, false, 1),
            (true, false, false, 0),
            (false, true, false, 1),
            (false, false, false, 0),
            (true, false, true, 5),
            (false, true, true, 5),
        ];
        for (is_reserved, committed, recounted, expected_count) in rows {
            capacity.set_count(&queue, 0, now);
            let availability = capacity.try_reserve(&queue, (1, is_reserved), 3, now);
            assert_eq!(availability, Availability::Available(now));
            let reservation = QueueReservation {
                capacity: &capacity,
                queue: queue.clone(),
                calls: 1,
                counted_at: now,
                is_reserved,
            };
            if recounted {
                capacity.set_count(&queue, 5, Micros(8));
            }
            if committed {
                reservation.commit();
            } else {
                drop(reservation);
            }
            assert_eq!(waiting(), Some(expected_count), "{is_reserved} {committed} {recounted}");
        }
    }
}
