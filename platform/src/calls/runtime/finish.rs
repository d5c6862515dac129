//! Ends a conversation. A normal end, a refusal, a panic and a crash all go through [`write`].

use std::time::Duration;

use yunling_app::conversations;
use yunling_app::conversations::finish::{ConversationDetails, LegRecord};
use yunling_app::requests::trace_context;
use yunling_domain::conversation::centre::LegRole;
use yunling_domain::conversation::{
    ByeType, EndedBy, Ending, HangUpReason, Outcome, Party, Summary,
};
use yunling_domain::event::EventBody;
use yunling_domain::records::call_quality::{Measurements, Mos};
use yunling_domain::{Fault, RecordingId};
use yunling_store::attempts::{Attempt, DialPriority};
use yunling_switch_contract::MediaStats;

use super::event_log::EventLog;
use super::recovery::interrupted;
use super::task::Task;
use crate::calls::context::CallContext;
use crate::calls::sip_trace;

/// Delays between attempts to write the end. The last one repeats.
const RETRY_DELAYS_MS: [u64; 6] = [50, 200, 500, 1_000, 2_000, 5_000];

/// The reason why a row ends without being dialled.
pub(crate) enum UndialledReason {
    /// Refused by the named rule.
    Refused(String, Fault),
    Cancelled,
}

impl Task<'_> {
    /// Ends a conversation whose legs have ended. Returns a recording that is still being written.
    pub(super) async fn finish(&mut self, outcome: Outcome) -> Option<RecordingId> {
        // The sender of a dropped command learns that the conversation has ended.
        self.commands.close();
        if let Some(centre) = &mut self.centre {
            centre.pending.reply = None;
        }
        while self.commands.try_recv().is_ok() {}
        for leg in &mut self.legs {
            leg.grant = None;
        }
        // This comes first, so that the recording's write and the legs' writes share a tick.
        let mut recording = self.wait_for_recording().await;
        for leg in &mut self.legs {
            // The legs' pending writes must be stored before the end.
            self.context.closing.run_until_cancelled(leg.writer.flush()).await;
        }
        self.flush_renewals().await;
        if self.was_interrupted || !self.earlier_recordings.is_empty() {
            // The CDR refers to the first recording.
            let row = &self.row.queued;
            recording = yunling_app::recordings::summary_for_conversation(
                &self.context.app,
                &row.account,
                &row.conversation_id,
            )
            .await
            .unwrap_or(recording);
        }
        let may_have_status_callbacks = self.outbox.has_target() || self.was_interrupted;
        self.outbox.finish().await;
        if outcome.legs.is_empty() {
            finish_undialled(
                self.context,
                self.row.clone(),
                &self.live.log,
                UndialledReason::Cancelled,
            )
            .await;
            return None;
        }
        let legs = self.legs.iter().zip(outcome.legs).map(|(leg, mut outcome)| {
            if leg.row.priority != DialPriority::Interactive {
                // A notice also reports ringing that crossed its CANCEL.
                outcome.ring_at = outcome.ring_at.or(leg.writer.ring_at);
            }
            let trunk = leg.trunk().or(leg.fixed_trunk.as_ref()).map(|trunk| trunk.name.clone());
            let stats = (leg.stats != MediaStats::default()).then(|| stats_json(&leg.stats));
            LegRecord {
                reservation: leg.funds.as_ref().map(|funds| funds.reservation.clone()),
                media_stats: stats,
                no_media: leg.stats.no_media,
                mos: outcome.answered_at.and_then(|_| estimate_mos(&leg.stats)),
                ..LegRecord::ended(&leg.row, &leg.with_fault(outcome), trunk)
            }
        });
        let input = ConversationDetails {
            bridged_at: outcome.bridged_at,
            survey: self.machine.survey(),
            recording,
            is_masked: self.live.view.lock().masked,
            seq: self.outbox.next_seq(),
            may_have_status_callbacks,
            notes: self.live.notes.lock().clone(),
            ..ConversationDetails::new(self.row.clone(), outcome.summary, legs.collect())
        };
        write(self.context, input, &self.live.log).await;
        self.late_recording.take()
    }
}

/// Ends a row without dialling it. It still gets a CDR, so that its `callid` can be queried.
pub(super) async fn finish_undialled(
    context: &CallContext,
    row: Attempt,
    log: &EventLog,
    reason: UndialledReason,
) {
    let now = context.app.clock().now();
    let mut leg = LegRecord::undialled(&row.queued, Party::FIRST, now, Fault::Client);
    let by = match reason {
        UndialledReason::Refused(rule, fault) => {
            log.emit_refusal(now, Party::FIRST, rule.clone());
            (leg.rule, leg.fault) = (Some(rule), fault);
            EndedBy::Platform
        }
        UndialledReason::Cancelled => {
            (leg.rule, leg.hangup_reason) = (None, HangUpReason::Requested.name());
            EndedBy::Api
        }
    };
    let Some(seq) = interrupted::emit_completed_status(context, &row, &leg).await else { return };
    let legs = vec![leg];
    let summary = summary_from_rows(&row, &legs, by, legs[0].hangup_reason);
    write(
        context,
        ConversationDetails { seq, ..ConversationDetails::new(row, summary, legs) },
        log,
    )
    .await;
}

