//! Runs one transaction of the writer.
//!
//! A *receipt* is a row that proves a PostgreSQL commit whose response was lost. A *tick* is the
//! periodic moment at which merged writes that can wait are queued together.
use std::time::Duration;

use tokio::time::Instant;

use super::operation::{Executed, Operation};
use super::queue::{Job, Queue, QueueTicket};
use super::receipt::Receipt;
use super::{DatabaseTransaction, Urgency, WritePriority};
use crate::{StoreError, Unavailability};

/// The most operations in one transaction.
const MAX_OPERATIONS: usize = 256;
/// A transaction accepts operations for this long, so that the first one's reply is not delayed
/// indefinitely by newer ones.
const MIN_WINDOW: Duration = Duration::from_millis(2);
/// With a remote server the window is this many round trips, twice a transaction's fixed cost.
const WINDOW_ROUND_TRIPS: u32 = 4;
const MAX_WINDOW: Duration = Duration::from_millis(20);
/// A bulk operation yields to other writes for at most this many transactions.
const MAX_BULK_SKIPS: u32 = 8;
/// Operations that share a transaction take their locks in arrival order, so two connections can
/// deadlock however each operation orders its own.
const MAX_DEADLOCK_RETRIES: u32 = 3;

/// The state of the connection after a transaction.
pub(super) enum ConnectionState {
    Reusable,
    /// The state is unknown, so the connection must be discarded.
    Suspect,
    /// No transaction could be started, or the database has become read-only.
    CannotWrite(StoreError),
    /// The connection was lost during the commit.
    InDoubt(CommitInDoubt),
}

/// The operations of a transaction whose commit outcome is unknown.
pub(super) struct CommitInDoubt {
    applied: Vec<Applied>,
    pub(super) receipt: Receipt,
    /// The error received instead of the commit's response.
    pub(super) error: StoreError,
}

impl CommitInDoubt {
    /// Reports the commit's outcome to every caller.
    pub(super) fn resolve(self, committed: &Result<(), StoreError>) {
        for operation in self.applied {
            operation.done.respond(committed.clone());
        }
    }
}

/// Runs queued operations, one transaction at a time.
pub(super) struct BatchRunner<'q> {
    queue: &'q Queue,
    /// The timeout for beginning, rolling back or committing. `None` for a local file.
    step_timeout: Option<Duration>,
    /// Transactions that have skipped a waiting bulk operation.
    bulk_skips: u32,
    /// The receipt of the last commit, which the next one deletes.
    receipt: Option<Receipt>,
}

/// An operation that has run and awaits the commit, with its queue ticket.
struct Applied {
    done: Executed,
    ticket: QueueTicket,
}

/// The savepoint that a failed operation rolls back to. If it is unexpectedly missing, the
/// transaction was silently lost.
enum Savepoint {
    /// The first operation needs none: its failure rolls back the transaction.
    Unnecessary,
    /// Not set yet.
    None,
    /// Set, with nothing written since.
    Fresh,
    /// Set before the last applied operation.
    Used,
}

/// The result of one operation.
enum Step {
    Applied(Applied),
    /// It failed and was rolled back. Its caller has been notified.
    RolledBack,
    /// It was the first and failed, so the transaction has ended. Its caller has been notified.
    Ended,
    /// It was rolled back to resolve a deadlock. The other connection may be waiting for an earlier
    /// operation's lock, so the transaction must commit before the retry.
    Deadlocked,
    /// It failed and aborted the whole transaction (SQLite does so on some failures, such as a full
    /// disk). Its caller has been notified.
    TransactionLost(StoreError),
}

impl<'q> BatchRunner<'q> {
    pub(super) fn new(queue: &'q Queue, step_timeout: Option<Duration>) -> Self {
        Self { queue, step_timeout, bulk_skips: 0, receipt: None }
    }

