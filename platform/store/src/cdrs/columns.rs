//! The columns of a search result. They are read by position, because an export reads millions of
//! rows and reading by name costs a lookup per value.

use rusqlite::types::FromSql;
use sea_orm::{ConnectionTrait, DatabaseConnection, DbBackend, QueryResult, Statement};
use sqlx::postgres::PgRow;
use sqlx::{Decode, Postgres};

use crate::StoreError;
use crate::cdrs::calls::Cdr;
use crate::db::sqlite;
use crate::entity::cdrs::call::Model;

/// Columns of `"call" AS c`, in the order of [`Model`]'s fields. The media statistics are omitted
/// to avoid parsing their JSON.
pub(crate) const COLUMNS: &str = "c.call_id, c.conversation_id, c.request_id, c.application, \
    c.kind, c.from_number, c.to_number, c.trunk, c.started_at, c.ring_at, c.answered_at, \
    c.ended_at, c.duration_s, c.result, c.reason, c.cause, c.fault, c.sip_code, c.q850, \
    c.input_key, c.rule, c.leg, c.bye_type, c.hangup_reason, c.agent, c.queue, c.role, c.no_media, \
    c.mos, c.announcement";

/// A connection from which pages of records can be read.
pub trait CdrSource: ConnectionTrait {
    /// Runs a statement that selects the columns of a search result.
    fn read_cdrs(
        &self,
        statement: Statement,
    ) -> impl Future<Output = Result<Vec<Cdr>, StoreError>> + Send;
}

impl CdrSource for DatabaseConnection {
    async fn read_cdrs(&self, mut statement: Statement) -> Result<Vec<Cdr>, StoreError> {
        if statement.db_backend == DbBackend::Postgres {
            return decode_postgres(self.query_all_raw(statement).await?);
        }
        // The pool copies each value and sends each row to another thread, which costs more than
        // the query. One JSON array avoids both, and preserves the subquery's order.
        statement.sql =
            format!("SELECT json_group_array(json_array({COLUMNS})) FROM ({}) AS c", statement.sql);
        let Some(row) = self.query_one_raw(statement).await? else { return Ok(Vec::new()) };
        let rows: Vec<Model> =
            serde_json::from_str(&row.try_get_by_index::<String>(0)?).map_err(undecodable)?;
        rows.into_iter().map(Cdr::try_from).collect()
    }
}

pub(super) fn read_sqlite(
    connection: &rusqlite::Connection,
    statement: &Statement,
) -> Result<Vec<Cdr>, StoreError> {
    let mut prepared = connection.prepare_cached(&statement.sql)?;
    if let Some(values) = &statement.values {
        sqlite::bind(&mut prepared, &values.0)?;
    }
    let (mut rows, mut records) = (prepared.raw_query(), Vec::new());
    while let Some(row) = rows.next()? {
        records.push(decode(row)?);
    }
    Ok(records)
}

pub(super) fn decode_postgres(rows: Vec<QueryResult>) -> Result<Vec<Cdr>, StoreError> {
    let mut records = Vec::with_capacity(rows.len());
    for row in rows {
        let row = row.try_as_pg_row().ok_or_else(|| undecodable("not a PostgreSQL row"))?;
        records.push(decode(row)?);
    }
    Ok(records)
}

/// A driver's own row. The ORM's would compare types for each value, and format an error for each
/// null.
trait DriverRow {
    fn value<T: FromSql + for<'r> Decode<'r, Postgres>>(
        &self,
        index: usize,
    ) -> Result<T, StoreError>;
}

impl DriverRow for rusqlite::Row<'_> {
    fn value<T: FromSql>(&self, index: usize) -> Result<T, StoreError> {
        self.get(index).map_err(undecodable)
    }
}

impl DriverRow for PgRow {
    fn value<T: for<'r> Decode<'r, Postgres>>(&self, index: usize) -> Result<T, StoreError> {
        sqlx::Row::try_get_unchecked(self, index).map_err(undecodable)
    }
}

#[cold]
fn undecodable(error: impl ToString) -> StoreError {
    StoreError::Undecodable { table: "call", detail: error.to_string() }
}

fn decode(row: &impl DriverRow) -> Result<Cdr, StoreError> {
    Cdr::try_from(Model {
        call_id: row.value(0)?,
        conversation_id: row.value(1)?,
        request_id: row.value(2)?,
        application: row.value(3)?,
        kind: row.value(4)?,
        from_number: row.value(5)?,
        to_number: row.value(6)?,
        trunk: row.value(7)?,
        started_at: row.value(8)?,
        ring_at: row.value(9)?,
        answered_at: row.value(10)?,
        ended_at: row.value(11)?,
        duration_s: row.value(12)?,
        result: row.value(13)?,
        reason: row.value(14)?,
        cause: row.value(15)?,
        fault: row.value(16)?,
        sip_code: row.value(17)?,
        q850: row.value(18)?,
        input_key: row.value(19)?,
        rule: row.value(20)?,
        leg: row.value(21)?,
        bye_type: row.value(22)?,
        hangup_reason: row.value(23)?,
        agent: row.value(24)?,
        queue: row.value(25)?,
        role: row.value(26)?,
        no_media: row.value(27)?,
        mos: row.value(28)?,
        announcement: row.value(29)?,
        account: String::new(),
        figures: None,
    })
}
