//! Taking a campaign's list in: in turns, under a campaign that loads, so that half a list is never
//! called.

use std::collections::HashSet;

use sea_orm::{
    ActiveValue::Set, ColumnTrait, ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter,
    QueryOrder, QuerySelect,
};
use serde_json::Value;
use yunling_domain::{AccountId, Micros, NodeNumber, RequestId};

use super::number_state;
use crate::{
    StoreError, backend,
    entity::{campaign_number, campaign_rejected},
};

/// One number of a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewEntry {
    /// Its place in the list, from 0.
    pub n: u32,
    /// The callee, as [`NewAttempt::to_number`](crate::attempts::NewAttempt).
    pub to_number: String,
    /// The callee as callbacks echo it.
    pub to_shown: String,
    /// The row's texts for the places of the contents: an object.
    pub variables: Value,
    /// What its callbacks echo, instead of the campaign's own.
    pub userdata: Option<String>,
    /// The callee's area code.
    pub area: Option<String>,
}

/// What a list came to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ListCounts {
    /// Numbers that were taken.
    pub total: u32,
    /// Rows that were not.
    pub rejected: u32,
    /// Rows that named a number again.
    pub duplicates: u32,
}

fn narrow(count: u32) -> i32 {
    i32::try_from(count).unwrap_or(i32::MAX)
}

/// What a list is to the one before.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ListKind {
    /// It takes its place.
    Whole,
    /// Its numbers come behind the others.
    More,
}

impl ListKind {
    /// Which campaigns take it. A whole one forgets what became of numbers: so the campaign has called
    /// nobody itself.
    const fn taken_by(self) -> &'static str {
        match self {
            Self::Whole => "(state = 'draft' OR (state = 'paused' AND cron IS NOT NULL))",
            Self::More => "state IN ('draft', 'paused')",
        }
    }
}

/// Begins to take a list in. False where the account has no such campaign that takes one: a run has the
/// numbers of its recurring campaign, which has to wait until it has them all.
///
/// # Errors
/// Those of a write.
pub async fn open_list(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    kind: ListKind,
    node: NodeNumber,
) -> Result<bool, StoreError> {
    let total = match kind {
        ListKind::Whole => "0",
        ListKind::More => "total",
    };
    let sql = format!(
        "UPDATE campaign SET state = 'loading', node = ?, total = {total}, rejected = 0, \
         duplicates = 0 WHERE request_id = ? AND account = ? AND parent IS NULL AND {} \
         AND NOT EXISTS (SELECT 1 FROM campaign AS run \
         WHERE run.parent = campaign.request_id AND run.state = 'loading')",
        kind.taken_by()
    );
    let values = vec![node.to_string().into(), id.as_str().into(), account.as_str().into()];
    let statement = backend::statement(tx.get_database_backend(), &sql, values);
    Ok(tx.execute_raw(statement).await?.rows_affected() > 0)
}

/// The numbers of a campaign's list, as stored.
///
/// # Errors
/// Those of a read.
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

/// How many numbers a list that is loading has stored after the campaign's first `total`.
///
/// # Errors
/// Those of a read.
pub async fn stored_after(
    connection: &impl ConnectionTrait,
    id: &RequestId,
    total: u32,
) -> Result<u32, StoreError> {
    let places = || {
        campaign_number::Entity::find()
            .select_only()
            .column(campaign_number::Column::N)
            .filter(campaign_number::Column::RequestId.eq(id.as_str()))
            .filter(campaign_number::Column::N.gte(narrow(total)))
    };
    let first: Option<i32> =
        places().order_by_asc(campaign_number::Column::N).into_tuple().one(connection).await?;
    // Rows that do not begin at `total` are the rest of a list that is being dropped.
    if first != Some(narrow(total)) {
        return Ok(0);
    }
    let last: Option<i32> =
        places().order_by_desc(campaign_number::Column::N).into_tuple().one(connection).await?;
    Ok(last.map_or(0, |last| (last.unsigned_abs() + 1).saturating_sub(total)))
}

/// Drops some rows that are not of the list as it stands: numbers beyond its total, which are those of the
/// list that is replaced or of one that was not taken in to its end, and then the rows that were rejected
/// before. Gives how many; 0 when there is none left.
///
/// # Errors
/// Those of a write.
pub async fn drop_entries(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    limit: u32,
) -> Result<u64, StoreError> {
    // The campaign is a parameter: so its total is looked up once, and the key gives the rows.
    let beyond = "AND n >= (SELECT total FROM campaign WHERE request_id = ?)";
    for (table, key, which) in [("campaign_number", "n", beyond), ("campaign_rejected", "line", "")]
    {
        let sql = format!(
            "DELETE FROM {table} WHERE request_id = ? AND {key} IN (\
             SELECT {key} FROM {table} WHERE request_id = ? {which} LIMIT ?) AND EXISTS (\
             SELECT 1 FROM campaign WHERE request_id = ? AND state = 'loading')"
        );
        let of = || sea_orm::Value::from(id.as_str());
        let mut values = vec![of(), of()];
        if !which.is_empty() {
            values.push(of());
        }
        values.extend([i64::from(limit).into(), of()]);
        let statement = backend::statement(tx.get_database_backend(), &sql, values);
        let dropped = tx.execute_raw(statement).await?.rows_affected();
        if dropped > 0 {
            return Ok(dropped);
        }
    }
    Ok(0)
}

