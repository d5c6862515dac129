//! Imports a campaign's list from a CSV file, replacing or extending the current list.

use yunling_domain::campaign::{CampaignContents, NumberList};
use yunling_domain::csv::ImportNotes;
use yunling_domain::error_code::{CONFLICT, INTERNAL, QUEUE_FULL};
use yunling_domain::{AccountId, RequestId};
use yunling_store::campaigns::{self, CampaignState, ListCounts, ListMode, NewEntry, cross_tenant};
use yunling_store::{BULK_ROWS, StoreError, WritePriority};

use super::not_found;
use crate::auth::{Granted, SendNotices};
use crate::media::review::ContentGate;
use crate::outbound::batches::submit::BatchPermit;
use crate::requests::list_text::ListFile;
use crate::{App, AppError, background};

/// A node counts as dead once it has not held its node number for this long. This allows for
/// database outages and clock skew.
const DEAD_NODE_AFTER_MS: i64 = 10 * 60 * 1_000;

/// The result of a list import.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ImportedList {
    /// The count of new numbers.
    pub added: u32,
    /// The campaign's counts after the import.
    pub counts: ListCounts,
    pub notes: ImportNotes,
}

/// Parses and stores a list. Rejected rows are stored with their reasons
/// ([`export_rejected`](super::report::export_rejected)). `permit` is held until the list is
/// stored.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign; `CONFLICT` if the campaign cannot take the
/// list ([`campaigns::begin_list`]); `BAD_PARAMETER` for a file that cannot be split into rows;
/// `QUEUE_FULL` if the account has too many numbers.
pub async fn upload_list(
    app: &App,
    principal: &Granted<SendNotices>,
    id: &RequestId,
    mode: ListMode,
    file: ListFile,
    permit: BatchPermit,
) -> Result<ImportedList, AppError> {
    app.ensure_accepting_requests()?;
    let parsed = parse_list(app, principal, id, file).await?;
    check_pending_limit(app, principal.account(), id, mode, parsed.0.entries.len()).await?;
    store_list(app, principal.account(), id, mode, parsed, permit).await
}

/// A list, and the message that it was validated against.
pub(super) type ParsedList = (NumberList, CampaignContents);

pub(super) async fn store_list(
    app: &App,
    account: &AccountId,
    id: &RequestId,
    mode: ListMode,
    parsed: ParsedList,
    permit: BatchPermit,
) -> Result<ImportedList, AppError> {
    // Spawned, so that the import completes even if the client disconnects.
    let (app, account, id) = (app.clone(), account.clone(), id.clone());
    let storing = tokio::spawn(async move {
        let _permit = permit;
        store(&app, &account, &id, mode, parsed).await
    });
    storing.await.unwrap_or_else(|error| {
        tracing::error!(%error, "failed to store a campaign's list");
        Err(AppError::new(INTERNAL))
    })
}

