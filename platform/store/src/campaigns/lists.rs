//! Loads a campaign's list in chunks. The campaign is in the loading state meanwhile, so a partial
//! list is never called.

use std::collections::HashSet;

use sea_orm::ActiveValue::Set;
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter, QueryOrder,
    QuerySelect,
};
use serde_json::Value;
use yunling_domain::campaign::Cells;
use yunling_domain::{AccountId, Micros, NodeNumber, RequestId};

use super::number_state;
use crate::StoreError;
use crate::db::backend;
use crate::entity::campaigns::{campaign_number, campaign_rejected};

/// One number of a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewEntry {
    /// The position in the list, from 0.
    pub n: u32,
    /// The callee, in the form of [`NewAttempt::to_number`](crate::attempts::NewAttempt).
    pub to_number: String,
    /// The callee as callbacks echo it.
    pub to_as_entered: String,
    /// An object with the row's values for the placeholders in the contents.
    pub variables: Value,
    /// User data that overrides the campaign's in callbacks.
    pub userdata: Option<String>,
    /// The callee's area code.
    pub area: Option<String>,
    /// The values of the campaign's stored columns.
    pub cells: Cells,
}

/// The totals of a loaded list.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ListCounts {
    /// Accepted numbers.
    pub total: u32,
    pub rejected: u32,
    /// Rows dropped as repeats.
    pub duplicates: u32,
}

fn saturating_i32(count: u32) -> i32 {
    i32::try_from(count).unwrap_or(i32::MAX)
}

/// How an uploaded list combines with the existing one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ListMode {
    Replace,
    Append,
}

impl ListMode {
    /// Returns the SQL condition for the campaigns that allow this mode. Replacing discards the
    /// numbers' results, so the campaign must not have made calls itself.
    const fn state_condition(self) -> &'static str {
        match self {
            Self::Replace => "(state = 'draft' OR (state = 'paused' AND cron IS NOT NULL))",
            Self::Append => "state IN ('draft', 'paused')",
        }
    }
}

/// Starts loading a list. Returns false if the campaign does not exist or cannot accept one. A run
/// never can, and a recurring campaign must wait until its run has copied the numbers.
pub async fn begin_list(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    mode: ListMode,
    node: NodeNumber,
) -> Result<bool, StoreError> {
    let reset = match mode {
        ListMode::Replace => "total = 0, list_columns = NULL,",
        ListMode::Append => "",
    };
    let sql = format!(
        "UPDATE campaign SET state = 'loading', node = ?, {reset} rejected = 0, duplicates = 0, \
         list_version = list_version + 1 \
         WHERE request_id = ? AND account = ? AND parent IS NULL AND {} \
         AND NOT EXISTS (SELECT 1 FROM campaign AS run \
         WHERE run.parent = campaign.request_id AND run.state = 'loading')",
        mode.state_condition()
    );
    let values = vec![node.to_string().into(), id.as_str().into(), account.as_str().into()];
    let statement = backend::statement(tx.get_database_backend(), &sql, values);
    Ok(tx.execute_raw(statement).await?.rows_affected() > 0)
}

/// Returns the numbers on a campaign's list, as stored.
pub async fn listed_numbers(
    connection: &impl ConnectionTrait,
    id: &RequestId,
) -> Result<HashSet<String>, StoreError> {
    let rows: Vec<String> = campaign_number::Entity::find()
        .select_only()
        .column(campaign_number::Column::ToNumber)
        .filter(campaign_number::Column::RequestId.eq(id.as_str()))
        .into_tuple()
        .all(connection)
        .await?;
    Ok(rows.into_iter().collect())
}

