//! The conversations of an account that are under way, on whichever node.

use super::get::{furthest, parties};
use super::leg::Leg;
use crate::auth::{Granted, ReadCalls};
use crate::compliance::number_privacy;
use crate::{App, AppError};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use yunling_domain::{ApplicationId, ConversationId, Micros, RequestId};
use yunling_store::RequestKind;
use yunling_store::attempts::{self, Attempt};
use yunling_store::requests::{self, Request};

/// A conversation that is under way.
#[derive(Debug, Clone, PartialEq)]
pub struct LiveConversation {
    /// Which.
    pub conversation: ConversationId,
    /// What was asked for.
    pub kind: RequestKind,
    /// The application it is made for.
    pub application: ApplicationId,
    /// As [`super::Timeline::from`].
    pub from: Option<String>,
    /// As [`super::Timeline::to`], or masked.
    pub to: String,
    /// As [`super::Timeline::state`].
    pub state: &'static str,
    /// When its request was accepted.
    pub started_at: Micros,
    /// The node that carries it.
    pub node: Option<String>,
}

/// The account's conversations that a node has taken and that are not over, newest first, at most
/// `limit`.
///
/// # Errors
/// Those of a read.
pub async fn live(
    app: &App,
    caller: &Granted<ReadCalls>,
    limit: u32,
) -> Result<Vec<LiveConversation>, AppError> {
    let (reader, account) = (app.store().reader(), caller.account());
    let rows = attempts::held(reader, account, u64::from(limit)).await?;
    let asked: BTreeSet<RequestId> = rows.iter().map(|row| row.queued.request_id.clone()).collect();
    let asked: Vec<RequestId> = asked.into_iter().collect();
    let found = requests::these(reader, account, &asked).await?;
    let requests: HashMap<_, _> =
        found.into_iter().map(|request| (request.accepted.id.clone(), request)).collect();
    let conversations: BTreeSet<ConversationId> =
        rows.iter().map(|row| row.queued.conversation_id.clone()).collect();
    let masked = number_privacy::of_conversations(app, caller, conversations).await?;
    let masked: BTreeSet<ConversationId> =
        masked.into_iter().map(|click| click.conversation).collect();
    let mut of_each: BTreeMap<ConversationId, Vec<Attempt>> = BTreeMap::new();
    // The first leg first.
    for row in rows.into_iter().rev() {
        of_each.entry(row.queued.conversation_id.clone()).or_default().push(row);
    }
    let mut live: Vec<LiveConversation> = of_each
        .into_iter()
        .filter_map(|(conversation, rows)| {
            let request = requests.get(&rows.first()?.queued.request_id)?;
            let is_masked = masked.contains(&conversation);
            Some(summary(conversation, request, &rows, is_masked))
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
) -> LiveConversation {
    let request = &request.accepted;
    let legs: Vec<Leg> =
        rows.iter().zip(0..).map(|(row, seq)| Leg::of_attempt(request.kind, seq, row)).collect();
    let (from, to) = parties(request, &legs, is_masked);
    LiveConversation {
        conversation,
        kind: request.kind,
        application: request.application.clone(),
        from,
        to,
        state: furthest(&legs),
        started_at: rows
            .iter()
            .map(|row| row.queued.created_at)
            .min()
            .unwrap_or(request.created_at),
        node: rows.iter().find_map(|row| row.node.clone()),
    }
}
