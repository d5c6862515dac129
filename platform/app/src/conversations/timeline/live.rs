//! Lists an account's live conversations on all nodes.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use yunling_domain::centre::Routing;
use yunling_domain::{ApplicationId, ConversationId, Micros, RequestId};
use yunling_store::RequestKind;
use yunling_store::attempts::{self, Attempt};
use yunling_store::centre::visits;
use yunling_store::requests::{self, Request};

use super::get::{furthest_state, parties};
use super::leg::Leg;
use super::position::CallPosition;
use crate::auth::{Granted, ReadCalls};
use crate::compliance::number_privacy;
use crate::{App, AppError};

#[derive(Debug, Clone, PartialEq)]
pub struct LiveConversation {
    pub conversation: ConversationId,
    pub kind: RequestKind,
    pub application: ApplicationId,
    /// As [`super::Timeline::from`].
    pub from: Option<String>,
    /// As [`super::Timeline::to`], or masked.
    pub to: String,
    /// As [`super::Timeline::state`].
    pub state: &'static str,
    /// The time when the request was accepted.
    pub started_at: Micros,
    /// The node that runs the conversation.
    pub node: Option<String>,
    /// Set for a contact-centre call.
    pub position: Option<CallPosition>,
}

/// Returns up to `limit` of the account's claimed, unfinished conversations, newest first.
///
/// # Errors
/// The database read fails.
pub async fn list_live(
    app: &App,
    principal: &Granted<ReadCalls>,
    limit: u32,
) -> Result<Vec<LiveConversation>, AppError> {
    let (reader, account) = (app.store().reader(), principal.account());
    let rows = attempts::list_active(reader, account, u64::from(limit)).await?;
    let request_ids: BTreeSet<RequestId> =
        rows.iter().map(|row| row.queued.request_id.clone()).collect();
    let request_ids: Vec<RequestId> = request_ids.into_iter().collect();
    let found = requests::get_many(reader, account, &request_ids).await?;
    let requests: HashMap<_, _> =
        found.into_iter().map(|request| (request.accepted.id.clone(), request)).collect();
    let conversations: BTreeSet<ConversationId> =
        rows.iter().map(|row| row.queued.conversation_id.clone()).collect();
    let masked = number_privacy::masked_conversations(app, principal, conversations).await?;
    let masked: BTreeSet<ConversationId> =
        masked.into_iter().map(|start| start.conversation).collect();
    let mut by_conversation: BTreeMap<ConversationId, Vec<Attempt>> = BTreeMap::new();
    // Put the first leg first.
    for row in rows.into_iter().rev() {
        by_conversation.entry(row.queued.conversation_id.clone()).or_default().push(row);
    }
    let in_centre = by_conversation.iter().filter(|(_, rows)| rows[0].queued.info.is_some());
    let in_centre: Vec<&ConversationId> = in_centre.map(|(id, _)| id).collect();
    let waiting = visits::waiting(reader, account, &in_centre).await?;
    let names = app.config().routing_of(account);
    let mut live: Vec<LiveConversation> = by_conversation
        .into_iter()
        .filter_map(|(conversation, rows)| {
            let request = requests.get(&rows.first()?.queued.request_id)?;
            let is_masked = masked.contains(&conversation);
            let is_waiting = waiting.contains(&conversation);
            Some(summary(conversation, request, &rows, is_masked, is_waiting, &names))
        })
        .collect();
    live.sort_by(|a, b| (b.started_at, &b.conversation).cmp(&(a.started_at, &a.conversation)));
    live.truncate(usize::try_from(limit).unwrap_or(usize::MAX));
    Ok(live)
}

fn summary(
    conversation: ConversationId,
    request: &Request,
    rows: &[Attempt],
    is_masked: bool,
    is_waiting: bool,
    names: &Routing,
) -> LiveConversation {
    let request = &request.accepted;
    let legs: Vec<Leg> =
        rows.iter().zip(0..).map(|(row, seq)| Leg::from_attempt(request.kind, seq, row)).collect();
    let (from, to) = parties(request, &legs, is_masked);
    LiveConversation {
        conversation,
        kind: request.kind,
        application: request.application.clone(),
        from,
        to,
        state: furthest_state(&legs),
        started_at: rows
            .iter()
            .map(|row| row.queued.created_at)
            .min()
            .unwrap_or(request.created_at),
        node: rows.iter().find_map(|row| row.node.clone()),
        position: CallPosition::new(&legs, is_waiting, names),
    }
}
