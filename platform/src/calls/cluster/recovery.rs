//! After a start: what an earlier process of this node left behind is ended at the carrier and
//! recorded; later on, what other nodes left that are gone. A row that was never invited goes back
//! into the queue; one that was is never dialled again.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context as _;
use futures_util::{StreamExt, stream};
use parking_lot::Mutex;
use tracing::Instrument;
use yunling_app::App;
use yunling_app::recordings::{self, Found};
use yunling_domain::{CallId, ConversationId, EndKind, Micros, Number, Termination};
use yunling_store::attempts::platform_side::{GoneNode, Orphaned, orphans, release};
use yunling_store::attempts::{self, Attempt, AttemptState};
use yunling_store::{Lane, StoreError};
use yunling_switch_contract::{Command, DialogState, EventKind, LegId, Orphan, Owner, ReapOutcome};

use crate::calls::context::CallContext;
use crate::calls::dispatch::admission::Permit;
use crate::calls::engine::map;
use crate::calls::runtime::Reaped;
use crate::calls::runtime::anchor::Anchor;
use crate::calls::trunks::trunk;
use crate::calls::{runtime, sip_trace};

/// How many orphans are ended at once.
const AT_ONCE: usize = 256;
/// How long the engine may take for one; recovery as a whole is to be done within 30 s.
const REAP_WITHIN: Duration = Duration::from_secs(12);
/// Rows read at a time; more than a node can hold.
const MOST_ORPHANS: u64 = 100_000;

/// Finds what an earlier process left behind: puts rows that were never invited back into the
/// queue, and gives the others. To be done before anything is claimed anew.
pub(crate) async fn take_stock(context: &CallContext) -> Result<Vec<Interrupted>, StoreError> {
    let (store, node) = (context.app.store(), context.node);
    runtime::answer_spool::store_all(&context.app).await?;
    let left = orphans(store.reader(), Orphaned::By(node), MOST_ORPHANS).await?;
    let ids = never_invited(&left);
    let requeued = store
        .writer()
        .write(Lane::Live, move |tx| {
            Box::pin(async move { release(tx, node, &ids, DUE_AS_THEY_WERE).await })
        })
        .await?;
    let interrupted = interrupted(context, left);
    if requeued > 0 || !interrupted.is_empty() {
        let interrupted = interrupted.len();
        tracing::info!(requeued, interrupted, "recovering from an earlier run");
    }
    Ok(interrupted)
}

/// Calls that may be this node's by now: whether the transaction that took them over was committed is not
/// known. By their rows' keys; as many as one node can leave.
pub(crate) type Doubtful = HashMap<i64, Attempt>;

/// Does the same with what another node left behind, which is gone. In one transaction: what is this
/// node's and neither queued nor given would be nobody's. Where that fails, `doubtful` has what may be.
pub(crate) async fn inherit(
    context: &CallContext,
    from: &GoneNode,
    expired_by: Micros,
    doubtful: &mut Doubtful,
) -> Result<Vec<Interrupted>, StoreError> {
    let (dead, node) = (from.clone(), context.node);
    let seen = Arc::<Mutex<Vec<Attempt>>>::default();
    let seen_inside = Arc::clone(&seen);
    let written = context
        .app
        .store()
        .writer()
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                let left = attempts::platform_side::inherit(tx, &dead, node, expired_by).await?;
                release(tx, node, &never_invited(&left), DUE_AS_THEY_WERE).await?;
                *seen_inside.lock() = left;
                Ok::<_, StoreError>(())
            })
        })
        .await;
    let left = std::mem::take(&mut *seen.lock());
    if let Err(error) = written {
        // The others are queued or the dead node's still: whoever is next finds them.
        let invited = left.into_iter().filter(|attempt| attempt.invited_at.is_some());
        doubtful.extend(invited.map(|attempt| (attempt.id, attempt)));
        return Err(error);
    }
    for attempt in &left {
        doubtful.remove(&attempt.id);
    }
    tracing::warn!(node = from.node, rows = left.len(), "taking over the calls of a dead node");
    context.app.poke().dispatcher();
    // Before the CDRs, which link to the recordings.
    if !left.is_empty()
        && let Err(error) = settle_recordings(&context.app, &from.node).await
    {
        tracing::warn!(error = format!("{error:#}"), "failed to publish a dead node's recordings");
    }
    Ok(interrupted(context, left))
}

