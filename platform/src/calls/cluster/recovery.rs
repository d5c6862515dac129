//! Recovers the calls of an earlier process of this node, and of dead nodes. An attempt that was
//! never invited is requeued. An invited attempt goes to `runtime::recover_all`, and is never dialled
//! again.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use anyhow::Context as _;
use futures_util::future::BoxFuture;
use parking_lot::Mutex;
use yunling_app::App;
use yunling_app::recordings::{self, RepairedFile};
use yunling_domain::{ConversationId, Micros};
use yunling_store::attempts::cross_tenant::{
    DeadNode, OrphanScope, disown_conversations, orphans, release,
};
use yunling_store::attempts::{self, Attempt, AttemptState};
use yunling_store::{DatabaseTransaction, StoreError, WritePriority};

use crate::calls::LEASE_MS;
use crate::calls::context::CallContext;
use crate::calls::runtime::{self, Interrupted};

/// The most rows read by the scan. It exceeds the number that a node can hold.
const MAX_ORPHANS: u64 = 100_000;

/// Finds the attempts of an earlier process, whose last heartbeat was at `last_alive`. Requeues
/// those that were never invited, disowns the conversations whose home is now another node, and
/// returns the rest. Call it before claiming anything.
pub(crate) async fn scan_orphans(
    context: &CallContext,
    last_alive: Option<Micros>,
) -> Result<Vec<Interrupted>, StoreError> {
    let (store, node) = (context.app.store(), context.node);
    runtime::answer_spool::store_all(&context.app).await?;
    let mut orphaned = orphans(store.reader(), OrphanScope::Node(node), MAX_ORPHANS).await?;
    let ids = never_invited(&orphaned);
    let conversations = orphaned.iter().map(|row| &row.queued).filter(|row| row.is_multi_leg());
    let mut moved: BTreeSet<_> = conversations.map(|row| row.account.clone()).collect();
    moved.retain(|account| !context.centres.rescues(account));
    orphaned.retain(|row| !(row.queued.is_multi_leg() && moved.contains(&row.queued.account)));
    let until = last_alive.map(|at| at.plus_ms(LEASE_MS));
    let requeued = store
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                for account in &moved {
                    disown_conversations(tx, &node.to_string(), Some(account), until).await?;
                }
                release(tx, node, &ids, NO_POSTPONEMENT).await
            })
        })
        .await?;
    let interrupted = group_interrupted(context, orphaned, last_alive);
    if requeued > 0 || !interrupted.is_empty() {
        let interrupted = interrupted.len();
        tracing::info!(requeued, interrupted, "recovering from an earlier run");
    }
    Ok(interrupted)
}

/// Calls whose takeover may or may not have been committed, by row ID. Bounded by the number that
/// one node can leave behind.
pub(crate) type InDoubtCalls = HashMap<i64, Attempt>;

/// Takes over a dead node's single calls and undialled claims. It uses one transaction, because a
/// row that is taken over but neither requeued nor returned would be lost.
pub(crate) async fn take_over(
    context: &CallContext,
    from: &DeadNode,
    expired_by: Micros,
    in_doubt: &mut InDoubtCalls,
) -> Result<Vec<Interrupted>, StoreError> {
    let (dead, node) = (from.clone(), context.node);
    let orphaned = take_rows(context, in_doubt, move |tx| {
        Box::pin(async move {
            let orphaned = attempts::cross_tenant::take_over(tx, &dead, node, expired_by).await?;
            release(tx, node, &never_invited(&orphaned), NO_POSTPONEMENT).await?;
            Ok(orphaned)
        })
    })
    .await?;
    if !orphaned.is_empty() {
        let rows = orphaned.len();
        tracing::warn!(node = from.node, rows, "taking over the calls of a dead node");
        context.app.wake().dispatcher();
    }
    Ok(prepare(context, orphaned))
}

/// Runs a write that moves rows to this node. On failure, the calls that may have moved are added
/// to `in_doubt`.
pub(super) async fn take_rows<F>(
    context: &CallContext,
    in_doubt: &mut InDoubtCalls,
    take: F,
) -> Result<Vec<Attempt>, StoreError>
where
    F: for<'a> FnOnce(&'a DatabaseTransaction) -> BoxFuture<'a, Result<Vec<Attempt>, StoreError>>,
    F: Clone + Send + Sync + 'static,
{
    let taken_over = Arc::<Mutex<Vec<Attempt>>>::default();
    let taken_over_in_tx = Arc::clone(&taken_over);
    let written = context
        .app
        .store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let orphaned = take(tx).await?;
                *taken_over_in_tx.lock() = orphaned;
                Ok::<_, StoreError>(())
            })
        })
        .await;
    let orphaned = std::mem::take(&mut *taken_over.lock());
    if let Err(error) = written {
        // Uninvited rows are either queued or still the dead node's, so the next takeover finds
        // them.
        let invited = orphaned.into_iter().filter(|attempt| attempt.invited_at.is_some());
        in_doubt.extend(invited.map(|attempt| (attempt.id, attempt)));
        return Err(error);
    }
    for attempt in &orphaned {
        in_doubt.remove(&attempt.id);
    }
    Ok(orphaned)
}

