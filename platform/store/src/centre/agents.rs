//! Agents' state and history, and their phones' registrations.

use sea_orm::ConnectionTrait;
use serde_json::{Value, json};
use yunling_domain::centre::acd::{Activity, SignIn};
use yunling_domain::{AccountId, Micros, NodeNumber};

use crate::StoreError;
use crate::db::backend;
use crate::db::backend::values;

/// Ends the agent's open period and starts the next. The open period is the current state.
pub async fn start_period(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    agent: &str,
    activity: Activity,
    sign_in: Option<&SignIn>,
    at: Micros,
) -> Result<(), StoreError> {
    let sql =
        "UPDATE agent_period SET ended_at = ? WHERE account = ? AND agent = ? AND ended_at IS NULL";
    backend::execute(tx, sql, values![at.0, account.as_str(), agent]).await?;
    if activity != Activity::SignedOff {
        let sql = "INSERT INTO agent_period (account, agent, activity, sign_in, started_at) VALUES (?, ?, ?, ?, ?)";
        backend::execute(
            tx,
            sql,
            values![
                account.as_str(),
                agent,
                activity.name(),
                sign_in.map(|state| json!(state)),
                at.0
            ],
        )
        .await?;
    }
    Ok(())
}

/// Returns the agents with an open period, each with their sign-in and their number of calls since
/// `since`.
pub async fn current(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    since: Micros,
) -> Result<Vec<(String, Option<SignIn>, u32)>, StoreError> {
    let sql = "SELECT p.agent, p.sign_in, (SELECT COUNT(*) FROM agent_period AS t \
               WHERE t.account = p.account AND t.agent = p.agent AND t.started_at >= ? \
               AND t.activity = 'talking') \
               FROM agent_period AS p WHERE p.account = ? AND p.ended_at IS NULL";
    let rows: Vec<(String, Option<Value>, i64)> =
        backend::query(connection, sql, values![since.0, account.as_str()]).await?;
    Ok(rows
        .into_iter()
        .map(|(agent, sign_in, calls)| {
            (
                agent,
                sign_in.and_then(|state| serde_json::from_value(state).ok()),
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
    for customer in ["c.to_number = ?", "c.from_number = ? AND c.kind = 'inbound' AND c.leg = 0"] {
        let sql = format!(
            "SELECT a.started_at, a.agent FROM \"call\" AS c JOIN \"call\" AS a \
             ON a.conversation_id = c.conversation_id AND a.leg <> c.leg \
             WHERE c.account = ? AND {customer} AND c.started_at >= ? AND a.agent IS NOT NULL \
             AND (a.role = 'handler' OR a.role IS NULL AND a.answered_at IS NOT NULL) \
             ORDER BY c.started_at DESC, a.leg DESC LIMIT 1"
        );
        last = last.max(
            backend::query(connection, &sql, values![account.as_str(), number, since.0])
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
    let sql = "INSERT INTO registration (account, agent, node, bindings, updated_at) \
               VALUES (?, ?, ?, ?, ?) ON CONFLICT (node, account, agent) \
               DO UPDATE SET bindings = excluded.bindings, updated_at = excluded.updated_at";
    backend::execute(tx, sql, values![account.as_str(), agent, node.to_string(), bindings, at.0])
        .await
        .map(drop)
}

/// Returns each agent's newest bindings, and when they were stored.
pub async fn bindings(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<Vec<(String, Value, i64)>, StoreError> {
    let sql = "SELECT agent, bindings, updated_at FROM registration WHERE account = ? \
               ORDER BY agent, updated_at DESC";
    let mut rows: Vec<(String, Value, i64)> =
        backend::query(connection, sql, values![account.as_str()]).await?;
    rows.dedup_by(|older, newest| older.0 == newest.0);
    Ok(rows)
}

/// Returns the agents who have a live leg on another node.
pub async fn in_calls_elsewhere(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    this_node: NodeNumber,
) -> Result<Vec<String>, StoreError> {
    let sql = "SELECT DISTINCT info ->> 'agent' FROM attempt WHERE state IN (1, 2, 3) \
               AND account = ? AND node <> ? AND ended_at IS NULL AND info ->> 'agent' IS NOT NULL";
    backend::query(connection, sql, values![account.as_str(), this_node.to_string()]).await
}
