//! Inbound calls that no person answered, and their follow-up. Whether the customer has been reached
//! since is derived when reading, so ending a call writes nothing here.

use std::ops::Range;

use sea_orm::{ConnectionTrait, FromQueryResult, Value};
use yunling_domain::records::inbound_outcome::InboundOutcome;
use yunling_domain::{AccountId, ConversationId, Micros};

use super::traffic::TWO_PARTY_KINDS;
use crate::db::backend;
use crate::db::backend::values;
use crate::{Cursor, Page, PageRequest, StoreError};

/// A call-back to the customer of `m` is queued or in progress.
const CALLING_BACK: &str = "m.customer <> '' AND EXISTS (SELECT 1 FROM inbound_call AS o \
    WHERE o.account = m.account AND o.customer = m.customer AND o.call_back_id IS NOT NULL \
    AND NOT EXISTS (SELECT 1 FROM talk WHERE talk.conversation_id = o.call_back_id) \
    AND (EXISTS (SELECT 1 FROM queue_call WHERE queue_call.id = o.call_back_id) \
    OR EXISTS (SELECT 1 FROM click WHERE click.conversation_id = o.call_back_id)))";

#[derive(Debug, Clone, FromQueryResult)]
pub struct MissedCall {
    pub conversation_id: String,
    pub started_at: i64,
    /// In stored form; empty if withheld.
    pub customer: String,
    pub hotline: String,
    pub masked: i16,
    pub outcome: String,
    pub queue: Option<String>,
    pub flow: Option<String>,
    pub step: Option<String>,
    pub wait_ms: i64,
    pub handled_at: Option<i64>,
    pub handled_by: Option<String>,
    pub note: Option<String>,
    /// A later conversation in which the customer talked to someone.
    pub reached_in: Option<String>,
    /// The latest call to the customer since, whatever its result.
    pub last_attempt: Option<String>,
    pub is_calling_back: bool,
}

#[derive(Debug)]
pub struct MissedCallFilter<'a> {
    pub started: Range<Micros>,
    /// Whether the call still needs a follow-up.
    pub is_open: Option<bool>,
    pub outcome: Option<InboundOutcome>,
    pub queue: Option<&'a str>,
}

impl MissedCallFilter<'_> {
    fn sql(&self, account: &AccountId) -> (String, Vec<Value>) {
        let mut sql = format!("{} AND m.started_at >= ? AND m.started_at < ?", missed_rows());
        let mut values = values![account.as_str(), self.started.start.0, self.started.end.0];
        let outcome = self.outcome.map(|outcome| outcome.as_str());
        for (column, value) in [("outcome", outcome), ("queue", self.queue)] {
            if let Some(value) = value {
                sql.push_str(&format!(" AND m.{column} = ?"));
                values.push(value.into());
            }
        }
        if let Some(is_open) = self.is_open {
            let not = if is_open { "" } else { "NOT" };
            sql.push_str(&format!(
                " AND {not} (m.handled_at IS NULL AND {} IS NULL)",
                reached_in()
            ));
        }
        (sql, values)
    }
}

/// Takes the account as its parameter.
fn missed_rows() -> String {
    let missed = InboundOutcome::ALL.iter().filter(|outcome| outcome.is_missed());
    let missed: Vec<_> = missed.map(|outcome| outcome.as_str()).collect();
    format!(
        "FROM inbound_call AS m WHERE m.account = ? AND m.outcome IN ('{}')",
        missed.join("', '")
    )
}

/// Selects the later calls that a person made to the customer of `m`. Their own index skips the
/// far more numerous automated calls.
fn later_calls() -> String {
    format!(
        "SELECT c.conversation_id FROM \"call\" AS c WHERE c.account = m.account \
         AND c.to_number = m.customer AND m.customer <> '' AND c.started_at > m.started_at \
         AND c.kind IN ({TWO_PARTY_KINDS})"
    )
}

