//! Reserves funds for a leg, and resizes the reservation while the leg lasts.

use std::collections::BTreeMap;

use yunling_domain::billing::{Direction, Money, Reservation, Shortfall, SpendingLimits};
use yunling_domain::{AccountId, CallId, Micros, NodeNumber, Number};
use yunling_store::attempts::{self, Attempt};
use yunling_store::billing::balances;
use yunling_store::{DatabaseTransaction, MergeableWrite, StoreError};

use crate::config::snapshot::Account;

/// The reservation that a leg needs before it starts.
#[derive(Debug, Clone)]
pub struct FundsRequest {
    pub reservation: Reservation,
    pub limits: SpendingLimits,
}

impl FundsRequest {
    /// Returns `None` if the account is not billed, or its tariff has no rate for the call.
    pub fn new(
        account: &Account,
        direction: Direction,
        called: &Number,
        at: Micros,
    ) -> Option<Self> {
        let billing = account.billing.as_ref()?;
        let rate = billing.tariff.find(direction, called, at)?;
        let reservation = Reservation::opening(billing.payer.clone(), rate);
        Some(Self { reservation, limits: billing.limits })
    }
}

/// Grants requests in order while funds last, and returns each one's shortfall, if any. The same
/// transaction must store each granted reservation with its leg, or [`release`] it.
///
/// # Errors
/// A database error.
pub async fn reserve(
    tx: &DatabaseTransaction,
    requests: &[(Option<&FundsRequest>, Micros)],
) -> Result<Vec<Option<Shortfall>>, StoreError> {
    let mut shortfalls = vec![None; requests.len()];
    let wanted = totals(requests.iter().filter_map(|(request, _)| Some(&(*request)?.reservation)));
    for (payer, total) in wanted {
        // Funds usually suffice, and then this is the only statement.
        let stored = balances::add_reserved(tx, payer, total).await?;
        let mut balance = stored;
        balance.reserved -= total;
        for (&(request, now), shortfall) in requests.iter().zip(&mut shortfalls) {
            if let Some(request) = request.filter(|request| request.reservation.payer == *payer) {
                let amount = request.reservation.amount();
                *shortfall = balance.check(amount, &request.limits, now).err();
                balance.reserved += if shortfall.is_none() { amount } else { Money::ZERO };
            }
        }
        if balance != stored {
            balances::save(tx, payer, &balance).await?;
        }
    }
    Ok(shortfalls)
}

/// Returns the funds of legs that will not be dialled.
///
/// # Errors
/// A database error.
pub async fn release(tx: &DatabaseTransaction, unused: &[Reservation]) -> Result<(), StoreError> {
    for (payer, total) in totals(unused) {
        balances::add_reserved(tx, payer, -total).await?;
    }
    Ok(())
}

/// Adds up reservations by payer, leaving out free ones.
pub(super) fn totals<'a>(
    reservations: impl IntoIterator<Item = &'a Reservation>,
) -> BTreeMap<&'a AccountId, Money> {
    let mut totals = BTreeMap::new();
    for reservation in reservations {
        *totals.entry(&reservation.payer).or_default() += reservation.amount();
    }
    totals.retain(|_, total| *total != Money::ZERO);
    totals
}

/// The write that extends a leg's reservation as far as funds allow, or reduces it to what an ended
/// leg has used. It is safe to repeat.
#[derive(Debug, Clone)]
pub struct Renewal {
    pub account: AccountId,
    pub call: CallId,
    pub node: NodeNumber,
    /// `None` for a leg that has ended unanswered.
    pub wanted_s: Option<u32>,
    /// The payer's current limits.
    pub limits: SpendingLimits,
    pub now: Micros,
}

impl Renewal {
    async fn write(&self, tx: &DatabaseTransaction) -> Result<Option<Reservation>, StoreError> {
        let row = attempts::for_call(tx, &self.account, &self.call).await?;
        let Some(Attempt { id, reservation: Some(old), .. }) = row else { return Ok(None) };
        let balance = balances::lock(tx, &old.payer).await?;
        let new = old.resized(self.wanted_s, balance.available(&self.limits, self.now));
        if new != *old {
            if !attempts::set_reservation(tx, &self.account, id, self.node, &new).await? {
                return Ok(None);
            }
            balances::add_reserved(tx, &old.payer, new.amount() - old.amount()).await?;
        }
        Ok(Some(new))
    }
}

impl MergeableWrite for Renewal {
    /// `None` if the node can no longer change the leg.
    type Output = Option<Reservation>;

    async fn write_all(
        tx: &DatabaseTransaction,
        renewals: &[Self],
    ) -> Result<Vec<Self::Output>, StoreError> {
        let mut reservations = Vec::new();
        for renewal in renewals {
            reservations.push(renewal.write(tx).await?);
        }
        Ok(reservations)
    }
}
