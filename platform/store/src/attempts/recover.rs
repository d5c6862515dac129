use sea_orm::sea_query::{Expr, SimpleExpr};
use sea_orm::{
    ColumnTrait, Condition, ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter, QueryOrder,
    QuerySelect,
};
use yunling_domain::{AccountId, ConversationId, Micros, NodeNumber};

use super::{Attempt, AttemptState, from_rows};
use crate::db::backend;
use crate::db::backend::values;
use crate::entity::attempt::{Column, Entity};
use crate::{BULK_ROWS, StoreError};

/// Selects the rows that count as orphaned.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OrphanScope {
    /// The rows of this node, which has just started and so holds none yet.
    Node(NodeNumber),
    /// The rows of any node whose lease had expired at this time.
    LeaseExpired(Micros),
}

/// Matches claimed, invited and answered rows. Must match the partial index's condition exactly.
fn is_in_progress() -> SimpleExpr {
    Expr::cust("state IN (1, 2, 3)")
}

fn orphan_condition(scope: OrphanScope) -> Condition {
    let owner = match scope {
        OrphanScope::Node(node) => Column::Node.eq(node.to_string()),
        OrphanScope::LeaseExpired(now) => Column::LeaseUntil.lte(now.0),
    };
    Condition::all().add(is_in_progress()).add(owner)
}

/// Returns the rows that were claimed, invited or answered when their node died, oldest first. Rows
/// without `invited_at` may be [released](release) and dialled. The others must be ended as
/// interrupted.
pub async fn orphans(
    connection: &impl ConnectionTrait,
    scope: OrphanScope,
    limit: u64,
) -> Result<Vec<Attempt>, StoreError> {
    let rows = Entity::find()
        .filter(orphan_condition(scope))
        .order_by_asc(Column::Id)
        .limit(limit)
        .all(connection)
        .await?;
    from_rows(rows)
}

/// The expiry of the node lease of a row's node, or 0 if no process that makes calls holds that
/// number.
const NODE_LEASE_UNTIL: &str = "COALESCE((SELECT node_lease.until FROM node_lease \
     WHERE node_lease.node = attempt.node \
     AND COALESCE(node_lease.roles, 'calls') LIKE '%calls%'), 0)";

/// A node whose row leases and node lease have expired by the observer's clock. If it is alive,
/// `lease_until` will differ at the next poll, whatever its own clock shows.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct DeadNode {
    pub node: String,
    /// When the node's lease expired.
    pub lease_until: Micros,
}

impl DeadNode {
    /// Returns whether the node's lease is still the one observed. Locks it, so that a returning
    /// node cannot renew it and then read its rows before this transaction ends.
    pub async fn lock_if_unchanged(&self, tx: &impl ConnectionTrait) -> Result<bool, StoreError> {
        let sql = "UPDATE node_lease SET until = until WHERE node = ? \
                   AND COALESCE(roles, 'calls') LIKE '%calls%' RETURNING until";
        let until: Vec<i64> = backend::query(tx, sql, values![self.node.as_str()]).await?;
        Ok(until.first().copied().unwrap_or(0) == self.lease_until.0)
    }
}

#[derive(FromQueryResult)]
struct DeadNodeRow {
    node: String,
    held_until: i64,
}

/// Returns the nodes, other than `this_node`, that appear to be dead or cut off from the database.
pub async fn dead_nodes(
    connection: &impl ConnectionTrait,
    this_node: NodeNumber,
    now: Micros,
) -> Result<Vec<DeadNode>, StoreError> {
    // Must match the partial index's condition exactly.
    let sql = format!(
        "SELECT DISTINCT node, {NODE_LEASE_UNTIL} AS held_until FROM attempt \
         WHERE state IN (1, 2, 3) AND node <> ? AND node NOT LIKE '{UNOWNED_PREFIX}%' \
         AND lease_until <= ? AND {NODE_LEASE_UNTIL} <= ?"
    );
    let values = vec![this_node.to_string().into(), now.0.into(), now.0.into()];
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    let find = DeadNodeRow::find_by_statement(statement);
    let rows = backend::with_read_timeout(async { Ok(find.all(connection).await?) }).await?;
    let to_dead_node =
        |DeadNodeRow { node, held_until }| DeadNode { node, lease_until: Micros(held_until) };
    Ok(rows.into_iter().map(to_dead_node).collect())
}

