//! Calls counted by quarters of an hour, so that nobody has to count call records: hours of every
//! zone are made of whole quarters.
//!
//! The transaction that ends a call adds a row to `call_tally`; no two calls wait for one another's row.
//! Such rows are [added up](platform_side::add_up) into `call_count` from time to time.
use std::collections::BTreeMap;

use sea_orm::{
    ActiveValue::{NotSet, Set},
    ConnectionTrait, EntityTrait, FromQueryResult,
};
use yunling_domain::{AccountId, Micros};

use crate::{
    StoreError, TimeRange, backend,
    calls::Cdr,
    entity::call_tally::{ActiveModel, Entity},
};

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

#[derive(FromQueryResult)]
struct Counted {
    at: i64,
    calls: i64,
    answered: i64,
    talk_s: i64,
}

/// Counts records that are being written.
pub(crate) async fn note(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    records: &[Cdr],
) -> Result<(), StoreError> {
    let mut quarters: BTreeMap<i64, (i64, i64, i64)> = BTreeMap::new();
    // A contact-centre call counts once, however many phones it rang.
    let is_counted = |record: &&Cdr| record.role.as_deref().is_none_or(|role| role == "customer");
    for record in records.iter().filter(is_counted) {
        let at = record.started_at.0;
        let (calls, answered, talk_s) = quarters.entry(at - at.rem_euclid(QUARTER_US)).or_default();
        *calls += 1;
        *answered += i64::from(record.result == 0);
        *talk_s += i64::from(record.duration_s);
    }
    if quarters.is_empty() {
        return Ok(());
    }
    let rows = quarters.into_iter().map(|(at, (calls, answered, talk_s))| ActiveModel {
        id: NotSet,
        account: Set(account.to_string()),
        at: Set(at),
        calls: Set(calls),
        answered: Set(answered),
        talk_s: Set(talk_s),
    });
    Entity::insert_many(rows).exec_without_returning(tx).await?;
    Ok(())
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
    // In one statement: a row that is added up meanwhile is in one of the two.
    let sql = "SELECT at, CAST(SUM(calls) AS BIGINT) AS calls, \
               CAST(SUM(answered) AS BIGINT) AS answered, CAST(SUM(talk_s) AS BIGINT) AS talk_s \
               FROM (SELECT at, calls, answered, talk_s FROM call_count \
                     WHERE account = ? AND at >= ? AND at < ? \
                     UNION ALL SELECT at, calls, answered, talk_s FROM call_tally \
                     WHERE account = ? AND at >= ? AND at < ?) AS counted \
               GROUP BY at ORDER BY at";
    let (from, to) = (range.from.map_or(i64::MIN, |at| at.0), range.to.map_or(i64::MAX, |at| at.0));
    let one = || [account.as_str().into(), from.into(), to.into()];
    let values = one().into_iter().chain(one()).collect();
    let statement = backend::statement(connection.get_database_backend(), sql, values);
    let rows = Counted::find_by_statement(statement).all(connection).await?;
    let count = |row: Counted| CallCount {
        at: Micros(row.at),
        calls: row.calls.unsigned_abs(),
        answered: row.answered.unsigned_abs(),
        talk_s: row.talk_s.unsigned_abs(),
    };
    Ok(rows.into_iter().map(count).collect())
}

/// What the platform needs across tenants.
pub mod platform_side {
    use std::collections::BTreeMap;

    use sea_orm::{ConnectionTrait, FromQueryResult};
    use yunling_domain::Micros;

    use crate::{StoreError, backend};

    #[derive(FromQueryResult)]
    struct Taken {
        account: String,
        at: i64,
        calls: i64,
        answered: i64,
        talk_s: i64,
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
            "DELETE FROM call_tally WHERE {some} RETURNING account, at, calls, answered, talk_s"
        );
        let statement = backend::statement(database, &sql, vec![i64::from(limit).into()]);
        let taken = Taken::find_by_statement(statement).all(tx).await?;
        let count = taken.len() as u64;
        // By key: two nodes that add up the same quarters must not wait for one another in a ring.
        let mut sums: BTreeMap<(String, i64), (i64, i64, i64)> = BTreeMap::new();
        for row in taken {
            let (calls, answered, talk_s) = sums.entry((row.account, row.at)).or_default();
            *calls += row.calls;
            *answered += row.answered;
            *talk_s += row.talk_s;
        }
        for ((account, at), (calls, answered, talk_s)) in sums {
            let sql = "INSERT INTO call_count (account, at, calls, answered, talk_s) \
                       VALUES (?, ?, ?, ?, ?) ON CONFLICT (account, at) DO UPDATE SET \
                       calls = call_count.calls + excluded.calls, \
                       answered = call_count.answered + excluded.answered, \
                       talk_s = call_count.talk_s + excluded.talk_s";
            let values =
                vec![account.into(), at.into(), calls.into(), answered.into(), talk_s.into()];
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
