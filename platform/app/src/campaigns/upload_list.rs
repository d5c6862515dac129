//! Takes a list of a campaign's numbers, a CSV file. It replaces the one before, or adds to it.

use super::not_found;
use crate::auth::{Granted, SendNotices};
use crate::batches::submit::BatchPlace;
use crate::requests::list_text::ListFile;
use crate::{App, AppError, background};
use yunling_domain::campaign::{CampaignContents, Roster, read_roster};
use yunling_domain::error_code::{BAD_PARAMETER, CONFLICT, INTERNAL, QUEUE_FULL};
use yunling_domain::{AccountId, RequestId};
use yunling_store::campaigns::{
    self, CampaignState, ListCounts, ListKind, NewEntry, platform_side,
};
use yunling_store::{BULK_ROWS, Lane, StoreError};

/// A node whose number nobody has held for so long is gone. The database may have been away for a while, and
/// clocks differ.
const GONE_MS: i64 = 10 * 60 * 1_000;

/// What came of a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Taken {
    /// Numbers that are new.
    pub added: u32,
    /// What the campaign has now.
    pub now: ListCounts,
}

/// Reads the list and stores it. What is wrong with a row is kept with it
/// ([`rejected_csv`](super::report::rejected_csv)). `place` is held until the list is stored.
///
/// # Errors
/// `NOT_FOUND`, for another account's too; `CONFLICT` where the campaign does not take it
/// ([`campaigns::open_list`]); `BAD_PARAMETER` for a file that is not even read row by row; `QUEUE_FULL`
/// where the account has too many numbers.
pub async fn run(
    app: &App,
    caller: &Granted<SendNotices>,
    id: &RequestId,
    kind: ListKind,
    file: ListFile,
    place: BatchPlace,
) -> Result<Taken, AppError> {
    app.takes_requests()?;
    let (roster, _) = read(app, caller, id, file).await?;
    room_for(app, caller.account(), id, kind, narrow(roster.entries.len())).await?;
    // Half a list is nothing: it goes on to its end even if nobody waits for the answer any more.
    let (app, account, id) = (app.clone(), caller.account().clone(), id.clone());
    let storing = tokio::spawn(async move {
        let _place = place;
        store(&app, &account, &id, kind, roster).await
    });
    storing.await.unwrap_or_else(|error| {
        tracing::error!(%error, "failed to store a campaign's list");
        Err(AppError::new(INTERNAL))
    })
}

