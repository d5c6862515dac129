use std::path::{Path, PathBuf};

use yunling_domain::Micros;
use yunling_store::StoreError;
use yunling_store::conversations::conversation_ends;
use yunling_store::conversations::recordings::{Recording, cross_tenant};

use super::publish::{RecordingOutcome, publish};
use crate::App;

const WAV_HEADER_BYTES: u64 = 44;
/// Two channels of 16 bits at 8 kHz.
const BYTES_PER_MS: u64 = 32;
/// The time after a conversation's end before its unpublished recording is recovered.
const GRACE_PERIOD_MS: i64 = 60_000;

/// A recording file that the engine repaired.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RepairedFile {
    pub path: PathBuf,
    pub duration_ms: u64,
    pub bytes: u64,
}

/// Publishes the recordings left by a dead process of `node`, given the files that were repaired.
/// Call it before that node records again. Returns their number.
///
/// # Errors
/// The database cannot be read or written.
pub async fn recover_after_crash(
    app: &App,
    node: &str,
    repaired: &[RepairedFile],
) -> Result<usize, StoreError> {
    let unfinished = cross_tenant::unfinished(app.store().reader(), node).await?;
    for recording in &unfinished {
        let outcome = outcome_after_crash(app, recording, repaired).await;
        publish(app, &recording.initial.account, &recording.initial.id, outcome).await?;
    }
    if !unfinished.is_empty() {
        let count = unfinished.len();
        tracing::warn!(count, "recovered unfinished recordings of an earlier process");
    }
    Ok(unfinished.len())
}

/// Publishes this node's recordings whose end was not stored because the database was unavailable.
/// Covers only those no longer being written, whose conversation ended a while ago. Incomplete
/// files are left for the next start to repair. Returns the number published.
///
/// # Errors
/// The database cannot be read or written.
pub async fn recover_unpublished(app: &App) -> Result<u64, StoreError> {
    let node = app.settings().node.0.to_string();
    let (reader, cutoff) = (app.store().reader(), app.clock().now().plus_ms(-GRACE_PERIOD_MS));
    let mut recovered = 0;
    for recording in cross_tenant::unfinished(reader, &node).await? {
        let info = &recording.initial;
        if app.recording_context().is_active(&info.id) {
            continue;
        }
        let conversation =
            conversation_ends::get(reader, &info.account, &info.conversation).await?;
        if conversation.is_none_or(|conversation| conversation.ended_at > cutoff) {
            continue;
        }
        let path = app.settings().recordings.folder().join(&info.key);
        let outcome = match outcome_from_file(&path).await {
            Some(outcome) => outcome,
            None if may_exist(&part_path(&path)).await => continue,
            None => failed_outcome("the recording file is missing".to_owned()),
        };
        publish(app, &info.account, &info.id, outcome).await?;
        recovered += 1;
    }
    if recovered > 0 {
        tracing::warn!(settled = recovered, "recovered recordings whose end was not stored");
    }
    Ok(recovered)
}

/// The path that the engine writes to until the recording is complete (see the contract's
/// `Recording::file`).
fn part_path(path: &Path) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(".part");
    name.into()
}

async fn may_exist(path: &Path) -> bool {
    tokio::fs::try_exists(path).await.unwrap_or(true)
}

/// Derives the outcome from a complete file; `None` if there is none.
async fn outcome_from_file(path: &Path) -> Option<RecordingOutcome> {
    let file = tokio::fs::metadata(path).await.ok()?;
    (file.len() >= WAV_HEADER_BYTES).then(|| RecordingOutcome {
        duration_ms: (file.len() - WAV_HEADER_BYTES) / BYTES_PER_MS,
        bytes: file.len(),
        lost_ms: 0,
        failure: None,
    })
}

fn failed_outcome(failure: String) -> RecordingOutcome {
    RecordingOutcome { duration_ms: 0, bytes: 0, lost_ms: 0, failure: Some(failure) }
}

async fn outcome_after_crash(
    app: &App,
    recording: &Recording,
    repaired: &[RepairedFile],
) -> RecordingOutcome {
    let path = app.settings().recordings.folder().join(&recording.initial.key);
    let interrupted = || {
        let at: Micros = recording.initial.created_at;
        format!(
            "the node stopped during the recording, which started {}",
            at.rfc3339(chrono_tz::UTC)
        )
    };
    if let Some(repaired) = repaired.iter().find(|repaired| repaired.path == path) {
        let failure = Some(interrupted());
        return RecordingOutcome {
            duration_ms: repaired.duration_ms,
            bytes: repaired.bytes,
            lost_ms: 0,
            failure,
        };
    }
    // The file may be complete, with only the database update lost.
    outcome_from_file(&path).await.unwrap_or_else(|| failed_outcome(interrupted()))
}
