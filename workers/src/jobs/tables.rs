//! Migration of the apalis tables, which share our database.

use yunling_store::db::prerequisites;
use yunling_store::{JobPool, Store, StoreError, Unavailability};

use super::{postgres, sqlite};

/// Applies pending migrations under apalis's own lock.
///
/// # Errors
/// [`StoreError::Schema`] if a migration fails.
pub async fn migrate(store: &Store) -> Result<(), StoreError> {
    let migrated = match store.job_pool() {
        JobPool::Sqlite(pool) => sqlite::migrate(pool).await,
        JobPool::Postgres(pool) => postgres::migrate(pool).await,
    };
    let Err(error) = migrated else { return Ok(()) };
    let advice = prerequisites::advice(store.reader()).await;
    let advice = advice.map(|advice| format!("; {advice}")).unwrap_or_default();
    Err(StoreError::Schema(format!("job tables: {error}{advice}")))
}

/// Returns the number of pending migrations.
///
/// # Errors
/// [`StoreError::Unavailable`].
pub async fn pending(store: &Store) -> Result<usize, StoreError> {
    let pending = match store.job_pool() {
        JobPool::Sqlite(pool) => sqlite::pending(pool).await,
        JobPool::Postgres(pool) => postgres::pending(pool).await,
    };
    pending.map_err(to_store_error)
}

pub(super) fn to_store_error(error: sqlx::Error) -> StoreError {
    StoreError::Unavailable {
        reason: Unavailability::NoConnection,
        detail: format!("job tables: {error}"),
    }
}
