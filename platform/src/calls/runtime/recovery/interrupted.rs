//! Reads an interrupted conversation, and ends it from its rows alone: after a panic, or after a
//! crash that left no checkpoint.

use std::time::Duration;

use yunling_app::conversations::finish::{ConversationDetails, LegRecord, talk_s};
use yunling_app::conversations::status_callbacks::{LegStatus, StatusTarget};
use yunling_app::recordings::{self, RecordingSummary};
use yunling_app::requests::click_to_call_spec::ClickToCallSpec;
use yunling_app::{App, conversations};
use yunling_domain::conversation::{
    CallStatus, EndedBy, HangUpReason, LegOutcome, Party, RescueFailure, Role,
};
use yunling_domain::records::call_cause::CallCause;
use yunling_domain::records::note::CallNotes;
use yunling_domain::{EndKind, Fault, Micros, Termination};
use yunling_store::attempts::{self, Attempt, DialPriority};
use yunling_store::centre::{dispositions, visits};
use yunling_store::{StoreError, deliveries, requests};

use super::checkpoint::SavedConversation;
use super::orphans::{OrphanEnded, OrphanOutcomes};
use super::rescue;
use crate::calls::LEASE_MS;
use crate::calls::context::CallContext;
use crate::calls::runtime::event_log::EventLog;
use crate::calls::runtime::registry::LiveConversation;
use crate::calls::runtime::{call_logic, finish};

/// The delay between attempts to read the rows.
const RETRY_INTERVAL: Duration = Duration::from_millis(500);

/// Ends a conversation whose task panicked. Its live view may be ahead of its rows.
pub(in crate::calls::runtime) async fn finish_panicked(
    context: &CallContext,
    row: Attempt,
    live: &LiveConversation,
) {
    if let Some(written) = live.statuses_written.get() {
        // Queued status callbacks must be stored before the missing ones.
        context.closing.run_until_cancelled(written.cancelled()).await;
    }
    let live_legs = live.view.lock().legs.clone();
    let Some(mut stored) = StoredConversation::read(context, &row).await else { return };
    for stored in &mut stored.rows {
        if let Some(leg) = live_legs.iter().find(|leg| leg.call == stored.queued.call_id) {
            stored.ring_at = stored.ring_at.or(leg.ring_at);
            stored.answered_at = stored.answered_at.or(leg.answered_at);
            stored.ended_at = stored.ended_at.or(leg.ended_at);
            let outcome =
                leg.outcome.as_ref().and_then(|outcome| serde_json::to_value(outcome).ok());
            stored.leg_result = stored.leg_result.take().or(outcome);
        }
    }
    let now = context.app.clock().now();
    close(context, row, stored, &OrphanOutcomes::new(), now, &live.log).await;
}

/// Ends a call that is stored as invited, but was not dialled.
pub(crate) async fn finish_unsent(
    context: &CallContext,
    row: Attempt,
    termination: Option<Termination>,
) {
    let Some(stored) = StoredConversation::read(context, &row).await else { return };
    let log = EventLog::new(&row.queued, context.app.clone());
    let ended = termination.map(|termination| OrphanEnded { was_up: false, termination });
    let cleanup = OrphanOutcomes::from_iter(ended.map(|ended| (row.queued.call_id.clone(), ended)));
    close(context, row, stored, &cleanup, context.app.clock().now(), &log).await;
}

/// Ends a conversation whose process has died.
pub(super) async fn finish(
    context: &CallContext,
    row: Attempt,
    mut stored: StoredConversation,
    cleanup: &OrphanOutcomes,
    interrupted_at: Micros,
) {
    // A notice's dialog may have outlived the process, but the tenant does not pay for silence.
    for Attempt { reservation, answered_at, .. } in &mut stored.rows {
        if let Some(reservation) = reservation {
            reservation.covered_s = reservation.covered_s.min(talk_s(*answered_at, interrupted_at));
        }
    }
    let log = EventLog::new(&row.queued, context.app.clone());
    let ended_at = match (row.answered_at, cleanup.get(&row.queued.call_id)) {
        _ if row.queued.is_multi_leg() => interrupted_at,
        // A node's downtime is not talk time.
        (Some(answered_at), Some(OrphanEnded { was_up: false, .. })) => {
            let max_duration_ms = context.app.settings().calls.max_duration_ms;
            interrupted_at.min(answered_at.plus_ms(max_duration_ms.into()))
        }
        _ => context.app.clock().now(),
    };
    if row.queued.is_multi_leg() && row.ended_at.is_none() && stored.call_back_at.is_none() {
        rescue::report(&log, interrupted_at, Err(RescueFailure::NotResumable));
    }
    close(context, row, stored, cleanup, ended_at, &log).await;
}

