//! One transaction of the writer.
use std::time::Duration;

use sea_orm::{ConnectionTrait, DatabaseConnection, DatabaseTransaction, TransactionTrait};
use tokio::time::Instant;

use super::{
    Lane, Urgency,
    operation::{Done, Operation},
    queue::{Job, Queue, Turn},
    receipt::Receipt,
};
use crate::{StoreError, Unavailability, backend};

/// How many operations one transaction takes at most.
const OPERATIONS: usize = 256;
/// After this time a transaction takes no further operation, so that the first one's answer does
/// not wait for ever newer ones.
const WINDOW: Duration = Duration::from_millis(2);
/// With a distant server the window is this many round trips, which is what a transaction costs
/// besides its operations.
const WINDOW_ROUND_TRIPS: u32 = 4;
/// The window's upper limit.
const LONGEST_WINDOW: Duration = Duration::from_millis(20);
/// A bulk turn waits while others do, but not for more transactions than this.
const BULK_PATIENCE: u32 = 8;

/// What is known of the connection after a transaction.
pub(super) enum Connection {
    /// It can be used again.
    Sound,
    /// Its state is not known: it must be thrown away.
    Doubtful,
    /// No transaction could be begun, or the database has become read-only.
    Refused(StoreError),
    /// It was lost during the commit.
    Unsettled(Unsettled),
}

/// Operations of a transaction of which nobody knows whether it was committed.
pub(super) struct Unsettled {
    kept: Vec<Kept>,
    pub(super) receipt: Receipt,
    /// What was seen instead of the commit's answer.
    pub(super) error: StoreError,
}

impl Unsettled {
    /// Tells everybody what became of it.
    pub(super) fn settle(self, committed: &Result<(), StoreError>) {
        for operation in self.kept {
            operation.done.answer(committed.clone());
        }
    }
}

/// Takes what is queued, one transaction after the other.
pub(super) struct Batches<'q> {
    queue: &'q Queue,
    /// How long a server may take to begin, undo or commit; none for a file of one's own.
    step_limit: Option<Duration>,
    /// Transactions that went by while a bulk operation waited.
    bulk_waited: u32,
    /// The receipt of the last commit, which the next one deletes.
    receipt: Option<Receipt>,
}

/// An operation that waits for the commit, with its place in the queue.
struct Kept {
    done: Done,
    turn: Turn,
}

/// The savepoint that an operation is undone to. One that is missing where it should be tells that
/// the transaction was lost unnoticed.
enum Savepoint {
    /// Not set yet.
    None,
    /// Set, and nothing was written since.
    Fresh,
    /// Set before the last operation that was kept.
    Used,
}

/// What became of one operation.
enum Step {
    Kept(Kept),
    /// It failed, was undone and was answered.
    Undone,
    /// It failed, and took with it what the transaction held before (SQLite rolls back everything
    /// on some failures, a full disk among them). It was answered.
    TransactionLost(StoreError),
}

impl<'q> Batches<'q> {
    pub(super) fn new(queue: &'q Queue, step_limit: Option<Duration>) -> Self {
        Self { queue, step_limit, bulk_waited: 0, receipt: None }
    }

    /// One transaction: carries out what is queued, up to the bounds above, commits and answers.
    pub(super) async fn run_one(&mut self, connection: &DatabaseConnection) -> Connection {
        let began = Instant::now();
        let limit = self.step_limit;
        let begin = connection.begin_with_options(backend::write_transaction());
        let tx = match within(limit, begin).await {
            Ok(tx) => tx,
            Err(error) => return Connection::Refused(error),
        };
        let round_trip = began.elapsed();
        let window = (round_trip * WINDOW_ROUND_TRIPS).clamp(WINDOW, LONGEST_WINDOW);
        let closes_at = began + round_trip + window;
        let mut first = self.queue.pop_urgent(|_| true).or_else(|| self.bulk_turn(true));
        if let Some(job) = first.take_if(|_| self.queue.is_empty()) {
            return self.carry_out_alone(tx, job).await;
        }
        let (mut taken, mut is_awaited) = (0, false);
        let mut kept = Vec::new();
        let mut savepoint = Savepoint::None;
        while let Some(job) = first.take().or_else(|| self.next(taken, closes_at, is_awaited)) {
            taken += 1;
            is_awaited |= job.turn.urgency == Urgency::Now;
            match carry_out(self.queue, &tx, &mut savepoint, job, limit).await {
                Step::Kept(operation) => kept.push(operation),
                Step::Undone => {}
                Step::TransactionLost(error) => return lost(kept, &error),
            }
        }
        if let Some(job) = self.bulk_turn(!is_awaited) {
            match carry_out(self.queue, &tx, &mut savepoint, job, limit).await {
                Step::Kept(operation) => kept.push(operation),
                Step::Undone => {}
                Step::TransactionLost(error) => return lost(kept, &error),
            }
        }
        self.commit(tx, kept).await
    }

    /// An operation that is alone in its transaction needs no savepoint.
    async fn carry_out_alone(&mut self, tx: DatabaseTransaction, job: Job) -> Connection {
        let Job { operation, turn } = job;
        let done = run(operation, &turn, &tx).await;
        let Some(failure) = done.failure.clone() else {
            return self.commit(tx, vec![Kept { done, turn }]).await;
        };
        let undone = within(self.step_limit, tx.rollback()).await;
        fail(self.queue, done, turn);
        if undone.is_ok() && !is_read_only(&failure) {
            Connection::Sound
        } else {
            lost(Vec::new(), &failure)
        }
    }

