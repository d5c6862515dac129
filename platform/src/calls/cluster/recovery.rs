//! Recovers the calls of an earlier process of this node, and of dead nodes. An attempt that was
//! never invited is requeued. An invited attempt is ended at the carrier and recorded, and is never
//! dialled again.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context as _;
use futures_util::{StreamExt, stream};
use parking_lot::Mutex;
use tracing::Instrument;
use yunling_app::App;
use yunling_app::recordings::{self, RepairedFile};
use yunling_domain::{CallId, ConversationId, EndKind, Micros, Number, Termination};
use yunling_store::attempts::cross_tenant::{DeadNode, OrphanScope, orphans, release};
use yunling_store::attempts::{self, Attempt, AttemptState};
use yunling_store::{StoreError, WritePriority};
use yunling_switch_contract::{
    Command, ConversationHandle, DialogState, EventKind, LegId, Orphan, OrphanOutcome,
};

use crate::calls::context::CallContext;
use crate::calls::dispatch::admission::Permit;
use crate::calls::engine::map;
use crate::calls::runtime::OrphanEnded;
use crate::calls::runtime::clock::ConversationClock;
use crate::calls::trunks::trunk;
use crate::calls::{runtime, sip_trace};

const MAX_CONCURRENT_CLEANUPS: usize = 256;
/// How long the engine may take to end one orphan. The whole recovery should finish within 30 s.
const END_ORPHAN_TIMEOUT: Duration = Duration::from_secs(12);
/// The most rows read by the scan. It exceeds the number that a node can hold.
const MAX_ORPHANS: u64 = 100_000;

/// Finds the attempts of an earlier process. Requeues those that were never invited, and returns
/// the rest. Call it before claiming anything.
pub(crate) async fn scan_orphans(context: &CallContext) -> Result<Vec<Interrupted>, StoreError> {
    let (store, node) = (context.app.store(), context.node);
    runtime::answer_spool::store_all(&context.app).await?;
    let orphaned = orphans(store.reader(), OrphanScope::Node(node), MAX_ORPHANS).await?;
    let ids = never_invited(&orphaned);
    let requeued = store
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move { release(tx, node, &ids, NO_POSTPONEMENT).await })
        })
        .await?;
    let interrupted = group_interrupted(context, orphaned);
    if requeued > 0 || !interrupted.is_empty() {
        let interrupted = interrupted.len();
        tracing::info!(requeued, interrupted, "recovering from an earlier run");
    }
    Ok(interrupted)
}

/// Calls whose takeover may or may not have been committed, by row ID. Bounded by the number that
/// one node can leave behind.
pub(crate) type InDoubtCalls = HashMap<i64, Attempt>;

