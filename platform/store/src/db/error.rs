use std::str::FromStr;

use sea_orm::{DbErr, RuntimeErr, SqlErr, sqlx};
use yunling_domain::Fault;

use crate::WritePriority;

/// A failed store operation.
#[derive(Debug, Clone, thiserror::Error)]
pub enum StoreError {
    /// The disk is full or the database has reached its size limit. The operation stored nothing.
    #[error("the database is full: {0}")]
    Full(String),
    /// The database cannot currently be reached, read or written. The operation stored nothing,
    /// unless the reason is [`Unavailability::CommitUnknown`].
    #[error("the database is unavailable ({reason}): {detail}")]
    Unavailable {
        reason: Unavailability,
        /// The database's error message.
        detail: String,
    },
    /// The writer's queue is full, so the operation was rejected without running.
    #[error("{capacity} {priority} operations are already waiting for the database")]
    Overloaded { priority: WritePriority, capacity: usize },
    /// The row already exists, or is not in the required state.
    #[error("conflict: {0}")]
    Conflict(String),
    /// The account has no such row.
    #[error("no such {0}")]
    NotFound(&'static str),
    /// The client sent an invalid page cursor.
    #[error("cursor: expected the `nextCursor` of an earlier page, unchanged")]
    BadCursor,
    /// The schema cannot be used by this release.
    #[error("schema: {0}")]
    Schema(String),
    /// A setting is invalid.
    #[error("database: {detail}: expected {expected}")]
    Configuration {
        /// The setting and its value.
        detail: String,
        /// A description of the valid values.
        expected: &'static str,
    },
    /// Another process runs under this node number.
    #[error(
        "node {node} is in use: {detail}; give this process another `node`, or stop the other process"
    )]
    NodeTaken { node: String, detail: String },
    /// A stored row cannot be decoded, because of a bug or an external change.
    #[error("{table}: cannot parse {detail}")]
    Undecodable { table: &'static str, detail: String },
    /// The operation panicked and was rolled back. Other operations are unaffected.
    #[error("a database operation panicked: {0}")]
    Panicked(String),
    /// The operation exceeded [`OpenOptions::operation_limit_ms`](crate::OpenOptions) and was
    /// rolled back.
    #[error("a database operation timed out after {limit_ms} ms")]
    TooSlow { limit_ms: u64 },
    /// The store is closing and rejected the operation.
    #[error("the store is closed")]
    Closed,
    /// The database rejected a statement, which indicates a bug.
    #[error("the database refused a statement: {0}")]
    Statement(String),
}

/// The reason why the database is unavailable.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, thiserror::Error)]
pub enum Unavailability {
    /// Timed out waiting for another process's write lock.
    #[error("locked by another process")]
    Locked,
    /// The file, the file system or the server's session is read-only.
    #[error("read-only")]
    ReadOnly,
    /// Reading or writing the file failed.
    #[error("input/output failure")]
    Io,
    /// The file cannot be opened.
    #[error("cannot be opened")]
    CannotOpen,
    /// The file is corrupt or is not a database.
    #[error("damaged")]
    Damaged,
    /// The connection was refused, was lost or timed out.
    #[error("no connection")]
    NoConnection,
    /// The transaction was rolled back after an earlier failure, or in favour of another
    /// transaction.
    #[error("transaction rolled back")]
    RolledBack,
    /// PostgreSQL aborted the statement to resolve a deadlock.
    #[error("deadlock")]
    Deadlock,
    /// The connection was lost during a commit, and the server did not return in time to confirm
    /// the outcome. The caller must check by key, or write again.
    #[error("commit outcome unknown")]
    CommitUnknown,
}

impl StoreError {
    /// Blames the client for a missing row, a conflict or a bad cursor, and the platform otherwise.
    pub fn fault(&self) -> Fault {
        match self {
            Self::Conflict(_) | Self::NotFound(_) | Self::BadCursor => Fault::Client,
            Self::Full(_)
            | Self::Unavailable { .. }
            | Self::Overloaded { .. }
            | Self::Schema(_)
            | Self::Configuration { .. }
            | Self::NodeTaken { .. }
            | Self::Undecodable { .. }
            | Self::Panicked(_)
            | Self::TooSlow { .. }
            | Self::Closed
            | Self::Statement(_) => Fault::Platform,
        }
    }

    /// Whether retrying the same operation later may succeed.
    pub fn is_transient(&self) -> bool {
        matches!(
            self,
            Self::Full(_)
                | Self::Unavailable { .. }
                | Self::Overloaded { .. }
                | Self::TooSlow { .. }
        )
    }

    pub(crate) fn is_deadlock(&self) -> bool {
        matches!(self, Self::Unavailable { reason: Unavailability::Deadlock, .. })
    }

    pub(crate) fn unavailable(reason: Unavailability, detail: impl ToString) -> Self {
        Self::Unavailable { reason, detail: detail.to_string() }
    }

    /// Converts a driver error.
    pub(crate) fn from_sqlx(error: &sqlx::Error) -> Self {
        match error {
            sqlx::Error::Database(database) => {
                let code = database.code().unwrap_or_default();
                if database.try_downcast_ref::<sqlx::sqlite::SqliteError>().is_some() {
                    from_sqlite_code(code.parse().unwrap_or_default(), database.message())
                } else {
                    from_postgres_code(&code, database.message())
                }
            }
            // From `sqlite_error`.
            sqlx::Error::AnyDriverError(cause) => {
                cause.downcast_ref().cloned().unwrap_or_else(|| Self::Statement(cause.to_string()))
            }
            sqlx::Error::RowNotFound => Self::NotFound("row"),
            sqlx::Error::Io(_)
            | sqlx::Error::Tls(_)
            | sqlx::Error::Protocol(_)
            | sqlx::Error::PoolTimedOut
            | sqlx::Error::PoolClosed
            | sqlx::Error::WorkerCrashed => Self::unavailable(Unavailability::NoConnection, error),
            sqlx::Error::BeginFailed => Self::unavailable(Unavailability::RolledBack, error),
            _ => Self::Statement(error.to_string()),
        }
    }
}

