//! Lists ledger entries, and posts the operator's top-ups and adjustments.

use serde_json::json;
use yunling_domain::AccountId;
use yunling_domain::billing::{Balance, Money};
use yunling_domain::error_code::{BAD_PARAMETER, CONFLICT, NOT_FOUND};
use yunling_store::accounts::audit::{self, AuditEntry};
use yunling_store::billing::balances;
use yunling_store::billing::ledger::{self, EntryKind, LedgerEntry, LedgerFilter};
use yunling_store::{DatabaseTransaction, Page, PageRequest, StoreError, WritePriority};

use super::alerts::{self, LowBalance};
use super::balance::zone_of;
use crate::auth::{Granted, Operator, ReadBilling};
use crate::config::yaml::Text;
use crate::requests::idempotency::IdempotentOutcome;
use crate::{App, AppError};

/// Ten billion yuan, far below the amount at which arithmetic would saturate.
const MAX_BALANCE: Money = Money(10_i64.pow(16));

/// Lists the account's entries, newest first. A sub-account whose parent pays gets its own charges
/// in the parent's ledger; their `balance` must not be shown to it.
///
/// # Errors
/// A database error.
pub async fn list(
    app: &App,
    principal: &Granted<ReadBilling>,
    mut filter: LedgerFilter,
    page: &PageRequest,
) -> Result<Page<LedgerEntry>, AppError> {
    let own = principal.account();
    let parent = paying_parent(app, own);
    if parent.is_some() && filter.account.get_or_insert_with(|| own.clone()) != own {
        return Ok(Page { rows: Vec::new(), next: None });
    }
    Ok(ledger::list(app.store().reader(), parent.as_ref().unwrap_or(own), &filter, page).await?)
}

fn paying_parent(app: &App, account: &AccountId) -> Option<AccountId> {
    let payer = app.config().account(account)?.billing.as_ref()?.payer.clone();
    (payer != *account).then_some(payer)
}

/// A validated top-up or adjustment.
#[derive(Debug, Clone)]
pub struct Posting {
    kind: EntryKind,
    amount: Money,
    reference: String,
    note: Option<String>,
}

impl Posting {
    /// # Errors
    /// `BAD_PARAMETER`.
    pub fn top_up(amount: Money, reference: &str, note: &str) -> Result<Self, AppError> {
        if amount <= Money::ZERO {
            let detail = "expected more than 0: to deduct an amount, make an adjustment";
            return Err(AppError::field(BAD_PARAMETER, "amount", detail));
        }
        Ok(Self { kind: EntryKind::TopUp, ..Self::adjustment(amount, reference, note)? })
    }

    /// # Errors
    /// `BAD_PARAMETER`.
    pub fn adjustment(amount: Money, reference: &str, note: &str) -> Result<Self, AppError> {
        if amount == Money::ZERO {
            return Err(AppError::field(
                BAD_PARAMETER,
                "amount",
                "expected an amount other than 0",
            ));
        }
        Ok(Self {
            kind: EntryKind::Adjustment,
            amount,
            reference: parse_text::<64>("reference", reference)?,
            note: (!note.trim().is_empty()).then(|| parse_text::<200>("note", note)).transpose()?,
        })
    }

    fn replay(&self, first: LedgerEntry) -> Result<IdempotentOutcome<LedgerEntry>, AppError> {
        if (first.kind, first.amount) != (self.kind, self.amount) {
            let detail = format!("already used for another entry, of {} yuan", first.amount);
            return Err(AppError::field(CONFLICT, "reference", detail));
        }
        Ok(IdempotentOutcome { outcome: first, replayed: true })
    }
}

fn parse_text<const MAX: usize>(field: &str, text: &str) -> Result<String, AppError> {
    let parsed = text.parse::<Text<MAX>>();
    Ok(parsed.map_err(|detail| AppError::field(BAD_PARAMETER, field, detail))?.to_string())
}

enum Posted {
    Now(LedgerEntry, Option<LowBalance>),
    Earlier(LedgerEntry),
    OutOfRange,
}

/// Adds an entry to an account's ledger, once per reference. Billing need not be on, so
/// that an account can be funded before its first charged call.
///
/// # Errors
/// `NOT_FOUND`; `CONFLICT` if the reference was used for another entry, or the account's parent
/// pays for it; `BAD_PARAMETER` if the balance would be too large.
pub async fn post(
    app: &App,
    operator: &Operator,
    payer: &AccountId,
    posting: &Posting,
) -> Result<IdempotentOutcome<LedgerEntry>, AppError> {
    let reader = app.store().reader();
    // A repeat succeeds even if the account has changed since.
    if let Some(first) = ledger::find_posting(reader, payer, &posting.reference).await? {
        return posting.replay(first);
    }
    if let Some(parent) = paying_parent(app, payer) {
        return Err(AppError::new(CONFLICT).with_detail(format!(
            "this sub-account spends the balance of {parent}: use that account, or give the sub-account its own billing"
        )));
    }
    // A deleted account's debt can still be paid, and its funds refunded.
    let is_configured = app.config().account(payer).is_some();
    if !is_configured && balances::get(reader, payer).await? == Balance::default() {
        return Err(AppError::new(NOT_FOUND).with_detail("account not found"));
    }
    let owned = (app.clone(), operator.clone(), payer.clone(), posting.clone());
    let posted = app.store().writer().write(WritePriority::Live, move |tx| {
        let (app, operator, payer, posting) = owned;
        Box::pin(async move { append(tx, &app, &operator, payer, posting).await })
    });
    match posted.await? {
        Posted::Now(entry, alert) => {
            if let Some(alert) = alert {
                alert.notify(app);
            }
            Ok(IdempotentOutcome { outcome: entry, replayed: false })
        }
        Posted::Earlier(first) => posting.replay(first),
        Posted::OutOfRange => {
            let detail = format!("a balance or debt cannot exceed {MAX_BALANCE} yuan");
            Err(AppError::field(BAD_PARAMETER, "amount", detail))
        }
    }
}

async fn append(
    tx: &DatabaseTransaction,
    app: &App,
    operator: &Operator,
    payer: AccountId,
    Posting { kind, amount, reference, note }: Posting,
) -> Result<Posted, StoreError> {
    // The lock comes first, so that the lookup sees what another node has just posted.
    let mut balance = balances::lock(tx, &payer).await?;
    if let Some(first) = ledger::find_posting(tx, &payer, &reference).await? {
        return Ok(Posted::Earlier(first));
    }
    let at = balance.post(amount, zone_of(app, &payer), app.clock().now());
    if !(-MAX_BALANCE..=MAX_BALANCE).contains(&balance.amount) {
        return Ok(Posted::OutOfRange);
    }
    let alert = if amount < Money::ZERO {
        alerts::queue_if_low(tx, app, &payer, &mut balance, at).await?
    } else {
        alerts::rearm(app, &payer, &mut balance);
        None
    };
    balances::save(tx, &payer, &balance).await?;
    let action = if kind == EntryKind::TopUp { "balance.top_up" } else { "balance.adjust" };
    let change = AuditEntry {
        at,
        account: payer.clone(),
        actor: operator.actor().to_owned(),
        action: action.to_owned(),
        object: format!("account/{payer}"),
        detail: json!({ "amount": amount.to_string(), "reference": reference, "note": note }),
    };
    audit::append(tx, &change).await?;
    let (balance, actor) = (balance.amount, Some(change.actor));
    let entry =
        LedgerEntry { payer, at, kind, reference, amount, balance, sub_account: None, note, actor };
    ledger::append(tx, std::slice::from_ref(&entry)).await?;
    Ok(Posted::Now(entry, alert))
}
