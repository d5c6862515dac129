//! The whole timeline of a conversation, waiting, live or over.

use super::aftermath::Aftermath;
use super::entry::Entry;
use super::find::{find, unknown};
use super::leg::Leg;
use super::story::read as read_story;
use crate::auth::{Granted, ReadCalls};
use crate::cdrs::compose::answered;
use crate::compliance::number_privacy;
use crate::requests::click_spec::ClickSpec;
use crate::{App, AppError};
use yunling_domain::words::Words;
use yunling_domain::{ApplicationId, ConversationId, Micros, RequestId};
use yunling_store::attempts::{self, Attempt};
use yunling_store::calls::Cdr;
use yunling_store::deliveries::Delivery;
use yunling_store::deliveries::platform_side::DeliveryAttempt;
use yunling_store::recordings::Recording;
use yunling_store::requests::{self, NewRequest};
use yunling_store::{RequestKind, StoreError};

/// A conversation's timeline.
#[derive(Debug, Clone)]
pub struct Timeline {
    /// The conversation.
    pub conversation: ConversationId,
    /// The request that caused it.
    pub request: RequestId,
    /// The application it is made for.
    pub application: ApplicationId,
    /// What was asked for.
    pub kind: RequestKind,
    /// `queued`, `dialing`, `ringing`, `answered` or `ended`.
    pub state: &'static str,
    /// Who is connected: of a click its caller, else the line number shown.
    pub from: Option<String>,
    /// Whom it is about: of a click its callee.
    pub to: String,
    /// The request's own text.
    pub user_data: Option<String>,
    /// When the request was accepted.
    pub started_at: Micros,
    /// When its last leg ended.
    pub ended_at: Option<Micros>,
    /// Once it is over: whether whom it is about answered.
    pub is_answered: Option<bool>,
    /// Why not.
    pub why: Option<Words>,
    /// What happened, in order.
    pub entries: Vec<Entry>,
    /// Its legs by their places.
    pub legs: Vec<Leg>,
    /// What was recorded of it.
    pub recordings: Vec<Recording>,
    /// Its callbacks in the order in which they were caused, each with every try.
    pub deliveries: Vec<(Delivery, Vec<DeliveryAttempt>)>,
}

/// The timeline of the conversation that an identifier means: its own, a call's or its request's.
///
/// # Errors
/// `NOT_FOUND`, for another account's too; `MANY_CONVERSATIONS` for a batch or a campaign.
pub async fn get(app: &App, caller: &Granted<ReadCalls>, id: &str) -> Result<Timeline, AppError> {
    let (reader, account) = (app.store().reader(), caller.account());
    let conversation = find(app, caller, id).await?;
    let mut story = read_story(app, account, &conversation).await?.ok_or_else(|| unknown(id))?;
    let (about, aftermath) = look(app, caller, &conversation).await?.ok_or_else(|| unknown(id))?;
    let request = requests::get(reader, account, &about.request).await?;
    // It is stored before its calls, and deleted behind them.
    let request = request.ok_or_else(|| unknown(id))?.accepted;
    let kind = request.kind;

    let mut legs: Vec<Leg> = match aftermath.records.is_empty() {
        true => {
            about.rows.iter().zip(0..).map(|(row, seq)| Leg::of_attempt(kind, seq, row)).collect()
        }
        false => aftermath.records.iter().map(Leg::of_record).collect(),
    };
    let masked =
        number_privacy::of_conversations(app, caller, [conversation.clone()].into()).await?;
    let (from, to) = parties(&request, &legs, !masked.is_empty());
    if let Some(click) = masked.first() {
        legs.iter_mut().for_each(|leg| leg.mask(kind, click));
        number_privacy::of_events(&mut story.events);
    }
    let is_over = !aftermath.records.is_empty();
    let (is_answered, why) = outcome(&legs, &aftermath.records);
    let mut entries: Vec<Entry> =
        story.events.iter().map(|event| Entry::of_event(kind, event)).collect();
    entries.extend(aftermath.entries());
    entries.sort_by_key(|entry| (entry.at, entry.seq));
    Ok(Timeline {
        conversation,
        request: request.id,
        application: request.application,
        kind,
        state: if is_over { "ended" } else { furthest(&legs) },
        from,
        to,
        user_data: request.userdata,
        started_at: story.events.first().map_or(request.created_at, |event| event.at),
        ended_at: legs.iter().filter_map(|leg| leg.ended_at).max().filter(|_| is_over),
        is_answered: is_over.then_some(is_answered),
        why,
        entries,
        legs,
        recordings: aftermath.recordings,
        deliveries: aftermath.deliveries,
    })
}

