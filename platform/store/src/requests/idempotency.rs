//! Responses that are replayed for a repeated `Idempotency-Key` (at most 255 characters, retained
//! for 24 h).
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter};
use yunling_domain::{AccountId, Micros};

use crate::StoreError;
use crate::db::backend;
use crate::db::backend::values;
use crate::entity::requests::idempotency::{Column, Entity, Model};

/// An idempotency key, scoped to an account and a route.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct IdempotencyKey {
    pub account: AccountId,
    /// The header's value.
    pub key: String,
    /// The API operation that the key was sent to.
    pub route: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum KeyState {
    /// The key is unused. If [`reserve`] returned this, the key now belongs to this request.
    New,
    /// The first request is still in progress.
    InProgress,
    /// The first request got this response.
    Completed {
        /// HTTP status.
        status: u16,
        response: String,
    },
    /// The key was used with a different request body.
    BodyMismatch,
}

/// A response to store under a key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredResponse {
    pub key: IdempotencyKey,
    /// The digest of the request's body.
    pub body_sha: String,
    /// HTTP status.
    pub status: u16,
    pub response: String,
}

fn find(key: &IdempotencyKey) -> sea_orm::Select<Entity> {
    Entity::find_by_id((key.account.to_string(), key.key.clone(), key.route.clone()))
}

fn key_state(row: Option<Model>, body_sha: &str) -> KeyState {
    match row {
        None => KeyState::New,
        Some(row) if row.body_sha != body_sha => KeyState::BodyMismatch,
        Some(Model { status: Some(status), response, .. }) => KeyState::Completed {
            status: status.unsigned_abs(),
            response: response.unwrap_or_default(),
        },
        Some(_) => KeyState::InProgress,
    }
}

/// Returns the state of a key without reserving it.
pub async fn lookup(
    connection: &impl ConnectionTrait,
    key: &IdempotencyKey,
    body_sha: &str,
) -> Result<KeyState, StoreError> {
    Ok(key_state(find(key).one(connection).await?, body_sha))
}

/// Reserves a key, or returns its state if it is already in use. Call this in the transaction that
/// stores the request.
pub async fn reserve(
    tx: &impl ConnectionTrait,
    key: &IdempotencyKey,
    body_sha: &str,
    now: Micros,
) -> Result<KeyState, StoreError> {
    // If another node is reserving the same key, this waits for its commit and then reads its
    // response.
    let sql = "INSERT INTO idempotency (account, key, route, body_sha, created_at) \
               VALUES (?, ?, ?, ?, ?) ON CONFLICT DO NOTHING";
    let row = values![key.account.as_str(), key.key.as_str(), key.route.as_str(), body_sha, now.0];
    if backend::execute(tx, sql, row).await? == 1 {
        return Ok(KeyState::New);
    }
    lookup(tx, key, body_sha).await
}

/// Stores the response. If possible, call this in the transaction that reserved the key, so that a
/// crash leaves no key without a response.
///
/// # Errors
/// [`StoreError::NotFound`] if the key was not reserved.
pub async fn complete(
    tx: &impl ConnectionTrait,
    key: &IdempotencyKey,
    status: u16,
    response: &str,
) -> Result<(), StoreError> {
    let changed = Entity::update_many()
        .col_expr(Column::Status, Expr::value(i16::try_from(status).unwrap_or(i16::MAX)))
        .col_expr(Column::Response, Expr::value(response))
        .filter(Column::Account.eq(key.account.as_str()))
        .filter(Column::Key.eq(key.key.as_str()))
        .filter(Column::Route.eq(key.route.as_str()))
        .exec(tx)
        .await?;
    if changed.rows_affected == 0 { Err(StoreError::NotFound("idempotency key")) } else { Ok(()) }
}

/// Reserves a key and stores its response, in the transaction that stores the request.
///
/// Any result other than [`KeyState::New`] belongs to an earlier request: nothing was written, and
/// the caller must write nothing. A request without a key is always new.
pub async fn store_response(
    tx: &impl ConnectionTrait,
    stored: Option<&StoredResponse>,
    now: Micros,
) -> Result<KeyState, StoreError> {
    let Some(StoredResponse { key, body_sha, status, response }) = stored else {
        return Ok(KeyState::New);
    };
    let state = reserve(tx, key, body_sha, now).await?;
    if state == KeyState::New {
        complete(tx, key, *status, response).await?;
    }
    Ok(state)
}

/// Cross-tenant operations.
pub mod cross_tenant {
    use super::{ConnectionTrait, Micros, StoreError};

    /// Deletes up to `limit` keys older than `before`. Returns the number deleted.
    pub async fn purge(
        tx: &impl ConnectionTrait,
        before: Micros,
        limit: u32,
    ) -> Result<u64, StoreError> {
        let sql = "DELETE FROM idempotency WHERE (account, key, route) IN (\
                   SELECT account, key, route FROM idempotency WHERE created_at < ? \
                   ORDER BY created_at LIMIT ?)";
        let values = vec![before.0.into(), i64::from(limit).into()];
        let statement = crate::db::backend::statement(tx.get_database_backend(), sql, values);
        Ok(tx.execute_raw(statement).await?.rows_affected())
    }
}
