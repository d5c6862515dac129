//! Ends a conversation after a crash or a panic, using its rows and the carrier's responses during
//! recovery.

use std::time::Duration;

use yunling_app::conversations::finish::{ConversationDetails, LegRecord};
use yunling_app::conversations::status_callbacks::{LegStatus, StatusTarget};
use yunling_app::ports::LiveLeg;
use yunling_app::recordings::{self, RecordingSummary};
use yunling_app::requests::click_to_call_spec::ClickToCallSpec;
use yunling_app::{App, conversations};
use yunling_domain::conversation::{CallStatus, EndedBy, HangUpReason, LegOutcome, Party, Role};
use yunling_domain::records::call_cause::CallCause;
use yunling_domain::records::note::CallNotes;
use yunling_domain::{CallId, Fault, Micros, Termination};
use yunling_store::attempts::{self, Attempt, DialPriority};
use yunling_store::centre::dispositions;
use yunling_store::{StoreError, deliveries, requests};

use super::event_log::EventLog;
use super::registry::LiveConversation;
use super::{call_logic, finish};
use crate::calls::LEASE_MS;
use crate::calls::context::CallContext;

/// The delay between attempts to read the rows.
const RETRY_INTERVAL: Duration = Duration::from_millis(500);

/// The result of ending an interrupted leg at the carrier.
pub(crate) struct OrphanEnded {
    /// The leg was still up when recovery ended it.
    pub(crate) was_up: bool,
    pub(crate) termination: Termination,
}

type OrphanOutcomes = [(CallId, Option<OrphanEnded>)];

/// Ends a conversation whose task panicked. Its live view may be ahead of its rows.
pub(super) async fn finish_panicked(context: &CallContext, row: Attempt, live: &LiveConversation) {
    if let Some(written) = live.statuses_written.get() {
        // Queued status callbacks must be stored before the missing ones.
        context.closing.run_until_cancelled(written.cancelled()).await;
    }
    let live_legs = live.view.lock().legs.clone();
    close(context, row, &[], &live_legs, &live.log).await;
}

/// Ends a conversation whose process has died.
pub(crate) async fn finish_interrupted(
    context: &CallContext,
    row: Attempt,
    cleanup: &OrphanOutcomes,
) {
    let log = EventLog::new(&row.queued, context.app.clone());
    close(context, row, cleanup, &[], &log).await;
}

async fn close(
    context: &CallContext,
    row: Attempt,
    cleanup: &OrphanOutcomes,
    live_legs: &[LiveLeg],
    log: &EventLog,
) {
    let now = context.app.clock().now();
    let Some(loaded) = StoredConversation::read(context, &row).await else { return };
    let StoredConversation { mut rows, status_target, is_masked, mut seq, recording, notes } =
        loaded;
    if rows.is_empty() {
        rows.push(row.clone());
    }
    for stored in &mut rows {
        // Use the previous owner's lease, because this node renews the leases that it holds.
        stored.lease_until = row.lease_until;
        if let Some(leg) = live_legs.iter().find(|leg| leg.call == stored.queued.call_id) {
            stored.ring_at = stored.ring_at.or(leg.ring_at);
            stored.answered_at = stored.answered_at.or(leg.answered_at);
            stored.ended_at = stored.ended_at.or(leg.ended_at);
            let outcome =
                leg.outcome.as_ref().and_then(|live_legs| serde_json::to_value(live_legs).ok());
            stored.leg_result = stored.leg_result.take().or(outcome);
        }
    }
    let legs = rows
        .iter()
        .zip(0..=u16::MAX)
        .map(|(row, party)| leg_record(&context.app, row, Party(party), cleanup, now));
    let legs: Vec<LegRecord> = legs.collect();
    if let Some(status_target) = &status_target {
        emit_missing(context, status_target, &legs, &rows, &mut seq).await;
    }
    let row = rows.into_iter().find(|stored| stored.id == row.id).unwrap_or(row);
    let summary = finish::summary_from_rows(
        &row,
        &legs,
        EndedBy::Platform,
        HangUpReason::PlatformFault.name(),
    );
    let input = ConversationDetails {
        recording,
        is_masked,
        seq,
        notes,
        ..ConversationDetails::new(row, summary, legs)
    };
    finish::write(context, input, log).await;
}

