//! Requeues calls that were claimed but could not be dialled.

use std::time::Duration;

use yunling_app::billing::pause::pause_unpaid;
use yunling_domain::billing::Shortfall;
use yunling_domain::{EndKind, Number, Termination};
use yunling_store::attempts::{self, Attempt};
use yunling_store::{StoreError, WritePriority};

use crate::calls::context::CallContext;
use crate::calls::runtime::finish_unsent;

/// The delay before retrying a call that could not be dialled.
const RETRY_DELAY_MS: i64 = 500;

/// Keeps a batch's or campaign's call whose funds could not be reserved. The dispatcher then holds
/// it back until they can.
pub(crate) async fn wait_for_funds(context: &CallContext, row: Attempt, shortfall: Shortfall) {
    if !shortfall.is_temporary
        && let Ok(to) = Number::parse_dialable(&row.queued.to_number)
    {
        pause_unpaid(&context.app, &row.queued, &[to], shortfall).await;
    }
    requeue(context, row).await;
}

pub(crate) async fn requeue(context: &CallContext, attempt: Attempt) {
    context.traces.discard(&attempt.queued.conversation_id);
    let mut in_doubt = false;
    loop {
        let due_at = context.app.clock().now().plus_ms(RETRY_DELAY_MS);
        let (node, id, call) = (context.node, attempt.id, attempt.queued.clone());
        // A queue campaign's call belongs on the node that has the agents.
        let owner =
            call.info.as_ref().and_then(|_| context.centres.remote_acd_owner(&call.account));
        let writer = context.app.store().writer();
        let released = writer
            .write(WritePriority::Live, move |tx| {
                Box::pin(async move {
                    let released = attempts::cross_tenant::release(tx, node, &[id], due_at).await?;
                    if let Some(owner) = &owner {
                        attempts::pin(tx, &call.account, &call.call_id, owner).await?;
                    }
                    Ok::<_, StoreError>(released)
                })
            })
            .await;
        // Distinguish a call that this node still holds from one that another node now owns, which
        // must not get a CDR from here.
        let is_claimed = match released {
            Ok(1..) => return context.app.wake().dispatcher(),
            Ok(0) => is_claimed(context, &attempt).await,
            Err(error) => Err(error),
        };
        match is_claimed {
            Ok(false) => return,
            // The call was marked as invited although that write reported a failure, so it is never
            // dialled.
            Ok(true) => {
                // No INVITE was sent, unless an earlier try requeued the call and it was claimed
                // again.
                let termination = (!in_doubt).then(|| Termination::new(EndKind::NoCapacity));
                return finish_unsent(context, attempt, termination).await;
            }
            Err(error) => {
                in_doubt = true;
                tracing::warn!(%error, "failed to requeue an attempt that was not dialled");
            }
        }
        tokio::select! {
            () = tokio::time::sleep(Duration::from_millis(RETRY_DELAY_MS.unsigned_abs())) => {}
            // The next start recovers the call as an orphan.
            () = context.closing.cancelled() => return,
        }
    }
}

/// Whether this node still owns the call. It does not if an earlier try requeued it without
/// confirmation, or if another node has taken over this node's calls.
async fn is_claimed(context: &CallContext, attempt: &Attempt) -> Result<bool, StoreError> {
    let queued = &attempt.queued;
    let reader = context.app.store().reader();
    let stored = attempts::for_call(reader, &queued.account, &queued.call_id).await?;
    Ok(stored.is_some_and(|stored| stored.node == Some(context.node.to_string())))
}
