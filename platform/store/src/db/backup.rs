//! Online copies of a SQLite database, and protection against redialling after a restore.
use std::fs::{self, File};
use std::path::{Path, PathBuf};

use chrono::DateTime;
use sea_orm::sea_query::{Expr, ExprTrait};
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter};
use sqlx::{Connection, Executor, SqliteConnection};
use yunling_domain::{Micros, NodeNumber};

use crate::attempts::AttemptState;
use crate::db::open::{DatabaseLocation, SqliteLocation};
use crate::entity::attempt::{Column, Entity};
use crate::{MigrationBackups, OpenOptions, SchemaState, StoreError, Unavailability};

/// The number of pre-migration copies to retain.
const MAX_COPIES: usize = 3;
/// The file name prefix of pre-migration copies.
const COPY_PREFIX: &str = "before-";

/// Returns the file of a `sqlite://path` URL, or `None` for PostgreSQL.
///
/// # Errors
/// [`StoreError::Configuration`] if the URL is invalid.
pub fn sqlite_file(url: &str) -> Result<Option<PathBuf>, StoreError> {
    Ok(match DatabaseLocation::from_url(url, &OpenOptions::default())? {
        DatabaseLocation::Sqlite(location) => Some(location.file),
        DatabaseLocation::Postgres(_) => None,
    })
}

/// Copies a snapshot of the database into a new file and syncs it. This is one read transaction, so
/// other processes can continue to write; the write-ahead log grows until it ends.
///
/// # Errors
/// [`StoreError::Full`] or [`StoreError::Unavailable`]. The partial copy is removed.
pub async fn copy_sqlite(url: &str, to: &Path) -> Result<SchemaState, StoreError> {
    match DatabaseLocation::from_url(url, &OpenOptions::default())? {
        DatabaseLocation::Sqlite(location) => {
            copy(&location, to).await?;
            check_sqlite(to).await
        }
        DatabaseLocation::Postgres(_) => Err(StoreError::Configuration {
            detail: "url: only a SQLite database can be copied as a file".to_owned(),
            expected: "sqlite://path/to/file.db",
        }),
    }
}

/// Checks that a file is an intact Yunling database that this release understands.
///
/// # Errors
/// [`StoreError::Unavailable`] if it is damaged; [`StoreError::Schema`] if a newer release wrote it
/// or it is not a Yunling database.
pub async fn check_sqlite(file: &Path) -> Result<SchemaState, StoreError> {
    let mut connection = open_file(file).await?;
    let result = check(&mut connection).await;
    connection.close().await.map_err(|error| StoreError::from_sqlx(&error))?;
    result
}

/// Checkpoints the write-ahead log of an unused database, so that the main file is complete.
///
/// # Errors
/// [`StoreError::Unavailable`] if the database is in use.
pub async fn checkpoint_wal(file: &Path) -> Result<(), StoreError> {
    let to_store_error = |error: sqlx::Error| StoreError::from_sqlx(&error);
    let mut connection = open_file(file).await?;
    // (busy, frames in the log, frames checkpointed); see sqlite.org/pragma.html.
    let checkpoint: Result<(i64, i64, i64), _> =
        sqlx::query_as("PRAGMA wal_checkpoint(TRUNCATE)").fetch_one(&mut connection).await;
    connection.close().await.map_err(to_store_error)?;
    match checkpoint.map_err(to_store_error)? {
        (0, ..) => Ok(()),
        _ => Err(StoreError::unavailable(Unavailability::Locked, "the write-ahead log is in use")),
    }
}

async fn check(connection: &mut SqliteConnection) -> Result<SchemaState, StoreError> {
    let to_store_error = |error: sqlx::Error| StoreError::from_sqlx(&error);
    let verdict: String = sqlx::query_scalar("PRAGMA quick_check(1)")
        .fetch_one(&mut *connection)
        .await
        .map_err(to_store_error)?;
    if verdict != "ok" {
        return Err(StoreError::unavailable(Unavailability::Damaged, verdict));
    }
    let history_sql = "SELECT version FROM seaql_migrations ORDER BY version";
    let applied: Vec<String> =
        sqlx::query_scalar(history_sql).fetch_all(connection).await.map_err(|error| {
            StoreError::Schema(format!("the file is not a Yunling database: {error}"))
        })?;
    SchemaState::from_history(applied)
}