    /// Runs queued operations in one transaction, within the limits above, then commits and
    /// replies.
    pub(super) async fn run_one(&mut self, tx: &DatabaseTransaction) -> ConnectionState {
        let started = Instant::now();
        let step_timeout = self.step_timeout;
        if let Err(error) = with_timeout(step_timeout, tx.begin()).await {
            return ConnectionState::CannotWrite(error);
        }
        let round_trip = started.elapsed();
        let window = (round_trip * WINDOW_ROUND_TRIPS).clamp(MIN_WINDOW, MAX_WINDOW);
        let closes_at = started + round_trip + window;
        let mut first = self.queue.pop_non_bulk(|_| true);
        let (mut taken, mut has_immediate_write) = (0, false);
        let mut applied = Vec::new();
        let mut savepoint = Savepoint::Unnecessary;
        while let Some(job) = first
            .take()
            .or_else(|| self.next_job(taken, closes_at, has_immediate_write))
            .or_else(|| self.next_bulk_job(!has_immediate_write))
        {
            taken += 1;
            has_immediate_write |= job.ticket.urgency == Urgency::Now;
            let is_last = job.ticket.priority == WritePriority::Bulk;
            match execute(self.queue, tx, &mut savepoint, job, step_timeout).await {
                Step::Applied(operation) => applied.push(operation),
                Step::RolledBack => {}
                Step::Ended => return ConnectionState::Reusable,
                Step::Deadlocked => break,
                Step::TransactionLost(error) => return fail_all(applied, &error),
            }
            if is_last {
                break;
            }
        }
        self.commit(tx, applied).await
    }

    async fn commit(&mut self, tx: &DatabaseTransaction, applied: Vec<Applied>) -> ConnectionState {
        let step_timeout = self.step_timeout;
        if applied.is_empty() {
            // Another writer task took the operations.
            let ended = with_timeout(step_timeout, tx.control(&["ROLLBACK"])).await;
            return if ended.is_ok() {
                ConnectionState::Reusable
            } else {
                ConnectionState::Suspect
            };
        }
        let started = Instant::now();
        let receipt = Receipt::new(tx);
        let commit = tx.commit(receipt.as_ref(), self.receipt.as_ref());
        let committed = with_timeout(step_timeout, commit).await;
        match &committed {
            Ok(()) => self.queue.availability.record_commit(),
            Err(error) => self.queue.availability.record_error(error),
        }
        let elapsed = started.elapsed();
        metrics::histogram!("yunling_store_commit_seconds").record(elapsed);
        metrics::histogram!("yunling_store_commit_duration_seconds").record(elapsed);
        let writes: usize = applied.iter().map(|operation| operation.ticket.writes()).sum();
        metrics::histogram!("yunling_store_commit_size").record(writes as f64);
        metrics::histogram!("yunling_store_commit_operations").record(writes as f64);
        match (committed, receipt) {
            (Ok(()), receipt) => {
                self.receipt = receipt;
                // Free the queue's capacity first: a caller may write again at once.
                let done: Vec<_> = applied.into_iter().map(|operation| operation.done).collect();
                for operation in done {
                    operation.respond(Ok(()));
                }
                ConnectionState::Reusable
            }
            (Err(error), Some(receipt)) if may_have_committed(&error) => {
                ConnectionState::InDoubt(CommitInDoubt { applied, receipt, error })
            }
            (Err(error), _) => fail_all(applied, &error),
        }
    }

    /// Returns the next non-bulk operation for this transaction. The groups of one tick share a
    /// transaction however long they take, unless that would delay a write with [`Urgency::Now`].
    fn next_job(&self, taken: usize, closes_at: Instant, has_immediate_write: bool) -> Option<Job> {
        if taken >= MAX_OPERATIONS {
            return None;
        }
        let is_open = Instant::now() < closes_at;
        let has_time = !has_immediate_write && !self.queue.has_immediate_live_write();
        self.queue.pop_non_bulk(|ticket| match ticket.urgency {
            Urgency::Now => is_open,
            Urgency::NextTick => is_open || has_time,
        })
    }

    /// Returns a bulk operation if no other write would wait for it, or if it has been skipped too
    /// often. `has_time` is false if a write with [`Urgency::Now`] waits for this transaction's
    /// commit.
    fn next_bulk_job(&mut self, has_time: bool) -> Option<Job> {
        if self.queue.waiting(WritePriority::Bulk) == 0 {
            self.bulk_skips = 0;
            return None;
        }
        self.bulk_skips += 1;
        if !(has_time && self.queue.has_only_bulk()) && self.bulk_skips <= MAX_BULK_SKIPS {
            return None;
        }
        self.bulk_skips = 0;
        self.queue.pop_bulk()
    }
}

