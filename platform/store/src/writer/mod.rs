//! The single writer. It queues operations, runs many in one transaction and replies after the
//! commit, so one disk sync serves up to 256 operations.

mod availability;
mod batch;
mod bulk;
mod connector;
mod merge;
mod operation;
mod queue;
mod receipt;
mod task;
mod transaction;

use std::fmt;
use std::sync::Arc;

pub use bulk::{BULK_ROWS, BulkStopped};
pub(crate) use connector::Connector;
use futures_util::future::BoxFuture;
pub use merge::{MergeableWrite, Urgency};
use operation::ClosureOperation;
pub(crate) use queue::Queue;
pub(crate) use receipt::purge as purge_receipts;
use strum::{Display, IntoStaticStr};
pub(crate) use task::WriterTasks;
pub use transaction::DatabaseTransaction;

use crate::StoreError;

/// An operation's priority, highest first. Each priority has its own queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Display, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum WritePriority {
    /// Writes that an API request or a live call is waiting for.
    Live,
    /// Records of finished work, such as call endings and acknowledged callbacks. Hundreds of calls
    /// may end at once, and new requests must not wait behind them. These are never delayed for
    /// long, and never overtake earlier live writes.
    #[strum(serialize = "record")]
    Normal,
    /// Background work: one operation per transaction, of at most [`BULK_ROWS`] rows.
    Bulk,
}

impl WritePriority {
    /// The priority's metric label.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// A handle that queues write operations. Cheap to clone.
#[derive(Clone)]
pub struct Writer {
    queue: Arc<Queue>,
    operation_limit_ms: u64,
}

impl Writer {
    pub(crate) fn new(queue: Arc<Queue>, operation_limit_ms: u64) -> Self {
        Self { queue, operation_limit_ms }
    }

    /// Runs `operation` in a transaction and returns once it is committed (on SQLite, synced to
    /// disk).
    ///
    /// A failed operation is rolled back without affecting the rest of its transaction. Once
    /// queued, it runs even if the caller stops waiting. It may await only the database. After a
    /// deadlock it is rolled back and runs again, so any other effect must be safe to repeat.
    ///
    /// # Errors
    /// The operation's own error; [`StoreError::Overloaded`] at once if the priority's queue is
    /// full; or [`StoreError::Full`] or [`StoreError::Unavailable`] if the commit failed. If the
    /// response to a PostgreSQL commit is lost, its outcome is checked for up to a minute before
    /// [`Unavailability::CommitUnknown`](crate::Unavailability::CommitUnknown) reports it as
    /// unknown.
    pub async fn write<T, F>(&self, priority: WritePriority, operation: F) -> Result<T, StoreError>
    where
        T: Send + 'static,
        F: for<'t> FnOnce(&'t DatabaseTransaction) -> BoxFuture<'t, Result<T, StoreError>>
            + Clone
            + Send
            + 'static,
    {
        let (operation, response) = ClosureOperation::new(operation, self.operation_limit_ms);
        self.queue.push(priority, operation)?;
        response.receive().await
    }

    /// Like [`write`](Self::write), but waits if the queue is full. For writes that must not be
    /// dropped.
    ///
    /// # Errors
    /// As [`write`](Self::write), but never [`StoreError::Overloaded`].
    pub async fn write_with_backpressure<T, F>(
        &self,
        priority: WritePriority,
        operation: F,
    ) -> Result<T, StoreError>
    where
        T: Send + 'static,
        F: for<'t> FnOnce(&'t DatabaseTransaction) -> BoxFuture<'t, Result<T, StoreError>>
            + Clone
            + Send
            + 'static,
    {
        self.write_with_urgency(priority, Urgency::Now, operation).await
    }

    /// Like [`write_with_backpressure`](Self::write_with_backpressure), but can wait for a tick, so
    /// that it shares a transaction.
    ///
    /// # Errors
    /// The same as that method's.
    pub async fn write_with_urgency<T, F>(
        &self,
        priority: WritePriority,
        urgency: Urgency,
        operation: F,
    ) -> Result<T, StoreError>
    where
        T: Send + 'static,
        F: for<'t> FnOnce(&'t DatabaseTransaction) -> BoxFuture<'t, Result<T, StoreError>>
            + Clone
            + Send
            + 'static,
    {
        let (operation, response) = ClosureOperation::new(operation, self.operation_limit_ms);
        self.queue.push_with_backpressure(priority, urgency, operation).await?;
        response.receive().await
    }

    /// Counts the writes queued at a priority, excluding those held for the next tick (see
    /// [`Urgency::NextTick`]).
    pub fn waiting(&self, priority: WritePriority) -> usize {
        self.queue.waiting(priority)
    }
}

impl fmt::Debug for Writer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Writer")
            .field("live", &self.waiting(WritePriority::Live))
            .field("record", &self.waiting(WritePriority::Normal))
            .field("bulk", &self.waiting(WritePriority::Bulk))
            .finish_non_exhaustive()
    }
}
