//! A conversation as one row: who the customer was, and who served them.

use std::collections::HashMap;

use yunling_domain::callback::duration_s;
use yunling_domain::centre::Routing;
use yunling_domain::records::cdr::{CdrLegObject, CdrObject, CdrSummary};
use yunling_domain::records::survey::{Survey, SurveyObject};
use yunling_domain::{AccountId, ConversationId};
use yunling_store::cdrs::calls::{self, Cdr};
use yunling_store::cdrs::inbound_calls::InboundCall;
use yunling_store::{RequestKind, StoreError};

use super::compose::{Visibility, compose};
use crate::App;
use crate::auth::{Scope, Scopes};

/// Returns the summaries of those conversations that have ended, or none without `calls:read`.
///
/// # Errors
/// The database cannot be read.
pub async fn for_conversations(
    app: &App,
    account: &AccountId,
    scopes: &Scopes,
    conversations: &[ConversationId],
) -> Result<HashMap<String, CdrSummary>, StoreError> {
    if !scopes.includes(Scope::ReadCalls) {
        return Ok(HashMap::new());
    }
    let mut legs =
        calls::for_conversations(app.store().reader(), account, conversations, 0).await?;
    legs.retain(|leg| leg.leg == 0);
    let visibility = Visibility { recordings: false, ..Visibility::for_scopes(scopes) };
    let records = compose(app, account, visibility, &legs).await?.into_iter();
    Ok(records.filter_map(|record| Some((record.conversation_sid, *record.summary?))).collect())
}

pub(crate) fn is_customer(leg: &Cdr) -> bool {
    match leg.role.as_deref() {
        Some(role) => role == "customer",
        None => leg.kind != RequestKind::ClickToCall || leg.leg == 1,
    }
}

/// Whether the leg's party placed the call or talked to the customer.
fn is_handler(leg: &Cdr) -> bool {
    match leg.role.as_deref() {
        Some(role) => role == "handler",
        None => !is_customer(leg) && (leg.leg == 0 || leg.answered_at.is_some()),
    }
}

/// Summarises a record. Numbers come from the record, where they are already masked. `undialled` is
/// the destination of a call without a customer leg: an internal one, or one that ended early.
pub(super) fn summarise(
    record: &CdrObject,
    legs: &[Cdr],
    inbound: Option<&InboundCall>,
    survey: Option<&Survey>,
    undialled: Option<&str>,
    routing: &Routing,
) -> CdrSummary {
    let legs: Vec<(&Cdr, &CdrLegObject)> = legs.iter().zip(record.cdrs.iter().rev()).collect();
    let customer = legs.iter().find(|(leg, _)| is_customer(leg));
    let (number, hotline) = match customer {
        Some((leg, shown)) if leg.is_inbound() => (shown.from.as_str(), shown.to.as_str()),
        Some((_, shown)) => (shown.to.as_str(), shown.from.as_str()),
        None => (routing.flow_label(routing.queue_label(undialled.unwrap_or_default())), ""),
    };
    let agents = legs.iter().filter_map(|(leg, shown)| match &leg.agent {
        Some(agent) if is_handler(leg) || is_customer(leg) => Some(routing.agent_label(agent)),
        _ => is_handler(leg).then(|| shown.to.clone()),
    });
    let handlers = || legs.iter().filter(|(leg, _)| is_handler(leg));
    // The customer's leg has the last queue.
    let queues = handlers().chain(customer).filter_map(|(leg, _)| leg.queue.as_deref());
    let talk_s = match (inbound, customer) {
        (Some(inbound), _) => inbound.talk_s,
        (None, Some((leg, _))) if record.result == "0" => {
            let handled_at = handlers().filter_map(|(leg, _)| leg.answered_at).min();
            duration_s(leg.answered_at.max(handled_at), leg.ended_at)
                - survey.map_or(0, |survey| survey.excluded_s(leg.ended_at))
        }
        (None, None) => {
            handlers().nth(1).map_or(0, |(leg, _)| duration_s(leg.answered_at, legs[0].0.ended_at))
        }
        (None, _) => 0,
    };
    let last_step = inbound.and_then(|call| call.flow.as_deref().zip(call.step.as_deref()));
    let wait_s = inbound.filter(|call| call.queue.is_some()).map(|call| call.wait_ms / 1_000);
    let survey = survey.map(SurveyObject::from).unwrap_or_default();
    CdrSummary {
        call_type: record.call_type.clone(),
        start_time: legs.first().map(|(_, shown)| shown.start_time.clone()).unwrap_or_default(),
        customer: number.to_owned(),
        hotline: hotline.to_owned(),
        queues: in_order(queues.map(|queue| routing.queue_label(queue).to_owned())),
        agents: in_order(agents),
        talk_duration: talk_s.to_string(),
        wait_duration: wait_s.map(|seconds| seconds.to_string()).unwrap_or_default(),
        last_step: last_step.map_or("", |(flow, step)| routing.step_label(flow, step)).to_owned(),
        survey_status: survey.status,
        survey_score: survey.score,
        survey_label: survey.label,
        dispositions: in_order(legs.iter().filter_map(|(_, shown)| shown.disposition.clone())),
        notes: notes(record, routing),
    }
}

fn notes(record: &CdrObject, routing: &Routing) -> String {
    let mut notes: Vec<(&str, &str)> = Vec::new();
    for leg in record.cdrs.iter().rev() {
        let note = leg.note.as_deref().map(|note| (leg.agent_no.as_str(), note));
        notes.extend(note.filter(|note| !notes.contains(note)));
    }
    if let [(_, note)] = notes[..] {
        return note.to_owned();
    }
    let named = notes.iter().map(|(agent, note)| format!("{}: {note}", routing.agent_label(agent)));
    named.collect::<Vec<_>>().join("\n")
}

fn in_order(names: impl Iterator<Item = String>) -> String {
    let mut names: Vec<String> = names.collect();
    names.dedup();
    names.join(" → ")
}