    async fn commit(&mut self, tx: DatabaseTransaction, kept: Vec<Kept>) -> Connection {
        let limit = self.step_limit;
        if kept.is_empty() {
            // Everybody was refused and told so.
            let ended = within(limit, tx.rollback()).await;
            return if ended.is_ok() { Connection::Sound } else { Connection::Doubtful };
        }
        let began = Instant::now();
        let receipt = match within(limit, Receipt::write(&tx, self.receipt.as_ref())).await {
            Ok(receipt) => receipt,
            Err(error) => return lost(kept, &error),
        };
        let committed = within(limit, tx.commit()).await;
        let took = began.elapsed();
        metrics::histogram!("yunling_store_commit_seconds").record(took);
        metrics::histogram!("yunling_store_commit_duration_seconds").record(took);
        let writes: usize = kept.iter().map(|operation| operation.turn.writes()).sum();
        metrics::histogram!("yunling_store_commit_size").record(writes as f64);
        metrics::histogram!("yunling_store_commit_operations").record(writes as f64);
        match (committed, receipt) {
            (Ok(()), receipt) => {
                self.receipt = receipt;
                for operation in kept {
                    operation.done.answer(Ok(()));
                }
                Connection::Sound
            }
            (Err(error), Some(receipt)) if leaves_open(&error) => {
                Connection::Unsettled(Unsettled { kept, receipt, error })
            }
            (Err(error), _) => lost(kept, &error),
        }
    }

    /// The next operation that this transaction takes, but for a bulk turn. The groups of one tick
    /// share a transaction however long they take, unless that would delay an urgent write.
    fn next(&self, taken: usize, closes_at: Instant, is_awaited: bool) -> Option<Job> {
        if taken >= OPERATIONS {
            return None;
        }
        let is_open = Instant::now() < closes_at;
        let has_time = !is_awaited && !self.queue.is_anyone_waiting();
        self.queue.pop_urgent(|turn| match turn.urgency {
            Urgency::Now => is_open,
            Urgency::NextTick => is_open || has_time,
        })
    }

    /// `has_time` is false if an urgent write waits for this transaction's commit.
    fn bulk_turn(&mut self, has_time: bool) -> Option<Job> {
        if self.queue.waiting(Lane::Bulk) == 0 {
            self.bulk_waited = 0;
            return None;
        }
        self.bulk_waited += 1;
        if !(has_time && self.queue.is_nothing_urgent()) && self.bulk_waited <= BULK_PATIENCE {
            return None;
        }
        self.bulk_waited = 0;
        self.queue.pop_bulk()
    }
}

/// Carries an operation out, and counts whose it was and how long the writer was busy with it.
async fn run(operation: Box<dyn Operation>, turn: &Turn, tx: &DatabaseTransaction) -> Done {
    let (name, began) = (operation.name(), Instant::now());
    let done = operation.run(tx).await;
    let busy_us = u64::try_from(began.elapsed().as_micros()).unwrap_or(u64::MAX);
    metrics::counter!("yunling_store_operations_total", "operation" => name)
        .increment(turn.writes() as u64);
    metrics::counter!("yunling_store_operations_microseconds_total", "operation" => name)
        .increment(busy_us);
    done
}

/// Answers an operation that failed. A group's writes are queued again, each alone.
fn fail(queue: &Queue, mut done: Done, turn: Turn) {
    queue.put_back(turn, std::mem::take(&mut done.retries));
    done.answer(Ok(()));
}

/// Carries out one of several operations behind a savepoint. The last one's savepoint is let go in
/// the same step that sets the new one, and the commit lets go the very last: a step costs more
/// than the statement does, because SQLite runs on a thread of its own.
async fn carry_out(
    queue: &Queue,
    tx: &DatabaseTransaction,
    savepoint: &mut Savepoint,
    job: Job,
    limit: Option<Duration>,
) -> Step {
    let Job { operation, turn } = job;
    let set = match savepoint {
        Savepoint::None => "SAVEPOINT operation",
        Savepoint::Used => "RELEASE SAVEPOINT operation; SAVEPOINT operation",
        Savepoint::Fresh => "",
    };
    if !set.is_empty()
        && let Err(error) = within(limit, tx.execute_unprepared(set)).await
    {
        operation.refuse(error.clone());
        return Step::TransactionLost(error);
    }
    let done = run(operation, &turn, tx).await;
    let Some(failure) = done.failure.clone() else {
        *savepoint = Savepoint::Used;
        return Step::Kept(Kept { done, turn });
    };
    let undo = tx.execute_unprepared("ROLLBACK TO SAVEPOINT operation");
    let undone = within(limit, undo).await;
    fail(queue, done, turn);
    match undone {
        Ok(_) if !is_read_only(&failure) => {
            *savepoint = Savepoint::Fresh;
            Step::Undone
        }
        _ => Step::TransactionLost(failure),
    }
}

/// Whether a server may have committed all the same: its answer did not come.
fn leaves_open(error: &StoreError) -> bool {
    matches!(error, StoreError::Unavailable { reason: Unavailability::NoConnection, .. })
}

/// Such a session stays useless, while the database's address may already lead to a new primary.
fn is_read_only(error: &StoreError) -> bool {
    matches!(error, StoreError::Unavailable { reason: Unavailability::ReadOnly, .. })
}

/// A server that stands still must not hold up whoever waits.
async fn within<T, E: Into<StoreError>>(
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

/// Nothing of the transaction is kept: whoever believed to be part of it learns why.
fn lost(kept: Vec<Kept>, error: &StoreError) -> Connection {
    for operation in kept {
        operation.done.answer(Err(error.clone()));
    }
    if is_read_only(error) { Connection::Refused(error.clone()) } else { Connection::Doubtful }
}