/// Transfers a dead node's single calls and undialled claims to `new_owner`. Concurrent nodes get
/// disjoint rows. The rows' leases are unchanged, so they still show when the dead node was last
/// alive.
pub async fn take_over(
    tx: &impl ConnectionTrait,
    from: &DeadNode,
    new_owner: NodeNumber,
    now: Micros,
) -> Result<Vec<Attempt>, StoreError> {
    // Checks the node's lease again, in case the node has just returned.
    let sql = format!(
        "UPDATE attempt SET node = ? WHERE state IN (1, 2, 3) AND node = ? \
         AND NOT {IN_CONVERSATION} AND lease_until <= ? AND {NODE_LEASE_UNTIL} = ? RETURNING *"
    );
    let values = vec![
        new_owner.to_string().into(),
        from.node.as_str().into(),
        now.0.into(),
        from.lease_until.0.into(),
    ];
    update_returning(tx, &sql, values).await
}

async fn update_returning(
    tx: &impl ConnectionTrait,
    sql: &str,
    values: Vec<sea_orm::Value>,
) -> Result<Vec<Attempt>, StoreError> {
    let statement = backend::statement(tx.get_database_backend(), sql, values);
    let mut rows = Entity::find().from_raw_sql(statement).all(tx).await?;
    // RETURNING does not guarantee an order.
    rows.sort_by_key(|row| row.id);
    from_rows(rows)
}

/// Matches the dialled legs of multi-leg conversations. Agrees with `NewAttempt::is_multi_leg`.
const IN_CONVERSATION: &str = "((lane = -1 OR info IS NOT NULL) AND invited_at IS NOT NULL)";

/// Precedes a dead node's number in the rows that wait for a new owner.
pub const UNOWNED_PREFIX: &str = "-";

/// Returns the `node` of the rows that were disowned from this node.
pub fn unowned_name(node: &str) -> String {
    format!("{UNOWNED_PREFIX}{node}")
}

/// Returns each other node and account that have multi-leg conversations, including unowned ones.
pub async fn conversation_holders(
    connection: &impl ConnectionTrait,
    this_node: NodeNumber,
) -> Result<Vec<(String, AccountId)>, StoreError> {
    let sql = format!(
        "SELECT DISTINCT node, account FROM attempt \
         WHERE state IN (1, 2, 3) AND node <> ? AND {IN_CONVERSATION}"
    );
    let rows = backend::query(connection, &sql, values![this_node.to_string()]);
    let rows: Vec<(String, String)> = backend::with_read_timeout(rows).await?;
    Ok(rows.into_iter().map(|(node, account)| (node, AccountId::new(account))).collect())
}

/// Takes a dead process's multi-leg conversations from its node, for [`adopt_conversations`].
/// `account` selects one account's. `lease_until` records when the process was last alive.
pub async fn disown_conversations(
    tx: &impl ConnectionTrait,
    node: &str,
    account: Option<&AccountId>,
    lease_until: Option<Micros>,
) -> Result<u64, StoreError> {
    let sql = format!(
        "UPDATE attempt SET node = ?, lease_until = COALESCE(?, lease_until) \
         WHERE state IN (1, 2, 3) AND node = ? AND account = COALESCE(?, account) \
         AND {IN_CONVERSATION}"
    );
    let (until, account) = (lease_until.map(|at| at.0), account.map(ToString::to_string));
    backend::execute(tx, &sql, values![unowned_name(node), until, node, account]).await
}

/// Transfers the accounts' unowned conversations to `new_owner`, and returns their rows. A
/// concurrent node waits for the rows' locks and then gets none of them.
pub async fn adopt_conversations(
    tx: &impl ConnectionTrait,
    accounts: &[AccountId],
    new_owner: NodeNumber,
) -> Result<Vec<Attempt>, StoreError> {
    let sql = format!(
        "UPDATE attempt SET node = ? WHERE state IN (1, 2, 3) \
         AND node LIKE '{UNOWNED_PREFIX}%' AND account = ? RETURNING *"
    );
    let mut rows = Vec::new();
    for account in accounts {
        let values = values![new_owner.to_string(), account.as_str()];
        rows.extend(update_returning(tx, &sql, values).await?);
    }
    Ok(rows)
}

/// Returns those of `ids` that no longer belong to `node`, whether or not they have ended.
pub async fn held_elsewhere(
    connection: &impl ConnectionTrait,
    node: NodeNumber,
    ids: &[i64],
) -> Result<Vec<i64>, StoreError> {
    let mut lost = Vec::new();
    for ids in ids.chunks(BULK_ROWS) {
        let find = Entity::find()
            .select_only()
            .column(Column::Id)
            .filter(Column::Id.is_in(ids.iter().copied()))
            .filter(Column::Node.ne(node.to_string()))
            .into_tuple::<i64>();
        lost.extend(backend::with_read_timeout(async { Ok(find.all(connection).await?) }).await?);
    }
    Ok(lost)
}

