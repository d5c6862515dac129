//! Runs sea-orm's statements on SQLite directly, on the calling thread. sqlx hands every statement
//! to another thread, which costs more than most statements do.
//!
//! sea-orm needs each value of such a row in exactly the type that is decoded from it, and reads
//! any other as NULL. A table's column gets the type of its entity field. A computed column has
//! only SQLite's storage class, so decode it as `i64`, `f64`, `String` or `Vec<u8>`.
//!
//! Results are constructed through `MockDatabase`, because sea-orm 2.0.4 has no other public
//! constructor: its `proxy` feature does not compile together with `sqlx-sqlite`.

use std::collections::BTreeMap;

use rusqlite::fallible_iterator::FallibleIterator;
use rusqlite::types::{FromSql, FromSqlError, FromSqlResult, ValueRef};
use rusqlite::{Batch, CachedStatement, Connection, Error, Result, Row, StatementStatus};
use sea_orm::{
    ColumnType, DbBackend, ExecResult, MockDatabase, MockDatabaseTrait, MockExecResult,
    QueryResult, Statement, Value,
};

use crate::entity::column_types;

pub(crate) fn execute(connection: &Connection, statement: &Statement) -> Result<ExecResult> {
    run_to_end(&mut *prepare(connection, statement)?)?;
    Ok(last_result(connection))
}

/// Runs statements that have no parameters, without caching them.
pub(crate) fn execute_script(connection: &Connection, sql: &str) -> Result<ExecResult> {
    let mut script = Batch::new(connection, sql);
    while let Some(mut statement) = script.next()? {
        run_to_end(&mut statement)?;
    }
    Ok(last_result(connection))
}

/// Returns the first `limit` rows.
pub(crate) fn query(
    connection: &Connection,
    statement: &Statement,
    limit: usize,
) -> Result<Vec<QueryResult>> {
    let mut prepared = prepare(connection, statement)?;
    let (mut rows, mut columns, mut results) = (prepared.raw_query(), None, Vec::new());
    while results.len() < limit
        && let Some(row) = rows.next()?
    {
        let columns = columns.get_or_insert_with(|| describe(row.as_ref()));
        results.push(convert_row(row, columns)?);
    }
    let mut constructor = MockDatabase::new(DbBackend::Sqlite).append_query_results([results]);
    Ok(constructor.query(0, no_statement()).expect("the rows were appended"))
}

fn prepare<'c>(connection: &'c Connection, statement: &Statement) -> Result<CachedStatement<'c>> {
    // SQLite replans a statement on every run if its limit is a bare parameter, as sea-orm's are.
    let sql = &statement.sql;
    let rewritten = sql.ends_with(" LIMIT ?").then(|| format!("{sql} + 0"));
    let mut prepared = connection.prepare_cached(rewritten.as_ref().unwrap_or(sql))?;
    if prepared.reset_status(StatementStatus::RePrepare) > 0 {
        tracing::trace!(target: "yunling_store::sql", "SQLite replanned this statement's last run");
    }
    bind(&mut prepared, statement.values.as_ref().map_or(&[], |values| &values.0))?;
    Ok(prepared)
}

/// Binds parameters as sqlx does, so that both drivers store the same bytes.
pub(crate) fn bind(statement: &mut rusqlite::Statement<'_>, values: &[Value]) -> Result<()> {
    for (index, value) in (1_usize..).zip(values) {
        match value {
            Value::Bool(value) => statement.raw_bind_parameter(index, value),
            Value::TinyInt(value) => statement.raw_bind_parameter(index, value),
            Value::SmallInt(value) => statement.raw_bind_parameter(index, value),
            Value::Int(value) => statement.raw_bind_parameter(index, value),
            Value::BigInt(value) => statement.raw_bind_parameter(index, value),
            Value::TinyUnsigned(value) => statement.raw_bind_parameter(index, value),
            Value::SmallUnsigned(value) => statement.raw_bind_parameter(index, value),
            Value::Unsigned(value) => statement.raw_bind_parameter(index, value),
            Value::BigUnsigned(value) => {
                let value = value.map(i64::try_from).transpose();
                let value = value.map_err(|error| Error::ToSqlConversionFailure(error.into()))?;
                statement.raw_bind_parameter(index, value)
            }
            Value::Float(value) => statement.raw_bind_parameter(index, value),
            Value::Double(value) => statement.raw_bind_parameter(index, value),
            Value::String(value) => statement.raw_bind_parameter(index, value),
            Value::Char(value) => statement.raw_bind_parameter(index, value.map(String::from)),
            Value::Bytes(value) => statement.raw_bind_parameter(index, value),
            Value::Json(value) => {
                statement.raw_bind_parameter(index, value.as_ref().map(ToString::to_string))
            }
            _ => Err(Error::ToSqlConversionFailure(
                format!("parameter {index} has an unsupported type").into(),
            )),
        }?;
    }
    Ok(())
}