/// A conversation's state in the database.
#[derive(Default)]
struct StoredConversation {
    /// In call order.
    rows: Vec<Attempt>,
    status_target: Option<StatusTarget>,
    is_masked: bool,
    /// The sequence number of the next status callback.
    seq: u32,
    recording: Option<RecordingSummary>,
    notes: CallNotes,
}

impl StoredConversation {
    /// Reads the state, retrying for as long as the database is unavailable. Without it, legs would
    /// never be recorded and masked numbers would be exposed. Returns `None` if the node stops
    /// first; the next start reads it again.
    async fn read(context: &CallContext, row: &Attempt) -> Option<Self> {
        loop {
            match Self::read_once(&context.app, row).await {
                Ok(loaded) => return Some(loaded),
                Err(error) => {
                    tracing::warn!(%error, "failed to read an interrupted conversation; retrying");
                    let pause = tokio::time::sleep(RETRY_INTERVAL);
                    context.closing.run_until_cancelled(pause).await?;
                }
            }
        }
    }

    /// Fails only on transient errors.
    async fn read_once(app: &App, row: &Attempt) -> Result<Self, StoreError> {
        let (reader, queued) = (app.store().reader(), &row.queued);
        let (account, conversation) = (&queued.account, &queued.conversation_id);
        if !queued.is_multi_leg() {
            // Read only this leg, because its request may be a whole batch.
            let stored =
                ignore_permanent_error(attempts::for_call(reader, account, &queued.call_id).await)?;
            return Ok(Self { rows: stored.flatten().into_iter().collect(), ..Self::default() });
        }
        let stored =
            attempts::for_conversation(reader, account, &queued.request_id, conversation).await;
        let rows = ignore_permanent_error(stored)?.unwrap_or_default();
        let request =
            ignore_permanent_error(requests::get(reader, account, &queued.request_id).await)?
                .flatten();
        let spec = request
            .as_ref()
            .and_then(|request| call_logic::parse_spec::<ClickToCallSpec>(&request.accepted).ok());
        // Mask if the request cannot be read, because it may have required masking.
        let is_masked = match (&queued.info, &request) {
            (Some(_), Some(request)) => request.accepted.spec["masked"] == true,
            _ => spec.is_none_or(|spec| spec.masked),
        };
        let seq = deliveries::next_seq(reader, account, conversation).await;
        let recording = recordings::summary_for_conversation(app, account, conversation).await;
        let notes = dispositions::for_conversations(reader, account, &[conversation]).await;
        Ok(Self {
            rows,
            status_target: request
                .filter(|request| {
                    queued.priority == DialPriority::Interactive
                        || request.accepted.kind.is_contact_centre()
                })
                .and_then(|request| {
                    StatusTarget::for_request(app, &request, conversation, is_masked)
                }),
            is_masked,
            seq: ignore_permanent_error(seq)?.unwrap_or_default(),
            recording: ignore_permanent_error(recording)?.flatten(),
            notes: ignore_permanent_error(notes)?
                .and_then(|mut all| all.remove(conversation))
                .unwrap_or_default(),
        })
    }
}

