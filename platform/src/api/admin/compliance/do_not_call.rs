//! The do-not-call list of an account.

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::{ReadCalls, SendNotices};
use yunling_app::compliance::do_not_call::{self, upload};
use yunling_app::compliance::list_upload::UploadReport;
use yunling_domain::Number;
use yunling_store::Page;
use yunling_store::compliance::do_not_call::DoNotCallEntry;

use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::csv_body::CsvBody;
use crate::api::admin::conventions::list_preview::{ImportNotes, ListPreview, RejectedLine};
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::{format_time, parse_page};
use crate::api::admin::conventions::xlsx_file::{FileLanguage, XlsxFile};
use crate::api::tags::Tags;

/// The number to add to the do-not-call list.
#[derive(Debug, Object)]
pub(super) struct NewDoNotCall {
    /// The phone number, in any format.
    pub(super) number: String,
    /// A note, such as the reason.
    #[oai(default, validator(max_length = 200))]
    pub(super) note: String,
}

/// A do-not-call entry.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct DoNotCall {
    /// The number in national format.
    number: String,
    note: String,
    /// The credential that added it.
    added_by: String,
    added_at: String,
}

impl From<DoNotCallEntry> for DoNotCall {
    fn from(entry: DoNotCallEntry) -> Self {
        let number = Number::parse_dialable(&entry.number);
        Self {
            number: number.map_or(entry.number, |number| number.national().to_owned()),
            note: entry.note,
            added_by: entry.added_by,
            added_at: format_time(entry.added_at),
        }
    }
}

/// A page of the do-not-call list.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(super) struct DoNotCallPage {
    /// Newest first.
    numbers: Vec<DoNotCall>,
    /// The cursor for the next page. Absent on the last page.
    next_cursor: Option<String>,
}

impl From<Page<DoNotCallEntry>> for DoNotCallPage {
    fn from(entries: Page<DoNotCallEntry>) -> Self {
        Self {
            numbers: entries.rows.into_iter().map(DoNotCall::from).collect(),
            next_cursor: entries.next.map(|cursor| cursor.encode()),
        }
    }
}

/// The result of adding a number.
#[derive(Debug, Object)]
pub(super) struct AddedDoNotCall {
    /// False if the number was already listed.
    pub(super) added: bool,
}

/// The result of an upload to the do-not-call list or a caller list.
#[derive(Debug, Object)]
pub(super) struct UploadedDoNotCall {
    /// The count of numbers added.
    added: u64,
    /// The count of numbers that were already listed.
    known: u64,
    /// Numbers that the file repeats.
    duplicates: u64,
    /// Rows that were rejected in whole or in part, including a do-not-call file's header row.
    rejected: u64,
    /// The first 10,000 rejected rows.
    reasons: Vec<RejectedLine>,
    #[oai(flatten)]
    notes: ImportNotes,
}

impl From<UploadReport> for UploadedDoNotCall {
    fn from(report: UploadReport) -> Self {
        Self {
            added: report.added,
            known: report.known,
            duplicates: report.duplicates,
            rejected: report.rejected,
            reasons: RejectedLine::list(report.reasons),
            notes: report.notes.into(),
        }
    }
}

#[derive(ApiResponse)]
pub(super) enum RemoveResponse {
    /// The number was removed.
    #[oai(status = 204)]
    Removed,
}

pub(crate) struct DoNotCallApi;

#[OpenApi]
impl DoNotCallApi {
    /// List do-not-call numbers
    ///
    /// Returns a page of the account's do-not-call list, newest first. Filter by number to check
    /// whether it is listed. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/do-not-call",
        method = "get",
        operation_id = "listDoNotCall",
        tag = "Tags::Campaigns"
    )]
    async fn list_do_not_call(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// Filter by number, in any format.
        number: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<DoNotCallPage>, Problem> {
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let entries =
            do_not_call::list_numbers(&app, &principal.0, number.0.as_deref(), &page).await?;
        Ok(Json(entries.into()))
    }

    /// Download the do-not-call list as XLSX
    ///
    /// Returns a workbook with every number, its note and when it was added. Requires the `calls:read`
    /// scope.
    #[oai(
        path = "/api/v1/do-not-call.xlsx",
        method = "get",
        operation_id = "downloadDoNotCallXlsx",
        tag = "Tags::Campaigns"
    )]
    async fn download_do_not_call_xlsx(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The language of the file. Default: `zh`.
        language: Query<Option<FileLanguage>>,
    ) -> Result<XlsxFile, Problem> {
        let lang = FileLanguage::or_default(language.0);
        Ok(do_not_call::export_numbers(&app, &principal.0, lang).await?.into())
    }

    /// Add a do-not-call number
    ///
    /// Once this request returns, the account's notifications, batches and campaigns no longer dial the
    /// number. A call in progress continues. An existing entry is unchanged. Verification codes and
    /// click-to-call ignore the list, because the callee requested the call. Requires the
    /// `notices:send` scope.
    #[oai(
        path = "/api/v1/do-not-call",
        method = "post",
        operation_id = "addDoNotCall",
        tag = "Tags::Campaigns"
    )]
    async fn add_do_not_call(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        body: JsonBody<NewDoNotCall>,
    ) -> Result<Json<AddedDoNotCall>, Problem> {
        let added =
            do_not_call::add_number(&app, &principal.0, &body.0.number, &body.0.note).await?;
        Ok(Json(AddedDoNotCall { added }))
    }

    /// Upload do-not-call numbers
    ///
    /// The body is a CSV, text or .xlsx file of at most 16 MiB. Number columns are detected by their
    /// headers or contents. Each phone number is either added or reported in `reasons`. Requires the
    /// `notices:send` scope.
    #[oai(
        path = "/api/v1/do-not-call/upload",
        method = "post",
        operation_id = "uploadDoNotCall",
        tag = "Tags::Campaigns"
    )]
    async fn upload_do_not_call(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        body: CsvBody,
    ) -> Result<Json<UploadedDoNotCall>, Problem> {
        let (file, _permit) = body.read(&app, principal.0.account()).await?;
        Ok(Json(upload::upload_numbers(&app, &principal.0, file).await?.into()))
    }

    /// Preview a do-not-call file
    ///
    /// Parses a file as an upload would, without storing it. Returns its columns, first numbers, counts
    /// and rejected rows. Requires the `notices:send` scope.
    #[oai(
        path = "/api/v1/do-not-call/preview",
        method = "post",
        operation_id = "previewDoNotCall",
        tag = "Tags::Campaigns"
    )]
    async fn preview_do_not_call(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        body: CsvBody,
    ) -> Result<Json<ListPreview>, Problem> {
        let (file, _permit) = body.read(&app, principal.0.account()).await?;
        Ok(Json(upload::preview(&app, &principal.0, file).await?.into()))
    }

    /// Remove a do-not-call number
    ///
    /// Allows calls to the number again. Campaigns that already skipped it do not retry it. Requires
    /// the `notices:send` scope.
    #[oai(
        path = "/api/v1/do-not-call/:number",
        method = "delete",
        operation_id = "removeDoNotCall",
        tag = "Tags::Campaigns"
    )]
    async fn remove_do_not_call(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        /// The phone number, in any format.
        number: Path<String>,
    ) -> Result<RemoveResponse, Problem> {
        do_not_call::remove_number(&app, &principal.0, &number.0).await?;
        Ok(RemoveResponse::Removed)
    }
}
