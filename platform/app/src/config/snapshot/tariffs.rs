//! Tariffs, and how each account pays. A tariff can be far larger than all other documents
//! together, so it is read only when it has changed.

use std::collections::BTreeMap;
use std::sync::Arc;

use chrono_tz::Tz;
use yunling_domain::billing::{Money, SpendingLimits, Tariff};
use yunling_domain::{AccountId, Micros};
use yunling_store::StoreError;
use yunling_store::config::resources::{self, Resource};

use super::ConfigSnapshot;
use crate::App;
use crate::config::documents::{BillingDoc, ResourceKind, TariffDoc};

/// How an account's calls are paid for.
#[derive(Debug)]
pub struct Billing {
    /// The account whose balance is charged: this one, or its parent.
    pub payer: AccountId,
    pub tariff_name: Arc<str>,
    pub tariff: Arc<Tariff>,
    pub limits: SpendingLimits,
    /// The threshold of the low-balance alert.
    pub low_balance: Option<Money>,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct StoredTariff {
    /// The version and the time. A tariff that is deleted and created again repeats its versions.
    revision: (i64, Micros),
    pub(crate) title: Option<String>,
    pub(crate) rates: Arc<Tariff>,
}

impl StoredTariff {
    fn compile(row: Resource, zone: Tz) -> Self {
        let revision = (row.version, row.updated_at);
        match serde_json::from_value::<TariffDoc>(row.doc) {
            Ok(doc) => Self {
                revision,
                title: doc.title.map(|title| title.to_string()),
                rates: Arc::new(doc.rates.iter().map(|rate| rate.to_row(zone)).collect()),
            },
            Err(error) => {
                tracing::error!(key = row.key, %error, "skipped an unreadable tariff: apply it again");
                Self { revision, ..Self::default() }
            }
        }
    }
}

/// Every tariff, by name.
#[derive(Debug, Default)]
pub(crate) struct Tariffs(BTreeMap<String, StoredTariff>);

impl Tariffs {
    pub(super) async fn read(app: &App) -> Result<Self, StoreError> {
        let (reader, kind) = (app.store().reader(), ResourceKind::Tariff.as_str());
        let (current, zone) = (app.config(), app.settings().zone.0);
        let mut tariffs = BTreeMap::new();
        for (name, revision) in resources::revisions(reader, kind, "").await? {
            let cached = current.tariffs.0.get(&name).filter(|cached| cached.revision == revision);
            if let Some(cached) = cached {
                tariffs.insert(name, cached.clone());
            } else if let Some(row) = resources::get(reader, kind, "", &name).await? {
                tariffs.insert(name, StoredTariff::compile(row, zone));
            }
        }
        Ok(Self(tariffs))
    }

    /// A missing tariff has no rates, so that outbound calls are refused instead of being free.
    pub(super) fn rates(&self, name: &str) -> Arc<Tariff> {
        self.0.get(name).map(|tariff| Arc::clone(&tariff.rates)).unwrap_or_default()
    }

    pub(super) fn billing(&self, payer: &AccountId, doc: &BillingDoc, zone: Tz) -> Billing {
        let [credit, daily, monthly, low_balance] =
            [doc.credit_limit, doc.daily_limit, doc.monthly_limit, doc.low_balance]
                .map(|amount| amount.map(|amount| amount.get()));
        Billing {
            payer: payer.clone(),
            tariff_name: doc.tariff.as_str().into(),
            tariff: self.rates(doc.tariff.as_str()),
            limits: SpendingLimits { credit: credit.unwrap_or_default(), daily, monthly, zone },
            low_balance,
        }
    }
}

impl ConfigSnapshot {
    /// Returns the tariff by which an account is charged, or `None` if its billing is off.
    pub fn tariff_of(&self, account: &AccountId) -> Option<&Tariff> {
        Some(&self.account(account)?.billing.as_ref()?.tariff)
    }

    pub(crate) fn tariffs(&self) -> &BTreeMap<String, StoredTariff> {
        &self.tariffs.0
    }
}
