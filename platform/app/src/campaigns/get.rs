//! One campaign of an account, with its counts.

use super::{FINISHED_URL, not_found};
use crate::auth::{Granted, ReadCalls, ScopeKind};
use crate::callbacks;
use crate::{App, AppError};
use yunling_domain::RequestId;
use yunling_domain::campaign::CampaignContents;
use yunling_domain::error_code::INTERNAL;
use yunling_store::campaigns::{self, CampaignState, Progress};
use yunling_store::deliveries::UrlSource;
use yunling_store::requests;

/// A campaign as its tenant sees it.
#[derive(Debug, Clone, PartialEq)]
pub struct CampaignView {
    /// The campaign and its counts.
    pub progress: Progress,
    /// While a list is loading: how many of its numbers are stored.
    pub stored_numbers: Option<u32>,
    /// What it says.
    pub contents: CampaignContents,
    /// What callbacks echo where a row has nothing of its own.
    pub userdata: Option<String>,
    /// The campaign's own URL for result callbacks.
    pub cdr_url: Option<String>,
    /// The application's URL, while the campaign has none of its own.
    pub inherited_cdr_url: Option<String>,
    /// Where it is told that the campaign is over.
    pub finished_url: Option<String>,
}

/// The campaign with this identifier.
///
/// # Errors
/// `NOT_FOUND`, for another account's too.
pub async fn run(
    app: &App,
    caller: &Granted<ReadCalls>,
    id: &RequestId,
) -> Result<CampaignView, AppError> {
    view(app, caller, id).await
}

/// The same for whoever has just changed it.
pub(super) async fn view<S: ScopeKind>(
    app: &App,
    caller: &Granted<S>,
    id: &RequestId,
) -> Result<CampaignView, AppError> {
    let reader = app.store().reader();
    let progress = campaigns::get(reader, caller.account(), id).await?;
    let request = requests::get(reader, caller.account(), id).await?;
    let (Some(progress), Some(request)) = (progress, request) else { return Err(not_found(id)) };
    let contents = serde_json::from_value(request.accepted.spec).map_err(|error| {
        tracing::error!(%error, request = %id, "invalid stored campaign");
        AppError::new(INTERNAL)
    })?;
    let stored_numbers = if progress.campaign.state == CampaignState::Loading {
        Some(campaigns::stored_after(reader, id, progress.campaign.total).await?)
    } else {
        None
    };
    let urls = request.accepted.urls;
    let url = |name: &str| urls.get(name).and_then(|url| url.as_str()).map(str::to_owned);
    let directory = app.directory();
    let application = directory.application(caller.account(), &progress.campaign.application);
    let resolved =
        callbacks::urls::resolve(&urls, UrlSource::Notice, application.map(AsRef::as_ref));
    Ok(CampaignView {
        inherited_cdr_url: resolved.and_then(|(url, source)| source.map(|_| url)),
        progress,
        stored_numbers,
        contents,
        userdata: request.accepted.userdata,
        cdr_url: callbacks::urls::explicit(&urls, UrlSource::Notice),
        finished_url: url(FINISHED_URL),
    })
}
