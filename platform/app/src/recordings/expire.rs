use std::sync::Arc;

use yunling_domain::error_code::{CONFLICT, RECORDING_STORE_UNAVAILABLE};
use yunling_domain::{AccountId, ApplicationId, Micros, RecordingId};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::centre::voicemails;
use yunling_store::conversations::recordings;
use yunling_store::conversations::recordings::{Recording, RecordingLocation, cross_tenant};
use yunling_store::{StoreError, WritePriority};

use crate::ports::ObjectError;
use crate::{App, AppError};

const PAGE_SIZE: u64 = 200;

/// Deletes the expired recording files in this location, and returns their number. The rows stay,
/// marked as deleted.
///
/// Retention is the application's setting, or else the node's. Recordings of a deleted application
/// use the longest retention. None is shorter than the operator's minimum.
/// Files on another node's disk are left to that node.
///
/// # Errors
/// The database cannot be read or written.
pub async fn expire(app: &App, location: RecordingLocation) -> Result<u64, StoreError> {
    let (config, now) = (app.config(), app.clock().now());
    let default_days = app.settings().recordings.keep_days;
    let mut retentions: Vec<(AccountId, ApplicationId, u32)> = Vec::new();
    for account in config.accounts() {
        for application in account.applications.values() {
            let days = application.recording_keep_days.unwrap_or(default_days);
            retentions.push((account.id.clone(), application.id.clone(), days));
        }
    }
    let max_days = retentions.iter().map(|(_, _, days)| *days).max().unwrap_or(0).max(default_days);
    let safeguards = &app.settings().safeguards;
    let cutoff = |days| now.plus_days(-i64::from(safeguards.effective_keep_days(days)));
    let mut deleted = delete_before(app, location, cutoff(max_days), None).await?;
    for (account, application, days) in retentions.iter().filter(|(_, _, days)| *days < max_days) {
        deleted +=
            delete_before(app, location, cutoff(*days), Some((account, application))).await?;
    }
    if location == RecordingLocation::Disk {
        let before = cutoff(max_days);
        app.store()
            .writer()
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(voicemails::cross_tenant::delete_stranded(tx, before))
            })
            .await?;
    }
    Ok(deleted)
}

async fn delete_before(
    app: &App,
    location: RecordingLocation,
    before: Micros,
    owner: Option<(&AccountId, &ApplicationId)>,
) -> Result<u64, StoreError> {
    let (mut deleted, mut last_seen) = (0, None::<(Micros, RecordingId)>);
    loop {
        let after = last_seen.as_ref().map(|(at, id)| (*at, id));
        let reader = app.store().reader();
        let page =
            cross_tenant::created_before(reader, location, owner, before, after, PAGE_SIZE).await?;
        let Some(last) = page.last() else { return Ok(deleted) };
        last_seen = Some((last.initial.created_at, last.initial.id.clone()));
        for recording in &page {
            if remove_file(app, recording).await && record_deletion(app, recording, None).await? {
                deleted += 1;
            }
        }
    }
}

/// Deletes the file, and returns whether it is gone.
async fn remove_file(app: &App, recording: &Recording) -> bool {
    let key = &recording.initial.key;
    let path = app.settings().recordings.folder().join(key);
    let is_local = recording.initial.node == app.settings().node.0.to_string();
    match recording.location {
        RecordingLocation::Disk => match tokio::fs::remove_file(&path).await {
            Ok(()) => true,
            // Already deleted, or on the disk of the node that recorded it.
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => is_local,
            Err(error) => {
                tracing::warn!(path = %path.display(), %error, "failed to delete a recording");
                false
            }
        },
        RecordingLocation::ObjectStore => {
            let Some(objects) = app.object_store().map(Arc::clone) else { return false };
            match objects.delete(key).await {
                Ok(()) | Err(ObjectError::NotFound) => true,
                Err(ObjectError::Unavailable(error)) => {
                    tracing::warn!(key, error, "failed to delete a recording");
                    false
                }
            }
        }
    }
}

async fn record_deletion(
    app: &App,
    recording: &Recording,
    entry: Option<AuditEntry>,
) -> Result<bool, StoreError> {
    let (account, id) = (recording.initial.account.clone(), recording.initial.id.clone());
    let now = app.clock().now();
    app.store()
        .writer()
        .write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move {
                voicemails::delete(tx, &account, &id).await?;
                if let Some(entry) = entry {
                    audit::append(tx, &entry).await?;
                }
                recordings::mark_deleted(tx, &account, &id, now).await
            })
        })
        .await
}

/// Deletes a recording before it expires, but not within the operator's minimum retention period.
pub(crate) async fn delete(
    app: &App,
    recording: &Recording,
    entry: AuditEntry,
) -> Result<(), AppError> {
    if let Some(days) = app.settings().safeguards.min_keep_days
        && app.clock().now() < recording.initial.created_at.plus_days(days.into())
    {
        let detail = format!(
            "the recording cannot be deleted yet: the platform's minimum retention period is {days} days"
        );
        return Err(AppError::new(CONFLICT).with_detail(detail));
    }
    if !remove_file(app, recording).await {
        if recording.location == RecordingLocation::Disk {
            app.forward_to(&recording.initial.node)?;
        }
        return Err(AppError::new(RECORDING_STORE_UNAVAILABLE));
    }
    record_deletion(app, recording, Some(entry)).await?;
    // It may have moved to the object store since it was read.
    let current =
        recordings::get(app.store().reader(), &recording.initial.account, &recording.initial.id)
            .await?;
    if let Some(moved) = current.filter(|current| current.location != recording.location) {
        remove_file(app, &moved).await;
    }
    Ok(())
}
