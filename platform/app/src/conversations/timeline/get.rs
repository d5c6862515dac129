//! Reads the whole timeline of a waiting, live or ended conversation.

use yunling_domain::event::EventBody;
use yunling_domain::i18n::LocalisedText;
use yunling_domain::records::cdr::CdrObject;
use yunling_domain::{ApplicationId, ConversationId, Micros, RequestId};
use yunling_store::attempts::{self, Attempt};
use yunling_store::cdrs::calls::Cdr;
use yunling_store::centre::visits;
use yunling_store::conversations::recordings::Recording;
use yunling_store::deliveries::Delivery;
use yunling_store::deliveries::cross_tenant::DeliveryAttempt;
use yunling_store::requests::{self, NewRequest};
use yunling_store::{RequestKind, StoreError};

use super::entry::Entry;
use super::event_log::read_event_log;
use super::find::{find, not_found};
use super::leg::Leg;
use super::position::CallPosition;
use super::post_call::PostCall;
use crate::auth::{Granted, ReadCalls};
use crate::cdrs::compose::{Visibility, callee_answered, compose};
use crate::compliance::number_privacy;
use crate::requests::click_to_call_spec::ClickToCallSpec;
use crate::{App, AppError};

#[derive(Debug, Clone)]
pub struct Timeline {
    pub conversation: ConversationId,
    pub request: RequestId,
    pub application: ApplicationId,
    pub kind: RequestKind,
    /// `queued`, `dialing`, `ringing`, `answered` or `ended`.
    pub state: &'static str,
    /// The caller for click-to-call; otherwise the caller ID.
    pub from: Option<String>,
    /// The called number; for click-to-call, the callee.
    pub to: String,
    /// The request's user data.
    pub user_data: Option<String>,
    /// The time when the request was accepted.
    pub started_at: Micros,
    /// The time when the last leg ended.
    pub ended_at: Option<Micros>,
    /// Whether the called party answered; `None` until the conversation has ended.
    pub is_answered: Option<bool>,
    /// The reason why the call was not answered.
    pub failure_reason: Option<LocalisedText>,
    /// The call record, once the conversation has ended.
    pub record: Option<CdrObject>,
    /// Set while a contact-centre call is live.
    pub position: Option<CallPosition>,
    /// In time order.
    pub entries: Vec<Entry>,
    /// In `callSeq` order.
    pub legs: Vec<Leg>,
    pub recordings: Vec<Recording>,
    /// The callbacks in creation order, each with all of its attempts.
    pub deliveries: Vec<(Delivery, Vec<DeliveryAttempt>)>,
}

/// Returns a timeline, given a conversation, call or request ID.
///
/// # Errors
/// `NOT_FOUND`, also for another account's conversation; `MANY_CONVERSATIONS` for a batch or
/// campaign.
pub async fn get(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &str,
) -> Result<Timeline, AppError> {
    let (reader, account) = (app.store().reader(), principal.account());
    let conversation = find(app, principal, id).await?;
    let mut event_log =
        read_event_log(app, account, &conversation).await?.ok_or_else(|| not_found(id))?;
    let (source, post_call) =
        read_rows(app, principal, &conversation).await?.ok_or_else(|| not_found(id))?;
    let request = requests::get(reader, account, &source.request).await?;
    // A request is stored before its calls and deleted after them.
    let request = request.ok_or_else(|| not_found(id))?.accepted;
    let kind = request.kind;

    let mut legs: Vec<Leg> = match post_call.records.is_empty() {
        true => source
            .rows
            .iter()
            .zip(0..)
            .map(|(row, seq)| Leg::from_attempt(kind, seq, row))
            .collect(),
        false => post_call.records.iter().map(Leg::from_cdr).collect(),
    };
    let masked =
        number_privacy::masked_conversations(app, principal, [conversation.clone()].into()).await?;
    let (from, to) = parties(&request, &legs, !masked.is_empty());
    if let Some(start) = masked.first() {
        legs.iter_mut().for_each(|leg| leg.mask(kind, start));
        number_privacy::mask_events(&mut event_log.events);
    }
    let is_ended = !post_call.records.is_empty();
    let (is_answered, failure_reason) = outcome(&legs, &post_call.records);
    let first_leg = post_call.records.get(..1).unwrap_or_default();
    let record =
        compose(app, account, Visibility::for_principal(principal), first_leg).await?.pop();
    for event in &mut event_log.events {
        // Older logs lack the outcome.
        if let EventBody::ConversationFinished { inbound_outcome, .. } = &mut event.body
            && let Some(record) = &record
        {
            *inbound_outcome = record.inbound_outcome;
        }
    }
    let names = app.config().routing_of(account);
    let position = if is_ended {
        None
    } else {
        let waiting = visits::waiting(reader, account, &[&conversation]).await?;
        CallPosition::new(&legs, !waiting.is_empty(), &names)
    };
    let mut entries: Vec<Entry> = event_log
        .events
        .iter()
        .map(|event| Entry::from_event(event, kind.is_multi_leg(), &names))
        .collect();
    entries.extend(post_call.entries());
    entries.sort_by_key(|entry| (entry.at, entry.seq));
    Ok(Timeline {
        conversation,
        request: request.id,
        application: request.application,
        kind,
        state: if is_ended { "ended" } else { furthest_state(&legs) },
        from,
        to,
        user_data: request.userdata,
        started_at: event_log.events.first().map_or(request.created_at, |event| event.at),
        ended_at: legs.iter().filter_map(|leg| leg.ended_at).max().filter(|_| is_ended),
        is_answered: is_ended.then_some(is_answered),
        failure_reason,
        record,
        position,
        entries,
        legs,
        recordings: post_call.recordings,
        deliveries: post_call.deliveries,
    })
}

