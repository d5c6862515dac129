//! The write that must precede an INVITE. It applies the policy rules that need a lock, reserves
//! funds, and marks the row as invited.

use yunling_app::billing::reserve::{self, FundsRequest};
use yunling_app::compliance::callee_caps::{self, CapCheck};
use yunling_app::compliance::safeguards::{self, NumberCheck};
use yunling_domain::billing::Shortfall;
use yunling_domain::policy::Rule;
use yunling_domain::{AccountId, Micros};
use yunling_store::attempts::{self, Invite, NewAttempt};
use yunling_store::{DatabaseTransaction, MergeableWrite, StoreError};

use crate::calls::LEASE_MS;

/// The reason why an INVITE may not be sent.
#[derive(Debug, Clone, Copy)]
pub(super) enum Refusal {
    Callee(Rule),
    NoFunds(Shortfall),
}

/// What a leg must pass once. Failing over to another trunk is not a new call.
#[derive(Clone, Default)]
pub(super) struct DialChecks {
    pub(super) cap: Option<CapCheck>,
    pub(super) number: Option<NumberCheck>,
    pub(super) funds: Option<FundsRequest>,
}

#[derive(Clone)]
pub(super) enum InvitedRow {
    Stored(AccountId, i64),
    /// A leg that joins a running conversation.
    New(Box<NewAttempt>),
}

#[derive(Clone)]
pub(super) struct Invitation {
    pub(super) row: InvitedRow,
    pub(super) invite: Invite,
    pub(super) checks: Box<DialChecks>,
}

impl MergeableWrite for Invitation {
    /// The row ID, unless the leg is refused.
    type Output = Result<Result<i64, Refusal>, StoreError>;

    async fn write_all(
        tx: &DatabaseTransaction,
        all: &[Self],
    ) -> Result<Vec<Self::Output>, StoreError> {
        let refusals = run_checks(tx, all).await?;
        let stored = all.iter().zip(&refusals).filter_map(|(leg, refusal)| match &leg.row {
            InvitedRow::Stored(account, id) if refusal.is_none() => {
                Some((account, *id, &leg.invite))
            }
            _ => None,
        });
        let stored: Vec<_> = stored.collect();
        let mut marked = attempts::mark_all_invited(tx, &stored).await?.into_iter();
        let (mut outcomes, mut dialled, mut unused) = (Vec::new(), Vec::new(), Vec::new());
        for (Self { row, invite, checks }, refusal) in all.iter().zip(refusals) {
            let outcome = match (refusal, row) {
                (Some(refusal), _) => Ok(Err(refusal)),
                (None, InvitedRow::New(new)) => {
                    let lease_until = invite.at.plus_ms(LEASE_MS);
                    Ok(Ok(attempts::insert_invited(tx, new, invite, lease_until).await?))
                }
                (None, InvitedRow::Stored(_, id)) if marked.next() == Some(true) => Ok(Ok(*id)),
                (None, InvitedRow::Stored(_, id)) => {
                    unused.extend(invite.reservation.clone());
                    let reason = format!("attempt {id} is cancelled, answered or another node's");
                    Err(StoreError::Conflict(reason))
                }
            };
            if let (Ok(Ok(_)), Some(number)) = (&outcome, &checks.number) {
                dialled.push((number, invite.at));
            }
            outcomes.push(outcome);
        }
        safeguards::record_dialled(tx, &dialled).await?;
        reserve::release(tx, &unused).await?;
        Ok(outcomes)
    }
}

/// Returns each leg's refusal, and reserves funds for those that have none.
async fn run_checks(
    tx: &DatabaseTransaction,
    all: &[Invitation],
) -> Result<Vec<Option<Refusal>>, StoreError> {
    let mut refusals = vec![None; all.len()];
    let caps = remaining(all, &refusals, |checks| checks.cap.as_ref());
    for (is_capped, refusal) in
        callee_caps::check_with_lock(tx, &caps).await?.iter().zip(&mut refusals)
    {
        *refusal = is_capped.then_some(Refusal::Callee(Rule::CalleeCap));
    }
    let numbers = remaining(all, &refusals, |checks| checks.number.as_ref());
    for (rule, refusal) in
        safeguards::check_with_lock(tx, &numbers).await?.iter().zip(&mut refusals)
    {
        *refusal = refusal.or(rule.map(Refusal::Callee));
    }
    let funds = remaining(all, &refusals, |checks| checks.funds.as_ref());
    for (shortfall, refusal) in reserve::reserve(tx, &funds).await?.iter().zip(&mut refusals) {
        *refusal = refusal.or(shortfall.map(Refusal::NoFunds));
    }
    Ok(refusals)
}

/// Selects one check of each leg that has not been refused.
fn remaining<'a, T>(
    all: &'a [Invitation],
    refusals: &[Option<Refusal>],
    select: fn(&DialChecks) -> Option<&T>,
) -> Vec<(Option<&'a T>, Micros)> {
    let legs = all.iter().zip(refusals);
    legs.map(|(leg, refusal)| (select(&leg.checks).filter(|_| refusal.is_none()), leg.invite.at))
        .collect()
}
