//! Batches: one request to many numbers. The numbers wait in their own table and become attempts a
//! few at a time, so that the dispatcher's table stays small.
//!
//! A batch is [loaded](load) in many transactions and is invisible until the last. It is then
//! [fed](feed) to the dispatcher, may be [paused, resumed and cancelled](control), and has its
//! [results](results) counted.

mod control;
mod feed;
mod load;
mod results;

pub use control::{BatchTransition, cancel, pause, resume};
pub use load::{BatchNumber, NewBatch, add, begin, drop_numbers, drop_unfinished_load, make_ready};
pub use results::{record_result, record_results};
use sea_orm::{
    ColumnTrait, Condition, ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter, QueryOrder,
    QuerySelect,
};
use strum::{EnumString, IntoStaticStr};
use yunling_domain::batch::BatchOutcome;
use yunling_domain::{AccountId, ApplicationId, Micros, NodeNumber, RequestId};

use crate::db::error::parse_stored;
use crate::db::{backend, compare};
use crate::entity::batches::batch::{Column, Entity, Model};
use crate::{Cursor, Page, PageRequest, StoreError};

/// Cross-tenant operations.
pub mod cross_tenant {
    pub use super::feed::{LiveBatch, NEVER, list_live, requeue_paused, take_numbers, upcoming};
    pub use super::load::{loading_on_dead_nodes, loading_on_node};
    pub use super::results::{RollUpStatus, finish, roll_up, roll_up_status};
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum BatchState {
    /// The numbers are still being written, and the batch is not visible yet.
    Loading,
    Running,
    /// No further number is called until it is resumed.
    Paused,
    /// No further number is called. The remaining numbers still get results.
    Cancelled,
    /// Every number has a result.
    Finished,
}

impl BatchState {
    /// Returns the name used in the database and the API.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    fn parse(text: &str) -> Result<Self, StoreError> {
        parse_stored(text, "batch", "state")
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Batch {
    /// The `requestid` of the public API.
    pub request_id: RequestId,
    pub account: AccountId,
    pub application: ApplicationId,
    pub state: BatchState,
    /// Set while the platform has paused the batch.
    pub pause_reason: Option<String>,
    /// In a pause for funds: the comma-separated numbers of the call that could not be paid for.
    pub unpaid_numbers: Option<String>,
    /// The caller ID, as in [`NewAttempt`](crate::attempts::NewAttempt).
    pub from_number: Option<String>,
    /// The pool that chooses a caller ID for each number.
    pub from_pool: Option<String>,
    /// The count of distinct numbers.
    pub total: u32,
    /// The count of entries dropped as repeats.
    pub duplicates: u32,
    /// Numbers that are not queued yet.
    pub unqueued: u32,
    pub created_at: Micros,
    /// When the last number got its result.
    pub finished_at: Option<Micros>,
}

impl TryFrom<Model> for Batch {
    type Error = StoreError;

    fn try_from(row: Model) -> Result<Self, StoreError> {
        Ok(Self {
            state: BatchState::parse(&row.state)?,
            pause_reason: row.pause_reason,
            unpaid_numbers: row.unpaid_numbers,
            request_id: RequestId::new(row.request_id),
            account: AccountId::new(row.account),
            application: ApplicationId::new(row.application),
            from_number: row.from_number,
            from_pool: row.from_pool,
            total: row.total.unsigned_abs(),
            duplicates: row.duplicates.unsigned_abs(),
            unqueued: row.unqueued.unsigned_abs(),
            created_at: Micros(row.created_at),
            finished_at: row.finished_at.map(Micros),
        })
    }
}

/// A consistent snapshot of a batch and its counts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BatchProgress {
    pub batch: Batch,
    /// Result counts, in the order of [`BatchOutcome::ALL`].
    pub results: [u32; BatchOutcome::ALL.len()],
    /// The number of results since the query's `since`.
    pub recent: u32,
    /// The number of calls in progress.
    pub in_progress: u32,
}

impl BatchProgress {
    /// Counts the numbers that have a result.
    pub fn done(&self) -> u32 {
        self.results.iter().sum()
    }

    /// Counts the numbers that are waiting to be queued or for a channel.
    pub fn waiting(&self) -> u32 {
        self.batch.total.saturating_sub(self.done()).saturating_sub(self.in_progress)
    }

    /// Counts the numbers with this outcome.
    pub fn count(&self, outcome: BatchOutcome) -> u32 {
        let index = BatchOutcome::ALL.iter().position(|candidate| *candidate == outcome);
        index.map_or(0, |index| self.results[index])
    }
}

/// Returns a batch and its counts. `since` determines [`BatchProgress::recent`].
pub async fn get(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    since: Micros,
) -> Result<Option<BatchProgress>, StoreError> {
    let row = Entity::find_by_id(id.as_str())
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::State.ne(BatchState::Loading.as_str()))
        .select_only()
        .column(Column::RequestId)
        .into_tuple::<String>()
        .one(connection)
        .await?;
    let Some(id) = row else { return Ok(None) };
    Ok(load_progress(connection, account, &[id], since).await?.pop())
}

