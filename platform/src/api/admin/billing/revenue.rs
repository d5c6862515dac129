//! The operator's revenue, cost and margin.

use poem::web::Data;
use poem_openapi::param::Query;
use poem_openapi::payload::Json;
use poem_openapi::{Object, OpenApi};
use yunling_app::App;
use yunling_app::billing::revenue;
use yunling_store::cdrs::revenue as stored;

use super::Amount;
use crate::api::admin::Problem;
use crate::api::admin::conventions::principal::OperatorPrincipal;
use crate::api::admin::conventions::xlsx_file::{FileLanguage, XlsxFile};
use crate::api::tags::Tags;

/// Revenue, cost and margin in a range of days. Rows are sorted by revenue, highest first.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct RevenueReport {
    first_day: String,
    last_day: String,
    /// The platform's time zone, which defines the days.
    zone: String,
    total: RevenueTotals,
    accounts: Vec<RevenueRow>,
    trunks: Vec<RevenueRow>,
}

/// The revenue of one account or trunk.
#[derive(Debug, Object)]
#[oai(skip_serializing_if_is_none)]
struct RevenueRow {
    /// The AccountSid, or the trunk's name.
    id: String,
    /// The display name. Absent if it was deleted.
    name: Option<String>,
    /// A sub-account's parent, whose row does not include this one.
    parent: Option<String>,
    totals: RevenueTotals,
}

/// Totals of the answered legs that have a charge or a cost.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct RevenueTotals {
    legs: u64,
    /// Total talk time of these calls, in seconds.
    talk_s: u64,
    revenue: Amount,
    cost: Amount,
    /// Revenue less cost. It is only an upper bound unless `uncostedLegs` is 0.
    margin: Amount,
    /// The margin as a fraction of the revenue, among the legs with a cost rate. Absent if they
    /// have no revenue.
    margin_rate: Option<f64>,
    /// The legs for which the trunk had no cost rate.
    uncosted_legs: u64,
    /// The revenue of the legs without a cost rate.
    uncosted_revenue: Amount,
}

impl From<stored::RevenueTotals> for RevenueTotals {
    fn from(totals: stored::RevenueTotals) -> Self {
        Self {
            legs: totals.legs.unsigned_abs(),
            talk_s: totals.talk_s.unsigned_abs(),
            revenue: totals.revenue.into(),
            cost: totals.cost.into(),
            margin: totals.margin().into(),
            margin_rate: totals.margin_rate(),
            uncosted_legs: totals.uncosted_legs.unsigned_abs(),
            uncosted_revenue: totals.uncosted_revenue.into(),
        }
    }
}

impl From<revenue::RevenueRow> for RevenueRow {
    fn from(row: revenue::RevenueRow) -> Self {
        Self { id: row.id, name: row.name, parent: row.parent, totals: row.totals.into() }
    }
}

pub(super) struct RevenueApi;

#[OpenApi]
impl RevenueApi {
    /// Get revenue, cost and margin
    ///
    /// Returns the totals by account and by trunk for up to 366 days. They outlast call records and
    /// deleted accounts. Requires a platform operator.
    #[oai(
        path = "/api/v1/system/revenue",
        method = "get",
        operation_id = "getRevenue",
        tag = "Tags::Billing"
    )]
    async fn get_revenue(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// A date, such as `2026-11-01`. Default: the first day of `lastDay`'s month.
        #[oai(name = "firstDay")]
        first_day: Query<Option<String>>,
        /// The last date to include. Default: today.
        #[oai(name = "lastDay")]
        last_day: Query<Option<String>>,
    ) -> Result<Json<RevenueReport>, Problem> {
        let (first_day, last_day) = (first_day.0.as_deref(), last_day.0.as_deref());
        let report = revenue::get(&app, &operator.0, first_day, last_day).await?;
        Ok(Json(RevenueReport {
            first_day: report.first_day.to_string(),
            last_day: report.last_day.to_string(),
            zone: report.zone.name().to_owned(),
            total: report.total.into(),
            accounts: report.accounts.into_iter().map(Into::into).collect(),
            trunks: report.trunks.into_iter().map(Into::into).collect(),
        }))
    }

    /// Download revenue for Excel
    ///
    /// A localised workbook, with the report's limits. Requires a platform operator.
    #[oai(
        path = "/api/v1/system/revenue.xlsx",
        method = "get",
        operation_id = "downloadRevenue",
        tag = "Tags::Billing"
    )]
    async fn download_revenue(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// A date, such as `2026-11-01`. Default: the first day of `lastDay`'s month.
        #[oai(name = "firstDay")]
        first_day: Query<Option<String>>,
        /// The last date to include. Default: today.
        #[oai(name = "lastDay")]
        last_day: Query<Option<String>>,
        /// Default: `zh`.
        language: Query<Option<FileLanguage>>,
    ) -> Result<XlsxFile, Problem> {
        let (first_day, last_day) = (first_day.0.as_deref(), last_day.0.as_deref());
        let report = revenue::get(&app, &operator.0, first_day, last_day).await?;
        Ok(report.to_xlsx(FileLanguage::or_default(language.0)).into())
    }
}
