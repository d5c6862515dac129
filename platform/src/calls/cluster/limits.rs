//! Maintains this node's leases on the cluster-wide limits of accounts and trunks. A lease is the
//! part of a limit that one node may use. A limit's *ledger* is the shared document that records
//! every node's lease.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use futures_util::future::try_join_all;
use yunling_domain::AccountId;
use yunling_domain::admission::Ledger;
use yunling_store::StoreError;
use yunling_store::attempts::cross_tenant::{
    ChannelUsage, UNOWNED_PREFIX, channel_usage, unowned_name,
};
use yunling_store::cluster::cluster_state::Versioned;

use super::takeover::TAKEOVER_TIMEOUT;
use crate::calls::context::CallContext;
use crate::calls::dispatch::admission::LimitKey;
use crate::cluster::{self, CallNode, Cluster};

/// How often unused leased channels are returned, and more are requested for waiting calls.
const TICK: Duration = Duration::from_millis(100);
/// How often the calls of nodes without a lease are counted.
const COUNT_INTERVAL: Duration = Duration::from_secs(2);
/// How often the database's clock is read when no calls need counting.
const CLOCK_SYNC_INTERVAL: Duration = Duration::from_secs(60);
/// A node that has been silent for this long is ignored: its calls have been taken over.
const DEAD_NODE_TIMEOUT: Duration = TAKEOVER_TIMEOUT.saturating_add(Duration::from_secs(10));

/// Information about the other nodes that is not in the ledgers.
#[derive(Default)]
struct OtherNodesUsage {
    /// Their call counts, by node and limit.
    calls: HashMap<(String, LimitKey), u32>,
    clock_offset_us: i64,
    counted_at: Option<Instant>,
}

/// Updates whether the limits are shared, and returns the other nodes that share them. Call it
/// before anything is dialled.
pub(crate) fn refresh_other_nodes(context: &CallContext) -> Vec<CallNode> {
    let mut others =
        context.centres.cluster().map(|cluster| cluster.call_nodes()).unwrap_or_default();
    others.retain(|other| other.silent_for < DEAD_NODE_TIMEOUT);
    context.admission.set_shared(!others.is_empty());
    let live = others.iter().filter(|other| other.is_live).count();
    context.admission.set_other_nodes(live);
    metrics::gauge!("yunling_dialling_nodes").set((live + 1) as f64);
    others
}

/// Synchronises the leases until dropped.
pub(crate) async fn watch(context: Arc<CallContext>) {
    let Some(cluster) = context.centres.cluster() else { return };
    if refresh_other_nodes(&context).iter().any(|other| other.is_live) {
        // A node that dialled alone holds no leases until it has noticed this one.
        tokio::time::sleep(cluster::PROPAGATION_DELAY.saturating_sub(cluster.age())).await;
    }
    let mut others = OtherNodesUsage::default();
    loop {
        if let Err(error) = sync(&context, cluster, &mut others).await {
            tracing::debug!(%error, "failed to lease channels");
            context.admission.drop_spare_leases();
            tokio::time::sleep(TICK).await;
        }
        let _ = tokio::time::timeout(TICK, context.admission.needs_lease.notified()).await;
    }
}

async fn sync(
    context: &CallContext,
    cluster: &Cluster,
    others: &mut OtherNodesUsage,
) -> Result<(), StoreError> {
    let mut nodes = refresh_other_nodes(context);
    if cluster.is_isolated() {
        context.admission.drop_spare_leases();
        return Ok(());
    }
    let keys = context.admission.due_limits(context.app.clock().now());
    if keys.is_empty() {
        return Ok(());
    }
    let names: Vec<String> = keys.iter().map(LimitKey::ledger_name).collect();
    let ledgers: Vec<Versioned<Ledger>> = cluster.state.read(&names).await?;
    if ledgers
        .iter()
        .flat_map(|ledger| ledger.value.processes())
        .any(|process| !cluster.holds_lease(process))
    {
        // A node that has only just started must not lose its lease.
        cluster.refresh().await?;
        nodes = refresh_other_nodes(context);
    }
    let is_listed = |node: &CallNode| {
        let lists_node = |ledger: &Versioned<Ledger>| {
            ledger.value.processes().any(|process| process == node.process)
        };
        node.is_live && ledgers.iter().all(lists_node)
    };
    let max_age = if nodes.iter().all(is_listed) { CLOCK_SYNC_INTERVAL } else { COUNT_INTERVAL };
    if context.admission.needs_recount.swap(false, Ordering::Relaxed) {
        others.counted_at = None;
    }
    if others.counted_at.is_none_or(|at| at.elapsed() >= max_age) {
        *others = count_other_nodes_calls(context, cluster, &nodes).await?;
    }
    let mut syncs = Vec::new();
    for (key, stored) in keys.iter().zip(ledgers) {
        syncs.push(sync_one(context, cluster, (&nodes, &*others), key, stored));
    }
    try_join_all(syncs).await.map(drop)
}

async fn sync_one(
    context: &CallContext,
    cluster: &Cluster,
    (nodes, others): (&[CallNode], &OtherNodesUsage),
    key: &LimitKey,
    mut stored: Versioned<Ledger>,
) -> Result<(), StoreError> {
    let (before, ledger) = (stored.value.clone(), &mut stored.value);
    ledger.retain(|process| cluster.holds_lease(process));
    let is_listed = |node: &&CallNode| ledger.processes().any(|process| process == node.process);
    let unlisted = nodes.iter().filter(|node| !is_listed(node));
    let calls = |node: &CallNode| others.calls.get(&(node.node.clone(), key.clone())).copied();
    let unlisted_calls = unlisted.filter_map(calls).sum::<u32>();
    let now = context.app.clock().now();
    let grant = context.admission.plan_lease(
        key,
        ledger,
        (cluster.process.as_str(), unlisted_calls),
        now,
        others.clock_offset_us,
    );
    if stored.value == before || cluster.state.compare_and_swap(&key.ledger_name(), &stored).await?
    {
        context.admission.commit_lease(key, grant, context.app.clock().now());
    } else {
        context.admission.needs_lease.notify_one();
    }
    Ok(())
}

async fn count_other_nodes_calls(
    context: &CallContext,
    cluster: &Cluster,
    nodes: &[CallNode],
) -> Result<OtherNodesUsage, StoreError> {
    let (app, config) = (&context.app, context.app.config());
    // Calls that await their rescue still count as their dead node's.
    let unowned: Vec<String> = nodes.iter().map(|other| unowned_name(&other.node)).collect();
    let nodes: Vec<&str> =
        nodes.iter().map(|other| &other.node).chain(&unowned).map(String::as_str).collect();
    let mut others =
        OtherNodesUsage { counted_at: Some(Instant::now()), ..OtherNodesUsage::default() };
    for ChannelUsage { node, account, trunk, calls } in
        channel_usage(cluster.state.connection(), &nodes).await?
    {
        let (node, account) = (node.trim_start_matches(UNOWNED_PREFIX), AccountId::new(account));
        let parent = config.parent_of(&account).map(|parent| &parent.id);
        for key in LimitKey::for_call(&account, parent, &trunk) {
            *others.calls.entry((node.to_owned(), key)).or_default() +=
                u32::try_from(calls).unwrap_or_default();
        }
    }
    let queried_at = app.clock().now();
    if let Some(database) = app.store().server_time().await? {
        others.clock_offset_us = database.0 - queried_at.0.midpoint(app.clock().now().0);
    }
    Ok(others)
}