/// Lists the account's batches, newest first. `since` determines [`BatchProgress::recent`].
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    since: Micros,
    page: &PageRequest,
) -> Result<Page<BatchProgress>, StoreError> {
    let mut find = Condition::all()
        .add(Column::Account.eq(account.as_str()))
        .add(Column::State.ne(BatchState::Loading.as_str()));
    if let Some(cursor) = &page.after {
        find = find.add(compare::after(
            Column::CreatedAt,
            cursor.at,
            Column::RequestId,
            cursor.id.as_str(),
        ));
    }
    let ids = Entity::find()
        .select_only()
        .column(Column::RequestId)
        .filter(find)
        .order_by_desc(Column::CreatedAt)
        .order_by_desc(Column::RequestId)
        .limit(page.page_size() + 1)
        .into_tuple::<String>()
        .all(connection)
        .await?;
    let rows = load_progress(connection, account, &ids, since).await?;
    Ok(Page::from_rows(rows, page, |row| Cursor {
        at: row.batch.created_at,
        id: row.batch.request_id.to_string(),
    }))
}

#[derive(FromQueryResult)]
struct UnqueuedRow {
    numbers: Option<i64>,
}

/// Counts the numbers not yet queued in the account's batches, including batches that are still
/// loading.
pub async fn count_unqueued(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<u64, StoreError> {
    // Must match the partial index's condition exactly.
    let sql = "SELECT CAST(SUM(unqueued) AS BIGINT) AS numbers FROM batch \
               WHERE finished_at IS NULL AND account = ?";
    let values = vec![account.as_str().into()];
    let statement = backend::statement(connection.get_database_backend(), sql, values);
    let row = UnqueuedRow::find_by_statement(statement).one(connection).await?;
    Ok(row.and_then(|row| row.numbers).map_or(0, i64::unsigned_abs))
}

/// Counts of a batch's results that have not been rolled up yet, and of its calls in progress.
#[derive(Debug, Default, FromQueryResult)]
struct ResultCountsRow {
    latest_0: i64,
    latest_1: i64,
    latest_2: i64,
    latest_3: i64,
    latest_4: i64,
    latest_5: i64,
    recent: i64,
    in_progress: Option<i64>,
}

/// Loads batches with their counts, newest first. It uses one statement, because a roll-up or the
/// end of a call between two could count a number twice or not at all.
async fn load_progress(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    ids: &[String],
    since: Micros,
) -> Result<Vec<BatchProgress>, StoreError> {
    if ids.is_empty() {
        return Ok(Vec::new());
    }
    let placeholders = vec!["?"; ids.len()].join(", ");
    let outcome_counts: String = BatchOutcome::ALL
        .iter()
        .map(|outcome| {
            let n = *outcome as i16;
            format!("COUNT(CASE WHEN r.outcome = {n} THEN 1 END) AS latest_{n}, ")
        })
        .collect();
    // The condition on `attempt` must match the partial index on claimed rows exactly, to skip the
    // many ended rows. `|| ''` avoids the account index; see `compare::keys_in_account`.
    let sql = format!(
        "SELECT b.*, {outcome_counts} COUNT(CASE WHEN r.at >= ? THEN 1 END) AS recent, \
         MAX(live.calls) AS in_progress \
         FROM batch b LEFT JOIN (\
         SELECT request_id, COUNT(*) AS calls FROM attempt \
         WHERE state IN (1, 2, 3) AND state > 1 AND account = ? AND lane = 2 \
         GROUP BY request_id) live ON live.request_id = b.request_id \
         LEFT JOIN batch_result r ON r.request_id = b.request_id \
         WHERE b.account || '' = ? AND b.request_id IN ({placeholders}) \
         GROUP BY b.request_id ORDER BY b.created_at DESC, b.request_id DESC"
    );
    let mut values = vec![since.0.into(), account.as_str().into(), account.as_str().into()];
    values.extend(ids.iter().map(|id| id.as_str().into()));
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    let rows = connection.query_all_raw(statement).await?;
    rows.iter()
        .map(|row| {
            let stored = Model::from_query_result(row, "")?;
            let counts = ResultCountsRow::from_query_result(row, "")?;
            let to_u32 = |count: i64| u32::try_from(count).unwrap_or(0);
            let results = [
                to_u32(i64::from(stored.answered) + counts.latest_0),
                to_u32(i64::from(stored.unanswered) + counts.latest_1),
                to_u32(i64::from(stored.failed) + counts.latest_2),
                to_u32(i64::from(stored.refused) + counts.latest_3),
                to_u32(i64::from(stored.invalid) + counts.latest_4),
                to_u32(i64::from(stored.cancelled) + counts.latest_5),
            ];
            Ok(BatchProgress {
                batch: Batch::try_from(stored)?,
                results,
                recent: to_u32(counts.recent),
                in_progress: to_u32(counts.in_progress.unwrap_or(0)),
            })
        })
        .collect()
}

/// Formats a node number as it is stored.
fn node_text(node: NodeNumber) -> String {
    node.to_string()
}
