//! Aggregates calls by quarter of an hour for the overview.

use serde::{Deserialize, Serialize};
use yunling_app::cdrs;
use yunling_store::StoreError;

use super::context::JobContext;
use super::worker::Job;

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct CallCounts {}

impl Job for CallCounts {
    const QUEUE: &'static str = "call_counts";
    const INTERVAL_S: Option<u32> = Some(60);

    async fn run(self, context: JobContext) -> Result<(), StoreError> {
        let counted = cdrs::roll_up_counts(context.app()).await?;
        tracing::debug!(counted, "call statistics updated");
        Ok(())
    }
}
