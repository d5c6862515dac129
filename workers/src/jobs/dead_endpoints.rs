//! Disables endpoints that have been failing for days, with an alarm: an audit row, a warning, a
//! counter and a mail.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use yunling_app::callbacks::{self, DisableCause};
use yunling_domain::Micros;
use yunling_store::deliveries::platform_side::Waiting;
use yunling_store::deliveries::{self, Delivery, DeliveryFilter, DeliveryState};
use yunling_store::endpoints::{self, Endpoint};
use yunling_store::{Lane, PageRequest, StoreError, TimeRange};

use super::context::JobContext;
use super::worker::Job;
use crate::delivery::{alarm, hold_back};

const DAY_MS: i64 = 24 * 3_600 * 1_000;
/// So long nothing was acknowledged.
const DEAD_MS: i64 = 5 * DAY_MS;
/// An endpoint without a failed callback this recent is not judged. Covers one retry schedule.
const LATELY_MS: i64 = 4 * DAY_MS;
/// Failures in a row that make an endpoint worth a look: the first day of one retry schedule.
const SUSPICIOUS_FAILURES: u32 = 8;
const REASON: &str = "every attempt in the last 5 days failed";

/// Carries nothing.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct DeadEndpoints {}

impl Job for DeadEndpoints {
    const QUEUE: &'static str = "dead_endpoints";
    const EVERY_S: Option<u32> = Some(3_600);
    const POLL: Duration = Duration::from_secs(1);

    async fn run(self, context: JobContext) -> Result<(), StoreError> {
        let now = context.app().clock().now();
        for account in context.app().directory().accounts() {
            for endpoint in endpoints::list(context.app().store().reader(), &account.id).await? {
                if endpoint.disabled_at.is_none()
                    && endpoint.consecutive_failures >= SUSPICIOUS_FAILURES
                    && Health::of(&context, &endpoint, now).await?.is_dead(now)
                {
                    disable(&context, endpoint, now).await?;
                }
            }
        }
        Ok(())
    }
}

/// What is known of an endpoint that failed many times in a row.
#[derive(Debug, Default, Clone, Copy)]
struct Health {
    /// The last acknowledgement.
    delivered_at: Option<Micros>,
    /// When the oldest callback was caused that was given up since.
    given_up_since: Option<Micros>,
    /// When the newest callback was caused that failed.
    failed_at: Option<Micros>,
}

impl Health {
    /// Callbacks were given up at both ends of the time, and nothing was acknowledged between.
    fn is_dead(self, now: Micros) -> bool {
        let long_ago = now.plus_ms(-DEAD_MS);
        self.delivered_at.is_none_or(|at| at < long_ago)
            && self.given_up_since.is_some_and(|at| at <= long_ago)
            && self.failed_at.is_some_and(|at| at >= now.plus_ms(-LATELY_MS))
    }

    async fn of(
        context: &JobContext,
        endpoint: &Endpoint,
        now: Micros,
    ) -> Result<Self, StoreError> {
        let delivered =
            newest(context, endpoint, DeliveryState::Delivered, TimeRange::default()).await?;
        let delivered_at = delivered.iter().filter_map(|one| one.delivered_at).max();
        let before = TimeRange { from: delivered_at, to: Some(now.plus_ms(-DEAD_MS + 1)) };
        let given_up = newest(context, endpoint, DeliveryState::Failed, before).await?;
        let lately = TimeRange { from: Some(now.plus_ms(-LATELY_MS)), to: None };
        let mut failed = newest(context, endpoint, DeliveryState::Failed, lately).await?;
        failed.extend(newest(context, endpoint, DeliveryState::Pending, lately).await?);
        let caused_at = |one: &Delivery| one.caused.created_at;
        Ok(Self {
            delivered_at,
            given_up_since: given_up.iter().map(caused_at).min(),
            failed_at: failed.iter().filter(|one| one.tries > 0).map(caused_at).max(),
        })
    }
}

/// A few of an endpoint's deliveries, newest first.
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
        .write_patiently(Lane::Live, move |tx| {
            Box::pin(async move { alarm::disable_receiver(tx, &disabled, REASON, now).await })
        })
        .await?;
    alarm::tell(&endpoint.account, endpoint.id, "dead", REASON);
    callbacks::mail_disabled(context.app(), &endpoint.account, &endpoint.url, DisableCause::Dead);
    hold_back::run(context.app(), &Waiting { endpoint_id: endpoint.id, url: None }).await?;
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
            // last acknowledged, given up since, failed lately, dead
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
