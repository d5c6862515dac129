//! The operator's table of area codes by mobile prefix.

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::config::snapshot::reference_tables::AreaSource;
use yunling_app::system::reference_tables::mobile_areas::{self, ImportOptions, MAX_FILE_MIB};
use yunling_app::{App, AppError};
use yunling_domain::AccountId;
use yunling_domain::error_code::BAD_PARAMETER;
use yunling_domain::numbers::mobile_areas::{MobileArea as Row, MobilePrefix};

use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::csv_body::CsvBody;
use crate::api::admin::conventions::list_preview::{ImportNotes, RejectedLine};
use crate::api::admin::conventions::principal::OperatorPrincipal;
use crate::api::admin::conventions::query::{format_time, parse_page};
use crate::api::tags::Tags;

/// The area of the mobile numbers with one prefix.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct MobileArea {
    /// The first 3 to 11 digits of a mobile number.
    prefix: String,
    /// An area code, such as `0571`.
    area_code: String,
    /// The area's Chinese name, if it is known.
    place: Option<String>,
    /// `stored`, `settings` (`calls.mobile_areas`) or `built_in`.
    source: String,
}

/// A page of the stored mobile areas.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct MobileAreaPage {
    /// In prefix order.
    areas: Vec<MobileArea>,
    /// The area that calls use for the `prefix` parameter, from any source.
    effective: Option<MobileArea>,
    /// The number of stored prefixes, regardless of the filter.
    stored: u64,
    /// The number of prefixes in the node setting `calls.mobile_areas`.
    configured: u64,
    updated_at: Option<String>,
    /// The cursor for the next page. Absent on the last page.
    next_cursor: Option<String>,
}

/// A prefix's area.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct NewMobileArea {
    /// An area code, such as `0571`.
    area_code: String,
}

/// A file of mobile areas, compared with the stored table.
#[derive(Debug, Object)]
struct MobileAreaImport {
    /// The lowest 5 prefixes.
    rows: Vec<MobileArea>,
    added: u64,
    changed: u64,
    unchanged: u64,
    removed: u64,
    /// Rows that the file repeats.
    duplicates: u64,
    /// Rejected rows.
    rejected: u64,
    /// The first 100 rejected rows.
    reasons: Vec<RejectedLine>,
    #[oai(flatten)]
    notes: ImportNotes,
}

#[derive(ApiResponse)]
enum DeleteResponse {
    /// The table was changed.
    #[oai(status = 204)]
    Deleted,
}

impl MobileArea {
    fn new(prefix: String, area_code: String, source: AreaSource) -> Self {
        let source = match source {
            AreaSource::Stored => "stored",
            AreaSource::Settings => "settings",
            AreaSource::BuiltIn => "built_in",
        };
        let place = yunling_assets::area::place(&prefix, &area_code).map(str::to_owned);
        Self { prefix, area_code, place, source: source.to_owned() }
    }

    fn stored(row: &Row) -> Self {
        Self::new(row.prefix().to_string(), row.code(), AreaSource::Stored)
    }
}

fn parse_prefix(field: &str, text: &str) -> Result<MobilePrefix, AppError> {
    text.parse().map_err(|problem: String| AppError::field(BAD_PARAMETER, field, problem))
}

pub(crate) struct MobileAreasApi;

