//! Purges campaigns past their retention period: first their rows in chunks, and then the request.

use sea_orm::{ConnectionTrait, FromQueryResult};
use yunling_domain::{AccountId, Micros, RequestId};

use crate::StoreError;
use crate::db::backend;
use crate::deliveries::DeliveryState;

#[derive(FromQueryResult)]
struct ExpiredRow {
    request_id: String,
}

/// Returns up to `limit` of the account's campaigns that finished before `before`, in ID order,
/// starting after `after`.
pub async fn finished_before(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    before: Micros,
    after: Option<&RequestId>,
    limit: u32,
) -> Result<Vec<RequestId>, StoreError> {
    let sql = "SELECT request_id FROM campaign WHERE account = ? AND finished_at < ? \
               AND request_id > ? ORDER BY request_id LIMIT ?";
    let values = vec![
        account.as_str().into(),
        before.0.into(),
        after.map_or("", RequestId::as_str).into(),
        i64::from(limit).into(),
    ];
    let statement = backend::statement(connection.get_database_backend(), sql, values);
    let rows = ExpiredRow::find_by_statement(statement).all(connection).await?;
    Ok(rows.into_iter().map(|row| RequestId::new(row.request_id)).collect())
}

/// Deletes up to `limit` of a finished campaign's numbers, rejected rows or calls, from one table
/// at a time. Returns the number deleted, or 0 if none is left.
pub async fn purge_rows(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    limit: u32,
) -> Result<u64, StoreError> {
    let tables =
        [("campaign_number", "n"), ("campaign_rejected", "line"), ("campaign_call", "call_id")];
    for (table, key) in tables {
        let sql = format!(
            "DELETE FROM {table} WHERE request_id = ? AND {key} IN (\
             SELECT {key} FROM {table} WHERE request_id = ? LIMIT ?) AND EXISTS (\
             SELECT 1 FROM campaign WHERE request_id = ? AND account = ? \
             AND finished_at IS NOT NULL)"
        );
        let id_value = || sea_orm::Value::from(id.as_str());
        let values = vec![
            id_value(),
            id_value(),
            i64::from(limit).into(),
            id_value(),
            account.as_str().into(),
        ];
        let statement = backend::statement(tx.get_database_backend(), &sql, values);
        let deleted = tx.execute_raw(statement).await?.rows_affected();
        if deleted > 0 {
            return Ok(deleted);
        }
    }
    Ok(0)
}

/// Deletes the campaign itself, its request and its completion callback unless that is pending.
/// Returns false, deleting nothing, while CDRs or attempts still refer to the request.
pub async fn purge(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
) -> Result<bool, StoreError> {
    let backend = tx.get_database_backend();
    let sql = "DELETE FROM request WHERE id = ? AND account = ? \
               AND NOT EXISTS (SELECT 1 FROM attempt WHERE attempt.request_id = request.id) \
               AND NOT EXISTS (SELECT 1 FROM \"call\" AS c \
                               WHERE c.account = request.account AND c.request_id = request.id)";
    let values = vec![id.as_str().into(), account.as_str().into()];
    let deleted = tx.execute_raw(backend::statement(backend, sql, values)).await?.rows_affected();
    if deleted == 0 {
        return Ok(false);
    }
    for sql in [
        "DELETE FROM campaign_line WHERE request_id = ?",
        "DELETE FROM campaign WHERE request_id = ?",
    ] {
        tx.execute_raw(backend::statement(backend, sql, vec![id.as_str().into()])).await?;
    }
    let sql = "DELETE FROM delivery WHERE id = ? AND account = ? AND state <> ?";
    let pending = DeliveryState::Pending as i16;
    let values = vec![format!("msg_{id}").into(), account.as_str().into(), pending.into()];
    tx.execute_raw(backend::statement(backend, sql, values)).await?;
    Ok(true)
}
