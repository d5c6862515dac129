//! An account's attempts that are not over, as whoever looks at live calls needs them.
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter, QueryOrder,
    sea_query::Expr,
};
use yunling_domain::{AccountId, ConversationId, RequestId};

use super::{Attempt, read_all};
use crate::{
    StoreError, backend,
    entity::attempt::{Column, Entity},
};

/// The condition of a partial index, word for word: ended rows are many.
const HELD: &str = "state IN (1, 2, 3)";

/// All held rows of the account's newest `limit` conversations, newest first.
///
/// # Errors
/// Those of a read.
pub async fn held(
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
    read_all(rows)
}

/// How much of an account is under way.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Load {
    /// Conversations with a leg that was dialled and has not ended.
    pub conversations: u64,
    /// Such legs.
    pub calls: u64,
    /// Calls that wait for a line.
    pub queued: u64,
}

#[derive(FromQueryResult)]
struct Counted {
    conversations: i64,
    calls: i64,
    queued: i64,
}

/// Counts what is under way of the account, on whichever node.
///
/// # Errors
/// Those of a read.
pub async fn load(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<Load, StoreError> {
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
    let counted = Counted::find_by_statement(statement).one(connection).await?;
    Ok(counted.map_or_else(Load::default, |counted| Load {
        conversations: counted.conversations.unsigned_abs(),
        calls: counted.calls.unsigned_abs(),
        queued: counted.queued.unsigned_abs(),
    }))
}

#[derive(FromQueryResult)]
struct Total {
    calls: i64,
}

/// How many calls are under way, of all accounts, on all nodes.
///
/// # Errors
/// Those of a read.
pub async fn calls_now(connection: &impl ConnectionTrait) -> Result<u64, StoreError> {
    let sql = format!(
        "SELECT COUNT(*) AS calls FROM attempt \
         WHERE {HELD} AND invited_at IS NOT NULL AND ended_at IS NULL"
    );
    let statement = backend::statement(connection.get_database_backend(), &sql, Vec::new());
    let total = Total::find_by_statement(statement).one(connection).await?;
    Ok(total.map_or(0, |total| total.calls.unsigned_abs()))
}

/// The attempts of the account's conversation while it is not over, in the order in which they were
/// queued; none once it is.
///
/// # Errors
/// Those of a read.
pub async fn of_live_conversation(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<Vec<Attempt>, StoreError> {
    // Each has an index of its own, and no conversation has rows of both kinds for long.
    for condition in [HELD, "state = 0"] {
        let rows = Entity::find()
            .filter(Expr::cust(condition))
            .filter(Column::Account.eq(account.as_str()))
            .filter(Column::ConversationId.eq(conversation.as_str()))
            .order_by_asc(Column::Id)
            .all(connection)
            .await?;
        if !rows.is_empty() {
            return read_all(rows);
        }
    }
    Ok(Vec::new())
}

/// The request of each queued or live contact-centre conversation that no agent has taken yet.
///
/// # Errors
/// Those of a read.
pub async fn unconnected(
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

/// Every row of one conversation, ended ones included, in leg order.
///
/// # Errors
/// Those of a read.
pub async fn of_conversation(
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
    read_all(rows)
}
