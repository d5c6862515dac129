//! Tariffs as spreadsheets, and an account's own rates. The documents are a resource collection.

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{Enum, Object, OpenApi};
use yunling_app::auth::ReadBilling;
use yunling_app::provisioning::resources::tariffs::{self, ImportOptions};
use yunling_app::{App, AppError};
use yunling_domain::AccountId;
use yunling_domain::billing::{Direction, TariffRow};
use yunling_domain::error_code::BAD_PARAMETER;

use super::Amount;
use crate::api::admin::Problem;
use crate::api::admin::conventions::csv_body::CsvBody;
use crate::api::admin::conventions::list_preview::{ImportNotes, RejectedLine};
use crate::api::admin::conventions::principal::{OperatorPrincipal, ScopedPrincipal};
use crate::api::admin::conventions::query::parse_page;
use crate::api::admin::conventions::xlsx_file::{FileLanguage, XlsxFile};
use crate::api::tags::Tags;

/// The price of calls to one prefix.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct TariffRate {
    /// A prefix of the called number, or `*` for every number.
    prefix: String,
    direction: RateDirection,
    /// Yuan per minute.
    price: Amount,
    /// Yuan per answered call.
    connection_fee: Amount,
    /// The least time that is billed, in seconds.
    first_block_s: u32,
    /// Further time is rounded up to this many seconds.
    increment_s: u32,
    /// The rate's first day, in the platform's time zone.
    effective_from: Option<String>,
}

/// The direction of a call over a trunk.
#[derive(Debug, Clone, Copy, Enum)]
#[oai(rename_all = "snake_case", remote = "Direction")]
enum RateDirection {
    Outbound,
    Inbound,
}

/// A page of rates.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct RatePage {
    rates: Vec<TariffRate>,
    /// The cursor for the next page. Absent on the last page.
    next_cursor: Option<String>,
}

/// A tariff without its rates.
#[derive(Debug, Object)]
#[oai(skip_serializing_if_is_none)]
struct TariffSummary {
    name: String,
    title: Option<String>,
    /// The number of rates.
    rates: u64,
    /// The number of accounts and sub-accounts that are charged by it.
    accounts: u64,
    /// The number of trunks that have it as their cost tariff.
    trunks: u64,
}

/// All tariffs, sorted by name.
#[derive(Debug, Object)]
struct TariffSummaries {
    tariffs: Vec<TariffSummary>,
}

/// Whether an import keeps or removes the rates that its file does not have.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename_all = "snake_case")]
enum TariffImportMode {
    Merge,
    Replace,
}

/// The result or preview of a rate import.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct TariffImportReport {
    /// Whether the import creates the tariff.
    is_new: bool,
    added: u64,
    changed: u64,
    removed: u64,
    unchanged: u64,
    /// Rates that the file repeats.
    duplicates: u64,
    /// Rejected rows.
    rejected: u64,
    /// The first 100 rejected rows.
    reasons: Vec<RejectedLine>,
    #[oai(flatten)]
    notes: ImportNotes,
    /// The headers of columns that are not read.
    ignored_columns: Vec<String>,
    /// The file's first 20 rates, as they are after the import.
    rates: Vec<TariffRate>,
}

impl TariffRate {
    fn new(app: &App, row: &TariffRow) -> Self {
        Self {
            prefix: row.prefix.as_ref().map_or_else(|| "*".to_owned(), ToString::to_string),
            direction: row.direction.into(),
            price: row.rate.price.into(),
            connection_fee: row.rate.connection_fee.into(),
            first_block_s: row.rate.first_block_s,
            increment_s: row.rate.increment_s,
            effective_from: row.effective_from.map(|at| at.date(app.settings().zone.0).to_string()),
        }
    }
}

pub(crate) struct TariffsApi;