/// Counts the numbers that a loading list has stored after the campaign's first `total`.
pub async fn count_stored_after(
    connection: &impl ConnectionTrait,
    id: &RequestId,
    total: u32,
) -> Result<u32, StoreError> {
    let positions = || {
        campaign_number::Entity::find()
            .select_only()
            .column(campaign_number::Column::N)
            .filter(campaign_number::Column::RequestId.eq(id.as_str()))
            .filter(campaign_number::Column::N.gte(saturating_i32(total)))
    };
    let first: Option<i32> =
        positions().order_by_asc(campaign_number::Column::N).into_tuple().one(connection).await?;
    // Rows that do not start at `total` are left from a list that is being dropped.
    if first != Some(saturating_i32(total)) {
        return Ok(0);
    }
    let last: Option<i32> =
        positions().order_by_desc(campaign_number::Column::N).into_tuple().one(connection).await?;
    Ok(last.map_or(0, |last| (last.unsigned_abs() + 1).saturating_sub(total)))
}

/// Deletes up to `limit` rows that are not part of the current list. First come the numbers beyond
/// its total, from a replaced or interrupted list, and then the previously rejected rows. Returns
/// the number deleted, or 0 if none is left.
pub async fn drop_entries(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    limit: u32,
) -> Result<u64, StoreError> {
    // Passing the campaign as a parameter makes the database look up its total once and find the
    // rows by key.
    let beyond_total = "AND n >= (SELECT total FROM campaign WHERE request_id = ?)";
    for (table, key, condition) in
        [("campaign_number", "n", beyond_total), ("campaign_rejected", "line", "")]
    {
        let sql = format!(
            "DELETE FROM {table} WHERE request_id = ? AND {key} IN (\
             SELECT {key} FROM {table} WHERE request_id = ? {condition} LIMIT ?) AND EXISTS (\
             SELECT 1 FROM campaign WHERE request_id = ? AND state = 'loading')"
        );
        let id_value = || sea_orm::Value::from(id.as_str());
        let mut values = vec![id_value(), id_value()];
        if !condition.is_empty() {
            values.push(id_value());
        }
        values.extend([i64::from(limit).into(), id_value()]);
        let statement = backend::statement(tx.get_database_backend(), &sql, values);
        let dropped = tx.execute_raw(statement).await?.rows_affected();
        if dropped > 0 {
            return Ok(dropped);
        }
    }
    Ok(0)
}

/// Adds up to [`BULK_ROWS`](crate::BULK_ROWS) numbers. All are due at once; the rules decide when
/// they are called.
pub async fn add_entries(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    entries: &[NewEntry],
) -> Result<(), StoreError> {
    let rows = entries.iter().map(|entry| entry_row(id, entry));
    campaign_number::Entity::insert_many(rows).exec_without_returning(tx).await?;
    Ok(())
}

pub(super) fn entry_row(id: &RequestId, entry: &NewEntry) -> campaign_number::ActiveModel {
    campaign_number::ActiveModel {
        request_id: Set(id.to_string()),
        n: Set(saturating_i32(entry.n)),
        to_number: Set(entry.to_number.clone()),
        to_shown: Set(entry.to_as_entered.clone()),
        variables: Set(entry.variables.clone()),
        userdata: Set(entry.userdata.clone()),
        area: Set(entry.area.clone()),
        cells: Set(entry.cells.to_stored()),
        state: Set(number_state::WAITING),
        due_at: Set(0),
        rule: Set(None),
        result: Set(None),
        busy: Set(0),
        no_answer: Set(0),
        failed: Set(0),
        unconfirmed: Set(0),
        calls: Set(0),
        avoid: Set(None),
        announcement: Set(None),
        announcement_counts: Set(None),
    }
}

/// Sets the names of the list's stored columns.
pub async fn set_columns(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    columns: &Cells,
) -> Result<(), StoreError> {
    let sql = "UPDATE campaign SET list_columns = ? WHERE request_id = ? AND account = ?";
    let values = vec![columns.to_stored().into(), id.as_str().into(), account.as_str().into()];
    tx.execute_raw(backend::statement(tx.get_database_backend(), sql, values)).await?;
    Ok(())
}

