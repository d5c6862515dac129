//! Reads an account's campaigns, with their counts.

use yunling_domain::RequestId;
use yunling_domain::campaign::CampaignContents;
use yunling_domain::error_code::INTERNAL;
use yunling_store::campaigns::{CampaignProgress, CampaignState};
use yunling_store::deliveries::UrlSource;
use yunling_store::{Page, PageRequest, campaigns, requests};

use super::{FINISHED_URL_KEY, not_found};
use crate::auth::{Granted, ReadCalls, ScopeKind};
use crate::{App, AppError, callbacks};

/// A campaign as its tenant sees it.
#[derive(Debug, Clone, PartialEq)]
pub struct CampaignView {
    pub progress: CampaignProgress,
    /// While a list is loading: how many of its numbers are stored.
    pub stored_numbers: Option<u32>,
    /// The message.
    pub contents: CampaignContents,
    /// Echoed in callbacks for rows without their own `userdata`.
    pub userdata: Option<String>,
    /// The campaign's own URL for result callbacks.
    pub cdr_url: Option<String>,
    /// The application's URL, while the campaign has none of its own.
    pub inherited_cdr_url: Option<String>,
    /// The URL of the campaign-finished callback.
    pub finished_url: Option<String>,
}

/// Returns a campaign.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign.
pub async fn get_campaign(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &RequestId,
) -> Result<CampaignView, AppError> {
    view(app, principal, id).await
}

/// [`get_campaign`] for any scope, such as after a change.
pub(super) async fn view<S: ScopeKind>(
    app: &App,
    principal: &Granted<S>,
    id: &RequestId,
) -> Result<CampaignView, AppError> {
    let reader = app.store().reader();
    let progress = campaigns::get(reader, principal.account(), id).await?;
    let request = requests::get(reader, principal.account(), id).await?;
    let (Some(progress), Some(request)) = (progress, request) else { return Err(not_found(id)) };
    let contents = serde_json::from_value(request.accepted.spec).map_err(|error| {
        tracing::error!(%error, request = %id, "invalid stored campaign");
        AppError::new(INTERNAL)
    })?;
    let stored_numbers = if progress.campaign.state == CampaignState::Loading {
        Some(campaigns::count_stored_after(reader, id, progress.campaign.total).await?)
    } else {
        None
    };
    let urls = request.accepted.urls;
    let url = |name: &str| urls.get(name).and_then(|url| url.as_str()).map(str::to_owned);
    let config = app.config();
    let application = config.application(principal.account(), &progress.campaign.application);
    let resolved =
        callbacks::urls::resolve(&urls, UrlSource::Notice, application.map(AsRef::as_ref));
    Ok(CampaignView {
        inherited_cdr_url: resolved.and_then(|(url, source)| source.map(|_| url)),
        progress,
        stored_numbers,
        contents,
        userdata: request.accepted.userdata,
        cdr_url: callbacks::urls::explicit(&urls, UrlSource::Notice),
        finished_url: url(FINISHED_URL_KEY),
    })
}

/// Returns one page of the account's campaigns, or of the runs of `parent`, newest first.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid cursor.
pub async fn list_campaigns(
    app: &App,
    principal: &Granted<ReadCalls>,
    parent: Option<&RequestId>,
    page: &PageRequest,
) -> Result<Page<CampaignProgress>, AppError> {
    Ok(campaigns::list(app.store().reader(), principal.account(), parent, page).await?)
}
