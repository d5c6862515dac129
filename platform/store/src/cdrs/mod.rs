//! CDR search. Each conversation gives one result, represented by its first matching leg, newest
//! first.
//!
//! One condition with its own index ([`SearchIndex`]) drives the query, so a page's cost does not
//! depend on its depth. Other conditions are checked row by row, up to a scan limit per page. At
//! that limit, the search returns what it has found, with a cursor to resume from. No page is slow,
//! and no total is computed.

pub mod call_counts;
pub mod calls;
pub(crate) mod columns;
pub mod export_schedules;
pub mod exports;
mod outcome;
mod purge;
mod sql_builder;
mod user_data;

pub use outcome::outcome;
use sea_orm::{ConnectionTrait, DbBackend, FromQueryResult, Value};
use serde::{Deserialize, Serialize};
use sql_builder::SqlBuilder;
use yunling_domain::conversation::ByeType;
use yunling_domain::records::call_outcome::CallOutcome;
use yunling_domain::{AccountId, ApplicationId, Micros, RequestId};

use self::calls::Cdr;
use self::columns::COLUMNS;
use crate::{Cursor, RequestKind, StoreError, TimeRange};

/// Retention operations.
pub mod cross_tenant {
    pub use super::purge::{ExpiredCall, purge, purge_callbacks, started_before};
}

/// The scan limit per page when a condition has no index.
pub const MAX_SCANNED_ROWS: u64 = 50_000;

/// A CDR search filter. All conditions must match. Exports store it, so its serialised form must
/// stay compatible.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrFilter {
    /// The callee of any leg, in stored form.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to_number: Option<String>,
    /// Whether the reader sees masked numbers only in part. If so, [`Self::to_number`] does not
    /// match them.
    pub masked_numbers: bool,
    /// The caller ID of any leg.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_number: Option<String>,
    /// The number (`agentNo`) of the agent that any leg called.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// The name of the queue that any leg came through.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// The last trunk of any leg.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trunk: Option<String>,
    /// The `callCause` of any leg, as the public API reports it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub application: Option<ApplicationId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request_id: Option<RequestId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kind: Option<RequestKind>,
    /// 0 if and only if the callee answered.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<u8>,
    /// How a multi-leg conversation ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bye_type: Option<ByeType>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<CallOutcome>,
    /// Matched exactly.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user_data: Option<String>,
    /// The last digits of any leg's callee. Masked like [`Self::to_number`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to_suffix: Option<String>,
    /// The last digits of any leg's calling number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_suffix: Option<String>,
    /// Whether to require a leg with poor audio.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub poor_quality: bool,
    /// The range in which the representative leg started.
    pub started: TimeRange,
}

/// The slice of the results to return.
#[derive(Debug, Clone)]
pub struct SearchWindow<'a> {
    /// Where to start; `None` for the newest result.
    pub after: Option<&'a Cursor>,
    pub limit: u64,
    /// The number of leading results to skip.
    pub skip: u64,
    /// The scan limit when a condition has no index.
    pub max_scanned_rows: u64,
}

#[derive(Debug, Clone, PartialEq)]
pub struct SearchPage {
    /// The representative leg of each result, newest first.
    pub rows: Vec<Cdr>,
    /// Where the next page starts; `None` on the last page.
    pub next: Option<Cursor>,
    /// Where the scan limit stopped a short page; `None` if the page is full or no rows are left.
    pub scanned_until: Option<Micros>,
}

/// The index that drives a search: the first one, in this order, whose condition is set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum SearchIndex {
    Request,
    To,
    Agent,
    Queue,
    Quality,
    From,
    Application,
    /// No indexed condition: all of the account's calls, in order.
    Account,
}

/// A group of conditions that a single leg must meet. The groups are separate because an agent's
/// leg is not the customer's.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LegGroup {
    /// Callee, caller ID, trunk and cause.
    Dialled,
    Agent,
    Queue,
    Quality,
}

