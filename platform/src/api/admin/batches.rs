//! Batch progress and control.

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::{ReadCalls, SendNotices};
use yunling_app::outbound::batches;
use yunling_app::outbound::batches::BatchView;
use yunling_app::outbound::batches::change::BatchAction;
use yunling_domain::RequestId;
use yunling_domain::batch::BatchOutcome;

use super::Problem;
use super::conventions::announcement::AnnouncementCount;
use super::conventions::csv_body::CsvBody;
use super::conventions::list_preview::ListPreview;
use super::conventions::principal::ScopedPrincipal;
use super::conventions::query::{format_time, parse_page};
use crate::api::tags::Tags;

/// A batch voice notification.
#[derive(Debug, Object)]
#[oai(rename = "Batch", rename_all = "camelCase", skip_serializing_if_is_none)]
struct Batch {
    /// The `requestid` returned when the request was accepted.
    request_id: String,
    /// The appid.
    application: String,
    /// `running`, `paused`, `cancelled` or `finished`. A cancelled batch has ended once `finishedAt` is
    /// set.
    state: String,
    /// Set while the platform has paused the batch. After `speech_unavailable` or `speech_not_set_up`,
    /// resume it once the cause is fixed. After `insufficient_funds`, `spending_limit` or
    /// `content_not_approved`, it resumes automatically.
    pause_reason: Option<String>,
    created_at: String,
    /// When the last number got its result.
    finished_at: Option<String>,
    /// The count of distinct numbers, which is the sum of the counts by outcome.
    total: u32,
    /// The number of duplicate entries dropped.
    duplicates: u32,
    counts: BatchCounts,
    /// Results per second over the last minute.
    rate_per_s: f64,
    /// The estimated end time at the current rate. Absent if the batch is not progressing.
    estimated_end_at: Option<String>,
    /// When the batch resumes automatically, if it is waiting for the allowed calling hours.
    closed_until: Option<String>,
    /// Numbers by the carrier's announcement on their last call. Absent from lists.
    announcements: Option<Vec<AnnouncementCount>>,
}

/// A batch's numbers by outcome.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct BatchCounts {
    /// Waiting for their turn or for a free channel.
    waiting: u32,
    /// Calls in progress.
    in_progress: u32,
    /// Answered.
    answered: u32,
    /// Rang without an answer.
    unanswered: u32,
    /// Dialled but failed.
    failed: u32,
    /// Blocked by a rule or limit.
    refused: u32,
    /// Invalid numbers.
    invalid: u32,
    /// Cancelled before dialling.
    cancelled: u32,
}

impl From<BatchView> for Batch {
    fn from(view: BatchView) -> Self {
        let BatchView { progress, pace, closed_until, announcements } = view;
        let batch = &progress.batch;
        Self {
            request_id: batch.request_id.to_string(),
            application: batch.application.to_string(),
            state: batch.state.as_str().to_owned(),
            pause_reason: batch.pause_reason.clone(),
            created_at: format_time(batch.created_at),
            finished_at: batch.finished_at.map(format_time),
            total: batch.total,
            duplicates: batch.duplicates,
            counts: BatchCounts {
                waiting: progress.waiting(),
                in_progress: progress.in_progress,
                answered: progress.count(BatchOutcome::Answered),
                unanswered: progress.count(BatchOutcome::Unanswered),
                failed: progress.count(BatchOutcome::Failed),
                refused: progress.count(BatchOutcome::Refused),
                invalid: progress.count(BatchOutcome::Invalid),
                cancelled: progress.count(BatchOutcome::Cancelled),
            },
            rate_per_s: (pace.per_s * 100.0).round() / 100.0,
            estimated_end_at: pace.done_at.map(format_time),
            closed_until: closed_until.map(format_time),
            announcements: announcements.as_ref().map(AnnouncementCount::list),
        }
    }
}

/// A page of batches.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct BatchPage {
    /// Newest first.
    batches: Vec<Batch>,
    /// The cursor for the next page. Absent on the last page.
    next_cursor: Option<String>,
}

pub(super) struct BatchesApi;