/// The request and attempts from which a conversation's legs are read.
struct LegSource {
    request: RequestId,
    /// The attempts of a conversation that has not ended.
    rows: Vec<Attempt>,
}

/// Reads a conversation's rows: its attempts while it is live, and its CDRs afterwards.
async fn read_rows(
    app: &App,
    principal: &Granted<ReadCalls>,
    conversation: &ConversationId,
) -> Result<Option<(LegSource, PostCall)>, StoreError> {
    let (reader, account) = (app.store().reader(), principal.account());
    // Read attempts first, so that a conversation that ends meanwhile is found in its CDRs.
    let rows = attempts::for_live_conversation(reader, account, conversation).await?;
    let post_call = PostCall::read(app, principal, conversation).await?;
    let from_cdr = post_call.records.first().map(|record| record.request_id.clone());
    let request = from_cdr.or(rows.first().map(|row| row.queued.request_id.clone()));
    Ok(request.map(|request| (LegSource { request, rows }, post_call)))
}

/// Returns whether the conversation succeeded, and the reason if it did not.
fn outcome(legs: &[Leg], records: &[Cdr]) -> (bool, Option<LocalisedText>) {
    let first = records.first().filter(|first| first.role.is_some());
    let Some(bye_type) = first.and_then(|first| first.bye_type) else {
        // Click-to-call is judged by its callee, or by its caller if the callee was never dialled.
        let deciding_leg = legs.iter().find(|leg| leg.party == "callee").or(legs.first());
        let is_answered =
            deciding_leg.is_some_and(|leg| leg.party == "callee" && leg.answered_at.is_some());
        return (is_answered, deciding_leg.and_then(|leg| leg.failure_reason.clone()));
    };
    // A contact-centre call succeeds when it is bridged, whichever phones rang before.
    if callee_answered(bye_type) {
        return (true, None);
    }
    let customer = legs.iter().find(|leg| leg.role.as_deref() == Some("customer"));
    let failure_reason = customer.or(legs.first()).and_then(|leg| leg.failure_reason.clone());
    let unbridged = || {
        LocalisedText::new("通话在接通坐席前结束", "the call ended before an agent was connected")
    };
    (false, Some(failure_reason.unwrap_or_else(unbridged)))
}

/// Returns the calling and called numbers, with the customer's masked if `is_masked`.
pub(super) fn parties(
    request: &NewRequest,
    legs: &[Leg],
    is_masked: bool,
) -> (Option<String>, String) {
    let (from, to) = stored_parties(request, legs);
    match request.kind {
        _ if !is_masked => (from, to),
        RequestKind::Inbound => (from.as_deref().map(number_privacy::mask_stored), to),
        _ => (from, number_privacy::mask_stored(&to)),
    }
}

fn stored_parties(request: &NewRequest, legs: &[Leg]) -> (Option<String>, String) {
    if request.kind == RequestKind::Agent {
        return (request.from_number.clone(), request.to_raw.clone());
    }
    if request.kind == RequestKind::ClickToCall
        && let Ok(spec) = serde_json::from_value::<ClickToCallSpec>(request.spec.clone())
    {
        return (Some(spec.caller.number), spec.callee.number);
    }
    let only_leg = legs.first();
    let caller_id =
        only_leg.and_then(|leg| leg.caller_id.clone()).or_else(|| request.from_number.clone());
    (caller_id, only_leg.map_or_else(|| request.to_raw.clone(), |leg| leg.number.clone()))
}

/// Returns a conversation's state, which is that of its most advanced leg.
pub(super) fn furthest_state(legs: &[Leg]) -> &'static str {
    let order = ["answered", "ringing", "dialing", "ended"];
    let found = order.into_iter().find(|state| legs.iter().any(|leg| leg.state == *state));
    found.unwrap_or("queued")
}
