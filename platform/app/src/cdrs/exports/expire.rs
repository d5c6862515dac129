use std::sync::Arc;

use yunling_domain::{AccountId, Micros};
use yunling_store::cdrs::exports::{Export, ExportFormat, cross_tenant};
use yunling_store::{StoreError, WritePriority};

use super::file;
use crate::ports::ObjectError;
use crate::{App, cdrs};

/// Exports per query or write.
const CHUNK_SIZE: u64 = 200;
/// Limit on one run. The next run handles the rest.
const MAX_CHUNKS: u32 = 100;
/// The longest that an export's row is retained once its file is gone. The row holds the numbers
/// that were searched for.
const ROW_RETENTION_DAYS: i64 = 90;

/// Deletes the files of expired exports, and any files in the folder that no node needs. The rows
/// stay for a while, marked as expired. Returns the number of exports.
///
/// # Errors
/// The database cannot be read or written.
pub async fn expire(app: &App) -> Result<u64, StoreError> {
    let node = app.settings().node.0.to_string();
    let now = app.clock().now();
    let mut expired = 0;
    for _ in 0..MAX_CHUNKS {
        let count = expire_chunk(app, &node, now).await?;
        expired += count;
        // Either none are left, or the next query would only find those that cannot be deleted now.
        if count < CHUNK_SIZE {
            break;
        }
    }
    remove_orphaned_files(app, now).await?;
    for (account, before) in cdrs::retention::cutoffs(app).await? {
        purge_rows(app, Some(&account), before).await?;
    }
    purge_rows(app, None, now.plus_days(-ROW_RETENTION_DAYS)).await?;
    Ok(expired)
}

async fn expire_chunk(app: &App, node: &str, now: Micros) -> Result<u64, StoreError> {
    let mut expired = 0;
    for export in cross_tenant::expired(app.store().reader(), node, now, CHUNK_SIZE).await? {
        if remove_file(app, &export).await {
            let id = export.request.id.clone();
            app.store()
                .writer()
                .write_with_backpressure(WritePriority::Bulk, move |tx| {
                    Box::pin(async move { cross_tenant::mark_expired(tx, &id).await })
                })
                .await?;
            expired += 1;
        }
    }
    Ok(expired)
}

/// Deletes the rows of exports that ended before `before`, for one account or all.
async fn purge_rows(
    app: &App,
    account: Option<&AccountId>,
    before: Micros,
) -> Result<(), StoreError> {
    loop {
        let account = account.cloned();
        let purging =
            app.store().writer().write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move {
                    cross_tenant::purge(tx, account.as_ref(), before, CHUNK_SIZE).await
                })
            });
        if purging.await? < CHUNK_SIZE {
            return Ok(());
        }
    }
}

/// Deletes an export's file. Returns whether it is gone.
async fn remove_file(app: &App, export: &Export) -> bool {
    if export.request.format == ExportFormat::Push {
        return true;
    }
    file::discard(&file::path(app, export)).await;
    let Some(objects) = app.object_store().filter(|_| export.node.is_none()).map(Arc::clone) else {
        return true;
    };
    match objects.delete(&file::object_key(export)).await {
        Ok(()) | Err(ObjectError::NotFound) => true,
        Err(ObjectError::Unavailable(error)) => {
            tracing::warn!(export = export.request.id, error, "failed to delete an export");
            false
        }
    }
}

/// Deletes files left behind by a takeover, a dead node, or a crash between upload and deletion.
async fn remove_orphaned_files(app: &App, now: Micros) -> Result<(), StoreError> {
    let Ok(mut files) = tokio::fs::read_dir(app.settings().exports.folder()).await else {
        // Nothing has been exported on this node yet.
        return Ok(());
    };
    while let Ok(Some(entry)) = files.next_entry().await {
        let name = entry.file_name();
        let Some(id) = name.to_str().and_then(|name| name.split('.').next()) else { continue };
        // Ignores files that are not named after an export.
        if !id.starts_with(yunling_domain::IdKind::Export.prefix()) {
            continue;
        }
        let export = cross_tenant::get(app.store().reader(), id).await?;
        if export.is_none_or(|export| !file::is_needed(&export, now)) {
            file::discard(&entry.path()).await;
        }
    }
    Ok(())
}
