//! Acknowledged callbacks, many at once: each statement goes to the database and back, and that is most
//! of what a callback costs.
use std::collections::{BTreeSet, HashSet};

use sea_orm::{ConnectionTrait, EntityTrait, QueryFilter, Value, sea_query::Expr};

use super::deliverer::DeliveryAttempt;
use crate::{
    StoreError, backend,
    entity::endpoint::{Column as Receiver, Entity as Receivers},
};

/// A callback that its receiver has acknowledged.
#[derive(Debug, Clone)]
pub struct Acknowledged {
    /// The delivery.
    pub id: String,
    /// Its receiver.
    pub endpoint_id: i64,
    /// The version that the claim gave it.
    pub version: i64,
    /// How it went.
    pub attempt: DeliveryAttempt,
}

/// Stores attempts that succeeded. Each is kept in any case; the delivery is done where it is still as
/// it was claimed. The receivers' counts of failures start anew.
///
/// # Errors
/// Those of a write; nothing is stored where one of the deliveries is gone.
pub async fn acknowledge(
    tx: &impl ConnectionTrait,
    told: &[Acknowledged],
) -> Result<(), StoreError> {
    if told.is_empty() {
        return Ok(());
    }
    let mut rows: Vec<[Value; 4]> = Vec::new();
    for one in told {
        let at = one.attempt.at;
        let end = at.plus_ms(one.attempt.latency_ms.into());
        rows.push([one.id.as_str().into(), one.version.into(), at.0.into(), end.0.into()]);
    }
    // The plus keeps SQLite from walking through all that waits, by the index of `state = 0`.
    let update = "UPDATE delivery SET state = 1, version = version + 1, tries = tries + 1, \
                  next_at = new_at, delivered_at = new_end FROM given \
                  WHERE version = new_version AND +state = 0";
    let _: HashSet<String> =
        backend::update_from(tx, "new_id, new_version, new_at, new_end", rows, update).await?;

    let attempts: Vec<_> = told.iter().map(|one| (one.id.as_str(), &one.attempt)).collect();
    keep(tx, &attempts).await?;

    let receivers: BTreeSet<i64> = told.iter().map(|one| one.endpoint_id).collect();
    Receivers::update_many()
        .col_expr(Receiver::ConsecutiveFailures, Expr::value(0))
        .col_expr(Receiver::FailingSince, Expr::value(Option::<i64>::None))
        .col_expr(Receiver::LastError, Expr::value(Option::<String>::None))
        .filter(sea_orm::ColumnTrait::is_in(&Receiver::Id, receivers))
        // Nearly always there is nothing to change, and no row to lock for other nodes.
        .filter(Expr::cust("(consecutive_failures <> 0 OR failing_since IS NOT NULL)"))
        .exec(tx)
        .await?;
    Ok(())
}

/// Stores attempts, each as the next one of its delivery. No two may be of the same one.
pub(super) async fn keep(
    tx: &impl ConnectionTrait,
    attempts: &[(&str, &DeliveryAttempt)],
) -> Result<(), StoreError> {
    let rows = attempts.iter().map(|(id, attempt)| {
        let status = attempt.status.map(|status| i16::try_from(status).unwrap_or(i16::MAX));
        [
            (*id).into(),
            attempt.at.0.into(),
            status.into(),
            i64::from(attempt.latency_ms).into(),
            attempt.error.clone().into(),
            attempt.answer_head.clone().into(),
        ]
    });
    let none = || Value::from(None::<String>);
    let empty = ["".into(), 0_i64.into(), None::<i16>.into(), 0_i64.into(), none(), none()];
    let (rows, values) = backend::rows(rows, &empty);
    let sql = format!(
        "WITH tried (tried_id, at, status, latency_ms, error, answer_head) AS (VALUES {rows}) \
         INSERT INTO delivery_attempt (delivery_id, n, at, status, latency_ms, error, answer_head) \
         SELECT tried_id, \
         (SELECT COALESCE(MAX(n), 0) + 1 FROM delivery_attempt WHERE delivery_id = tried_id), \
         at, status, latency_ms, error, answer_head FROM tried WHERE tried_id <> ''"
    );
    tx.execute_raw(backend::statement(tx.get_database_backend(), &sql, values)).await?;
    Ok(())
}