/// Prepares rows that have come from another node for `runtime::recover_all`.
pub(super) fn prepare(context: &CallContext, rows: Vec<Attempt>) -> Vec<Interrupted> {
    // They may have been this node's own before a pause.
    context.fence.revoke(rows.iter().map(|row| row.id));
    rows.iter().for_each(|row| context.centres.block_if_stranded(row));
    group_interrupted(context, rows, None)
}

/// Returns the in-doubt calls that did become this node's, and drops those that have ended. Calls
/// that still belong to another node stay in doubt, because a commit may become visible late.
pub(crate) async fn resolve_in_doubt(
    context: &CallContext,
    in_doubt: &mut InDoubtCalls,
) -> Result<Vec<Interrupted>, StoreError> {
    let (reader, own_node) = (context.app.store().reader(), context.node.to_string());
    let (mut ours, mut ended) = (Vec::new(), Vec::new());
    for (id, attempt) in &*in_doubt {
        let queued = &attempt.queued;
        let row = attempts::for_call(reader, &queued.account, &queued.call_id).await?;
        let row = row.filter(|row| row.state != AttemptState::Ended);
        match row.map(|row| row.node) {
            None => ended.push(*id),
            Some(node) if node.as_ref() == Some(&own_node) => ours.push(*id),
            Some(_) => {}
        }
    }
    for id in ended {
        in_doubt.remove(&id);
    }
    // Sort into queue order: a conversation's first leg is its first row.
    ours.sort_unstable();
    let ours = ours.iter().filter_map(|id| in_doubt.remove(id)).collect();
    Ok(prepare(context, ours))
}

/// Repairs and publishes what a dead process of `node` was recording. A recording whose file is not
/// on this node's disk is marked as failed.
pub(crate) async fn recover_recordings(app: &App, node: &str) -> anyhow::Result<()> {
    let root = app.settings().recordings.folder();
    let folder = root.join(node);
    let repaired = tokio::task::spawn_blocking(move || yunling_switch::repair(&folder))
        .await
        .context("recordings: the repair failed")?
        .with_context(|| format!("recordings.folder {}: cannot be read", root.display()))?;
    let found: Vec<_> = repaired
        .into_iter()
        .map(|file| RepairedFile {
            path: file.path,
            duration_ms: file.duration_ms,
            bytes: file.bytes,
        })
        .collect();
    recordings::recover_after_crash(app, node, &found)
        .await
        .context("recordings: failed to publish those that a crash interrupted")?;
    Ok(())
}

/// A time far in the past, so that released rows retain their due time.
const NO_POSTPONEMENT: Micros = Micros(i64::MIN);

fn never_invited(orphaned: &[Attempt]) -> Vec<i64> {
    let claimed = orphaned.iter().filter(|attempt| attempt.invited_at.is_none());
    claimed.map(|attempt| attempt.id).collect()
}

/// Groups the invited attempts by conversation. Each holds a permit until the carrier has released
/// the call. Without a `heartbeat`, a conversation was last alive when its row's lease began.
fn group_interrupted(
    context: &CallContext,
    orphaned: Vec<Attempt>,
    heartbeat: Option<Micros>,
) -> Vec<Interrupted> {
    let mut interrupted: Vec<Interrupted> = Vec::new();
    let mut conversations: HashMap<ConversationId, usize> = HashMap::new();
    let config = context.app.config();
    for attempt in orphaned.into_iter().filter(|attempt| attempt.invited_at.is_some()) {
        let account = &attempt.queued.account;
        let parent = config.parent_of(account).map(|parent| &parent.id);
        let permit = match attempt.trunk.as_deref().filter(|_| attempt.ended_at.is_none()) {
            Some(trunk) => context.admission.force_acquire(account, parent, trunk),
            None => context.admission.empty_permit(),
        };
        if attempt.queued.is_multi_leg() {
            let next = interrupted.len();
            let index =
                *conversations.entry(attempt.queued.conversation_id.clone()).or_insert(next);
            if let Some(group) = interrupted.get_mut(index) {
                group.legs.push((attempt, permit));
                continue;
            }
        }
        let last_alive =
            attempt.lease_until.filter(|_| attempt.queued.is_multi_leg()).map(|until| {
                // A later heartbeat is that of a process which never ran the call.
                heartbeat.filter(|at| *at <= until).unwrap_or(until.plus_ms(-LEASE_MS))
            });
        interrupted.push(Interrupted { legs: vec![(attempt, permit)], last_alive });
    }
    interrupted
}
