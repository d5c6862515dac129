use std::path::Path;
use std::time::Duration;

use yunling_domain::{Micros, RecordingId};
use yunling_store::centre::voicemails;
use yunling_store::conversations::recordings;
use yunling_store::conversations::recordings::{Recording, RecordingLocation, cross_tenant};
use yunling_store::{StoreError, WritePriority};

use crate::App;
use crate::ports::{ObjectError, ObjectStorage};

const PAGE_SIZE: u64 = 200;

/// This many failures in a row are attributed to the object store, and end the pass.
const MAX_CONSECUTIVE_FAILURES: u32 = 3;

/// Retries for deleting an expired recording. The last delay is about half a minute.
const MAX_DELETE_RETRIES: u32 = 6;
const INITIAL_DELETE_BACKOFF: Duration = Duration::from_secs(1);

/// An upload failed. The recording is still served from disk, and is retried later.
#[derive(Debug, thiserror::Error)]
pub enum RecordingUploadError {
    #[error("object store: {0}")]
    ObjectStore(String),
    /// The file and its day's directory are both missing.
    #[error("the folder {0} does not exist: check that its disk is mounted")]
    NoFolder(String),
    /// The upload could not be stored in the database, so the file is in both places.
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Moves a recording to the object store, if there is one: uploads it, updates its row, then
/// deletes the local file. Safe to repeat. Returns whether this call moved it.
///
/// # Errors
/// [`RecordingUploadError`].
pub async fn upload_recording(
    app: &App,
    recording: &Recording,
) -> Result<bool, RecordingUploadError> {
    let Some(objects) =
        app.object_store().filter(|_| recording.location == RecordingLocation::Disk)
    else {
        return Ok(false);
    };
    let info = &recording.initial;
    let path = app.settings().recordings.folder().join(&info.key);
    let Ok(_permit) = app.recording_context().upload_permits.acquire().await else {
        return Ok(false);
    };
    match objects.put(&info.key, &path, recording.bytes).await {
        Ok(()) => {}
        Err(ObjectError::NotFound) if !path.exists() => {
            handle_missing_file(app, recording, &path).await?;
            return Ok(false);
        }
        Err(error @ ObjectError::NotFound) => {
            return Err(RecordingUploadError::ObjectStore(error.to_string()));
        }
        Err(ObjectError::Unavailable(error)) => {
            return Err(RecordingUploadError::ObjectStore(error));
        }
    }
    let (account, id) = (info.account.clone(), info.id.clone());
    let is_retained = app
        .store()
        .writer()
        .write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move {
                recordings::mark_moved(tx, &account, &id, RecordingLocation::ObjectStore).await
            })
        })
        .await?;
    if !is_retained {
        // The recording expired during the upload, so nothing else would ever delete the object.
        delete_with_retries(objects.as_ref(), &info.key).await?;
    }
    if let Err(error) = tokio::fs::remove_file(&path).await
        && error.kind() != std::io::ErrorKind::NotFound
    {
        tracing::warn!(path = %path.display(), %error, "failed to remove the local copy of an uploaded recording");
    }
    Ok(true)
}

/// Handles a missing file. Either another task has uploaded it, or it was removed, which is logged
/// once and not retried. If its day's directory is missing too, the disk may be unmounted and may
/// return.
async fn handle_missing_file(
    app: &App,
    recording: &Recording,
    path: &Path,
) -> Result<(), RecordingUploadError> {
    if !path.parent().is_some_and(Path::exists) {
        let folder = path.parent().unwrap_or(path).display();
        return Err(RecordingUploadError::NoFolder(folder.to_string()));
    }
    let (account, id) = (recording.initial.account.clone(), recording.initial.id.clone());
    let now = app.clock().now();
    let is_missing = app
        .store()
        .writer()
        .write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move {
                let is_missing = recordings::mark_missing(
                    tx,
                    &account,
                    &id,
                    now,
                    "the recording file was removed",
                )
                .await?;
                if is_missing {
                    voicemails::delete(tx, &account, &id).await?;
                }
                Ok::<_, StoreError>(is_missing)
            })
        })
        .await?;
    if is_missing {
        let recording = &recording.initial.id;
        tracing::warn!(%recording, path = %path.display(), "a recording file was removed before its upload");
        metrics::counter!("yunling_recordings_missing_total").increment(1);
    }
    Ok(())
}

async fn delete_with_retries(
    objects: &dyn ObjectStorage,
    key: &str,
) -> Result<(), RecordingUploadError> {
    let mut tries = 0;
    loop {
        match objects.delete(key).await {
            Ok(()) | Err(ObjectError::NotFound) => return Ok(()),
            Err(ObjectError::Unavailable(error)) if tries == MAX_DELETE_RETRIES => {
                tracing::error!(
                    key,
                    error,
                    "cannot delete an expired recording from the object store: delete it manually"
                );
                return Err(RecordingUploadError::ObjectStore(error));
            }
            Err(ObjectError::Unavailable(_)) => {
                tokio::time::sleep(INITIAL_DELETE_BACKOFF * 2_u32.pow(tries)).await;
                tries += 1;
            }
        }
    }
}

/// Uploads the recordings still on this node's disk, and returns their number.
///
/// # Errors
/// The database cannot be read. Failed uploads are retried on the next call.
pub async fn upload_pending(app: &App) -> Result<u64, StoreError> {
    if app.object_store().is_none() {
        return Ok(0);
    }
    let node = app.settings().node.0.to_string();
    let (mut uploaded, mut consecutive_failures, mut last_seen) =
        (0, 0, None::<(Micros, RecordingId)>);
    let mut without_folder = 0_u64;
    'pages: loop {
        let after = last_seen.as_ref().map(|(at, id)| (*at, id));
        let page = cross_tenant::on_disk(app.store().reader(), &node, after, PAGE_SIZE).await?;
        let Some(last) = page.last() else { break };
        last_seen = Some((last.initial.created_at, last.initial.id.clone()));
        for recording in &page {
            match upload_recording(app, recording).await {
                Ok(is_uploaded) => {
                    uploaded += u64::from(is_uploaded);
                    consecutive_failures = 0;
                }
                // A missing directory is not the object store's fault. These are logged together
                // below.
                Err(RecordingUploadError::NoFolder(_)) => without_folder += 1,
                Err(error) => {
                    report_failure(recording, &error);
                    // An object store failure repeats for the next file; a failure caused by one
                    // file does not.
                    consecutive_failures += 1;
                    if consecutive_failures == MAX_CONSECUTIVE_FAILURES {
                        break 'pages;
                    }
                }
            }
        }
    }
    if without_folder > 0 {
        let folder = app.settings().recordings.folder().display();
        tracing::warn!(recordings = without_folder, %folder, "the folders of recordings awaiting upload are missing: check that their disk is mounted");
        metrics::counter!("yunling_recordings_not_moved_total").increment(without_folder);
    }
    Ok(uploaded)
}

/// Uploads a newly completed recording in the background.
pub(super) fn spawn_upload(app: &App, recording: Recording) {
    if app.object_store().is_none() {
        return;
    }
    let app = app.clone();
    tokio::spawn(async move {
        if let Err(error) = upload_recording(&app, &recording).await {
            report_failure(&recording, &error);
        }
    });
}

fn report_failure(recording: &Recording, error: &RecordingUploadError) {
    tracing::warn!(recording = %recording.initial.id, %error, "postponed a recording's upload");
    metrics::counter!("yunling_recordings_not_moved_total").increment(1);
}
