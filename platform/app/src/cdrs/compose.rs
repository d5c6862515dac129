//! Builds the public API's CDRs from rows, a page at a time, in a few queries regardless of the
//! page size.

use std::collections::{BTreeSet, HashMap};

use yunling_domain::conversation::ByeType;
use yunling_domain::records::cdr::{CdrEnding, CdrInput, CdrLegInput, CdrObject};
use yunling_domain::records::note::{AgentNote, CallNotes};
use yunling_domain::records::survey::Survey;
use yunling_domain::{AccountId, CallId, ConversationId, RequestId};
use yunling_store::cdrs::calls::Cdr;
use yunling_store::cdrs::inbound_calls::{self, InboundCall};
use yunling_store::cdrs::{CdrSource, calls};
use yunling_store::centre::dispositions;
use yunling_store::centre::surveys;
use yunling_store::conversations::recordings::{Recording, linked};
use yunling_store::conversations::{conversation_ends, conversation_starts};
use yunling_store::{RequestKind, StoreError, campaigns, requests};

use super::summary;
use crate::auth::{Granted, ReadCalls, Scope, Scopes};
use crate::compliance::number_privacy;
use crate::compliance::number_privacy::national;
use crate::{App, recordings};

/// The parts of a record that its reader may see.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Visibility {
    /// The full numbers of masked conversations.
    pub(crate) numbers: bool,
    /// Links to recordings.
    pub(crate) recordings: bool,
    /// The one-row summary, which bulk exports would only be slowed by.
    pub(crate) summary: bool,
}

impl Visibility {
    pub(crate) fn for_principal(principal: &Granted<ReadCalls>) -> Self {
        Self::for_scopes(principal.scopes())
    }

    pub(crate) fn for_scopes(scopes: &Scopes) -> Self {
        Self {
            numbers: scopes.includes(Scope::ReadNumbers),
            recordings: scopes.includes(Scope::ReadRecordings),
            summary: true,
        }
    }

    /// Callbacks include the recording link, but not masked numbers.
    pub(crate) const CALLBACK: Self = Self { numbers: false, recordings: true, summary: false };
}

/// The data that records need in addition to their rows.
#[derive(Default)]
pub(crate) struct CdrDetails {
    /// The legs of multi-leg conversations, ordered by `callSeq`.
    legs: HashMap<ConversationId, Vec<Cdr>>,
    /// `endedBy` and `hangupReason`.
    reasons: HashMap<String, (String, String)>,
    recordings: HashMap<ConversationId, Recording>,
    /// The caller's call of each masked conversation.
    caller_call_if_masked: HashMap<ConversationId, CallId>,
    user_data: HashMap<RequestId, String>,
    /// The user data of campaign calls whose list rows have their own.
    own_user_data: HashMap<CallId, String>,
    /// Already masked for the reader.
    notes: HashMap<ConversationId, CallNotes>,
    inbound: HashMap<ConversationId, InboundCall>,
    surveys: HashMap<ConversationId, Survey>,
    has_summaries: bool,
    /// The customers of calls that ended before they were dialled.
    undialled: HashMap<RequestId, String>,
}

/// Returns the record of each row's conversation, in order.
///
/// # Errors
/// The database cannot be read.
pub(crate) async fn compose(
    app: &App,
    account: &AccountId,
    visibility: Visibility,
    rows: &[Cdr],
) -> Result<Vec<CdrObject>, StoreError> {
    let details = load_details(app.store().reader(), account, visibility, rows).await?;
    Ok(build_records(app, account, rows, &details).collect())
}