fn narrow(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

/// Apart from the threads that serve calls: a hundred thousand rows take a while.
pub(super) async fn read(
    app: &App,
    caller: &Granted<SendNotices>,
    id: &RequestId,
    file: ListFile,
) -> Result<(Roster, CampaignContents), AppError> {
    let view = super::get::view(app, caller, id).await?;
    let directory = app.directory();
    let application = directory
        .application(caller.account(), &view.progress.campaign.application)
        .cloned()
        .ok_or_else(|| {
            AppError::new(CONFLICT).with_detail("the campaign's application was deleted")
        })?;
    let limit = usize::try_from(app.settings().calls.batch_max_numbers).unwrap_or(usize::MAX);
    let reading = background::run(move || {
        let text = file.text()?;
        let has_media = |name: &str| application.media.contains_key(name);
        let roster = read_roster(&text, &view.contents, has_media, limit)
            .map_err(|error| AppError::field(BAD_PARAMETER, "body", error.to_string()))?;
        Ok((roster, view.contents))
    });
    reading.await.unwrap_or_else(|error| {
        tracing::error!(%error, "failed to read a campaign's list");
        Err(AppError::new(INTERNAL))
    })
}

async fn room_for(
    app: &App,
    account: &AccountId,
    id: &RequestId,
    kind: ListKind,
    total: u32,
) -> Result<(), AppError> {
    let (reader, most) = (app.store().reader(), app.settings().calls.batch_max_waiting);
    let (_, mut waiting) = campaigns::unfinished_of(reader, account).await?;
    if kind == ListKind::Whole {
        let replaced = campaigns::get(reader, account, id).await?;
        let replaced = replaced.map_or(0, |found| u64::from(found.campaign.total));
        waiting = waiting.saturating_sub(replaced);
    }
    if waiting + u64::from(total) > u64::from(most) {
        let detail = format!(
            "the account's campaigns have {waiting} pending numbers and this list adds {total}: the limit is {most}"
        );
        return Err(AppError::new(QUEUE_FULL).with_detail(detail));
    }
    Ok(())
}

async fn store(
    app: &App,
    account: &AccountId,
    id: &RequestId,
    kind: ListKind,
    roster: Roster,
) -> Result<Taken, AppError> {
    let (tenant, campaign, node) = (account.clone(), id.clone(), app.settings().node.0);
    let opened = app
        .store()
        .writer()
        .write(Lane::Live, move |tx| {
            Box::pin(async move { campaigns::open_list(tx, &tenant, &campaign, kind, node).await })
        })
        .await?;
    if !opened {
        return Err(not_taken(app, account, id, kind).await?);
    }
    let stored = take_in(app, account, id, roster).await;
    if let Err(error) = &stored {
        tracing::warn!(%error, request = %id, "failed to import a campaign's list");
        give_up(app, account, id).await;
    }
    Ok(stored?)
}

/// Why a list cannot be taken in.
async fn not_taken(
    app: &App,
    account: &AccountId,
    id: &RequestId,
    kind: ListKind,
) -> Result<AppError, AppError> {
    let found = campaigns::get(app.store().reader(), account, id).await?;
    let Some(campaign) = found.map(|found| found.campaign) else { return Ok(not_found(id)) };
    let takes_it = match kind {
        ListKind::Whole => campaign.state == CampaignState::Draft || campaign.cron.is_some(),
        ListKind::More => true,
    };
    if campaign.parent.is_none() && campaign.state.takes_changes() && takes_it {
        let detail = "the list is being copied for a run: try again shortly";
        return Ok(AppError::new(CONFLICT).with_detail(detail));
    }
    let state = campaign.state.as_str();
    let detail = match (&campaign.parent, kind) {
        (Some(parent), _) => format!("a run uses the list of its recurring campaign, {parent}"),
        (None, ListKind::Whole) => format!(
            "only a draft or a paused recurring campaign can have its list replaced, and this one is {state}"
        ),
        (None, ListKind::More) => {
            format!(
                "numbers can be added only to a draft or paused campaign, and this one is {state}"
            )
        }
    };
    Ok(AppError::new(CONFLICT).with_detail(detail))
}

/// Drops what is not of the list, in turns.
async fn tidy(app: &App, id: &RequestId) -> Result<(), StoreError> {
    let turn = narrow(BULK_ROWS);
    loop {
        let campaign = id.clone();
        let dropped = app
            .store()
            .writer()
            .write_patiently(Lane::Bulk, move |tx| {
                Box::pin(async move { campaigns::drop_entries(tx, &campaign, turn).await })
            })
            .await?;
        if dropped == 0 {
            return Ok(());
        }
    }
}

async fn take_in(
    app: &App,
    account: &AccountId,
    id: &RequestId,
    mut roster: Roster,
) -> Result<Taken, StoreError> {
    let writer = app.store().writer();
    tidy(app, id).await?;
    // Nobody else changes the list while it loads. Of one that is replaced nothing is left.
    let listed = campaigns::listed_numbers(app.store().reader(), id).await?;
    let read = roster.entries.len();
    roster.entries.retain(|entry| !listed.contains(&entry.number.stored()));
    let (before, added) = (narrow(listed.len()), narrow(roster.entries.len()));
    let taken = Taken {
        added,
        now: ListCounts {
            total: before + added,
            rejected: narrow(roster.rejected.len()),
            duplicates: roster.duplicates + narrow(read) - added,
        },
    };
    let entries = roster.entries.into_iter().zip(before..).map(|(entry, n)| NewEntry {
        n,
        to_number: entry.number.stored(),
        to_shown: entry.number.national().to_owned(),
        variables: serde_json::json!(entry.variables),
        userdata: entry.userdata,
        area: entry.area,
    });
    let campaign = id.clone();
    writer
        .write_rows(entries.collect(), move |tx, rows: Vec<NewEntry>| {
            let campaign = campaign.clone();
            Box::pin(async move { campaigns::add_entries(tx, &campaign, &rows).await })
        })
        .await
        .map_err(|stopped| stopped.error)?;
    let head = (0, String::new(), roster.head);
    let rows = roster.rejected.into_iter().map(|row| (row.line, row.reason, row.row));
    let rejected = std::iter::once(head).chain(rows);
    let campaign = id.clone();
    writer
        .write_rows(rejected.collect(), move |tx, rows: Vec<(u32, String, String)>| {
            let campaign = campaign.clone();
            Box::pin(async move { campaigns::add_rejected(tx, &campaign, &rows).await })
        })
        .await
        .map_err(|stopped| stopped.error)?;
    let (tenant, campaign) = (account.clone(), id.clone());
    writer
        .write_patiently(Lane::Live, move |tx| {
            Box::pin(async move { campaigns::list_done(tx, &tenant, &campaign, taken.now).await })
        })
        .await?;
    Ok(taken)
}

/// Drops the half of a list; one that it was to replace is gone already. Where that fails too, the next
/// start does it.
async fn give_up(app: &App, account: &AccountId, id: &RequestId) {
    let given_up = async {
        tidy(app, id).await?;
        let (tenant, campaign) = (account.clone(), id.clone());
        let writer = app.store().writer();
        writer
            .write_patiently(Lane::Live, move |tx| {
                Box::pin(async move { campaigns::list_failed(tx, &tenant, &campaign).await })
            })
            .await
    };
    if let Err(error) = given_up.await {
        tracing::warn!(%error, request = %id, "a campaign stays in the loading state until the node restarts");
    }
}

/// Gives up the lists that this node was taking in when it ended. To be called at the start, before
/// anything is taken in. Gives how many.
///
/// # Errors
/// The database cannot be read.
pub async fn reset_unfinished_lists(app: &App) -> Result<usize, StoreError> {
    let left = platform_side::lists_of(app.store().reader(), app.settings().node.0).await?;
    for (account, id) in &left {
        give_up(app, account, id).await;
    }
    Ok(left.len())
}

/// The same of nodes that are gone: such a campaign would load for ever. Gives how many.
///
/// # Errors
/// The database cannot be read.
pub async fn reset_lost_lists(app: &App) -> Result<usize, StoreError> {
    let before = app.clock().now().plus_ms(-GONE_MS);
    let left = platform_side::lists_of_gone(app.store().reader(), before).await?;
    for (account, id) in &left {
        tracing::info!(request = %id, "dropped a campaign list that a dead node was importing");
        give_up(app, account, id).await;
    }
    Ok(left.len())
}