#[OpenApi]
impl MobileAreasApi {
    /// List mobile areas
    ///
    /// Returns a page of the stored prefixes, which correct the built-in table. For platform
    /// operators only.
    #[oai(
        path = "/api/v1/mobile-areas",
        method = "get",
        operation_id = "listMobileAreas",
        tag = "Tags::System"
    )]
    async fn list_mobile_areas(
        &self,
        _operator: OperatorPrincipal,
        app: Data<&App>,
        /// Filter by a mobile number or its first digits.
        prefix: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<MobileAreaPage>, Problem> {
        let limit = parse_page(limit.0, None)?.limit as usize;
        let prefix = prefix.0.map(|text| parse_prefix("prefix", &text)).transpose()?;
        let start = cursor.0.map(|text| parse_prefix("cursor", &text)).transpose()?;
        let (config, digits) = (app.config(), prefix.map(|prefix| prefix.to_string()));
        let stored = &config.tables().areas;
        let rows = prefix.map_or(stored.table.rows(), |prefix| stored.table.under(prefix));
        // A whole number finds the row that covers it.
        let covering = digits.as_ref().and_then(|digits| stored.table.longest_match(digits));
        let rows = if rows.is_empty() { covering.as_slice() } else { rows };
        let rows = &rows[rows.partition_point(|row| Some(row.prefix()) < start)..];
        Ok(Json(MobileAreaPage {
            areas: rows.iter().take(limit).map(MobileArea::stored).collect(),
            effective: digits.and_then(|digits| {
                let (code, source) = config.tables().mobile_area(&digits)?;
                Some(MobileArea::new(digits, code, source))
            }),
            stored: stored.table.rows().len() as u64,
            configured: app.settings().calls.mobile_areas.len() as u64,
            updated_at: stored.revision.map(|revision| format_time(revision.updated_at)),
            next_cursor: rows.get(limit).map(|row| row.prefix().to_string()),
        }))
    }

    /// Set a mobile area
    ///
    /// Adds or changes a prefix on every node. For platform operators only.
    #[oai(
        path = "/api/v1/mobile-areas/:prefix",
        method = "put",
        operation_id = "putMobileArea",
        tag = "Tags::System"
    )]
    async fn put_mobile_area(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The first 3 to 11 digits of a mobile number.
        prefix: Path<String>,
        body: JsonBody<NewMobileArea>,
    ) -> Result<Json<MobileArea>, Problem> {
        let row = Row::new(parse_prefix("prefix", &prefix.0)?, &body.0.area_code)
            .map_err(|problem| AppError::field(BAD_PARAMETER, "areaCode", problem))?;
        mobile_areas::put(&app, &operator.0, row).await?;
        Ok(Json(MobileArea::stored(&row)))
    }

    /// Delete a mobile area
    ///
    /// Removes a stored prefix. For platform operators only.
    #[oai(
        path = "/api/v1/mobile-areas/:prefix",
        method = "delete",
        operation_id = "deleteMobileArea",
        tag = "Tags::System"
    )]
    async fn delete_mobile_area(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The first 3 to 11 digits of a mobile number.
        prefix: Path<String>,
    ) -> Result<DeleteResponse, Problem> {
        mobile_areas::delete(&app, &operator.0, parse_prefix("prefix", &prefix.0)?).await?;
        Ok(DeleteResponse::Deleted)
    }

    /// Clear the mobile areas
    ///
    /// Removes every stored prefix. The node setting and the built-in table remain. For platform
    /// operators only.
    #[oai(
        path = "/api/v1/mobile-areas/clear",
        method = "post",
        operation_id = "clearMobileAreas",
        tag = "Tags::System"
    )]
    async fn clear_mobile_areas(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
    ) -> Result<DeleteResponse, Problem> {
        mobile_areas::clear(&app, &operator.0).await?;
        Ok(DeleteResponse::Deleted)
    }

    /// Import mobile areas
    ///
    /// The body is a CSV or .xlsx file of at most 64 MiB, with the columns Prefix and Area code. Its
    /// valid rows take effect together. The table holds at most 1,000,000 prefixes. For platform
    /// operators only.
    #[oai(
        path = "/api/v1/mobile-areas/import",
        method = "post",
        operation_id = "importMobileAreas",
        tag = "Tags::System"
    )]
    async fn import_mobile_areas(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// Reads the file without storing it.
        preview: Query<Option<bool>>,
        /// Also removes the stored prefixes that are not among the file's valid rows.
        replace: Query<Option<bool>>,
        body: CsvBody,
    ) -> Result<Json<MobileAreaImport>, Problem> {
        let (file, _permit) =
            body.read_within(&app, &AccountId::new(""), MAX_FILE_MIB << 20).await?;
        let options =
            ImportOptions { replace: replace.0 == Some(true), preview: preview.0 == Some(true) };
        let report = mobile_areas::import(&app, &operator.0, file, options).await?;
        Ok(Json(MobileAreaImport {
            rows: report.first_rows.iter().map(MobileArea::stored).collect(),
            added: report.added,
            changed: report.changed,
            unchanged: report.unchanged,
            removed: report.removed,
            duplicates: report.counts.duplicates,
            rejected: report.counts.rejected,
            reasons: RejectedLine::list(report.counts.reasons),
            notes: report.counts.notes.into(),
        }))
    }
}
