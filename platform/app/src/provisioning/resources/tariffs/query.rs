use std::sync::Arc;

use serde_json::Value;
use yunling_domain::billing::TariffRow;
use yunling_domain::error_code::INTERNAL;

use crate::auth::{Granted, Operator, ReadBilling};
use crate::config::documents::{RatePrefix, TariffDoc};
use crate::requests::fields::bad_field;
use crate::{App, AppError};

#[derive(Debug)]
pub struct TariffSummary {
    pub name: String,
    pub title: Option<String>,
    pub rates: usize,
    /// The accounts that are charged by it, including sub-accounts.
    pub accounts: usize,
    pub trunks: usize,
}

/// Returns every tariff, ordered by name.
pub fn summaries(app: &App, _: &Operator) -> Vec<TariffSummary> {
    let config = app.config();
    let summaries = config.tariffs().iter().map(|(name, tariff)| {
        let billings = config.accounts().filter_map(|account| account.billing.as_ref());
        let costs = config.trunks().filter_map(|trunk| trunk.cost_tariff.as_ref());
        TariffSummary {
            name: name.clone(),
            title: tariff.title.clone(),
            rates: tariff.rates.rows().count(),
            accounts: billings.filter(|billing| *billing.tariff_name == **name).count(),
            trunks: costs.filter(|cost| Arc::ptr_eq(cost, &tariff.rates)).count(),
        }
    });
    summaries.collect()
}

/// Returns the current and future rates by which the account is charged, ordered by direction,
/// prefix and date. `filter` selects those that can apply to numbers that start with it.
///
/// # Errors
/// `BAD_PARAMETER` if `filter` is not a prefix.
pub fn selling_rates(
    app: &App,
    principal: &Granted<ReadBilling>,
    filter: Option<&str>,
) -> Result<Vec<TariffRow>, AppError> {
    let filter = filter.filter(|text| !text.trim().is_empty()).unwrap_or("*").parse::<RatePrefix>();
    let filter = filter.map_err(|problem| bad_field("prefix", problem))?.0;
    let filter = filter.map(|prefix| prefix.to_string());
    let overlaps = |row: &&TariffRow| {
        filter.as_ref().zip(row.prefix.as_ref()).is_none_or(|(filter, prefix)| {
            let prefix = prefix.to_string();
            prefix.starts_with(filter) || filter.starts_with(&prefix)
        })
    };
    let (config, now) = (app.config(), app.clock().now());
    let Some(tariff) = config.tariff_of(principal.account()) else { return Ok(Vec::new()) };
    let mut rows: Vec<&TariffRow> = tariff.rows().filter(overlaps).collect();
    rows.sort_unstable_by_key(|&row| (row.direction, &row.prefix, row.effective_from));
    let histories = rows.chunk_by(|a, b| (a.direction, &a.prefix) == (b.direction, &b.prefix));
    let listed = histories.flat_map(|history| {
        let started = history.partition_point(|row| row.effective_from <= Some(now));
        &history[started.saturating_sub(1)..]
    });
    Ok(listed.map(|&row| row.clone()).collect())
}

pub(super) fn parse_tariff(document: Value) -> Result<TariffDoc, AppError> {
    serde_json::from_value(document).map_err(|error| {
        tracing::error!(%error, "failed to read a stored tariff");
        AppError::new(INTERNAL)
    })
}
