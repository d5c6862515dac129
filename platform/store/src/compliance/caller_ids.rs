//! Call history that a caller-ID pool uses to choose a number.

use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Select,
};
use yunling_domain::campaign::{CallerIdCall, PastCall};
use yunling_domain::{AccountId, Micros};

use crate::StoreError;
use crate::cdrs::number;
use crate::entity::cdrs::call::{Column, Entity};

/// How many of a callee's calls are searched for a caller ID of the pool.
const RECENT_CALLS: u64 = 100;

/// Selects the ended legs that the account dialled over a trunk, newest first.
fn dialled_legs(account: &AccountId) -> Select<Entity> {
    Entity::find()
        .select_only()
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::Trunk.is_not_null())
        .filter(Expr::cust("(kind <> 'inbound' OR leg <> 0)"))
        .order_by_desc(Column::StartedAt)
}

/// Returns the latest call to `to` whose caller ID was one of `numbers`.
pub async fn last_call_from_any(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    numbers: &[String],
    to: &str,
    since: Micros,
) -> Result<Option<PastCall>, StoreError> {
    let rows: Vec<(i64, String)> = dialled_legs(account)
        .columns([Column::StartedAt, Column::FromNumber])
        .filter(number::is_among("to_number", &[to]))
        .filter(Column::StartedAt.gte(since.0))
        .limit(RECENT_CALLS)
        .into_tuple()
        .all(connection)
        .await?;
    // Filtered here, so that the planner cannot choose the far less selective caller-ID index.
    let last = rows.into_iter().find(|(_, from)| numbers.contains(from));
    Ok(last.map(|(at, from)| PastCall { at: Micros(at), from: Some(from) }))
}

/// Returns the latest calls with the caller ID `from`, newest first. Excludes calls to agents,
/// which do not reflect how customers answer.
pub async fn latest_calls(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    from: &str,
    limit: u32,
) -> Result<Vec<CallerIdCall>, StoreError> {
    let rows: Vec<(i64, Option<i64>)> = dialled_legs(account)
        .columns([Column::StartedAt, Column::AnsweredAt])
        .filter(number::is_among("from_number", &[from]))
        .filter(Expr::cust("(agent IS NULL OR role = 'customer')"))
        .limit(u64::from(limit))
        .into_tuple()
        .all(connection)
        .await?;
    Ok(rows
        .into_iter()
        .map(|(at, answered_at)| CallerIdCall { at: Micros(at), answered: answered_at.is_some() })
        .collect())
}
