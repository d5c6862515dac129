//! Reads balances for tenants and the operator.

use std::sync::Arc;

use chrono_tz::Tz;
use yunling_domain::billing::{Balance, Direction, Money};
use yunling_domain::policy::Rule;
use yunling_domain::{AccountId, Micros};
use yunling_store::billing::balances;

use crate::auth::{Granted, Operator, ReadBilling};
use crate::config::snapshot::{Account, Billing};
use crate::{App, AppError};

#[derive(Debug)]
pub struct BalanceView {
    pub account: AccountId,
    pub name: String,
    pub funding: Funding,
}

/// How an account's calls are paid for.
#[derive(Debug)]
pub enum Funding {
    /// Calls are free. The account has a balance if its ledger has entries.
    Off(Option<Balance>),
    Own(OwnFunds),
    /// The parent pays, and its balance is not the sub-account's to see.
    Parent(Arc<Billing>),
    /// The account was deleted with funds or a debt.
    Deleted(Balance),
}

#[derive(Debug)]
pub struct OwnFunds {
    pub billing: Arc<Billing>,
    pub balance: Balance,
    pub available: Money,
    pub spent_today: Money,
    pub spent_this_month: Money,
    pub is_low: bool,
    /// The rule that refuses even the cheapest outbound call, whatever live calls release.
    pub blocked_by: Option<Rule>,
}

/// Returns the account's billing terms if it pays for itself.
pub(super) fn own_billing(account: &Account) -> Option<&Arc<Billing>> {
    account.billing.as_ref().filter(|billing| billing.payer == account.id)
}

/// Returns the alert threshold if the balance is low.
pub(super) fn reached_threshold(billing: &Billing, balance: &Balance) -> Option<Money> {
    billing.low_balance.filter(|threshold| balance.amount + billing.limits.credit <= *threshold)
}

/// Returns the zone of a payer's days and months.
pub(super) fn zone_of(app: &App, payer: &AccountId) -> Tz {
    app.config().account(payer).map_or(app.settings().zone.0, |payer| {
        payer.billing.as_ref().map_or(payer.zone, |billing| billing.limits.zone)
    })
}

fn blocking_rule(billing: &Billing, balance: Balance, now: Micros) -> Option<Rule> {
    let idle = Balance { reserved: Money::ZERO, ..balance };
    let available = idle.available(&billing.limits, now);
    let outbound = billing
        .tariff
        .rows()
        .filter(|row| row.direction == Direction::Outbound && row.effective_from <= Some(now));
    let mut prices = outbound
        .map(|row| row.rate.opening_amount())
        .filter(|price| *price > Money::ZERO)
        .peekable();
    let can_call = prices.peek().is_none() || prices.any(|price| price <= available);
    if can_call && available > Money::ZERO {
        return None;
    }
    idle.check(available + Money(1), &billing.limits, now).err().map(|shortfall| shortfall.rule)
}

fn view(account: &Account, balance: Balance, now: Micros) -> BalanceView {
    let funding = match account.billing.clone() {
        None => Funding::Off((balance != Balance::default()).then_some(balance)),
        Some(billing) if billing.payer != account.id => Funding::Parent(billing),
        Some(billing) => {
            let (spent_today, spent_this_month) = balance.spent(billing.limits.zone, now);
            Funding::Own(OwnFunds {
                available: balance.available(&billing.limits, now),
                is_low: reached_threshold(&billing, &balance).is_some(),
                blocked_by: blocking_rule(&billing, balance, now),
                spent_today,
                spent_this_month,
                balance,
                billing,
            })
        }
    };
    BalanceView { account: account.id.clone(), name: account.name.clone(), funding }
}

/// Returns the account's balance.
///
/// # Errors
/// A database error.
pub async fn get(app: &App, principal: &Granted<ReadBilling>) -> Result<BalanceView, AppError> {
    let id = principal.account();
    let balance = balances::get(app.store().reader(), id).await?;
    Ok(app.config().account(id).map_or_else(
        || deleted_view(id.clone(), balance),
        |account| view(account, balance, app.clock().now()),
    ))
}

fn deleted_view(account: AccountId, balance: Balance) -> BalanceView {
    BalanceView { name: account.to_string(), account, funding: Funding::Deleted(balance) }
}

/// Returns every account's balance, by sid.
///
/// # Errors
/// A database error.
pub async fn list(app: &App, _: &Operator) -> Result<Vec<BalanceView>, AppError> {
    let mut stored = balances::cross_tenant::all(app.store().reader()).await?;
    let (config, now) = (app.config(), app.clock().now());
    let mut views: Vec<_> = config
        .accounts()
        .map(|account| view(account, stored.remove(&account.id).unwrap_or_default(), now))
        .collect();
    let deleted = stored.into_iter().filter(|(_, balance)| balance.amount != Money::ZERO);
    views.extend(deleted.map(|(account, balance)| deleted_view(account, balance)));
    views.sort_unstable_by(|a, b| a.account.cmp(&b.account));
    Ok(views)
}
