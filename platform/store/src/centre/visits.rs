//! Queue visits, the unit of queue reports.

use sea_orm::ConnectionTrait;
use yunling_domain::centre::acd::Exit;
use yunling_domain::conversation::centre::Visit;
use yunling_domain::{AccountId, ConversationId, Micros};

use crate::backend::values;
use crate::{StoreError, backend};

/// Inserts or updates a visit.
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
    backend::execute(tx, sql, values).await.map(drop)
}

/// Adds wrap-up time to a visit, and sets its disposition if one is given.
pub async fn wrap_up(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    (conversation, number): (&ConversationId, u16),
    ms: i64,
    disposition: Option<&str>,
) -> Result<(), StoreError> {
    let sql = "UPDATE queue_visit SET wrap_up_ms = wrap_up_ms + ?, \
               disposition = COALESCE(?, disposition) \
               WHERE conversation_id = ? AND number = ? AND account = ?";
    backend::execute(
        tx,
        sql,
        values![ms, disposition, conversation.as_str(), i32::from(number), account.as_str()],
    )
    .await
    .map(drop)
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
