//! Calls counted by quarters of an hour, so that nobody has to count call records: hours of every
//! zone are made of whole quarters.
//!
//! The transaction that ends a call adds a row to `call_tally`; no two calls wait for one another's row.
//! Such rows are [added up](platform_side::add_up) into `call_count` from time to time.
use std::collections::BTreeMap;

use sea_orm::{
    ActiveValue::{NotSet, Set},
    ConnectionTrait, TryGetable, Value,
};
use yunling_domain::{AccountId, Micros};

use crate::{StoreError, TimeRange, backend, calls::Cdr, entity::call_tally::ActiveModel};

/// What is counted together, microseconds.
pub const QUARTER_US: i64 = 900_000_000;

/// The calls that began in one quarter of an hour.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CallCount {
    /// When the quarter began.
    pub at: Micros,
    /// Call records.
    pub calls: u64,
    /// Those of calls that were answered.
    pub answered: u64,
    /// From their answers to their ends, seconds.
    pub talk_s: u64,
}

/// Sums over some calls.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Usage {
    /// Call records.
    pub calls: i64,
    /// Answered calls.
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

/// Which of an account's calls are summed.
#[derive(Debug, Clone, Copy)]
pub struct UsageFilter<'a> {
    /// The quarters that begin in this range.
    pub range: TimeRange,
    /// Only this application's.
    pub application: Option<&'a str>,
}

/// Counts records that are being written.
pub(crate) async fn note(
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
        let at = record.started_at.0 - record.started_at.0.rem_euclid(QUARTER_US);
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

/// The account's quarters with calls, oldest first.
///
/// # Errors
/// Those of a read.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    range: TimeRange,
) -> Result<Vec<CallCount>, StoreError> {
    let quarters =
        by_quarter(connection, account, UsageFilter { range, application: None }).await?;
    let count = |(at, usage): (Micros, Usage)| CallCount {
        at,
        calls: usage.calls.unsigned_abs(),
        answered: usage.answered.unsigned_abs(),
        talk_s: usage.talk_s.unsigned_abs(),
    };
    Ok(quarters.into_iter().map(count).collect())
}

/// Usage by quarter of an hour, oldest first.
///
/// # Errors
/// Those of a read.
pub async fn by_quarter(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: UsageFilter<'_>,
) -> Result<Vec<(Micros, Usage)>, StoreError> {
    let rows: Vec<(i64, Usage)> = sums(connection, account, filter, "at").await?;
    Ok(rows.into_iter().map(|(at, usage)| (Micros(at), usage)).collect())
}

/// Usage by application ID, which is empty if unknown.
///
/// # Errors
/// Those of a read.
pub async fn by_application(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: UsageFilter<'_>,
) -> Result<Vec<(String, Usage)>, StoreError> {
    sums(connection, account, filter, "application").await
}

/// Usage by call type, which is empty if unknown.
///
/// # Errors
/// Those of a read.
pub async fn by_kind(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: UsageFilter<'_>,
) -> Result<Vec<(String, Usage)>, StoreError> {
    sums(connection, account, filter, "kind").await
}

/// One statement reads both tables, so a row that is added up meanwhile counts once.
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
    let only = if filter.application.is_some() { " AND application = ?" } else { "" };
    let rows = |table: &str| {
        format!(
            "SELECT {key}, calls, answered, talk_s, billable_min FROM {table} \
             WHERE account = ? AND at >= ? AND at < ?{only}"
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

/// What the platform needs across tenants.
pub mod platform_side {
    use std::collections::BTreeMap;

    use sea_orm::{ConnectionTrait, FromQueryResult};
    use yunling_domain::Micros;

    use super::Usage;
    use crate::{StoreError, backend};

    #[derive(FromQueryResult)]
    struct Taken {
        account: String,
        at: i64,
        application: String,
        kind: String,
        calls: i64,
        answered: i64,
        talk_s: i64,
        billable_min: i64,
    }

    /// Adds at most `limit` rows up. Gives how many.
    ///
    /// # Errors
    /// Those of a write.
    pub async fn add_up(tx: &impl ConnectionTrait, limit: u32) -> Result<u64, StoreError> {
        let database = tx.get_database_backend();
        // Of several nodes that add up at the same time each takes rows of its own.
        let some = backend::among(database, "id", "SELECT id FROM call_tally LIMIT ?");
        let sql = format!(
            "DELETE FROM call_tally WHERE {some} \
             RETURNING account, at, application, kind, calls, answered, talk_s, billable_min"
        );
        let statement = backend::statement(database, &sql, vec![i64::from(limit).into()]);
        let taken = Taken::find_by_statement(statement).all(tx).await?;
        let count = taken.len() as u64;
        // By key: two nodes that add up the same quarters must not wait for one another in a ring.
        let mut sums: BTreeMap<(String, i64, String, String), Usage> = BTreeMap::new();
        for Taken { account, at, application, kind, calls, answered, talk_s, billable_min } in taken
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

    /// Deletes counts of quarters before `before`, at most `limit` of them. Gives how many.
    ///
    /// # Errors
    /// Those of a write.
    pub async fn purge(
        tx: &impl ConnectionTrait,
        before: Micros,
        limit: u32,
    ) -> Result<u64, StoreError> {
        let sql = "DELETE FROM call_count WHERE (account, at) IN \
                   (SELECT account, at FROM call_count WHERE at < ? LIMIT ?)";
        let values = vec![before.0.into(), i64::from(limit).into()];
        let statement = backend::statement(tx.get_database_backend(), sql, values);
        Ok(tx.execute_raw(statement).await?.rows_affected())
    }
}
