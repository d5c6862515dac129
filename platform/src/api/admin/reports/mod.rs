//! Inbound, queue and agent reports.

mod inbound;
pub(crate) mod missed_calls;
pub(crate) mod surveys;
pub(crate) mod usage;
mod view;

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{Enum, OpenApi};
use yunling_app::App;
use yunling_app::auth::ReadCalls;
use yunling_app::centre::reports::{self, Interval, agents, queues};

use self::inbound::InboundReport;
use self::view::{AgentHistory, AgentReport, QueueReport};
use super::Problem;
use super::conventions::csv_file::CsvFile;
use super::conventions::principal::ScopedPrincipal;
use super::conventions::query::{parse_page, parse_time_range};
use super::conventions::xlsx_file::{FileLanguage, XlsxFile};
use crate::api::tags::Tags;

/// The length of a report's intervals, in the account's zone.
#[derive(Debug, Clone, Copy, Enum)]
#[oai(rename_all = "snake_case")]
enum ReportInterval {
    HalfHour,
    Hour,
    Day,
}

fn interval_or_default(interval: Option<ReportInterval>) -> Interval {
    match interval {
        Some(ReportInterval::HalfHour) => Interval::HalfHour,
        Some(ReportInterval::Hour) | None => Interval::Hour,
        Some(ReportInterval::Day) => Interval::Day,
    }
}

pub(super) struct ReportsApi;