/// Where a conversation's legs are found.
struct About {
    request: RequestId,
    /// While it is not over.
    rows: Vec<Attempt>,
}

/// The rows of a conversation: its attempts while it is not over, and then its records.
async fn look(
    app: &App,
    caller: &Granted<ReadCalls>,
    conversation: &ConversationId,
) -> Result<Option<(About, Aftermath)>, StoreError> {
    let (reader, account) = (app.store().reader(), caller.account());
    // Attempts first: one that ends meanwhile has its records then.
    let rows = attempts::of_live_conversation(reader, account, conversation).await?;
    let aftermath = Aftermath::read(app, caller, conversation).await?;
    let of_record = aftermath.records.first().map(|record| record.request_id.clone());
    let request = of_record.or(rows.first().map(|row| row.queued.request_id.clone()));
    Ok(request.map(|request| (About { request, rows }, aftermath)))
}

/// Whether the conversation succeeded, and if not, why.
fn outcome(legs: &[Leg], records: &[Cdr]) -> (bool, Option<Words>) {
    let first = records.first().filter(|first| first.role.is_some());
    let Some(bye_type) = first.and_then(|first| first.bye_type) else {
        // A click is about its callee; where nobody got so far, about its caller.
        let subject = legs.iter().find(|leg| leg.party == "callee").or(legs.first());
        let is_answered =
            subject.is_some_and(|leg| leg.party == "callee" && leg.answered_at.is_some());
        return (is_answered, subject.and_then(|leg| leg.why.clone()));
    };
    // A contact-centre call succeeds when it is bridged, whichever phones rang before.
    if answered(bye_type) {
        return (true, None);
    }
    let customer = legs.iter().find(|leg| leg.role.as_deref() == Some("customer"));
    let why = customer.or(legs.first()).and_then(|leg| leg.why.clone());
    let unbridged =
        || Words::new("通话在接通坐席前结束", "the call ended before an agent was connected");
    (false, Some(why.unwrap_or_else(unbridged)))
}

/// Who calls whom, with the customer's number hidden if `is_masked`.
pub(super) fn parties(
    request: &NewRequest,
    legs: &[Leg],
    is_masked: bool,
) -> (Option<String>, String) {
    let (from, to) = stored_parties(request, legs);
    match request.kind {
        _ if !is_masked => (from, to),
        RequestKind::Inbound => (from.as_deref().map(number_privacy::hidden), to),
        _ => (from, number_privacy::hidden(&to)),
    }
}

fn stored_parties(request: &NewRequest, legs: &[Leg]) -> (Option<String>, String) {
    if request.kind == RequestKind::Agent {
        return (request.from_number.clone(), request.to_raw.clone());
    }
    if request.kind == RequestKind::Click
        && let Ok(spec) = serde_json::from_value::<ClickSpec>(request.spec.clone())
    {
        return (Some(spec.caller.number), spec.callee.number);
    }
    let only = legs.first();
    let line = only.and_then(|leg| leg.line.clone()).or_else(|| request.from_number.clone());
    (line, only.map_or_else(|| request.to_raw.clone(), |leg| leg.number.clone()))
}

/// How far a conversation is whose legs are so far.
pub(super) fn furthest(legs: &[Leg]) -> &'static str {
    let order = ["answered", "ringing", "dialing", "ended"];
    let found = order.into_iter().find(|state| legs.iter().any(|leg| leg.state == *state));
    found.unwrap_or("queued")
}
