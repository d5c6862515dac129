//! Creates the scheduled exports that are due and writes pending exports. If this node is already
//! writing, the job leaves the work to that run. After a crash, the next node to run the job
//! resumes.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use yunling_app::cdrs::exports;
use yunling_app::cdrs::exports::ExportPace;
use yunling_store::StoreError;

use super::context::JobContext;
use super::worker::Job;

/// Has no payload: the export rows define the work.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Exports {}

impl Job for Exports {
    const QUEUE: &'static str = "exports";
    const INTERVAL_S: Option<u32> = Some(2);
    const POLL_INTERVAL: Duration = Duration::from_secs(1);

    async fn run(self, context: JobContext) -> Result<(), StoreError> {
        exports::fire_due(context.app()).await?;
        exports::write_due(context.app(), &ExportPace::default()).await?;
        Ok(())
    }
}