/// The second half of [`compose`]: builds the records one by one, without reading the database.
pub(crate) fn build_records(
    app: &App,
    account: &AccountId,
    rows: &[Cdr],
    details: &CdrDetails,
) -> impl ExactSizeIterator<Item = CdrObject> {
    let config = app.config();
    let zone = config.account(account).map_or(app.settings().zone.0, |account| account.zone);
    let routing = config.routing_of(account);
    let compose = move |row: &Cdr| {
        let conversation = &row.conversation_id;
        let legs = details.legs.get(conversation).map_or(std::slice::from_ref(row), Vec::as_slice);
        let unmasked_call = details.caller_call_if_masked.get(conversation);
        let numbers: Vec<_> =
            legs.iter().map(|leg| displayed_numbers(leg, unmasked_call)).collect();
        let recording = details
            .recordings
            .get(conversation)
            .map(|recording| recordings::summarise(app, recording));
        let reasons = details.reasons.get(conversation.as_str());
        let ending = row.bye_type.map(|bye_type| CdrEnding {
            bye_type: bye_type.number(),
            by: reasons.map_or("", |(by, _)| by),
            hangup_reason: reasons.map_or("", |(_, reason)| reason),
        });
        let record = CdrObject::new(&CdrInput {
            account: account.as_str(),
            application: row.application.as_str(),
            conversation: conversation.as_str(),
            request: row.request_id.as_str(),
            kind: row.kind.as_str(),
            recording_url: recording.as_ref().and_then(|recording| recording.url.as_deref()),
            recording_duration_s: recording.as_ref().and_then(|recording| recording.duration_s),
            user_data: details
                .own_user_data
                .get(&legs[0].call_id)
                .or_else(|| details.user_data.get(&row.request_id))
                .map(String::as_str),
            ending,
            result: row
                .bye_type
                .map_or(row.result, |bye_type| u8::from(!callee_answered(bye_type))),
            reason: row.reason.filter(|_| row.bye_type.is_none()),
            input_key: row.input_key.as_deref(),
            legs: legs
                .iter()
                .zip(&numbers)
                .map(|(leg, (from, to))| {
                    let notes = details.notes.get(conversation);
                    leg_input(leg, from, to, notes.and_then(|notes| note_of(leg, legs, notes)))
                })
                .collect(),
            zone,
        });
        let inbound = details.inbound.get(conversation);
        let survey = details.surveys.get(conversation);
        let summary = details.has_summaries.then(|| {
            let show = if unmasked_call.is_some() { number_privacy::mask_stored } else { national };
            let undialled = details.undialled.get(&row.request_id).map(|number| show(number));
            Box::new(summary::summarise(
                &record,
                legs,
                inbound,
                survey,
                undialled.as_deref(),
                &routing,
            ))
        });
        CdrObject {
            outcome: legs.last().map(yunling_store::cdrs::outcome),
            inbound_outcome: inbound.map(|call| call.outcome),
            survey: survey.map(|survey| Box::new(survey.into())),
            summary,
            ..record
        }
    };
    rows.iter().map(compose)
}

/// Returns the caller's call of each of these conversations that is masked.
pub(super) async fn caller_calls_if_masked(
    reader: &impl CdrSource,
    account: &AccountId,
    conversations: &BTreeSet<ConversationId>,
) -> Result<HashMap<ConversationId, CallId>, StoreError> {
    let masked = conversation_starts::list_masked(reader, account, conversations).await?;
    Ok(masked.into_iter().map(|start| (start.conversation, start.caller_call)).collect())
}

/// Returns a leg's `from` and `to` for its reader.
pub(super) fn displayed_numbers(
    leg: &Cdr,
    caller_call_if_masked: Option<&CallId>,
) -> (String, String) {
    let from = match caller_call_if_masked.is_some() && leg.is_inbound() {
        true => number_privacy::mask_stored(&leg.from_number),
        false => national(&leg.from_number),
    };
    let to = match caller_call_if_masked.is_some_and(|caller| *caller != leg.call_id) {
        true => number_privacy::mask_stored(&leg.to_number),
        false => national(&leg.to_number),
    };
    (from, to)
}

/// Whether the callee answered, which decides a multi-leg conversation's result
/// (docs/spec/RESOLUTIONS.md, byeType).
pub(crate) const fn callee_answered(bye_type: ByeType) -> bool {
    match bye_type {
        ByeType::CallerNotAnswered | ByeType::CallerLeftEarly | ByeType::CalleeNotAnswered => false,
        ByeType::CallerHungUp | ByeType::CalleeHungUp | ByeType::TimeLimit => true,
    }
}

/// Returns the note that belongs on a leg. An agent's note is on the legs that they answered, or
/// else on their last.
pub(crate) fn note_of<'a>(leg: &Cdr, legs: &[Cdr], notes: &'a CallNotes) -> Option<&'a AgentNote> {
    let note = notes.get(leg.agent.as_ref()?)?;
    let mut own = legs.iter().filter(|other| other.agent == leg.agent);
    (leg.answered_at.is_some() || own.all(|own| own.answered_at.is_none() && own.leg <= leg.leg))
        .then_some(note)
}

/// Returns a leg's fields for a record. `from` and `to` are already masked for the reader.
pub(crate) fn leg_input<'a>(
    leg: &'a Cdr,
    from: &'a str,
    to: &'a str,
    note: Option<&'a AgentNote>,
) -> CdrLegInput<'a> {
    CdrLegInput {
        seq: leg.leg,
        call: leg.call_id.as_str(),
        from,
        to,
        started_at: leg.started_at,
        ring_at: leg.ring_at,
        answered_at: leg.answered_at,
        ended_at: leg.ended_at,
        cause: &leg.cause,
        hangup_reason: leg.hangup_reason.as_deref().unwrap_or_default(),
        sip_code: leg.sip_code,
        announcement: leg.announcement,
        agent: leg.agent.as_deref(),
        queue: leg.queue.as_deref(),
        no_media: leg.no_media,
        mos: leg.mos,
        charge: leg.charge,
        disposition: note.map(|note| note.disposition.as_str()).filter(|text| !text.is_empty()),
        note: note.map(|note| note.text.as_str()).filter(|text| !text.is_empty()),
    }
}