/// Gives those of the doubtful calls that are this node's indeed. What is over is forgotten; what is still
/// another node's stays, for a commit may come to light late.
pub(crate) async fn settle(
    context: &CallContext,
    doubtful: &mut Doubtful,
) -> Result<Vec<Interrupted>, StoreError> {
    let (reader, own) = (context.app.store().reader(), context.node.to_string());
    let (mut ours, mut over) = (Vec::new(), Vec::new());
    for (id, attempt) in &*doubtful {
        let queued = &attempt.queued;
        let row = attempts::of_call(reader, &queued.account, &queued.call_id).await?;
        let row = row.filter(|row| row.state != AttemptState::Ended);
        match row.map(|row| row.node) {
            None => over.push(*id),
            Some(node) if node.as_ref() == Some(&own) => ours.push(*id),
            Some(_) => {}
        }
    }
    for id in over {
        doubtful.remove(&id);
    }
    // In the order in which they were queued: a conversation's first leg is its first row.
    ours.sort_unstable();
    let ours = ours.iter().filter_map(|id| doubtful.remove(id)).collect();
    Ok(interrupted(context, ours))
}

/// Repairs and publishes what a dead process of `node` was recording. A recording whose file is not
/// on this node's disk is marked as failed.
pub(crate) async fn settle_recordings(app: &App, node: &str) -> anyhow::Result<()> {
    let root = app.settings().recordings.folder();
    let folder = root.join(node);
    let repaired = tokio::task::spawn_blocking(move || yunling_switch::repair(&folder))
        .await
        .context("recordings: the repair failed")?
        .with_context(|| format!("recordings.folder {}: cannot be read", root.display()))?;
    let found: Vec<_> = repaired
        .into_iter()
        .map(|one| Found { path: one.path, duration_ms: one.duration_ms, octets: one.octets })
        .collect();
    recordings::settle(app, node, &found)
        .await
        .context("recordings: failed to publish those that a crash interrupted")?;
    Ok(())
}

/// Their time is long past.
const DUE_AS_THEY_WERE: Micros = Micros(i64::MIN);

fn never_invited(left: &[Attempt]) -> Vec<i64> {
    let claimed = left.iter().filter(|attempt| attempt.invited_at.is_none());
    claimed.map(|attempt| attempt.id).collect()
}

/// Those that were invited, by conversation. Their lines are taken until the carrier has let go of them.
fn interrupted(context: &CallContext, left: Vec<Attempt>) -> Vec<Interrupted> {
    let mut interrupted: Vec<Interrupted> = Vec::new();
    let mut conversations: HashMap<ConversationId, usize> = HashMap::new();
    let directory = context.app.directory();
    for attempt in left.into_iter().filter(|attempt| attempt.invited_at.is_some()) {
        let trunk = attempt.trunk.as_deref().unwrap_or_default();
        let account = &attempt.queued.account;
        let above = directory.above(account).map(|above| &above.id);
        let permit = context.admission.hold(account, above, trunk);
        if attempt.queued.has_legs() {
            let next = interrupted.len();
            let place =
                *conversations.entry(attempt.queued.conversation_id.clone()).or_insert(next);
            if let Some(of_its_conversation) = interrupted.get_mut(place) {
                of_its_conversation.legs.push((attempt, permit));
                continue;
            }
        }
        interrupted.push(Interrupted { legs: vec![(attempt, permit)] });
    }
    interrupted
}

/// The calls of a conversation of an earlier process, at least one, and their shares of the limits.
pub(crate) struct Interrupted {
    legs: Vec<(Attempt, Permit)>,
}

