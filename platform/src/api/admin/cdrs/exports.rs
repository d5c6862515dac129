//! Exports of call detail records, and their schedules.

use poem::web::Data;
use poem_openapi::param::{Header, Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::types::Any;
use poem_openapi::{ApiResponse, Object, OpenApi};
use serde_json::Value;
use yunling_app::auth::{Granted, ReadCalls, ScopeKind};
use yunling_app::cdrs::exports;
use yunling_app::cdrs::exports::{ExportRequest, ExportScheduleRequest};
use yunling_app::{App, AppError};
use yunling_domain::ApplicationId;
use yunling_domain::error_code::MISSING_PARAMETER;
use yunling_store::cdrs::export_schedules::ExportSchedule;
use yunling_store::cdrs::exports::Export;

use super::conditions::{Conditions, filter_to_json};
use super::export_format::{FileFormat, Format, Language};
use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::idempotent::{IdempotentResponse, request_key};
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::{format_time, parse_page};
use crate::api::files::download::DownloadResponse;
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::language::localized;
use crate::api::tags::Tags;

/// An export of call detail records.
#[derive(Debug, Object)]
#[oai(rename = "CdrExport", rename_all = "camelCase", skip_serializing_if_is_none)]
pub(crate) struct CdrExport {
    id: String,
    format: Format,
    /// With `xlsx`: times are date cells in the account's zone instead of 14-digit texts.
    date_cells: Option<bool>,
    language: Option<Language>,
    /// `waiting`, `running`, `ready`, `failed`, `cancelled` or `expired`.
    state: String,
    /// The record filters.
    conditions: Any<Value>,
    /// The schedule that created the export.
    schedule_id: Option<String>,
    /// The application whose `cdr_url` is notified when the export is ready or fails.
    notify_application: Option<String>,
    created_at: String,
    /// The number of records written so far. The total is not known in advance.
    records: u64,
    /// The file size so far, in bytes.
    octets: u64,
    /// The start time of the last record written. Records are written newest first.
    reached_at: Option<String>,
    finished_at: Option<String>,
    /// When the file is deleted.
    expires_at: Option<String>,
    /// The failure reason.
    failure: Option<String>,
    /// A new, expiring download link that needs no credentials. Absent if the file is not ready or
    /// contains data that the credential cannot read.
    url: Option<String>,
    /// With `xlsx` and a `language`: one row per conversation instead of one per leg.
    #[oai(skip_serializing_if_is_none)]
    per_conversation: Option<bool>,
}

impl CdrExport {
    pub(crate) fn new<S: ScopeKind>(app: &App, principal: &Granted<S>, export: Export) -> Self {
        Self {
            url: exports::link_for(app, principal, &export),
            format: export.request.format.into(),
            date_cells: export.request.format.has_date_cells().then_some(true),
            language: export.request.format.language().map(Language::from),
            per_conversation: export.request.format.is_per_conversation().then_some(true),
            state: export.state_at(app.clock().now()).as_str().to_owned(),
            conditions: Any(filter_to_json(&export.request.filter)),
            schedule_id: export.request.schedule,
            notify_application: export
                .request
                .notify_application
                .map(|application| application.to_string()),
            id: export.request.id,
            created_at: format_time(export.request.created_at),
            records: export.progress.records,
            octets: export.progress.bytes,
            reached_at: export.progress.reached_at.map(format_time),
            finished_at: export.finished_at.map(format_time),
            expires_at: export.expires_at.map(format_time),
            failure: export.failure.map(localized),
        }
    }
}

/// A page of exports.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct CdrExportPage {
    /// Newest first.
    exports: Vec<CdrExport>,
    /// The cursor for the next page. Absent on the last page.
    next_cursor: Option<String>,
}