/// The first half of [`compose`]: loads the details of the rows.
pub(crate) async fn load_details(
    reader: &impl CdrSource,
    account: &AccountId,
    visibility: Visibility,
    rows: &[Cdr],
) -> Result<CdrDetails, StoreError> {
    let request_ids: BTreeSet<&RequestId> = rows.iter().map(|row| &row.request_id).collect();
    let request_ids: Vec<RequestId> = request_ids.into_iter().cloned().collect();
    let campaigns = rows.iter().filter(|row| row.kind == RequestKind::Campaign);
    let campaigns: Vec<&CallId> = campaigns.map(|row| &row.call_id).collect();
    let mut details = CdrDetails {
        user_data: requests::user_data(reader, account, &request_ids).await?.into_iter().collect(),
        own_user_data: campaigns::user_data(reader, account, &campaigns).await?,
        has_summaries: visibility.summary,
        ..CdrDetails::default()
    };
    let multi_leg: BTreeSet<ConversationId> = rows
        .iter()
        .filter(|row| row.bye_type.is_some())
        .map(|row| row.conversation_id.clone())
        .collect();
    if multi_leg.is_empty() {
        return Ok(details);
    }
    let ids: Vec<ConversationId> = multi_leg.iter().cloned().collect();
    // Without a filter on legs, each row is its conversation's first leg and need not be read again.
    let has_first_legs = rows.iter().all(|row| row.leg == 0);
    details.legs.reserve(ids.len());
    for row in rows.iter().filter(|row| has_first_legs && row.bye_type.is_some()) {
        let mut legs = Vec::with_capacity(2);
        legs.push(row.clone());
        details.legs.insert(row.conversation_id.clone(), legs);
    }
    for leg in calls::for_conversations(reader, account, &ids, has_first_legs.into()).await? {
        details.legs.entry(leg.conversation_id.clone()).or_default().push(leg);
    }
    // A search by agent finds a campaign call at a later leg, but its user data belongs to leg 0.
    let first_legs = details.legs.values().filter_map(|legs| legs.first());
    let first_legs: Vec<&CallId> = first_legs
        .filter(|leg| leg.kind == RequestKind::Campaign)
        .map(|leg| &leg.call_id)
        .collect();
    details.own_user_data.extend(campaigns::user_data(reader, account, &first_legs).await?);
    // In the order of `ids`, because the database sorts the keys.
    let with_agents = ids
        .iter()
        .filter(|id| details.legs.get(*id).into_iter().flatten().any(|leg| leg.agent.is_some()));
    let with_agents: Vec<&ConversationId> = with_agents.collect();
    details.notes = dispositions::for_conversations(reader, account, &with_agents).await?;
    let inbound = rows.iter().filter(|row| row.kind == RequestKind::Inbound);
    let inbound: Vec<&ConversationId> = inbound.map(|row| &row.conversation_id).collect();
    details.inbound = inbound_calls::for_conversations(reader, account, &inbound).await?;
    let in_centre = rows.iter().filter(|row| row.role.is_some());
    let in_centre: Vec<&ConversationId> = in_centre.map(|row| &row.conversation_id).collect();
    details.surveys = surveys::for_conversations(reader, account, &in_centre).await?;
    if visibility.summary {
        let undialled = details.legs.values().filter(|legs| !legs.iter().any(summary::is_customer));
        let undialled: Vec<RequestId> = undialled.map(|legs| legs[0].request_id.clone()).collect();
        for request in requests::get_many(reader, account, &undialled).await? {
            details.undialled.insert(request.accepted.id, request.accepted.to_raw);
        }
    }
    let reasons = conversation_ends::reasons(reader, account, &ids).await?;
    details.reasons = reasons.into_iter().map(|(id, by, reason)| (id, (by, reason))).collect();
    if visibility.recordings {
        let recordings =
            yunling_store::conversations::recordings::for_conversations(reader, account, &ids)
                .await?;
        let mut grouped: HashMap<ConversationId, Vec<Recording>> = HashMap::new();
        for recording in recordings {
            grouped.entry(recording.initial.conversation.clone()).or_default().push(recording);
        }
        details.recordings =
            grouped.into_iter().filter_map(|(id, all)| Some((id, linked(all)?))).collect();
    }
    if !visibility.numbers {
        details.caller_call_if_masked = caller_calls_if_masked(reader, account, &multi_leg).await?;
        for (conversation, notes) in &mut details.notes {
            if details.caller_call_if_masked.contains_key(conversation) {
                notes.values_mut().for_each(AgentNote::mask);
            }
        }
    }
    Ok(details)
}
