//! Disables endpoints that have been failing for days, and reports each with an audit row, a
//! warning, a counter and an email.

use serde::{Deserialize, Serialize};
use yunling_app::callbacks::{self, DisableCause};
use yunling_domain::Micros;
use yunling_store::deliveries::cross_tenant::PendingFilter;
use yunling_store::deliveries::endpoints::Endpoint;
use yunling_store::deliveries::{self, Delivery, DeliveryFilter, DeliveryState, endpoints};
use yunling_store::{PageRequest, StoreError, TimeRange, WritePriority};

use super::context::JobContext;
use super::worker::Job;
use crate::delivery::{endpoint_status, pending};

const DAY_MS: i64 = 24 * 3_600 * 1_000;
/// An endpoint is dead after this long without an acknowledgement.
const DEAD_AFTER_MS: i64 = 5 * DAY_MS;
/// An endpoint is disabled only if it has a failed callback this recent. Covers one retry schedule.
const RECENT_FAILURE_MS: i64 = 4 * DAY_MS;
/// Consecutive failures after which an endpoint is checked: the first day of one retry schedule.
const MIN_CONSECUTIVE_FAILURES: u32 = 8;
const REASON: &str = "every attempt in the last 5 days failed";

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct DeadEndpoints {}

impl Job for DeadEndpoints {
    const QUEUE: &'static str = "dead_endpoints";
    const INTERVAL_S: Option<u32> = Some(3_600);

    async fn run(self, context: JobContext) -> Result<(), StoreError> {
        let now = context.app().clock().now();
        for account in context.app().config().accounts() {
            for endpoint in endpoints::list(context.app().store().reader(), &account.id).await? {
                if endpoint.disabled_at.is_none()
                    && endpoint.consecutive_failures >= MIN_CONSECUTIVE_FAILURES
                    && Health::load(&context, &endpoint, now).await?.is_dead(now)
                {
                    disable(&context, endpoint, now).await?;
                }
            }
        }
        Ok(())
    }
}

/// The delivery history of an endpoint with many consecutive failures.
#[derive(Debug, Default, Clone, Copy)]
struct Health {
    /// The last acknowledgement.
    delivered_at: Option<Micros>,
    /// The creation time of the oldest callback given up since the last acknowledgement.
    given_up_since: Option<Micros>,
    /// The creation time of the newest failed callback.
    failed_at: Option<Micros>,
}

impl Health {
    /// Returns true if callbacks failed both before the period and recently, with no
    /// acknowledgement during it.
    fn is_dead(self, now: Micros) -> bool {
        let cutoff = now.plus_ms(-DEAD_AFTER_MS);
        self.delivered_at.is_none_or(|at| at < cutoff)
            && self.given_up_since.is_some_and(|at| at <= cutoff)
            && self.failed_at.is_some_and(|at| at >= now.plus_ms(-RECENT_FAILURE_MS))
    }

    async fn load(
        context: &JobContext,
        endpoint: &Endpoint,
        now: Micros,
    ) -> Result<Self, StoreError> {
        let delivered =
            newest(context, endpoint, DeliveryState::Delivered, TimeRange::default()).await?;
        let delivered_at = delivered.iter().filter_map(|delivery| delivery.delivered_at).max();
        let before = TimeRange { from: delivered_at, to: Some(now.plus_ms(-DEAD_AFTER_MS + 1)) };
        let given_up = newest(context, endpoint, DeliveryState::Failed, before).await?;
        let recent = TimeRange { from: Some(now.plus_ms(-RECENT_FAILURE_MS)), to: None };
        let mut failed = newest(context, endpoint, DeliveryState::Failed, recent).await?;
        failed.extend(newest(context, endpoint, DeliveryState::Pending, recent).await?);
        let created_at = |delivery: &Delivery| delivery.event.created_at;
        Ok(Self {
            delivered_at,
            given_up_since: given_up.iter().map(created_at).min(),
            failed_at: failed.iter().filter(|delivery| delivery.tries > 0).map(created_at).max(),
        })
    }
}

/// Returns a few of an endpoint's deliveries, newest first.
async fn newest(
    context: &JobContext,
    endpoint: &Endpoint,
    state: DeliveryState,
    created: TimeRange,
) -> Result<Vec<Delivery>, StoreError> {
    let filter = DeliveryFilter {
        state: Some(state),
        endpoint_id: Some(endpoint.id),
        created,
        ..DeliveryFilter::default()
    };
    let page = PageRequest { limit: 20, after: None };
    let reader = context.app().store().reader();
    Ok(deliveries::list(reader, &endpoint.account, &filter, &page).await?.rows)
}

async fn disable(context: &JobContext, endpoint: Endpoint, now: Micros) -> Result<(), StoreError> {
    let disabled = endpoint.clone();
    context
        .app()
        .store()
        .writer()
        .write_with_backpressure(WritePriority::Live, move |tx| {
            Box::pin(
                async move { endpoint_status::disable_receiver(tx, &disabled, REASON, now).await },
            )
        })
        .await?;
    endpoint_status::report_disabled(&endpoint.account, endpoint.id, "dead", REASON);
    callbacks::mail_disabled(context.app(), &endpoint.account, &endpoint.url, DisableCause::Dead);
    pending::disable_all(context.app(), &PendingFilter { endpoint_id: endpoint.id, url: None })
        .await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_days_of_failures_make_an_endpoint_dead() {
        let now = Micros(0).plus_ms(1_000 * DAY_MS);
        let ago = |hours: i64| Some(now.plus_ms(-hours * 3_600_000));
        let cases = [
            // Last acknowledged, given up since, last failed, whether it is dead.
            (None, ago(121), ago(1), true),
            (ago(200), ago(130), ago(40), true),
            (ago(119), ago(121), ago(1), false),
            (None, ago(119), ago(1), false),
            (None, None, ago(1), false),
            (None, ago(300), None, false),
            (None, ago(300), ago(97), false),
        ];
        for (delivered_at, given_up_since, failed_at, dead) in cases {
            let health = Health { delivered_at, given_up_since, failed_at };
            assert_eq!(health.is_dead(now), dead, "{health:?}");
        }
    }
}
