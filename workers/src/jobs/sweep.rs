//! Finds due deliveries that had no wake-up (another process wrote them, a claim expired or a
//! wake-up was lost) and reports how overdue the oldest is. Also cleans up after dead processes.

use serde::{Deserialize, Serialize};
use yunling_app::jobs;
use yunling_app::outbound::{batches, campaigns};
use yunling_store::StoreError;
use yunling_store::deliveries::cross_tenant::next_due_at;

use super::context::JobContext;
use super::worker::Job;

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Sweep {}

impl Job for Sweep {
    const QUEUE: &'static str = "sweep";
    const INTERVAL_S: Option<u32> = Some(10);

    async fn run(self, context: JobContext) -> Result<(), StoreError> {
        let now = context.app().clock().now();
        let next = next_due_at(context.app().store().reader()).await?;
        let late_ms = next.map_or(0, |at| now.ms_since(at).max(0));
        metrics::gauge!("yunling_delivery_oldest_due_seconds").set(late_ms as f64 / 1_000.0);
        if next.is_some_and(|at| at <= now) {
            context.wake_deliveries();
        }
        jobs::recover_orphaned_runs(context.app()).await?;
        batches::submit::discard_orphaned(context.app()).await?;
        campaigns::abort_orphaned_imports(context.app()).await?;
        Ok(())
    }
}
