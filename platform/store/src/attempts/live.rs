//! Calls in progress, by callee and by trunk.

use sea_orm::{ConnectionTrait, FromQueryResult};
use yunling_domain::campaign::PastCall;
use yunling_domain::{AccountId, CallId, Micros};

use crate::db::backend;
use crate::{RequestKind, StoreError};

#[derive(FromQueryResult)]
struct LiveCallRow {
    call_id: String,
    to_number: String,
    from_number: Option<String>,
    invited_at: i64,
}

/// Returns the dialled, unfinished calls of these kinds to these numbers, each with its ID and
/// callee.
pub async fn in_progress_to(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    numbers: &[&str],
    kinds: &[RequestKind],
) -> Result<Vec<(CallId, String, PastCall)>, StoreError> {
    if numbers.is_empty() {
        return Ok(Vec::new());
    }
    let placeholders = |count: usize| vec!["?"; count].join(", ");
    // Must match the partial index's condition exactly, because the table has a row for every call.
    let sql = format!(
        "SELECT call_id, to_number, from_number, invited_at FROM attempt \
         WHERE state IN (1, 2, 3) AND invited_at IS NOT NULL AND account = ? \
         AND to_number IN ({}) AND EXISTS (SELECT 1 FROM request \
         WHERE request.id = attempt.request_id AND request.kind IN ({}))",
        placeholders(numbers.len()),
        placeholders(kinds.len()),
    );
    let mut values: Vec<sea_orm::Value> = vec![account.as_str().into()];
    values.extend(numbers.iter().map(|number| (*number).into()));
    values.extend(kinds.iter().map(|kind| kind.as_str().into()));
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    let rows = LiveCallRow::find_by_statement(statement).all(connection).await?;
    let call = |row: LiveCallRow| {
        let call = PastCall { at: Micros(row.invited_at), from: row.from_number };
        (CallId::new(row.call_id), row.to_number, call)
    };
    Ok(rows.into_iter().map(call).collect())
}

/// The number of calls that one account has on one trunk and node.
#[derive(Debug, Clone, PartialEq, Eq, FromQueryResult)]
pub struct ChannelUsage {
    pub node: String,
    pub account: String,
    pub trunk: String,
    pub calls: i64,
}

/// Returns the channels in use by the calls of these nodes.
pub async fn channel_usage(
    connection: &impl ConnectionTrait,
    nodes: &[&str],
) -> Result<Vec<ChannelUsage>, StoreError> {
    if nodes.is_empty() {
        return Ok(Vec::new());
    }
    // The first term must match the partial index's condition exactly.
    let sql = format!(
        "SELECT node, account, trunk, COUNT(*) AS calls FROM attempt WHERE state IN (1, 2, 3) \
         AND node IN ({}) AND trunk IS NOT NULL AND left_as IS NULL GROUP BY node, account, trunk",
        vec!["?"; nodes.len()].join(", ")
    );
    let values = nodes.iter().map(|node| (*node).into()).collect();
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    Ok(ChannelUsage::find_by_statement(statement).all(connection).await?)
}
