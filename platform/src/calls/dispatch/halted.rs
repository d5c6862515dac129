//! Tracks the batches and campaigns whose queued numbers must not be dialled.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::RwLock;
use tokio::time::Instant;
use yunling_app::App;
use yunling_app::outbound::batches::hours::closed_until;
use yunling_app::outbound::campaigns::feed::withdrawal_rule;
use yunling_domain::RequestId;
use yunling_store::batches::BatchState;
use yunling_store::{StoreError, campaigns};

use super::funds::RecentBalances;

const REFRESH_INTERVAL: Duration = Duration::from_millis(200);
const IDLE_INTERVAL: Duration = Duration::from_millis(500);

/// The reason why a batch's or campaign's numbers must not be dialled.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Halt {
    /// The batch is paused until it is resumed.
    Paused,
    /// The batch resumes automatically when calling hours open.
    OutsideHours,
    /// The batch is cancelled. Its numbers get results but no calls.
    Cancelled,
    /// The number is returned to its campaign under this rule.
    Withdrawn(&'static str),
}

/// Halted batches and campaigns, as of the last refresh.
#[derive(Debug, Default)]
pub(crate) struct HaltedBatches {
    halts: RwLock<HashMap<RequestId, Halt>>,
    pub(crate) balances: RecentBalances,
}

impl HaltedBatches {
    pub(crate) fn get(&self, id: &RequestId) -> Option<Halt> {
        self.halts.read().get(id).copied()
    }

    /// Must succeed once before the first call is dialled. Returns whether any batch or campaign is live.
    pub(crate) async fn refresh(&self, app: &App) -> Result<bool, StoreError> {
        self.refresh_since(app, Instant::now()).await
    }

    async fn refresh_since(&self, app: &App, since: Instant) -> Result<bool, StoreError> {
        let (reader, now) = (app.store().reader(), app.clock().now());
        let work = app.live_work().read(app.store(), since).await?;
        let batches = &work.batches;
        let campaigns = if work.has_campaigns {
            campaigns::cross_tenant::list_live(reader, None).await?
        } else {
            Vec::new()
        };
        // After the states, so that a resumed batch does not meet the balance that paused it.
        self.balances.refresh(app).await?;
        let any_live = !batches.is_empty() || !campaigns.is_empty();
        let waiting: f64 = batches.iter().map(|batch| f64::from(batch.unqueued)).sum();
        metrics::gauge!("yunling_batch_numbers_waiting").set(waiting);
        metrics::gauge!("yunling_campaigns_live").set(campaigns.len() as f64);
        let batches = batches.iter().filter_map(|batch| {
            let halt = match batch.state {
                BatchState::Paused => Halt::Paused,
                BatchState::Cancelled => Halt::Cancelled,
                BatchState::Running if closed_until(app, &batch.account, now).is_some() => {
                    Halt::OutsideHours
                }
                BatchState::Loading | BatchState::Running | BatchState::Finished => return None,
            };
            Some((batch.request_id.clone(), halt))
        });
        let campaigns = campaigns.into_iter().filter_map(|campaign| {
            withdrawal_rule(&campaign).map(|rule| (campaign.id, Halt::Withdrawn(rule)))
        });
        *self.halts.write() = batches.chain(campaigns).collect();
        Ok(any_live)
    }

    pub(crate) async fn watch(self: Arc<Self>, app: App) {
        let mut since = Instant::now();
        loop {
            let any_live = self.refresh_since(&app, since).await.unwrap_or_else(|error| {
                tracing::warn!(%error, "failed to read paused batches and campaigns");
                false
            });
            since =
                app.live_work().tick(if any_live { REFRESH_INTERVAL } else { IDLE_INTERVAL }).await;
        }
    }
}
