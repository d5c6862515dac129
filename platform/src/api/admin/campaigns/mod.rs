//! Campaigns: creation, contact lists, control, dry runs and reports.
//!
//! Long because one `impl` holds all operations with their descriptions.

mod definition;
mod estimate;
mod results;
mod view;

use std::collections::BTreeMap;
use std::sync::Arc;

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::{Binary, Json};
use poem_openapi::types::ToJSON as _;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::auth::{ReadCalls, SendNotices};
use yunling_app::outbound::campaigns::change::CampaignAction;
use yunling_app::outbound::campaigns::{
    change, create, plan, preview, query, redefine, report, upload_list,
};
use yunling_app::system::reference_tables::calendar::campaign_warning;
use yunling_app::{App, AppError};
use yunling_domain::RequestId;
use yunling_domain::error_code::BAD_PARAMETER;
use yunling_store::MAX_PAGE_SIZE;
use yunling_store::campaigns::{ListMode, NumberFilter};

use self::definition::NewCampaign;
pub(super) use self::results::CampaignResultsApi;
use self::view::{
    Campaign, CampaignNumber, CampaignNumberPage, CampaignNumberStatus, CampaignPage, CampaignPlan,
    CampaignReport, CampaignSummary, UploadedList,
};
use super::Problem;
use super::cdrs::conditions::validate_search_text;
use super::conventions::body::JsonBody;
use super::conventions::csv_body::CsvBody;
use super::conventions::csv_file::CsvFile;
use super::conventions::idempotent::{IdempotentResponse, request_key};
use super::conventions::list_preview::ListPreview;
use super::conventions::principal::ScopedPrincipal;
use super::conventions::query::parse_page;
use super::conventions::spelling::SpellChecked;
use super::conventions::url_warnings;
use super::media::AudioResponse;
use crate::api::admin::conventions::announcement::Announcement;
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::language::localized;
use crate::api::language::request_language;
use crate::api::tags::Tags;

const DEFAULT_PAGE_SIZE: u32 = 50;

#[derive(ApiResponse)]
enum CreateResponse {
    /// The campaign was created as a draft without numbers.
    #[oai(status = 201)]
    Created(Json<Campaign>),
}

/// Sample values for a campaign's message.
#[derive(Debug, Object)]
struct CampaignSample {
    /// A value for each `{name}` in the contents.
    #[oai(default)]
    variables: BTreeMap<String, String>,
}

pub(super) struct CampaignsApi;

