//! Records acknowledged callbacks, many per statement.

use std::collections::{BTreeMap, HashMap};

use yunling_domain::Micros;
use yunling_store::deliveries::cross_tenant::{Acknowledged, acknowledge};
use yunling_store::deliveries::endpoints::cross_tenant::is_any_disabled;
use yunling_store::{DatabaseTransaction, MergeableWrite, StoreError};

use super::endpoint_status::{self, Destination};
use super::record::AttemptRecord;

/// The write for one acknowledged callback.
#[derive(Debug, Clone)]
pub(crate) struct AcknowledgedWrite {
    acknowledged: Acknowledged,
    destination: Destination,
    ended_at: Micros,
}

impl AcknowledgedWrite {
    pub(crate) fn new(record: &AttemptRecord) -> Self {
        let delivery = &record.delivery;
        Self {
            acknowledged: Acknowledged {
                id: delivery.event.id.clone(),
                endpoint_id: delivery.endpoint_id,
                version: record.version,
                attempt: record.attempt.clone(),
            },
            destination: Destination::from_delivery(delivery),
            ended_at: record.ended_at,
        }
    }
}

impl MergeableWrite for AcknowledgedWrite {
    type Output = ();

    /// Also re-enables any of these receivers and URLs that were disabled.
    async fn write_all(tx: &DatabaseTransaction, writes: &[Self]) -> Result<Vec<()>, StoreError> {
        let acknowledged: Vec<Acknowledged> =
            writes.iter().map(|write| write.acknowledged.clone()).collect();
        acknowledge(tx, &acknowledged).await?;
        let mut accounts: HashMap<_, BTreeMap<&Destination, Micros>> = HashMap::new();
        for write in writes {
            accounts
                .entry(&write.destination.account)
                .or_default()
                .insert(&write.destination, write.ended_at);
        }
        for (account, destinations) in accounts {
            if is_any_disabled(tx, account).await? {
                for (destination, now) in destinations {
                    endpoint_status::enable(tx, destination, now).await?;
                }
            }
        }
        Ok(vec![(); writes.len()])
    }
}