/// Adds numbers, at most [`BULK_ROWS`](crate::BULK_ROWS) at a time. All are due at once: the rules
/// say when they are called.
///
/// # Errors
/// Those of a write.
pub async fn add_entries(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    entries: &[NewEntry],
) -> Result<(), StoreError> {
    let rows = entries.iter().map(|entry| campaign_number::ActiveModel {
        request_id: Set(id.to_string()),
        n: Set(narrow(entry.n)),
        to_number: Set(entry.to_number.clone()),
        to_shown: Set(entry.to_shown.clone()),
        variables: Set(entry.variables.clone()),
        userdata: Set(entry.userdata.clone()),
        area: Set(entry.area.clone()),
        state: Set(number_state::WAITS),
        due_at: Set(0),
        rule: Set(None),
        result: Set(None),
        busy: Set(0),
        no_answer: Set(0),
        failed: Set(0),
        unconfirmed: Set(0),
        calls: Set(0),
        avoid: Set(None),
    });
    campaign_number::Entity::insert_many(rows).exec_without_returning(tx).await?;
    Ok(())
}

/// Adds rows that were not taken: line, reason and content, at most
/// [`BULK_ROWS`](crate::BULK_ROWS) at a time. The line 0 is for the names of the list's columns.
///
/// # Errors
/// Those of a write.
pub async fn add_rejected(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    rows: &[(u32, String, String)],
) -> Result<(), StoreError> {
    let rows = rows.iter().map(|(line, reason, content)| campaign_rejected::ActiveModel {
        request_id: Set(id.to_string()),
        line: Set(narrow(*line)),
        reason: Set(reason.clone()),
        content: Set(content.clone()),
    });
    campaign_rejected::Entity::insert_many(rows).exec_without_returning(tx).await?;
    Ok(())
}

/// Only drafts and paused campaigns take lists.
const STATE_BEFORE: &str = "state = CASE WHEN started_at IS NULL THEN 'draft' ELSE 'paused' END";

/// The last step: the list is whole.
///
/// # Errors
/// [`StoreError::NotFound`] where the campaign does not load any more.
pub async fn list_done(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    counts: ListCounts,
) -> Result<(), StoreError> {
    let sql = format!(
        "UPDATE campaign SET {STATE_BEFORE}, total = ?, rejected = ?, duplicates = ? \
         WHERE request_id = ? AND account = ? AND state = 'loading'"
    );
    let values = vec![
        narrow(counts.total).into(),
        narrow(counts.rejected).into(),
        narrow(counts.duplicates).into(),
        id.as_str().into(),
        account.as_str().into(),
    ];
    let statement = backend::statement(tx.get_database_backend(), &sql, values);
    match tx.execute_raw(statement).await?.rows_affected() {
        0 => Err(StoreError::NotFound("campaign")),
        _ => Ok(()),
    }
}

/// A list was not taken in to its end, and its rows are [dropped](drop_entries): the campaign is as it was
/// before, without numbers where they were to be replaced.
///
/// # Errors
/// Those of a write.
pub async fn list_failed(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
) -> Result<(), StoreError> {
    let sql = format!(
        "UPDATE campaign SET {STATE_BEFORE} \
         WHERE request_id = ? AND account = ? AND state = 'loading' AND parent IS NULL"
    );
    let values = vec![id.as_str().into(), account.as_str().into()];
    tx.execute_raw(backend::statement(tx.get_database_backend(), &sql, values)).await?;
    Ok(())
}

#[derive(FromQueryResult)]
struct Loading {
    account: String,
    request_id: String,
}

/// Campaigns whose lists were being taken in by this node. Where it has just started, it takes in none.
///
/// # Errors
/// Those of a read.
pub async fn lists_of(
    connection: &impl ConnectionTrait,
    node: NodeNumber,
) -> Result<Vec<(AccountId, RequestId)>, StoreError> {
    loading(connection, "node = ?", node.to_string().into()).await
}

/// The same by nodes whose numbers nobody has held since `before`.
///
/// # Errors
/// Those of a read.
pub async fn lists_of_gone(
    connection: &impl ConnectionTrait,
    before: Micros,
) -> Result<Vec<(AccountId, RequestId)>, StoreError> {
    let gone = "NOT EXISTS (SELECT 1 FROM node_lease \
                WHERE node_lease.node = campaign.node AND node_lease.until > ?)";
    loading(connection, gone, before.0.into()).await
}

async fn loading(
    connection: &impl ConnectionTrait,
    by: &str,
    value: sea_orm::Value,
) -> Result<Vec<(AccountId, RequestId)>, StoreError> {
    // The first is the condition of the partial index, word for word.
    let sql = format!(
        "SELECT account, request_id FROM campaign WHERE finished_at IS NULL \
         AND state = 'loading' AND parent IS NULL AND {by}"
    );
    let statement = backend::statement(connection.get_database_backend(), &sql, vec![value]);
    let rows = Loading::find_by_statement(statement).all(connection).await?;
    let ids = |row: Loading| (AccountId::new(row.account), RequestId::new(row.request_id));
    Ok(rows.into_iter().map(ids).collect())
}
