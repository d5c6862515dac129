//! Replaces ended legs' reservations with their charges, in the transaction that writes the CDRs.

use yunling_domain::billing::{Money, Reservation};
use yunling_domain::{AccountId, CallId};
use yunling_store::billing::balances;
use yunling_store::billing::ledger::{self, EntryKind, LedgerEntry};
use yunling_store::{DatabaseTransaction, StoreError};

use super::alerts::{self, LowBalance};
use super::balance::zone_of;
use super::reserve;
use crate::App;

/// A charge to be entered in the ledger.
pub(crate) struct LegCharge {
    pub(crate) payer: AccountId,
    pub(crate) account: AccountId,
    pub(crate) call: CallId,
    pub(crate) amount: Money,
}

/// Returns the low-balance alerts that it queued. Runs no statement if both lists are empty.
pub(crate) async fn settle(
    tx: &DatabaseTransaction,
    app: &App,
    released: &[Reservation],
    charges: &[&LegCharge],
) -> Result<Vec<LowBalance>, StoreError> {
    let mut payers = reserve::totals(released);
    for charge in charges {
        payers.entry(&charge.payer).or_default();
    }
    let (mut entries, mut low_balances) = (Vec::new(), Vec::new());
    for (payer, total) in payers {
        let stored = balances::add_reserved(tx, payer, -total).await?;
        let zone = zone_of(app, payer);
        let (mut balance, now) = (stored, app.clock().now());
        for charge in charges {
            if charge.payer == *payer {
                let at = balance.post_charge(charge.amount, zone, now);
                entries.push(LedgerEntry {
                    payer: payer.clone(),
                    at,
                    kind: EntryKind::Charge,
                    reference: charge.call.to_string(),
                    amount: -charge.amount,
                    balance: balance.amount,
                    sub_account: (charge.account != *payer).then(|| charge.account.clone()),
                    note: None,
                    actor: None,
                });
            }
        }
        if balance != stored {
            low_balances.extend(alerts::queue_if_low(tx, app, payer, &mut balance, now).await?);
            balances::save(tx, payer, &balance).await?;
        }
    }
    ledger::append(tx, &entries).await?;
    Ok(low_balances)
}