/// A queue call also counts as bridged when a voice agent took it, so it must have a handler.
fn reached_in() -> String {
    format!(
        "COALESCE(({} AND c.answered_at IS NOT NULL AND c.bye_type >= 3 \
         AND (c.kind <> 'queue' OR EXISTS (SELECT 1 FROM \"call\" AS h \
         WHERE h.conversation_id = c.conversation_id AND h.role = 'handler')) \
         ORDER BY c.started_at LIMIT 1), \
         (SELECT o.conversation_id FROM inbound_call AS o WHERE o.account = m.account \
         AND o.customer = m.customer AND m.customer <> '' AND o.started_at > m.started_at \
         AND o.outcome = 'answered' ORDER BY o.started_at LIMIT 1))",
        later_calls()
    )
}

async fn select(
    connection: &impl ConnectionTrait,
    rows: &str,
    values: Vec<Value>,
) -> Result<Vec<MissedCall>, StoreError> {
    let sql = format!(
        "SELECT m.conversation_id, m.started_at, m.customer, m.hotline, m.masked, m.outcome, \
         m.queue, m.flow, m.step, m.wait_ms, m.handled_at, m.handled_by, m.note, \
         {} AS reached_in, ({} ORDER BY c.started_at DESC LIMIT 1) AS last_attempt, \
         ({CALLING_BACK}) AS is_calling_back {rows}",
        reached_in(),
        later_calls(),
    );
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    Ok(MissedCall::find_by_statement(statement).all(connection).await?)
}

pub async fn get(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &ConversationId,
) -> Result<Option<MissedCall>, StoreError> {
    let rows = format!("{} AND m.conversation_id = ?", missed_rows());
    Ok(select(connection, &rows, values![account.as_str(), id.as_str()]).await?.pop())
}

/// Returns a page, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &MissedCallFilter<'_>,
    page: &PageRequest,
) -> Result<Page<MissedCall>, StoreError> {
    let (mut rows, mut values) = filter.sql(account);
    if let Some(after) = &page.after {
        rows.push_str(" AND (m.started_at, m.conversation_id) < (?, ?)");
        values.extend(values![after.at.0, after.id.as_str()]);
    }
    rows.push_str(" ORDER BY m.started_at DESC, m.conversation_id DESC LIMIT ?");
    values.push((page.page_size() + 1).cast_signed().into());
    Ok(Page::from_rows(select(connection, &rows, values).await?, page, |row| Cursor {
        at: Micros(row.started_at),
        id: row.conversation_id.clone(),
    }))
}

pub async fn count(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &MissedCallFilter<'_>,
) -> Result<i64, StoreError> {
    let (rows, values) = filter.sql(account);
    let counts: Vec<(i64,)> =
        backend::query(connection, &format!("SELECT COUNT(*) {rows}"), values).await?;
    Ok(counts.first().map_or(0, |count| count.0))
}

/// Records when and by whom a call was handled, or with `None` reopens it.
pub async fn set_handled(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &ConversationId,
    handled: Option<(Micros, String)>,
    note: Option<String>,
) -> Result<(), StoreError> {
    let (at, by) = handled.map(|(at, by)| (at.0, by)).unzip();
    let sql = "UPDATE inbound_call SET handled_at = ?, handled_by = ?, note = COALESCE(?, note) \
        WHERE account = ? AND conversation_id = ?";
    backend::execute(tx, sql, values![at, by, note, account.as_str(), id.as_str()]).await.map(drop)
}

/// Links a call-back to a missed call. Returns false if its customer is already being called back.
pub async fn claim_call_back(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &ConversationId,
    call_back: &ConversationId,
) -> Result<bool, StoreError> {
    let sql = format!(
        "UPDATE inbound_call AS m SET call_back_id = ? \
         WHERE m.account = ? AND m.conversation_id = ? AND NOT ({CALLING_BACK})"
    );
    let values = values![call_back.as_str(), account.as_str(), id.as_str()];
    Ok(backend::execute(tx, &sql, values).await? == 1)
}