/// Ends every interrupted call at the carrier, and records its conversation.
pub(crate) async fn end_all(context: &CallContext, interrupted: Vec<Interrupted>) {
    stream::iter(interrupted)
        .for_each_concurrent(AT_ONCE, |Interrupted { legs }| async move {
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
    let told = reap(context, &legs).await;
    drop(permits);
    runtime::interrupted(context, legs.swap_remove(0), &told).await;
}

/// Ends the orphans of one conversation at the carrier; gives what the carrier said of each. Those
/// that had left their conversation before are over.
async fn reap(context: &CallContext, legs: &[Attempt]) -> Vec<(CallId, Option<Reaped>)> {
    let mut told: Vec<(CallId, Option<Reaped>)> =
        legs.iter().map(|attempt| (attempt.queued.call_id.clone(), None)).collect();
    let Some(first) = legs.first() else { return told };
    let mut route = context.routes.open();
    let anchor = Anchor::new(context.app.clock().now());
    sip_trace::open(context.app.sip_traces(), route.owner(), &first.queued, &anchor);
    let mut awaited = 0;
    for (attempt, (_, reaped)) in legs.iter().zip(&mut told) {
        if attempt.ended_at.is_some() {
            continue;
        }
        match send_reap(context, attempt, route.owner()) {
            Ok(()) => awaited += 1,
            // Nobody knows what became of it: it was up for as long as its node was.
            Err(termination) => *reaped = Some(Reaped { was_up: false, termination }),
        }
    }
    let all_told = async {
        while awaited > 0 {
            let event = route.next().await;
            if let EventKind::Reaped { outcome } = event.kind {
                awaited -= 1;
                tracing::info!(leg = %event.leg, ?outcome, "ended an interrupted call");
                let leg = told.iter_mut().find(|(call, _)| call.as_str() == event.leg.as_str());
                if let Some((_, reaped)) = leg {
                    *reaped = Some(self::reaped(outcome));
                }
            }
        }
    };
    if tokio::time::timeout(REAP_WITHIN, all_told).await.is_err() {
        tracing::warn!("the engine did not report the outcome of an interrupted call");
        let asked = legs.iter().map(|attempt| attempt.ended_at.is_none());
        let silent =
            told.iter_mut().zip(asked).filter(|((_, reaped), asked)| *asked && reaped.is_none());
        for ((_, reaped), _) in silent {
            let termination = Termination::new(EndKind::NoReply);
            *reaped = Some(Reaped { was_up: false, termination });
        }
    }
    told
}

/// Asks the engine to end an orphan, which it will tell of; where it cannot be asked, gives what is
/// said of the call instead.
fn send_reap(context: &CallContext, attempt: &Attempt, owner: Owner) -> Result<(), Termination> {
    let unreachable = |text: String| Termination { text, ..Termination::new(EndKind::Unreachable) };
    let Some(orphan) = orphan(context, attempt) else {
        tracing::warn!(
            trunk = attempt.trunk,
            "cannot end an interrupted leg: it has no trunk or dialog"
        );
        return Err(unreachable("its trunk is no longer configured".to_owned()));
    };
    let leg = LegId::new(attempt.queued.call_id.as_str());
    let command = Command::Reap { leg, owner, orphan: Box::new(orphan) };
    context.engine.send(command).map_err(|error| {
        tracing::warn!(%error, "failed to end an interrupted call at the carrier");
        unreachable(error.to_string())
    })
}

fn reaped(outcome: ReapOutcome) -> Reaped {
    let (was_up, termination) = match outcome {
        ReapOutcome::NeverAnswered(termination) | ReapOutcome::Unknown(termination) => {
            (false, termination)
        }
        ReapOutcome::Ended(termination) => (true, termination),
    };
    Reaped { was_up, termination: map::termination(&termination) }
}

fn orphan(context: &CallContext, attempt: &Attempt) -> Option<Orphan> {
    let (directory, settings) = (context.app.directory(), &context.app.settings().calls);

    let dialog =
        attempt.dialog.clone().and_then(|value| serde_json::from_value::<DialogState>(value).ok());
    let Some(name) = attempt.trunk.as_deref() else {
        return Some(Orphan::Phone { dialog: dialog? });
    };
    let dialled = directory.trunk(name)?;
    let peer = trunk::peer(dialled);
    if let Some(dialog) = dialog {
        return Some(Orphan::Answered { peer, dialog });
    }
    let number = |stored: &str| Number::parse_dialable(stored).ok();
    Some(Orphan::Invited {
        peer,
        attempt: attempt.try_no.saturating_sub(1),
        to: trunk::called(&number(&attempt.queued.to_number)?, dialled, settings),
        from: trunk::caller_id(&number(attempt.queued.from_number.as_deref()?)?, dialled),
    })
}
