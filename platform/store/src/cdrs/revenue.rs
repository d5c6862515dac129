//! The operator's revenue and cost per 15-minute bucket, account and trunk. They are appended and
//! rolled up like [call counts](super::call_counts), and are never deleted.
use std::collections::{BTreeMap, HashMap};

use sea_orm::ActiveValue::{NotSet, Set};
use sea_orm::ConnectionTrait;
use yunling_domain::billing::Money;
use yunling_domain::{AccountId, ConversationId};

use super::call_counts::QUARTER_HOUR_US;
use super::calls::Cdr;
use crate::StoreError;
use crate::db::backend;
use crate::entity::cdrs::revenue_tally::ActiveModel;

/// Totals of the answered legs that have a charge or a cost.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RevenueTotals {
    pub legs: i64,
    pub talk_s: i64,
    pub revenue: Money,
    pub cost: Money,
    /// The legs without a cost rate.
    pub uncosted_legs: i64,
    /// Their part of `revenue`.
    pub uncosted_revenue: Money,
}

impl RevenueTotals {
    /// An upper bound if there are legs without a cost rate.
    pub fn margin(&self) -> Money {
        self.revenue - self.cost
    }

    /// The margin's share of the revenue, among the legs whose cost is known.
    pub fn margin_rate(&self) -> Option<f64> {
        let revenue = self.revenue - self.uncosted_revenue;
        (revenue > Money::ZERO).then(|| (revenue - self.cost).0 as f64 / revenue.0 as f64)
    }

    fn of_leg(leg: &Cdr) -> Self {
        let revenue = leg.charge.map_or(Money::ZERO, |charge| charge.amount);
        Self {
            legs: 1,
            talk_s: leg.duration_s.into(),
            revenue,
            cost: leg.cost.unwrap_or_default(),
            uncosted_legs: leg.cost.is_none().into(),
            uncosted_revenue: if leg.cost.is_none() { revenue } else { Money::ZERO },
        }
    }
}

impl std::ops::AddAssign for RevenueTotals {
    fn add_assign(&mut self, other: Self) {
        self.legs += other.legs;
        self.talk_s += other.talk_s;
        self.revenue += other.revenue;
        self.cost += other.cost;
        self.uncosted_legs += other.uncosted_legs;
        self.uncosted_revenue += other.uncosted_revenue;
    }
}

/// Adds new CDRs to the totals, with at most one statement.
pub(super) async fn add_cdrs(
    tx: &impl ConnectionTrait,
    records: &[(&AccountId, &Cdr)],
) -> Result<(), StoreError> {
    // As in the ledger, every leg counts at its conversation's end.
    let mut ends: HashMap<&ConversationId, i64> = HashMap::new();
    for (_, leg) in records {
        let end = ends.entry(&leg.conversation_id).or_default();
        *end = leg.ended_at.0.max(*end);
    }
    let mut buckets: BTreeMap<(i64, &AccountId, &str), RevenueTotals> = BTreeMap::new();
    for &(account, leg) in records {
        if leg.is_rated() && leg.answered_at.is_some() {
            let at = ends[&leg.conversation_id] / QUARTER_HOUR_US * QUARTER_HOUR_US;
            let trunk = leg.trunk.as_deref().unwrap_or_default();
            *buckets.entry((at, account, trunk)).or_default() += RevenueTotals::of_leg(leg);
        }
    }
    let rows = buckets
        .into_iter()
        .map(|((at, account, trunk), sum)| ActiveModel {
            id: NotSet,
            at: Set(at),
            account: Set(account.to_string()),
            trunk: Set(trunk.to_owned()),
            legs: Set(sum.legs),
            talk_s: Set(sum.talk_s),
            revenue: Set(sum.revenue.0),
            cost: Set(sum.cost.0),
            uncosted_legs: Set(sum.uncosted_legs),
            uncosted_revenue: Set(sum.uncosted_revenue.0),
        })
        .collect();
    backend::insert_all(tx, rows).await
}

