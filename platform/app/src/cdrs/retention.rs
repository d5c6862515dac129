//! Deletes expired call records, with their conversations' event logs, callbacks and requests.
//! Recordings have their own retention.

use yunling_domain::{AccountId, Micros};
use yunling_store::accounts::credentials::cross_tenant::deleted_accounts;
use yunling_store::cdrs::cross_tenant;
use yunling_store::centre::retention;
use yunling_store::{Cursor, StoreError, WritePriority};

use crate::App;
use crate::compliance::caller_lists;

/// With their event logs, callbacks and requests, this is about 500 rows.
const CALLS_PER_WRITE: u64 = 100;

/// Deletes records older than each account's `cdr_keep_days`, and returns the number of calls. An
/// account without that setting keeps its records until it is deleted.
///
/// # Errors
/// The database cannot be read or written.
pub async fn expire(app: &App) -> Result<u64, StoreError> {
    let mut deleted = 0;
    for (account, before) in cutoffs(app).await? {
        deleted += expire_account(app, &account, before).await?;
    }
    let before = app.clock().now().plus_days(-i64::from(app.settings().recordings.keep_days));
    caller_lists::purge(app, deleted_accounts(app.store().reader(), before).await?).await?;
    Ok(deleted)
}

/// Returns each account whose records expire, with the time before which they have expired. A
/// deleted account's records are retained for the node's default recording retention after its
/// deletion: the operator may have to account for them, or may have deleted it by mistake. No
/// period is shorter than the operator's minimum.
///
/// # Errors
/// The database cannot be read.
pub(crate) async fn cutoffs(app: &App) -> Result<Vec<(AccountId, Micros)>, StoreError> {
    let (config, now) = (app.config(), app.clock().now());
    let safeguards = &app.settings().safeguards;
    let before = |days| now.plus_days(-i64::from(safeguards.effective_keep_days(days)));
    let configured =
        config.accounts().filter_map(|account| Some((&account.id, account.cdr_keep_days?)));
    let mut cutoffs: Vec<_> =
        configured.map(|(account, days)| (account.clone(), before(days))).collect();
    let default_cutoff = before(app.settings().recordings.keep_days);
    let deleted_ids = deleted_accounts(app.store().reader(), default_cutoff).await?;
    cutoffs.extend(deleted_ids.into_iter().map(|account| (account, default_cutoff)));
    Ok(cutoffs)
}

/// Deletes in bulk chunks, so that no call waits.
async fn expire_account(app: &App, account: &AccountId, before: Micros) -> Result<u64, StoreError> {
    let (mut deleted, mut after) = (0, None::<Cursor>);
    loop {
        let reader = app.store().reader();
        let expired =
            cross_tenant::started_before(reader, account, before, after.as_ref(), CALLS_PER_WRITE)
                .await?;
        let Some(last) = expired.last() else { break };
        after = Some(last.cursor.clone());
        let (account, expired) = (account.clone(), expired);
        deleted += app
            .store()
            .writer()
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move { cross_tenant::purge(tx, &account, &expired).await })
            })
            .await?;
    }
    // Runs last, so that few rows are left to scan.
    purge_callbacks(app, account, before).await?;
    purge_centre(app, account, before).await?;
    Ok(deleted)
}

/// Deletes leftover callbacks: re-pushes, which hold copies of records but belong to no
/// conversation, and those that were still pending when their conversation was deleted.
async fn purge_callbacks(app: &App, account: &AccountId, before: Micros) -> Result<(), StoreError> {
    let max_rows = u32::try_from(yunling_store::BULK_ROWS).unwrap_or(u32::MAX);
    loop {
        let tenant = account.clone();
        let purging =
            app.store().writer().write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move {
                    cross_tenant::purge_callbacks(tx, &tenant, before, max_rows).await
                })
            });
        if purging.await? < u64::from(max_rows) {
            return Ok(());
        }
    }
}

async fn purge_centre(app: &App, account: &AccountId, before: Micros) -> Result<(), StoreError> {
    let max_rows = u32::try_from(yunling_store::BULK_ROWS).unwrap_or(u32::MAX);
    loop {
        let tenant = account.clone();
        let purging =
            app.store().writer().write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move { retention::purge(tx, &tenant, before, max_rows).await })
            });
        if purging.await? < u64::from(max_rows) {
            return Ok(());
        }
    }
}
