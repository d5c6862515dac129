//! State changes that batches and campaigns share: start, pause, resume and cancel.

use sea_orm::ConnectionTrait;
use yunling_domain::{AccountId, RequestId};

use crate::StoreError;
use crate::db::backend;

/// The state of a batch or a campaign.
pub trait RunState: Copy + Eq + Send + Sync + 'static {
    /// The table, which is also the noun used in errors and in the audit log.
    const TABLE: &'static str;

    /// Returns the stored name.
    fn name(self) -> &'static str;

    /// Parses a stored name. Returns `None` for a state that tenants do not see.
    ///
    /// # Errors
    /// Fails if the name is unknown.
    fn parse_visible(name: &str) -> Result<Option<Self>, StoreError>;
}

/// The result of a state change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Transition<S> {
    /// The state was changed.
    Applied,
    /// The batch or campaign was already in the requested state.
    Unchanged,
    /// The current state does not allow the change.
    NotAllowedIn(S),
    /// The batch or campaign has no numbers, so it cannot run.
    Empty,
}

/// Changes the state from one of `from` to `to`. Returns `None` if the account has no such row.
pub(crate) async fn change<S: RunState>(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    from: &[S],
    to: S,
) -> Result<Option<Transition<S>>, StoreError> {
    let (table, backend) = (S::TABLE, tx.get_database_backend());
    let sql = format!(
        "SELECT state, finished_at, total FROM {table} WHERE request_id = ? AND account = ?"
    );
    let values = vec![id.as_str().into(), account.as_str().into()];
    let Some(row) = tx.query_one_raw(backend::statement(backend, &sql, values)).await? else {
        return Ok(None);
    };
    let Some(state) = S::parse_visible(&row.try_get::<String>("", "state")?)? else {
        return Ok(None);
    };
    if state == to {
        return Ok(Some(Transition::Unchanged));
    }
    if row.try_get::<Option<i64>>("", "finished_at")?.is_some() || !from.contains(&state) {
        return Ok(Some(Transition::NotAllowedIn(state)));
    }
    if to.name() == "running" && row.try_get::<i32>("", "total")? == 0 {
        return Ok(Some(Transition::Empty));
    }
    let sql = format!(
        "UPDATE {table} SET state = ?, pause_reason = NULL, unpaid_numbers = NULL \
         WHERE request_id = ? AND state = ?"
    );
    let values = vec![to.name().into(), id.as_str().into(), state.name().into()];
    match tx.execute_raw(backend::statement(backend, &sql, values)).await?.rows_affected() {
        0 => Err(StoreError::Conflict(format!("{table} {id} is being changed by another request"))),
        _ => Ok(Some(Transition::Applied)),
    }
}

/// Stores why the platform has just paused a batch or campaign. The next state change clears it.
pub async fn set_pause_reason<S: RunState>(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    reason: &str,
    unpaid_numbers: Option<String>,
) -> Result<(), StoreError> {
    let sql = format!(
        "UPDATE {} SET pause_reason = ?, unpaid_numbers = ? WHERE request_id = ? AND account = ?",
        S::TABLE
    );
    let values = backend::values![reason, unpaid_numbers, id.as_str(), account.as_str()];
    backend::execute(tx, &sql, values).await.map(drop)
}

/// Replaces a pause's reason if it is one of `from`, and returns whether it was. A pause without a
/// reason is a user's.
pub async fn replace_pause_reason<S: RunState>(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    from: &[&str],
    to: Option<&str>,
) -> Result<bool, StoreError> {
    let (table, placeholders) = (S::TABLE, vec!["?"; from.len()].join(", "));
    let sql = format!(
        "UPDATE {table} SET pause_reason = ? WHERE request_id = ? AND account = ? \
         AND state = 'paused' AND pause_reason IN ({placeholders})"
    );
    let mut values = backend::values![to.map(str::to_owned), id.as_str(), account.as_str()];
    values.extend(from.iter().map(|reason| sea_orm::Value::from(*reason)));
    Ok(backend::execute(tx, &sql, values).await? > 0)
}
