//! Searches an account's CDRs, one per conversation, newest first.

use yunling_domain::error_code::BAD_PARAMETER;
use yunling_domain::records::cdr::CdrObject;
use yunling_domain::{AccountId, Micros};
use yunling_store::cdrs::{self, CdrFilter, MAX_SCANNED_ROWS, SearchPage, SearchWindow};
use yunling_store::{Cursor, PageRequest, StoreError};

use super::compose::Visibility;
use crate::auth::{Granted, ReadCalls};
use crate::{App, AppError};

/// A page of records.
#[derive(Debug, Clone)]
pub struct CdrPage {
    /// Newest first.
    pub records: Vec<CdrObject>,
    /// The cursor of the next page. `None` after the last record.
    pub next: Option<Cursor>,
    /// The start time of the oldest scanned row, if an unindexed condition excluded so many rows
    /// that the page ended before it was full.
    pub scanned_until: Option<Micros>,
}

/// Returns one page of the records that match the filter. `skip` is an offset for clients that use
/// page numbers. Such pages all scan the same rows, however long that takes, so that no record
/// falls between two pages.
///
/// # Errors
/// `BAD_PARAMETER` if the offset is too large.
pub async fn search(
    app: &App,
    principal: &Granted<ReadCalls>,
    filter: &CdrFilter,
    page: &PageRequest,
    skip: Option<u64>,
) -> Result<CdrPage, AppError> {
    if skip > Some(MAX_SCANNED_ROWS) {
        let expected = format!(
            "expected a page within the first {MAX_SCANNED_ROWS} records: use nextCursor for later pages"
        );
        return Err(AppError::field(BAD_PARAMETER, "pageNo", expected));
    }
    let visibility = Visibility::for_principal(principal);
    let filter = CdrFilter { masked_numbers: !visibility.numbers, ..filter.clone() };
    let account = principal.account();
    let search_page = match skip {
        None => scan_in_steps(app, account, &filter, page, &ScanBudget::PER_PAGE).await?,
        Some(skip) => {
            let (after, limit) = (page.after.as_ref(), page.limit.into());
            let window = SearchWindow { after, limit, skip, max_scanned_rows: MAX_SCANNED_ROWS };
            cdrs::find(app.store().reader(), account, &filter, &window).await?
        }
    };
    let records = crate::cdrs::compose(app, account, visibility, &search_page.rows).await?;
    Ok(CdrPage { records, next: search_page.next, scanned_until: search_page.scanned_until })
}

/// Limits the scan for one page when a condition has no index.
struct ScanBudget {
    max_rows: u64,
    /// No further step starts after this time, because a cold disk is slow.
    max_ms: i64,
    /// Rows scanned before the clock is first checked. The disk's speed is unknown, so the step
    /// doubles only while steps are quick.
    first_step_rows: u64,
}

const MAX_STEP_ROWS: u64 = 4_000;
/// A step that takes at most this long counts as quick.
const QUICK_STEP_MS: i64 = 15;

impl ScanBudget {
    const PER_PAGE: Self = Self { max_rows: MAX_SCANNED_ROWS, max_ms: 100, first_step_rows: 250 };
}

async fn scan_in_steps(
    app: &App,
    account: &AccountId,
    filter: &CdrFilter,
    page: &PageRequest,
    budget: &ScanBudget,
) -> Result<SearchPage, StoreError> {
    let (started, mut remaining, mut step) =
        (app.clock().now(), budget.max_rows, budget.first_step_rows);
    let (mut after, mut rows) = (page.after.clone(), Vec::new());
    loop {
        let limit = u64::from(page.limit).saturating_sub(rows.len() as u64);
        let window = SearchWindow {
            after: after.as_ref(),
            limit,
            skip: 0,
            max_scanned_rows: step.min(remaining),
        };
        let step_started = app.clock().now();
        let mut search_page = cdrs::find(app.store().reader(), account, filter, &window).await?;
        rows.append(&mut search_page.rows);
        remaining = remaining.saturating_sub(step);
        let now = app.clock().now();
        let is_spent = remaining == 0 || now.ms_since(started) >= budget.max_ms;
        // Without `scanned_until`, the page is full or no rows are left.
        if search_page.scanned_until.is_none() || is_spent {
            return Ok(SearchPage { rows, ..search_page });
        }
        after = search_page.next;
        if now.ms_since(step_started) <= QUICK_STEP_MS {
            step = (step * 2).min(MAX_STEP_ROWS);
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::testing::fakes::{ACCOUNT, World};

    /// Ten notices, the oldest of which used a different trunk.
    const CALLS: &str = "INSERT INTO \"call\" (call_id, conversation_id, request_id, account, \
        application, kind, from_number, to_number, trunk, started_at, ended_at, duration_s, result, \
        cause, leg) WITH RECURSIVE calls (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM calls \
        WHERE n < 9) SELECT 'CA' || n, 'CV' || n, 'RQ', 'abcdefghijklmnopqrstuvwxyz012345', 'a', \
        'notice', '+861080001001', '+8613800100001', CASE WHEN n = 0 THEN 'rare' ELSE 'usual' END, \
        n, n, 0, 0, 'completed', 0 FROM calls";

    #[tokio::test]
    async fn a_page_ends_when_its_rows_or_its_time_are_spent() {
        let world = World::open().await;
        world.execute(CALLS).await;
        let account = AccountId::new(ACCOUNT);
        let rare = CdrFilter { trunk: Some("rare".to_owned()), ..CdrFilter::default() };
        let common = CdrFilter { trunk: Some("usual".to_owned()), ..CdrFilter::default() };
        // (filter, row budget, time budget, records found, `scanned_until`)
        let cases = [
            (&rare, 100, i64::MAX, 1, None),
            (&rare, 6, i64::MAX, 0, Some(4)),
            (&rare, 100, 0, 0, Some(8)),
            (&common, 100, i64::MAX, 5, None),
            (&common, 4, i64::MAX, 4, Some(6)),
        ];
        for (filter, rows, ms, count, scanned_until) in cases {
            let budget = ScanBudget { max_rows: rows, max_ms: ms, first_step_rows: 2 };
            let page = PageRequest { after: None, limit: 5 };
            let search_page =
                scan_in_steps(&world.app, &account, filter, &page, &budget).await.unwrap();
            assert_eq!(
                (search_page.rows.len(), search_page.scanned_until),
                (count, scanned_until.map(Micros)),
                "{filter:?} {rows} {ms}"
            );
        }
    }
}
