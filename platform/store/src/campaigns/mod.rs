//! Campaigns: a list of numbers that is called according to rules. Each number is waiting,
//! dispatched or done, and returns to waiting after each call until it is done.
//!
//! A campaign is [defined](define), loads its [list](lists), may be [redefined](mod@redefine), is
//! [fed](feed) to the dispatcher, and may be [paused, resumed and cancelled](control). Its ended
//! calls' [results](call_results) appear in its [report](report). A recurring campaign makes no
//! calls itself: each occurrence creates a [run](runs), which is a separate campaign.

mod call_results;
mod control;
mod define;
mod feed;
mod lists;
mod message;
mod purge;
mod redefine;
mod report;
mod runs;

pub use call_results::{CampaignCallEnd, record_result};
pub use control::{CampaignTransition, cancel, pause, resume, start};
pub use define::{NewCampaign, insert};
pub use feed::{DueNumber, first_variables, upcoming};
pub use lists::{
    ListCounts, ListMode, NewEntry, abort_list, add_entries, add_rejected, begin_list,
    complete_list, count_stored_after, drop_entries, listed_numbers, set_columns,
};
pub use message::{DraftList, ensure_message};
pub use redefine::{Redefinition, redefine, reset_deferred};
pub use report::{
    HourlyStats, NumberFilter, NumberRow, NumberStatus, OutcomeCounts, hourly_stats, numbers,
    outcomes, rejected, user_data,
};
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter, QuerySelect,
    QueryTrait, Select,
};
use strum::{EnumString, IntoStaticStr};
use yunling_domain::campaign::{CallResult, Cells, NumberResult, Rules};
use yunling_domain::{AccountId, ApplicationId, Micros, RequestId};

use crate::db::backend;
use crate::db::error::parse_stored;
use crate::entity::campaigns::campaign::{Column, Entity, Model};
use crate::{Cursor, Page, PageRequest, StoreError};

/// Cross-tenant operations.
pub mod cross_tenant {
    pub use super::call_results::{
        CountDelta, NumberUpdate, UnappliedResult, add_counts, close_waiting, finish,
        has_unapplied_results, take_ended,
    };
    pub use super::feed::{
        DialDetails, NewCampaignCall, add_caller_id_usage, caller_id_calls, caller_id_usage, close,
        defer, dial_details, due, due_cutoff, has_due, insert_calls, list_live, lock_callees,
        lock_running, mark_dispatched, past_calls, queued_counts,
    };
    pub use super::lists::{loading_on_dead_nodes, loading_on_node};
    pub use super::purge::{finished_before, purge, purge_rows};
    pub use super::runs::{
        NewRun, advance_schedule, begin_run, copy_entries, end_recurring, finish_copy,
        has_unfinished_run, skip_occurrence,
    };
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum CampaignState {
    /// Not started yet. The list may be replaced.
    Draft,
    /// A list is being uploaded, or copied into a run.
    Loading,
    /// Calling its numbers or, if recurring, creating runs.
    Running,
    /// No further number is called until it is resumed.
    Paused,
    /// No further number is called.
    Cancelled,
    /// Every number has a result.
    Finished,
}

impl CampaignState {
    /// Returns the name used in the database and the API.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Whether the campaign's settings can be changed, which requires that it is not calling.
    pub const fn is_editable(self) -> bool {
        match self {
            Self::Draft | Self::Paused => true,
            Self::Loading | Self::Running | Self::Cancelled | Self::Finished => false,
        }
    }