/// The export to create.
#[derive(Debug, Default, Object)]
#[oai(rename = "CdrExportOrder", rename_all = "camelCase", deny_unknown_fields)]
struct NewExport {
    format: Option<FileFormat>,
    /// With `xlsx`: times are date cells in the account's zone instead of 14-digit texts.
    #[oai(skip_serializing_if_is_none)]
    date_cells: Option<bool>,
    #[oai(skip_serializing_if_is_none)]
    language: Option<Language>,
    /// The same filters as in the CDR search. Default: all records.
    conditions: Option<Conditions>,
    /// The `appSid` of an application whose `cdr_url` receives a signed `cdr.export` callback when the
    /// file is ready or fails. Also requires the `deliveries:resend` scope.
    notify_application: Option<String>,
    /// With `xlsx` and a `language`: one row per conversation instead of one per leg.
    #[oai(skip_serializing_if_is_none)]
    per_conversation: Option<bool>,
}

/// A recurring export.
#[derive(Debug, Object)]
#[oai(rename = "CdrExportSchedule", rename_all = "camelCase", skip_serializing_if_is_none)]
struct CdrExportSchedule {
    id: String,
    /// A cron expression: minute, hour, day of month, month and day of week.
    cron: String,
    /// The time zone of `cron`.
    zone: String,
    format: Format,
    /// With `xlsx`: times are date cells in the account's zone instead of 14-digit texts.
    date_cells: Option<bool>,
    language: Option<Language>,
    /// The record filters.
    conditions: Any<Value>,
    created_at: String,
    /// Exports so far cover the calls that started before this time.
    covered_to: String,
    /// The end of the period that the next export covers.
    next_at: String,
    /// The application whose `cdr_url` is notified of each export.
    notify_application: Option<String>,
    /// With `xlsx` and a `language`: one row per conversation instead of one per leg.
    #[oai(skip_serializing_if_is_none)]
    per_conversation: Option<bool>,
}

impl From<ExportSchedule> for CdrExportSchedule {
    fn from(schedule: ExportSchedule) -> Self {
        Self {
            conditions: Any(filter_to_json(&schedule.filter)),
            id: schedule.id,
            cron: schedule.cron,
            zone: schedule.zone,
            format: schedule.format.into(),
            date_cells: schedule.format.has_date_cells().then_some(true),
            language: schedule.format.language().map(Language::from),
            per_conversation: schedule.format.is_per_conversation().then_some(true),
            created_at: format_time(schedule.created_at),
            covered_to: format_time(schedule.covered_to),
            next_at: format_time(schedule.next_at),
            notify_application: schedule
                .notify_application
                .map(|application| application.to_string()),
        }
    }
}

/// The account's schedules.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct CdrExportSchedules {
    /// Newest first.
    schedules: Vec<CdrExportSchedule>,
}

/// The export schedule to create.
#[derive(Debug, Default, Object)]
#[oai(rename = "CdrExportScheduleOrder", rename_all = "camelCase", deny_unknown_fields)]
struct ScheduleRequest {
    /// Minute, hour, day of month, month and day of week. `0 2 * * *` runs daily at 02:00.
    cron: Option<String>,
    /// The time zone of `cron`, such as `Asia/Shanghai`. Default: the account's.
    zone: Option<String>,
    /// The output format. `push` also requires the `deliveries:resend` scope.
    format: Option<Format>,
    /// With `xlsx`: times are date cells in the account's zone instead of 14-digit texts.
    #[oai(skip_serializing_if_is_none)]
    date_cells: Option<bool>,
    #[oai(skip_serializing_if_is_none)]
    language: Option<Language>,
    /// The same filters as in the CDR search. The schedule sets `since` and `until`: each export covers
    /// the calls that started since the previous one.
    conditions: Option<Conditions>,
    /// The `appSid` of an application whose `cdr_url` receives a signed `cdr.export` callback when an
    /// export is ready or fails. Also requires the `deliveries:resend` scope.
    notify_application: Option<String>,
    /// With `xlsx` and a `language`: one row per conversation instead of one per leg.
    #[oai(skip_serializing_if_is_none)]
    per_conversation: Option<bool>,
}

