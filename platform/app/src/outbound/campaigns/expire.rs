//! Deletes old campaigns under the retention rule for CDRs. The do-not-call list never expires.

use yunling_domain::{AccountId, Micros, RequestId};
use yunling_store::campaigns::cross_tenant::{finished_before, purge, purge_rows};
use yunling_store::{BULK_ROWS, StoreError, WritePriority};

use crate::{App, cdrs};

/// The number of campaigns read at once.
const PAGE_SIZE: u32 = 100;

/// Deletes campaigns that finished more than `cdr_keep_days` ago, once their CDRs are gone, and
/// returns their count. An account without that setting keeps its campaigns until it is deleted.
///
/// # Errors
/// The database cannot be read or written.
pub async fn expire_campaigns(app: &App) -> Result<u64, StoreError> {
    let mut deleted = 0;
    for (account, before) in cdrs::retention::cutoffs(app).await? {
        deleted += expire_account(app, &account, before).await?;
    }
    Ok(deleted)
}

async fn expire_account(app: &App, account: &AccountId, before: Micros) -> Result<u64, StoreError> {
    let (mut deleted, mut after) = (0, None::<RequestId>);
    loop {
        let reader = app.store().reader();
        let expired = finished_before(reader, account, before, after.as_ref(), PAGE_SIZE).await?;
        let Some(last) = expired.last() else { return Ok(deleted) };
        after = Some(last.clone());
        for id in expired {
            deleted += u64::from(purge_campaign(app, account, &id).await?);
        }
    }
}

/// Deletes in bulk chunks, so that no call waits. Returns false if something still refers to the
/// campaign's request.
async fn purge_campaign(
    app: &App,
    account: &AccountId,
    id: &RequestId,
) -> Result<bool, StoreError> {
    let max_rows = u32::try_from(BULK_ROWS).unwrap_or(u32::MAX);
    let writer = app.store().writer();
    loop {
        let (tenant, campaign) = (account.clone(), id.clone());
        let purged = writer
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move { purge_rows(tx, &tenant, &campaign, max_rows).await })
            })
            .await?;
        if purged == 0 {
            break;
        }
    }
    let (tenant, campaign) = (account.clone(), id.clone());
    writer
        .write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move { purge(tx, &tenant, &campaign).await })
        })
        .await
}
