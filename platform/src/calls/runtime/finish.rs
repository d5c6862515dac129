//! Ends a conversation. A normal end, a refusal, a panic and a crash all go through [`write`].

use std::time::Duration;

use yunling_app::conversations::finish::{ConversationFacts, LegRecord};
use yunling_app::{conversations, trace_context};
use yunling_domain::call_quality::{Measurements, Mos};
use yunling_domain::conversation::centre::LegRole;
use yunling_domain::conversation::{ByeType, EndedBy, Ending, HangUpWhy, Outcome, Party, Summary};
use yunling_domain::{Fault, RecordingId};
use yunling_store::attempts::{Attempt, AttemptLane};
use yunling_switch_contract::MediaFigures;

use super::event_log::EventLog;
use super::interrupted;
use super::task::Task;
use crate::calls::context::CallContext;
use crate::calls::sip_trace;

/// Pauses between attempts to write the end. The last one repeats.
const RETRY_MS: [u64; 6] = [50, 200, 500, 1_000, 2_000, 5_000];

/// Why a row ends without a call.
pub(crate) enum Undialled {
    /// By this rule.
    Refused(String, Fault),
    Cancelled,
}

impl Task<'_> {
    /// Ends a conversation whose legs have ended. Returns a recording that is still being written.
    pub(super) async fn finish(&mut self, outcome: Outcome) -> Option<RecordingId> {
        // A dropped command is answered as ended.
        self.commands.close();
        if let Some(centre) = &mut self.centre {
            centre.pending.reply = None;
        }
        while self.commands.try_recv().is_ok() {}
        for leg in &mut self.legs {
            leg.passed = None;
            // These writes are older than the end, so they go first.
            self.context.closing.run_until_cancelled(leg.writer.settle_all()).await;
        }
        let mut recording = self.recording_facts().await;
        if !self.earlier_recordings.is_empty() {
            // The CDR names the first.
            let row = &self.row.queued;
            recording = yunling_app::recordings::of_conversation(
                &self.context.app,
                &row.account,
                &row.conversation_id,
            )
            .await
            .unwrap_or(recording);
        }
        self.outbox.finish().await;
        if outcome.legs.is_empty() {
            undialled(self.context, self.row.clone(), &self.live.log, Undialled::Cancelled).await;
            return None;
        }
        let legs = self.legs.iter().zip(outcome.legs).map(|(leg, mut outcome)| {
            if leg.row.lane != AttemptLane::Talk {
                // A notice also reports ringing that crossed its CANCEL.
                outcome.ring_at = outcome.ring_at.or(leg.writer.ring_at);
            }
            let trunk = leg.trunk().or(leg.inbound_trunk.as_ref()).map(|trunk| trunk.name.clone());
            let figures =
                (leg.figures != MediaFigures::default()).then(|| figures_json(&leg.figures));
            LegRecord {
                figures,
                no_media: leg.figures.no_media,
                mos: outcome.answered_at.and_then(|_| mos(&leg.figures)),
                ..LegRecord::ended(&leg.row, &leg.with_fault(outcome), trunk)
            }
        });
        let facts = ConversationFacts {
            bridged_at: outcome.bridged_at,
            recording,
            is_masked: self.live.view.lock().masked,
            seq: self.outbox.next_seq(),
            dispositions: self.live.dispositions.lock().clone(),
            ..ConversationFacts::new(self.row.clone(), outcome.summary, legs.collect())
        };
        write(self.context, facts, &self.live.log).await;
        self.late.take()
    }
}

