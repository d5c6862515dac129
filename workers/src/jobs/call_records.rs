//! Deletes expired call records and campaigns. Also cancels the unfinished work of deleted
//! accounts, so that it expires too.

use serde::{Deserialize, Serialize};
use yunling_app::outbound::campaigns;
use yunling_app::{cdrs, system};
use yunling_store::StoreError;

use super::context::JobContext;
use super::worker::Job;

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct CallRecords {}

impl Job for CallRecords {
    const QUEUE: &'static str = "call_records";
    const INTERVAL_S: Option<u32> = Some(600);

    async fn run(self, context: JobContext) -> Result<(), StoreError> {
        let cancelled = system::cancel_orphans(context.app()).await?;
        if cancelled > 0 {
            tracing::info!(cancelled, "cancelled unfinished work of deleted accounts");
        }
        let calls = cdrs::expire(context.app()).await?;
        // Campaigns are deleted after their call records.
        let campaigns = campaigns::expire::expire_campaigns(context.app()).await?;
        if calls > 0 || campaigns > 0 {
            tracing::info!(calls, campaigns, "deleted expired call records and campaigns");
        }
        Ok(())
    }
}
