//! Call counts per 15-minute bucket, so that reports need not count CDRs. An hour in any time zone
//! consists of whole buckets.
//!
//! The transaction that ends a call appends a row to `call_tally`, so calls never contend for a
//! row. These rows are periodically [rolled up](cross_tenant::roll_up) into `call_count`.
use std::collections::BTreeMap;

use sea_orm::ActiveValue::{NotSet, Set};
use sea_orm::{ConnectionTrait, TryGetable, Value};
use yunling_domain::{AccountId, Micros};

use crate::cdrs::calls::Cdr;
use crate::db::backend;
use crate::entity::cdrs::call_tally::ActiveModel;
use crate::{StoreError, TimeRange};

/// The length of a bucket, in microseconds.
pub const QUARTER_HOUR_US: i64 = 900_000_000;

/// Totals of the calls that started in one 15-minute bucket.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CallCount {
    /// The start of the bucket.
    pub at: Micros,
    /// The number of calls. A contact-centre call counts once.
    pub calls: u64,
    pub answered: u64,
    /// Talk time, in seconds.
    pub talk_s: u64,
}

/// Totals over a set of calls.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Usage {
    /// The number of calls. A contact-centre call counts once.
    pub calls: i64,
    pub answered: i64,
    /// Talk time, in seconds.
    pub talk_s: i64,
    /// Talk time with each leg rounded up to whole minutes.
    pub billable_min: i64,
}

impl std::ops::AddAssign for Usage {
    fn add_assign(&mut self, other: Self) {
        self.calls += other.calls;
        self.answered += other.answered;
        self.talk_s += other.talk_s;
        self.billable_min += other.billable_min;
    }
}

/// Selects the calls to sum.
#[derive(Debug, Clone, Copy)]
pub struct UsageFilter<'a> {
    /// Selects the buckets that start in this range.
    pub range: TimeRange,
    pub application: Option<&'a str>,
}

/// Adds new CDRs to the counts.
pub(crate) async fn add_cdrs(
    tx: &impl ConnectionTrait,
    records: &[(&AccountId, &Cdr)],
) -> Result<(), StoreError> {
    let mut quarters: BTreeMap<(&AccountId, i64, &str, &str), Usage> = BTreeMap::new();
    for &(account, record) in records {
        // A contact-centre call counts once, however many phones it rang. An agent's leg over a trunk
        // is still billable.
        let is_counted = record.role.as_deref().is_none_or(|role| role == "customer");
        if !is_counted && record.trunk.is_none() {
            continue;
        }
        let at = record.started_at.0 - record.started_at.0.rem_euclid(QUARTER_HOUR_US);
        let usage = quarters
            .entry((account, at, record.application.as_str(), record.kind.as_str()))
            .or_default();
        usage.billable_min += i64::from(record.duration_s.div_ceil(60));
        if is_counted {
            usage.calls += 1;
            usage.answered += i64::from(record.result == 0);
            usage.talk_s += i64::from(record.duration_s);
        }
    }
    let rows = quarters
        .into_iter()
        .map(|((account, at, application, kind), usage)| ActiveModel {
            id: NotSet,
            account: Set(account.to_string()),
            at: Set(at),
            application: Set(application.to_owned()),
            kind: Set(kind.to_owned()),
            calls: Set(usage.calls),
            answered: Set(usage.answered),
            talk_s: Set(usage.talk_s),
            billable_min: Set(usage.billable_min),
        })
        .collect();
    backend::insert_all(tx, rows).await
}

/// Returns the account's non-empty buckets, oldest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    range: TimeRange,
) -> Result<Vec<CallCount>, StoreError> {
    let quarters =
        by_quarter_hour(connection, account, UsageFilter { range, application: None }).await?;
    let count = |(at, usage): (Micros, Usage)| CallCount {
        at,
        calls: usage.calls.unsigned_abs(),
        answered: usage.answered.unsigned_abs(),
        talk_s: usage.talk_s.unsigned_abs(),
    };
    Ok(quarters.into_iter().map(count).collect())
}

/// Returns usage per 15-minute bucket, oldest first.
pub async fn by_quarter_hour(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: UsageFilter<'_>,
) -> Result<Vec<(Micros, Usage)>, StoreError> {
    let rows: Vec<(i64, Usage)> = sums(connection, account, filter, "at").await?;
    Ok(rows.into_iter().map(|(at, usage)| (Micros(at), usage)).collect())
}

/// Returns usage per application ID. The ID is empty if unknown.
pub async fn by_application(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: UsageFilter<'_>,
) -> Result<Vec<(String, Usage)>, StoreError> {
    sums(connection, account, filter, "application").await
}

/// Returns usage per call type. The type is empty if unknown.
pub async fn by_kind(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: UsageFilter<'_>,
) -> Result<Vec<(String, Usage)>, StoreError> {
    sums(connection, account, filter, "kind").await
}

