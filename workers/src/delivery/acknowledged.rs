//! Records acknowledged callbacks, many to a statement.

use std::collections::{BTreeMap, HashMap};

use yunling_domain::Micros;
use yunling_store::deliveries::platform_side::{Acknowledged, acknowledge};
use yunling_store::endpoints::platform_side::is_any_disabled;
use yunling_store::{DatabaseTransaction, Merge, StoreError};

use super::alarm::{self, Address};
use super::record::Record;

/// What is noted of one.
#[derive(Debug, Clone)]
pub(crate) struct Fact {
    told: Acknowledged,
    address: Address,
    ended_at: Micros,
}

impl Fact {
    pub(crate) fn of(record: &Record) -> Self {
        let delivery = &record.delivery;
        Self {
            told: Acknowledged {
                id: delivery.caused.id.clone(),
                endpoint_id: delivery.endpoint_id,
                version: record.version,
                attempt: record.attempt.clone(),
            },
            address: Address::of(delivery),
            ended_at: record.ended_at,
        }
    }
}

impl Merge for Fact {
    type Output = ();

    /// A receiver or an address that was disabled is in use again.
    async fn write_all(tx: &DatabaseTransaction, facts: &[Self]) -> Result<Vec<()>, StoreError> {
        let told: Vec<Acknowledged> = facts.iter().map(|fact| fact.told.clone()).collect();
        acknowledge(tx, &told).await?;
        let mut accounts: HashMap<_, BTreeMap<&Address, Micros>> = HashMap::new();
        for fact in facts {
            accounts.entry(&fact.address.account).or_default().insert(&fact.address, fact.ended_at);
        }
        for (account, addresses) in accounts {
            if is_any_disabled(tx, account).await? {
                for (address, now) in addresses {
                    alarm::enable(tx, address, now).await?;
                }
            }
        }
        Ok(vec![(); facts.len()])
    }
}