fn saturating_u32(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

/// Parses on a background thread, because 100,000 rows take a while.
pub(super) async fn parse_list(
    app: &App,
    principal: &Granted<SendNotices>,
    id: &RequestId,
    file: ListFile,
) -> Result<ParsedList, AppError> {
    let view = super::query::view(app, principal, id).await?;
    let config = app.config();
    let application = config
        .application(principal.account(), &view.progress.campaign.application)
        .cloned()
        .ok_or_else(|| {
            AppError::new(CONFLICT).with_detail("the campaign's application was deleted")
        })?;
    let limit = usize::try_from(app.settings().calls.batch_max_numbers).unwrap_or(usize::MAX);
    let app = app.clone();
    let reading = background::run(move || {
        let gate = ContentGate::new(&app, &application);
        // Otherwise every row would be rejected for the same reason.
        gate.check_campaign(&view.contents, None)?;
        let number_list = file.number_list(&view.contents, gate, limit)?;
        Ok((number_list, view.contents))
    });
    reading.await.unwrap_or_else(|error| {
        tracing::error!(%error, "failed to read a campaign's list");
        Err(AppError::new(INTERNAL))
    })
}

pub(super) async fn check_pending_limit(
    app: &App,
    account: &AccountId,
    id: &RequestId,
    mode: ListMode,
    total: usize,
) -> Result<(), AppError> {
    let (reader, limit) = (app.store().reader(), app.settings().calls.batch_max_waiting);
    let (_, mut waiting) = campaigns::count_unfinished(reader, account).await?;
    if mode == ListMode::Replace {
        let replaced = campaigns::get(reader, account, id).await?;
        let replaced = replaced.map_or(0, |found| u64::from(found.campaign.total));
        waiting = waiting.saturating_sub(replaced);
    }
    if waiting + total as u64 > u64::from(limit) {
        let detail = format!(
            "the account's campaigns have {waiting} pending numbers and this list adds {total}: the limit is {limit}"
        );
        return Err(AppError::new(QUEUE_FULL).with_detail(detail));
    }
    Ok(())
}

async fn store(
    app: &App,
    account: &AccountId,
    id: &RequestId,
    mode: ListMode,
    (number_list, contents): ParsedList,
) -> Result<ImportedList, AppError> {
    let (tenant, campaign, node) = (account.clone(), id.clone(), app.settings().node.0);
    let opened = app
        .store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let opened = campaigns::begin_list(tx, &tenant, &campaign, mode, node).await?;
                if opened {
                    campaigns::ensure_message(tx, &tenant, &campaign, &contents).await?;
                }
                Ok(opened)
            })
        })
        .await?;
    if !opened {
        return Err(rejection(app, account, id, mode).await?);
    }
    let stored = import(app, account, id, number_list).await;
    if let Err(error) = &stored {
        tracing::warn!(%error, request = %id, "failed to import a campaign's list");
        abort_import(app, account, id).await;
    }
    Ok(stored?)
}

/// Returns the error that explains why the campaign cannot take a list.
async fn rejection(
    app: &App,
    account: &AccountId,
    id: &RequestId,
    mode: ListMode,
) -> Result<AppError, AppError> {
    let found = campaigns::get(app.store().reader(), account, id).await?;
    let Some(campaign) = found.map(|found| found.campaign) else { return Ok(not_found(id)) };
    let accepts_mode = match mode {
        ListMode::Replace => campaign.state == CampaignState::Draft || campaign.cron.is_some(),
        ListMode::Append => true,
    };
    if campaign.parent.is_none() && campaign.state.is_editable() && accepts_mode {
        let detail = "the list is being copied for a run: try again shortly";
        return Ok(AppError::new(CONFLICT).with_detail(detail));
    }
    let state = campaign.state.as_str();
    let detail = match (&campaign.parent, mode) {
        (Some(parent), _) => format!("a run uses the list of its recurring campaign, {parent}"),
        (None, ListMode::Replace) => format!(
            "only a draft or a paused recurring campaign can have its list replaced, and this one is {state}"
        ),
        (None, ListMode::Append) => {
            format!(
                "numbers can be added only to a draft or paused campaign, and this one is {state}"
            )
        }
    };
    Ok(AppError::new(CONFLICT).with_detail(detail))
}

/// Deletes, in chunks, the rows that are not part of the list.
async fn drop_stale_rows(app: &App, id: &RequestId) -> Result<(), StoreError> {
    let max_rows = saturating_u32(BULK_ROWS);
    loop {
        let campaign = id.clone();
        let dropped = app
            .store()
            .writer()
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move { campaigns::drop_entries(tx, &campaign, max_rows).await })
            })
            .await?;
        if dropped == 0 {
            return Ok(());
        }
    }
}