/// Reads both tables in one statement, so that a row rolled up concurrently counts once.
async fn sums<K: TryGetable>(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: UsageFilter<'_>,
    key: &str,
) -> Result<Vec<(K, Usage)>, StoreError> {
    let from = filter.range.from.map_or(i64::MIN, |at| at.0);
    let to = filter.range.to.map_or(i64::MAX, |at| at.0);
    let mut values: Vec<Value> = vec![account.as_str().into(), from.into(), to.into()];
    values.extend(filter.application.map(Value::from));
    values.extend_from_within(..);
    let application_filter = if filter.application.is_some() { " AND application = ?" } else { "" };
    let rows = |table: &str| {
        format!(
            "SELECT {key}, calls, answered, talk_s, billable_min FROM {table} \
             WHERE account = ? AND at >= ? AND at < ?{application_filter}"
        )
    };
    let sql = format!(
        "SELECT {key}, CAST(SUM(calls) AS BIGINT), CAST(SUM(answered) AS BIGINT), \
         CAST(SUM(talk_s) AS BIGINT), CAST(SUM(billable_min) AS BIGINT) \
         FROM ({} UNION ALL {}) AS counted GROUP BY {key} ORDER BY {key}",
        rows("call_count"),
        rows("call_tally"),
    );
    let rows: Vec<(K, i64, i64, i64, i64)> = backend::query(connection, &sql, values).await?;
    Ok(rows
        .into_iter()
        .map(|(key, calls, answered, talk_s, billable_min)| {
            (key, Usage { calls, answered, talk_s, billable_min })
        })
        .collect())
}

/// Cross-tenant operations.
pub mod cross_tenant {
    use std::collections::BTreeMap;

    use sea_orm::sea_query::{Expr, ExprTrait};
    use sea_orm::{
        ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QuerySelect, QueryTrait,
    };
    use yunling_domain::Micros;

    use super::Usage;
    use crate::StoreError;
    use crate::db::backend;
    use crate::entity::cdrs::call_count::{Column, Entity, Model};

    /// Moves up to `limit` rows from `call_tally` into `call_count`. Returns the number moved.
    pub async fn roll_up(tx: &impl ConnectionTrait, limit: u32) -> Result<u64, StoreError> {
        let database = tx.get_database_backend();
        // Concurrent nodes take disjoint rows.
        let is_picked =
            backend::in_unlocked_rows(database, "id", "SELECT id FROM call_tally LIMIT ?");
        let sql = format!(
            "DELETE FROM call_tally WHERE {is_picked} \
             RETURNING account, at, application, kind, calls, answered, talk_s, billable_min"
        );
        let statement = backend::statement(database, &sql, vec![i64::from(limit).into()]);
        // The returned columns are those of `call_count`.
        let tallies = Entity::find().from_raw_sql(statement).all(tx).await?;
        let count = tallies.len() as u64;
        // Sorted by key, so that two nodes updating the same buckets cannot deadlock.
        let mut sums: BTreeMap<(String, i64, String, String), Usage> = BTreeMap::new();
        for Model { account, at, application, kind, calls, answered, talk_s, billable_min } in
            tallies
        {
            *sums.entry((account, at, application, kind)).or_default() +=
                Usage { calls, answered, talk_s, billable_min };
        }
        for ((account, at, application, kind), sum) in sums {
            let sql = "INSERT INTO call_count \
                       (account, at, application, kind, calls, answered, talk_s, billable_min) \
                       VALUES (?, ?, ?, ?, ?, ?, ?, ?) \
                       ON CONFLICT (account, at, application, kind) DO UPDATE SET \
                       calls = call_count.calls + excluded.calls, \
                       answered = call_count.answered + excluded.answered, \
                       talk_s = call_count.talk_s + excluded.talk_s, \
                       billable_min = call_count.billable_min + excluded.billable_min";
            let Usage { calls, answered, talk_s, billable_min } = sum;
            let values = backend::values![
                account,
                at,
                application,
                kind,
                calls,
                answered,
                talk_s,
                billable_min
            ];
            tx.execute_raw(backend::statement(database, sql, values)).await?;
        }
        Ok(count)
    }

    /// Deletes up to `limit` buckets older than `before`. Returns the number of rows deleted.
    pub async fn purge(
        tx: &impl ConnectionTrait,
        before: Micros,
        limit: u32,
    ) -> Result<u64, StoreError> {
        let bucket = [Column::Account, Column::At];
        let expired = Entity::find()
            .select_only()
            .columns(bucket)
            .filter(Column::At.lt(before.0))
            .limit(u64::from(limit))
            .into_query();
        let is_expired = Expr::tuple(bucket.map(Expr::col)).in_subquery(expired);
        Ok(Entity::delete_many().filter(is_expired).exec(tx).await?.rows_affected)
    }
}
