//! SQL helpers that hide the differences between SQLite and PostgreSQL.
use std::collections::HashSet;
use std::fmt::Write as _;
use std::hash::Hash;
use std::time::Duration;

use sea_orm::{
    ActiveModelTrait, ConnectionTrait, DbBackend, EntityName, EntityTrait, IdenStatic, Iterable,
    SqliteTransactionMode, Statement, TransactionOptions, TryGetableMany, Value,
};

use crate::{StoreError, Unavailability};

/// Longer than the server's statement timeout, so it fires only if the server or the network fails
/// silently.
const READ_TIMEOUT: Duration = Duration::from_secs(12);

/// The arbitrary PostgreSQL advisory lock key that serialises decisions about callees and funds.
pub(crate) const DIAL_LOCK: i64 = 0x0079_756E_6361_6D70;

/// Rows per `INSERT`. SQLite allows 32,766 parameters.
const INSERT_ROWS: usize = 256;

/// Limits a read's duration, so that a lost response cannot stall a polling loop. The driver sets
/// no keep-alive, so a connection to a vanished host may wait for ever.
pub(crate) async fn with_read_timeout<T>(
    read: impl Future<Output = Result<T, StoreError>>,
) -> Result<T, StoreError> {
    tokio::time::timeout(READ_TIMEOUT, read).await.unwrap_or_else(|_| {
        let detail = format!("a read timed out after {} s", READ_TIMEOUT.as_secs());
        Err(StoreError::unavailable(Unavailability::NoConnection, detail))
    })
}

/// Counts a statement, and logs its text at trace level. Parameters are never logged.
pub(crate) fn record_statement(connection: &'static str, sql: &str) {
    metrics::counter!("yunling_store_statements_total", "connection" => connection).increment(1);
    tracing::trace!(target: "yunling_store::sql", connection, sql);
}

/// Options for a write transaction. SQLite uses IMMEDIATE, because a deferred transaction that
/// reads before it writes fails at once if another process wrote in between.
pub(crate) fn write_transaction() -> TransactionOptions {
    TransactionOptions {
        sqlite_transaction_mode: Some(SqliteTransactionMode::Immediate),
        ..TransactionOptions::default()
    }
}

/// Builds a statement from SQL with `?` placeholders, numbering them for PostgreSQL. The SQL must
/// contain no other question mark.
pub(crate) fn statement(backend: DbBackend, sql: &str, values: Vec<Value>) -> Statement {
    if backend != DbBackend::Postgres {
        return Statement::from_sql_and_values(backend, sql, values);
    }
    let mut numbered = String::with_capacity(sql.len() + values.len());
    for (index, part) in sql.split('?').enumerate() {
        if index > 0 {
            let _ = write!(numbered, "${index}");
        }
        numbered.push_str(part);
    }
    Statement::from_sql_and_values(backend, numbered, values)
}

/// Builds the text and parameters of a `VALUES` list.
///
/// Pads the row count to a power of four with `empty`, which the statement must ignore. Each length
/// is a distinct statement, and a connection caches only a few hundred.
pub(crate) fn values_list<const COLUMNS: usize>(
    rows: impl Iterator<Item = [Value; COLUMNS]>,
    empty: &[Value; COLUMNS],
) -> (String, Vec<Value>) {
    pad(rows.flatten().collect(), empty)
}

fn pad(mut values: Vec<Value>, empty: &[Value]) -> (String, Vec<Value>) {
    let count = values.len() / empty.len();
    let mut padded_count = 1;
    while padded_count < count {
        padded_count *= 4;
    }
    for _ in count..padded_count {
        values.extend(empty.iter().cloned());
    }
    let row = format!("({})", vec!["?"; empty.len()].join(", "));
    (vec![row; padded_count].join(", "), values)
}

/// Runs `update` once for all `rows`, and returns the `id` of each changed row. A table row changes
/// if its `id` equals the input column `new_id` and it meets `condition`. Both SQL fragments can
/// name the input's `columns`.
pub(crate) async fn update_from<K: TryGetableMany + Eq + Hash, const COLUMNS: usize>(
    tx: &impl ConnectionTrait,
    columns: &str,
    rows: Vec<[Value; COLUMNS]>,
    update: &str,
    condition: &str,
) -> Result<HashSet<K>, StoreError> {
    let ids = update_from_returning(tx, columns, rows, update, condition, "id").await?;
    Ok(ids.into_iter().collect())
}

