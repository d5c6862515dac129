//! Lists all accounts' cron schedules for the operator.

use yunling_store::jobs::{CronSchedule, cron_schedules};
use yunling_store::{Cursor, Page, PageRequest};

use crate::{App, AppError, Operator};

/// Returns a page of schedules, ordered by their next run.
///
/// # Errors
/// The database cannot be read.
pub async fn list(
    app: &App,
    _operator: &Operator,
    page: &PageRequest,
) -> Result<Page<CronSchedule>, AppError> {
    let after = page.after.as_ref().map(|cursor| (cursor.at, cursor.id.as_str()));
    let limit = page.limit.max(1);
    let mut rows = cron_schedules(app.store().reader(), after, u64::from(limit) + 1).await?;
    let has_more = rows.len() > limit as usize;
    rows.truncate(limit as usize);
    let last = rows.last().filter(|_| has_more);
    let next = last.map(|last| Cursor { at: last.next_at, id: last.id.clone() });
    Ok(Page { rows, next })
}
