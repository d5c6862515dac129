//! Writes of one kind that wait together share their statements.
use std::{any::type_name, time::Duration};

use futures_util::future::BoxFuture;
use sea_orm::DatabaseTransaction;
use tokio::sync::oneshot;

use super::{
    Lane, Writer,
    operation::{Done, Operation, function_of, guarded},
};
use crate::StoreError;

/// The most writes in one group.
pub(super) const GROUP_SIZE: usize = 256;

/// A kind of write of which many cost as many statements as one.
pub trait Merge: Sized + Send + Sync + 'static {
    /// The outcome of one write. Refusals that are expected belong here, not in the error.
    type Output: Send + 'static;

    /// Writes all, and returns one outcome for each, in order. After an error nothing is kept, and
    /// it is called again for each write alone.
    fn write_all(
        tx: &DatabaseTransaction,
        writes: &[Self],
    ) -> impl Future<Output = Result<Vec<Self::Output>, StoreError>> + Send;
}

/// When a merged write enters its lane.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Urgency {
    /// At once. It merges only while the writer is busy.
    Now,
    /// At the lane's next tick: within 50 ms in [`Lane::Live`], else within 200 ms.
    NextTick,
}

impl Lane {
    /// The longer is a multiple of the shorter, so that both lanes share a transaction.
    pub(super) fn tick(self) -> Duration {
        match self {
            // A callee's ACK waits for one of these.
            Self::Live => Duration::from_millis(50),
            Self::Record | Self::Bulk => Duration::from_millis(200),
        }
    }
}

impl Writer {
    /// As [`write_patiently`](Self::write_patiently), together with other writes of its type.
    ///
    /// # Errors
    /// As [`write_patiently`](Self::write_patiently). One write's failure fails no other.
    pub async fn merge<W: Merge>(
        &self,
        lane: Lane,
        urgency: Urgency,
        write: W,
    ) -> Result<W::Output, StoreError> {
        let (reply, answer) = oneshot::channel();
        let limit_ms = self.operation_limit_ms;
        let group = Group { writes: vec![write], replies: vec![reply], limit_ms, is_open: true };
        self.queue.merge(lane, urgency, group).await?;
        answer.await.unwrap_or(Err(StoreError::Closed))
    }
}

/// Writes that run as one operation, and their callers.
pub(super) struct Group<W: Merge> {
    writes: Vec<W>,
    replies: Vec<oneshot::Sender<Result<W::Output, StoreError>>>,
    limit_ms: u64,
    /// False for a write that is tried alone after its group failed.
    is_open: bool,
}

impl<W: Merge> Group<W> {
    /// Moves the writes of `other` into this group. Returns false if it has no room.
    pub(super) fn absorb(&mut self, other: &mut Self) -> bool {
        let has_room = self.is_open && self.writes.len() < GROUP_SIZE;
        if has_room {
            self.writes.append(&mut other.writes);
            self.replies.append(&mut other.replies);
        }
        has_room
    }

    fn split(self) -> Vec<Box<dyn Operation>> {
        let limit_ms = self.limit_ms;
        let alone = |(write, reply)| -> Box<dyn Operation> {
            Box::new(Self { writes: vec![write], replies: vec![reply], limit_ms, is_open: false })
        };
        self.writes.into_iter().zip(self.replies).map(alone).collect()
    }

    fn answer(self, outcomes: Result<Vec<W::Output>, StoreError>) {
        // A caller that stopped waiting needs no answer.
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

impl<W: Merge> Operation for Group<W> {
    fn name(&self) -> &'static str {
        function_of(type_name::<W>())
    }

    fn run<'t>(self: Box<Self>, tx: &'t DatabaseTransaction) -> BoxFuture<'t, Done> {
        Box::pin(async move {
            let writing: BoxFuture<'_, _> = Box::pin(async {
                let outcomes = W::write_all(tx, &self.writes).await?;
                assert_eq!(outcomes.len(), self.writes.len(), "each write has one outcome");
                Ok(outcomes)
            });
            match guarded(self.limit_ms, writing).await {
                Err(error) if self.writes.len() > 1 => Done::retry(error, self.split()),
                outcomes => Done::new(outcomes.as_ref().err().cloned(), move |committed| {
                    self.answer(committed.and(outcomes));
                }),
            }
        })
    }

    fn refuse(self: Box<Self>, error: StoreError) {
        self.answer(Err(error));
    }
}
