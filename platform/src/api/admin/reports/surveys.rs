//! The satisfaction report, and the survey of a call record.

use poem::web::Data;
use poem_openapi::param::Query;
use poem_openapi::payload::Json;
use poem_openapi::{Enum, Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::ReadCalls;
use yunling_app::centre::reports::surveys::{self, SurveyStats};
use yunling_domain::records::survey::SurveyObject;
use yunling_store::centre::surveys::SurveyFilter;

use crate::api::admin::Problem;
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::{format_time, parse_time_range};
use crate::api::admin::conventions::xlsx_file::{FileLanguage, XlsxFile};
use crate::api::tags::Tags;

/// A call's satisfaction survey.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", remote = "SurveyObject")]
pub(crate) struct CallSurvey {
    /// `not_offered`, `no_input` or `rated`.
    status: String,
    /// From 1 (worst) to 5 (best).
    score: String,
    label: String,
    /// The last agent before the survey.
    agent_no: String,
    queue: String,
}

/// `satisfied` means a score of 4 or 5, `neutral` 3, and `dissatisfied` 1 or 2.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "CdrSurveyResult", rename_all = "snake_case", remote = "SurveyFilter")]
pub(crate) enum SurveyResult {
    NotOffered,
    Offered,
    NoInput,
    Rated,
    Satisfied,
    Neutral,
    Dissatisfied,
}

/// Metrics for satisfaction surveys. A ratio or average of no calls is null.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct SurveyMetrics {
    /// Answered calls that ended before their queue's survey.
    not_offered: i64,
    /// The sum of `noInput` and `rated`.
    offered: i64,
    no_input: i64,
    rated: i64,
    /// `rated` divided by `offered`.
    #[oai(nullable)]
    response_rate: Option<f64>,
    /// From 1 (worst) to 5 (best).
    #[oai(nullable)]
    average_score: Option<f64>,
    /// The share of ratings with a score of 4 or 5.
    #[oai(nullable)]
    satisfaction_rate: Option<f64>,
    /// How often each score was given, from 1 to 5.
    scores: Vec<i64>,
}

impl From<&SurveyStats> for SurveyMetrics {
    fn from(stats: &SurveyStats) -> Self {
        Self {
            not_offered: stats.not_offered,
            offered: stats.offered,
            no_input: stats.no_input(),
            rated: stats.rated(),
            response_rate: stats.response_rate(),
            average_score: stats.average_score(),
            satisfaction_rate: stats.satisfaction_rate(),
            scores: stats.scores.into(),
        }
    }
}

/// One queue's metrics.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct QueueSurveys {
    queue: String,
    title: Option<String>,
    total: SurveyMetrics,
}

/// One agent's metrics.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct AgentSurveys {
    agent_no: String,
    name: Option<String>,
    total: SurveyMetrics,
}

/// The surveys of ended calls. `total` includes calls without a queue or agent.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct SurveyReport {
    since: String,
    until: String,
    zone: String,
    total: SurveyMetrics,
    queues: Vec<QueueSurveys>,
    agents: Vec<AgentSurveys>,
}

impl From<surveys::SurveyReport> for SurveyReport {
    fn from(report: surveys::SurveyReport) -> Self {
        let queues = report.queues.iter().map(|(queue, stats)| QueueSurveys {
            queue: queue.clone(),
            title: report.queue_title(queue).map(str::to_owned),
            total: stats.into(),
        });
        let agents = report.agents.iter().map(|(agent, stats)| AgentSurveys {
            agent_no: agent.clone(),
            name: report.agent_name(agent).map(str::to_owned),
            total: stats.into(),
        });
        Self {
            since: format_time(report.window.range.start),
            until: format_time(report.window.range.end),
            zone: report.window.zone.name().to_owned(),
            total: (&report.total).into(),
            queues: queues.collect(),
            agents: agents.collect(),
        }
    }
}

pub(crate) struct SurveysApi;

#[OpenApi]
impl SurveysApi {
    /// Get the satisfaction report
    ///
    /// Scores and response rates by queue and agent, for up to 366 days. Requires the `calls:read`
    /// scope.
    #[oai(
        path = "/api/v1/reports/surveys",
        method = "get",
        operation_id = "getSurveyReport",
        tag = "Tags::ContactCentre"
    )]
    async fn get_survey_report(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The start (RFC 3339). Default: midnight before `until`, in the account's zone.
        since: Query<Option<String>>,
        /// The exclusive end (RFC 3339). Default: now.
        until: Query<Option<String>>,
        /// Only this queue.
        queue: Query<Option<String>>,
    ) -> Result<Json<SurveyReport>, Problem> {
        let range = parse_time_range(since.0.as_deref(), until.0.as_deref())?;
        Ok(Json(surveys::report(&app, &principal.0, range, queue.0.as_deref()).await?.into()))
    }

    /// Download the satisfaction report for Excel
    ///
    /// A localised workbook, with the report's limits. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/reports/surveys.xlsx",
        method = "get",
        operation_id = "downloadSurveyWorkbook",
        tag = "Tags::ContactCentre"
    )]
    async fn download_survey_workbook(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The start (RFC 3339). Default: midnight before `until`, in the account's zone.
        since: Query<Option<String>>,
        /// The exclusive end (RFC 3339). Default: now.
        until: Query<Option<String>>,
        /// Only this queue.
        queue: Query<Option<String>>,
        /// Default: `zh`.
        language: Query<Option<FileLanguage>>,
    ) -> Result<XlsxFile, Problem> {
        let range = parse_time_range(since.0.as_deref(), until.0.as_deref())?;
        let report = surveys::report(&app, &principal.0, range, queue.0.as_deref()).await?;
        Ok(report.to_xlsx(FileLanguage::or_default(language.0)).into())
    }
}