/// Like [`update_from`], but returns the given columns of each changed row.
pub(crate) async fn update_from_returning<T: TryGetableMany, const COLUMNS: usize>(
    tx: &impl ConnectionTrait,
    columns: &str,
    rows: Vec<[Value; COLUMNS]>,
    update: &str,
    condition: &str,
    returning: &str,
) -> Result<Vec<T>, StoreError> {
    let Some(first) = rows.first() else { return Ok(Vec::new()) };
    let empty = first.each_ref().map(Value::as_null);
    let (rows, values) = self::values_list(rows.into_iter(), &empty);
    let join = join_by_key(tx.get_database_backend());
    let sql = format!(
        "WITH input_rows ({columns}) AS (VALUES {rows}) {update} {join} AND ({condition}) \
         RETURNING {returning}"
    );
    query(tx, &sql, values).await
}

/// Joins `input_rows` to the updated table so that each row is looked up by its key.
fn join_by_key(backend: DbBackend) -> &'static str {
    match backend {
        // An equality allows a hash join over the whole table. PostgreSQL chooses it while the
        // table is small, and keeps the plan as the table grows.
        DbBackend::Postgres => "FROM input_rows WHERE id BETWEEN new_id AND new_id",
        // Given 256 rows, SQLite would otherwise index the input and scan the whole table.
        _ => "FROM input_rows NOT INDEXED WHERE id = new_id",
    }
}

/// Inserts rows with few distinct statements, as [`values_list`] does. All rows must set the same
/// columns, and the first of these must not be null.
pub(crate) async fn insert_all<A: ActiveModelTrait + Send>(
    tx: &impl ConnectionTrait,
    rows: Vec<A>,
) -> Result<(), StoreError> {
    for statement in insert_statements(tx.get_database_backend(), rows) {
        tx.execute_raw(statement).await?;
    }
    Ok(())
}

fn insert_statements<A: ActiveModelTrait>(backend: DbBackend, mut rows: Vec<A>) -> Vec<Statement> {
    let Some(first) = rows.first() else { return Vec::new() };
    let columns = <A::Entity as EntityTrait>::Column::iter();
    let columns: Vec<_> = columns.filter(|column| !first.is_not_set(*column)).collect();
    let names: Vec<_> = columns.iter().map(|column| format!("\"{}\"", column.as_str())).collect();
    let (table, names) = (A::Entity::default().table_name(), names.join(", "));
    let insert = |chunk: &mut [A]| {
        let mut values = Vec::with_capacity(chunk.len() * columns.len());
        for row in chunk {
            values.extend(columns.iter().filter_map(|column| row.take(*column).into_value()));
        }
        let empty: Vec<_> = values[..columns.len()].iter().map(Value::as_null).collect();
        let (rows, values) = pad(values, &empty);
        let sql = format!(
            "INSERT INTO \"{table}\" ({names}) SELECT * FROM (VALUES {rows}) AS input_rows \
             WHERE column1 IS NOT NULL"
        );
        statement(backend, &sql, values)
    };
    rows.chunks_mut(INSERT_ROWS).map(insert).collect()
}

/// Builds the condition that `column` is among the results of `select`. On PostgreSQL the subquery
/// skips locked rows and is evaluated once, up front: otherwise it could run repeatedly within one
/// statement and pick different rows each time.
pub(crate) fn in_unlocked_rows(backend: DbBackend, column: &str, select: &str) -> String {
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
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::{OpenOptions, Store, WritePriority};

    #[tokio::test]
    async fn sqlite_updates_any_number_of_rows_by_key() {
        let dir = tempfile::tempdir().unwrap();
        let url = format!("sqlite://{}", dir.path().join("yunling.db").display());
        let store = Store::open(&url, OpenOptions::default()).await.unwrap();
        for table in ["attempt", "request", "delivery"] {
            for count in [1, 4, 16, 64, 256, 1_024] {
                let rows = (0..count).map(|id| [id.into(), "a".into()]);
                let (rows, values) = values_list(rows, &[0.into(), "".into()]);
                let sql = format!(
                    "EXPLAIN QUERY PLAN WITH input_rows (new_id, new_account) AS (VALUES {rows}) \
                     UPDATE {table} SET state = 1 {} AND account || '' = new_account",
                    join_by_key(DbBackend::Sqlite)
                );
                let plan = store.writer().write(WritePriority::Live, move |tx| {
                    Box::pin(async move { query(tx, &sql, values).await })
                });
                let plan: Vec<(i64, i64, i64, String)> = plan.await.unwrap();
                let search = format!("SEARCH {table}");
                assert!(plan.iter().any(|step| step.3.starts_with(&search)), "{count}: {plan:?}");
            }
        }
    }

    #[test]
    fn row_count_is_padded_to_a_power_of_four() {
        for (count, padded_count) in [(1, 1), (2, 4), (4, 4), (5, 16), (200, 256)] {
            let given = (0..count).map(|n| [Value::from(n), Value::from("x")]);
            let (text, values) = values_list(given, &[Value::from(-1), Value::from("")]);
            assert_eq!(
                (text.matches("(?, ?)").count(), values.len()),
                (padded_count, padded_count * 2)
            );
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
