//! The columns of a search result. They are read by position, because an export reads millions of
//! rows and reading by name costs a lookup per value.

use rusqlite::types::{FromSql, ValueRef};
use sea_orm::{ConnectionTrait, DatabaseConnection, DbBackend, Statement};

use crate::StoreError;
use crate::cdrs::calls::Cdr;
use crate::cdrs::packed_rows;
use crate::db::sqlite;
use crate::entity::cdrs::call::Model;

/// Columns of `"call" AS c`, in the order of [`Model`]'s fields. The media statistics are omitted
/// to avoid parsing their JSON, and the cost because tenants may not read it.
pub(crate) const COLUMNS: &str = "c.call_id, c.conversation_id, c.request_id, c.application, \
    c.kind, c.from_number, c.to_number, c.trunk, c.started_at, c.ring_at, c.answered_at, \
    c.ended_at, c.duration_s, c.result, c.reason, c.cause, c.fault, c.sip_code, c.q850, \
    c.input_key, c.rule, c.leg, c.bye_type, c.hangup_reason, c.agent, c.queue, c.role, c.no_media, \
    c.mos, c.announcement, c.charge, c.rating";

/// Less than a usual packed row, so that a page's records are not reallocated.
const PACKED_ROW_BYTES: usize = 400;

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
            return read_postgres(self, statement).await;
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

pub(super) async fn read_postgres(
    connection: &impl ConnectionTrait,
    mut statement: Statement,
) -> Result<Vec<Cdr>, StoreError> {
    statement.sql = packed_rows::pack(&statement.sql);
    let result = connection.query_one_raw(statement).await?;
    let result = result.as_ref().and_then(|result| result.try_as_pg_row());
    let result = result.ok_or_else(|| undecodable("no result"))?;
    let mut bytes: &[u8] = sqlx::Row::try_get(result, 0_usize).map_err(undecodable)?;
    let (mut row, mut records) = (Vec::new(), Vec::with_capacity(bytes.len() / PACKED_ROW_BYTES));
    while !bytes.is_empty() {
        packed_rows::take_row(&mut bytes, &mut row)
            .ok_or_else(|| undecodable("a malformed row"))?;
        records.push(decode(&row)?);
    }
    Ok(records)
}

/// A row whose values are still in the driver's buffer.
trait DriverRow {
    fn value<T: FromSql>(&self, index: usize) -> Result<T, StoreError>;
}

impl DriverRow for rusqlite::Row<'_> {
    fn value<T: FromSql>(&self, index: usize) -> Result<T, StoreError> {
        self.get(index).map_err(undecodable)
    }
}

impl DriverRow for Vec<ValueRef<'_>> {
    fn value<T: FromSql>(&self, index: usize) -> Result<T, StoreError> {
        let value = self.get(index).ok_or_else(|| undecodable("too few columns"))?;
        T::column_result(*value).map_err(undecodable)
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
        charge: row.value(30)?,
        rating: row.value(31)?,
        cost: None,
        account: String::new(),
        figures: None,
    })
}