/// Adds up to [`BULK_ROWS`](crate::BULK_ROWS) rejected rows as (line, reason, content). Line 0
/// holds the column names.
pub async fn add_rejected(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    rows: &[(u32, String, String)],
) -> Result<(), StoreError> {
    let rows = rows.iter().map(|(line, reason, content)| campaign_rejected::ActiveModel {
        request_id: Set(id.to_string()),
        line: Set(saturating_i32(*line)),
        reason: Set(reason.clone()),
        content: Set(content.clone()),
    });
    campaign_rejected::Entity::insert_many(rows).exec_without_returning(tx).await?;
    Ok(())
}

/// Restores the state from before the load. Only drafts and paused campaigns accept lists.
const RESTORE_STATE: &str = "state = CASE WHEN started_at IS NULL THEN 'draft' ELSE 'paused' END";

/// Completes the load.
///
/// # Errors
/// [`StoreError::NotFound`] if the campaign is not loading.
pub async fn complete_list(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    counts: ListCounts,
) -> Result<(), StoreError> {
    let sql = format!(
        "UPDATE campaign SET {RESTORE_STATE}, total = ?, rejected = ?, duplicates = ? \
         WHERE request_id = ? AND account = ? AND state = 'loading'"
    );
    let values = vec![
        saturating_i32(counts.total).into(),
        saturating_i32(counts.rejected).into(),
        saturating_i32(counts.duplicates).into(),
        id.as_str().into(),
        account.as_str().into(),
    ];
    let statement = backend::statement(tx.get_database_backend(), &sql, values);
    match tx.execute_raw(statement).await?.rows_affected() {
        0 => Err(StoreError::NotFound("campaign")),
        _ => Ok(()),
    }
}

/// Ends a failed load whose rows have been [dropped](drop_entries). The campaign returns to its
/// previous state, with no numbers if the list was to replace them.
pub async fn abort_list(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
) -> Result<(), StoreError> {
    let sql = format!(
        "UPDATE campaign SET {RESTORE_STATE} \
         WHERE request_id = ? AND account = ? AND state = 'loading' AND parent IS NULL"
    );
    let values = vec![id.as_str().into(), account.as_str().into()];
    tx.execute_raw(backend::statement(tx.get_database_backend(), &sql, values)).await?;
    Ok(())
}

#[derive(FromQueryResult)]
struct LoadingRow {
    account: String,
    request_id: String,
}

/// Returns the campaigns whose lists this node was loading. At startup, these loads were all
/// interrupted.
pub async fn loading_on_node(
    connection: &impl ConnectionTrait,
    node: NodeNumber,
) -> Result<Vec<(AccountId, RequestId)>, StoreError> {
    find_loading(connection, "node = ?", node.to_string().into()).await
}

/// Returns the campaigns whose lists were being loaded by nodes that have had no lease since
/// `before`.
pub async fn loading_on_dead_nodes(
    connection: &impl ConnectionTrait,
    before: Micros,
) -> Result<Vec<(AccountId, RequestId)>, StoreError> {
    let node_is_lost = "NOT EXISTS (SELECT 1 FROM node_lease \
                WHERE node_lease.node = campaign.node AND node_lease.until > ?)";
    find_loading(connection, node_is_lost, before.0.into()).await
}

async fn find_loading(
    connection: &impl ConnectionTrait,
    condition: &str,
    value: sea_orm::Value,
) -> Result<Vec<(AccountId, RequestId)>, StoreError> {
    // The first term must match the partial index's condition exactly.
    let sql = format!(
        "SELECT account, request_id FROM campaign WHERE finished_at IS NULL \
         AND state = 'loading' AND parent IS NULL AND {condition}"
    );
    let statement = backend::statement(connection.get_database_backend(), &sql, vec![value]);
    let rows = LoadingRow::find_by_statement(statement).all(connection).await?;
    let ids = |row: LoadingRow| (AccountId::new(row.account), RequestId::new(row.request_id));
    Ok(rows.into_iter().map(ids).collect())
}
