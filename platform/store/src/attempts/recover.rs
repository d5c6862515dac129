use sea_orm::sea_query::{Expr, SimpleExpr};
use sea_orm::{
    ColumnTrait, Condition, ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter, QueryOrder,
    QuerySelect,
};
use yunling_domain::{AccountId, ConversationId, Micros, NodeNumber};

use super::{Attempt, AttemptState, from_rows};
use crate::db::backend;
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
         WHERE state IN (1, 2, 3) AND node <> ? AND lease_until <= ? AND {NODE_LEASE_UNTIL} <= ?"
    );
    let values = vec![this_node.to_string().into(), now.0.into(), now.0.into()];
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    let find = DeadNodeRow::find_by_statement(statement);
    let rows = backend::with_read_timeout(async { Ok(find.all(connection).await?) }).await?;
    let to_dead_node =
        |DeadNodeRow { node, held_until }| DeadNode { node, lease_until: Micros(held_until) };
    Ok(rows.into_iter().map(to_dead_node).collect())
}

/// Transfers a dead node's rows to `new_owner`. Concurrent nodes get disjoint rows. The rows'
/// leases are unchanged, so they still show when the dead node was last alive.
pub async fn take_over(
    tx: &impl ConnectionTrait,
    from: &DeadNode,
    new_owner: NodeNumber,
    now: Micros,
) -> Result<Vec<Attempt>, StoreError> {
    // Checks the node's lease again, in case the node has just returned.
    let sql = format!(
        "UPDATE attempt SET node = ? WHERE state IN (1, 2, 3) AND node = ? \
         AND lease_until <= ? AND {NODE_LEASE_UNTIL} = ? RETURNING *"
    );
    let values = vec![
        new_owner.to_string().into(),
        from.node.as_str().into(),
        now.0.into(),
        from.lease_until.0.into(),
    ];
    let statement = backend::statement(tx.get_database_backend(), &sql, values);
    let mut rows = Entity::find().from_raw_sql(statement).all(tx).await?;
    // RETURNING does not guarantee an order.
    rows.sort_by_key(|row| row.id);
    from_rows(rows)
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
    // Waiting for a row could deadlock with the express (low-latency) writer. A lease outlasts several renewals.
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