async fn close(
    context: &CallContext,
    row: Attempt,
    stored: StoredConversation,
    cleanup: &OrphanOutcomes,
    ended_at: Micros,
    log: &EventLog,
) {
    let StoredConversation { rows, status_target, is_masked, mut seq, recording, notes, .. } =
        stored;
    let legs = rows.iter().zip((0..=u16::MAX).map(Party));
    let legs: Vec<_> = legs.map(|(row, party)| leg_record(row, party, cleanup, ended_at)).collect();
    if let Some(status_target) = &status_target {
        for status in reached_statuses(&legs, &rows) {
            emit(context, status_target, &LegStatus { seq, ..status }, &mut seq).await;
        }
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
pub(super) struct StoredConversation {
    /// In call order; never empty.
    pub(super) rows: Vec<Attempt>,
    pub(super) request: Option<requests::Request>,
    pub(super) checkpoint: Option<SavedConversation>,
    pub(super) call_back_at: Option<Micros>,
    pub(super) status_target: Option<StatusTarget>,
    is_masked: bool,
    /// The sequence number of the next status callback.
    pub(super) seq: u32,
    recording: Option<RecordingSummary>,
    pub(super) notes: CallNotes,
}

impl StoredConversation {
    /// Reads the state, retrying for as long as the database is unavailable. Without it, legs would
    /// never be recorded and masked numbers would be exposed. Returns `None` if the node stops
    /// first; the next start reads it again.
    pub(super) async fn read(context: &CallContext, row: &Attempt) -> Option<Self> {
        loop {
            match Self::read_once(&context.app, row).await {
                Ok(loaded) if loaded.rows.is_empty() => {
                    return Some(Self { rows: vec![row.clone()], ..loaded });
                }
                Ok(loaded) => return Some(loaded),
                Err(error) => {
                    tracing::warn!(%error, "failed to read an interrupted conversation; retrying");
                    let pause = tokio::time::sleep(RETRY_INTERVAL);
                    context.closing.run_until_cancelled(pause).await?;
                }
            }
        }
    }

    /// Returns when the conversation was last known to be running. `taken` is a row as the dead
    /// process left it.
    pub(super) fn interrupted_at(
        &self,
        taken: &Attempt,
        heartbeat: Option<Micros>,
        now: Micros,
    ) -> Micros {
        let renewed_at = taken.lease_until.map(|until| until.plus_ms(-LEASE_MS));
        let heartbeat = heartbeat.filter(|_| taken.queued.is_multi_leg());
        let progress = |row: &Attempt| [row.invited_at, row.ring_at, row.answered_at, row.ended_at];
        let events = self.checkpoint.iter().flat_map(|saved| &saved.events).map(|event| event.at);
        let known =
            self.rows.iter().flat_map(progress).flatten().chain(events).chain(self.call_back_at);
        known.fold(heartbeat.or(renewed_at).unwrap_or(now).min(now), Micros::max)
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
        let call_back_at = visits::call_back_at(reader, account, conversation).await;
        let checkpoint = attempts::read_checkpoint(reader, account, row.id).await;
        Ok(Self {
            rows,
            checkpoint: ignore_permanent_error(checkpoint)?.flatten().and_then(|json| {
                serde_json::from_str(&json)
                    .inspect_err(|error| tracing::warn!(%error, "ignored an invalid checkpoint"))
                    .ok()
            }),
            status_target: request
                .as_ref()
                .filter(|request| {
                    queued.priority == DialPriority::Interactive
                        || request.accepted.kind.is_contact_centre()
                })
                .and_then(|request| {
                    StatusTarget::for_request(app, request, conversation, is_masked)
                }),
            request,
            call_back_at: ignore_permanent_error(call_back_at)?.flatten(),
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
pub(in crate::calls::runtime) async fn emit_completed_status(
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

/// Returns a leg's stored outcome, or else that of a platform fault at `ended_at`.
pub(super) fn leg_outcome(row: &Attempt, party: Party, ended_at: Micros) -> LegOutcome {
    if let Some(outcome) = stored_outcome(row) {
        return LegOutcome { party, ..outcome };
    }
    let (cause, kind) = match row.answered_at {
        Some(_) => (CallCause::Completed, EndKind::LocalBye),
        None => (CallCause::Failed, EndKind::Cancelled),
    };
    LegOutcome {
        party,
        started_at: row.invited_at.unwrap_or(ended_at),
        ring_at: row.ring_at,
        answered_at: row.answered_at,
        ended_at: row.ended_at.unwrap_or(ended_at),
        cause,
        fault: Fault::Platform,
        termination: Termination::new(kind),
        attempts: row.try_no,
        hung_up: Some(HangUpReason::PlatformFault),
        crossed_answer: false,
    }
}

fn leg_record(row: &Attempt, party: Party, cleanup: &OrphanOutcomes, at: Micros) -> LegRecord {
    let trunk = row.trunk.clone().map(Into::into);
    let mut record = LegRecord::ended(&row.queued, &leg_outcome(row, party, at), trunk);
    record.reservation = row.reservation.as_deref().cloned();
    if stored_outcome(row).is_none() {
        let ended = cleanup.get(&row.queued.call_id);
        record.termination = ended.map(|ended| ended.termination.clone());
    }
    record
}

/// Returns every status that the legs reached, in time order and without sequence numbers.
pub(super) fn reached_statuses(legs: &[LegRecord], rows: &[Attempt]) -> Vec<LegStatus> {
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
    states.into_iter().map(|(at, status, leg)| to_leg_status(leg, status, at, 0)).collect()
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
