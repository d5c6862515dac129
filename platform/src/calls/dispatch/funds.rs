//! Holds back calls that can wait while they cannot be paid for. They then take no permit, and so
//! none of a trunk's calls per second. The balances here are only a recent view: the reservation
//! at dial time decides.

use std::collections::HashMap;

use parking_lot::Mutex;
use yunling_app::App;
use yunling_app::billing::funds::FundsCheck;
use yunling_domain::AccountId;
use yunling_domain::billing::{Balance, Money, Shortfall};
use yunling_store::StoreError;
use yunling_store::billing::balances;

/// How soon a call that waits for funds is checked again.
pub(crate) const FUNDS_POLL_MS: i64 = 200;
/// A payer is forgotten after this many refreshes without a waiting call.
const MAX_IDLE_REFRESHES: u8 = 25;

/// The balances of the payers that have calls waiting on this node.
#[derive(Debug, Default)]
pub(crate) struct RecentBalances(Mutex<HashMap<AccountId, RecentBalance>>);

#[derive(Debug, Default)]
struct RecentBalance {
    /// `None` until the first refresh.
    balance: Option<Balance>,
    /// What the calls started since the last refresh need, and those of the period before. The
    /// balance may not include their reservations yet.
    promised: [Money; 2],
    idle_refreshes: u8,
}

pub(crate) enum Unfunded {
    /// Live calls have reserved the funds, or the balance has not been read yet.
    ForNow,
    Exhausted(Shortfall),
}

impl RecentBalances {
    /// Returns why a call must not start now.
    pub(crate) fn check(&self, funds: Option<&FundsCheck>) -> Option<Unfunded> {
        let funds = funds?;
        let mut payers = self.0.lock();
        let recent = payers.entry(funds.payer().clone()).or_default();
        recent.idle_refreshes = 0;
        let Some(balance) = &recent.balance else { return Some(Unfunded::ForNow) };
        // Live calls count twice, which leaves each a renewal. New calls would otherwise take all
        // freed funds, and answered ones would be cut off while the account still has money.
        let promised: Money = recent.promised.into_iter().sum();
        let shortfall = funds.shortfall(balance, balance.reserved + promised.times(2))?;
        Some(if shortfall.is_temporary { Unfunded::ForNow } else { Unfunded::Exhausted(shortfall) })
    }

    /// Includes the payer in the next refreshes.
    pub(crate) fn watch(&self, payer: &AccountId) {
        self.0.lock().entry(payer.clone()).or_default().idle_refreshes = 0;
    }

    /// Counts a call that is starting.
    pub(crate) fn promise(&self, funds: Option<&FundsCheck>) {
        if let Some(funds) = funds
            && let Some(recent) = self.0.lock().get_mut(funds.payer())
        {
            recent.promised[0] += funds.needed();
        }
    }

    pub(super) async fn refresh(&self, app: &App) -> Result<(), StoreError> {
        self.0.lock().retain(|_, recent| {
            recent.idle_refreshes += 1;
            recent.idle_refreshes <= MAX_IDLE_REFRESHES
        });
        let payers: Vec<AccountId> = self.0.lock().keys().cloned().collect();
        for payer in payers {
            let balance = balances::get(app.store().reader(), &payer).await?;
            if let Some(recent) = self.0.lock().get_mut(&payer) {
                recent.balance = Some(balance);
                recent.promised = [Money::ZERO, recent.promised[0]];
            }
        }
        Ok(())
    }
}
