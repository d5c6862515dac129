//! Takes over the calls of dead nodes that do not return (on PostgreSQL, or under another node
//! number). Otherwise those calls would get no result, and their batches would never finish.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio_util::sync::CancellationToken;
use yunling_domain::Micros;
use yunling_store::StoreError;
use yunling_store::attempts::cross_tenant::{DeadNode, dead_nodes};

use super::adoption;
use super::recovery::{self, InDoubtCalls};
use crate::calls::context::CallContext;
use crate::calls::{LEASE_MS, runtime};
use crate::cluster::NODE_LEASE_MS;

/// How long a node's lease must go unrenewed before its single calls and claims are taken over.
pub(super) const TAKEOVER_TIMEOUT: Duration = Duration::from_secs(30);
/// How often to scan for calls of nodes that this node never saw alive.
#[cfg(not(test))]
const SCAN_INTERVAL: Duration = TAKEOVER_TIMEOUT;
#[cfg(test)]
const SCAN_INTERVAL: Duration = TICK;
const TICK: Duration = Duration::from_millis(250);

/// Runs until the node drains.
pub(crate) async fn watch(context: Arc<CallContext>, draining: CancellationToken) {
    draining.run_until_cancelled(context.adoption.started.cancelled()).await;
    tokio::join!(watch_conversations(&context, &draining), watch_leases(&context, &draining));
}

/// Looks for conversations to adopt whenever another node's state changes, and until none is left.
async fn watch_conversations(context: &Arc<CallContext>, draining: &CancellationToken) {
    let (mut done_for, mut scanned_at) = (None, Instant::now());
    while draining.run_until_cancelled(tokio::time::sleep(TICK)).await.is_some() {
        let others = context.centres.cluster().into_iter().flat_map(|cluster| cluster.call_nodes());
        let states: Vec<_> =
            others.map(|other| (other.process, other.is_suspect, other.has_lost_calls)).collect();
        // After a lapse, this node's own conversations may be unowned.
        if context.centres.cluster().is_some_and(|cluster| !cluster.is_settled()) {
            done_for = None;
        } else if done_for.as_ref() != Some(&states) || scanned_at.elapsed() >= SCAN_INTERVAL {
            let pending = Box::pin(adoption::adopt_all(Arc::clone(context))).await;
            if let Err(error) = &pending {
                tracing::warn!(%error, "failed to take over interrupted conversations");
                tokio::time::sleep(crate::calls::RECOVERY_RETRY_INTERVAL).await;
            }
            done_for = pending.is_ok_and(|pending| pending.is_empty()).then_some(states);
            scanned_at = Instant::now();
        }
    }
}

/// Takes over what the fencing rule does not cover.
///
/// A node is dead when its lease has not changed for [`TAKEOVER_TIMEOUT`]: either the cluster has
/// watched it that long, or two consecutive scans find the same expired lease. Expiry alone proves
/// nothing after a database outage, or when clocks differ.
async fn watch_leases(context: &Arc<CallContext>, draining: &CancellationToken) {
    let (mut suspects, mut in_doubt) = (HashSet::new(), InDoubtCalls::new());
    let (mut scanned_at, mut taken_over) = (Instant::now(), HashSet::new());
    while draining.run_until_cancelled(tokio::time::sleep(TICK)).await.is_some() {
        let mut expired_nodes =
            context.centres.cluster().map(|cluster| cluster.call_nodes()).unwrap_or_default();
        expired_nodes.retain(|other| other.unrenewed_for >= TAKEOVER_TIMEOUT);
        taken_over.retain(|process| expired_nodes.iter().any(|other| other.process == *process));
        for dead in expired_nodes {
            if taken_over.contains(&dead.process) {
                continue;
            }
            match Box::pin(take_over(context, &dead.node, &mut in_doubt)).await {
                Ok(()) => _ = taken_over.insert(dead.process),
                Err(error) => {
                    tracing::warn!(%error, node = dead.node, "failed to take over a dead node")
                }
            }
        }
        if scanned_at.elapsed() >= SCAN_INTERVAL {
            suspects =
                Box::pin(scan(context, &suspects, &mut in_doubt)).await.unwrap_or_else(|error| {
                    tracing::warn!(%error, "failed to scan for calls of dead nodes");
                    HashSet::new()
                });
            scanned_at = Instant::now();
        }
    }
}

/// Takes over a node that the cluster has seen die, without waiting for its calls' own leases to
/// expire.
async fn take_over(
    context: &Arc<CallContext>,
    node: &str,
    in_doubt: &mut InDoubtCalls,
) -> Result<(), StoreError> {
    let expired_by = context.app.clock().now().plus_ms(LEASE_MS);
    let gone = dead_nodes(context.app.store().reader(), context.node, expired_by).await?;
    // The write compares the lease again, so it must be the one that was observed unchanged.
    let Some(cluster) = context.centres.cluster() else { return Ok(()) };
    cluster.refresh().await?;
    for dead in gone.iter().filter(|gone| gone.node == node && !cluster.is_live(node)) {
        take_all(context, dead, expired_by, in_doubt).await?;
    }
    Ok(())
}

/// Takes a node's rows, except for its conversations if it may be running.
async fn take_all(
    context: &Arc<CallContext>,
    dead: &DeadNode,
    expired_by: Micros,
    in_doubt: &mut InDoubtCalls,
) -> Result<(), StoreError> {
    runtime::recover_all(context, recovery::take_over(context, dead, expired_by, in_doubt).await?);
    let others = context.centres.cluster().map(|cluster| cluster.call_nodes()).unwrap_or_default();
    if others.iter().all(|other| other.node != dead.node || other.silent_for >= TAKEOVER_TIMEOUT) {
        let last_alive = (dead.lease_until.0 > 0).then(|| dead.lease_until.plus_ms(-NODE_LEASE_MS));
        adoption::disown(context, dead.clone(), last_alive).await?;
        adoption::adopt_all(Arc::clone(context)).await?;
    }
    Ok(())
}

/// Takes over the nodes that the previous scan also suspected, and returns the current suspects.
///
/// If the connection was lost during a takeover's commit, the calls may belong to this node, and no
/// other node would ever take them. Each scan therefore resolves those first.
async fn scan(
    context: &Arc<CallContext>,
    suspects: &HashSet<DeadNode>,
    in_doubt: &mut InDoubtCalls,
) -> Result<HashSet<DeadNode>, StoreError> {
    let resolved = recovery::resolve_in_doubt(context, in_doubt).await?;
    runtime::recover_all(context, resolved);
    let (reader, now) = (context.app.store().reader(), context.app.clock().now());
    let gone: HashSet<_> = dead_nodes(reader, context.node, now).await?.into_iter().collect();
    for node in gone.intersection(suspects) {
        take_all(context, node, now, in_doubt).await?;
    }
    Ok(gone)
}
