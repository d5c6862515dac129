//! Calls that are under way, by whom they go to and by whose lines they take.

use sea_orm::{ConnectionTrait, FromQueryResult};
use yunling_domain::campaign::PastCall;
use yunling_domain::{AccountId, CallId, Micros};

use crate::{RequestKind, StoreError, backend};

#[derive(FromQueryResult)]
struct Row {
    call_id: String,
    to_number: String,
    from_number: Option<String>,
    invited_at: i64,
}

/// Calls of these kinds to these numbers that were dialled and are not over, each with its identifier and
/// its number.
///
/// # Errors
/// Those of a read.
pub async fn under_way_to(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    numbers: &[&str],
    kinds: &[RequestKind],
) -> Result<Vec<(CallId, String, PastCall)>, StoreError> {
    if numbers.is_empty() {
        return Ok(Vec::new());
    }
    let marks = |count: usize| vec!["?"; count].join(", ");
    // The condition of the partial index, word for word: there are as many rows as calls.
    let sql = format!(
        "SELECT call_id, to_number, from_number, invited_at FROM attempt \
         WHERE state IN (1, 2, 3) AND invited_at IS NOT NULL AND account = ? \
         AND to_number IN ({}) AND EXISTS (SELECT 1 FROM request \
         WHERE request.id = attempt.request_id AND request.kind IN ({}))",
        marks(numbers.len()),
        marks(kinds.len()),
    );
    let mut values: Vec<sea_orm::Value> = vec![account.as_str().into()];
    values.extend(numbers.iter().map(|number| (*number).into()));
    values.extend(kinds.iter().map(|kind| kind.as_str().into()));
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    let rows = Row::find_by_statement(statement).all(connection).await?;
    let call = |row: Row| {
        let call = PastCall { at: Micros(row.invited_at), from: row.from_number };
        (CallId::new(row.call_id), row.to_number, call)
    };
    Ok(rows.into_iter().map(call).collect())
}

/// How many calls of one account are up on one trunk.
#[derive(Debug, Clone, PartialEq, Eq, FromQueryResult)]
pub struct LinesTaken {
    /// The node that carries them.
    pub node: String,
    /// Whose calls they are.
    pub account: String,
    /// The trunk's name.
    pub trunk: String,
    /// How many.
    pub calls: i64,
}

/// The lines that calls of these nodes take.
///
/// # Errors
/// Those of a read.
pub async fn lines_taken(
    connection: &impl ConnectionTrait,
    nodes: &[&str],
) -> Result<Vec<LinesTaken>, StoreError> {
    if nodes.is_empty() {
        return Ok(Vec::new());
    }
    // The first is the condition of the partial index, word for word.
    let sql = format!(
        "SELECT node, account, trunk, COUNT(*) AS calls FROM attempt WHERE state IN (1, 2, 3) \
         AND node IN ({}) AND trunk IS NOT NULL AND left_as IS NULL GROUP BY node, account, trunk",
        vec!["?"; nodes.len()].join(", ")
    );
    let values = nodes.iter().map(|node| (*node).into()).collect();
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    Ok(LinesTaken::find_by_statement(statement).all(connection).await?)
}
