//! Deletes call records whose time is over, with everything else that tells of their conversations:
//! stories, callbacks, requests. Recordings have a time of their own.

use crate::App;
use yunling_domain::{AccountId, Micros};
use yunling_store::cdrs::platform_side;
use yunling_store::centre::retention;
use yunling_store::credentials::platform_side::deleted_accounts;
use yunling_store::{Cursor, Lane, StoreError};

/// Calls of one turn: with their stories, callbacks and requests some 500 rows.
const TURN: u64 = 100;

/// Deletes what is older than each account's `cdr_keep_days`; an account that says nothing keeps its
/// records, until it is deleted. Gives how many calls.
///
/// # Errors
/// The database cannot be read or written.
pub async fn expire(app: &App) -> Result<u64, StoreError> {
    let mut deleted = 0;
    for (account, before) in ends(app).await? {
        deleted += of_account(app, &account, before).await?;
    }
    Ok(deleted)
}

/// The accounts whose records have an end, each with the instant before which it has come. Those of a
/// deleted account are kept for as long after that as the node usually keeps recordings: nobody can ask for
/// them any more, but the operator may have to give account of them, or have deleted it by mistake.
///
/// # Errors
/// The database cannot be read.
pub(crate) async fn ends(app: &App) -> Result<Vec<(AccountId, Micros)>, StoreError> {
    let (directory, now) = (app.directory(), app.clock().now());
    let before = |days: u32| now.plus_days(-i64::from(days));
    let said =
        directory.accounts().filter_map(|account| Some((&account.id, account.cdr_keep_days?)));
    let mut ends: Vec<_> = said.map(|(account, days)| (account.clone(), before(days))).collect();
    let usual = before(app.settings().recordings.keep_days);
    let deleted = deleted_accounts(app.store().reader(), usual).await?;
    ends.extend(deleted.into_iter().map(|account| (account, usual)));
    Ok(ends)
}

/// In bulk turns, so that no call waits for it.
async fn of_account(app: &App, account: &AccountId, before: Micros) -> Result<u64, StoreError> {
    let (mut deleted, mut after) = (0, None::<Cursor>);
    loop {
        let reader = app.store().reader();
        let old =
            platform_side::begun_before(reader, account, before, after.as_ref(), TURN).await?;
        let Some(last) = old.last() else { break };
        after = Some(last.place.clone());
        let (account, old) = (account.clone(), old);
        deleted += app
            .store()
            .writer()
            .write_patiently(Lane::Bulk, move |tx| {
                Box::pin(async move { platform_side::purge(tx, &account, &old).await })
            })
            .await?;
    }
    // Behind the others, so that there are few left to look at.
    drop_callbacks(app, account, before).await?;
    purge_centre(app, account, before).await?;
    Ok(deleted)
}

/// What was pushed again has copies of records, and belongs to none of their conversations; and what was
/// still to be delivered when its conversation was deleted has been by now, or was given up.
async fn drop_callbacks(app: &App, account: &AccountId, before: Micros) -> Result<(), StoreError> {
    let turn = u32::try_from(yunling_store::BULK_ROWS).unwrap_or(u32::MAX);
    loop {
        let tenant = account.clone();
        let dropping = app.store().writer().write_patiently(Lane::Bulk, move |tx| {
            Box::pin(async move { platform_side::purge_callbacks(tx, &tenant, before, turn).await })
        });
        if dropping.await? < u64::from(turn) {
            return Ok(());
        }
    }
}

async fn purge_centre(app: &App, account: &AccountId, before: Micros) -> Result<(), StoreError> {
    let turn = u32::try_from(yunling_store::BULK_ROWS).unwrap_or(u32::MAX);
    loop {
        let tenant = account.clone();
        let purging = app.store().writer().write_patiently(Lane::Bulk, move |tx| {
            Box::pin(async move { retention::purge(tx, &tenant, before, turn).await })
        });
        if purging.await? < u64::from(turn) {
            return Ok(());
        }
    }
}
