//! Reads the ledger for a statement. Every query follows its primary key, the payer and time.

use std::ops::Range;

use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Select,
};
use yunling_domain::billing::Money;
use yunling_domain::{AccountId, Micros};

use super::ledger::{EntryKind, LedgerEntry};
use crate::StoreError;
use crate::entity::billing::ledger_entry::{Column, Entity};

const OPERATOR_KINDS: [&str; 2] = [EntryKind::TopUp.as_str(), EntryKind::Adjustment.as_str()];

/// A payer's entries in a period.
#[derive(Debug, Clone)]
pub struct LedgerRange {
    pub payer: AccountId,
    /// Selects only this sub-account's charges.
    pub sub_account: Option<AccountId>,
    pub period: Range<Micros>,
}

impl LedgerRange {
    fn select(&self) -> Select<Entity> {
        let select = Entity::find()
            .filter(Column::Account.eq(self.payer.as_str()))
            .filter(Column::At.gte(self.period.start.0))
            .filter(Column::At.lt(self.period.end.0));
        match &self.sub_account {
            Some(account) => select.filter(Column::SubAccount.eq(account.as_str())),
            None => select,
        }
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LedgerTotals {
    /// The number of charges.
    pub legs: u64,
    /// Positive, unlike their entries.
    pub charges: Money,
    pub top_ups: Money,
    pub adjustments: Money,
}

impl std::ops::AddAssign for LedgerTotals {
    fn add_assign(&mut self, other: Self) {
        self.legs += other.legs;
        self.charges += other.charges;
        self.top_ups += other.top_ups;
        self.adjustments += other.adjustments;
    }
}

/// Returns the payer's last entry before `at`.
pub async fn last_before(
    connection: &impl ConnectionTrait,
    payer: &AccountId,
    at: Micros,
) -> Result<Option<LedgerEntry>, StoreError> {
    let earlier = Entity::find()
        .filter(Column::Account.eq(payer.as_str()))
        .filter(Column::At.lt(at.0))
        .order_by_desc(Column::At);
    earlier.one(connection).await?.map(LedgerEntry::try_from).transpose()
}

/// Sums the entries of the payer and of each of its sub-accounts.
pub async fn totals(
    connection: &impl ConnectionTrait,
    range: &LedgerRange,
) -> Result<Vec<(AccountId, LedgerTotals)>, StoreError> {
    let mut select = range.select().select_only().column(Column::SubAccount);
    for (name, kind, value) in [
        ("legs", EntryKind::Charge, "1"),
        ("charges", EntryKind::Charge, "-amount"),
        ("top_ups", EntryKind::TopUp, "amount"),
        ("adjustments", EntryKind::Adjustment, "amount"),
    ] {
        let kind = kind.as_str();
        let sum = format!("CAST(SUM(CASE kind WHEN '{kind}' THEN {value} ELSE 0 END) AS BIGINT)");
        select = select.column_as(Expr::cust(sum), name);
    }
    let rows: Vec<(Option<String>, i64, i64, i64, i64)> =
        select.group_by(Column::SubAccount).into_tuple().all(connection).await?;
    let rows = rows.into_iter().map(|(account, legs, charges, top_ups, adjustments)| {
        let [charges, top_ups, adjustments] = [charges, top_ups, adjustments].map(Money);
        let totals = LedgerTotals { legs: legs.unsigned_abs(), charges, top_ups, adjustments };
        (account.map_or_else(|| range.payer.clone(), AccountId::new), totals)
    });
    Ok(rows.collect())
}

/// Returns up to `limit` charges after the first `skip`, oldest first.
pub async fn charges(
    connection: &impl ConnectionTrait,
    range: &LedgerRange,
    skip: u64,
    limit: u64,
) -> Result<Vec<LedgerEntry>, StoreError> {
    // An equality could use the index of references, which is not in time order.
    let select = range.select().filter(Column::Kind.is_not_in(OPERATOR_KINDS));
    oldest_first(connection, select.offset(skip).limit(limit)).await
}

/// Returns up to `limit` top-ups and adjustments, oldest first.
pub async fn operator_entries(
    connection: &impl ConnectionTrait,
    range: &LedgerRange,
    limit: u64,
) -> Result<Vec<LedgerEntry>, StoreError> {
    let select = range.select().filter(Column::Kind.is_in(OPERATOR_KINDS));
    oldest_first(connection, select.limit(limit)).await
}

async fn oldest_first(
    connection: &impl ConnectionTrait,
    select: Select<Entity>,
) -> Result<Vec<LedgerEntry>, StoreError> {
    let rows = select.order_by_asc(Column::At).all(connection).await?;
    rows.into_iter().map(LedgerEntry::try_from).collect()
}
