//! The columns of a search result. They are read by position, because an export reads millions of
//! rows and reading by name costs a lookup per value.

use sea_orm::{ConnectionTrait, DbBackend, QueryResult, Statement};

use crate::StoreError;
use crate::cdrs::calls::Cdr;
use crate::entity::cdrs::call::Model;

/// Columns of `"call" AS c`, in the order of [`Model`]'s fields. The media statistics are omitted
/// to avoid parsing their JSON.
pub(crate) const COLUMNS: &str = "c.call_id, c.conversation_id, c.request_id, c.application, \
    c.kind, c.from_number, c.to_number, c.trunk, c.started_at, c.ring_at, c.answered_at, \
    c.ended_at, c.duration_s, c.result, c.reason, c.cause, c.fault, c.sip_code, c.q850, \
    c.input_key, c.rule, c.leg, c.bye_type, c.hangup_reason, c.agent, c.queue, c.role, c.no_media, \
    c.mos, c.announcement";

/// Runs a statement that selects [`COLUMNS`].
pub(crate) async fn read(
    connection: &impl ConnectionTrait,
    mut statement: Statement,
) -> Result<Vec<Cdr>, StoreError> {
    if statement.db_backend == DbBackend::Postgres {
        return connection.query_all_raw(statement).await?.iter().map(decode).collect();
    }
    // SQLite's driver copies each value and sends each row to another thread, which costs more than
    // the query. One JSON array avoids both, and preserves the subquery's order.
    statement.sql =
        format!("SELECT json_group_array(json_array({COLUMNS})) FROM ({}) AS c", statement.sql);
    let Some(row) = connection.query_one_raw(statement).await? else { return Ok(Vec::new()) };
    let rows: Vec<Model> = serde_json::from_str(&row.try_get_by_index::<String>(0)?)
        .map_err(|error| StoreError::Undecodable { table: "call", detail: error.to_string() })?;
    rows.into_iter().map(Cdr::try_from).collect()
}

fn decode(row: &QueryResult) -> Result<Cdr, StoreError> {
    Cdr::try_from(Model {
        call_id: row.try_get_by_index(0)?,
        conversation_id: row.try_get_by_index(1)?,
        request_id: row.try_get_by_index(2)?,
        application: row.try_get_by_index(3)?,
        kind: row.try_get_by_index(4)?,
        from_number: row.try_get_by_index(5)?,
        to_number: row.try_get_by_index(6)?,
        trunk: row.try_get_by_index(7)?,
        started_at: row.try_get_by_index(8)?,
        ring_at: row.try_get_by_index(9)?,
        answered_at: row.try_get_by_index(10)?,
        ended_at: row.try_get_by_index(11)?,
        duration_s: row.try_get_by_index(12)?,
        result: row.try_get_by_index(13)?,
        reason: row.try_get_by_index(14)?,
        cause: row.try_get_by_index(15)?,
        fault: row.try_get_by_index(16)?,
        sip_code: row.try_get_by_index(17)?,
        q850: row.try_get_by_index(18)?,
        input_key: row.try_get_by_index(19)?,
        rule: row.try_get_by_index(20)?,
        leg: row.try_get_by_index(21)?,
        bye_type: row.try_get_by_index(22)?,
        hangup_reason: row.try_get_by_index(23)?,
        agent: row.try_get_by_index(24)?,
        queue: row.try_get_by_index(25)?,
        role: row.try_get_by_index(26)?,
        no_media: row.try_get_by_index(27)?,
        mos: row.try_get_by_index(28)?,
        announcement: row.try_get_by_index(29)?,
        account: String::new(),
        figures: None,
    })
}
