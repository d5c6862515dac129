//! Monthly usage.

use poem::web::Data;
use poem_openapi::param::Query;
use poem_openapi::payload::Json;
use poem_openapi::{Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::ReadCalls;
use yunling_app::centre::reports::usage;
use yunling_domain::ApplicationId;
use yunling_store::cdrs::call_counts::Usage;

use crate::api::admin::Problem;
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::xlsx_file::{FileLanguage, XlsxFile};
use crate::api::tags::Tags;

/// An account's usage in one calendar month.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct MonthlyUsage {
    /// The month, such as `2026-11`.
    month: String,
    /// The account's time zone, which defines the days.
    zone: String,
    total: UsageCounts,
    /// Every day of the month, oldest first.
    days: Vec<DayUsage>,
    /// The applications that had calls.
    applications: Vec<ApplicationUsage>,
    /// The call types that occurred.
    call_types: Vec<CallTypeUsage>,
}

/// Totals of ended calls, counted when they started.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct UsageCounts {
    /// Each click-to-call leg counts as one call, and so does each contact-centre conversation.
    calls: u64,
    answered: u64,
    /// Total talk time of these calls, in seconds.
    talk_s: u64,
    /// Talk time with each leg rounded up to whole minutes. Includes agents' legs over a trunk.
    billable_minutes: u64,
}

/// The usage of one day.
#[derive(Debug, Object)]
struct DayUsage {
    /// The date, such as `2026-11-24`.
    date: String,
    usage: UsageCounts,
}

/// The usage of one application.
#[derive(Debug, Object)]
struct ApplicationUsage {
    /// The appid. Empty if unknown.
    application: String,
    /// The application's name. Absent if it was deleted.
    #[oai(skip_serializing_if_is_none)]
    name: Option<String>,
    usage: UsageCounts,
}

/// The usage of one call type.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct CallTypeUsage {
    /// `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`. Empty if
    /// unknown.
    call_type: String,
    usage: UsageCounts,
}

impl From<Usage> for UsageCounts {
    fn from(usage: Usage) -> Self {
        Self {
            calls: usage.calls.unsigned_abs(),
            answered: usage.answered.unsigned_abs(),
            talk_s: usage.talk_s.unsigned_abs(),
            billable_minutes: usage.billable_min.unsigned_abs(),
        }
    }
}

pub(crate) struct UsageApi;

#[OpenApi]
impl UsageApi {
    /// Get monthly usage
    ///
    /// Returns calls, talk time and billable minutes by day, application and call type. Usage is kept
    /// for 400 days, even if the call records are deleted sooner. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/usage",
        method = "get",
        operation_id = "getUsage",
        tag = "Tags::CallRecords"
    )]
    async fn get_usage(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// A month in the account's time zone, such as `2026-11`. Default: the current month.
        month: Query<Option<String>>,
        /// Filter by application.
        application: Query<Option<String>>,
    ) -> Result<Json<MonthlyUsage>, Problem> {
        let report = usage::get_monthly_usage(
            &app,
            &principal.0,
            month.0.as_deref(),
            application.0.as_deref(),
        )
        .await?;
        let config = app.config();
        let by_day = |(date, usage): (chrono::NaiveDate, Usage)| DayUsage {
            date: date.to_string(),
            usage: usage.into(),
        };
        let by_application = |(application, usage): (String, Usage)| {
            let id = ApplicationId::new(application.as_str());
            let name =
                config.application(principal.0.account(), &id).map(|stored| stored.name.clone());
            ApplicationUsage { application, name, usage: usage.into() }
        };
        let by_call_type =
            |(call_type, usage): (String, Usage)| CallTypeUsage { call_type, usage: usage.into() };
        Ok(Json(MonthlyUsage {
            month: report.month.to_string(),
            zone: report.month.zone.name().to_owned(),
            total: report.total.into(),
            days: report.days.into_iter().map(by_day).collect(),
            applications: report.applications.into_iter().map(by_application).collect(),
            call_types: report.kinds.into_iter().map(by_call_type).collect(),
        }))
    }

    /// Download monthly usage for Excel
    ///
    /// A localised workbook, with the report's limits. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/usage.xlsx",
        method = "get",
        operation_id = "downloadUsageWorkbook",
        tag = "Tags::CallRecords"
    )]
    async fn download_usage_workbook(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// A month in the account's time zone, such as `2026-11`. Default: the current month.
        month: Query<Option<String>>,
        /// Filter by application.
        application: Query<Option<String>>,
        /// Default: `zh`.
        language: Query<Option<FileLanguage>>,
    ) -> Result<XlsxFile, Problem> {
        let (month, application) = (month.0.as_deref(), application.0.as_deref());
        let report = usage::get_monthly_usage(&app, &principal.0, month, application).await?;
        Ok(report.to_xlsx(&app, principal.0.account(), FileLanguage::or_default(language.0)).into())
    }
}
