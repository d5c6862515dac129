//! Pauses a batch or campaign whose next call cannot be paid for, and detects when it can.
//!
//! The pause stores that call's numbers, and the feeds price them again on every sweep. No change
//! of balance, limit, tariff or date therefore needs to announce itself.

use std::collections::HashMap;

use yunling_domain::Number;
use yunling_domain::billing::{Money, Shortfall};
use yunling_store::StoreError;
use yunling_store::attempts::NewAttempt;
use yunling_store::billing::balances;

use super::funds::FundsCheck;
use crate::App;
use crate::requests::control::{self, PlatformPause};

/// Pauses the row's batch or campaign until legs to `numbers` can be paid for.
pub async fn pause_unpaid(app: &App, row: &NewAttempt, numbers: &[Number], shortfall: Shortfall) {
    let numbers: Vec<String> = numbers.iter().map(Number::stored).collect();
    control::pause_with(app, row, shortfall.code().name, Some(numbers.join(","))).await;
}

/// Returns the pauses for funds whose reason no longer holds, each with the reason that now does.
pub(crate) async fn outdated(
    app: &App,
    pauses: Vec<PlatformPause>,
) -> Result<Vec<(PlatformPause, Option<&'static str>)>, StoreError> {
    let (config, now) = (app.config(), app.clock().now());
    let (mut known, mut outdated) = (HashMap::new(), Vec::new());
    for pause in pauses {
        let (Some(numbers), Some(account)) =
            (&pause.unpaid_numbers, config.account(&pause.account))
        else {
            continue;
        };
        let numbers: Vec<Number> = numbers.split(',').flat_map(Number::parse_dialable).collect();
        let mut reason = None;
        if let Some(funds) = FundsCheck::new(account, &numbers, now) {
            let balance = match known.get(funds.payer()) {
                Some(balance) => *balance,
                None => balances::get(app.store().reader(), funds.payer()).await?,
            };
            known.insert(funds.payer().clone(), balance);
            let lasting =
                funds.shortfall(&balance, Money::ZERO).filter(|short| !short.is_temporary);
            reason = lasting.map(|shortfall| shortfall.code().name);
        }
        if reason != Some(pause.reason.as_str()) {
            outdated.push((pause, reason));
        }
    }
    Ok(outdated)
}
