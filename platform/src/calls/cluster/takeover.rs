//! Calls of nodes that are gone and do not come back, on PostgreSQL or under a number of their own:
//! without an heir their numbers would have no result, and their batches no end.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio_util::sync::CancellationToken;
use yunling_store::StoreError;
use yunling_store::attempts::platform_side::{GoneNode, gone_nodes};

use super::recovery::{self, Doubtful};
use crate::calls::LEASE_MS;
use crate::calls::context::CallContext;

/// How long a node's lease must stand still before its calls are taken over.
pub(super) const TAKEOVER: Duration = Duration::from_secs(30);
/// How often calls are searched for whose node this one never saw alive.
#[cfg(not(test))]
const EVERY: Duration = TAKEOVER;
#[cfg(test)]
const EVERY: Duration = TICK;
const TICK: Duration = Duration::from_millis(500);

/// Runs until the node drains.
///
/// A node is dead when its lease has stood still for [`TAKEOVER`]: either the cluster has watched it
/// that long, or two searches in a row find the same expired lease. Expiry alone proves nothing
/// after a database outage, or when clocks differ.
pub(crate) async fn watch(context: Arc<CallContext>, draining: CancellationToken) {
    let (mut missed, mut doubtful) = (HashSet::new(), Doubtful::new());
    let (mut searched_at, mut settled) = (Instant::now(), HashSet::new());
    while draining.run_until_cancelled(tokio::time::sleep(TICK)).await.is_some() {
        let mut silent = context.hub.cluster().map(|it| it.diallers()).unwrap_or_default();
        silent.retain(|other| other.silent_for >= TAKEOVER);
        settled.retain(|process| silent.iter().any(|other| other.process == *process));
        for dead in silent {
            if settled.contains(&dead.process) {
                continue;
            }
            match Box::pin(take_over(&context, &dead.node, &mut doubtful)).await {
                Ok(()) => _ = settled.insert(dead.process),
                Err(error) => {
                    tracing::warn!(%error, node = dead.node, "failed to take over a dead node")
                }
            }
        }
        if searched_at.elapsed() >= EVERY {
            missed =
                Box::pin(search(&context, &missed, &mut doubtful)).await.unwrap_or_else(|error| {
                    tracing::warn!(%error, "failed to scan for calls of dead nodes");
                    HashSet::new()
                });
            searched_at = Instant::now();
        }
    }
}

/// Takes over a node that the cluster has watched, without waiting for its calls' own leases.
async fn take_over(
    context: &CallContext,
    node: &str,
    doubtful: &mut Doubtful,
) -> Result<(), StoreError> {
    let expired_by = context.app.clock().now().plus_ms(LEASE_MS);
    let gone = gone_nodes(context.app.store().reader(), context.node, expired_by).await?;
    // The lease is compared again in the write, so it must be the one that was seen standing still.
    let Some(cluster) = context.hub.cluster() else { return Ok(()) };
    cluster.refresh().await?;
    for dead in gone.iter().filter(|gone| gone.node == node && !cluster.is_live(node)) {
        let interrupted = recovery::inherit(context, dead, expired_by, doubtful).await?;
        recovery::end_all(context, interrupted).await;
    }
    Ok(())
}

/// Takes over the nodes that the last search missed too, and returns those that are missed now.
///
/// If the connection was lost during a takeover's commit, the calls may be this node's, and no other
/// would ever take them. So each search settles those first.
async fn search(
    context: &CallContext,
    missed: &HashSet<GoneNode>,
    doubtful: &mut Doubtful,
) -> Result<HashSet<GoneNode>, StoreError> {
    let settled = recovery::settle(context, doubtful).await?;
    recovery::end_all(context, settled).await;
    let (reader, now) = (context.app.store().reader(), context.app.clock().now());
    let gone: HashSet<_> = gone_nodes(reader, context.node, now).await?.into_iter().collect();
    for node in gone.intersection(missed) {
        let interrupted = recovery::inherit(context, node, now, doubtful).await?;
        recovery::end_all(context, interrupted).await;
    }
    Ok(gone)
}
