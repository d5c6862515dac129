//! Deletes recordings from the object store when their time is over. Those on the disk of a node are that
//! node's own matter ([`recordings::keep`]): whoever does this job may not reach them.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use yunling_app::recordings;
use yunling_store::StoreError;
use yunling_store::recordings::RecordingPlace;

use super::context::JobContext;
use super::worker::Job;

/// Carries nothing.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Recordings {}

impl Job for Recordings {
    const QUEUE: &'static str = "recordings";
    const EVERY_S: Option<u32> = Some(300);
    const POLL: Duration = Duration::from_secs(1);

    async fn run(self, context: JobContext) -> Result<(), StoreError> {
        let deleted = recordings::expire(context.app(), RecordingPlace::Objects).await?;
        if deleted > 0 {
            tracing::info!(deleted, "deleted expired recordings from the object store");
        }
        Ok(())
    }
}
