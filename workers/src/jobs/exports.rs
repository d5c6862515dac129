//! Orders the exports whose schedules are due, and writes what is ordered. A job that finds this node
//! at it already leaves it to that one; after a crash whichever node is next goes on.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use yunling_app::cdrs::exports;
use yunling_app::cdrs::exports::Pace;
use yunling_store::StoreError;

use super::context::JobContext;
use super::worker::Job;

/// Carries nothing: the rows say what is to be written.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Exports {}

impl Job for Exports {
    const QUEUE: &'static str = "exports";
    const EVERY_S: Option<u32> = Some(2);
    const POLL: Duration = Duration::from_secs(1);

    async fn run(self, context: JobContext) -> Result<(), StoreError> {
        exports::fire_due(context.app()).await?;
        exports::write_due(context.app(), &Pace::default()).await?;
        Ok(())
    }
}