/// Cross-tenant operations.
pub mod cross_tenant {
    use std::collections::BTreeMap;
    use std::ops::Range;

    use sea_orm::{ConnectionTrait, EntityTrait};
    use yunling_domain::billing::Money;
    use yunling_domain::{AccountId, Micros};

    use super::RevenueTotals;
    use crate::StoreError;
    use crate::db::backend;
    use crate::entity::cdrs::revenue_total::{Entity, Model};

    const SUMMED: [&str; 6] =
        ["legs", "talk_s", "revenue", "cost", "uncosted_legs", "uncosted_revenue"];

    fn columns() -> String {
        format!("at, account, trunk, {}", SUMMED.join(", "))
    }

    const fn totals(row: &Model) -> RevenueTotals {
        RevenueTotals {
            legs: row.legs,
            talk_s: row.talk_s,
            revenue: Money(row.revenue),
            cost: Money(row.cost),
            uncosted_legs: row.uncosted_legs,
            uncosted_revenue: Money(row.uncosted_revenue),
        }
    }

    /// Sums the buckets that start in `period`. One statement reads both tables, so that a row
    /// that is rolled up concurrently counts once.
    pub async fn by_account_and_trunk(
        connection: &impl ConnectionTrait,
        period: Range<Micros>,
    ) -> Result<Vec<(RevenueTotals, AccountId, String)>, StoreError> {
        let sums = SUMMED.map(|name| format!("CAST(SUM({name}) AS BIGINT) AS {name}")).join(", ");
        let [rolled_up, pending] = ["revenue_total", "revenue_tally"]
            .map(|table| format!("SELECT {} FROM {table} WHERE at >= ? AND at < ?", columns()));
        let sql = format!(
            "SELECT MIN(at) AS at, account, trunk, {sums} \
             FROM ({rolled_up} UNION ALL {pending}) AS counted GROUP BY account, trunk"
        );
        let values = backend::values![period.start.0, period.end.0, period.start.0, period.end.0];
        let statement = backend::statement(connection.get_database_backend(), &sql, values);
        let rows = Entity::find().from_raw_sql(statement).all(connection).await?.into_iter();
        Ok(rows.map(|row| (totals(&row), AccountId::new(row.account), row.trunk)).collect())
    }

    /// Moves up to `limit` rows from `revenue_tally` into `revenue_total`. Returns the number moved.
    pub async fn roll_up(tx: &impl ConnectionTrait, limit: u32) -> Result<u64, StoreError> {
        let (database, columns) = (tx.get_database_backend(), columns());
        let is_picked =
            backend::in_unlocked_rows(database, "id", "SELECT id FROM revenue_tally LIMIT ?");
        let sql = format!("DELETE FROM revenue_tally WHERE {is_picked} RETURNING {columns}");
        let statement = backend::statement(database, &sql, vec![i64::from(limit).into()]);
        let tallies = Entity::find().from_raw_sql(statement).all(tx).await?;
        // Sorted by key, so that two nodes updating the same buckets cannot deadlock.
        let mut sums: BTreeMap<(i64, &str, &str), RevenueTotals> = BTreeMap::new();
        for row in &tallies {
            *sums.entry((row.at, &row.account, &row.trunk)).or_default() += totals(row);
        }
        let added = SUMMED.map(|name| format!("{name} = revenue_total.{name} + excluded.{name}"));
        let sql = format!(
            "INSERT INTO revenue_total ({columns}) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?) \
             ON CONFLICT (at, account, trunk) DO UPDATE SET {}",
            added.join(", ")
        );
        for ((at, account, trunk), sum) in sums {
            let mut values = backend::values![at, account, trunk, sum.legs, sum.talk_s];
            let amounts = [sum.revenue.0, sum.cost.0, sum.uncosted_legs, sum.uncosted_revenue.0];
            values.extend(amounts.map(sea_orm::Value::from));
            backend::execute(tx, &sql, values).await?;
        }
        Ok(tallies.len() as u64)
    }
}
