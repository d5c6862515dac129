use std::collections::HashSet;

use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, FromQueryResult, PaginatorTrait, QueryFilter,
    QueryOrder, QuerySelect,
};
use yunling_domain::{AccountId, Micros};

use super::acknowledge::insert_attempts;
use super::{Delivery, DeliveryState};
use crate::StoreError;
use crate::db::backend;
use crate::entity::deliveries::delivery::{Column, Entity};
use crate::entity::deliveries::{delivery_attempt, endpoint};

/// A query for due deliveries.
#[derive(Debug, Clone)]
pub struct DueQuery {
    /// Selects deliveries due at or before this time.
    pub now: Micros,
    /// The limit per receiver, so that a dead receiver does not slow the others.
    pub per_endpoint: u64,
    pub max_endpoints: u64,
    /// The total limit.
    pub limit: u64,
    /// Selects receivers with a greater ID, to resume the previous scan.
    pub after_endpoint: i64,
    /// Receivers that already have enough deliveries in flight.
    pub exclude_endpoints: Vec<i64>,
    /// Accounts that already have enough deliveries in flight.
    pub exclude_accounts: Vec<AccountId>,
}

#[derive(Debug, Clone)]
pub struct DueDeliveries {
    /// Longest due first.
    pub deliveries: Vec<Delivery>,
    /// The receiver ID to resume after, if there may be more.
    pub resume_after: Option<i64>,
}

/// One attempt at a delivery.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DeliveryAttempt {
    /// When the attempt started.
    pub at: Micros,
    /// The HTTP status; `None` if there was no response.
    pub status: Option<u16>,
    /// The time until the response or the failure.
    pub latency_ms: u32,
    pub error: Option<String>,
    /// The first bytes of the response.
    pub response_head: Option<String>,
}

impl From<delivery_attempt::Model> for DeliveryAttempt {
    fn from(row: delivery_attempt::Model) -> Self {
        Self {
            at: Micros(row.at),
            status: row.status.map(i16::unsigned_abs),
            latency_ms: u32::try_from(row.latency_ms).unwrap_or(u32::MAX),
            error: row.error,
            response_head: row.answer_head,
        }
    }
}

/// The action to take after a failed attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FailureAction {
    /// Try again at this time.
    Retry(Micros),
    GiveUp,
    /// Disable the delivery, because its URL accepts no more callbacks.
    Disable,
}

#[derive(FromQueryResult)]
struct EndpointRow {
    endpoint_id: i64,
}

/// A skip scan for the receivers with pending deliveries, due or not. The parameter is the ID to
/// start after.
const PENDING_ENDPOINTS_SQL: &str = "WITH RECURSIVE waiting (endpoint_id) AS (\
     SELECT MIN(endpoint_id) FROM delivery WHERE state = 0 AND endpoint_id > ? \
     UNION ALL \
     SELECT (SELECT MIN(d.endpoint_id) FROM delivery d \
             WHERE d.state = 0 AND d.endpoint_id > waiting.endpoint_id) \
     FROM waiting WHERE waiting.endpoint_id IS NOT NULL) ";

/// Returns the receivers with due deliveries, in ID order. The query walks only one table, so that
/// the skip scan stops at the limit.
async fn endpoints_due(
    connection: &impl ConnectionTrait,
    query: &DueQuery,
) -> Result<Vec<i64>, StoreError> {
    let mut sql = format!(
        "{PENDING_ENDPOINTS_SQL} SELECT endpoint_id FROM waiting WHERE endpoint_id IS NOT NULL \
         AND EXISTS (SELECT 1 FROM delivery d WHERE d.state = 0 \
                     AND d.endpoint_id = waiting.endpoint_id AND d.next_at <= ?)"
    );
    let mut values = vec![query.after_endpoint.into(), query.now.0.into()];
    if !query.exclude_endpoints.is_empty() {
        // Inlined because these are our own integer IDs, and may exceed the parameter limit.
        let keys: Vec<String> = query.exclude_endpoints.iter().map(ToString::to_string).collect();
        sql.push_str(&format!(" AND endpoint_id NOT IN ({})", keys.join(", ")));
    }
    if !query.exclude_accounts.is_empty() {
        let placeholders = vec!["?"; query.exclude_accounts.len()].join(", ");
        sql.push_str(&format!(
            " AND (SELECT account FROM endpoint WHERE endpoint.id = waiting.endpoint_id) \
             NOT IN ({placeholders})"
        ));
        values.extend(query.exclude_accounts.iter().map(|account| account.as_str().into()));
    }
    // With a bare parameter as the limit, SQLite plans the statement again on every run.
    sql.push_str(" LIMIT ? + 0");
    values.push(i64::try_from(query.max_endpoints).unwrap_or(i64::MAX).into());
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    let rows = EndpointRow::find_by_statement(statement).all(connection).await?;
    Ok(rows.into_iter().map(|row| row.endpoint_id).collect())
}