/// Runs an operation, and records its count and duration in the metrics.
async fn run(
    operation: Box<dyn Operation>,
    ticket: &QueueTicket,
    tx: &DatabaseTransaction,
) -> Executed {
    let (name, started) = (operation.name(), Instant::now());
    let done = operation.run(tx, ticket.retries < MAX_DEADLOCK_RETRIES).await;
    if done.failure.as_ref().is_some_and(StoreError::is_deadlock) {
        tracing::warn!(operation = name, retries = ticket.retries, "a write deadlocked");
    }
    let busy_us = u64::try_from(started.elapsed().as_micros()).unwrap_or(u64::MAX);
    metrics::counter!("yunling_store_operations_total", "operation" => name)
        .increment(ticket.writes() as u64);
    metrics::counter!("yunling_store_operations_microseconds_total", "operation" => name)
        .increment(busy_us);
    done
}

/// Replies to a failed operation, or queues its retries.
fn fail(queue: &Queue, mut done: Executed, ticket: QueueTicket) {
    if let Some(error) = &done.failure {
        queue.availability.record_error(error);
    }
    queue.requeue(ticket, std::mem::take(&mut done.retries));
    done.respond(Ok(()));
}

/// Runs an operation so that its failure undoes nothing else.
///
/// The previous savepoint is released in the same round trip that sets the new one, and the commit
/// releases the last.
async fn execute(
    queue: &Queue,
    tx: &DatabaseTransaction,
    savepoint: &mut Savepoint,
    job: Job,
    step_timeout: Option<Duration>,
) -> Step {
    let Job { operation, ticket } = job;
    let is_first = matches!(savepoint, Savepoint::Unnecessary);
    let savepoint_sql: &[&str] = match savepoint {
        Savepoint::None => &["SAVEPOINT operation"],
        Savepoint::Used => &["RELEASE SAVEPOINT operation", "SAVEPOINT operation"],
        Savepoint::Unnecessary | Savepoint::Fresh => &[],
    };
    if !savepoint_sql.is_empty()
        && let Err(error) = with_timeout(step_timeout, tx.control(savepoint_sql)).await
    {
        operation.fail(error.clone());
        return Step::TransactionLost(error);
    }
    let done = run(operation, &ticket, tx).await;
    let Some(failure) = done.failure.clone() else {
        *savepoint = if is_first { Savepoint::None } else { Savepoint::Used };
        return Step::Applied(Applied { done, ticket });
    };
    let rollback = if is_first { "ROLLBACK" } else { "ROLLBACK TO SAVEPOINT operation" };
    let rolled_back = with_timeout(step_timeout, tx.control(&[rollback])).await;
    fail(queue, done, ticket);
    *savepoint = Savepoint::Fresh;
    if rolled_back.is_err() || is_read_only(&failure) {
        Step::TransactionLost(failure)
    } else if is_first {
        Step::Ended
    } else if failure.is_deadlock() {
        Step::Deadlocked
    } else {
        Step::RolledBack
    }
}

/// Whether the commit may have succeeded although its response was lost.
fn may_have_committed(error: &StoreError) -> bool {
    matches!(error, StoreError::Unavailable { reason: Unavailability::NoConnection, .. })
}

/// A read-only session never recovers, although the database's address may already point to a new
/// primary.
fn is_read_only(error: &StoreError) -> bool {
    matches!(error, StoreError::Unavailable { reason: Unavailability::ReadOnly, .. })
}

/// Applies `limit` to a step, so that a stalled server cannot block callers.
async fn with_timeout<T, E: Into<StoreError>>(
    limit: Option<Duration>,
    step: impl Future<Output = Result<T, E>>,
) -> Result<T, StoreError> {
    let Some(limit) = limit else { return step.await.map_err(Into::into) };
    match tokio::time::timeout(limit, step).await {
        Ok(outcome) => outcome.map_err(Into::into),
        Err(_) => {
            let detail = format!("no response within {} ms", limit.as_millis());
            Err(StoreError::unavailable(Unavailability::NoConnection, detail))
        }
    }
}

/// Fails every applied operation of a lost transaction.
fn fail_all(applied: Vec<Applied>, error: &StoreError) -> ConnectionState {
    for operation in applied {
        operation.done.respond(Err(error.clone()));
    }
    if is_read_only(error) {
        ConnectionState::CannotWrite(error.clone())
    } else {
        ConnectionState::Suspect
    }
}
