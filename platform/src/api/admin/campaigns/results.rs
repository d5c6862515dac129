//! Working with a campaign's results: workbooks, and calling numbers again.

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Enum, Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::{ReadCalls, SendNotices};
use yunling_app::outbound::campaigns::redial::{self, Redial};
use yunling_app::outbound::campaigns::xlsx;
use yunling_domain::RequestId;
use yunling_domain::campaign::NumberResult;

use super::number_filter;
use super::view::{Campaign, CampaignNumberStatus};
use crate::api::admin::Problem;
use crate::api::admin::conventions::announcement::Announcement;
use crate::api::admin::conventions::idempotent::{IdempotentResponse, request_key};
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::spelling::SpellChecked;
use crate::api::admin::conventions::xlsx_file::{FileLanguage, XlsxFile};
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::tags::Tags;

/// The numbers to call again.
#[derive(Debug, Object)]
struct CampaignRedial {
    /// The new campaign's name. Default: the original's.
    name: Option<String>,
    /// The outcomes to call again. Default: `no_answer`, `busy` and `failed`.
    results: Option<Vec<CampaignNumberResult>>,
}

/// The outcome of a finished number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename_all = "snake_case", remote = "NumberResult")]
enum CampaignNumberResult {
    Confirmed,
    Answered,
    Busy,
    NoAnswer,
    Declined,
    NoSuchNumber,
    Failed,
    Refused,
    Cancelled,
}

#[derive(ApiResponse)]
enum RedialResponse {
    /// The new draft.
    #[oai(status = 201)]
    Created(Json<Campaign>),
}

pub(crate) struct CampaignResultsApi;

#[OpenApi]
impl CampaignResultsApi {
    /// Call unanswered numbers again
    ///
    /// Creates a draft with this campaign's message, its rules except `startsAt` and `endsAt`, and its
    /// finished numbers that have one of the `results`. Start the draft to call them. This campaign is
    /// unchanged. Requires the `notices:send` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/redial",
        method = "post",
        operation_id = "redialCampaign",
        tag = "Tags::Campaigns"
    )]
    async fn redial_campaign(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
        /// Makes retries safe. A repeated request with the same key runs once and gets the same
        /// response.
        #[oai(name = "Idempotency-Key")]
        idempotency_key: IdempotencyKey,
        body: SpellChecked<CampaignRedial>,
    ) -> Result<IdempotentResponse<RedialResponse>, Problem> {
        let key = request_key(&idempotency_key, &campaign_id.0, &body.value)?;
        let CampaignRedial { name, results } = body.value;
        let results = results.map(|results| results.into_iter().map(Into::into).collect());
        let (id, request) = (RequestId::new(campaign_id.0), Redial { name, results });
        let created = redial::redial_campaign(&app, &principal.0, &id, &request, key).await?;
        Ok(IdempotentResponse::new(created, |view| {
            RedialResponse::Created(Json(Campaign::with_warnings(view, body.warnings)))
        }))
    }

    /// Download a campaign's numbers as XLSX
    ///
    /// Returns a workbook with each number, the contact list's own columns and the outcome. Requires
    /// the `calls:read` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/numbers.xlsx",
        method = "get",
        operation_id = "downloadCampaignNumbersXlsx",
        tag = "Tags::Campaigns"
    )]
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter of the query")]
    async fn download_campaign_numbers_xlsx(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
        /// Only rows whose number, user data or stored columns contain this text.
        search: Query<Option<String>>,
        /// Only rows with this state or outcome.
        status: Query<Option<CampaignNumberStatus>>,
        /// The language of the file. Default: `zh`.
        language: Query<Option<FileLanguage>>,
        /// Filter by carrier announcement.
        announcement: Query<Option<Announcement>>,
    ) -> Result<XlsxFile, Problem> {
        let (id, lang) = (RequestId::new(campaign_id.0), FileLanguage::or_default(language.0));
        let filter = number_filter(search.0, status.0, announcement.0)?;
        Ok(xlsx::numbers(&app, &principal.0, &id, &filter, lang).await?.into())
    }

    /// Download rejected rows as XLSX
    ///
    /// Returns a workbook with the rejected rows of the last upload, their reasons and their lines. You
    /// can correct the file and add it to the list. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/rejected.xlsx",
        method = "get",
        operation_id = "downloadCampaignRejectedXlsx",
        tag = "Tags::Campaigns"
    )]
    async fn download_campaign_rejected_xlsx(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
        /// The language of the file. Default: `zh`.
        language: Query<Option<FileLanguage>>,
    ) -> Result<XlsxFile, Problem> {
        let (id, lang) = (RequestId::new(campaign_id.0), FileLanguage::or_default(language.0));
        Ok(xlsx::rejected(&app, &principal.0, &id, lang).await?.into())
    }

    /// Download a campaign report as XLSX
    ///
    /// Returns a workbook with the totals, the numbers by outcome and the calls by hour, in the account's
    /// time zone. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/report.xlsx",
        method = "get",
        operation_id = "downloadCampaignReportXlsx",
        tag = "Tags::Campaigns"
    )]
    async fn download_campaign_report_xlsx(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
        /// The language of the file. Default: `zh`.
        language: Query<Option<FileLanguage>>,
    ) -> Result<XlsxFile, Problem> {
        let (id, lang) = (RequestId::new(campaign_id.0), FileLanguage::or_default(language.0));
        Ok(xlsx::summary(&app, &principal.0, &id, lang).await?.into())
    }
}
