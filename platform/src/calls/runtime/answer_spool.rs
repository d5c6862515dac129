//! Spools an answered call's dialog to the data folder when the database is too slow to store it.
//!
//! The ACK cannot wait for the database, and after the ACK the callee does not retransmit its
//! answer. Without the dialog, a restarted node could not end the call.

use std::io;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use yunling_app::App;
use yunling_app::config::settings::DIALOG_SPOOL_DIR;
use yunling_domain::{AccountId, CallId, Micros};
use yunling_store::attempts::{self, DialProgress};
use yunling_store::{StoreError, Urgency, WritePriority};

/// The contents of one spool file.
#[derive(Serialize, Deserialize)]
pub(super) struct SpooledAnswer {
    pub(super) account: AccountId,
    pub(super) call: CallId,
    pub(super) ring_at: Option<Micros>,
    pub(super) at: Micros,
    pub(super) dialog: Value,
}

fn folder(app: &App) -> PathBuf {
    app.settings().data_dir.join(DIALOG_SPOOL_DIR).join(app.settings().node.0.to_string())
}

/// Writes the spool file and returns its path. The file is not synced: the disk may be the cause of
/// the delay, and the file outlives the process anyway.
pub(super) async fn save(app: &App, answer: &SpooledAnswer) -> io::Result<PathBuf> {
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
        // A truncated file means that no ACK was sent, so the callee retransmits that answer.
        let text = tokio::fs::read(file.path()).await.unwrap_or_default();
        if let Ok(answer) = serde_json::from_slice(&text) {
            store(app, answer).await?;
        }
        let _ = tokio::fs::remove_file(file.path()).await;
    }
    Ok(())
}

async fn store(app: &App, answer: SpooledAnswer) -> Result<(), StoreError> {
    let SpooledAnswer { account, call, ring_at, at, dialog } = answer;
    let row = attempts::for_call(app.store().reader(), &account, &call).await?;
    let Some(id) = row.map(|row| row.id) else { return Ok(()) };
    let progress = DialProgress { account, id, ring_at, answer: Some((at, dialog)) };
    // This changes nothing if the answer is already stored or the call has ended.
    app.store().writer().merge(WritePriority::Live, Urgency::Now, progress).await.map(drop)
}
