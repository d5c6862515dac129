//! The one transaction that ends a conversation: its rows, a CDR per leg, its event log and its
//! callback. The conversation's program (its call type's state machine) determines the callback and
//! what the end means for its request.

mod details;
mod end;
mod inbound;
mod multi_leg;
mod notice;
mod survey;

pub use details::{ConversationDetails, LegRecord, role_of, talk_s};
use end::{EndOutcome, EndWrite};
use yunling_domain::Number;
use yunling_domain::batch::BatchOutcome;
use yunling_domain::billing::{Direction, Money};
use yunling_domain::campaign::CallResult;
use yunling_domain::conversation::Summary;
use yunling_domain::event::ConversationEvent;
use yunling_store::attempts::{AttemptEnding, NewAttempt};
use yunling_store::cdrs::calls::Cdr;
use yunling_store::conversations::conversation_ends::ConversationEnd;
use yunling_store::conversations::{EndedConversation, EventLog};
use yunling_store::deliveries::NewDelivery;
use yunling_store::deliveries::pending_cdrs::PendingCdr;
use yunling_store::{RequestKind, StoreError, Urgency, WritePriority, campaigns, requests};

use crate::App;
use crate::billing::settle::LegCharge;
use crate::requests::cache::request_of;
use crate::requests::trace_context;

/// The width of a CDR's callee column.
const MAX_CALLEE_CHARS: usize = 32;

/// The rows that a program adds to the transaction.
struct Records {
    calls: Vec<Cdr>,
    callbacks: Vec<NewDelivery>,
    /// Replaces the CDR callback if the application takes CDRs in batches.
    pending_cdr: Option<Box<PendingCdr>>,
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
    details: &ConversationDetails,
    events: &[ConversationEvent],
) -> Result<bool, StoreError> {
    let (row, ended_at) = (details.attempt.queued.clone(), details.ended_at());
    let request = request_of(app, &row).await?;
    let kind = request.kind;
    let Records { calls, callbacks, pending_cdr, conversation_end, result } =
        records(app, details, request).await?;
    // A campaign number that is requeued does not count as a call.
    let counts_as_call =
        !matches!(&result, RequestResult::Campaign(ended) if ended.result == CallResult::Requeued);
    let ending = AttemptEnding {
        attempt_id: details.attempt.id,
        ended_at,
        calls: if counts_as_call { calls } else { Vec::new() },
        conversation: counts_as_call.then_some(EndedConversation {
            id: row.conversation_id.clone(),
            application: row.application.clone(),
            kind,
            started_at: events.first().map_or(details.legs[0].started_at, |event| event.at),
            ended_at,
            event_log: EventLog::pack(&events)?,
        }),
        deliveries: if counts_as_call { callbacks } else { Vec::new() },
    };
    // Several callbacks of one conversation get their order from the outbox.
    let follows_status = details.seq > 0 && details.may_have_status_callbacks;
    let is_only_callback = !follows_status && ending.deliveries.len() == 1;
    // A user or an agent's desktop may be waiting for the end of a multi-leg conversation.
    let urgency = match (row.is_multi_leg(), &row.info) {
        (true, Some(_)) => app.live_event_logs().write_urgency(),
        (true, None) => Urgency::Now,
        (false, _) => Urgency::NextTick,
    };
    let (conversation_end, traceparent) =
        (conversation_end.filter(|_| counts_as_call), trace_context::current());
    let inbound = details.inbound_call(events).map(Box::new);
    let pending_cdr = pending_cdr.filter(|_| counts_as_call);
    let survey = details.call_survey().map(Box::new);
    let end = EndWrite {
        app: app.clone(),
        may_hand_off: is_only_callback && !app.is_draining(),
        charges: details.legs.iter().filter_map(|leg| leg_charge(&row, leg)).collect(),
        row,
        ending,
        pending_cdr,
        conversation_end,
        inbound,
        survey,
        result,
        traceparent,
    };
    let EndOutcome { is_first, has_unclaimed_callback, alerts, claimed } =
        app.store().writer().merge(WritePriority::Normal, urgency, end).await?;
    if let Some(claimed) = claimed.lock().take() {
        app.handoff().send(claimed);
    }
    for alert in alerts {
        alert.notify(app);
    }
    if kind != RequestKind::Batch {
        app.request_cache().forget(&details.attempt.queued);
    }
    if is_first && counts_as_call {
        count_metrics(details, kind);
        if has_unclaimed_callback {
            app.wake().deliveries();
        }
    }
    Ok(is_first)
}

