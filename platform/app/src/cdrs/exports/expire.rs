use super::file;
use crate::ports::ObjectError;
use crate::{App, cdrs};
use std::sync::Arc;
use yunling_domain::{AccountId, Micros};
use yunling_store::exports::{Export, ExportFormat, platform_side};
use yunling_store::{Lane, StoreError};

/// Exports that one turn looks at.
const TURN: u64 = 200;
/// Turns of one go: what is left by then comes with the next.
const TURNS: u32 = 100;
/// So long a row that says what was exported is kept at most, once the file is gone. It has the numbers
/// that were searched for.
const ROW_DAYS: i64 = 90;

/// Deletes the files of exports whose time is over; their rows stay for a while and say so. And what lies
/// in the folder and is of no more use to any node. Gives how many exports.
///
/// # Errors
/// The database cannot be read or written.
pub async fn expire(app: &App) -> Result<u64, StoreError> {
    let node = app.settings().node.0.to_string();
    let now = app.clock().now();
    let mut expired = 0;
    for _ in 0..TURNS {
        let some = expire_some(app, &node, now).await?;
        expired += some;
        // There are no more; or what cannot be deleted now would be found again.
        if some < TURN {
            break;
        }
    }
    tidy(app, now).await?;
    for (account, before) in cdrs::retention::ends(app).await? {
        forget(app, Some(&account), before).await?;
    }
    forget(app, None, now.plus_days(-ROW_DAYS)).await?;
    Ok(expired)
}

async fn expire_some(app: &App, node: &str, now: Micros) -> Result<u64, StoreError> {
    let mut expired = 0;
    for export in platform_side::expired(app.store().reader(), node, now, TURN).await? {
        if remove(app, &export).await {
            let id = export.ordered.id.clone();
            app.store()
                .writer()
                .write_patiently(Lane::Bulk, move |tx| {
                    Box::pin(async move { platform_side::mark_expired(tx, &id).await })
                })
                .await?;
            expired += 1;
        }
    }
    Ok(expired)
}

/// Deletes the rows of what was over before `before`, of one account or of all.
async fn forget(app: &App, account: Option<&AccountId>, before: Micros) -> Result<(), StoreError> {
    loop {
        let account = account.cloned();
        let forgetting = app.store().writer().write_patiently(Lane::Bulk, move |tx| {
            Box::pin(async move { platform_side::purge(tx, account.as_ref(), before, TURN).await })
        });
        if forgetting.await? < TURN {
            return Ok(());
        }
    }
}

/// Whether the file is gone.
async fn remove(app: &App, export: &Export) -> bool {
    if export.ordered.format == ExportFormat::Push {
        return true;
    }
    file::discard(&file::path(app, export)).await;
    let Some(objects) = app.objects().filter(|_| export.node.is_none()).map(Arc::clone) else {
        return true;
    };
    match objects.delete(&file::object_key(export)).await {
        Ok(()) | Err(ObjectError::NotFound) => true,
        Err(ObjectError::Unavailable(error)) => {
            tracing::warn!(export = export.ordered.id, error, "failed to delete an export");
            false
        }
    }
}

/// Another node took an export over, or does not come back, or a crash came between the move and the
/// deletion.
async fn tidy(app: &App, now: Micros) -> Result<(), StoreError> {
    let Ok(mut files) = tokio::fs::read_dir(app.settings().exports.folder()).await else {
        // Nothing was exported here yet.
        return Ok(());
    };
    while let Ok(Some(entry)) = files.next_entry().await {
        let name = entry.file_name();
        let Some(id) = name.to_str().and_then(|name| name.split('.').next()) else { continue };
        // What is not named as one of ours is none of our business.
        if !id.starts_with(yunling_domain::IdKind::Export.prefix()) {
            continue;
        }
        let export = platform_side::get(app.store().reader(), id).await?;
        if export.is_none_or(|export| !file::is_of_use(&export, now)) {
            file::discard(&entry.path()).await;
        }
    }
    Ok(())
}