    fn parse(text: &str) -> Result<Self, StoreError> {
        parse_stored(text, "campaign", "state")
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Campaign {
    /// Also the ID of the campaign's request.
    pub id: RequestId,
    pub account: AccountId,
    pub application: ApplicationId,
    pub name: String,
    pub state: CampaignState,
    /// Set while the platform has paused the campaign.
    pub pause_reason: Option<String>,
    /// In a pause for funds: the comma-separated numbers of the call that could not be paid for.
    pub unpaid_numbers: Option<String>,
    /// The recurring campaign that this run belongs to.
    pub parent: Option<RequestId>,
    /// A recurring campaign's cron expression, in its default time zone.
    pub cron: Option<String>,
    /// When a recurring campaign's next run is due.
    pub next_fire_at: Option<Micros>,
    /// The last occurrence that was skipped because the previous run had not finished.
    pub skipped_at: Option<Micros>,
    pub rules: Rules,
    /// The names of the list's stored columns.
    pub columns: Cells,
    /// See [`DraftList`].
    pub list_version: i32,
    /// The count of numbers.
    pub total: u32,
    /// The count of rejected list rows.
    pub rejected: u32,
    /// The count of rows dropped as repeats.
    pub duplicates: u32,
    /// The count of dialled calls that have ended.
    pub calls: u32,
    /// Total talk time, in seconds.
    pub talk_s: u64,
    /// The count of numbers with each final result, in the order of [`NumberResult::ALL`].
    pub results: [u32; NumberResult::ALL.len()],
    pub created_at: Micros,
    pub started_at: Option<Micros>,
    /// When the last number got its result.
    pub finished_at: Option<Micros>,
}

impl Campaign {
    /// Counts the numbers that are done.
    pub fn done(&self) -> u32 {
        self.results.iter().sum()
    }

    /// Counts the numbers with this result.
    pub fn count(&self, result: NumberResult) -> u32 {
        NumberResult::ALL
            .iter()
            .position(|candidate| *candidate == result)
            .map_or(0, |index| self.results[index])
    }
}

impl TryFrom<Model> for Campaign {
    type Error = StoreError;

    fn try_from(row: Model) -> Result<Self, StoreError> {
        let rules = serde_json::from_value(row.rules).map_err(|error| StoreError::Undecodable {
            table: "campaign",
            detail: format!("the rules of {}: {error}", row.request_id),
        })?;
        let results = [
            row.confirmed,
            row.answered,
            row.busy,
            row.no_answer,
            row.declined,
            row.no_such_number,
            row.failed,
            row.refused,
            row.cancelled,
        ];
        Ok(Self {
            state: CampaignState::parse(&row.state)?,
            pause_reason: row.pause_reason,
            unpaid_numbers: row.unpaid_numbers,
            id: RequestId::new(row.request_id),
            account: AccountId::new(row.account),
            application: ApplicationId::new(row.application),
            name: row.name,
            parent: row.parent.map(RequestId::new),
            cron: row.cron,
            next_fire_at: row.next_fire_at.map(Micros),
            skipped_at: row.skipped_at.map(Micros),
            rules,
            columns: Cells::from_stored(row.list_columns),
            list_version: row.list_version,
            total: row.total.unsigned_abs(),
            rejected: row.rejected.unsigned_abs(),
            duplicates: row.duplicates.unsigned_abs(),
            calls: row.calls.unsigned_abs(),
            talk_s: row.talk_s.unsigned_abs(),
            results: results.map(i32::unsigned_abs),
            created_at: Micros(row.created_at),
            started_at: row.started_at.map(Micros),
            finished_at: row.finished_at.map(Micros),
        })
    }
}

/// A campaign and the count of its dispatched numbers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CampaignProgress {
    pub campaign: Campaign,
    /// Numbers that are queued for the dispatcher or in a call.
    pub dispatched: u32,
}

impl CampaignProgress {
    /// Counts the numbers that are waiting to be dispatched.
    pub fn waiting(&self) -> u32 {
        self.campaign.total.saturating_sub(self.campaign.done()).saturating_sub(self.dispatched)
    }
}

/// Loads the selected campaigns with their counts. It uses one statement, because a result that was
/// applied between two would be counted as neither done nor dispatched.
async fn load_progress(
    connection: &impl ConnectionTrait,
    find: Select<Entity>,
) -> Result<Vec<CampaignProgress>, StoreError> {
    // Must match the partial index's condition exactly.
    let dispatched = "(SELECT COUNT(*) FROM campaign_number n \
                      WHERE n.state = 1 AND n.request_id = campaign.request_id)";
    let find = find.expr_as(Expr::cust(dispatched), "dispatched");
    let rows = connection.query_all(find.as_query()).await?;
    rows.iter()
        .map(|row| {
            let campaign = Campaign::try_from(Model::from_query_result(row, "")?)?;
            let dispatched = u32::try_from(row.try_get::<i64>("", "dispatched")?);
            Ok(CampaignProgress { campaign, dispatched: dispatched.unwrap_or(u32::MAX) })
        })
        .collect()
}

pub async fn get(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
) -> Result<Option<CampaignProgress>, StoreError> {
    let find = Entity::find_by_id(id.as_str()).filter(Column::Account.eq(account.as_str()));
    Ok(load_progress(connection, find).await?.pop())
}

/// Lists the account's campaigns, or only the runs of `parent`, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    parent: Option<&RequestId>,
    page: &PageRequest,
) -> Result<Page<CampaignProgress>, StoreError> {
    let mut find = Entity::find().filter(Column::Account.eq(account.as_str()));
    if let Some(parent) = parent {
        find = find.filter(Column::Parent.eq(parent.as_str()));
    }
    let find = page.select(find, Column::CreatedAt, Column::RequestId);
    let rows = load_progress(connection, find).await?;
    Ok(Page::from_rows(rows, page, |row| Cursor {
        at: row.campaign.created_at,
        id: row.campaign.id.to_string(),
    }))
}

#[derive(FromQueryResult)]
struct UnfinishedRow {
    campaigns: i64,
    numbers: Option<i64>,
}

/// Counts the account's unfinished campaigns, and their numbers that are not done.
pub async fn count_unfinished(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<(u64, u64), StoreError> {
    // Must match the partial index's condition exactly.
    let sql = "SELECT COUNT(*) AS campaigns, CAST(SUM(total - confirmed - answered - busy - \
               no_answer - declined - no_such_number - failed - refused - cancelled) AS BIGINT) \
               AS numbers FROM campaign WHERE finished_at IS NULL AND account = ?";
    let values = vec![account.as_str().into()];
    let statement = backend::statement(connection.get_database_backend(), sql, values);
    let row = UnfinishedRow::find_by_statement(statement).one(connection).await?;
    Ok(row.map_or((0, 0), |row| {
        (row.campaigns.unsigned_abs(), row.numbers.unwrap_or(0).unsigned_abs())
    }))
}

/// Returns the result codes of calls that were never dialled, as an SQL list.
fn undialled_results_sql() -> String {
    let results = CallResult::ALL.into_iter().filter(|result| !result.was_dialled());
    results.map(|result| (result as i16).to_string()).collect::<Vec<_>>().join(", ")
}

/// The values of `campaign_number.state`.
mod number_state {
    pub(super) const WAITING: i16 = 0;
    pub(super) const DISPATCHED: i16 = 1;
    pub(super) const DONE: i16 = 2;
}

/// The values of `campaign_call.state`.
mod call_state {
    pub(super) const DISPATCHED: i16 = 0;
    pub(super) const ENDED: i16 = 1;
    pub(super) const COUNTED: i16 = 2;
}
