//! Keeps this node's leases on the cluster's limits of accounts and trunks.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures_util::future::try_join_all;
use yunling_domain::AccountId;
use yunling_domain::admission::Ledger;
use yunling_store::StoreError;
use yunling_store::attempts::platform_side::{LinesTaken, lines_taken};
use yunling_store::cluster_state::Versioned;

use super::takeover::TAKEOVER;
use crate::calls::context::CallContext;
use crate::calls::dispatch::admission::Holder;
use crate::cluster::{self, Cluster, Dialler};

/// How often spare and awaited channels are reviewed.
const TICK: Duration = Duration::from_millis(100);
/// How often the calls of nodes without a lease are counted.
const COUNT_EVERY: Duration = Duration::from_secs(2);
/// How often the database's clock is read, if nothing needs to be counted.
const CLOCK_EVERY: Duration = Duration::from_secs(60);
/// A dead node's calls have been taken over by then.
const FORGOTTEN: Duration = TAKEOVER.saturating_add(Duration::from_secs(10));

/// What is known of the other nodes apart from the ledgers.
#[derive(Default)]
struct Others {
    /// Their calls, by node.
    calls: HashMap<(String, Holder), u32>,
    clock_offset_us: i64,
    counted_at: Option<Instant>,
}

/// Says whether the limits are shared, and returns the nodes that share them. Call it before
/// anything is dialled.
pub(crate) fn look(context: &CallContext) -> Vec<Dialler> {
    let mut others = context.hub.cluster().map(|cluster| cluster.diallers()).unwrap_or_default();
    others.retain(|other| other.silent_for < FORGOTTEN);
    context.admission.set_shared(!others.is_empty());
    let live = others.iter().filter(|other| other.is_live).count();
    context.admission.set_other_nodes(live);
    metrics::gauge!("yunling_dialling_nodes").set((live + 1) as f64);
    others
}

/// Runs until it is dropped.
pub(crate) async fn watch(context: Arc<CallContext>) {
    let Some(cluster) = context.hub.cluster() else { return };
    if look(&context).iter().any(|other| other.is_live) {
        // A node that dialled alone holds no leases until it has noticed this one.
        tokio::time::sleep(cluster::NOTICE.saturating_sub(cluster.age())).await;
    }
    let mut others = Others::default();
    loop {
        if let Err(error) = sync(&context, cluster, &mut others).await {
            tracing::debug!(%error, "failed to lease channels");
            context.admission.doubt_leases();
            tokio::time::sleep(TICK).await;
        }
        let _ = tokio::time::timeout(TICK, context.admission.needs_lease.notified()).await;
    }
}

async fn sync(
    context: &CallContext,
    cluster: &Cluster,
    others: &mut Others,
) -> Result<(), StoreError> {
    let mut nodes = look(context);
    if cluster.is_cut_off() {
        context.admission.doubt_leases();
        return Ok(());
    }
    let holders = context.admission.due(context.app.clock().now());
    if holders.is_empty() {
        return Ok(());
    }
    let names: Vec<String> = holders.iter().map(Holder::ledger).collect();
    let ledgers: Vec<Versioned<Ledger>> = cluster.state.read(&names).await?;
    if ledgers.iter().flat_map(|it| it.value.processes()).any(|it| !cluster.may_be_running(it)) {
        // A node that has only just started must not lose its lease.
        cluster.refresh().await?;
        nodes = look(context);
    }
    let is_listed = |node: &Dialler| {
        let lists = |it: &Versioned<Ledger>| it.value.processes().any(|it| it == node.process);
        node.is_live && ledgers.iter().all(lists)
    };
    let max_age = if nodes.iter().all(is_listed) { CLOCK_EVERY } else { COUNT_EVERY };
    if others.counted_at.is_none_or(|at| at.elapsed() >= max_age) {
        *others = count(context, cluster, &nodes).await?;
    }
    let mut synced = Vec::new();
    for (holder, stored) in holders.iter().zip(ledgers) {
        synced.push(sync_one(context, cluster, (&nodes, &*others), holder, stored));
    }
    try_join_all(synced).await.map(drop)
}

async fn sync_one(
    context: &CallContext,
    cluster: &Cluster,
    (nodes, others): (&[Dialler], &Others),
    holder: &Holder,
    mut stored: Versioned<Ledger>,
) -> Result<(), StoreError> {
    let (before, ledger) = (stored.value.clone(), &mut stored.value);
    ledger.retain(|process| cluster.may_be_running(process));
    let is_listed = |node: &&Dialler| ledger.processes().any(|process| process == node.process);
    let unlisted = nodes.iter().filter(|node| !is_listed(node));
    let calls = |node: &Dialler| others.calls.get(&(node.node.clone(), holder.clone())).copied();
    let own = (cluster.process.as_str(), unlisted.filter_map(calls).sum::<u32>());
    let now = context.app.clock().now();
    let grant = context.admission.plan(holder, ledger, own, now, others.clock_offset_us);
    if stored.value == before || cluster.state.swap(&holder.ledger(), &stored).await? {
        context.admission.commit(holder, grant, context.app.clock().now());
    } else {
        context.admission.needs_lease.notify_one();
    }
    Ok(())
}

async fn count(
    context: &CallContext,
    cluster: &Cluster,
    nodes: &[Dialler],
) -> Result<Others, StoreError> {
    let (app, directory) = (&context.app, context.app.directory());
    let nodes: Vec<&str> = nodes.iter().map(|other| other.node.as_str()).collect();
    let mut others = Others { counted_at: Some(Instant::now()), ..Others::default() };
    for LinesTaken { node, account, trunk, calls } in
        lines_taken(cluster.state.connection(), &nodes).await?
    {
        let account = AccountId::new(account);
        let above = directory.above(&account).map(|above| &above.id);
        for holder in Holder::of_call(&account, above, &trunk) {
            *others.calls.entry((node.clone(), holder)).or_default() +=
                u32::try_from(calls).unwrap_or_default();
        }
    }
    let asked_at = app.clock().now();
    if let Some(database) = app.store().clock().await? {
        others.clock_offset_us = database.0 - asked_at.0.midpoint(app.clock().now().0);
    }
    Ok(others)
}
