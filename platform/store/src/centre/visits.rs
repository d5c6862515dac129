//! Queue visits, the unit of queue reports.

use sea_orm::ConnectionTrait;
use yunling_domain::centre::acd::Exit;
use yunling_domain::conversation::centre::{Share, Visit};
use yunling_domain::{AccountId, ConversationId, Micros};

use crate::StoreError;
use crate::db::backend;
use crate::db::backend::values;

/// `handled` is 0 for an agent who was never connected to the customer.
const INSERT_SHARE: &str = "INSERT INTO visit_share (account, conversation_id, visit, agent, \
    entered_at, handled, talk_ms, hold_ms, wrap_up_ms)";
const ON_SHARE_CONFLICT: &str = "ON CONFLICT (conversation_id, visit, agent) DO UPDATE SET";

/// Inserts or updates a visit and its agents' shares.
pub async fn put(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
    visit: &Visit,
) -> Result<(), StoreError> {
    let sql = "INSERT INTO queue_visit (account, conversation_id, number, queue, entered_at, \
               outcome, wait_ms, within_s, agent, talk_ms, hold_ms, wrap_up_ms) \
               VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, 0) ON CONFLICT (conversation_id, number) \
               DO UPDATE SET outcome = excluded.outcome, wait_ms = excluded.wait_ms, \
               agent = excluded.agent, talk_ms = excluded.talk_ms, hold_ms = excluded.hold_ms";
    let values = values![
        account.as_str(),
        conversation.as_str(),
        i32::from(visit.number),
        &*visit.queue,
        visit.entered_at.0,
        visit.exit.map(Exit::name),
        visit.wait_ms,
        i64::from(visit.within_s),
        visit.agent.as_deref(),
        visit.talk_ms,
        visit.hold_ms
    ];
    backend::execute(tx, sql, values).await?;
    // The agent who answered counts from the start, also if the node crashes during the call.
    let answerer = visit.agent.clone().filter(|agent| {
        visit.exit == Some(Exit::Answered) && visit.shares.iter().all(|share| share.agent != *agent)
    });
    let answerer = answerer.map(|agent| Share { agent, talk_ms: 0, hold_ms: 0 });
    let sql = format!(
        "{INSERT_SHARE} VALUES (?, ?, ?, ?, ?, 1, ?, ?, 0) {ON_SHARE_CONFLICT} \
         handled = 1, talk_ms = excluded.talk_ms, hold_ms = excluded.hold_ms"
    );
    for share in visit.shares.iter().chain(&answerer) {
        let values = values![
            account.as_str(),
            conversation.as_str(),
            i32::from(visit.number),
            &*share.agent,
            visit.entered_at.0,
            share.talk_ms,
            share.hold_ms
        ];
        backend::execute(tx, &sql, values).await?;
    }
    Ok(())
}

/// Adds wrap-up time to a visit and to the agent's share of it.
pub async fn add_wrap_up(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    (conversation, number): (&ConversationId, u16),
    agent: &str,
    ms: i64,
) -> Result<(), StoreError> {
    let (account, conversation, number) =
        (account.as_str(), conversation.as_str(), i32::from(number));
    let visit = "WHERE conversation_id = ? AND number = ? AND account || '' = ?";
    let sql = format!("UPDATE queue_visit SET wrap_up_ms = wrap_up_ms + ? {visit}");
    backend::execute(tx, &sql, values![ms, conversation, number, account]).await?;
    // An agent who was consulted has no share, and one who transferred the call may have none yet.
    let sql = format!(
        "{INSERT_SHARE} SELECT account, conversation_id, number, ?, entered_at, 0, 0, 0, ? \
         FROM queue_visit {visit} {ON_SHARE_CONFLICT} \
         wrap_up_ms = visit_share.wrap_up_ms + excluded.wrap_up_ms"
    );
    backend::execute(tx, &sql, values![agent, ms, conversation, number, account]).await.map(drop)
}

/// Counts a visit that a crash left open as abandoned.
pub async fn close(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
    at: Micros,
) -> Result<(), StoreError> {
    let sql = "UPDATE queue_visit SET outcome = 'abandoned', \
               wait_ms = CASE WHEN entered_at < ? THEN (? - entered_at) / 1000 ELSE 0 END \
               WHERE conversation_id = ? AND account || '' = ? AND outcome IS NULL";
    backend::execute(tx, sql, values![at.0, at.0, conversation.as_str(), account.as_str()])
        .await
        .map(drop)
}
