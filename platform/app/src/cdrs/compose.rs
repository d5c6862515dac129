//! From rows to the published call detail record: a page's worth at a time, in a few reads whatever
//! its length.

use crate::App;
use crate::auth::{Granted, ReadCalls, Scope, Scopes};
use crate::compliance::number_privacy;
use crate::compliance::number_privacy::national;
use crate::recordings;
use std::collections::{BTreeSet, HashMap};
use yunling_domain::cdr::{CdrEnding, CdrFacts, CdrLegFacts, CdrObject};
use yunling_domain::conversation::ByeType;
use yunling_domain::{AccountId, CallId, ConversationId, RequestId};
use yunling_store::calls::{self, Cdr};
use yunling_store::centre::dispositions::{self, Dispositions};
use yunling_store::recordings::Recording;
use yunling_store::{RequestKind, StoreError, campaigns, clicks, requests, talks};

/// How much of a record its reader may see.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Visibility {
    /// Numbers of masked conversations whole.
    pub(crate) numbers: bool,
    /// Links to recordings.
    pub(crate) recordings: bool,
}

impl Visibility {
    /// Of whoever reads.
    pub(crate) fn of(caller: &Granted<ReadCalls>) -> Self {
        Self::of_scopes(caller.scopes())
    }

    /// Of whoever has these scopes.
    pub(crate) fn of_scopes(scopes: &Scopes) -> Self {
        Self {
            numbers: scopes.include(Scope::ReadNumbers),
            recordings: scopes.include(Scope::ReadRecordings),
        }
    }

    /// Of what callbacks show: the link, and masked numbers masked.
    pub(crate) const CALLBACK: Self = Self { numbers: false, recordings: true };
}

/// What the records need besides the legs that stand for them.
#[derive(Default)]
pub(crate) struct Around {
    /// Of clicks, by `callSeq`.
    legs: HashMap<ConversationId, Vec<Cdr>>,
    /// `endedBy` and `hangupReason`.
    reasons: HashMap<String, (String, String)>,
    recordings: HashMap<ConversationId, Recording>,
    /// The caller's call of each masked conversation.
    masked: HashMap<ConversationId, CallId>,
    user_data: HashMap<RequestId, String>,
    /// Of calls of campaigns whose rows have their own.
    own_user_data: HashMap<CallId, String>,
    dispositions: HashMap<ConversationId, Dispositions>,
}

/// The records of the conversations for which `rows` stand, in their order.
///
/// # Errors
/// Those of a read.
pub(crate) async fn compose(
    app: &App,
    account: &AccountId,
    sight: Visibility,
    rows: &[Cdr],
) -> Result<Vec<CdrObject>, StoreError> {
    Ok(records(app, account, rows, &look_around(app, account, sight, rows).await?))
}

/// The second half of [`compose`], which reads nothing.
pub(crate) fn records(
    app: &App,
    account: &AccountId,
    rows: &[Cdr],
    around: &Around,
) -> Vec<CdrObject> {
    let directory = app.directory();
    let zone = directory.account(account).map_or(app.settings().zone.0, |account| account.zone);
    let compose = |row: &Cdr| {
        let conversation = &row.conversation_id;
        let legs = around.legs.get(conversation).map_or(std::slice::from_ref(row), Vec::as_slice);
        let caller_only = around.masked.get(conversation);
        let numbers: Vec<(String, String)> = legs
            .iter()
            .map(|leg| {
                let is_hidden = caller_only.is_some_and(|caller| *caller != leg.call_id);
                let to = match is_hidden {
                    true => number_privacy::hidden(&leg.to_number),
                    false => national(&leg.to_number),
                };
                let from = match caller_only.is_some() && leg.is_inbound() {
                    true => number_privacy::hidden(&leg.from_number),
                    false => national(&leg.from_number),
                };
                (from, to)
            })
            .collect();
        let recording = around.recordings.get(conversation).map(|one| recordings::facts(app, one));
        let reasons = around.reasons.get(conversation.as_str());
        let ending = row.bye_type.map(|bye_type| CdrEnding {
            bye_type: bye_type.number(),
            by: reasons.map_or("", |(by, _)| by),
            hangup_reason: reasons.map_or("", |(_, reason)| reason),
        });
        let record = CdrObject::new(&CdrFacts {
            account: account.as_str(),
            application: row.application.as_str(),
            conversation: conversation.as_str(),
            request: row.request_id.as_str(),
            kind: row.kind.as_str(),
            recording_url: recording.as_ref().and_then(|recording| recording.url.as_deref()),
            recording_duration_s: recording.as_ref().and_then(|recording| recording.duration_s),
            user_data: around
                .own_user_data
                .get(&legs[0].call_id)
                .or_else(|| around.user_data.get(&row.request_id))
                .map(String::as_str),
            ending,
            result: row.bye_type.map_or(row.result, |bye_type| u8::from(!answered(bye_type))),
            reason: row.reason.filter(|_| row.bye_type.is_none()),
            input_key: row.input_key.as_deref(),
            legs: legs
                .iter()
                .zip(&numbers)
                .map(|(leg, (from, to))| {
                    leg_facts(leg, from, to, around.dispositions.get(conversation))
                })
                .collect(),
            zone,
        });
        CdrObject { outcome: legs.last().map(yunling_store::cdrs::outcome), ..record }
    };
    rows.iter().map(compose).collect()
}

