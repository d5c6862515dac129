//! Deletes call records and campaigns whose time is over, and ends what deleted accounts have left, so
//! that its time comes too.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use yunling_app::{campaigns, cdrs, system};
use yunling_store::StoreError;

use super::context::JobContext;
use super::worker::Job;

/// Carries nothing.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct CallRecords {}

impl Job for CallRecords {
    const QUEUE: &'static str = "call_records";
    const EVERY_S: Option<u32> = Some(600);
    const POLL: Duration = Duration::from_secs(1);

    async fn run(self, context: JobContext) -> Result<(), StoreError> {
        let cancelled = system::cancel_leftovers(context.app()).await?;
        if cancelled > 0 {
            tracing::info!(cancelled, "cancelled unfinished work of deleted accounts");
        }
        let calls = cdrs::expire(context.app()).await?;
        // After their calls' records.
        let campaigns = campaigns::expire::run(context.app()).await?;
        if calls > 0 || campaigns > 0 {
            tracing::info!(calls, campaigns, "deleted expired call records and campaigns");
        }
        Ok(())
    }
}