#[OpenApi]
impl CampaignsApi {
    /// Create a campaign
    ///
    /// Creates a draft. Next, upload a contact list, check the dry run and start the campaign. A
    /// misspelt field is rejected; other unknown fields are listed in `warnings`. Requires the
    /// `notices:send` scope.
    #[oai(
        path = "/api/v1/campaigns",
        method = "post",
        operation_id = "createCampaign",
        tag = "Tags::Campaigns"
    )]
    async fn create_campaign(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        /// Makes retries safe. A repeated request with the same key runs once and gets the same
        /// response.
        #[oai(name = "Idempotency-Key")]
        idempotency_key: IdempotencyKey,
        body: SpellChecked<NewCampaign>,
    ) -> Result<IdempotentResponse<CreateResponse>, Problem> {
        let key = request_key(&idempotency_key, "", &body.value)?;
        let document = body.value.to_json().unwrap_or_default();
        let definition = body.value.into_definition()?;
        let created = create::create_campaign(&app, &principal.0, &definition, key).await?;
        let mut warnings = body.warnings;
        warnings.extend(url_warnings::for_document(&app, &document).await);
        warnings.extend(campaign_warning(&app, principal.0.account(), &definition).map(localized));
        Ok(IdempotentResponse::new(created, |view| {
            CreateResponse::Created(Json(Campaign::with_warnings(view, warnings)))
        }))
    }

    /// List campaigns
    ///
    /// Returns a page of the account's campaigns with their counts, newest first. Requires the
    /// `calls:read` scope.
    #[oai(
        path = "/api/v1/campaigns",
        method = "get",
        operation_id = "listCampaigns",
        tag = "Tags::Campaigns"
    )]
    async fn list_campaigns(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// Only runs of this recurring campaign.
        #[oai(name = "runOf")]
        run_of: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<CampaignPage>, Problem> {
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let parent = run_of.0.map(RequestId::new);
        let campaigns = query::list_campaigns(&app, &principal.0, parent.as_ref(), &page).await?;
        Ok(Json(CampaignPage {
            campaigns: campaigns.rows.iter().map(CampaignSummary::from).collect(),
            next_cursor: campaigns.next.map(|cursor| cursor.encode()),
        }))
    }

    /// Get a campaign
    ///
    /// Returns the campaign's progress and definition. You can poll it every second. To list its calls,
    /// use `/api/v1/calls` with `requestId`. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId",
        method = "get",
        operation_id = "getCampaign",
        tag = "Tags::Campaigns"
    )]
    async fn get_campaign(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
    ) -> Result<Json<Campaign>, Problem> {
        let view = query::get_campaign(&app, &principal.0, &RequestId::new(campaign_id.0)).await?;
        Ok(Json(view.into()))
    }

    /// Update a campaign
    ///
    /// Send the complete definition, as returned by `getCampaign`. In a draft or paused campaign you
    /// can change the name, start, end, calling hours, holidays, time zones, retries, caps, caller IDs
    /// and `cdrUrl`. In a draft you can also change the message and its keys, if it can be played for
    /// every row of the list. Other fields cannot change; the error names the field. The new rules apply
    /// to pending numbers only. Requires the `notices:send` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId",
        method = "put",
        operation_id = "changeCampaign",
        tag = "Tags::Campaigns"
    )]
    async fn change_campaign(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
        body: SpellChecked<NewCampaign>,
    ) -> Result<Json<Campaign>, Problem> {
        let document = body.value.to_json().unwrap_or_default();
        let (id, definition) = (RequestId::new(campaign_id.0), body.value.into_definition()?);
        let view = redefine::redefine_campaign(&app, &principal.0, &id, &definition).await?;
        let mut warnings = body.warnings;
        warnings.extend(url_warnings::for_document(&app, &document).await);
        warnings.extend(campaign_warning(&app, principal.0.account(), &definition).map(localized));
        Ok(Json(Campaign::with_warnings(view, warnings)))
    }

    /// Upload a contact list
    ///
    /// Replaces the campaign's contact list. The body is a CSV, text or .xlsx file of at most 16 MiB
    /// with a header row. It needs a `number` column (or `phone`, `mobile`, `号码`, `手机号` and similar)
    /// and a column for each `{name}` in the contents. `userdata` and `area` (an area code) are
    /// optional. Rows that cannot be called are listed in `rejected.csv` with the reason. The campaign
    /// must be a draft, or a paused recurring campaign whose later runs use the new list. Requires the
    /// `notices:send` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/numbers",
        method = "put",
        operation_id = "uploadCampaignNumbers",
        tag = "Tags::Campaigns"
    )]
    async fn upload_campaign_numbers(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
        body: CsvBody,
    ) -> Result<Json<UploadedList>, Problem> {
        store_list(&app, &principal, campaign_id.0, ListMode::Replace, body).await
    }

    /// Add to a contact list
    ///
    /// Appends numbers to the campaign's contact list. The body has the same format as an upload, for
    /// example the corrected rows of `rejected.csv`. A number that is already listed counts as a
    /// duplicate and is unchanged. The campaign must be a draft, or a paused campaign that is not a run
    /// of a recurring one. Requires the `notices:send` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/numbers",
        method = "post",
        operation_id = "addCampaignNumbers",
        tag = "Tags::Campaigns"
    )]
    async fn add_campaign_numbers(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
        body: CsvBody,
    ) -> Result<Json<UploadedList>, Problem> {
        store_list(&app, &principal, campaign_id.0, ListMode::Append, body).await
    }

    /// Preview a contact list
    ///
    /// Parses a file as an upload would, without storing it. Returns its columns, the first rows as
    /// they will be spoken, counts and rejected rows. Requires the `notices:send` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/numbers/preview",
        method = "post",
        operation_id = "previewCampaignNumbers",
        tag = "Tags::Campaigns"
    )]
    async fn preview_campaign_numbers(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
        body: CsvBody,
    ) -> Result<Json<ListPreview>, Problem> {
        let id = RequestId::new(campaign_id.0);
        let (file, _permit) = body.read(&app, principal.0.account()).await?;
        let (preview, stored) = preview::preview_list(&app, &principal.0, &id, file).await?;
        let mut preview = ListPreview::from(preview);
        preview.stored = Some(stored);
        Ok(Json(preview))
    }

    /// Play a campaign's message
    ///
    /// Returns a WAV file of one play of the message, with sample values in place of the contact list's
    /// columns. It is cut off after five minutes. No call is placed. Requires the `notices:send` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/preview.wav",
        method = "post",
        operation_id = "previewCampaignMessage",
        tag = "Tags::Campaigns"
    )]
    async fn preview_campaign_message(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
        body: JsonBody<CampaignSample>,
    ) -> Result<AudioResponse, Problem> {
        let id = RequestId::new(campaign_id.0);
        let wav = preview::preview_message(&app, &principal.0, &id, &body.0.variables).await?;
        Ok(AudioResponse::Wav(Binary(wav)))
    }

    /// List a campaign's numbers
    ///
    /// Returns each number with its outcome or the reason it is waiting, in list order. Requires the
    /// `calls:read` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/numbers",
        method = "get",
        operation_id = "listCampaignNumbers",
        tag = "Tags::Campaigns"
    )]
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter of the query")]
    async fn list_campaign_numbers(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextAfter` of the previous page.
        after: Query<Option<u32>>,
        /// Only rows whose number, user data or stored columns contain this text.
        search: Query<Option<String>>,
        /// Only rows with this state or outcome.
        status: Query<Option<CampaignNumberStatus>>,
        /// Filter by carrier announcement.
        announcement: Query<Option<Announcement>>,
    ) -> Result<Json<CampaignNumberPage>, Problem> {
        let limit = limit.0.unwrap_or(DEFAULT_PAGE_SIZE);
        if !(1..=MAX_PAGE_SIZE).contains(&limit) {
            let expected = format!("expected 1 to {MAX_PAGE_SIZE}");
            return Err(AppError::field(BAD_PARAMETER, "limit", expected).into());
        }
        let id = RequestId::new(campaign_id.0);
        let filter = number_filter(search.0, status.0, announcement.0)?;
        let columns = query::get_campaign(&app, &principal.0, &id).await?.progress.campaign.columns;
        let rows = report::list_numbers(&app, &principal.0, &id, &filter, after.0, limit).await?;
        let is_full = rows.len() == limit as usize;
        Ok(Json(CampaignNumberPage {
            next_after: rows.last().map(|row| row.n).filter(|_| is_full),
            numbers: rows.into_iter().map(|row| CampaignNumber::new(row, &columns)).collect(),
            columns: Some(columns.iter().map(str::to_owned).collect()),
        }))
    }

    /// Download a campaign's numbers
    ///
    /// Returns all numbers as CSV with the columns number, userdata, state, result, rule, calls,
    /// nextAt and announcement. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/numbers.csv",
        method = "get",
        operation_id = "downloadCampaignNumbers",
        tag = "Tags::Campaigns"
    )]
    async fn download_campaign_numbers(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
    ) -> Result<CsvFile, Problem> {
        let id = RequestId::new(campaign_id.0);
        let (app, principal) = (app.clone(), Arc::new(principal.0));
        CsvFile::streamed("numbers.csv", move |after| {
            let (app, principal, id) = (app.clone(), Arc::clone(&principal), id.clone());
            async move { report::export_numbers(&app, &principal, &id, after).await }
        })
        .await
    }

    /// Download rejected rows
    ///
    /// Returns the rejected rows of the last upload as CSV: the original columns, then `rejectedReason`
    /// and `rejectedLine`. You can correct the file and add it to the list; these two columns are
    /// ignored. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/rejected.csv",
        method = "get",
        operation_id = "downloadCampaignRejected",
        tag = "Tags::Campaigns"
    )]
    async fn download_campaign_rejected(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
    ) -> Result<CsvFile, Problem> {
        let id = RequestId::new(campaign_id.0);
        let (app, principal) = (app.clone(), Arc::new(principal.0));
        let lang = request_language();
        CsvFile::streamed("rejected.csv", move |after| {
            let (app, principal, id) = (app.clone(), Arc::clone(&principal), id.clone());
            async move { report::export_rejected(&app, &principal, &id, after, lang).await }
        })
        .await
    }

    /// Dry-run a campaign
    ///
    /// Evaluates every pending number as if the campaign ran now, channels were free and no call
    /// were answered. Shows which numbers would be called now, called later (by hour), skipped by a
    /// campaign rule or rejected by the outbound policy. A recurring campaign is evaluated for its
    /// next run. Nothing is changed. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/plan",
        method = "get",
        operation_id = "planCampaign",
        tag = "Tags::Campaigns"
    )]
    async fn plan_campaign(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
    ) -> Result<Json<CampaignPlan>, Problem> {
        let plan = plan::plan_campaign(&app, &principal.0, &RequestId::new(campaign_id.0)).await?;
        Ok(Json(plan.into()))
    }

    /// Get a campaign report
    ///
    /// Returns the results so far: numbers and calls by outcome, talk time and calls per hour. Requires
    /// the `calls:read` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/report",
        method = "get",
        operation_id = "getCampaignReport",
        tag = "Tags::Campaigns"
    )]
    async fn get_campaign_report(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
    ) -> Result<Json<CampaignReport>, Problem> {
        let report = report::get_report(&app, &principal.0, &RequestId::new(campaign_id.0)).await?;
        Ok(Json(CampaignReport::from(&report)))
    }

    /// Download a campaign report
    ///
    /// Returns hourly and total statistics as CSV with the columns hour, calls, answered, confirmed
    /// and talkSeconds. Hours are in the campaign's time zone. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/report.csv",
        method = "get",
        operation_id = "downloadCampaignReport",
        tag = "Tags::Campaigns"
    )]
    async fn download_campaign_report(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
    ) -> Result<CsvFile, Problem> {
        let report = report::get_report(&app, &principal.0, &RequestId::new(campaign_id.0)).await?;
        let zone = report.progress.campaign.rules.zones.default_zone();
        Ok(CsvFile::from_text("report.csv", &report.to_csv(zone)))
    }

    /// Start a campaign
    ///
    /// Starts dialling according to the campaign's rules. A recurring campaign starts a run at each
    /// scheduled time. Repeating the request has no effect. Requires the `notices:send` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/start",
        method = "post",
        operation_id = "startCampaign",
        tag = "Tags::Campaigns"
    )]
    async fn start_campaign(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
    ) -> Result<Json<Campaign>, Problem> {
        change_state(&app, &principal, campaign_id.0, CampaignAction::Start).await
    }

    /// Pause a campaign
    ///
    /// Stops dialling until the campaign is resumed. Calls in progress continue. Repeating the request
    /// has no effect. Requires the `notices:send` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/pause",
        method = "post",
        operation_id = "pauseCampaign",
        tag = "Tags::Campaigns"
    )]
    async fn pause_campaign(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
    ) -> Result<Json<Campaign>, Problem> {
        change_state(&app, &principal, campaign_id.0, CampaignAction::Pause).await
    }

    /// Resume a campaign
    ///
    /// Continues a paused campaign where it stopped. Repeating the request has no effect. Requires the
    /// `notices:send` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/resume",
        method = "post",
        operation_id = "resumeCampaign",
        tag = "Tags::Campaigns"
    )]
    async fn resume_campaign(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
    ) -> Result<Json<Campaign>, Problem> {
        change_state(&app, &principal, campaign_id.0, CampaignAction::Resume).await
    }

    /// Cancel a campaign
    ///
    /// Stops dialling. Calls in progress continue. Runs of a recurring campaign that have already
    /// started must be cancelled separately. Repeating the request has no effect. Requires the
    /// `notices:send` scope.
    #[oai(
        path = "/api/v1/campaigns/:campaignId/cancel",
        method = "post",
        operation_id = "cancelCampaign",
        tag = "Tags::Campaigns"
    )]
    async fn cancel_campaign(
        &self,
        principal: ScopedPrincipal<SendNotices>,
        app: Data<&App>,
        /// The campaign ID.
        #[oai(name = "campaignId")]
        campaign_id: Path<String>,
    ) -> Result<Json<Campaign>, Problem> {
        change_state(&app, &principal, campaign_id.0, CampaignAction::Cancel).await
    }
}

fn number_filter(
    search: Option<String>,
    status: Option<CampaignNumberStatus>,
    announcement: Option<Announcement>,
) -> Result<NumberFilter, Problem> {
    let search = validate_search_text("search", search)?;
    let status = status.map(CampaignNumberStatus::to_stored);
    Ok(NumberFilter { search, status, announcement: announcement.map(Into::into) })
}

async fn store_list(
    app: &App,
    principal: &ScopedPrincipal<SendNotices>,
    id: String,
    mode: ListMode,
    body: CsvBody,
) -> Result<Json<UploadedList>, Problem> {
    let id = RequestId::new(id);
    let (file, permit) = body.read(app, principal.0.account()).await?;
    let uploaded = upload_list::upload_list(app, &principal.0, &id, mode, file, permit).await?;
    Ok(Json(UploadedList {
        total: uploaded.counts.total,
        added: uploaded.added,
        rejected: uploaded.counts.rejected,
        duplicates: uploaded.counts.duplicates,
        notes: uploaded.notes.into(),
    }))
}

async fn change_state(
    app: &App,
    principal: &ScopedPrincipal<SendNotices>,
    id: String,
    action: CampaignAction,
) -> Result<Json<Campaign>, Problem> {
    Ok(Json(change::change_campaign(app, &principal.0, &RequestId::new(id), action).await?.into()))
}