/// Ends a row without a call. It still gets a CDR, so that its `callid` can be looked up.
pub(super) async fn undialled(context: &CallContext, row: Attempt, log: &EventLog, why: Undialled) {
    let now = context.app.clock().now();
    let mut leg = LegRecord::undialled(&row.queued, Party::FIRST, now, Fault::Client);
    let by = match why {
        Undialled::Refused(rule, fault) => {
            log.refused(now, Party::FIRST, rule.clone());
            (leg.rule, leg.fault) = (Some(rule), fault);
            EndedBy::Platform
        }
        Undialled::Cancelled => {
            (leg.rule, leg.hangup_reason) = (None, HangUpWhy::Requested.name());
            EndedBy::Api
        }
    };
    let Some(seq) = interrupted::complete_status(context, &row, &leg).await else { return };
    let legs = vec![leg];
    let summary = summary_of_rows(&row, &legs, by, legs[0].hangup_reason);
    write(context, ConversationFacts { seq, ..ConversationFacts::new(row, summary, legs) }, log)
        .await;
}

/// The result of a program that did not run to its end (RESOLUTIONS, byeType).
pub(super) fn summary_of_rows(
    row: &Attempt,
    legs: &[LegRecord],
    by: EndedBy,
    hangup_reason: &'static str,
) -> Summary {
    let answered = legs.iter().take_while(|leg| leg.answered_at.is_some()).count();
    if !row.queued.has_legs() {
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
        0 => ByeType::CallerNotAnswered,
        1 => ByeType::CallerLeftEarly,
        _ => ByeType::CallerHungUp,
    };
    Summary::ClickToCall { ending: Ending { bye_type, by }, hangup_reason }
}

/// Writes the end, retrying until it is stored or the node stops.
pub(super) async fn write(context: &CallContext, mut facts: ConversationFacts, log: &EventLog) {
    let (ended_at, first) = (facts.ended_at(), &mut facts.legs[0]);
    log.emit(ended_at, None, facts.summary.event(first.cause, first.fault));
    let (result, cause) = match facts.summary {
        Summary::Notice { .. } => {
            // The published record of a notice always has them.
            first.figures.get_or_insert_with(|| figures_json(&MediaFigures::default()));
            (u8::from(first.answered_at.is_none()), first.cause.as_str())
        }
        Summary::ClickToCall { ending, hangup_reason } => (ending.bye_type.number(), hangup_reason),
    };
    if trace_context::is_on() {
        let span = tracing::Span::current();
        span.record("result", result).record("cause", cause).record("fault", first.fault.name());
    }
    let has_failed = facts.legs.iter().any(sip_trace::is_failure);
    context.traces.ended(&facts.attempt.queued.conversation_id, has_failed);
    let events = log.events();
    for tries in 0.. {
        match Box::pin(conversations::finish(&context.app, &facts, &events)).await {
            Ok(true) => return,
            Ok(false) => return tracing::warn!("the call was already recorded as ended"),
            Err(error) => {
                tracing::warn!(%error, tries, "failed to store a call record; retrying")
            }
        }
        let pause = Duration::from_millis(RETRY_MS[tries.min(RETRY_MS.len() - 1)]);
        if context.closing.run_until_cancelled(tokio::time::sleep(pause)).await.is_none() {
            return tracing::error!(
                "stopping before a call record was stored; the next start closes the call"
            );
        }
    }
}

fn mos(figures: &MediaFigures) -> Option<Mos> {
    Mos::estimate(&Measurements {
        received_packets: figures.received_packets,
        lost_packets: figures.lost_packets,
        reported_loss: figures.reported_loss,
        jitter_ms: figures.jitter_ms,
        round_trip_ms: figures.round_trip_ms,
        no_media: figures.no_media,
    })
}

fn figures_json(figures: &MediaFigures) -> serde_json::Value {
    serde_json::json!({
        "sent_packets": figures.sent_packets,
        "received_packets": figures.received_packets,
        "lost_packets": figures.lost_packets,
        "foreign_packets": figures.foreign_packets,
        "jitter_ms": figures.jitter_ms,
        "reported_loss": figures.reported_loss,
        "round_trip_ms": figures.round_trip_ms,
        "worst_lateness_ms": figures.worst_lateness_ms,
    })
}
