//! The one transaction that ends a conversation: its rows, a CDR per leg, its event log and its
//! callback. The program supplies the callback and what the end means for its request.

mod end;
mod facts;
mod multi_leg;
mod notice;

use end::EndWrite;
pub use facts::{ConversationFacts, LegRecord, role_of};
use yunling_domain::batch::BatchOutcome;
use yunling_domain::callback::duration_s;
use yunling_domain::campaign::CallResult;
use yunling_domain::conversation::Summary;
use yunling_domain::event::ConversationEvent;
use yunling_store::attempts::{AttemptEnding, NewAttempt};
use yunling_store::cdrs::calls::Cdr;
use yunling_store::conversations::conversation_ends::ConversationEnd;
use yunling_store::conversations::{EventLog, NewConversation};
use yunling_store::deliveries::NewDelivery;
use yunling_store::{Lane, RequestKind, StoreError, Urgency, campaigns, requests};

use crate::App;
use crate::requests::cache::request_of;
use crate::requests::trace_context;

/// The width of a CDR's callee column.
const MAX_CALLEE_CHARS: usize = 32;

/// The rows that a program adds to the transaction.
struct Records {
    calls: Vec<Cdr>,
    callbacks: Vec<NewDelivery>,
    conversation_end: Option<ConversationEnd>,
    result: RequestResult,
}

/// The effect of a conversation's end on its request.
enum RequestResult {
    Single,
    Batch(BatchOutcome),
    Campaign(campaigns::CampaignCallEnd),
}

/// Writes the end of a conversation. Returns false and changes nothing if it was already written.
///
/// # Errors
/// A database error. The calling code must retry, or the conversation's records are lost.
pub async fn finish(
    app: &App,
    facts: &ConversationFacts,
    events: &[ConversationEvent],
) -> Result<bool, StoreError> {
    let (row, ended_at) = (facts.attempt.queued.clone(), facts.ended_at());
    let request = request_of(app, &row).await?;
    let kind = request.kind;
    let Records { calls, callbacks, conversation_end, result } =
        records(app, facts, request).await?;
    // A campaign number that is requeued does not count as a call.
    let is_call =
        !matches!(&result, RequestResult::Campaign(ended) if ended.result == CallResult::PutBack);
    let ending = AttemptEnding {
        attempt_id: facts.attempt.id,
        ended_at,
        calls: if is_call { calls } else { Vec::new() },
        conversation: is_call.then_some(NewConversation {
            id: row.conversation_id.clone(),
            application: row.application.clone(),
            kind,
            started_at: events.first().map_or(facts.legs[0].started_at, |event| event.at),
            ended_at,
            event_log: EventLog::pack(&events)?,
        }),
        deliveries: if is_call { callbacks } else { Vec::new() },
    };
    let has_callback = !ending.deliveries.is_empty();
    // A user or an agent's desktop may be waiting for the end of a multi-leg conversation.
    let urgency = if row.is_multi_leg() { Urgency::Now } else { Urgency::NextTick };
    let (conversation_end, traceparent) =
        (conversation_end.filter(|_| is_call), trace_context::current());
    let end = EndWrite { row, ending, conversation_end, result, traceparent };
    let is_first = app.store().writer().merge(Lane::Record, urgency, end).await?;
    if kind != RequestKind::Batch {
        app.request_cache().forget(&facts.attempt.queued);
    }
    if is_first && is_call {
        count_metrics(facts, kind);
        if has_callback {
            app.wake().deliveries();
        }
    }
    Ok(is_first)
}

async fn records(
    app: &App,
    facts: &ConversationFacts,
    mut request: requests::NewRequest,
) -> Result<Records, StoreError> {
    Ok(match facts.summary {
        Summary::Notice { input_key } => {
            notice::records(app, facts, &mut request, input_key).await?
        }
        // A queue campaign: leg 0 gives the campaign's result, and all legs make the CDR.
        Summary::MultiLeg { ending, hangup_reason } if request.kind == RequestKind::Campaign => {
            let Records { mut callbacks, result, .. } =
                notice::records(app, facts, &mut request, None).await?;
            // A campaign's own `cdrUrl` is for its results; the CDR goes to the application.
            request.urls = serde_json::json!({});
            let Records { calls, callbacks: cdr, conversation_end, .. } =
                multi_leg::records(app, facts, &request, ending, hangup_reason);
            callbacks.extend(cdr);
            for (callback, seq) in callbacks.iter_mut().zip(facts.seq..) {
                callback.seq = seq;
            }
            Records { calls, callbacks, conversation_end, result }
        }
        Summary::MultiLeg { ending, hangup_reason } => {
            multi_leg::records(app, facts, &request, ending, hangup_reason)
        }
    })
}

/// Builds the fields of a leg's CDR that do not depend on the program.
fn base_cdr(row: &NewAttempt, leg: &LegRecord, kind: RequestKind) -> Cdr {
    let termination = leg.termination.as_ref();
    Cdr {
        call_id: leg.call.clone(),
        conversation_id: row.conversation_id.clone(),
        request_id: row.request_id.clone(),
        application: row.application.clone(),
        kind,
        from_number: leg.line.clone(),
        to_number: match leg.number.as_str() {
            // A batch entry that is not a number.
            "" => leg.shown.chars().take(MAX_CALLEE_CHARS).collect(),
            number => number.to_owned(),
        },
        trunk: leg.trunk.as_deref().map(str::to_owned),
        started_at: leg.started_at,
        ring_at: leg.ring_at,
        answered_at: leg.answered_at,
        ended_at: leg.ended_at,
        duration_s: u32::try_from(duration_s(leg.answered_at, leg.ended_at)).unwrap_or(u32::MAX),
        result: u8::from(leg.answered_at.is_none()),
        reason: leg.cause.reason(),
        cause: leg.cause.as_str().to_owned(),
        fault: Some(leg.fault.name().to_owned()),
        sip_code: termination.and_then(|termination| termination.sip_code),
        q850: termination.and_then(|termination| termination.q850),
        input_key: None,
        media_stats: leg.media_stats.clone(),
        no_media: leg.no_media,
        mos: leg.mos,
        rule: leg.rule.clone(),
        leg: leg.party.0,
        bye_type: None,
        hangup_reason: None,
        agent: leg.info.as_ref().and_then(|info| info.agent.as_deref()).map(str::to_owned),
        queue: leg.info.as_ref().and_then(|info| info.queue.as_deref()).map(str::to_owned),
        role: leg.info.as_ref().map(|info| info.role.name().to_owned()),
    }
}

fn count_metrics(facts: &ConversationFacts, kind: RequestKind) {
    for leg in &facts.legs {
        metrics::counter!(
            "yunling_calls_ended_total",
            "kind" => kind.as_str(),
            "cause" => leg.cause.as_str(),
            "fault" => leg.fault.name()
        )
        .increment(1);
    }
    if let Summary::MultiLeg { ending, .. } = facts.summary {
        let bye_type = ending.bye_type.number().to_string();
        metrics::counter!("yunling_talks_ended_total", "bye_type" => bye_type).increment(1);
    }
}

#[cfg(test)]
mod tests;
