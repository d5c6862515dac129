//! Publishes what another node was recording when this node took over the conversation.

use std::io;
use std::path::Path;
use std::time::Duration;

use yunling_domain::{AccountId, CallId, ConversationId};
use yunling_store::StoreError;
use yunling_store::attempts::{self, Attempt, AttemptState};
use yunling_store::conversations::recordings::{self, Recording, RecordingState};

use super::background::retry;
use super::files::{self, Source};
use super::publish::publish;
use super::recovery::{RepairedFile, outcome_after_crash};
use crate::App;

/// How long a CDR waits for the other node's recording.
const TIMEOUT: Duration = Duration::from_secs(10);

/// Publishes, in the background, the unfinished recordings that other nodes made of the
/// conversation whose first leg is `first`. One whose file this node cannot read is marked as
/// failed until its node returns.
pub fn take_over(app: &App, first: &Attempt) {
    let (task_app, queued) = (app.clone(), &first.queued);
    let (account, call) = (queued.account.clone(), queued.call_id.clone());
    let conversation = queued.conversation_id.clone();
    app.recording_context().takeovers.spawn(conversation.clone(), async move {
        let published = async {
            for recording in retry(|| abandoned(&task_app, &account, &conversation, &call)).await? {
                Box::pin(publish_abandoned(&task_app, &recording)).await?;
            }
            Ok::<_, StoreError>(())
        };
        if let Err(error) = published.await {
            tracing::warn!(%conversation, %error, "failed to publish another node's recording");
        }
    });
}

/// Waits a limited time for the conversation's [`take_over`], if one is running.
pub(super) async fn wait(app: &App, conversation: &ConversationId) {
    let ended = app.recording_context().takeovers.wait(conversation);
    let _ = tokio::time::timeout(TIMEOUT, ended).await;
}

async fn abandoned(
    app: &App,
    account: &AccountId,
    conversation: &ConversationId,
    call: &CallId,
) -> Result<Vec<Recording>, StoreError> {
    let (reader, node) = (app.store().reader(), app.settings().node.0.to_string());
    let mut found =
        recordings::for_conversations(reader, account, std::slice::from_ref(conversation)).await?;
    found.retain(|found| found.state == RecordingState::Writing && found.initial.node != node);
    // If this node has since lost the call too, one of them may be live.
    if !found.is_empty()
        && let Some(row) = attempts::for_call(reader, account, call).await?
        && row.state != AttemptState::Ended
        && row.node.is_some_and(|owner| owner != node)
    {
        found.clear();
    }
    Ok(found)
}

async fn publish_abandoned(app: &App, recording: &Recording) -> Result<(), StoreError> {
    let info = &recording.initial;
    let path = app.settings().recordings.folder().join(&info.key);
    let repaired = match finish_by_copy(&path).await {
        Ok(bytes) => Some(RepairedFile { path, duration_ms: files::duration_ms(bytes), bytes }),
        // It is on the other node's own disk, or that node has finished it.
        Err(error) if error.kind() == io::ErrorKind::NotFound => None,
        Err(error) => {
            tracing::warn!(recording = %info.id, %error, "failed to copy another node's recording");
            None
        }
    };
    let outcome = outcome_after_crash(app, recording, repaired.as_slice()).await;
    publish(app, &info.account, &info.id, outcome).await.map(drop)
}

/// Finishes a file in a shared folder, and returns its size. It is not repaired in place, because a
/// node that was only paused still has it open and writes to it on waking.
async fn finish_by_copy(path: &Path) -> io::Result<u64> {
    let part = files::part_path(path);
    let source = Source::open(&part).await?;
    let bytes = files::concatenate(vec![source], &files::copy_path(path)).await?;
    // Either this or the other node's rename succeeds, so only one of them makes the final file.
    tokio::fs::remove_file(&part).await?;
    files::install_copy(path).await?;
    Ok(bytes)
}