/// The callee's answer is what a click-to-call conversation is about (RESOLUTIONS, byeType).
pub(crate) const fn answered(bye_type: ByeType) -> bool {
    match bye_type {
        ByeType::CallerNotAnswered | ByeType::CallerLeftEarly | ByeType::CalleeNotAnswered => false,
        ByeType::CallerHungUp | ByeType::CalleeHungUp | ByeType::TimeLimit => true,
    }
}

/// What a record tells of a leg, with its numbers as the reader may see them.
pub(crate) fn leg_facts<'a>(
    leg: &'a Cdr,
    from: &'a str,
    to: &'a str,
    dispositions: Option<&'a Dispositions>,
) -> CdrLegFacts<'a> {
    let answered_by = leg.agent.as_ref().filter(|_| leg.answered_at.is_some());
    CdrLegFacts {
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
        agent: leg.agent.as_deref(),
        queue: leg.queue.as_deref(),
        no_media: leg.no_media,
        mos: leg.mos,
        disposition: answered_by.and_then(|agent| dispositions?.get(agent)).map(String::as_str),
    }
}

/// The first half of [`compose`].
pub(crate) async fn look_around(
    app: &App,
    account: &AccountId,
    sight: Visibility,
    rows: &[Cdr],
) -> Result<Around, StoreError> {
    let reader = app.store().reader();
    let asked: BTreeSet<RequestId> = rows.iter().map(|row| row.request_id.clone()).collect();
    let asked: Vec<RequestId> = asked.into_iter().collect();
    let campaigns = rows.iter().filter(|row| row.kind == RequestKind::Campaign);
    let campaigns: Vec<&CallId> = campaigns.map(|row| &row.call_id).collect();
    let mut around = Around {
        user_data: requests::user_data(reader, account, &asked).await?.into_iter().collect(),
        own_user_data: campaigns::user_data(reader, account, &campaigns).await?,
        ..Around::default()
    };
    let talked: BTreeSet<ConversationId> = rows
        .iter()
        .filter(|row| row.bye_type.is_some())
        .map(|row| row.conversation_id.clone())
        .collect();
    if talked.is_empty() {
        return Ok(around);
    }
    let ids: Vec<ConversationId> = talked.iter().cloned().collect();
    // Without a filter on legs, each row is its conversation's first leg and need not be read again.
    let has_firsts = rows.iter().all(|row| row.leg == 0);
    for row in rows.iter().filter(|row| has_firsts && row.bye_type.is_some()) {
        around.legs.insert(row.conversation_id.clone(), vec![row.clone()]);
    }
    for leg in calls::of_conversations(reader, account, &ids, has_firsts.into()).await? {
        around.legs.entry(leg.conversation_id.clone()).or_default().push(leg);
    }
    // A search by agent finds a campaign call at a later leg, but its user data belongs to leg 0.
    let firsts = around.legs.values().filter_map(|legs| legs.first());
    let firsts: Vec<&CallId> =
        firsts.filter(|leg| leg.kind == RequestKind::Campaign).map(|leg| &leg.call_id).collect();
    around.own_user_data.extend(campaigns::user_data(reader, account, &firsts).await?);
    let with_agents =
        around.legs.iter().filter(|(_, legs)| legs.iter().any(|leg| leg.agent.is_some()));
    let with_agents: Vec<&ConversationId> = with_agents.map(|(id, _)| id).collect();
    around.dispositions = dispositions::of_conversations(reader, account, &with_agents).await?;
    let reasons = talks::reasons(reader, account, &ids).await?;
    around.reasons = reasons.into_iter().map(|(id, by, reason)| (id, (by, reason))).collect();
    if sight.recordings {
        let found = yunling_store::recordings::of_conversations(reader, account, &ids).await?;
        // Reversed, so that the first recording of each conversation stays in the map.
        around.recordings =
            found.into_iter().rev().map(|one| (one.begun.conversation.clone(), one)).collect();
    }
    if !sight.numbers {
        let masked = clicks::masked(reader, account, &talked).await?;
        around.masked =
            masked.into_iter().map(|click| (click.conversation, click.caller_call)).collect();
    }
    Ok(around)
}
