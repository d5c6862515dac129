//! Reads an account's batches, with their counts and pace.

use yunling_domain::batch::{Pace, RATE_WINDOW_MS, pace};
use yunling_domain::error_code::NOT_FOUND;
use yunling_domain::{Micros, RequestId};
use yunling_store::batches::{BatchProgress, BatchState};
use yunling_store::cdrs::announcement_counts::{self, AnnouncementCounts};
use yunling_store::{Page, PageRequest, batches};

use crate::auth::{Granted, ReadCalls, ScopeKind};
use crate::{App, AppError};

/// A batch as its tenant sees it.
#[derive(Debug, Clone, PartialEq)]
pub struct BatchView {
    pub progress: BatchProgress,
    /// The call rate and estimated end.
    pub pace: Pace,
    /// When calling resumes, if the batch is running but outside calling hours.
    pub closed_until: Option<Micros>,
    /// Calls counted by carrier announcement. Not loaded for lists.
    pub announcements: Option<AnnouncementCounts>,
}

impl BatchView {
    pub(crate) fn new(app: &App, progress: BatchProgress, now: Micros) -> Self {
        let batch = &progress.batch;
        let is_running = batch.state == BatchState::Running && batch.finished_at.is_none();
        let remaining = batch.total.saturating_sub(progress.done());
        let closed_until = if is_running {
            crate::outbound::batches::hours::closed_until(app, &batch.account, now)
        } else {
            None
        };
        let recent = if is_running && closed_until.is_none() { progress.recent } else { 0 };
        Self {
            pace: pace(batch.created_at, recent, remaining, now),
            closed_until,
            progress,
            announcements: None,
        }
    }
}

pub(crate) fn not_found(id: &RequestId) -> AppError {
    AppError::new(NOT_FOUND).with_detail(format!("batch {id} not found"))
}

/// Returns a batch.
///
/// # Errors
/// `NOT_FOUND`, also for another account's batch.
pub async fn get(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &RequestId,
) -> Result<BatchView, AppError> {
    view(app, principal, id).await
}

/// [`get`] for any scope, such as after a change.
pub(crate) async fn view<S: ScopeKind>(
    app: &App,
    principal: &Granted<S>,
    id: &RequestId,
) -> Result<BatchView, AppError> {
    let now = app.clock().now();
    let since = now.plus_ms(-RATE_WINDOW_MS);
    let found = batches::get(app.store().reader(), principal.account(), id, since).await?;
    let progress = found.ok_or_else(|| not_found(id))?;
    let counts =
        announcement_counts::for_batch(app.store().reader(), principal.account(), id).await?;
    Ok(BatchView { announcements: Some(counts), ..BatchView::new(app, progress, now) })
}

/// Returns one page of the account's batches, newest first.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid cursor.
pub async fn list(
    app: &App,
    principal: &Granted<ReadCalls>,
    page: &PageRequest,
) -> Result<Page<BatchView>, AppError> {
    let now = app.clock().now();
    let since = now.plus_ms(-RATE_WINDOW_MS);
    let found = batches::list(app.store().reader(), principal.account(), since, page).await?;
    let rows = found.rows.into_iter().map(|progress| BatchView::new(app, progress, now)).collect();
    Ok(Page { rows, next: found.next })
}
