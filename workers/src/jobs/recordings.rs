//! Deletes expired recordings from the object store. Each node deletes those on its own disk
//! ([`recordings::keep`]), because the node that runs this job may not reach them.

use serde::{Deserialize, Serialize};
use yunling_app::recordings;
use yunling_store::StoreError;
use yunling_store::conversations::recordings::RecordingLocation;

use super::context::JobContext;
use super::worker::Job;

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Recordings {}

impl Job for Recordings {
    const QUEUE: &'static str = "recordings";
    const INTERVAL_S: Option<u32> = Some(300);

    async fn run(self, context: JobContext) -> Result<(), StoreError> {
        let deleted = recordings::expire(context.app(), RecordingLocation::ObjectStore).await?;
        if deleted > 0 {
            tracing::info!(deleted, "deleted expired recordings from the object store");
        }
        Ok(())
    }
}
