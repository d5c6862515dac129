//! The append-only record of every change to a balance.

use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, Condition, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect,
    Select,
};
use yunling_domain::billing::Money;
use yunling_domain::{AccountId, Micros};

use crate::db::{backend, compare};
use crate::entity::billing::ledger_entry::{ActiveModel, Column, Entity, Model};
use crate::{Cursor, Page, PageRequest, StoreError, TimeRange};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EntryKind {
    Charge,
    TopUp,
    Adjustment,
}

impl EntryKind {
    const ALL: [Self; 3] = [Self::Charge, Self::TopUp, Self::Adjustment];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Charge => "charge",
            Self::TopUp => "top_up",
            Self::Adjustment => "adjustment",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LedgerEntry {
    pub payer: AccountId,
    /// Unique for the payer.
    pub at: Micros,
    pub kind: EntryKind,
    /// A charge's call ID, or the operator's reference. Unique for the payer and kind.
    pub reference: String,
    /// Negative for a charge.
    pub amount: Money,
    /// The balance after this entry.
    pub balance: Money,
    /// The account of a charged call, if that is not the payer.
    pub sub_account: Option<AccountId>,
    pub note: Option<String>,
    pub actor: Option<String>,
}

impl TryFrom<Model> for LedgerEntry {
    type Error = StoreError;

    fn try_from(row: Model) -> Result<Self, StoreError> {
        let kind = EntryKind::ALL.into_iter().find(|kind| kind.as_str() == row.kind);
        Ok(Self {
            kind: kind
                .ok_or(StoreError::Undecodable { table: "ledger_entry", detail: row.kind })?,
            payer: AccountId::new(row.account),
            at: Micros(row.at),
            reference: row.reference,
            amount: Money(row.amount),
            balance: Money(row.balance),
            sub_account: row.sub_account.map(AccountId::new),
            note: row.note,
            actor: row.actor,
        })
    }
}

/// All conditions must match.
#[derive(Debug, Clone, Default)]
pub struct LedgerFilter {
    pub kind: Option<EntryKind>,
    /// A sub-account, or the payer for its own entries.
    pub account: Option<AccountId>,
    pub reference: Option<String>,
    pub at: TimeRange,
}

impl LedgerFilter {
    /// Leaves out the reference.
    fn condition(&self, payer: &AccountId) -> Condition {
        let kind = self.kind.map(|kind| match kind {
            // Nearly every entry is a charge, so reading in time order beats sorting them all.
            EntryKind::Charge => compare::eq_unindexed(Column::Kind, kind.as_str()),
            // The partial index needs its condition as a literal.
            _ => Expr::cust(format!("kind <> 'charge' AND kind = '{}'", kind.as_str())),
        });
        let account = self.account.as_ref().map(|account| {
            if account == payer {
                Column::SubAccount.is_null()
            } else {
                Column::SubAccount.eq(account.as_str())
            }
        });
        compare::within(Column::At, self.at)
            .add(Column::Account.eq(payer.as_str()))
            .add_option(kind)
            .add_option(account)
    }
}

/// Lists a payer's entries, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    payer: &AccountId,
    filter: &LedgerFilter,
    page: &PageRequest,
) -> Result<Page<LedgerEntry>, StoreError> {
    let older = page.after.as_ref().map(|cursor| Column::At.lt(cursor.at.0));
    let query = Entity::find().filter(filter.condition(payer).add_option(older));
    let rows = match &filter.reference {
        Some(reference) => with_reference(connection, query, &EntryKind::ALL, reference).await?,
        None => query.order_by_desc(Column::At).limit(page.page_size() + 1).all(connection).await?,
    };
    let rows = rows.into_iter().map(LedgerEntry::try_from).collect::<Result<Vec<_>, _>>()?;
    Ok(Page::from_rows(rows, page, |entry| Cursor { at: entry.at, id: String::new() }))
}

/// Returns the top-up or adjustment with this reference.
pub async fn find_posting(
    connection: &impl ConnectionTrait,
    payer: &AccountId,
    reference: &str,
) -> Result<Option<LedgerEntry>, StoreError> {
    let query = Entity::find().filter(Column::Account.eq(payer.as_str()));
    let kinds = [EntryKind::TopUp, EntryKind::Adjustment];
    let mut rows = with_reference(connection, query, &kinds, reference).await?;
    rows.pop().map(LedgerEntry::try_from).transpose()
}

/// Returns the rows newest first. Each kind is looked up by the whole unique key: with `IN`, SQLite
/// scans the ledger if its statistics date from when the table was small.
async fn with_reference(
    connection: &impl ConnectionTrait,
    query: Select<Entity>,
    kinds: &[EntryKind],
    reference: &str,
) -> Result<Vec<Model>, StoreError> {
    let (query, mut rows) = (query.filter(Column::Reference.eq(reference)), Vec::new());
    for kind in kinds {
        rows.extend(query.clone().filter(Column::Kind.eq(kind.as_str())).one(connection).await?);
    }
    rows.sort_by_key(|row: &Model| std::cmp::Reverse(row.at));
    Ok(rows)
}

/// Appends entries. Their balances must be saved in the same transaction.
///
/// # Errors
/// [`StoreError::Conflict`] if a reference has been used.
pub async fn append(tx: &impl ConnectionTrait, entries: &[LedgerEntry]) -> Result<(), StoreError> {
    let row = |entry: &LedgerEntry| ActiveModel {
        account: Set(entry.payer.to_string()),
        at: Set(entry.at.0),
        kind: Set(entry.kind.as_str().to_owned()),
        reference: Set(entry.reference.clone()),
        amount: Set(entry.amount.0),
        balance: Set(entry.balance.0),
        sub_account: Set(entry.sub_account.as_ref().map(ToString::to_string)),
        note: Set(entry.note.clone()),
        actor: Set(entry.actor.clone()),
    };
    backend::insert_all(tx, entries.iter().map(row).collect()).await
}
