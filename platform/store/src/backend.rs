//! What differs between the databases.
use std::time::Duration;

use sea_orm::{ConnectionTrait, TryGetableMany};
use sea_orm::{DbBackend, SqliteTransactionMode, Statement, TransactionOptions, Value};

use crate::{StoreError, Unavailability};

/// Longer than the server lets a statement take: reached only where the server, or the way to it, is
/// silently gone.
const READ_LIMIT: Duration = Duration::from_secs(12);

/// A read that a loop goes round with: one whose answer never comes must not stop the loop. (The
/// driver sets no keep-alive, so a connection to a machine that vanished may wait for ever.)
pub(crate) async fn in_time<T>(
    read: impl Future<Output = Result<T, StoreError>>,
) -> Result<T, StoreError> {
    tokio::time::timeout(READ_LIMIT, read).await.unwrap_or_else(|_| {
        let detail = format!("a read timed out after {} s", READ_LIMIT.as_secs());
        Err(StoreError::unavailable(Unavailability::NoConnection, detail))
    })
}

/// How every write transaction begins: on SQLite IMMEDIATE, because a deferred transaction that
/// reads before it writes fails at once when another process has written in between.
pub(crate) fn write_transaction() -> TransactionOptions {
    TransactionOptions {
        sqlite_transaction_mode: Some(SqliteTransactionMode::Immediate),
        ..TransactionOptions::default()
    }
}

/// A statement written with `?` for each parameter, which PostgreSQL numbers. The text must have
/// no other question mark.
pub(crate) fn statement(backend: DbBackend, sql: &str, values: Vec<Value>) -> Statement {
    if backend != DbBackend::Postgres {
        return Statement::from_sql_and_values(backend, sql, values);
    }
    let mut numbered = String::with_capacity(sql.len() + values.len());
    for (index, part) in sql.split('?').enumerate() {
        if index > 0 {
            numbered.push_str(&format!("${index}"));
        }
        numbered.push_str(part);
    }
    Statement::from_sql_and_values(backend, numbered, values)
}

/// The rows of a `VALUES` list, as text and parameters. Their number is brought up to a power of four by
/// repeating `empty`, which the statement must pass over: each length is another statement, and the
/// connections keep a few hundred of them prepared.
pub(crate) fn rows<const COLUMNS: usize>(
    rows: impl Iterator<Item = [Value; COLUMNS]>,
    empty: &[Value; COLUMNS],
) -> (String, Vec<Value>) {
    let mut values: Vec<Value> = rows.flatten().collect();
    let count = values.len() / COLUMNS;
    let mut padded = 1;
    while padded < count {
        padded *= 4;
    }
    for _ in count..padded {
        values.extend(empty.iter().cloned());
    }
    let row = format!("({})", ["?"; COLUMNS].join(", "));
    (vec![row; padded].join(", "), values)
}

/// The condition that `column` is among the rows that `select` picks. On PostgreSQL the rows are
/// picked once, before anything else: a subquery that skips locked rows may otherwise be run again
/// and again within one statement, and pick others each time.
pub(crate) fn among(backend: DbBackend, column: &str, select: &str) -> String {
    match backend {
        DbBackend::Postgres => {
            format!("{column} = ANY (ARRAY({select} FOR UPDATE SKIP LOCKED))")
        }
        _ => format!("{column} IN ({select})"),
    }
}

/// Runs a statement and returns how many rows it changed.
pub(crate) async fn execute(
    tx: &impl ConnectionTrait,
    sql: &str,
    values: Vec<Value>,
) -> Result<u64, StoreError> {
    Ok(tx.execute_raw(statement(tx.get_database_backend(), sql, values)).await?.rows_affected())
}

/// Reads a query's rows as tuples.
pub(crate) async fn query<T: TryGetableMany>(
    connection: &impl ConnectionTrait,
    sql: &str,
    values: Vec<Value>,
) -> Result<Vec<T>, StoreError> {
    let rows =
        connection.query_all_raw(statement(connection.get_database_backend(), sql, values)).await?;
    rows.iter().map(|row| Ok(row.try_get_many_by_index()?)).collect()
}

/// The parameters of a statement.
macro_rules! values {
    ($($value:expr),* $(,)?) => { vec![$(sea_orm::Value::from($value)),*] };
}
pub(crate) use values;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_come_in_few_numbers() {
        for (count, padded) in [(1, 1), (2, 4), (4, 4), (5, 16), (200, 256)] {
            let given = (0..count).map(|n| [Value::from(n), Value::from("x")]);
            let (text, values) = rows(given, &[Value::from(-1), Value::from("")]);
            assert_eq!((text.matches("(?, ?)").count(), values.len()), (padded, padded * 2));
        }
    }

    #[test]
    fn parameters_are_numbered_for_postgresql_only() {
        let sql = "SELECT 1 WHERE a = ? AND b = ?";
        let values = || vec![Value::from(1), Value::from(2)];
        assert_eq!(statement(DbBackend::Sqlite, sql, values()).sql, sql);
        assert_eq!(
            statement(DbBackend::Postgres, sql, values()).sql,
            "SELECT 1 WHERE a = $1 AND b = $2"
        );
    }
}
