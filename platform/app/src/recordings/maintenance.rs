use std::time::Duration;

use yunling_store::StoreError;
use yunling_store::conversations::recordings::RecordingLocation;

use super::{expire, recover_unpublished, upload_pending};
use crate::App;

/// Frequent enough: retention is measured in days, and a brief object store outage is over by the
/// next pass.
const INTERVAL: Duration = Duration::from_secs(300);

/// Maintains the recordings on this node's disk for as long as it runs. Every recording node does
/// this itself, because no other can reach its files.
pub async fn run_maintenance(app: App) {
    loop {
        if let Err(error) = Box::pin(maintain(&app)).await {
            tracing::warn!(%error, "recording maintenance failed; retrying in 5 minutes");
        }
        tokio::time::sleep(INTERVAL).await;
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
