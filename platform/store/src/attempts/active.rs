//! Queries on unfinished attempts, for views of live calls.
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter, QueryOrder,
};
use yunling_domain::{AccountId, ConversationId, RequestId};

use super::{Attempt, from_rows};
use crate::StoreError;
use crate::db::backend;
use crate::entity::attempt::{Column, Entity};

/// Claimed, invited or answered. Must match the partial index's condition exactly, to skip the many
/// ended rows.
const HELD: &str = "state IN (1, 2, 3)";

/// Returns the claimed, invited and answered rows of the account's newest `limit` conversations,
/// newest first.
pub async fn list_active(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    limit: u64,
) -> Result<Vec<Attempt>, StoreError> {
    let sql = format!(
        "SELECT * FROM attempt WHERE {HELD} AND conversation_id IN (SELECT conversation_id \
         FROM attempt WHERE {HELD} AND account = ? GROUP BY conversation_id \
         ORDER BY MIN(id) DESC LIMIT ?) AND account = ? ORDER BY id DESC"
    );
    let values = backend::values![
        account.as_str(),
        i64::try_from(limit).unwrap_or(i64::MAX),
        account.as_str()
    ];
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    let rows = Entity::find().from_raw_sql(statement).all(connection).await?;
    from_rows(rows)
}

/// An account's current call load.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct AccountLoad {
    /// Conversations with a leg that was dialled and has not ended.
    pub conversations: u64,
    /// Legs that were dialled and have not ended.
    pub calls: u64,
    /// Calls waiting for a channel.
    pub queued: u64,
}

#[derive(FromQueryResult)]
struct LoadRow {
    conversations: i64,
    calls: i64,
    queued: i64,
}

/// Returns the account's load across all nodes.
pub async fn account_load(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<AccountLoad, StoreError> {
    let dialled = format!(
        "FROM attempt WHERE {HELD} AND account = ? AND invited_at IS NOT NULL AND ended_at IS NULL"
    );
    let sql = format!(
        "SELECT (SELECT COUNT(DISTINCT conversation_id) {dialled}) AS conversations, \
         (SELECT COUNT(*) {dialled} AND (info IS NULL OR trunk IS NOT NULL)) AS calls, \
         (SELECT COUNT(*) FROM attempt WHERE state = 0 AND account = ?) + \
         (SELECT COUNT(*) FROM attempt WHERE {HELD} AND account = ? AND invited_at IS NULL) AS queued"
    );
    let values = vec![account.as_str().into(); 4];
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    let row = LoadRow::find_by_statement(statement).one(connection).await?;
    Ok(row.map_or_else(AccountLoad::default, |row| AccountLoad {
        conversations: row.conversations.unsigned_abs(),
        calls: row.calls.unsigned_abs(),
        queued: row.queued.unsigned_abs(),
    }))
}

#[derive(FromQueryResult)]
struct TotalRow {
    calls: i64,
}

/// Counts the calls in progress across all accounts and nodes.
pub async fn count_active_calls(connection: &impl ConnectionTrait) -> Result<u64, StoreError> {
    let sql = format!(
        "SELECT COUNT(*) AS calls FROM attempt \
         WHERE {HELD} AND invited_at IS NOT NULL AND ended_at IS NULL"
    );
    let statement = backend::statement(connection.get_database_backend(), &sql, Vec::new());
    let total = TotalRow::find_by_statement(statement).one(connection).await?;
    Ok(total.map_or(0, |total| total.calls.unsigned_abs()))
}

/// Returns a live conversation's attempts in the order they were queued, or nothing once it has
/// ended.
pub async fn for_live_conversation(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<Vec<Attempt>, StoreError> {
    // Each condition has its own index, and a conversation has rows of both kinds only briefly.
    for condition in [HELD, "state = 0"] {
        let rows = Entity::find()
            .filter(Expr::cust(condition))
            .filter(Column::Account.eq(account.as_str()))
            .filter(Column::ConversationId.eq(conversation.as_str()))
            .order_by_asc(Column::Id)
            .all(connection)
            .await?;
        if !rows.is_empty() {
            return from_rows(rows);
        }
    }
    Ok(Vec::new())
}

/// Returns the request of each queued or live contact-centre conversation that no agent has taken
/// yet.
pub async fn unconnected_requests(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<Vec<RequestId>, StoreError> {
    // One statement, so that a row claimed meanwhile is seen once; two parts, for the partial indexes.
    let legs = "SELECT request_id, conversation_id, info FROM attempt \
                WHERE account = ? AND info IS NOT NULL";
    let sql = format!(
        "SELECT request_id FROM ({legs} AND state = 0 UNION ALL {legs} AND {HELD}) AS legs \
         GROUP BY request_id, conversation_id \
         HAVING COUNT(CASE WHEN info ->> 'role' = 'handler' THEN 1 END) = 0"
    );
    let rows: Vec<String> =
        backend::query(connection, &sql, vec![account.as_str().into(); 2]).await?;
    Ok(rows.into_iter().map(RequestId::new).collect())
}

/// Returns all of a conversation's attempts, including ended ones, in leg order.
pub async fn for_conversation(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    request: &RequestId,
    conversation: &ConversationId,
) -> Result<Vec<Attempt>, StoreError> {
    let rows = Entity::find()
        .filter(Column::RequestId.eq(request.as_str()))
        .filter(Column::ConversationId.eq(conversation.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .order_by_asc(Column::Id)
        .all(connection)
        .await?;
    from_rows(rows)
}
