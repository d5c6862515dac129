//! The life cycle of call recordings.
//!
//! [`begin`] names a file and stores its row, and the engine writes it. [`publish`] marks it
//! complete, after which it is served from the node's disk. If an object store is configured, the
//! file is uploaded afterwards ([`upload_recording`]), so an outage there delays no CDR.
//!
//! [`recover_after_crash`] publishes recordings left by a crash, and [`recover_unpublished`] those
//! whose end was not stored. [`expire`] deletes those past retention. Each node maintains its own
//! disk ([`run_maintenance`]).
//!
//! When a conversation moves to this node, [`take_over`] publishes the other node's part. The rest
//! is a new recording, to which [`join_interrupted`] adds the parts before it.

mod background;
mod begin;
mod context;
mod expire;
mod files;
mod join;
mod link;
mod open;
mod publish;
mod query;
pub(crate) mod range;
mod recovery;
mod takeover;
mod upload;
pub(crate) mod voicemail_callback;

use std::time::Duration;

pub use begin::{BeginRecordingError, RecordingTarget, begin, discard};
pub(crate) use context::RecordingContext;
pub(crate) use expire::delete;
pub use expire::expire;
pub use join::join_interrupted;
pub use link::{check_link, signed_url};
pub use open::{RecordingDownload, open};
pub use publish::{
    RecordingOutcome, RecordingSummary, in_progress, publish, summarise, summary_for_conversation,
};
pub use query::{find_by_link, get, list};
pub use recovery::{RepairedFile, recover_after_crash, recover_unpublished};
pub use takeover::take_over;
pub use upload::{upload_pending, upload_recording};
use yunling_store::StoreError;
use yunling_store::conversations::recordings::RecordingLocation;

use crate::App;

/// Frequent enough: retention is measured in days, and a brief object store outage is over by the
/// next pass.
const MAINTENANCE_INTERVAL: Duration = Duration::from_secs(300);

/// Maintains the recordings on this node's disk for as long as it runs. Every recording node does
/// this itself, because no other can reach its files.
pub async fn run_maintenance(app: App) {
    loop {
        if let Err(error) = Box::pin(maintain(&app)).await {
            tracing::warn!(%error, "recording maintenance failed; retrying in 5 minutes");
        }
        tokio::time::sleep(MAINTENANCE_INTERVAL).await;
    }
}

/// Publishes recordings whose end was not stored, uploads pending files, and deletes expired ones.
async fn maintain(app: &App) -> Result<(), StoreError> {
    let recovered = recover_unpublished(app).await?;
    let uploaded = upload_pending(app).await?;
    let deleted = expire(app, RecordingLocation::Disk).await?;
    if recovered > 0 || uploaded > 0 || deleted > 0 {
        tracing::info!(
            settled = recovered,
            moved = uploaded,
            deleted,
            "recording maintenance finished"
        );
    }
    Ok(())
}

#[cfg(test)]
mod tests;