impl CdrFilter {
    fn search_index(&self) -> SearchIndex {
        if self.request_id.is_some() {
            SearchIndex::Request
        } else if self.to_number.is_some() {
            SearchIndex::To
        } else if self.agent.is_some() {
            SearchIndex::Agent
        } else if self.queue.is_some() {
            SearchIndex::Queue
        } else if self.poor_quality {
            SearchIndex::Quality
        } else if self.from_number.is_some() {
            SearchIndex::From
        } else if self.application.is_some() {
            SearchIndex::Application
        } else {
            SearchIndex::Account
        }
    }

    /// Returns the column and required value of each condition that is set in `group`.
    fn leg_conditions(&self, group: LegGroup) -> impl Iterator<Item = (&'static str, &str)> {
        let all = [
            (LegGroup::Dialled, "to_number", &self.to_number),
            (LegGroup::Dialled, "from_number", &self.from_number),
            (LegGroup::Dialled, "trunk", &self.trunk),
            (LegGroup::Dialled, "cause", &self.cause),
            (LegGroup::Agent, "agent", &self.agent),
            (LegGroup::Queue, "queue", &self.queue),
        ];
        all.into_iter()
            .filter(move |(own_group, ..)| *own_group == group)
            .filter_map(|(_, column, value)| Some((column, value.as_deref()?)))
    }

    /// Returns the column and digits of each suffix condition that is set in `group`.
    fn suffixes(&self, group: LegGroup) -> impl Iterator<Item = (&'static str, &str)> {
        [("to_number", &self.to_suffix), ("from_number", &self.from_suffix)]
            .into_iter()
            .filter(move |_| group == LegGroup::Dialled)
            .filter_map(|(column, digits)| Some((column, digits.as_deref()?)))
    }

    fn has_conditions(&self, group: LegGroup) -> bool {
        (group == LegGroup::Quality && self.poor_quality)
            || self.leg_conditions(group).chain(self.suffixes(group)).next().is_some()
    }

    /// Returns the indexed column and its required value.
    fn index_condition(&self, index: SearchIndex) -> Option<(&'static str, &str)> {
        match index {
            SearchIndex::Request => self.request_id.as_ref().map(|id| ("request_id", id.as_str())),
            SearchIndex::To => self.to_number.as_deref().map(|number| ("to_number", number)),
            SearchIndex::Agent => self.agent.as_deref().map(|agent| ("agent", agent)),
            SearchIndex::Queue => self.queue.as_deref().map(|queue| ("queue", queue)),
            SearchIndex::From => self.from_number.as_deref().map(|number| ("from_number", number)),
            SearchIndex::Application => {
                self.application.as_ref().map(|id| ("application", id.as_str()))
            }
            SearchIndex::Quality | SearchIndex::Account => None,
        }
    }
}

#[derive(FromQueryResult)]
struct PositionRow {
    started_at: i64,
    call_id: String,
}

/// Returns one page of the account's search results.
pub async fn find(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &CdrFilter,
    window: &SearchWindow<'_>,
) -> Result<SearchPage, StoreError> {
    let backend = connection.get_database_backend();
    let extent = scan_bound(connection, account, filter, window).await?;
    let query = page_query(account, filter, window, &extent);
    let mut rows = columns::read(connection, query.statement(backend)).await?;
    let limit = usize::try_from(window.limit).unwrap_or(usize::MAX);
    if rows.len() > limit {
        rows.truncate(limit);
        let next =
            rows.last().map(|row| Cursor { at: row.started_at, id: row.call_id.to_string() });
        return Ok(SearchPage { rows, next, scanned_until: None });
    }
    let next = match extent {
        ScanBound::Until(bound) => Some(Cursor { at: Micros(bound.started_at), id: bound.call_id }),
        ScanBound::All | ScanBound::Among(_) => None,
    };
    let is_short = rows.len() < limit;
    let scanned_until = next.as_ref().filter(|_| is_short).map(|next| next.at);
    Ok(SearchPage { rows, next, scanned_until })
}

