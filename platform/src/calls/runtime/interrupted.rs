//! Ends a conversation after a crash or a panic, from its rows and what the carrier has said since.

use std::time::Duration;

use yunling_app::conversations::finish::{ConversationFacts, LegRecord};
use yunling_app::conversations::status_callbacks::{LegStatus, Listener};
use yunling_app::ports::LiveLeg;
use yunling_app::recordings::{self, RecordingFacts};
use yunling_app::requests::click_spec::ClickSpec;
use yunling_app::{App, conversations};
use yunling_domain::call_cause::CallCause;
use yunling_domain::conversation::{CallStatus, EndedBy, HangUpWhy, LegOutcome, Party, Role};
use yunling_domain::{CallId, Fault, Micros, Termination};
use yunling_store::attempts::{self, Attempt, AttemptLane};
use yunling_store::centre::dispositions::{self, Dispositions};
use yunling_store::{StoreError, deliveries, requests};

use super::event_log::EventLog;
use super::registry::Live;
use super::{finish, program};
use crate::calls::LEASE_MS;
use crate::calls::context::CallContext;

/// Between attempts to read the rows.
const PAUSE: Duration = Duration::from_millis(500);

/// What the carrier said of an interrupted leg.
pub(crate) struct Reaped {
    /// The leg was up until we ended it just now.
    pub(crate) was_up: bool,
    pub(crate) termination: Termination,
}

type ReapedLegs = [(CallId, Option<Reaped>)];

/// Ends a conversation whose task panicked. Its live view may be ahead of its rows.
pub(super) async fn panicked(context: &CallContext, row: Attempt, live: &Live) {
    if let Some(written) = live.statuses_written.get() {
        // Queued statuses go before the missing ones.
        context.closing.run_until_cancelled(written.cancelled()).await;
    }
    let seen = live.view.lock().legs.clone();
    close(context, row, &[], &seen, &live.log).await;
}

/// Ends a conversation whose process has died.
pub(crate) async fn interrupted(context: &CallContext, row: Attempt, reaped: &ReapedLegs) {
    let log = EventLog::of(&row.queued, context.app.clone());
    close(context, row, reaped, &[], &log).await;
}

async fn close(
    context: &CallContext,
    row: Attempt,
    reaped: &ReapedLegs,
    seen: &[LiveLeg],
    log: &EventLog,
) {
    let now = context.app.clock().now();
    let Some(known) = Known::read(context, &row).await else { return };
    let Known { mut rows, listener, is_masked, mut seq, recording, dispositions } = known;
    if rows.is_empty() {
        rows.push(row.clone());
    }
    for stored in &mut rows {
        // As the last owner left it: this node renews the leases that it holds.
        stored.lease_until = row.lease_until;
        if let Some(leg) = seen.iter().find(|leg| leg.call == stored.queued.call_id) {
            stored.ring_at = stored.ring_at.or(leg.ring_at);
            stored.answered_at = stored.answered_at.or(leg.answered_at);
            stored.ended_at = stored.ended_at.or(leg.ended_at);
            let outcome = leg.outcome.as_ref().and_then(|seen| serde_json::to_value(seen).ok());
            stored.left_as = stored.left_as.take().or(outcome);
        }
    }
    let legs = rows
        .iter()
        .zip(0..=u16::MAX)
        .map(|(row, party)| leg(&context.app, row, Party(party), reaped, now));
    let legs: Vec<LegRecord> = legs.collect();
    if let Some(listener) = &listener {
        emit_missing(context, listener, &legs, &rows, &mut seq).await;
    }
    let row = rows.into_iter().find(|stored| stored.id == row.id).unwrap_or(row);
    let summary =
        finish::summary_of_rows(&row, &legs, EndedBy::Platform, HangUpWhy::PlatformFault.name());
    let facts = ConversationFacts {
        recording,
        is_masked,
        seq,
        dispositions,
        ..ConversationFacts::new(row, summary, legs)
    };
    finish::write(context, facts, log).await;
}