/// Returns due deliveries, up to `per_endpoint` for each receiver. Use [`claim`] to claim them.
pub async fn due(
    connection: &impl ConnectionTrait,
    query: &DueQuery,
) -> Result<DueDeliveries, StoreError> {
    backend::with_read_timeout(find_due(connection, query)).await
}

async fn find_due(
    connection: &impl ConnectionTrait,
    query: &DueQuery,
) -> Result<DueDeliveries, StoreError> {
    let endpoints = endpoints_due(connection, query).await?;
    let mut remaining = query.limit;
    let mut deliveries = Vec::new();
    let mut last_endpoint = None;
    for endpoint in &endpoints {
        if remaining == 0 {
            break;
        }
        let rows = Entity::find()
            .filter(Column::EndpointId.eq(*endpoint))
            .filter(Expr::cust("state = 0"))
            .filter(Column::NextAt.lte(query.now.0))
            .order_by_asc(Column::NextAt)
            .order_by_asc(Column::Seq)
            .order_by_asc(Column::Id)
            .limit(query.per_endpoint.min(remaining))
            .all(connection)
            .await?;
        remaining = remaining.saturating_sub(rows.len() as u64);
        for row in rows {
            deliveries.push(Delivery::try_from(row)?);
        }
        last_endpoint = Some(*endpoint);
    }
    deliveries.sort_by(|a, b| {
        (a.next_at, a.event.seq, &a.event.id).cmp(&(b.next_at, b.event.seq, &b.event.id))
    });
    let all_read = (endpoints.len() as u64) < query.max_endpoints
        && last_endpoint == endpoints.last().copied();
    Ok(DueDeliveries { deliveries, resume_after: last_endpoint.filter(|_| !all_read) })
}

#[derive(FromQueryResult)]
struct EarliestRow {
    next_at: Option<i64>,
}

/// Returns the earliest due time of any pending delivery, past or future.
pub async fn next_due_at(connection: &impl ConnectionTrait) -> Result<Option<Micros>, StoreError> {
    let sql = format!(
        "{PENDING_ENDPOINTS_SQL} SELECT MIN(due_at) AS next_at FROM (\
         SELECT (SELECT MIN(d.next_at) FROM delivery d \
                 WHERE d.state = 0 AND d.endpoint_id = waiting.endpoint_id) AS due_at \
         FROM waiting WHERE endpoint_id IS NOT NULL) AS earliest"
    );
    let statement = backend::statement(connection.get_database_backend(), &sql, vec![0_i64.into()]);
    let row = EarliestRow::find_by_statement(statement).one(connection).await?;
    Ok(row.and_then(|row| row.next_at).map(Micros))
}

/// Returns the number of due deliveries and the earliest of their due times.
pub async fn overdue(
    connection: &impl ConnectionTrait,
    now: Micros,
) -> Result<(u64, Option<Micros>), StoreError> {
    let earliest_due_at = next_due_at(connection).await?.filter(|at| *at <= now);
    if earliest_due_at.is_none() {
        return Ok((0, None));
    }
    let due = Entity::find().filter(Expr::cust("state = 0")).filter(Column::NextAt.lte(now.0));
    Ok((due.count(connection).await?, earliest_due_at))
}

/// Returns an endpoint's first `limit` due deliveries.
pub async fn due_at_endpoint(
    connection: &impl ConnectionTrait,
    endpoint: i64,
    now: Micros,
    limit: u64,
) -> Result<Vec<Delivery>, StoreError> {
    let due = Entity::find()
        .filter(Expr::cust("state = 0"))
        .filter(Column::EndpointId.eq(endpoint))
        .filter(Column::NextAt.lte(now.0))
        .order_by_asc(Column::NextAt)
        .limit(limit);
    due.all(connection).await?.into_iter().map(Delivery::try_from).collect()
}

/// Returns the first attempt of a delivery's current round (since it was created or last resent),
/// which has had `tries` attempts.
pub async fn first_of_round(
    connection: &impl ConnectionTrait,
    id: &str,
    tries: u32,
) -> Result<Option<DeliveryAttempt>, StoreError> {
    let Some(later_tries) = tries.checked_sub(1) else { return Ok(None) };
    let row = delivery_attempt::Entity::find()
        .filter(delivery_attempt::Column::DeliveryId.eq(id))
        .order_by_desc(delivery_attempt::Column::N)
        .offset(u64::from(later_tries))
        .limit(1)
        .one(connection)
        .await?;
    Ok(row.map(Into::into))
}