/// Parses an enum's stored name. `column` and `table` are for the error.
pub(crate) fn parse_stored<T: FromStr>(
    text: &str,
    table: &'static str,
    column: &str,
) -> Result<T, StoreError> {
    text.parse()
        .map_err(|_| StoreError::Undecodable { table, detail: format!("the {column} {text:?}") })
}

impl From<DbErr> for StoreError {
    fn from(error: DbErr) -> Self {
        if let Some(
            SqlErr::UniqueConstraintViolation(detail)
            | SqlErr::ForeignKeyConstraintViolation(detail),
        ) = error.sql_err()
        {
            return Self::Conflict(detail);
        }
        match &error {
            DbErr::Conn(RuntimeErr::SqlxError(cause))
            | DbErr::Exec(RuntimeErr::SqlxError(cause))
            | DbErr::Query(RuntimeErr::SqlxError(cause)) => Self::from_sqlx(cause),
            DbErr::ConnectionAcquire(_) | DbErr::Conn(_) => {
                Self::unavailable(Unavailability::NoConnection, error)
            }
            DbErr::RecordNotFound(_) | DbErr::RecordNotUpdated => Self::NotFound("row"),
            DbErr::RecordNotInserted => Self::Conflict("the row already exists".to_owned()),
            DbErr::Migration(detail) | DbErr::Custom(detail) => Self::Schema(detail.clone()),
            _ => Self::Statement(error.to_string()),
        }
    }
}

impl From<rusqlite::Error> for StoreError {
    fn from(error: rusqlite::Error) -> Self {
        let code = error.sqlite_error().map_or(0, |cause| cause.extended_code);
        from_sqlite_code(code.unsigned_abs(), &error.to_string())
    }
}

/// Wraps an error so that it passes through sea-orm.
pub(crate) fn driver_error(error: sqlx::Error) -> DbErr {
    DbErr::Exec(RuntimeErr::SqlxError(error.into()))
}

/// Like [`driver_error`], for a direct SQLite connection.
pub(crate) fn sqlite_error(error: rusqlite::Error) -> DbErr {
    driver_error(sqlx::Error::AnyDriverError(StoreError::from(error).into()))
}

/// Maps an SQLite extended result code (sqlite.org/rescode.html). The low byte is the primary code.
fn from_sqlite_code(code: u32, message: &str) -> StoreError {
    let reason = match code & 0xFF {
        13 => return StoreError::Full(message.to_owned()),
        5 | 6 => Unavailability::Locked,
        8 => Unavailability::ReadOnly,
        7 | 10 => Unavailability::Io,
        14 => Unavailability::CannotOpen,
        11 | 26 => Unavailability::Damaged,
        4 | 9 => Unavailability::RolledBack,
        19 => return StoreError::Conflict(message.to_owned()),
        _ => return StoreError::Statement(message.to_owned()),
    };
    StoreError::unavailable(reason, message)
}

/// Maps an SQLSTATE (PostgreSQL manual, appendix A).
fn from_postgres_code(code: &str, message: &str) -> StoreError {
    let reason = match code {
        "53100" => return StoreError::Full(message.to_owned()),
        "25006" => Unavailability::ReadOnly,
        "40P01" => Unavailability::Deadlock,
        "55P03" => Unavailability::Locked,
        // The statement timed out or an operator cancelled it. The connection is still usable.
        "57014" => Unavailability::RolledBack,
        _ => match code.get(..2).unwrap_or_default() {
            "08" | "57" | "53" | "28" => Unavailability::NoConnection,
            "40" | "25" => Unavailability::RolledBack,
            "58" => Unavailability::Io,
            "XX" => Unavailability::Damaged,
            "23" => return StoreError::Conflict(message.to_owned()),
            _ => return StoreError::Statement(message.to_owned()),
        },
    };
    StoreError::unavailable(reason, message)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn maps_database_error_codes() {
        let sqlite: &[(u32, Option<Unavailability>)] = &[
            (5, Some(Unavailability::Locked)),
            (261, Some(Unavailability::Locked)), // BUSY_RECOVERY
            (1032, Some(Unavailability::ReadOnly)), // READONLY_DBMOVED
            (4874, Some(Unavailability::Io)),    // IOERR_SHMSIZE
            (14, Some(Unavailability::CannotOpen)),
            (26, Some(Unavailability::Damaged)),
            (1, None),
        ];
        for (code, expected) in sqlite {
            let actual = match from_sqlite_code(*code, "m") {
                StoreError::Unavailable { reason, .. } => Some(reason),
                _ => None,
            };
            assert_eq!(actual, *expected, "{code}");
        }
        assert!(matches!(from_sqlite_code(13, "m"), StoreError::Full(_)));
        assert!(matches!(from_postgres_code("53100", "m"), StoreError::Full(_)));
        assert!(matches!(
            from_postgres_code("57P01", "m"),
            StoreError::Unavailable { reason: Unavailability::NoConnection, .. }
        ));
        assert!(from_postgres_code("40P01", "m").is_deadlock());
        assert!(matches!(
            from_postgres_code("40001", "m"),
            StoreError::Unavailable { reason: Unavailability::RolledBack, .. }
        ));
        assert!(matches!(from_postgres_code("42601", "m"), StoreError::Statement(_)));
    }
}