/// What the database knows of a conversation.
#[derive(Default)]
struct Known {
    /// In the order of its calls.
    rows: Vec<Attempt>,
    listener: Option<Listener>,
    is_masked: bool,
    /// The next status callback's number.
    seq: u32,
    recording: Option<RecordingFacts>,
    dispositions: Dispositions,
}

impl Known {
    /// Reads it, however long the database is away: without it legs would stay unrecorded for ever,
    /// and numbers be told that are masked. Nothing where the node stops meanwhile; the next start
    /// reads it again.
    async fn read(context: &CallContext, row: &Attempt) -> Option<Self> {
        loop {
            match Self::read_once(&context.app, row).await {
                Ok(known) => return Some(known),
                Err(error) => {
                    tracing::warn!(%error, "failed to read an interrupted conversation; retrying");
                    let pause = tokio::time::sleep(PAUSE);
                    context.closing.run_until_cancelled(pause).await?;
                }
            }
        }
    }

    /// An error where the same may go well later.
    async fn read_once(app: &App, row: &Attempt) -> Result<Self, StoreError> {
        let (reader, queued) = (app.store().reader(), &row.queued);
        let (account, conversation) = (&queued.account, &queued.conversation_id);
        if !queued.has_legs() {
            // One leg, whose request may be a whole batch.
            let stored = lasting(attempts::of_call(reader, account, &queued.call_id).await)?;
            return Ok(Self { rows: stored.flatten().into_iter().collect(), ..Self::default() });
        }
        let stored =
            attempts::of_conversation(reader, account, &queued.request_id, conversation).await;
        let rows = lasting(stored)?.unwrap_or_default();
        let request = lasting(requests::get(reader, account, &queued.request_id).await)?.flatten();
        let spec =
            request.as_ref().and_then(|request| program::spec::<ClickSpec>(&request.accepted).ok());
        // A request that cannot be read may have asked for masking.
        let is_masked = match (&queued.info, &request) {
            (Some(_), Some(request)) => request.accepted.spec["masked"] == true,
            _ => spec.is_none_or(|spec| spec.masked),
        };
        let seq = deliveries::next_seq(reader, account, conversation).await;
        let recording = recordings::of_conversation(app, account, conversation).await;
        let chosen = dispositions::of_conversations(reader, account, &[conversation]).await;
        Ok(Self {
            rows,
            listener: request
                .filter(|request| {
                    queued.lane == AttemptLane::Talk || request.accepted.kind.is_contact_centre()
                })
                .and_then(|request| Listener::of(app, &request, conversation, is_masked)),
            is_masked,
            seq: lasting(seq)?.unwrap_or_default(),
            recording: lasting(recording)?.flatten(),
            dispositions: lasting(chosen)?
                .and_then(|mut all| all.remove(conversation))
                .unwrap_or_default(),
        })
    }
}

/// Nothing for what will never be read, an error for what may be later.
fn lasting<T>(read: Result<T, StoreError>) -> Result<Option<T>, StoreError> {
    match read {
        Ok(value) => Ok(Some(value)),
        Err(error) if error.is_transient() => Err(error),
        Err(error) => {
            tracing::error!(%error, "failed to read part of an interrupted conversation");
            Ok(None)
        }
    }
}

/// Reports `completed` for an undialled leg if an earlier start reported `initiated`. Returns the
/// position of the next callback; `None` if the node stops first.
pub(super) async fn complete_status(
    context: &CallContext,
    row: &Attempt,
    leg: &LegRecord,
) -> Option<u32> {
    if row.queued.lane != AttemptLane::Talk {
        return Some(0);
    }
    let Known { listener, mut seq, .. } = Known::read(context, row).await?;
    if let Some(listener) = listener.filter(|_| seq > 0) {
        emit(context, &listener, &status(leg, CallStatus::Completed, leg.ended_at, seq), &mut seq)
            .await;
    }
    Some(seq)
}

/// What a leg came to that had left its conversation before; nothing of one that had not, and of
/// one that an older release wrote.
fn left(row: &Attempt) -> Option<LegOutcome> {
    serde_json::from_value(row.left_as.clone()?).ok()
}

