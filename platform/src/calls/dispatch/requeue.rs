//! Back into the queue with what was claimed and could not be dialled.

use std::time::Duration;

use yunling_domain::{EndKind, Termination};
use yunling_store::attempts::{self, Attempt};
use yunling_store::{Lane, StoreError};

use crate::calls::context::CallContext;
use crate::calls::runtime::{Reaped, interrupted};

/// How long a row that could not be dialled for the database's sake is left alone.
const NOT_STARTED_PAUSE_MS: i64 = 500;

/// Puts a row back that was claimed and not dialled.
pub(crate) async fn requeue(context: &CallContext, attempt: Attempt) {
    context.traces.forget(&attempt.queued.conversation_id);
    let mut in_doubt = false;
    loop {
        let due_at = context.app.clock().now().plus_ms(NOT_STARTED_PAUSE_MS);
        let (node, id, row) = (context.node, attempt.id, attempt.queued.clone());
        // A queue campaign's call belongs on the node that has the agents.
        let home = row.info.as_ref().and_then(|_| context.hub.home_elsewhere(&row.account));
        let writer = context.app.store().writer();
        let released = writer
            .write(Lane::Live, move |tx| {
                Box::pin(async move {
                    let released =
                        attempts::platform_side::release(tx, node, &[id], due_at).await?;
                    if let Some(home) = &home {
                        attempts::pin(tx, &row.account, &row.call_id, home).await?;
                    }
                    Ok::<_, StoreError>(released)
                })
            })
            .await;
        // Told apart from a row that another node has by now, which must get no record of ours.
        let is_held = match released {
            Ok(1..) => return context.app.poke().dispatcher(),
            Ok(0) => is_held(context, &attempt).await,
            Err(error) => Err(error),
        };
        match is_held {
            Ok(false) => return,
            // It was marked as invited though that was reported as failed: it is never dialled now.
            Ok(true) => {
                // No INVITE has left, unless an earlier try put it back and it was claimed anew.
                let termination = Termination::new(EndKind::NoRoom);
                let never_left = (!in_doubt).then_some(Reaped { was_up: false, termination });
                let reaped = [(attempt.queued.call_id.clone(), never_left)];
                return interrupted(context, attempt, &reaped).await;
            }
            Err(error) => {
                in_doubt = true;
                tracing::warn!(%error, "failed to requeue an attempt that was not dialled");
            }
        }
        tokio::select! {
            () = tokio::time::sleep(Duration::from_millis(NOT_STARTED_PAUSE_MS.unsigned_abs())) => {}
            // The next start finds the row as this node's orphan.
            () = context.closing.cancelled() => return,
        }
    }
}

/// Whether this node still has the row. It has not where an earlier try put it back and nobody said so,
/// nor where another node has taken this one for gone.
async fn is_held(context: &CallContext, attempt: &Attempt) -> Result<bool, StoreError> {
    let queued = &attempt.queued;
    let reader = context.app.store().reader();
    let stored = attempts::of_call(reader, &queued.account, &queued.call_id).await?;
    Ok(stored.is_some_and(|stored| stored.node == Some(context.node.to_string())))
}
