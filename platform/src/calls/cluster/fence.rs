//! Applies the fencing rule (`cluster/fencing.rs`) to this node's conversations: suspends them while
//! the node is in doubt, and stops those that another node has taken.

use std::collections::HashMap;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio_util::sync::CancellationToken;
use yunling_store::StoreError;
use yunling_store::attempts::Attempt;
use yunling_store::attempts::cross_tenant::held_elsewhere;

use crate::calls::context::CallContext;
use crate::cluster::Cluster;

const TICK: Duration = Duration::from_millis(100);
/// How often ownership is checked without a reason. A suspended host's monotonic clock may hide the
/// pause from it.
const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// How long the tasks of lost conversations may keep the others suspended.
const STOP_TIMEOUT: Duration = Duration::from_secs(2);

/// The conversations that another node could take.
pub(crate) struct Fence {
    cluster: Option<Arc<Cluster>>,
    /// By the ID of the first leg's row. Each token is cancelled if its conversation is lost.
    tracked: Mutex<HashMap<i64, Weak<CancellationToken>>>,
}

/// A task's right to act on its conversation. The default can never be lost.
#[derive(Clone, Default)]
pub(crate) struct Ownership(Option<(Arc<Cluster>, Arc<CancellationToken>)>);

impl Fence {
    pub(crate) fn new(cluster: Option<Arc<Cluster>>) -> Self {
        Self { cluster, tracked: Mutex::default() }
    }

    /// Watches the conversation of a first leg for as long as the result lives.
    pub(crate) fn track(&self, first: &Attempt) -> Ownership {
        let cluster = self.cluster.as_ref().filter(|_| first.queued.is_multi_leg());
        Ownership(cluster.map(|cluster| {
            let mut tracked = self.tracked.lock();
            let lost = tracked.get(&first.id).and_then(Weak::upgrade).unwrap_or_default();
            tracked.insert(first.id, Arc::downgrade(&lost));
            (Arc::clone(cluster), lost)
        }))
    }

    fn tracked_rows(&self) -> Vec<i64> {
        let mut tracked = self.tracked.lock();
        tracked.retain(|_, lost| lost.strong_count() > 0);
        tracked.keys().copied().collect()
    }

    /// Stops the tasks of these rows. Returns their tokens, which each task drops when it ends.
    pub(super) fn revoke(
        &self,
        rows: impl IntoIterator<Item = i64>,
    ) -> Vec<Weak<CancellationToken>> {
        let mut tracked = self.tracked.lock();
        let lost: Vec<_> = rows.into_iter().filter_map(|row| tracked.remove(&row)).collect();
        lost.iter().filter_map(Weak::upgrade).for_each(|lost| lost.cancel());
        lost
    }
}

impl Ownership {
    /// Waits while this node is in doubt. Returns false if another node has the conversation.
    pub(crate) async fn confirm(&self) -> bool {
        let Some((cluster, lost)) = &self.0 else { return true };
        while cluster.is_in_doubt() && !lost.is_cancelled() {
            tokio::time::sleep(TICK).await;
        }
        !lost.is_cancelled()
    }

    /// Completes when another node is known to have the conversation. Cancel-safe.
    pub(crate) async fn lost(&self) {
        match &self.0 {
            Some((_, lost)) => lost.cancelled().await,
            None => std::future::pending().await,
        }
    }
}

/// Runs until dropped. Returns at once without a cluster.
pub(crate) async fn watch(context: Arc<CallContext>) {
    let Some(cluster) = context.centres.cluster() else { return };
    tokio::join!(fence_engine(&context, cluster), run_checks(&context, cluster));
}

/// Passes the deadline to the engine, which must know it in advance: after a pause, its timers may
/// run before this task does.
async fn fence_engine(context: &CallContext, cluster: &Cluster) {
    let mut was_in_doubt = false;
    loop {
        let deadline = cluster.fencing.lock().deadline();
        context.engine.set_fence(deadline);
        match (std::mem::replace(&mut was_in_doubt, cluster.is_in_doubt()), was_in_doubt) {
            (false, true) => {
                tracing::warn!("suspending conversations: another node may have taken them");
            }
            (true, false) => tracing::info!("resuming the conversations that this node still owns"),
            _ => {}
        }
        tokio::time::sleep(TICK).await;
    }
}

async fn run_checks(context: &CallContext, cluster: &Cluster) {
    let mut checked_at = Instant::now();
    loop {
        tokio::time::sleep(TICK).await;
        let now = Instant::now();
        let is_due = {
            let fencing = cluster.fencing.lock();
            fencing.holds_lease(now)
                && (fencing.has_lapsed(now) || now - checked_at >= CHECK_INTERVAL)
        };
        if is_due {
            checked_at = now;
            match Box::pin(drop_lost(context, cluster)).await {
                Ok(()) => cluster.fencing.lock().checked(now, Instant::now()),
                Err(error) => tracing::debug!(%error, "failed to check what this node still owns"),
            }
        }
    }
}

/// Gives up the homes, agents and conversations that other nodes have taken.
async fn drop_lost(context: &CallContext, cluster: &Cluster) -> Result<(), StoreError> {
    cluster.refresh().await?;
    let rows = context.fence.tracked_rows();
    let lost = held_elsewhere(cluster.state.connection(), context.node, &rows);
    let lost = cluster.unless_offline(lost).await?;
    // Agents first, so that the end of a lost call changes no stored state.
    if !cluster.is_settled() || !lost.is_empty() {
        context.centres.give_up_moved(context, cluster);
    }
    if !lost.is_empty() {
        tracing::warn!(count = lost.len(), "dropping conversations that another node has taken");
        let (tasks, since) = (context.fence.revoke(lost), Instant::now());
        // The tasks must abandon their legs before the engine may send requests again.
        while tasks.iter().any(|task| task.strong_count() > 0) && since.elapsed() < STOP_TIMEOUT {
            tokio::time::sleep(TICK).await;
        }
    }
    Ok(())
}