#[OpenApi]
impl TariffsApi {
    /// List the account's rates
    ///
    /// Returns the current and future rates by which the account is charged, or none if its billing
    /// is off. Requires the `billing:read` scope.
    #[oai(
        path = "/api/v1/rates",
        method = "get",
        operation_id = "listRates",
        tag = "Tags::Billing"
    )]
    async fn list_rates(
        &self,
        principal: ScopedPrincipal<ReadBilling>,
        app: Data<&App>,
        /// Filter by a number or its first digits. Shorter prefixes that cover it are included.
        prefix: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<RatePage>, Problem> {
        let limit = parse_page(limit.0, None)?.limit as usize;
        let cursor = cursor.0.filter(|cursor| !cursor.is_empty());
        let start = cursor.map_or(Ok(0), |cursor| cursor.parse::<usize>()).map_err(|_| {
            AppError::field(
                BAD_PARAMETER,
                "cursor",
                "cursor: expected the `nextCursor` of an earlier page, unchanged",
            )
        })?;
        let rows = tariffs::selling_rates(&app, &principal.0, prefix.0.as_deref())?;
        let rows = rows.get(start..).unwrap_or_default();
        Ok(Json(RatePage {
            rates: rows.iter().take(limit).map(|row| TariffRate::new(&app, row)).collect(),
            next_cursor: (rows.len() > limit).then(|| (start + limit).to_string()),
        }))
    }

    /// List tariff summaries
    ///
    /// Returns every tariff's size and use, without its rates. For platform operators only.
    #[oai(
        path = "/api/v1/tariff-summaries",
        method = "get",
        operation_id = "listTariffSummaries",
        tag = "Tags::Billing"
    )]
    async fn list_tariff_summaries(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
    ) -> Result<Json<TariffSummaries>, Problem> {
        let tariffs =
            tariffs::summaries(&app, &operator.0).into_iter().map(|tariff| TariffSummary {
                name: tariff.name,
                title: tariff.title,
                rates: tariff.rates as u64,
                accounts: tariff.accounts as u64,
                trunks: tariff.trunks as u64,
            });
        Ok(Json(TariffSummaries { tariffs: tariffs.collect() }))
    }

    /// Import rates
    ///
    /// Reads up to 10,000 rates from a CSV or .xlsx file with the template's columns, and creates the
    /// tariff if it does not exist. Nothing is imported if any row is invalid. Importing the file
    /// again changes nothing. For platform operators only.
    #[oai(
        path = "/api/v1/tariffs/:tariff/import",
        method = "post",
        operation_id = "importTariffRates",
        tag = "Tags::Billing"
    )]
    async fn import_tariff_rates(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The tariff's name.
        tariff: Path<String>,
        /// `replace` removes the rates that the file does not have. Default: `merge`.
        mode: Query<Option<TariffImportMode>>,
        body: CsvBody,
    ) -> Result<Json<TariffImportReport>, Problem> {
        let replaces = mode.0 == Some(TariffImportMode::Replace);
        import(&app, &operator, &tariff.0, body, ImportOptions { is_preview: false, replaces })
            .await
    }

    /// Preview a rate import
    ///
    /// Returns what `importTariffRates` would do, and the invalid rows, without storing anything.
    /// For platform operators only.
    #[oai(
        path = "/api/v1/tariffs/:tariff/import/preview",
        method = "post",
        operation_id = "previewTariffImport",
        tag = "Tags::Billing"
    )]
    async fn preview_tariff_import(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The tariff's name.
        tariff: Path<String>,
        /// `replace` removes the rates that the file does not have. Default: `merge`.
        mode: Query<Option<TariffImportMode>>,
        body: CsvBody,
    ) -> Result<Json<TariffImportReport>, Problem> {
        let replaces = mode.0 == Some(TariffImportMode::Replace);
        import(&app, &operator, &tariff.0, body, ImportOptions { is_preview: true, replaces }).await
    }

    /// Download a tariff
    ///
    /// Returns the rates as a workbook for `importTariffRates`. For platform operators only.
    #[oai(
        path = "/api/v1/tariffs/:tariff/rates.xlsx",
        method = "get",
        operation_id = "downloadTariff",
        tag = "Tags::Billing"
    )]
    async fn download_tariff(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The tariff's name.
        tariff: Path<String>,
        /// The file's language. Default: `zh`.
        language: Query<Option<FileLanguage>>,
    ) -> Result<XlsxFile, Problem> {
        let lang = FileLanguage::or_default(language.0);
        Ok(tariffs::download(&app, &operator.0, &tariff.0, lang).await?.into())
    }

    /// Download the rate import template
    ///
    /// Returns an empty workbook for `importTariffRates`. For platform operators only.
    #[oai(
        path = "/api/v1/tariff-template.xlsx",
        method = "get",
        operation_id = "downloadTariffTemplate",
        tag = "Tags::Billing"
    )]
    async fn download_tariff_template(
        &self,
        _operator: OperatorPrincipal,
        app: Data<&App>,
        /// The file's language. Default: `zh`.
        language: Query<Option<FileLanguage>>,
    ) -> Result<XlsxFile, Problem> {
        Ok(tariffs::template(&app, FileLanguage::or_default(language.0)).into())
    }
}

async fn import(
    app: &App,
    operator: &OperatorPrincipal,
    name: &str,
    body: CsvBody,
    options: ImportOptions,
) -> Result<Json<TariffImportReport>, Problem> {
    let (file, _permit) = body.read(app, &AccountId::new("")).await?;
    let report = tariffs::import(app, &operator.0, name, file, options).await?;
    Ok(Json(TariffImportReport {
        is_new: report.is_new,
        added: report.added,
        changed: report.changed,
        removed: report.removed,
        unchanged: report.unchanged,
        duplicates: report.counts.duplicates,
        rejected: report.counts.rejected,
        reasons: RejectedLine::list(report.counts.reasons),
        notes: report.counts.notes.into(),
        ignored_columns: report.ignored_columns,
        rates: report.rates.iter().map(|row| TariffRate::new(app, row)).collect(),
    }))
}