/// The rows that a page may scan.
enum ScanBound {
    All,
    /// Down to this position, where the scan limit is reached.
    Until(PositionRow),
    /// The legs of these few conversations.
    Among(Vec<String>),
}

async fn scan_bound(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &CdrFilter,
    window: &SearchWindow<'_>,
) -> Result<ScanBound, StoreError> {
    if let Some(text) = &filter.user_data
        && let Some(conversations) = user_data::candidates(connection, account, text).await?
    {
        return Ok(ScanBound::Among(conversations));
    }
    let Some(query) = scan_limit_query(account, filter, window) else { return Ok(ScanBound::All) };
    let query = query.statement(connection.get_database_backend());
    Ok(PositionRow::find_by_statement(query)
        .one(connection)
        .await?
        .map_or(ScanBound::All, ScanBound::Until))
}

/// Builds the query for the position of the last row within the scan limit. Returns `None` if the
/// index covers every condition.
fn scan_limit_query(
    account: &AccountId,
    filter: &CdrFilter,
    window: &SearchWindow<'_>,
) -> Option<SqlBuilder> {
    let index = filter.search_index();
    let mut residual = SqlBuilder::default();
    residual.push_residual(filter, index);
    if !residual.is_scanned() {
        return None;
    }
    let mut query = SqlBuilder::new("SELECT c.started_at, c.call_id FROM \"call\" AS c");
    query.where_indexed(account, filter, index, window.after);
    query.newest_first();
    query.push(" LIMIT 1 OFFSET ?", [to_sql_value(window.max_scanned_rows.saturating_sub(1))]);
    Some(query)
}

/// Builds the query for a page plus one extra row, within `extent`.
fn page_query(
    account: &AccountId,
    filter: &CdrFilter,
    window: &SearchWindow<'_>,
    extent: &ScanBound,
) -> SqlBuilder {
    let index = filter.search_index();
    let mut query = SqlBuilder::new(&format!("SELECT {COLUMNS} FROM \"call\" AS c"));
    match extent {
        ScanBound::Among(conversations) => {
            query.where_conversations(account, conversations, filter, index, window.after)
        }
        ScanBound::All | ScanBound::Until(_) => {
            query.where_indexed(account, filter, index, window.after)
        }
    }
    query.push_residual(filter, index);
    if let ScanBound::Until(bound) = extent {
        let position = [bound.started_at.into(), bound.call_id.as_str().into()];
        query.push(" AND (c.started_at, c.call_id) >= (?, ?)", position);
    }
    query.newest_first();
    query.push(
        " LIMIT ? OFFSET ?",
        [to_sql_value(window.limit.saturating_add(1)), to_sql_value(window.skip)],
    );
    query
}

/// Returns the database's query plans for a search, for tests and for diagnosing slow pages.
pub async fn plan(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &CdrFilter,
    window: &SearchWindow<'_>,
) -> Result<Vec<String>, StoreError> {
    let backend = connection.get_database_backend();
    let (explain, column) = match backend {
        DbBackend::Postgres => ("EXPLAIN", "QUERY PLAN"),
        _ => ("EXPLAIN QUERY PLAN", "detail"),
    };
    let extent = scan_bound(connection, account, filter, window).await?;
    let lookup = filter.user_data.as_deref().map(|text| user_data::lookup(account, text));
    let scan = scan_limit_query(account, filter, window)
        .filter(|_| !matches!(extent, ScanBound::Among(_)));
    let mut lines = Vec::new();
    for query in [lookup, scan, Some(page_query(account, filter, window, &extent))] {
        let Some(query) = query else { continue };
        let mut statement = query.statement(backend);
        statement.sql = format!("{explain} {}", statement.sql);
        for row in connection.query_all_raw(statement).await? {
            lines.push(row.try_get("", column)?);
        }
    }
    Ok(lines)
}

fn to_sql_value(count: u64) -> Value {
    i64::try_from(count).unwrap_or(i64::MAX).into()
}