/// Logs a permanent error and returns `None` for it. Passes on transient errors.
fn ignore_permanent_error<T>(read: Result<T, StoreError>) -> Result<Option<T>, StoreError> {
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
/// next callback's sequence number, or `None` if the node stops first.
pub(super) async fn emit_completed_status(
    context: &CallContext,
    row: &Attempt,
    leg: &LegRecord,
) -> Option<u32> {
    if row.queued.priority != DialPriority::Interactive {
        return Some(0);
    }
    let StoredConversation { status_target, mut seq, .. } =
        StoredConversation::read(context, row).await?;
    if let Some(status_target) = status_target.filter(|_| seq > 0) {
        emit(
            context,
            &status_target,
            &to_leg_status(leg, CallStatus::Completed, leg.ended_at, seq),
            &mut seq,
        )
        .await;
    }
    Some(seq)
}

/// Returns the outcome of a leg that had already left its conversation. `None` if it had not, or if
/// an older release wrote the row.
fn stored_outcome(row: &Attempt) -> Option<LegOutcome> {
    serde_json::from_value(row.leg_result.clone()?).ok()
}

fn leg_record(
    app: &App,
    row: &Attempt,
    party: Party,
    cleanup: &OrphanOutcomes,
    now: Micros,
) -> LegRecord {
    let trunk = row.trunk.clone().map(Into::into);
    if let Some(outcome) = stored_outcome(row) {
        return LegRecord::ended(&row.queued, &LegOutcome { party, ..outcome }, trunk);
    }
    let cleanup = cleanup.iter().find(|(call, _)| *call == row.queued.call_id);
    let cleanup = cleanup.and_then(|(_, cleanup)| cleanup.as_ref());
    let ended_at = row.ended_at.unwrap_or_else(|| match (row.answered_at, cleanup) {
        (Some(answered_at), Some(OrphanEnded { was_up: false, .. })) => {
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
        hangup_reason: HangUpReason::PlatformFault.name(),
        termination: cleanup.map(|cleanup| cleanup.termination.clone()),
        ..LegRecord::undialled(&row.queued, party, row.invited_at.unwrap_or(now), Fault::Platform)
    }
}

/// Returns when an answered leg was last known to be up. A node's downtime is not talk time.
fn last_alive(app: &App, row: &Attempt, answered_at: Micros, now: Micros) -> Micros {
    let renewed_at = row.lease_until.map_or(now, |until| until.plus_ms(-LEASE_MS));
    let alive = renewed_at.min(now).max(answered_at);
    let latest_notice_end = answered_at.plus_ms(app.settings().calls.max_duration_ms.into());
    if row.queued.is_multi_leg() { alive } else { alive.min(latest_notice_end) }
}

/// Sends a callback for every status that was reached but not reported when the task was lost.
async fn emit_missing(
    context: &CallContext,
    status_target: &StatusTarget,
    legs: &[LegRecord],
    rows: &[Attempt],
    seq: &mut u32,
) {
    let mut states: Vec<(Micros, CallStatus, &LegRecord)> = Vec::new();
    for (leg, row) in legs.iter().zip(rows) {
        // A refused leg started and ended without an INVITE.
        let started_at =
            row.invited_at.or_else(|| stored_outcome(row).map(|outcome| outcome.started_at));
        let reached = [
            (started_at, CallStatus::Initiated),
            (leg.ring_at, CallStatus::Ringing),
            (leg.answered_at, CallStatus::Answered),
            (started_at.map(|_| leg.ended_at), CallStatus::Completed),
        ];
        states.extend(reached.into_iter().filter_map(|(at, status)| Some((at?, status, leg))));
    }
    states.sort_by_key(|(at, status, _)| (*at, *status));
    for (at, state, leg) in states {
        let leg_status = to_leg_status(leg, state, at, *seq);
        emit(context, status_target, &leg_status, seq).await;
    }
}

fn to_leg_status(leg: &LegRecord, status: CallStatus, at: Micros, seq: u32) -> LegStatus {
    let is_completed = status == CallStatus::Completed;
    LegStatus {
        call: leg.call.clone(),
        caller_id: leg.caller_id.clone(),
        number_as_entered: leg.number_as_entered.clone(),
        is_called: leg.role != Role::Caller,
        is_inbound: leg.info.as_ref().is_some_and(|info| info.is_inbound),
        status,
        at,
        cause: is_completed.then_some(leg.cause),
        hangup_reason: is_completed.then_some(leg.hangup_reason),
        sip_code: leg.termination.as_ref().filter(|_| is_completed).and_then(|end| end.sip_code),
        announcement: leg
            .termination
            .as_ref()
            .filter(|_| is_completed)
            .and_then(|end| end.announcement),
        seq,
    }
}

/// Queues a status callback unless it was already queued.
async fn emit(
    context: &CallContext,
    status_target: &StatusTarget,
    leg_status: &LegStatus,
    seq: &mut u32,
) {
    match conversations::queue_status(&context.app, status_target, leg_status, leg_status.at).await
    {
        Ok(true) => *seq += 1,
        Ok(false) => {}
        Err(error) => {
            tracing::error!(%error, "failed to send a status callback of an interrupted conversation")
        }
    }
}
