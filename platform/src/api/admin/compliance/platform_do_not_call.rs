//! The operator's do-not-call list, which applies to every account.

use poem::web::Data;
use poem_openapi::OpenApi;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use yunling_app::App;
use yunling_app::compliance::do_not_call::{self, platform_list, upload};

use super::do_not_call::{
    AddedDoNotCall, DoNotCallPage, NewDoNotCall, RemoveResponse, UploadedDoNotCall,
};
use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::csv_body::CsvBody;
use crate::api::admin::conventions::list_preview::ListPreview;
use crate::api::admin::conventions::principal::OperatorPrincipal;
use crate::api::admin::conventions::query::parse_page;
use crate::api::admin::conventions::xlsx_file::{FileLanguage, XlsxFile};
use crate::api::tags::Tags;

pub(crate) struct PlatformDoNotCallApi;

#[OpenApi]
impl PlatformDoNotCallApi {
    /// List platform do-not-call numbers
    ///
    /// Returns a page of the numbers that no account may call, newest first. For platform operators
    /// only.
    #[oai(
        path = "/api/v1/platform-do-not-call",
        method = "get",
        operation_id = "listPlatformDoNotCall",
        tag = "Tags::System"
    )]
    async fn list_platform_do_not_call(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// Filter by number, in any format.
        number: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<DoNotCallPage>, Problem> {
        let list = platform_list(&operator.0);
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let entries = do_not_call::list_numbers(&app, &list, number.0.as_deref(), &page).await?;
        Ok(Json(entries.into()))
    }

    /// Download the platform do-not-call list as XLSX
    ///
    /// Returns a workbook with every number, its note and when it was added. For platform operators
    /// only.
    #[oai(
        path = "/api/v1/platform-do-not-call.xlsx",
        method = "get",
        operation_id = "downloadPlatformDoNotCallXlsx",
        tag = "Tags::System"
    )]
    async fn download_platform_do_not_call_xlsx(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The language of the file. Default: `zh`.
        language: Query<Option<FileLanguage>>,
    ) -> Result<XlsxFile, Problem> {
        let list = platform_list(&operator.0);
        let lang = FileLanguage::or_default(language.0);
        Ok(do_not_call::export_numbers(&app, &list, lang).await?.into())
    }

    /// Add a platform do-not-call number
    ///
    /// Stops every outbound call to the number from every account, including verification codes. A
    /// call in progress continues. An existing entry is unchanged. For platform operators only.
    #[oai(
        path = "/api/v1/platform-do-not-call",
        method = "post",
        operation_id = "addPlatformDoNotCall",
        tag = "Tags::System"
    )]
    async fn add_platform_do_not_call(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        body: JsonBody<NewDoNotCall>,
    ) -> Result<Json<AddedDoNotCall>, Problem> {
        let list = platform_list(&operator.0);
        let added = do_not_call::add_number(&app, &list, &body.0.number, &body.0.note).await?;
        Ok(Json(AddedDoNotCall { added }))
    }

    /// Upload platform do-not-call numbers
    ///
    /// The body is a CSV, text or .xlsx file of at most 16 MiB, as for an account's list. For
    /// platform operators only.
    #[oai(
        path = "/api/v1/platform-do-not-call/upload",
        method = "post",
        operation_id = "uploadPlatformDoNotCall",
        tag = "Tags::System"
    )]
    async fn upload_platform_do_not_call(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        body: CsvBody,
    ) -> Result<Json<UploadedDoNotCall>, Problem> {
        let list = platform_list(&operator.0);
        let (file, _permit) = body.read(&app, list.account()).await?;
        Ok(Json(upload::upload_numbers(&app, &list, file).await?.into()))
    }

    /// Preview a platform do-not-call file
    ///
    /// Parses a file as an upload would, without storing it. For platform operators only.
    #[oai(
        path = "/api/v1/platform-do-not-call/preview",
        method = "post",
        operation_id = "previewPlatformDoNotCall",
        tag = "Tags::System"
    )]
    async fn preview_platform_do_not_call(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        body: CsvBody,
    ) -> Result<Json<ListPreview>, Problem> {
        let list = platform_list(&operator.0);
        let (file, _permit) = body.read(&app, list.account()).await?;
        Ok(Json(upload::preview(&app, &list, file).await?.into()))
    }

    /// Remove a platform do-not-call number
    ///
    /// Allows calls to the number again. Campaigns that already skipped it do not retry it. For
    /// platform operators only.
    #[oai(
        path = "/api/v1/platform-do-not-call/:number",
        method = "delete",
        operation_id = "removePlatformDoNotCall",
        tag = "Tags::System"
    )]
    async fn remove_platform_do_not_call(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The phone number, in any format.
        number: Path<String>,
    ) -> Result<RemoveResponse, Problem> {
        let list = platform_list(&operator.0);
        do_not_call::remove_number(&app, &list, &number.0).await?;
        Ok(RemoveResponse::Removed)
    }
}
