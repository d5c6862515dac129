//! Saves an answer in the data folder while the database is too slow to take it.
//!
//! The ACK cannot wait for the database, and after the ACK the callee does not repeat its answer.
//! Without the dialog, a restarted node could not end the call.

use std::io;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use yunling_app::App;
use yunling_app::config::settings::UNSTORED_ANSWERS;
use yunling_domain::{AccountId, CallId, Micros};
use yunling_store::attempts::{self, Reply};
use yunling_store::{Lane, StoreError, Urgency};

/// One file.
#[derive(Serialize, Deserialize)]
pub(super) struct Answer {
    pub(super) account: AccountId,
    pub(super) call: CallId,
    pub(super) ring_at: Option<Micros>,
    pub(super) at: Micros,
    pub(super) dialog: Value,
}

fn folder(app: &App) -> PathBuf {
    app.settings().data_dir.join(UNSTORED_ANSWERS).join(app.settings().node.0.to_string())
}

/// Returns the file. It is not synced: the disk may be the very cause of the delay, and the file
/// outlives the process anyway.
pub(super) async fn save(app: &App, answer: &Answer) -> io::Result<PathBuf> {
    let folder = folder(app);
    let (file, text) = (folder.join(answer.call.as_str()), serde_json::to_vec(answer)?);
    let saving = tokio::task::spawn_blocking(move || {
        std::fs::create_dir_all(folder)?;
        std::fs::write(&file, text).map(|()| file)
    });
    saving.await?
}

/// Stores the answers that an earlier process of this node saved. Call it before recovery.
pub(crate) async fn store_all(app: &App) -> Result<(), StoreError> {
    let Ok(mut files) = tokio::fs::read_dir(folder(app)).await else { return Ok(()) };
    while let Ok(Some(file)) = files.next_entry().await {
        // An incomplete file was cut off before the ACK, so the callee repeats that answer.
        let text = tokio::fs::read(file.path()).await.unwrap_or_default();
        if let Ok(answer) = serde_json::from_slice(&text) {
            store(app, answer).await?;
        }
        let _ = tokio::fs::remove_file(file.path()).await;
    }
    Ok(())
}

async fn store(app: &App, answer: Answer) -> Result<(), StoreError> {
    let Answer { account, call, ring_at, at, dialog } = answer;
    let row = attempts::of_call(app.store().reader(), &account, &call).await?;
    let Some(id) = row.map(|row| row.id) else { return Ok(()) };
    let reply = Reply { account, id, ring_at, answer: Some((at, dialog)) };
    // It changes nothing if the answer was stored after all, or the call is over.
    app.store().writer().merge(Lane::Live, Urgency::Now, reply).await.map(drop)
}
