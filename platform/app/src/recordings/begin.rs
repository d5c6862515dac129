use std::path::{Path, PathBuf};
use std::time::Duration;

use tokio::sync::oneshot;
use yunling_domain::{AccountId, ApplicationId, ConversationId, IdKind, Micros, RecordingId};
use yunling_store::centre::voicemails::{self, VoicemailOrigin};
use yunling_store::conversations::recordings;
use yunling_store::conversations::recordings::NewRecording;
use yunling_store::{StoreError, Urgency, WritePriority};

use super::background::retry;
use crate::App;

const MIB: u64 = 1024 * 1024;
/// How long a recording waits for its row before it starts without one.
const REGISTRATION_TIMEOUT: Duration = Duration::from_secs(2);

/// A new recording and the file to write it to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecordingTarget {
    pub recording: RecordingId,
    /// The file's path. Its directory exists.
    pub file: PathBuf,
}

/// The reason that a recording could not start: a problem with the node's disk or the database.
#[derive(Debug, thiserror::Error)]
pub enum BeginRecordingError {
    /// The disk is nearly full, and the remaining space is reserved for the database.
    #[error(
        "{free_mib} MiB are free in {folder}, and recordings.min_free_mib is {min_free_mib}: free up disk space",
        folder = .folder.display()
    )]
    DiskFull { folder: PathBuf, free_mib: u64, min_free_mib: u64 },
    /// The directory cannot be created or inspected.
    #[error("the folder {folder} cannot be used: {error}", folder = .folder.display())]
    Folder { folder: PathBuf, error: std::io::Error },
    /// The recording's row could not be stored.
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Stores a new recording and creates the directory for its file. Call it before sending the engine
/// the command to record. On a busy node or during a database outage, the row is stored later.
///
/// # Errors
/// [`BeginRecordingError`]: the call continues unrecorded.
pub async fn begin(
    app: &App,
    account: &AccountId,
    application: &ApplicationId,
    conversation: &ConversationId,
    voicemail: Option<VoicemailOrigin>,
) -> Result<RecordingTarget, BeginRecordingError> {
    let now = app.clock().now();
    let recording = RecordingId::new(app.ids().generate(IdKind::Recording));
    let zone = app.config().account(account).map_or(app.settings().zone.0, |config| config.zone);
    let node = app.settings().node.0.to_string();
    let key = storage_key(&node, &recording, now, zone);
    let file = app.settings().recordings.folder().join(&key);
    let (context, urgency) = (app.recording_context(), app.live_event_logs().write_urgency());
    let folder = file.parent().unwrap_or(&file);
    if urgency == Urgency::Now || !context.is_folder_checked(folder, now) {
        prepare_folder(app, &file).await?;
        context.mark_folder_checked(folder, now);
    }
    let new = NewRecording {
        id: recording.clone(),
        account: account.clone(),
        application: application.clone(),
        conversation: conversation.clone(),
        node,
        key,
        created_at: now,
    };
    let known_row = voicemail.is_none().then(|| new.clone());
    let (task_app, (sender, stored)) = (app.clone(), oneshot::channel());
    context.registrations.spawn(recording.clone(), async move {
        let result = retry(|| register(&task_app, urgency, new.clone(), voicemail.clone())).await;
        if let Err(Err(error)) = sender.send(result) {
            tracing::error!(key = new.key, %error, "failed to register a recording's file");
        }
    });
    // Waiting for a tick would cut off the first words.
    if urgency == Urgency::Now
        && app.store().writer().is_available()
        && let Ok(Ok(result)) = tokio::time::timeout(REGISTRATION_TIMEOUT, stored).await
    {
        result?;
    }
    context.mark_started(&recording, known_row);
    Ok(RecordingTarget { recording, file })
}

async fn register(
    app: &App,
    urgency: Urgency,
    new: NewRecording,
    voicemail: Option<VoicemailOrigin>,
) -> Result<(), StoreError> {
    let stored = app.store().writer().write_with_urgency(WritePriority::Live, urgency, move |tx| {
        Box::pin(async move {
            if let Some(voicemail) = voicemail {
                voicemails::insert(tx, &new.account, &new.id, voicemail, new.created_at).await?;
            }
            recordings::insert(tx, &new).await
        })
    });
    match stored.await {
        // An earlier try was committed, but its response was lost.
        Err(StoreError::Conflict(_)) => Ok(()),
        result => result,
    }
}

/// Creates a file's directory, and checks the free space there.
pub(super) async fn prepare_folder(app: &App, file: &Path) -> Result<(), BeginRecordingError> {
    let settings = &app.settings().recordings;
    let (folder, min_free_mib) = (settings.folder().to_owned(), u64::from(settings.min_free_mib));
    let day_dir = file.parent().unwrap_or(&folder).to_owned();
    let prepared =
        tokio::task::spawn_blocking(move || prepare_dir(&folder, &day_dir, min_free_mib)).await;
    prepared.map_err(|error| BeginRecordingError::Folder {
        folder: settings.folder().to_owned(),
        error: std::io::Error::other(error),
    })?
}

/// Removes a recording whose conversation ended before the engine started it.
///
/// # Errors
/// The write failed.
pub async fn discard(app: &App, account: &AccountId, id: &RecordingId) -> Result<(), StoreError> {
    app.recording_context().mark_ended(id);
    app.recording_context().registrations.wait(id).await;
    let (account, id) = (account.clone(), id.clone());
    let discarded = app.store().writer().write_with_backpressure(WritePriority::Live, move |tx| {
        Box::pin(async move {
            voicemails::delete(tx, &account, &id).await?;
            recordings::discard(tx, &account, &id).await
        })
    });
    discarded.await
}

/// `{node}/{day}/{RE…}_D_2_{stamp}.wav`, as in the API specification's sample: two channels, one
/// per side.
fn storage_key(node: &str, recording: &RecordingId, at: Micros, zone: chrono_tz::Tz) -> String {
    let stamp = at.compact_timestamp(zone);
    format!("{node}/{}/{recording}_D_2_{stamp}.wav", &stamp[..8])
}

fn prepare_dir(
    folder: &Path,
    day_dir: &Path,
    min_free_mib: u64,
) -> Result<(), BeginRecordingError> {
    let unusable = |error| BeginRecordingError::Folder { folder: day_dir.to_owned(), error };
    std::fs::create_dir_all(day_dir).map_err(unusable)?;
    let disk = rustix::fs::statvfs(day_dir).map_err(|error| unusable(error.into()))?;
    let free_mib = disk.f_bavail.saturating_mul(disk.f_frsize) / MIB;
    if free_mib < min_free_mib {
        let folder = folder.to_owned();
        return Err(BeginRecordingError::DiskFull { folder, free_mib, min_free_mib });
    }
    Ok(())
}
