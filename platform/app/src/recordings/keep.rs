use super::{expire, move_leftovers, settle_late};
use crate::App;
use std::time::Duration;
use yunling_store::StoreError;
use yunling_store::recordings::RecordingPlace;

/// How often they are looked after: files are kept for days, and an object store that was away for a
/// while is back by then.
const EVERY: Duration = Duration::from_secs(300);

/// Looks after the recordings on this node's disk for as long as it lives. Each node that records does
/// so for itself, as no other one can reach its files.
pub async fn keep(app: App) {
    loop {
        if let Err(error) = Box::pin(look_after(&app)).await {
            tracing::warn!(%error, "recording maintenance failed; retrying in 5 minutes");
        }
        tokio::time::sleep(EVERY).await;
    }
}

/// Settles those whose end was not noted, moves what is left here to the object store, and deletes
/// those whose time is over.
async fn look_after(app: &App) -> Result<(), StoreError> {
    let settled = settle_late(app).await?;
    let moved = move_leftovers(app).await?;
    let deleted = expire(app, RecordingPlace::Disk).await?;
    if settled > 0 || moved > 0 || deleted > 0 {
        tracing::info!(settled, moved, deleted, "recording maintenance finished");
    }
    Ok(())
}