/// Derives the summary of a conversation that did not run to completion (docs/spec/RESOLUTIONS.md,
/// byeType).
pub(super) fn summary_from_rows(
    row: &Attempt,
    legs: &[LegRecord],
    by: EndedBy,
    hangup_reason: &'static str,
) -> Summary {
    let answered = legs.iter().take_while(|leg| leg.answered_at.is_some()).count();
    if !row.queued.is_multi_leg() {
        return Summary::Notice { input_key: row.input_key.filter(|_| answered > 0) };
    }
    let is_answered_as = |role| {
        legs.iter().any(|leg| {
            leg.answered_at.is_some() && leg.info.as_ref().is_some_and(|info| info.role == role)
        })
    };
    let bye_type = match answered {
        // The platform ended a contact-centre call.
        _ if is_answered_as(LegRole::Customer) && is_answered_as(LegRole::Handler) => {
            ByeType::CalleeHungUp
        }
        _ if row.queued.info.as_ref().is_some_and(|info| info.is_inbound || answered > 0) => {
            ByeType::CalleeNotAnswered
        }
        _ => ByeType::of_stopped_call(answered),
    };
    Summary::MultiLeg { ending: Ending { bye_type, by }, hangup_reason }
}

/// Writes the end, retrying until it is stored or the node stops.
pub(super) async fn write(context: &CallContext, mut input: ConversationDetails, log: &EventLog) {
    let mut last_event = input.summary.event(input.legs[0].cause, input.legs[0].fault);
    if let EventBody::ConversationFinished { inbound_outcome, .. } = &mut last_event
        && input.is_inbound()
    {
        *inbound_outcome = input.inbound_call(&log.events()).map(|call| call.outcome);
    }
    let (ended_at, first) = (input.ended_at(), &mut input.legs[0]);
    log.emit(ended_at, None, last_event);
    let (result, cause) = match input.summary {
        Summary::Notice { .. } => {
            // A notice's published record always has media stats.
            first.media_stats.get_or_insert_with(|| stats_json(&MediaStats::default()));
            (u8::from(first.answered_at.is_none()), first.cause.as_str())
        }
        Summary::MultiLeg { ending, hangup_reason } => (ending.bye_type.number(), hangup_reason),
    };
    if trace_context::is_enabled() {
        let span = tracing::Span::current();
        span.record("result", result).record("cause", cause).record("fault", first.fault.name());
    }
    let has_failed = input.legs.iter().any(sip_trace::is_failure);
    context.traces.on_ended(&input.attempt.queued.conversation_id, has_failed);
    let events = log.events();
    for tries in 0.. {
        let stored = Box::pin(conversations::finish(&context.app, &input, &events)).await;
        context.centres.invalidate_totals(&input);
        match stored {
            Ok(true) => return context.centres.send_records(&input),
            Ok(false) => return tracing::warn!("the call was already recorded as ended"),
            Err(error) => {
                tracing::warn!(%error, tries, "failed to store a call record; retrying")
            }
        }
        let pause = Duration::from_millis(RETRY_DELAYS_MS[tries.min(RETRY_DELAYS_MS.len() - 1)]);
        if context.closing.run_until_cancelled(tokio::time::sleep(pause)).await.is_none() {
            return tracing::error!(
                "stopping before a call record was stored; the next start closes the call"
            );
        }
    }
}

fn estimate_mos(stats: &MediaStats) -> Option<Mos> {
    Mos::estimate(&Measurements {
        received_packets: stats.received_packets,
        lost_packets: stats.lost_packets,
        reported_loss: stats.reported_loss,
        jitter_ms: stats.jitter_ms,
        round_trip_ms: stats.round_trip_ms,
        no_media: stats.no_media,
    })
}

fn stats_json(stats: &MediaStats) -> serde_json::Value {
    serde_json::json!({
        "sent_packets": stats.sent_packets,
        "received_packets": stats.received_packets,
        "lost_packets": stats.lost_packets,
        "foreign_packets": stats.foreign_packets,
        "jitter_ms": stats.jitter_ms,
        "reported_loss": stats.reported_loss,
        "round_trip_ms": stats.round_trip_ms,
        "worst_lateness_ms": stats.max_lateness_ms,
    })
}