async fn records(
    app: &App,
    details: &ConversationDetails,
    mut request: requests::NewRequest,
) -> Result<Records, StoreError> {
    Ok(match details.summary {
        Summary::Notice { input_key } => {
            notice::records(app, details, &mut request, input_key).await?
        }
        // A queue campaign: leg 0 gives the campaign's result, and all legs make the CDR.
        Summary::MultiLeg { ending, hangup_reason } if request.kind == RequestKind::Campaign => {
            let Records { mut callbacks, result, .. } =
                notice::records(app, details, &mut request, None).await?;
            // A campaign's own `cdrUrl` is for its results; the CDR goes to the application.
            request.urls = serde_json::json!({});
            let Records { calls, callbacks: cdr, pending_cdr, conversation_end, .. } =
                multi_leg::records(app, details, &request, ending, hangup_reason);
            callbacks.extend(cdr);
            for (callback, seq) in callbacks.iter_mut().zip(details.seq..) {
                callback.seq = seq;
            }
            Records { calls, callbacks, pending_cdr, conversation_end, result }
        }
        Summary::MultiLeg { ending, hangup_reason } => {
            multi_leg::records(app, details, &request, ending, hangup_reason)
        }
    })
}

/// Builds the fields of a leg's CDR that do not depend on the program.
fn base_cdr(app: &App, row: &NewAttempt, leg: &LegRecord, kind: RequestKind) -> Cdr {
    let termination = leg.termination.as_ref();
    Cdr {
        call_id: leg.call.clone(),
        conversation_id: row.conversation_id.clone(),
        request_id: row.request_id.clone(),
        application: row.application.clone(),
        kind,
        from_number: leg.caller_id.clone(),
        to_number: match leg.number.as_str() {
            // A batch entry that is not a number.
            "" => leg.number_as_entered.chars().take(MAX_CALLEE_CHARS).collect(),
            number => number.to_owned(),
        },
        trunk: leg.trunk.as_deref().map(str::to_owned),
        started_at: leg.started_at,
        ring_at: leg.ring_at,
        answered_at: leg.answered_at,
        ended_at: leg.ended_at,
        duration_s: talk_s(leg.answered_at, leg.ended_at).unwrap_or(0),
        result: u8::from(leg.answered_at.is_none()),
        reason: leg.cause.reason(),
        cause: leg.cause.as_str().to_owned(),
        fault: Some(leg.fault.name().to_owned()),
        sip_code: termination.and_then(|termination| termination.sip_code),
        q850: termination.and_then(|termination| termination.q850),
        announcement: termination.and_then(|termination| termination.announcement),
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
        charge: leg.charge(),
        cost: cost(app, leg),
    }
}

/// Returns what the carrier charges for an answered leg, if its trunk has a rate for it.
fn cost(app: &App, leg: &LegRecord) -> Option<Money> {
    let (talk_s, config) = (talk_s(leg.answered_at, leg.ended_at)?, app.config());
    let tariff = config.trunk(leg.trunk.as_deref()?)?.cost_tariff.as_ref()?;
    let is_inbound = leg.info.as_ref().is_some_and(|info| info.is_inbound);
    let direction = if is_inbound { Direction::Inbound } else { Direction::Outbound };
    let called = Number::parse_dialable(&leg.number).ok()?;
    Some(tariff.find(direction, &called, leg.started_at)?.amount(talk_s))
}

fn leg_charge(row: &NewAttempt, leg: &LegRecord) -> Option<LegCharge> {
    Some(LegCharge {
        amount: leg.charge().filter(|charge| charge.amount > Money::ZERO)?.amount,
        payer: leg.reservation.as_ref()?.payer.clone(),
        account: row.account.clone(),
        call: leg.call.clone(),
    })
}

fn count_metrics(details: &ConversationDetails, kind: RequestKind) {
    for leg in &details.legs {
        metrics::counter!(
            "yunling_calls_ended_total",
            "kind" => kind.as_str(),
            "cause" => leg.cause.as_str(),
            "fault" => leg.fault.name()
        )
        .increment(1);
    }
    if let Summary::MultiLeg { ending, .. } = details.summary {
        let bye_type = ending.bye_type.number().to_string();
        metrics::counter!("yunling_talks_ended_total", "bye_type" => bye_type).increment(1);
    }
}

#[cfg(test)]
mod tests;
