//! Finds the ended calls of one agent or one customer. Each query reads a bounded part of an index.

use sea_orm::ConnectionTrait;
use yunling_domain::{AccountId, ConversationId, Micros};

use super::reports::{HANDLED_LEG, MISSED_LEG};
use crate::cdrs::number::{Side, tail, tail_sql};
use crate::db::backend;
use crate::db::backend::values;
use crate::{Cursor, Page, PageRequest, StoreError};

/// The legs that one page of an agent's calls examines.
const MAX_AGENT_LEGS: usize = 500;
/// The legs from a customer's number, and those to it, that are examined.
const MAX_CUSTOMER_LEGS: usize = 100;

const MISSED: i32 = 1;
const TOOK_PART: i32 = 2;

/// A conversation in an agent's history.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OwnCall {
    pub conversation: ConversationId,
    pub is_missed: bool,
}

/// Ranks the agent's leg `c`. It is 0 for supervision, and for a call that a colleague took first.
/// Unlike in reports, a call is also missed if the caller gave up while it rang.
pub(super) fn leg_rank() -> String {
    format!(
        "CASE WHEN c.role = 'supervisor' THEN 0 WHEN c.leg = 0 OR {HANDLED_LEG} THEN {TOOK_PART} \
         WHEN c.bye_type < 3 OR {MISSED_LEG} THEN {MISSED} \
         WHEN c.answered_at IS NOT NULL THEN {TOOK_PART} ELSE 0 END"
    )
}

/// Returns an agent's calls, newest first. A short page need not be the last.
pub async fn of_agent(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    agent: &str,
    only_missed: bool,
    page: &PageRequest,
) -> Result<Page<OwnCall>, StoreError> {
    // An agent may be rung several times for one call. Only their best leg keeps its rank.
    let rank = leg_rank();
    let sql = format!(
        "SELECT own.started_at, own.call_id, own.conversation_id, \
         (SELECT CASE WHEN c.leg = own.leg THEN {rank} ELSE 0 END FROM \"call\" AS c \
          WHERE c.conversation_id = own.conversation_id AND c.agent || '' = own.agent \
          ORDER BY {rank} DESC, c.leg DESC LIMIT 1) \
         FROM \"call\" AS own WHERE own.account = ? AND own.agent = ? \
         AND (own.started_at, own.call_id) < (?, ?) \
         ORDER BY own.started_at DESC, own.call_id DESC LIMIT {MAX_AGENT_LEGS}"
    );
    let (at, id) =
        page.after.as_ref().map_or((i64::MAX, ""), |after| (after.at.0, after.id.as_str()));
    let legs: Vec<(i64, String, String, i32)> =
        backend::query(connection, &sql, values![account.as_str(), agent, at, id]).await?;
    let has_more = legs.len() == MAX_AGENT_LEGS;
    let (mut calls, mut position) = (Vec::new(), None);
    for (at, id, conversation, rank) in legs {
        if rank == MISSED || rank == TOOK_PART && !only_missed {
            if calls.len() as u64 == page.page_size() {
                return Ok(Page { rows: calls, next: position });
            }
            let conversation = ConversationId::new(conversation);
            calls.push(OwnCall { conversation, is_missed: rank == MISSED });
        }
        position = Some(Cursor { at: Micros(at), id });
    }
    Ok(Page { rows: calls, next: position.filter(|_| has_more) })
}

/// Returns a conversation's entry in an agent's history, if it has one.
pub async fn own_call(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    agent: &str,
    conversation: &ConversationId,
) -> Result<Option<OwnCall>, StoreError> {
    let sql = format!(
        "SELECT {} FROM \"call\" AS c \
         WHERE c.conversation_id = ? AND c.account || '' = ? AND c.agent || '' = ?",
        leg_rank()
    );
    let values = values![conversation.as_str(), account.as_str(), agent];
    let ranks: Vec<i32> = backend::query(connection, &sql, values).await?;
    let best = ranks.into_iter().max().filter(|rank| *rank >= MISSED);
    Ok(best.map(|rank| OwnCall { conversation: conversation.clone(), is_missed: rank == MISSED }))
}

/// Returns the latest conversations whose customer had this stored number, newest first.
/// Notifications and verification codes are left out.
pub async fn of_customer(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    number: &str,
) -> Result<Vec<ConversationId>, StoreError> {
    let mut calls: Vec<(i64, String)> = Vec::new();
    for (side, is_customer) in [
        (Side::From, "kind = 'inbound' AND leg = 0"),
        (Side::To, "kind <> 'inbound' AND role = 'customer' OR kind = 'click' AND leg = 1"),
    ] {
        // Without `|| ''`, SQLite may put the number into the tail's expression and miss its index.
        let (column, indexed) = (side.column(), tail_sql(side.column()));
        let sql = format!(
            "SELECT started_at, conversation_id FROM (SELECT started_at, conversation_id, kind, \
             role, leg FROM \"call\" WHERE account = ? AND {indexed} = ? AND {column} || '' = ? \
             ORDER BY started_at DESC, call_id DESC LIMIT {MAX_CUSTOMER_LEGS}) AS latest \
             WHERE {is_customer}"
        );
        let values = values![account.as_str(), tail(number), number];
        calls.append(&mut backend::query(connection, &sql, values).await?);
    }
    calls.sort_unstable();
    Ok(calls.into_iter().rev().map(|(_, id)| ConversationId::new(id)).collect())
}
