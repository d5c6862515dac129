//! Lists an account's campaigns.

use yunling_domain::RequestId;
use yunling_store::campaigns::{self, CampaignProgress};
use yunling_store::{Page, PageRequest};

use crate::auth::{Granted, ReadCalls};
use crate::{App, AppError};

/// Returns one page of the account's campaigns, or of the runs of `parent`, newest first.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid cursor.
pub async fn list_campaigns(
    app: &App,
    caller: &Granted<ReadCalls>,
    parent: Option<&RequestId>,
    page: &PageRequest,
) -> Result<Page<CampaignProgress>, AppError> {
    Ok(campaigns::list(app.store().reader(), caller.account(), parent, page).await?)
}