#[OpenApi]
impl BatchesApi {
    /// List batches
    ///
    /// Returns a page of the account's batches with their counts, newest first. Requires the
    /// `calls:read` scope.
    #[oai(
        path = "/api/v1/batches",
        method = "get",
        operation_id = "listBatches",
        tag = "Tags::Batches"
    )]
    async fn list_batches(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<BatchPage>, Problem> {
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let batch_page = batches::list(&app, &principal.0, &page).await?;
        Ok(Json(BatchPage {
            batches: batch_page.rows.into_iter().map(Batch::from).collect(),
            next_cursor: batch_page.next.map(|cursor| cursor.encode()),
        }))
    }

    /// Get a batch
    ///
    /// Returns the batch's counts by outcome, its rate and its estimated end time. You can poll it
    /// every second. To list its calls, use `/api/v1/calls` with `requestId`. Requires the `calls:read`
    /// scope.
    #[oai(
        path = "/api/v1/batches/:batchId",
        method = "get",
        operation_id = "getBatch",
        tag = "Tags::Batches"
    )]
    async fn get_batch(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The batch's `requestid`.
        #[oai(name = "batchId")]
        batch_id: Path<String>,
    ) -> Result<Json<Batch>, Problem> {
        let view = batches::get(&app, &principal.0, &RequestId::new(batch_id.0)).await?;
        Ok(Json(view.into()))
    }

    /// Pause a batch
    ///
    /// Stops dialling until the batch is resumed. Calls in progress continue. Repeating the request has
    /// no effect. Requires the `notices:send` scope.
    #[oai(
        path = "/api/v1/batches/:batchId/pause",
        method = "post",
        operation_id = "pauseBatch",
        tag = "Tags::Batches"
    )]
    async fn pause_batch(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        /// The batch's `requestid`.
        #[oai(name = "batchId")]
        batch_id: Path<String>,
    ) -> Result<Json<Batch>, Problem> {
        change_batch(&app, &principal, batch_id.0, BatchAction::Pause).await
    }

    /// Resume a batch
    ///
    /// Continues a paused batch where it stopped. Repeating the request has no effect. Requires the
    /// `notices:send` scope.
    #[oai(
        path = "/api/v1/batches/:batchId/resume",
        method = "post",
        operation_id = "resumeBatch",
        tag = "Tags::Batches"
    )]
    async fn resume_batch(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        /// The batch's `requestid`.
        #[oai(name = "batchId")]
        batch_id: Path<String>,
    ) -> Result<Json<Batch>, Problem> {
        change_batch(&app, &principal, batch_id.0, BatchAction::Resume).await
    }

    /// Cancel a batch
    ///
    /// Stops dialling. Calls in progress continue. Each number that was not called gets a result
    /// callback with `result` 1 and `reason` 2. Repeating the request has no effect. Requires the
    /// `notices:send` scope.
    #[oai(
        path = "/api/v1/batches/:batchId/cancel",
        method = "post",
        operation_id = "cancelBatch",
        tag = "Tags::Batches"
    )]
    async fn cancel_batch(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        /// The batch's `requestid`.
        #[oai(name = "batchId")]
        batch_id: Path<String>,
    ) -> Result<Json<Batch>, Problem> {
        change_batch(&app, &principal, batch_id.0, BatchAction::Cancel).await
    }

    /// Read a file of numbers for a batch
    ///
    /// Parses a CSV, text or .xlsx file of at most 16 MiB, without storing it. Returns counts, rejected
    /// rows and the valid numbers as `to`, for use in `createBatchVoiceNotice`. Requires the
    /// `notices:send` scope.
    #[oai(
        path = "/api/v1/batch-numbers/preview",
        method = "post",
        operation_id = "previewBatchNumbers",
        tag = "Tags::Batches"
    )]
    async fn preview_batch_numbers(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        body: CsvBody,
    ) -> Result<Json<ListPreview>, Problem> {
        let (file, _permit) = body.read(&app, principal.0.account()).await?;
        let (preview, to) = batches::preview_list(&app, file).await?;
        let mut preview = ListPreview::from(preview);
        preview.to = Some(to);
        Ok(Json(preview))
    }
}

async fn change_batch(
    app: &App,
    principal: &ScopedPrincipal<SendNotices>,
    id: String,
    action: BatchAction,
) -> Result<Json<Batch>, Problem> {
    Ok(Json(batches::change(app, &principal.0, &RequestId::new(id), action).await?.into()))
}