/// Postpones a claimed delivery until `next_at` without counting an attempt, when nothing was sent
/// through no fault of the receiver. Returns whether it was unchanged since the claim.
pub async fn postpone(
    tx: &impl ConnectionTrait,
    id: &str,
    version: i64,
    next_at: Micros,
) -> Result<bool, StoreError> {
    Ok(!claim(tx, &[(id, version)], next_at).await?.is_empty())
}

/// Claims deliveries by ID and version. They are not due again before `until`, when they are
/// retried if this process has died.
///
/// Returns the IDs claimed; the others had already changed. Each claim adds 1 to the version, and
/// recording the attempt needs the new value.
pub async fn claim(
    tx: &impl ConnectionTrait,
    versions: &[(&str, i64)],
    until: Micros,
) -> Result<HashSet<String>, StoreError> {
    // Sorted, so that two nodes that claim the same deliveries cannot deadlock.
    let mut versions = versions.to_vec();
    versions.sort_unstable();
    set_due(tx, versions.into_iter().map(|(id, version)| (id, version, until)).collect()).await
}

/// Sets each delivery's due time if its version matches. Returns the IDs changed.
async fn set_due(
    tx: &impl ConnectionTrait,
    deliveries: Vec<(&str, i64, Micros)>,
) -> Result<HashSet<String>, StoreError> {
    let mut rows: Vec<[sea_orm::Value; 3]> = Vec::new();
    for (id, version, at) in deliveries {
        rows.push([id.into(), version.into(), at.0.into()]);
    }
    let update = "UPDATE delivery SET version = version + 1, next_at = new_at";
    // The `+` stops SQLite from scanning every pending row through the `state = 0` index.
    let condition = "version = new_version AND +state = 0";
    backend::update_from(tx, "new_id, new_version, new_at", rows, update, condition).await
}

/// Undoes the claim on deliveries that were not sent. Pass them as they were read before the claim.
pub async fn release(tx: &impl ConnectionTrait, unsent: &[Delivery]) -> Result<(), StoreError> {
    let rows = unsent
        .iter()
        .map(|delivery| (delivery.event.id.as_str(), delivery.version + 1, delivery.next_at))
        .collect();
    set_due(tx, rows).await.map(drop)
}

/// Stores a failed attempt and increments the receiver's failure count. Applies `action` only if
/// the delivery is unchanged since the claim, and returns whether it did.
///
/// # Errors
/// [`StoreError::NotFound`] if there is no such delivery.
pub async fn record_failure(
    tx: &impl ConnectionTrait,
    id: &str,
    version: i64,
    attempt: &DeliveryAttempt,
    action: FailureAction,
) -> Result<bool, StoreError> {
    let delivery = Entity::find_by_id(id).one(tx).await?.ok_or(StoreError::NotFound("delivery"))?;
    insert_attempts(tx, &[(id, attempt)]).await?;
    let (state, next_at) = match action {
        FailureAction::Retry(next_at) => (DeliveryState::Pending, next_at),
        FailureAction::GiveUp => (DeliveryState::Failed, attempt.at),
        FailureAction::Disable => (DeliveryState::Disabled, attempt.at),
    };
    let changed = Entity::update_many()
        .col_expr(Column::State, Expr::value(state as i16))
        .col_expr(Column::NextAt, Expr::value(next_at.0))
        .col_expr(Column::Tries, Expr::cust("tries + 1"))
        .col_expr(Column::Version, Expr::value(version + 1))
        .filter(Column::Id.eq(id))
        .filter(Column::Version.eq(version))
        .filter(Expr::cust("state = 0"))
        .exec(tx)
        .await?;
    record_receiver_failure(tx, delivery.endpoint_id, attempt).await?;
    Ok(changed.rows_affected == 1)
}

async fn record_receiver_failure(
    tx: &impl ConnectionTrait,
    receiver: i64,
    attempt: &DeliveryAttempt,
) -> Result<(), StoreError> {
    use sea_orm::ExprTrait as _;

    use crate::entity::deliveries::endpoint::Column;
    let error = attempt.error.clone();
    let error = error.or_else(|| attempt.status.map(|status| format!("HTTP {status}")));
    endpoint::Entity::update_many()
        .col_expr(Column::ConsecutiveFailures, Expr::cust("consecutive_failures + 1"))
        .col_expr(Column::FailingSince, Expr::col(Column::FailingSince).if_null(attempt.at.0))
        .col_expr(Column::LastError, Expr::value(error))
        .filter(Column::Id.eq(receiver))
        .exec(tx)
        .await?;
    Ok(())
}