async fn import(
    app: &App,
    account: &AccountId,
    id: &RequestId,
    mut number_list: NumberList,
) -> Result<ImportedList, StoreError> {
    let writer = app.store().writer();
    drop_stale_rows(app, id).await?;
    // Nothing else changes the list while it loads. A replaced list has been deleted by now.
    let listed = campaigns::listed_numbers(app.store().reader(), id).await?;
    let found = campaigns::get(app.store().reader(), account, id).await?;
    number_list.align_to(&found.ok_or(StoreError::NotFound("campaign"))?.campaign.columns);
    let parsed_count = number_list.entries.len();
    number_list.entries.retain(|entry| !listed.contains(&entry.number.stored()));
    let (before, added) = (saturating_u32(listed.len()), saturating_u32(number_list.entries.len()));
    let imported = ImportedList {
        added,
        notes: number_list.notes,
        counts: ListCounts {
            total: before + added,
            rejected: saturating_u32(number_list.rejected.len()),
            duplicates: number_list.duplicates + saturating_u32(parsed_count) - added,
        },
    };
    let entries = number_list.entries.into_iter().zip(before..).map(|(entry, n)| NewEntry {
        n,
        to_number: entry.number.stored(),
        to_as_entered: entry.number.national().to_owned(),
        variables: serde_json::json!(entry.variables),
        userdata: entry.userdata,
        area: entry.area,
        cells: entry.cells,
    });
    let campaign = id.clone();
    writer
        .write_rows(entries.collect(), move |tx, rows: Vec<NewEntry>| {
            let campaign = campaign.clone();
            Box::pin(async move { campaigns::add_entries(tx, &campaign, &rows).await })
        })
        .await
        .map_err(|stopped| stopped.error)?;
    let header = (0, String::new(), number_list.header);
    let rows = number_list.rejected.into_iter().map(|row| (row.line, row.reason, row.row));
    let rejected = std::iter::once(header).chain(rows);
    let campaign = id.clone();
    writer
        .write_rows(rejected.collect(), move |tx, rows: Vec<(u32, String, String)>| {
            let campaign = campaign.clone();
            Box::pin(async move { campaigns::add_rejected(tx, &campaign, &rows).await })
        })
        .await
        .map_err(|stopped| stopped.error)?;
    let (tenant, campaign, columns) = (account.clone(), id.clone(), number_list.stored);
    writer
        .write_with_backpressure(WritePriority::Live, move |tx| {
            Box::pin(async move {
                campaigns::set_columns(tx, &tenant, &campaign, &columns).await?;
                campaigns::complete_list(tx, &tenant, &campaign, imported.counts).await
            })
        })
        .await?;
    Ok(imported)
}

/// Discards a partial import. A list that it was replacing is already gone. If this fails too, the
/// next start does it.
async fn abort_import(app: &App, account: &AccountId, id: &RequestId) {
    let aborted = async {
        drop_stale_rows(app, id).await?;
        let (tenant, campaign) = (account.clone(), id.clone());
        let writer = app.store().writer();
        writer
            .write_with_backpressure(WritePriority::Live, move |tx| {
                Box::pin(async move { campaigns::abort_list(tx, &tenant, &campaign).await })
            })
            .await
    };
    if let Err(error) = aborted.await {
        tracing::warn!(%error, request = %id, "a campaign stays in the loading state until the node restarts");
    }
}

/// Aborts the imports that this node was running when it stopped, and returns their count. Call it
/// at start-up, before accepting lists.
///
/// # Errors
/// The database cannot be read.
pub async fn abort_interrupted_imports(app: &App) -> Result<usize, StoreError> {
    let interrupted =
        cross_tenant::loading_on_node(app.store().reader(), app.settings().node.0).await?;
    for (account, id) in &interrupted {
        abort_import(app, account, id).await;
    }
    Ok(interrupted.len())
}

/// Aborts the imports of dead nodes, whose campaigns would otherwise stay loading. Returns their
/// count.
///
/// # Errors
/// The database cannot be read.
pub async fn abort_orphaned_imports(app: &App) -> Result<usize, StoreError> {
    let before = app.clock().now().plus_ms(-DEAD_NODE_AFTER_MS);
    let interrupted = cross_tenant::loading_on_dead_nodes(app.store().reader(), before).await?;
    for (account, id) in &interrupted {
        tracing::info!(request = %id, "dropped a campaign list that a dead node was importing");
        abort_import(app, account, id).await;
    }
    Ok(interrupted.len())
}
