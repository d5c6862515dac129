//! The one transaction that ends a conversation: its rows, a CDR per leg, its event log and its
//! callback. The program supplies the callback and what the end means for its request.

mod click_to_call;
mod end;
mod facts;
mod notice;

pub use facts::{ConversationFacts, LegRecord, role_of};

use crate::requests::cache::request_of;
use crate::{App, trace_context};
use end::End;
use yunling_domain::batch::BatchOutcome;
use yunling_domain::callback::duration_s;
use yunling_domain::campaign::CallResult;
use yunling_domain::conversation::Summary;
use yunling_domain::event::ConversationEvent;
use yunling_store::attempts::{Ending, NewAttempt};
use yunling_store::calls::Cdr;
use yunling_store::conversations::{NewConversation, Story};
use yunling_store::deliveries::NewDelivery;
use yunling_store::talks::Talk;
use yunling_store::{Lane, RequestKind, StoreError, Urgency, campaigns, requests};

/// The width of a CDR's callee column.
const RECORDED_CHARS: usize = 32;

/// What a program adds to the transaction.
struct Records {
    calls: Vec<Cdr>,
    callbacks: Vec<NewDelivery>,
    talk: Option<Talk>,
    result: RequestResult,
}

/// What the end of a conversation means for its request.
enum RequestResult {
    Single,
    Batch(BatchOutcome),
    Campaign(campaigns::Ended),
}

/// Writes the end of a conversation. Returns false, and changes nothing, if it was written before.
///
/// # Errors
/// Those of the database. The caller must retry, or the facts are lost.
pub async fn finish(
    app: &App,
    facts: &ConversationFacts,
    events: &[ConversationEvent],
) -> Result<bool, StoreError> {
    let (row, ended_at) = (facts.attempt.queued.clone(), facts.ended_at());
    let request = request_of(app, &row).await?;
    let kind = request.kind;
    let Records { calls, callbacks, talk, result } = records(app, facts, request).await?;
    // A campaign number that goes back to waiting has had no call.
    let is_call =
        !matches!(&result, RequestResult::Campaign(ended) if ended.result == CallResult::PutBack);
    let ending = Ending {
        attempt_id: facts.attempt.id,
        ended_at,
        calls: if is_call { calls } else { Vec::new() },
        conversation: is_call.then_some(NewConversation {
            id: row.conversation_id.clone(),
            application: row.application.clone(),
            kind,
            started_at: events.first().map_or(facts.legs[0].started_at, |event| event.at),
            ended_at,
            story: Story::pack(&events)?,
        }),
        deliveries: if is_call { callbacks } else { Vec::new() },
    };
    let has_callback = !ending.deliveries.is_empty();
    // A person or an agent's desktop may wait for the end of a conversation between people.
    let urgency = if row.has_legs() { Urgency::Now } else { Urgency::NextTick };
    let (talk, traceparent) = (talk.filter(|_| is_call), trace_context::current());
    let end = End { row, ending, talk, result, traceparent };
    let is_first = app.store().writer().merge(Lane::Record, urgency, end).await?;
    if kind != RequestKind::Batch {
        app.request_cache().forget(&facts.attempt.queued);
    }
    if is_first && is_call {
        count(facts, kind);
        if has_callback {
            app.poke().deliveries();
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
        Summary::ClickToCall { ending, hangup_reason } if request.kind == RequestKind::Campaign => {
            let Records { mut callbacks, result, .. } =
                notice::records(app, facts, &mut request, None).await?;
            // A campaign's own `cdrUrl` is for its results; the CDR goes to the application.
            request.urls = serde_json::json!({});
            let Records { calls, callbacks: cdr, talk, .. } =
                click_to_call::records(app, facts, &request, ending, hangup_reason);
            callbacks.extend(cdr);
            for (callback, seq) in callbacks.iter_mut().zip(facts.seq..) {
                callback.seq = seq;
            }
            Records { calls, callbacks, talk, result }
        }
        Summary::ClickToCall { ending, hangup_reason } => {
            click_to_call::records(app, facts, &request, ending, hangup_reason)
        }
    })
}

/// The fields of a leg's CDR that do not depend on the program.
fn cdr(row: &NewAttempt, leg: &LegRecord, kind: RequestKind) -> Cdr {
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
            "" => leg.shown.chars().take(RECORDED_CHARS).collect(),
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
        figures: leg.figures.clone(),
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

fn count(facts: &ConversationFacts, kind: RequestKind) {
    for leg in &facts.legs {
        metrics::counter!(
            "yunling_calls_ended_total",
            "kind" => kind.as_str(),
            "cause" => leg.cause.as_str(),
            "fault" => leg.fault.name()
        )
        .increment(1);
    }
    if let Summary::ClickToCall { ending, .. } = facts.summary {
        let bye_type = ending.bye_type.number().to_string();
        metrics::counter!("yunling_talks_ended_total", "bye_type" => bye_type).increment(1);
    }
}

#[cfg(test)]
mod tests;
