//! Puts the audio from before a rescue at the start of the recording that continues it.

use std::io;
use std::path::Path;
use std::time::Duration;

use yunling_domain::{AccountId, Micros, RecordingId};
use yunling_store::centre::voicemails;
use yunling_store::conversations::recordings::{self, Recording, RecordingState};
use yunling_store::{StoreError, WritePriority};

use super::background::retry;
use super::files::{self, Source};
use super::publish::RecordingOutcome;
use super::{begin, open, takeover};
use crate::App;

/// After this, the recording is published without the earlier parts.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Prepends the interrupted parts that this node can read to a rescued conversation's finished
/// file, and returns the outcome to publish. After any failure, the file is unchanged. The parts
/// stay, because their links have been sent.
pub async fn join_interrupted(
    app: &App,
    account: &AccountId,
    id: &RecordingId,
    outcome: RecordingOutcome,
) -> RecordingOutcome {
    if outcome.bytes == 0 {
        return outcome;
    }
    match Box::pin(join(app, account, id)).await {
        Ok(Some(bytes)) => {
            RecordingOutcome { bytes, duration_ms: files::duration_ms(bytes), ..outcome }
        }
        Ok(None) => outcome,
        Err(error) => {
            tracing::warn!(recording = %id, %error, "failed to join the parts of a recording");
            outcome
        }
    }
}

/// Returns the file's new size, or `None` if there is nothing to join.
async fn join(app: &App, account: &AccountId, id: &RecordingId) -> io::Result<Option<u64>> {
    app.recording_context().registrations.wait(id).await;
    let found = retry(|| find_parts(app, account, id)).await.map_err(io::Error::other)?;
    let Some((recording, parts)) = found else { return Ok(None) };
    let path = app.settings().recordings.folder().join(&recording.initial.key);
    let installed = async {
        let copied = tokio::time::timeout(TIMEOUT, write_copy(app, &parts, &path)).await??;
        if copied.is_some() {
            files::install_copy(&path).await?;
        }
        io::Result::Ok(copied)
    };
    let installed = installed.await;
    files::settle_copy(&path).await;
    let Some((bytes, started_at)) = installed? else { return Ok(None) };
    // Just before its first part, so that the whole recording is the one that is played first.
    if let Err(error) = retry(|| set_start(app, account, id, Micros(started_at.0 - 1))).await {
        tracing::warn!(recording = %id, %error, "failed to store the start of a joined recording");
    }
    Ok(Some(bytes))
}

/// Returns the recording and the parts that it continues, newest first. A voicemail is never
/// joined, because the caller starts the message again.
async fn find_parts(
    app: &App,
    account: &AccountId,
    id: &RecordingId,
) -> Result<Option<(Recording, Vec<Recording>)>, StoreError> {
    let reader = app.store().reader();
    let Some(recording) = recordings::get(reader, account, id).await? else { return Ok(None) };
    // In any other state, another node has taken it over.
    if recording.state != RecordingState::Writing
        || voicemails::get(reader, account, id).await?.is_some()
    {
        return Ok(None);
    }
    let conversation = &recording.initial.conversation;
    takeover::wait(app, conversation).await;
    let all =
        recordings::for_conversations(reader, account, std::slice::from_ref(conversation)).await?;
    // A recording that ended normally already has the parts from before it.
    let complete = all.iter().filter(|other| !other.is_interrupted());
    let complete_until = complete.filter_map(|other| other.ready_at).max();
    let mut parts = Vec::new();
    for part in all.into_iter().rev() {
        if part.is_interrupted()
            && part.ready_at > complete_until
            && voicemails::get(reader, account, &part.initial.id).await?.is_none()
        {
            parts.push(part);
        }
    }
    Ok(Some((recording, parts)))
}

/// Writes the joined copy of `path`, and returns its size and the time of its first part.
async fn write_copy(
    app: &App,
    parts: &[Recording],
    path: &Path,
) -> io::Result<Option<(u64, Micros)>> {
    let (mut sources, mut started_at) = (vec![Source::open(path).await?], None);
    for part in parts {
        // Skipping a part would hide that the middle of the call is missing.
        let Ok(download) = Box::pin(open(app, part, None)).await else { break };
        sources.insert(0, Source { stream: download.bytes, bytes: download.total_bytes });
        started_at = Some(part.initial.created_at);
    }
    let Some(started_at) = started_at else { return Ok(None) };
    begin::prepare_folder(app, path).await.map_err(io::Error::other)?;
    Ok(Some((files::concatenate(sources, &files::copy_path(path)).await?, started_at)))
}

async fn set_start(
    app: &App,
    account: &AccountId,
    id: &RecordingId,
    at: Micros,
) -> Result<(), StoreError> {
    app.recording_context().forget_row(id);
    let (account, id) = (account.clone(), id.clone());
    let written = app.store().writer().write_with_backpressure(WritePriority::Live, move |tx| {
        Box::pin(async move { recordings::set_start(tx, &account, &id, at).await })
    });
    written.await
}
