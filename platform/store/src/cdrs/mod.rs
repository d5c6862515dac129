//! CDR search. Each conversation gives one result, represented by its first matching leg, newest
//! first.
//!
//! One condition with its own index ([`SearchIndex`]) drives the query, so a page's cost does not
//! depend on its depth. Other conditions are checked row by row, up to a scan limit per page. At
//! that limit, the search returns what it has found, with a cursor to resume from. No page is slow,
//! and no total is computed.

pub mod announcement_counts;
mod bulk_reader;
pub mod call_counts;
pub mod calls;
pub(crate) mod columns;
pub mod export_schedules;
pub mod exports;
mod filter;
pub mod inbound_calls;
pub(crate) mod key_list;
mod notes;
pub(crate) mod number;
mod outcome;
mod packed_rows;
mod purge;
mod rating;
pub mod revenue;
mod sql_builder;
mod user_data;

pub use bulk_reader::BulkReader;
pub use columns::CdrSource;
pub use filter::{AgentOutcome, CdrFilter, QueueExit};
pub use outcome::outcome;
use sea_orm::{ConnectionTrait, DbBackend, FromQueryResult, Value};
use sql_builder::SqlBuilder;
use yunling_domain::{AccountId, Micros};

use self::calls::Cdr;
use self::columns::COLUMNS;
use self::filter::{LegGroup, SearchIndex};
use crate::{Cursor, StoreError};

/// Retention operations.
pub mod cross_tenant {
    pub use super::purge::{ExpiredCall, purge, purge_callbacks, started_before};
}

/// The scan limit per page when a condition has no index.
pub const MAX_SCANNED_ROWS: u64 = 50_000;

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

#[derive(FromQueryResult)]
struct PositionRow {
    started_at: i64,
    call_id: String,
}

/// Returns one page of the account's search results.
pub async fn find(
    connection: &impl CdrSource,
    account: &AccountId,
    filter: &CdrFilter,
    window: &SearchWindow<'_>,
) -> Result<SearchPage, StoreError> {
    let indexes = filter.search_indexes();
    if let [index] = indexes[..] {
        return find_by(connection, account, filter, index, window).await;
    }
    let from_start = SearchWindow { limit: window.limit + window.skip, skip: 0, ..window.clone() };
    let mut pages = Vec::new();
    for index in indexes {
        pages.push(find_by(connection, account, filter, index, &from_start).await?);
    }
    Ok(merge(pages, window))
}

/// Merges pages that start at the same position, as far back as all of them reach.
fn merge(pages: Vec<SearchPage>, window: &SearchWindow<'_>) -> SearchPage {
    let position = |row: &Cdr| (row.started_at, row.call_id.to_string());
    let ends = pages.iter().filter_map(|page| page.next.clone());
    let mut end = ends.map(|cursor| (cursor.at, cursor.id)).max();
    let mut rows: Vec<Cdr> = pages.into_iter().flat_map(|page| page.rows).collect();
    rows.retain(|row| Some(position(row)) >= end);
    rows.sort_by_cached_key(|row| std::cmp::Reverse(position(row)));
    rows.dedup_by(|one, other| one.call_id == other.call_id);
    let [skip, limit] =
        [window.skip, window.limit].map(|n| usize::try_from(n).unwrap_or(usize::MAX));
    rows.drain(..skip.min(rows.len()));
    if rows.len() > limit {
        rows.truncate(limit);
        end = rows.last().map(position);
    }
    let scanned_until = end.as_ref().filter(|_| rows.len() < limit).map(|(at, _)| *at);
    SearchPage { rows, next: end.map(|(at, id)| Cursor { at, id }), scanned_until }
}

async fn find_by(
    connection: &impl CdrSource,
    account: &AccountId,
    filter: &CdrFilter,
    index: SearchIndex,
    window: &SearchWindow<'_>,
) -> Result<SearchPage, StoreError> {
    let backend = connection.get_database_backend();
    let extent = scan_bound(connection, account, filter, index, window).await?;
    let query = page_query(account, filter, index, window, &extent);
    let mut rows = connection.read_cdrs(query.statement(backend)).await?;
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
    index: SearchIndex,
    window: &SearchWindow<'_>,
) -> Result<ScanBound, StoreError> {
    if let Some(text) = &filter.user_data
        && let Some(conversations) = user_data::candidates(connection, account, text).await?
    {
        return Ok(ScanBound::Among(conversations));
    }
    if let Some(disposition) = &filter.disposition
        && let Some(conversations) = notes::candidates(connection, account, disposition).await?
    {
        return Ok(ScanBound::Among(conversations));
    }
    let Some(query) = scan_limit_query(account, filter, index, window) else {
        return Ok(ScanBound::All);
    };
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
    index: SearchIndex,
    window: &SearchWindow<'_>,
) -> Option<SqlBuilder> {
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
    index: SearchIndex,
    window: &SearchWindow<'_>,
    extent: &ScanBound,
) -> SqlBuilder {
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
    let mut queries =
        Vec::from_iter(filter.user_data.as_deref().map(|text| user_data::lookup(account, text)));
    for index in filter.search_indexes() {
        let extent = scan_bound(connection, account, filter, index, window).await?;
        let scan = scan_limit_query(account, filter, index, window);
        queries.extend(scan.filter(|_| !matches!(extent, ScanBound::Among(_))));
        queries.push(page_query(account, filter, index, window, &extent));
    }
    let mut lines = Vec::new();
    for query in queries {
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
