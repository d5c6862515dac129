//! Call detail records of an account, one a conversation, newest first.

use super::compose::Visibility;
use crate::auth::{Granted, ReadCalls};
use crate::{App, AppError};
use yunling_domain::cdr::CdrObject;
use yunling_domain::error_code::BAD_PARAMETER;
use yunling_domain::{AccountId, Micros};
use yunling_store::cdrs::{self, CdrFilter, Found, Part, SCANNED_ROWS};
use yunling_store::{Cursor, PageRequest, StoreError};

/// A page of records.
#[derive(Debug, Clone)]
pub struct CdrPage {
    /// Newest first.
    pub records: Vec<CdrObject>,
    /// Where the next page begins; absent behind the last record.
    pub next: Option<Cursor>,
    /// A condition without an index left so many rows out that the page ended before it was full: the
    /// start of the oldest that was looked at.
    pub scanned_until: Option<Micros>,
}

/// One page of the records that the filter picks. For clients that count pages, without the first `skip`
/// of them: such pages all look at the same rows, however long it takes, or records would lie between
/// two of them.
///
/// # Errors
/// `BAD_PARAMETER` for a page that lies too deep to be counted to.
pub async fn search(
    app: &App,
    caller: &Granted<ReadCalls>,
    filter: &CdrFilter,
    page: &PageRequest,
    skip: Option<u64>,
) -> Result<CdrPage, AppError> {
    if skip > Some(SCANNED_ROWS) {
        let expected = format!(
            "expected a page within the first {SCANNED_ROWS} records: use nextCursor for later pages"
        );
        return Err(AppError::field(BAD_PARAMETER, "pageNo", expected));
    }
    let sight = Visibility::of(caller);
    let filter = CdrFilter { masked_numbers: !sight.numbers, ..filter.clone() };
    let account = caller.account();
    let found = match skip {
        None => in_steps(app, account, &filter, page, &Budget::OF_A_PAGE).await?,
        Some(skip) => {
            let (after, limit) = (page.after.as_ref(), page.limit.into());
            let part = Part { after, limit, skip, scanned_rows: SCANNED_ROWS };
            cdrs::find(app.store().reader(), account, &filter, &part).await?
        }
    };
    let records = crate::cdrs::compose(app, account, sight, &found.rows).await?;
    Ok(CdrPage { records, next: found.next, scanned_until: found.scanned_until })
}

/// How much a page may look at where a condition has no index.
struct Budget {
    rows: u64,
    /// After so long, milliseconds, it takes no further step: from a cold disk rows come slowly.
    ms: i64,
    /// So many rows are looked at before the first look at the clock. Each further step is twice as
    /// long while steps are quick: how fast the disk is nobody knows before.
    first_step: u64,
}

/// The longest step.
const STEP_ROWS: u64 = 4_000;
/// A step is quick that took no longer, milliseconds.
const QUICK_MS: i64 = 15;

impl Budget {
    const OF_A_PAGE: Self = Self { rows: SCANNED_ROWS, ms: 100, first_step: 250 };
}

async fn in_steps(
    app: &App,
    account: &AccountId,
    filter: &CdrFilter,
    page: &PageRequest,
    budget: &Budget,
) -> Result<Found, StoreError> {
    let (began, mut left, mut step) = (app.clock().now(), budget.rows, budget.first_step);
    let (mut after, mut rows) = (page.after.clone(), Vec::new());
    loop {
        let limit = u64::from(page.limit).saturating_sub(rows.len() as u64);
        let part = Part { after: after.as_ref(), limit, skip: 0, scanned_rows: step.min(left) };
        let stepped = app.clock().now();
        let mut found = cdrs::find(app.store().reader(), account, filter, &part).await?;
        rows.append(&mut found.rows);
        left = left.saturating_sub(step);
        let now = app.clock().now();
        let is_spent = left == 0 || now.ms_since(began) >= budget.ms;
        // Without `scanned_until` the page is full, or nothing is left.
        if found.scanned_until.is_none() || is_spent {
            return Ok(Found { rows, ..found });
        }
        after = found.next;
        if now.ms_since(stepped) <= QUICK_MS {
            step = (step * 2).min(STEP_ROWS);
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::fakes::{ACCOUNT, World};

    /// Ten notices, the oldest of them over another trunk.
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
        let usual = CdrFilter { trunk: Some("usual".to_owned()), ..CdrFilter::default() };
        // (condition, rows, milliseconds, found, start of the oldest that was looked at)
        let cases = [
            (&rare, 100, i64::MAX, 1, None),
            (&rare, 6, i64::MAX, 0, Some(4)),
            (&rare, 100, 0, 0, Some(8)),
            (&usual, 100, i64::MAX, 5, None),
            (&usual, 4, i64::MAX, 4, Some(6)),
        ];
        for (filter, rows, ms, count, scanned_until) in cases {
            let budget = Budget { rows, ms, first_step: 2 };
            let page = PageRequest { after: None, limit: 5 };
            let found = in_steps(&world.app, &account, filter, &page, &budget).await.unwrap();
            assert_eq!(
                (found.rows.len(), found.scanned_until),
                (count, scanned_until.map(Micros)),
                "{filter:?} {rows} {ms}"
            );
        }
    }
}
