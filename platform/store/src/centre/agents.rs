//! Agents' state and history, and their phones' registrations.

use sea_orm::ActiveValue::{NotSet, Set};
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder};
use serde_json::{Value, json};
use yunling_domain::centre::acd::{Activity, SignIn};
use yunling_domain::{AccountId, Micros, NodeNumber};

use crate::StoreError;
use crate::db::backend;
use crate::db::backend::values;
use crate::entity::centre::{agent_period, registration};

/// Ends the agent's open period and starts the next. The open period is the current state.
pub async fn start_period(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    agent: &str,
    activity: Activity,
    sign_in: Option<&SignIn>,
    at: Micros,
) -> Result<(), StoreError> {
    use agent_period::{ActiveModel, Column, Entity};

    Entity::update_many()
        .col_expr(Column::EndedAt, Expr::value(at.0))
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::Agent.eq(agent))
        .filter(Column::EndedAt.is_null())
        .exec(tx)
        .await?;
    if activity != Activity::SignedOff {
        let row = ActiveModel {
            account: Set(account.to_string()),
            id: NotSet,
            agent: Set(agent.to_owned()),
            activity: Set(activity.name().to_owned()),
            sign_in: Set(sign_in.map(|sign_in| json!(sign_in))),
            started_at: Set(at.0),
            ended_at: Set(None),
        };
        Entity::insert(row).exec_without_returning(tx).await?;
    }
    Ok(())
}

/// Returns the agents with an open period, each with their sign-in and their number of calls since
/// `since`. A status change during a call splits its period, so adjoining periods count once.
pub async fn current(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    since: Micros,
) -> Result<Vec<(String, Option<SignIn>, u32)>, StoreError> {
    let sql = "SELECT p.agent, p.sign_in, (SELECT COUNT(*) FROM agent_period AS t \
               WHERE t.account = p.account AND t.agent = p.agent AND t.started_at >= ? \
               AND t.activity = 'talking' AND NOT EXISTS (SELECT 1 FROM agent_period AS b \
               WHERE b.account = t.account AND b.ended_at = t.started_at AND b.id < t.id \
               AND b.agent = t.agent AND b.activity = 'talking')) \
               FROM agent_period AS p WHERE p.account = ? AND p.ended_at IS NULL";
    let rows: Vec<(String, Option<Value>, i64)> =
        backend::query(connection, sql, values![since.0, account.as_str()]).await?;
    Ok(rows
        .into_iter()
        .map(|(agent, sign_in, calls)| {
            (
                agent,
                sign_in.and_then(|json| serde_json::from_value(json).ok()),
                u32::try_from(calls).unwrap_or(0),
            )
        })
        .collect())
}

/// Returns the agent who last talked to or dialled a number, including by click-to-call.
pub async fn last_agent_for(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    number: &str,
    since: Micros,
) -> Result<Option<String>, StoreError> {
    let mut last: Option<(i64, String)> = None;
    let tail = crate::cdrs::number::tail(number);
    for (column, leg) in
        [("c.to_number", ""), ("c.from_number", " AND c.kind = 'inbound' AND c.leg = 0")]
    {
        let customer_condition =
            format!("{} = ? AND {column} = ?{leg}", crate::cdrs::number::tail_sql(column));
        let sql = format!(
            "SELECT a.started_at, a.agent FROM \"call\" AS c JOIN \"call\" AS a \
             ON a.conversation_id = c.conversation_id AND a.leg <> c.leg \
             WHERE c.account = ? AND {customer_condition} AND c.started_at >= ? AND a.agent IS NOT NULL \
             AND (a.role = 'handler' OR a.role IS NULL AND a.answered_at IS NOT NULL) \
             ORDER BY c.started_at DESC, a.leg DESC LIMIT 1"
        );
        last = last.max(
            backend::query(connection, &sql, values![account.as_str(), &*tail, number, since.0])
                .await?
                .pop(),
        );
    }
    Ok(last.map(|(_, agent)| agent))
}

/// Replaces the bindings of an agent's SIP phones at a node.
pub async fn set_bindings(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    agent: &str,
    node: NodeNumber,
    bindings: Value,
    at: Micros,
) -> Result<(), StoreError> {
    use registration::{ActiveModel, Column, Entity};

    let row = ActiveModel {
        node: Set(node.to_string()),
        account: Set(account.to_string()),
        agent: Set(agent.to_owned()),
        bindings: Set(bindings),
        updated_at: Set(at.0),
    };
    let replace = OnConflict::columns([Column::Node, Column::Account, Column::Agent])
        .update_columns([Column::Bindings, Column::UpdatedAt])
        .to_owned();
    Entity::insert(row).on_conflict(replace).exec_without_returning(tx).await?;
    Ok(())
}

/// Returns each agent's newest bindings, and when they were stored.
pub async fn bindings(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<Vec<(String, Value, i64)>, StoreError> {
    use registration::{Column, Entity};

    let mut rows = Entity::find()
        .filter(Column::Account.eq(account.as_str()))
        .order_by_asc(Column::Agent)
        .order_by_desc(Column::UpdatedAt)
        .all(connection)
        .await?;
    rows.dedup_by(|older, newest| older.agent == newest.agent);
    Ok(rows.into_iter().map(|row| (row.agent, row.bindings, row.updated_at)).collect())
}

/// Returns the node and agent of each live leg on another node.
pub async fn in_calls_elsewhere(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    this_node: NodeNumber,
) -> Result<Vec<(String, String)>, StoreError> {
    let sql = "SELECT DISTINCT node, info ->> 'agent' FROM attempt WHERE state IN (1, 2, 3) \
               AND account = ? AND node <> ? AND ended_at IS NULL AND info ->> 'agent' IS NOT NULL";
    backend::query(connection, sql, values![account.as_str(), this_node.to_string()]).await
}