#[derive(ApiResponse)]
enum CreateExportResponse {
    /// The export was accepted and runs in the background.
    #[oai(status = 202)]
    Accepted(Json<CdrExport>),
}

#[derive(ApiResponse)]
enum CreateScheduleResponse {
    /// The schedule was created.
    #[oai(status = 201)]
    Created(Json<CdrExportSchedule>),
}

#[derive(ApiResponse)]
enum DeleteScheduleResponse {
    /// The schedule was deleted.
    #[oai(status = 204)]
    NoContent,
}

pub(crate) struct CdrExportsApi;

#[OpenApi]
impl CdrExportsApi {
    /// Export CDRs
    ///
    /// Exports all matching records in the background, newest first. CSV and XLSX have one row per leg,
    /// and XLSX adds worksheets as needed. JSON Lines has one record per line. Data that the credential
    /// cannot read (masked numbers, recordings) is omitted. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/cdr-exports",
        method = "post",
        operation_id = "createCdrExport",
        tag = "Tags::CallRecords"
    )]
    async fn create_cdr_export(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// Makes retries safe. A repeated request with the same key runs once and gets the same
        /// response.
        #[oai(name = "Idempotency-Key")]
        idempotency_key: IdempotencyKey,
        body: JsonBody<NewExport>,
    ) -> Result<IdempotentResponse<CreateExportResponse>, Problem> {
        let key = request_key(&idempotency_key, "", &body.0)?;
        let NewExport {
            format,
            date_cells,
            language,
            per_conversation,
            conditions,
            notify_application,
        } = body.0;
        let request = export_request(
            format,
            date_cells,
            language,
            per_conversation,
            conditions,
            notify_application,
        )?;
        let outcome = exports::create(&app, &principal.0, request, key).await?;
        Ok(IdempotentResponse::new(outcome, |export| {
            CreateExportResponse::Accepted(Json(CdrExport::new(&app, &principal.0, export)))
        }))
    }

    /// List exports
    ///
    /// Returns the account's exports and range pushes with their progress, newest first. Requires the
    /// `calls:read` scope.
    #[oai(
        path = "/api/v1/cdr-exports",
        method = "get",
        operation_id = "listCdrExports",
        tag = "Tags::CallRecords"
    )]
    async fn list_cdr_exports(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<CdrExportPage>, Problem> {
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let export_page = exports::list(&app, &principal.0, &page).await?;
        Ok(Json(CdrExportPage {
            exports: export_page
                .rows
                .into_iter()
                .map(|export| CdrExport::new(&app, &principal.0, export))
                .collect(),
            next_cursor: export_page.next.map(|cursor| cursor.encode()),
        }))
    }

    /// Get an export
    ///
    /// Returns the progress and, once ready, a new download link. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/cdr-exports/:exportId",
        method = "get",
        operation_id = "getCdrExport",
        tag = "Tags::CallRecords"
    )]
    async fn get_cdr_export(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The export ID.
        #[oai(name = "exportId")]
        export_id: Path<String>,
    ) -> Result<Json<CdrExport>, Problem> {
        let export = exports::get(&app, &principal.0, &export_id.0).await?;
        Ok(Json(CdrExport::new(&app, &principal.0, export)))
    }

    /// Download an export
    ///
    /// Returns the file, or the part specified by `Range`. Requires the `calls:read` scope, plus
    /// `numbers:read` and `recordings:read` if the export was created with them.
    #[oai(
        path = "/api/v1/cdr-exports/:exportId/file",
        method = "get",
        operation_id = "getCdrExportFile",
        tag = "Tags::CallRecords"
    )]
    async fn get_cdr_export_file(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The export ID.
        #[oai(name = "exportId")]
        export_id: Path<String>,
        /// A single byte range, such as `bytes=0-65535`.
        #[oai(name = "Range")]
        range: Header<Option<String>>,
    ) -> Result<DownloadResponse, Problem> {
        let download =
            exports::open_for_principal(&app, &principal.0, &export_id.0, range.0.as_deref())
                .await?;
        Ok(DownloadResponse(download))
    }

    /// Cancel an export
    ///
    /// Stops the export and soon deletes its file. Idempotent. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/cdr-exports/:exportId/cancel",
        method = "post",
        operation_id = "cancelCdrExport",
        tag = "Tags::CallRecords"
    )]
    async fn cancel_cdr_export(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The export ID.
        #[oai(name = "exportId")]
        export_id: Path<String>,
    ) -> Result<Json<CdrExport>, Problem> {
        let export = exports::cancel(&app, &principal.0, &export_id.0).await?;
        Ok(Json(CdrExport::new(&app, &principal.0, export)))
    }

    /// Create an export schedule
    ///
    /// At each scheduled time, exports the calls that started since the previous export. The export
    /// starts once all of those calls have ended. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/cdr-export-schedules",
        method = "post",
        operation_id = "createCdrExportSchedule",
        tag = "Tags::CallRecords"
    )]
    async fn create_cdr_export_schedule(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// Makes retries safe. A repeated request with the same key runs once and gets the same
        /// response.
        #[oai(name = "Idempotency-Key")]
        idempotency_key: IdempotencyKey,
        body: JsonBody<ScheduleRequest>,
    ) -> Result<IdempotentResponse<CreateScheduleResponse>, Problem> {
        let key = request_key(&idempotency_key, "", &body.0)?;
        let ScheduleRequest {
            cron,
            zone,
            format,
            date_cells,
            language,
            per_conversation,
            conditions,
            notify_application,
        } = body.0;
        let request = ExportScheduleRequest {
            cron: cron.ok_or_else(|| missing_field("cron"))?,
            zone,
            export: export_request(
                format,
                date_cells,
                language,
                per_conversation,
                conditions,
                notify_application,
            )?,
        };
        let outcome = exports::add_schedule(&app, &principal.0, request, key).await?;
        Ok(IdempotentResponse::new(outcome, |schedule| {
            CreateScheduleResponse::Created(Json(schedule.into()))
        }))
    }

    /// List export schedules
    ///
    /// Returns the account's export schedules, newest first. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/cdr-export-schedules",
        method = "get",
        operation_id = "listCdrExportSchedules",
        tag = "Tags::CallRecords"
    )]
    async fn list_cdr_export_schedules(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
    ) -> Result<Json<CdrExportSchedules>, Problem> {
        let schedules = exports::list_schedules(&app, &principal.0).await?;
        let schedules = schedules.into_iter().map(CdrExportSchedule::from).collect();
        Ok(Json(CdrExportSchedules { schedules }))
    }

    /// Delete an export schedule
    ///
    /// Existing exports are kept. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/cdr-export-schedules/:scheduleId",
        method = "delete",
        operation_id = "deleteCdrExportSchedule",
        tag = "Tags::CallRecords"
    )]
    async fn delete_cdr_export_schedule(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The schedule ID.
        #[oai(name = "scheduleId")]
        schedule_id: Path<String>,
    ) -> Result<DeleteScheduleResponse, Problem> {
        exports::delete_schedule(&app, &principal.0, &schedule_id.0).await?;
        Ok(DeleteScheduleResponse::NoContent)
    }
}

fn export_request(
    format: Option<impl Into<Format>>,
    date_cells: Option<bool>,
    language: Option<Language>,
    per_conversation: Option<bool>,
    conditions: Option<Conditions>,
    notify_application: Option<String>,
) -> Result<ExportRequest, AppError> {
    let format: Format = format.ok_or_else(|| missing_field("format"))?.into();
    Ok(ExportRequest {
        format: format.with_options(date_cells, language, per_conversation)?,
        filter: conditions.unwrap_or_default().into_filter()?,
        notify_application: notify_application.map(ApplicationId::new),
    })
}

fn missing_field(field: &str) -> AppError {
    AppError::field(MISSING_PARAMETER, field, format!("missing {field}"))
}
