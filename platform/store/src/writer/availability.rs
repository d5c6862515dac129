//! Tracks whether the database accepts writes, so that live calls need not wait for one that does
//! not.

use std::future::poll_fn;
use std::pin::pin;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::{Instant, sleep, timeout};

use super::operation::{ClosureOperation, Response};
use super::{Queue, WritePriority, Writer};
use crate::{StoreError, Unavailability};

/// A database that leaves the writer without any response for this long counts as hung.
const HUNG_AFTER: Duration = Duration::from_secs(2);
/// How long a disk error counts. A commit does not clear it, because a full disk still commits
/// transactions that change nothing.
const DISK_ERROR_HOLD: Duration = Duration::from_secs(1);
/// How often an idle writer probes a failed database, and waiters check for its return.
const PROBE_INTERVAL: Duration = Duration::from_millis(50);
const PROBE_LIMIT_MS: u64 = 1_000;
/// How long work may take during an outage. A database that refuses writes may still serve reads.
const GRACE: Duration = Duration::from_millis(200);

#[derive(Debug, Default)]
struct State {
    /// A connection or transaction has failed since the last commit.
    has_failed: bool,
    disk_error_at: Option<Instant>,
    /// Since when the writer has been waiting for a response.
    waiting_since: Option<Instant>,
}

impl State {
    fn is_available(&self, now: Instant) -> bool {
        !self.has_failed
            && self.disk_error_at.is_none_or(|at| now >= at + DISK_ERROR_HOLD)
            && self.waiting_since.is_none_or(|since| now < since + HUNG_AFTER)
    }
}

/// What the writer has seen of the database.
#[derive(Debug, Default)]
pub(super) struct Availability(Mutex<State>);

impl Availability {
    /// Runs database work. Each response wakes it, so the time since its last poll tells a hung
    /// database from a long transaction.
    pub(super) async fn watch<T>(&self, work: impl Future<Output = T>) -> T {
        let mut work = pin!(work);
        poll_fn(|context| {
            // SQLite blocks within the poll.
            self.0.lock().waiting_since = Some(Instant::now());
            let polled = work.as_mut().poll(context);
            self.0.lock().waiting_since = polled.is_pending().then(Instant::now);
            polled
        })
        .await
    }

    pub(super) fn record_commit(&self) {
        self.0.lock().has_failed = false;
    }

    pub(super) fn record_failure(&self) {
        self.0.lock().has_failed = true;
    }

    /// Records the error of an operation or commit, if other writes would fail too.
    pub(super) fn record_error(&self, error: &StoreError) {
        use Unavailability::{Io, NoConnection, ReadOnly};
        match error {
            StoreError::Full(_) | StoreError::Unavailable { reason: Io, .. } => {
                self.0.lock().disk_error_at = Some(Instant::now());
            }
            StoreError::Unavailable { reason: NoConnection | ReadOnly, .. } => {
                self.record_failure();
            }
            _ => {}
        }
    }
}

impl Queue {
    /// Like [`ready`](Self::ready), but queues a probe after a failure: callers that wait for the
    /// database's return write nothing that would reveal it.
    pub(super) async fn ready_or_probe(&self) -> bool {
        let has_failed = self.availability.0.lock().has_failed;
        if has_failed && timeout(PROBE_INTERVAL, self.ready()).await.is_err() {
            // A full or closed queue needs no probe.
            let _ = self.probe();
        }
        self.ready().await
    }

    /// Queues an empty operation. Its transaction takes SQLite's write lock, or writes a receipt.
    fn probe(&self) -> Result<Response<()>, StoreError> {
        let (operation, response) =
            ClosureOperation::new(|_| Box::pin(async { Ok(()) }), PROBE_LIMIT_MS);
        self.push(WritePriority::Live, operation)?;
        Ok(response)
    }
}

impl Writer {
    /// Whether a write is likely to succeed. False from a failed connection or transaction until
    /// the next commit, which the writer attempts by itself, and while a statement has had no
    /// response for two seconds. A long queue or transaction does not count.
    pub fn is_available(&self) -> bool {
        self.queue.availability.0.lock().is_available(Instant::now())
    }

    /// Waits until [`is_available`](Self::is_available) is true.
    pub async fn wait_until_available(&self) {
        while !self.is_available() {
            sleep(PROBE_INTERVAL).await;
        }
    }

    /// Commits an empty transaction, which also detects an outage that no write has met yet.
    ///
    /// # Errors
    /// As [`write`](Self::write), but at once during a known outage.
    pub async fn confirm_available(&self) -> Result<(), StoreError> {
        if !self.is_available() {
            return Err(outage_error());
        }
        self.unless_unavailable(self.queue.probe()?.receive()).await
    }

    /// Awaits `work` for as long as the database is available, and at most 200 ms longer. A write
    /// that is already queued may still be committed afterwards.
    ///
    /// # Errors
    /// The error of `work`, or [`StoreError::Unavailable`].
    pub async fn unless_unavailable<T, E: From<StoreError>>(
        &self,
        work: impl Future<Output = Result<T, E>>,
    ) -> Result<T, E> {
        let mut work = pin!(work);
        loop {
            match timeout(GRACE, &mut work).await {
                Ok(result) => return result,
                Err(_) if self.is_available() => {}
                Err(_) => return Err(outage_error().into()),
            }
        }
    }
}

fn outage_error() -> StoreError {
    StoreError::unavailable(Unavailability::NoConnection, "writes fail or get no response")
}