#[OpenApi]
impl ReportsApi {
    /// Get the queue report
    ///
    /// Service level, abandon rate and handle time by queue and interval. Covers up to 366 days by day,
    /// and 31 days otherwise. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/reports/queues",
        method = "get",
        operation_id = "getQueueReport",
        tag = "Tags::ContactCentre"
    )]
    async fn get_queue_report(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The start (RFC 3339). Default: midnight before `until`, in the account's zone.
        since: Query<Option<String>>,
        /// The exclusive end (RFC 3339). Default: now.
        until: Query<Option<String>>,
        /// Default: `hour`.
        interval: Query<Option<ReportInterval>>,
        /// Only this queue.
        queue: Query<Option<String>>,
    ) -> Result<Json<QueueReport>, Problem> {
        let range = parse_time_range(since.0.as_deref(), until.0.as_deref())?;
        let report = queues::report(
            &app,
            &principal.0,
            range,
            interval_or_default(interval.0),
            queue.0.as_deref(),
        )
        .await?;
        Ok(Json(report.into()))
    }

    /// Download the queue report
    ///
    /// The queue report as CSV, with the same limits. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/reports/queues.csv",
        method = "get",
        operation_id = "downloadQueueReport",
        tag = "Tags::ContactCentre"
    )]
    async fn download_queue_report(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The start (RFC 3339). Default: midnight before `until`, in the account's zone.
        since: Query<Option<String>>,
        /// The exclusive end (RFC 3339). Default: now.
        until: Query<Option<String>>,
        /// Default: `hour`.
        interval: Query<Option<ReportInterval>>,
        /// Only this queue.
        queue: Query<Option<String>>,
    ) -> Result<CsvFile, Problem> {
        let range = parse_time_range(since.0.as_deref(), until.0.as_deref())?;
        let report = queues::report(
            &app,
            &principal.0,
            range,
            interval_or_default(interval.0),
            queue.0.as_deref(),
        )
        .await?;
        Ok(CsvFile::from_text("queues.csv", &report.to_csv()))
    }

    /// Download the queue report for Excel
    ///
    /// A localised workbook, with the report's limits. Requires the `calls:read` scope.
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter of the query")]
    #[oai(
        path = "/api/v1/reports/queues.xlsx",
        method = "get",
        operation_id = "downloadQueueWorkbook",
        tag = "Tags::ContactCentre"
    )]
    async fn download_queue_workbook(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The start (RFC 3339). Default: midnight before `until`, in the account's zone.
        since: Query<Option<String>>,
        /// The exclusive end (RFC 3339). Default: now.
        until: Query<Option<String>>,
        /// Default: `hour`.
        interval: Query<Option<ReportInterval>>,
        /// Only this queue.
        queue: Query<Option<String>>,
        /// Default: `zh`.
        language: Query<Option<FileLanguage>>,
    ) -> Result<XlsxFile, Problem> {
        let range = parse_time_range(since.0.as_deref(), until.0.as_deref())?;
        let interval = interval_or_default(interval.0);
        let report =
            queues::report(&app, &principal.0, range, interval, queue.0.as_deref()).await?;
        Ok(report.to_xlsx(FileLanguage::or_default(language.0), interval).into())
    }

    /// Get the inbound report
    ///
    /// Outcomes of inbound calls by interval, hotline and last IVR step. Covers up to 366 days by
    /// day, and 31 days otherwise. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/reports/inbound",
        method = "get",
        operation_id = "getInboundReport",
        tag = "Tags::ContactCentre"
    )]
    async fn get_inbound_report(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The start (RFC 3339). Default: midnight before `until`, in the account's zone.
        since: Query<Option<String>>,
        /// The exclusive end (RFC 3339). Default: now.
        until: Query<Option<String>>,
        /// Default: `hour`.
        interval: Query<Option<ReportInterval>>,
        /// Only this flow.
        flow: Query<Option<String>>,
    ) -> Result<Json<InboundReport>, Problem> {
        let range = parse_time_range(since.0.as_deref(), until.0.as_deref())?;
        let interval = interval_or_default(interval.0);
        let report =
            reports::inbound::report(&app, &principal.0, range, interval, flow.0.as_deref())
                .await?;
        Ok(Json(report.into()))
    }

    /// Download the inbound report for Excel
    ///
    /// A localised workbook, with the report's limits. Requires the `calls:read` scope.
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter of the query")]
    #[oai(
        path = "/api/v1/reports/inbound.xlsx",
        method = "get",
        operation_id = "downloadInboundWorkbook",
        tag = "Tags::ContactCentre"
    )]
    async fn download_inbound_workbook(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The start (RFC 3339). Default: midnight before `until`, in the account's zone.
        since: Query<Option<String>>,
        /// The exclusive end (RFC 3339). Default: now.
        until: Query<Option<String>>,
        /// Default: `hour`.
        interval: Query<Option<ReportInterval>>,
        /// Only this flow.
        flow: Query<Option<String>>,
        /// Default: `zh`.
        language: Query<Option<FileLanguage>>,
    ) -> Result<XlsxFile, Problem> {
        let range = parse_time_range(since.0.as_deref(), until.0.as_deref())?;
        let interval = interval_or_default(interval.0);
        let report =
            reports::inbound::report(&app, &principal.0, range, interval, flow.0.as_deref())
                .await?;
        Ok(report.to_xlsx(FileLanguage::or_default(language.0), interval).into())
    }

    /// Get the agent report
    ///
    /// Calls, handle time and time in each activity, for up to 366 days. Requires the `calls:read`
    /// scope.
    #[oai(
        path = "/api/v1/reports/agents",
        method = "get",
        operation_id = "getAgentReport",
        tag = "Tags::ContactCentre"
    )]
    async fn get_agent_report(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The start (RFC 3339). Default: midnight before `until`, in the account's zone.
        since: Query<Option<String>>,
        /// The exclusive end (RFC 3339). Default: now.
        until: Query<Option<String>>,
    ) -> Result<Json<AgentReport>, Problem> {
        let range = parse_time_range(since.0.as_deref(), until.0.as_deref())?;
        Ok(Json(agents::report(&app, &principal.0, range).await?.into()))
    }

    /// Download the agent report
    ///
    /// The agent report as CSV, with the same limit. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/reports/agents.csv",
        method = "get",
        operation_id = "downloadAgentReport",
        tag = "Tags::ContactCentre"
    )]
    async fn download_agent_report(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The start (RFC 3339). Default: midnight before `until`, in the account's zone.
        since: Query<Option<String>>,
        /// The exclusive end (RFC 3339). Default: now.
        until: Query<Option<String>>,
    ) -> Result<CsvFile, Problem> {
        let range = parse_time_range(since.0.as_deref(), until.0.as_deref())?;
        Ok(CsvFile::from_text(
            "agents.csv",
            &agents::report(&app, &principal.0, range).await?.to_csv(),
        ))
    }

    /// Download the agent report for Excel
    ///
    /// A localised workbook, with the report's limits. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/reports/agents.xlsx",
        method = "get",
        operation_id = "downloadAgentWorkbook",
        tag = "Tags::ContactCentre"
    )]
    async fn download_agent_workbook(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The start (RFC 3339). Default: midnight before `until`, in the account's zone.
        since: Query<Option<String>>,
        /// The exclusive end (RFC 3339). Default: now.
        until: Query<Option<String>>,
        /// Default: `zh`.
        language: Query<Option<FileLanguage>>,
    ) -> Result<XlsxFile, Problem> {
        let range = parse_time_range(since.0.as_deref(), until.0.as_deref())?;
        let report = agents::report(&app, &principal.0, range).await?;
        Ok(report.to_xlsx(FileLanguage::or_default(language.0)).into())
    }

    /// List an agent's state history
    ///
    /// Newest first. The agent was signed off between periods. Requires the `calls:read` scope.
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter of the query")]
    #[oai(
        path = "/api/v1/agents/:agentNumber/history",
        method = "get",
        operation_id = "listAgentHistory",
        tag = "Tags::ContactCentre"
    )]
    async fn list_agent_history(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The agent's number.
        #[oai(name = "agentNumber")]
        agent: Path<String>,
        /// Only periods that lasted beyond this time (RFC 3339).
        since: Query<Option<String>>,
        /// Only periods that began before this time (RFC 3339).
        until: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<AgentHistory>, Problem> {
        let range = parse_time_range(since.0.as_deref(), until.0.as_deref())?;
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let periods = agents::get_history(&app, &principal.0, &agent.0, range, &page).await?;
        Ok(Json(AgentHistory::new(periods, app.clock().now())))
    }
}