/// Whether any of the account's calls dialled before `before` is still in progress.
pub async fn is_any_dialled_before(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    before: Micros,
) -> Result<bool, StoreError> {
    let found = Entity::find()
        .select_only()
        .column(Column::Id)
        .filter(is_in_progress())
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::InvitedAt.lt(before.0))
        .into_tuple::<i64>()
        .one(connection)
        .await?;
    Ok(found.is_some())
}

/// Returns every row that a node holds, from which its admission state is rebuilt.
pub async fn unfinished(
    connection: &impl ConnectionTrait,
    node: NodeNumber,
) -> Result<Vec<Attempt>, StoreError> {
    orphans(connection, OrphanScope::Node(node), u64::from(u32::MAX)).await
}

/// Returns the conversations that a node has been asked to end
/// ([`request_hangup`](super::request_hangup)).
pub async fn hangup_requests(
    connection: &impl ConnectionTrait,
    node: NodeNumber,
) -> Result<Vec<(AccountId, ConversationId)>, StoreError> {
    let rows: Vec<(String, String)> = Entity::find()
        .select_only()
        .columns([Column::Account, Column::ConversationId])
        .distinct()
        .filter(orphan_condition(OrphanScope::Node(node)))
        .filter(Column::InvitedAt.is_not_null())
        .filter(Column::CancelledAt.is_not_null())
        .into_tuple()
        .all(connection)
        .await?;
    let to_ids = |(account, id)| (AccountId::new(account), ConversationId::new(id));
    Ok(rows.into_iter().map(to_ids).collect())
}

/// Requeues rows that `node` has claimed but never invited, due no earlier than `due_at`. Other
/// rows are unchanged. Returns the number requeued.
pub async fn release(
    tx: &impl ConnectionTrait,
    node: NodeNumber,
    ids: &[i64],
    due_at: Micros,
) -> Result<u64, StoreError> {
    let later: SimpleExpr =
        Expr::case(Column::DueAt.lt(due_at.0), due_at.0).finally(Expr::col(Column::DueAt)).into();
    let mut rows = 0;
    // There may be more IDs than a statement can have parameters.
    for ids in ids.chunks(BULK_ROWS) {
        let released = Entity::update_many()
            .col_expr(Column::State, Expr::value(AttemptState::Queued as i16))
            .col_expr(Column::Node, Expr::value(Option::<String>::None))
            .col_expr(Column::LeaseUntil, Expr::value(Option::<i64>::None))
            .col_expr(Column::DueAt, later.clone())
            .filter(Column::Id.is_in(ids.iter().copied()))
            .filter(Column::Node.eq(node.to_string()))
            .filter(Column::State.eq(AttemptState::Claimed as i16))
            .filter(Column::InvitedAt.is_null())
            .exec(tx)
            .await?;
        rows += released.rows_affected;
    }
    Ok(rows)
}

/// Renews the leases on a node's rows. Returns the number renewed.
pub async fn renew_leases(
    tx: &impl ConnectionTrait,
    node: NodeNumber,
    lease_until: Micros,
) -> Result<u64, StoreError> {
    // Waiting for a row could deadlock with another writer. A lease outlasts several renewals.
    let select = "SELECT id FROM attempt WHERE state IN (1, 2, 3) AND node = ?";
    let unlocked = backend::in_unlocked_rows(tx.get_database_backend(), "id", select);
    let sql = format!("UPDATE attempt SET lease_until = ? WHERE {unlocked}");
    backend::execute(tx, &sql, vec![lease_until.0.into(), node.to_string().into()]).await
}

/// Returns up to `limit` IDs above `after_id` of rows that ended before `before`, oldest first.
/// This is a separate read because it scans rows that stay, and must not delay the writer.
pub async fn ended_ids(
    connection: &impl ConnectionTrait,
    before: Micros,
    after_id: i64,
    limit: u64,
) -> Result<Vec<i64>, StoreError> {
    Ok(Entity::find()
        .select_only()
        .column(Column::Id)
        .filter(Column::Id.gt(after_id))
        .filter(Column::State.eq(AttemptState::Ended as i16))
        .filter(Column::EndedAt.lt(before.0))
        .order_by_asc(Column::Id)
        .limit(limit)
        .into_tuple()
        .all(connection)
        .await?)
}

/// Deletes those of `ids` that have ended, but not their CDRs. Returns the number deleted.
pub async fn purge_ended(tx: &impl ConnectionTrait, ids: &[i64]) -> Result<u64, StoreError> {
    let purged = Entity::delete_many()
        .filter(Column::Id.is_in(ids.iter().copied()))
        .filter(Column::State.eq(AttemptState::Ended as i16))
        .exec(tx)
        .await?;
    Ok(purged.rows_affected)
}
