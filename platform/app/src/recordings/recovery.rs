use std::path::{Path, PathBuf};

use tokio::task::JoinSet;
use yunling_domain::Micros;
use yunling_store::StoreError;
use yunling_store::conversations::conversation_ends;
use yunling_store::conversations::recordings::{Recording, cross_tenant};

use super::files::{self, HEADER_BYTES, may_exist, part_path};
use super::publish::{RecordingOutcome, try_publish};
use crate::App;

/// This many recordings share a commit after a crash, because callers are waiting for the start.
const PUBLISHED_TOGETHER: usize = 32;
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
/// This includes those that another node marked as failed. Call it before that node records again.
/// Returns their number.
///
/// # Errors
/// The database cannot be read or written.
pub async fn recover_after_crash(
    app: &App,
    node: &str,
    repaired: &[RepairedFile],
) -> Result<usize, StoreError> {
    let unfinished = cross_tenant::unfinished(app.store().reader(), node).await?;
    for recordings in unfinished.chunks(PUBLISHED_TOGETHER) {
        let mut tasks = JoinSet::new();
        for recording in recordings {
            let outcome = outcome_after_crash(app, recording, repaired).await;
            let (app, info) = (app.clone(), recording.initial.clone());
            tasks.spawn(async move { try_publish(&app, &info.account, &info.id, outcome).await });
        }
        for published in tasks.join_all().await {
            published?;
        }
    }
    let count = unfinished.len() + recover_stranded(app, node).await?;
    if count > 0 {
        tracing::warn!(count, "recovered unfinished recordings of an earlier process");
    }
    Ok(count)
}

/// Publishes the files that the node which took over their calls could not reach.
async fn recover_stranded(app: &App, node: &str) -> Result<usize, StoreError> {
    let mut recovered = 0;
    for recording in cross_tenant::stranded(app.store().reader(), node).await? {
        let info = &recording.initial;
        let path = app.settings().recordings.folder().join(&info.key);
        if let Some(outcome) = outcome_from_file(&path).await {
            files::settle_copy(&path).await;
            try_publish(app, &info.account, &info.id, outcome).await?;
            recovered += 1;
        }
    }
    Ok(recovered)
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
    let mut recovered = recover_stranded(app, &node).await? as u64;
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
        try_publish(app, &info.account, &info.id, outcome).await?;
        recovered += 1;
    }
    if recovered > 0 {
        tracing::warn!(settled = recovered, "recovered recordings whose end was not stored");
    }
    Ok(recovered)
}

/// Derives the outcome from a complete file; `None` if there is none.
async fn outcome_from_file(path: &Path) -> Option<RecordingOutcome> {
    let file = tokio::fs::metadata(path).await.ok()?;
    (file.len() >= HEADER_BYTES).then(|| RecordingOutcome {
        duration_ms: files::duration_ms(file.len()),
        bytes: file.len(),
        lost_ms: 0,
        failure: None,
    })
}

fn failed_outcome(failure: String) -> RecordingOutcome {
    RecordingOutcome { duration_ms: 0, bytes: 0, lost_ms: 0, failure: Some(failure) }
}

pub(super) async fn outcome_after_crash(
    app: &App,
    recording: &Recording,
    repaired: &[RepairedFile],
) -> RecordingOutcome {
    let path = app.settings().recordings.folder().join(&recording.initial.key);
    files::settle_copy(&path).await;
    // The store recognises this text by its start (`recordings::INTERRUPTED`).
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