async fn open_file(file: &Path) -> Result<SqliteConnection, StoreError> {
    let url = format!("sqlite://{}", file.display());
    match DatabaseLocation::from_url(&url, &OpenOptions::default())? {
        DatabaseLocation::Sqlite(location) => location.standalone_connection().await,
        DatabaseLocation::Postgres(_) => unreachable!("the URL was made for SQLite above"),
    }
}

async fn copy(location: &SqliteLocation, to: &Path) -> Result<(), StoreError> {
    let result = try_copy(location, to).await;
    if result.is_err() {
        // Remove a partial copy. The file may not exist.
        let _ = fs::remove_file(to);
    }
    result
}

async fn try_copy(location: &SqliteLocation, to: &Path) -> Result<(), StoreError> {
    let mut connection = location.standalone_connection().await?;
    let target = to.to_string_lossy().replace('\'', "''");
    let result = connection.execute(sqlx::AssertSqlSafe(format!("VACUUM INTO '{target}'"))).await;
    connection.close().await.map_err(|error| StoreError::from_sqlx(&error))?;
    result.map_err(|error| StoreError::from_sqlx(&error))?;
    let synced = File::open(to).and_then(|file| file.sync_all());
    synced.map_err(|error| StoreError::unavailable(Unavailability::Io, error))
}

/// Copies the database before `migration` changes it, and removes the oldest copies.
pub(crate) async fn before_migration(
    location: &SqliteLocation,
    backups: &MigrationBackups,
    migration: &str,
) -> Result<(), StoreError> {
    let describe = |error: &dyn std::fmt::Display| {
        format!(
            "failed to write the pre-migration copy to {}: {error}; nothing was changed: free up disk space, or set `database.copy_before_migration: false`",
            backups.dir.display()
        )
    };
    fs::create_dir_all(&backups.dir)
        .map_err(|error| StoreError::unavailable(Unavailability::Io, describe(&error)))?;
    let stamp = DateTime::from_timestamp_micros(backups.now.0).unwrap_or_default();
    let name = format!("{COPY_PREFIX}{migration}-{}.db", stamp.format("%Y%m%dT%H%M%S%6fZ"));
    let to = backups.dir.join(name);
    copy(location, &to).await.map_err(|error| match error {
        StoreError::Full(_) => StoreError::Full(describe(&error)),
        StoreError::Unavailable { reason, .. } => StoreError::unavailable(reason, describe(&error)),
        other => other,
    })?;
    tracing::info!(copy = %to.display(), migration, "copied the database before a migration");
    remove_old_copies(&backups.dir);
    Ok(())
}

fn remove_old_copies(dir: &Path) {
    let is_copy = |path: &PathBuf| {
        let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
        name.starts_with(COPY_PREFIX) && name.ends_with(".db")
    };
    let modified_at = |path: &PathBuf| fs::metadata(path).and_then(|meta| meta.modified()).ok();
    let entries = fs::read_dir(dir).into_iter().flatten().flatten();
    let mut copies: Vec<PathBuf> = entries.map(|entry| entry.path()).filter(is_copy).collect();
    copies.sort_by_key(modified_at);
    let excess = copies.len().saturating_sub(MAX_COPIES);
    for old in &copies[..excess] {
        if let Err(error) = fs::remove_file(old) {
            tracing::warn!(copy = %old.display(), %error, "failed to remove an old database copy");
        }
    }
}

/// Marks the queued attempts of a restored database as interrupted calls of `node`, which closes
/// them at start-up without dialling. The node may have dialled them after the backup was taken.
/// Returns the number marked.
pub async fn mark_queued_interrupted(
    tx: &impl ConnectionTrait,
    node: NodeNumber,
    taken_at: Micros,
) -> Result<u64, StoreError> {
    crate::db::backend::execute(tx, "DELETE FROM queue_call", Vec::new()).await?;
    Ok(mark_queued_interrupted_query(node, taken_at).exec(tx).await?.rows_affected)
}

pub(crate) fn mark_queued_interrupted_query(
    node: NodeNumber,
    taken_at: Micros,
) -> sea_orm::UpdateMany<Entity> {
    Entity::update_many()
        .col_expr(Column::State, Expr::value(AttemptState::Invited as i16))
        .col_expr(Column::Node, Expr::value(node.to_string()))
        .col_expr(Column::LeaseUntil, Expr::value(taken_at.0))
        .col_expr(Column::InvitedAt, Expr::col(Column::InvitedAt).if_null(taken_at.0))
        .filter(Column::State.is_in([AttemptState::Queued as i16, AttemptState::Claimed as i16]))
}