fn leg(app: &App, row: &Attempt, party: Party, reaped: &ReapedLegs, now: Micros) -> LegRecord {
    let trunk = row.trunk.clone().map(Into::into);
    if let Some(left) = left(row) {
        return LegRecord::ended(&row.queued, &LegOutcome { party, ..left }, trunk);
    }
    let reaped = reaped.iter().find(|(call, _)| *call == row.queued.call_id);
    let reaped = reaped.and_then(|(_, reaped)| reaped.as_ref());
    let ended_at = row.ended_at.unwrap_or_else(|| match (row.answered_at, reaped) {
        (Some(answered_at), Some(Reaped { was_up: false, .. })) => {
            last_alive(app, row, answered_at, now)
        }
        _ => now,
    });
    LegRecord {
        attempts: row.try_no,
        trunk,
        ring_at: row.ring_at,
        answered_at: row.answered_at,
        ended_at,
        cause: if row.answered_at.is_some() { CallCause::Completed } else { CallCause::Failed },
        hangup_reason: HangUpWhy::PlatformFault.name(),
        termination: reaped.map(|reaped| reaped.termination.clone()),
        ..LegRecord::undialled(&row.queued, party, row.invited_at.unwrap_or(now), Fault::Platform)
    }
}

/// When an answered leg was last known to be up. A node's downtime is not talk time.
fn last_alive(app: &App, row: &Attempt, answered_at: Micros, now: Micros) -> Micros {
    let renewed_at = row.lease_until.map_or(now, |until| until.plus_ms(-LEASE_MS));
    let alive = renewed_at.min(now).max(answered_at);
    let longest_notice = answered_at.plus_ms(app.settings().calls.max_duration_ms.into());
    if row.queued.has_legs() { alive } else { alive.min(longest_notice) }
}

/// Tells every state that was reached and had not been told when the task was lost.
async fn emit_missing(
    context: &CallContext,
    listener: &Listener,
    legs: &[LegRecord],
    rows: &[Attempt],
    seq: &mut u32,
) {
    let mut states: Vec<(Micros, CallStatus, &LegRecord)> = Vec::new();
    for (leg, row) in legs.iter().zip(rows) {
        // One that was refused has been begun and ended without an INVITE.
        let begun_at = row.invited_at.or_else(|| left(row).map(|left| left.started_at));
        let reached = [
            (begun_at, CallStatus::Initiated),
            (leg.ring_at, CallStatus::Ringing),
            (leg.answered_at, CallStatus::Answered),
            (begun_at.map(|_| leg.ended_at), CallStatus::Completed),
        ];
        states.extend(reached.into_iter().filter_map(|(at, status)| Some((at?, status, leg))));
    }
    states.sort_by_key(|(at, status, _)| (*at, *status));
    for (at, state, leg) in states {
        let told = status(leg, state, at, *seq);
        emit(context, listener, &told, seq).await;
    }
}

fn status(leg: &LegRecord, status: CallStatus, at: Micros, seq: u32) -> LegStatus {
    let is_over = status == CallStatus::Completed;
    LegStatus {
        call: leg.call.clone(),
        line: leg.line.clone(),
        shown: leg.shown.clone(),
        is_called: leg.role != Role::Caller,
        is_inbound: leg.info.as_ref().is_some_and(|info| info.is_inbound),
        status,
        at,
        cause: is_over.then_some(leg.cause),
        hangup_reason: is_over.then_some(leg.hangup_reason),
        sip_code: leg.termination.as_ref().filter(|_| is_over).and_then(|end| end.sip_code),
        seq,
    }
}

/// Tells a state unless it was told before.
async fn emit(context: &CallContext, listener: &Listener, told: &LegStatus, seq: &mut u32) {
    match conversations::queue_status(&context.app, listener, told, told.at).await {
        Ok(true) => *seq += 1,
        Ok(false) => {}
        Err(error) => {
            tracing::error!(%error, "failed to send a status callback of an interrupted conversation")
        }
    }
}