fn run_to_end(statement: &mut rusqlite::Statement<'_>) -> Result<()> {
    let mut rows = statement.raw_query();
    while rows.next()?.is_some() {}
    Ok(())
}

fn last_result(connection: &Connection) -> ExecResult {
    let result = MockExecResult {
        last_insert_id: connection.last_insert_rowid().cast_unsigned(),
        rows_affected: connection.changes(),
    };
    let mut constructor = MockDatabase::new(DbBackend::Sqlite).append_exec_results([result]);
    constructor.execute(0, no_statement()).expect("the result was appended")
}

fn no_statement() -> Statement {
    Statement::from_string(DbBackend::Sqlite, "")
}

struct ResultColumn {
    name: String,
    /// sea-orm keeps a row's values sorted by key, and takes that order for the columns' positions.
    /// Each value is therefore stored under this key too, which sorts before any name.
    position_key: String,
    entity_type: Option<&'static ColumnType>,
}

fn describe(statement: &rusqlite::Statement<'_>) -> Vec<ResultColumn> {
    let columns = statement.columns_with_metadata().into_iter().zip('\0'..);
    let columns = columns.map(|(column, position)| ResultColumn {
        name: column.name().to_owned(),
        position_key: String::from_iter(['\0', position]),
        entity_type: column
            .table_name()
            .and_then(|table| column_types::find(table, column.origin_name()?)),
    });
    columns.collect()
}

fn convert_row(row: &Row<'_>, columns: &[ResultColumn]) -> Result<BTreeMap<String, Value>> {
    let mut values = Vec::with_capacity(2 * columns.len());
    for (index, column) in columns.iter().enumerate() {
        let stored = row.get_ref(index)?;
        let value = convert(stored, column.entity_type).map_err(|error| {
            Error::FromSqlConversionFailure(index, stored.data_type(), error.into())
        })?;
        values.push((column.position_key.clone(), value.clone()));
        values.push((column.name.clone(), value));
    }
    Ok(values.into_iter().collect())
}

fn convert(stored: ValueRef<'_>, entity_type: Option<&ColumnType>) -> FromSqlResult<Value> {
    Ok(match (stored, entity_type) {
        (ValueRef::Null, _) => Value::String(None),
        (_, Some(ColumnType::Boolean)) => bool::column_result(stored)?.into(),
        (_, Some(ColumnType::SmallInteger)) => i16::column_result(stored)?.into(),
        (_, Some(ColumnType::Integer)) => i32::column_result(stored)?.into(),
        (_, Some(ColumnType::Json | ColumnType::JsonBinary)) => {
            let json = serde_json::from_slice::<serde_json::Value>(stored.as_bytes()?);
            json.map_err(|error| FromSqlError::Other(error.into()))?.into()
        }
        (_, Some(ColumnType::Blob | ColumnType::VarBinary(_))) | (ValueRef::Blob(_), _) => {
            stored.as_bytes()?.into()
        }
        (ValueRef::Integer(number), _) => number.into(),
        (ValueRef::Real(number), _) => number.into(),
        (ValueRef::Text(_), _) => stored.as_str()?.into(),
    })
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::db::backend::{statement, values};

    #[test]
    fn columns_decode_by_name_and_position_with_their_entity_types() {
        let connection = Connection::open_in_memory().unwrap();
        execute_script(&connection, "CREATE TABLE \"call\" (mos, figures, no_media, trunk)")
            .unwrap();
        let run = |sql: &str, values| {
            query(&connection, &statement(DbBackend::Sqlite, sql, values), 1).unwrap().remove(0)
        };
        let (columns, figures) = ("mos AS score, figures, no_media, trunk", json!({ "名": 1 }));
        let insert = format!("INSERT INTO \"call\" VALUES (?, ?, ?, ?) RETURNING {columns}");
        for row in [
            run(&insert, values![41_i16, figures.clone(), true, None::<String>]),
            run(&format!("SELECT {columns} FROM \"call\""), Vec::new()),
            run(&format!("SELECT * FROM (SELECT {columns} FROM \"call\" LIMIT 5)"), Vec::new()),
            run("UPDATE \"call\" SET trunk = NULL RETURNING *, mos AS score", Vec::new()),
        ] {
            let expected = (Some(41_i16), Some(figures.clone()), Some(true), None::<String>);
            assert_eq!(expected, row.try_get_many_by_index().unwrap());
            assert_eq!(row.try_get::<i16>("", "score").unwrap(), 41);
        }
        let computed = run("SELECT MAX(mos), 0.5, 'a', x'01' FROM \"call\"", Vec::new());
        let expected = (41_i64, 0.5_f64, "a".to_owned(), vec![1_u8]);
        assert_eq!(expected, computed.try_get_many_by_index().unwrap());
    }
}
