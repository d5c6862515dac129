//! Moves a dead process's multi-leg conversations to the nodes that rescue them.
//!
//! Whichever node knows that the process is dead *disowns* its rows. The account's home, or any node
//! if it has none, then *adopts* them. Each step is one statement, so a conversation moves whole and
//! to one node, and a failure between the steps loses nothing.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio_util::sync::CancellationToken;
use yunling_domain::{AccountId, Micros};
use yunling_store::attempts::cross_tenant::{
    DeadNode, UNOWNED_PREFIX, adopt_conversations, conversation_holders, disown_conversations,
};
use yunling_store::{StoreError, WritePriority};

use super::recovery::{self, InDoubtCalls};
use crate::calls::context::CallContext;
use crate::calls::{LEASE_MS, runtime};
use crate::cluster::Cluster;

const RETRY_INTERVAL: Duration = Duration::from_millis(100);
/// How many times a new home asks whether a silent or restarting node's calls are available.
const MAX_TRIES: usize = 20;

#[derive(Default)]
pub(crate) struct Adoption {
    /// Cancelled once the earlier process's rows are found. Rows adopted sooner would be among them.
    pub(crate) started: CancellationToken,
    /// Locked from before a conversation's rows move until its agents are marked as busy.
    pub(crate) in_doubt: tokio::sync::Mutex<InDoubtCalls>,
}

/// Adopts an account's conversations before this node offers calls to their agents.
///
/// # Errors
/// The database is unavailable, or it is not known yet whether a node that has some is dead.
pub(crate) async fn complete(
    context: &Arc<CallContext>,
    account: &AccountId,
) -> Result<(), StoreError> {
    for _ in 0..MAX_TRIES {
        // In its own task, because rows would be lost if the caller were cancelled.
        let pending = tokio::spawn(adopt_all(Arc::clone(context))).await;
        if !pending.map_err(|error| StoreError::Statement(error.to_string()))??.contains(account) {
            return Ok(());
        }
        tokio::time::sleep(RETRY_INTERVAL).await;
    }
    Err(Cluster::unavailable("waiting for another node's conversations"))
}

/// Adopts what this node should. Returns the accounts whose conversations may still have to move.
pub(super) async fn adopt_all(
    context: Arc<CallContext>,
) -> Result<BTreeSet<AccountId>, StoreError> {
    let (store, node, cluster) = (context.app.store(), context.node, context.centres.cluster());
    let mut in_doubt = context.adoption.in_doubt.lock().await;
    runtime::recover_all(&context, recovery::resolve_in_doubt(&context, &mut in_doubt).await?);
    let others = cluster.map(|cluster| cluster.call_nodes()).unwrap_or_default();
    let mut holders = conversation_holders(store.reader(), node).await?;
    let is_settled = cluster.is_none_or(|cluster| cluster.is_settled());
    for dead in others.iter().filter(|other| is_settled && other.has_lost_calls) {
        if holders.iter().any(|(holder, _)| *holder == dead.node) {
            let lease = DeadNode { node: dead.node.clone(), lease_until: dead.lease_until };
            disown(&context, lease, Some(dead.last_alive)).await?;
            holders = conversation_holders(store.reader(), node).await?;
        }
    }
    let (mut pending, mut ours) = (BTreeSet::new(), BTreeSet::new());
    for (holder, account) in holders {
        let is_unowned = holder.starts_with(UNOWNED_PREFIX);
        if is_unowned && is_settled && context.centres.rescues(&account) {
            ours.insert(account);
        } else if is_unowned || others.iter().any(|other| other.node == holder && other.is_suspect)
        {
            pending.insert(account);
        }
    }
    if !ours.is_empty() {
        let accounts = Vec::from_iter(ours);
        let rows = recovery::take_rows(&context, &mut in_doubt, move |tx| {
            Box::pin(async move { adopt_conversations(tx, &accounts, node).await })
        });
        let adopted = recovery::prepare(&context, rows.await?);
        if !adopted.is_empty() {
            tracing::warn!(count = adopted.len(), "taking over the conversations of a dead node");
        }
        context.admission.needs_recount.store(true, Ordering::Relaxed);
        runtime::recover_all(&context, adopted);
    }
    Ok(pending)
}

/// Disowns a node's conversations, unless it has renewed its lease.
pub(super) async fn disown(
    context: &CallContext,
    dead: DeadNode,
    last_alive: Option<Micros>,
) -> Result<(), StoreError> {
    let until = last_alive.map(|at| at.plus_ms(LEASE_MS));
    let disowned = context.app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            if dead.lock_if_unchanged(tx).await? {
                disown_conversations(tx, &dead.node, None, until).await?;
            }
            Ok(())
        })
    });
    disowned.await
}
