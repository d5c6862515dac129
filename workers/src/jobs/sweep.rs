//! Finds deliveries that are due without a wake-up (another process wrote them, a claim ran out, a
//! wake-up was lost), and shows how late the latest is. Takes note of what processes that died have
//! left.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use yunling_app::{batches, campaigns, jobs};
use yunling_store::StoreError;
use yunling_store::deliveries::platform_side::next_due_at;

use super::context::JobContext;
use super::worker::Job;

/// Carries nothing.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Sweep {}

impl Job for Sweep {
    const QUEUE: &'static str = "sweep";
    const EVERY_S: Option<u32> = Some(10);
    const POLL: Duration = Duration::from_secs(1);

    async fn run(self, context: JobContext) -> Result<(), StoreError> {
        let now = context.app().clock().now();
        let next = next_due_at(context.app().store().reader()).await?;
        let late_ms = next.map_or(0, |at| now.ms_since(at).max(0));
        metrics::gauge!("yunling_delivery_oldest_due_seconds").set(late_ms as f64 / 1_000.0);
        if next.is_some_and(|at| at <= now) {
            context.poke_deliveries();
        }
        jobs::settle_lost(context.app()).await?;
        batches::submit::discard_lost(context.app()).await?;
        campaigns::reset_lost_lists(context.app()).await?;
        Ok(())
    }
}
