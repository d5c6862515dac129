//! Resumes the batches and campaigns that the platform has paused, once the cause is gone.

use std::collections::BTreeSet;

use yunling_domain::AccountId;
use yunling_domain::error_code::CONTENT_NOT_APPROVED;
use yunling_store::StoreError;

use crate::requests::control::PlatformPause;
use crate::{App, billing};

/// Returns the accounts for which [`sweep`] has work.
pub(super) async fn accounts_due(
    app: &App,
    pauses: Vec<PlatformPause>,
) -> Result<BTreeSet<AccountId>, StoreError> {
    Ok(outdated(app, pauses).await?.into_iter().map(|(pause, _)| pause.account).collect())
}

/// Ends the pauses that have no cause any more, and updates the others' reasons.
pub(super) async fn sweep(app: &App, pauses: Vec<PlatformPause>) -> Result<(), StoreError> {
    for (pause, reason) in outdated(app, pauses).await? {
        pause.replace_reason(app, reason).await?;
    }
    Ok(())
}

/// Returns the pauses whose reason no longer holds, each with the reason that now does.
async fn outdated(
    app: &App,
    pauses: Vec<PlatformPause>,
) -> Result<Vec<(PlatformPause, Option<&'static str>)>, StoreError> {
    let config = app.config();
    let (review_ended, others): (Vec<_>, Vec<_>) = pauses.into_iter().partition(|pause| {
        pause.reason == CONTENT_NOT_APPROVED.name
            && config.account(&pause.account).is_some_and(|account| !account.content_review)
    });
    let mut outdated = billing::pause::outdated(app, others).await?;
    outdated.extend(review_ended.into_iter().map(|pause| (pause, None)));
    Ok(outdated)
}
