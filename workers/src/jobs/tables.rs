//! The job library's own tables, beside ours.

use yunling_store::{JobPool, Store, StoreError, Unavailability, prerequisites};

use super::{on_postgres, on_sqlite};

/// Brings them up to date, under the library's own lock.
///
/// # Errors
/// [`StoreError::Schema`] where they cannot be made.
pub async fn migrate(store: &Store) -> Result<(), StoreError> {
    let migrated = match store.job_pool() {
        JobPool::Sqlite(pool) => on_sqlite::migrate(pool).await,
        JobPool::Postgres(pool) => on_postgres::migrate(pool).await,
    };
    let Err(error) = migrated else { return Ok(()) };
    let advice = prerequisites::advice(store.reader()).await;
    let advice = advice.map(|advice| format!("; {advice}")).unwrap_or_default();
    Err(StoreError::Schema(format!("job tables: {error}{advice}")))
}

/// How many changes of them are still to be applied.
///
/// # Errors
/// [`StoreError::Unavailable`].
pub async fn pending(store: &Store) -> Result<usize, StoreError> {
    let pending = match store.job_pool() {
        JobPool::Sqlite(pool) => on_sqlite::pending(pool).await,
        JobPool::Postgres(pool) => on_postgres::pending(pool).await,
    };
    pending.map_err(unreadable)
}

/// As an error of ours.
pub(super) fn unreadable(error: sqlx::Error) -> StoreError {
    StoreError::Unavailable {
        reason: Unavailability::NoConnection,
        detail: format!("job tables: {error}"),
    }
}