/// Takes over a dead node's attempts, as `scan_orphans` does for this node's. It uses one
/// transaction, because a row that is taken over but neither requeued nor returned would be lost.
/// On failure, the calls that may have been taken over are added to `in_doubt`.
pub(crate) async fn take_over(
    context: &CallContext,
    from: &DeadNode,
    expired_by: Micros,
    in_doubt: &mut InDoubtCalls,
) -> Result<Vec<Interrupted>, StoreError> {
    let (dead, node) = (from.clone(), context.node);
    let taken_over = Arc::<Mutex<Vec<Attempt>>>::default();
    let taken_over_in_tx = Arc::clone(&taken_over);
    let written = context
        .app
        .store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let orphaned =
                    attempts::cross_tenant::take_over(tx, &dead, node, expired_by).await?;
                release(tx, node, &never_invited(&orphaned), NO_POSTPONEMENT).await?;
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
    tracing::warn!(node = from.node, rows = orphaned.len(), "taking over the calls of a dead node");
    context.app.wake().dispatcher();
    // Before the CDRs, which link to the recordings.
    if !orphaned.is_empty()
        && let Err(error) = recover_recordings(&context.app, &from.node).await
    {
        tracing::warn!(error = format!("{error:#}"), "failed to publish a dead node's recordings");
    }
    Ok(group_interrupted(context, orphaned))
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
    Ok(group_interrupted(context, ours))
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
/// the call.
fn group_interrupted(context: &CallContext, orphaned: Vec<Attempt>) -> Vec<Interrupted> {
    let mut interrupted: Vec<Interrupted> = Vec::new();
    let mut conversations: HashMap<ConversationId, usize> = HashMap::new();
    let config = context.app.config();
    for attempt in orphaned.into_iter().filter(|attempt| attempt.invited_at.is_some()) {
        let trunk = attempt.trunk.as_deref().unwrap_or_default();
        let account = &attempt.queued.account;
        let parent = config.parent_of(account).map(|parent| &parent.id);
        let permit = context.admission.force_acquire(account, parent, trunk);
        if attempt.queued.is_multi_leg() {
            let next = interrupted.len();
            let index =
                *conversations.entry(attempt.queued.conversation_id.clone()).or_insert(next);
            if let Some(group) = interrupted.get_mut(index) {
                group.legs.push((attempt, permit));
                continue;
            }
        }
        interrupted.push(Interrupted { legs: vec![(attempt, permit)] });
    }
    interrupted
}

/// The legs of an interrupted conversation (at least one), with their permits.
pub(crate) struct Interrupted {
    legs: Vec<(Attempt, Permit)>,
}

/// Ends every interrupted call at the carrier, and records its conversation.
pub(crate) async fn end_all(context: &CallContext, interrupted: Vec<Interrupted>) {
    stream::iter(interrupted)
        .for_each_concurrent(MAX_CONCURRENT_CLEANUPS, |Interrupted { legs }| async move {
            let Some((first, _)) = legs.first() else { return };
            let span = tracing::info_span!(
                "recovery",
                conversation = %first.queued.conversation_id,
                call = %first.queued.call_id,
                account = %first.queued.account,
                trace_id = tracing::field::Empty,
                result = tracing::field::Empty,
                cause = tracing::field::Empty,
                fault = tracing::field::Empty,
            );
            runtime::join_trace(context, first, &span).await;
            recover_one(context, legs).instrument(span).await;
        })
        .await;
}

async fn recover_one(context: &CallContext, legs: Vec<(Attempt, Permit)>) {
    let (mut legs, permits): (Vec<_>, Vec<_>) = legs.into_iter().unzip();
    let outcomes = end_orphans(context, &legs).await;
    drop(permits);
    runtime::finish_interrupted(context, legs.swap_remove(0), &outcomes).await;
}

/// Ends one conversation's orphaned legs at the carrier, and returns the outcome of each. Legs that
/// had already ended are skipped.
async fn end_orphans(
    context: &CallContext,
    legs: &[Attempt],
) -> Vec<(CallId, Option<OrphanEnded>)> {
    let mut outcomes: Vec<(CallId, Option<OrphanEnded>)> =
        legs.iter().map(|attempt| (attempt.queued.call_id.clone(), None)).collect();
    let Some(first) = legs.first() else { return outcomes };
    let mut route = context.event_router.open();
    let clock = ConversationClock::new(context.app.clock().now());
    sip_trace::open(context.app.sip_traces(), route.owner(), &first.queued, &clock);
    let mut awaited = 0;
    for (attempt, (_, ended)) in legs.iter().zip(&mut outcomes) {
        if attempt.ended_at.is_some() {
            continue;
        }
        match send_end_orphan(context, attempt, route.owner()) {
            Ok(()) => awaited += 1,
            // The outcome is unknown, so the call counts as up for as long as its node was.
            Err(termination) => *ended = Some(OrphanEnded { was_up: false, termination }),
        }
    }
    let all_reported = async {
        while awaited > 0 {
            let event = route.next().await;
            if let EventKind::OrphanEnded { outcome } = event.kind {
                awaited -= 1;
                tracing::info!(leg = %event.leg, ?outcome, "ended an interrupted call");
                let leg = outcomes.iter_mut().find(|(call, _)| call.as_str() == event.leg.as_str());
                if let Some((_, ended)) = leg {
                    *ended = Some(self::to_orphan_ended(outcome));
                }
            }
        }
    };
    if tokio::time::timeout(END_ORPHAN_TIMEOUT, all_reported).await.is_err() {
        tracing::warn!("the engine did not report the outcome of an interrupted call");
        let was_requested = legs.iter().map(|attempt| attempt.ended_at.is_none());
        let unreported = outcomes
            .iter_mut()
            .zip(was_requested)
            .filter(|((_, ended), was_requested)| *was_requested && ended.is_none());
        for ((_, ended), _) in unreported {
            let termination = Termination::new(EndKind::NoReply);
            *ended = Some(OrphanEnded { was_up: false, termination });
        }
    }
    outcomes
}

/// Requests that the engine end an orphan; the outcome arrives as an event. If the command cannot
/// be sent, returns the termination to record instead.
fn send_end_orphan(
    context: &CallContext,
    attempt: &Attempt,
    owner: ConversationHandle,
) -> Result<(), Termination> {
    let unreachable = |text: String| Termination { text, ..Termination::new(EndKind::Unreachable) };
    let Some(orphan) = to_orphan(context, attempt) else {
        tracing::warn!(
            trunk = attempt.trunk,
            "cannot end an interrupted leg: it has no trunk or dialog"
        );
        return Err(unreachable("its trunk is no longer configured".to_owned()));
    };
    let leg = LegId::new(attempt.queued.call_id.as_str());
    let command = Command::EndOrphan { leg, owner, orphan: Box::new(orphan) };
    context.engine.send(command).map_err(|error| {
        tracing::warn!(%error, "failed to end an interrupted call at the carrier");
        unreachable(error.to_string())
    })
}

fn to_orphan_ended(outcome: OrphanOutcome) -> OrphanEnded {
    let (was_up, termination) = match outcome {
        OrphanOutcome::NeverAnswered(termination) | OrphanOutcome::Unknown(termination) => {
            (false, termination)
        }
        OrphanOutcome::Ended(termination) => (true, termination),
    };
    OrphanEnded { was_up, termination: map::termination(&termination) }
}

fn to_orphan(context: &CallContext, attempt: &Attempt) -> Option<Orphan> {
    let config = context.app.config();
    let dialog =
        attempt.dialog.clone().and_then(|value| serde_json::from_value::<DialogState>(value).ok());
    let Some(name) = attempt.trunk.as_deref() else {
        return Some(Orphan::Phone { dialog: dialog? });
    };
    let trunk = config.trunk(name)?;
    let peer = trunk::peer(trunk);
    if let Some(dialog) = dialog {
        return Some(Orphan::Answered { peer, dialog });
    }
    let number = |stored: &str| Number::parse_dialable(stored).ok();
    Some(Orphan::Invited {
        peer,
        attempt: attempt.try_no.saturating_sub(1),
        to: trunk::called_number(&number(&attempt.queued.to_number)?, trunk, &config),
        from: trunk::caller_id(&number(attempt.queued.from_number.as_deref()?)?, trunk),
    })
}
