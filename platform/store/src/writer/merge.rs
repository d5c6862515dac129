//! Merges waiting writes of one type, so that they share their statements.
use std::any::type_name;
use std::time::Duration;

use futures_util::future::BoxFuture;
use tokio::sync::oneshot;

use super::operation::{Executed, Operation, enclosing_function, run_guarded};
use super::{WritePriority, Writer};
use crate::{DatabaseTransaction, StoreError};

/// The most writes in one group.
pub(super) const MAX_GROUP_SIZE: usize = 256;

/// A write of which many can run with as few statements as one.
pub trait MergeableWrite: Sized + Send + Sync + 'static {
    /// The outcome of one write. Expected refusals belong here, not in the error.
    type Output: Send + 'static;

    /// Performs all writes and returns one outcome for each, in order. After an error, everything
    /// is rolled back and this is called again for each write alone.
    fn write_all(
        tx: &DatabaseTransaction,
        writes: &[Self],
    ) -> impl Future<Output = Result<Vec<Self::Output>, StoreError>> + Send;
}

/// When a merged write enters its queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Urgency {
    /// At once. It merges only while the writer is busy.
    Now,
    /// At the next tick of a periodic timer, so that more writes merge: every 50 ms for
    /// [`WritePriority::Live`], else every 200 ms. Between requests, a tick may be 40 ms late.
    NextTick,
}

impl WritePriority {
    /// The time between ticks. The longer interval is a multiple of the shorter, so that writes of
    /// both priorities share a transaction.
    pub(super) fn tick_interval(self) -> Duration {
        match self {
            // A callee's ACK waits for one of these.
            Self::Live => Duration::from_millis(50),
            Self::Normal | Self::Bulk => Duration::from_millis(200),
        }
    }
}

impl Writer {
    /// Like [`write_with_backpressure`](Self::write_with_backpressure), but merged with other
    /// writes of its type.
    ///
    /// # Errors
    /// The same as that method's. One write's failure fails no other.
    pub async fn merge<W: MergeableWrite>(
        &self,
        priority: WritePriority,
        urgency: Urgency,
        write: W,
    ) -> Result<W::Output, StoreError> {
        let (reply, response) = oneshot::channel();
        let limit_ms = self.operation_limit_ms;
        let group = Group { writes: vec![write], replies: vec![reply], limit_ms, is_open: true };
        self.queue.merge(priority, urgency, group).await?;
        response.await.unwrap_or(Err(StoreError::Closed))
    }
}

/// Writes that run as one operation, and their callers.
pub(super) struct Group<W: MergeableWrite> {
    writes: Vec<W>,
    replies: Vec<oneshot::Sender<Result<W::Output, StoreError>>>,
    limit_ms: u64,
    /// False for a write that is tried alone after its group failed.
    is_open: bool,
}

impl<W: MergeableWrite> Group<W> {
    /// Moves the writes of `other` into this group. Returns false if this group is full or closed.
    pub(super) fn absorb(&mut self, other: &mut Self) -> bool {
        let has_capacity = self.is_open && self.writes.len() < MAX_GROUP_SIZE;
        if has_capacity {
            self.writes.append(&mut other.writes);
            self.replies.append(&mut other.replies);
        }
        has_capacity
    }

    fn split(self) -> Vec<Box<dyn Operation>> {
        let limit_ms = self.limit_ms;
        let single_write_group = |(write, reply)| -> Box<dyn Operation> {
            Box::new(Self { writes: vec![write], replies: vec![reply], limit_ms, is_open: false })
        };
        self.writes.into_iter().zip(self.replies).map(single_write_group).collect()
    }

    fn respond(self, outcomes: Result<Vec<W::Output>, StoreError>) {
        // A caller may have stopped waiting.
        match outcomes {
            Ok(outcomes) => {
                for (reply, outcome) in self.replies.into_iter().zip(outcomes) {
                    let _ = reply.send(Ok(outcome));
                }
            }
            Err(error) => {
                for reply in self.replies {
                    let _ = reply.send(Err(error.clone()));
                }
            }
        }
    }
}

impl<W: MergeableWrite> Operation for Group<W> {
    fn name(&self) -> &'static str {
        enclosing_function(type_name::<W>())
    }

    fn run(self: Box<Self>, tx: &DatabaseTransaction, may_retry: bool) -> BoxFuture<'_, Executed> {
        Box::pin(async move {
            let writing: BoxFuture<'_, _> = Box::pin(async {
                let outcomes = W::write_all(tx, &self.writes).await?;
                assert_eq!(outcomes.len(), self.writes.len(), "each write has one outcome");
                Ok(outcomes)
            });
            match run_guarded(self.limit_ms, writing).await {
                Err(error) if self.writes.len() > 1 || (may_retry && error.is_deadlock()) => {
                    Executed::retry(error, self.split())
                }
                outcomes => Executed::new(outcomes.as_ref().err().cloned(), move |committed| {
                    self.respond(committed.and(outcomes));
                }),
            }
        })
    }

    fn fail(self: Box<Self>, error: StoreError) {
        self.respond(Err(error));
    }
}
