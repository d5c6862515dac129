//! Stores acknowledged callbacks in bulk, because database round trips are most of a callback's
//! cost.
use std::collections::{BTreeSet, HashSet};

use sea_orm::sea_query::Expr;
use sea_orm::{ConnectionTrait, EntityTrait, QueryFilter, Value};

use super::deliverer::DeliveryAttempt;
use crate::StoreError;
use crate::db::backend;
use crate::entity::deliveries::endpoint::{Column as Receiver, Entity as Receivers};

/// A callback that its receiver has acknowledged.
#[derive(Debug, Clone)]
pub struct Acknowledged {
    /// The delivery's ID.
    pub id: String,
    pub endpoint_id: i64,
    /// The delivery's version after the claim.
    pub version: i64,
    pub attempt: DeliveryAttempt,
}

/// Stores successful attempts and resets their receivers' failure counts. Each attempt is always
/// stored, but its delivery is marked delivered only if unchanged since the claim.
///
/// # Errors
/// Fails, storing nothing, if any of the deliveries has been deleted.
pub async fn acknowledge(
    tx: &impl ConnectionTrait,
    acks: &[Acknowledged],
) -> Result<(), StoreError> {
    if acks.is_empty() {
        return Ok(());
    }
    let mut rows: Vec<[Value; 4]> = Vec::new();
    for ack in acks {
        let at = ack.attempt.at;
        let end = at.plus_ms(ack.attempt.latency_ms.into());
        rows.push([ack.id.as_str().into(), ack.version.into(), at.0.into(), end.0.into()]);
    }
    let update = "UPDATE delivery SET state = 1, version = version + 1, tries = tries + 1, \
                  next_at = new_at, delivered_at = new_end";
    // The `+` stops SQLite from scanning every pending row through the `state = 0` index.
    let condition = "version = new_version AND +state = 0";
    let _: HashSet<String> =
        backend::update_from(tx, "new_id, new_version, new_at, new_end", rows, update, condition)
            .await?;

    let attempts: Vec<_> = acks.iter().map(|ack| (ack.id.as_str(), &ack.attempt)).collect();
    insert_attempts(tx, &attempts).await?;

    let receivers: BTreeSet<i64> = acks.iter().map(|ack| ack.endpoint_id).collect();
    Receivers::update_many()
        .col_expr(Receiver::ConsecutiveFailures, Expr::value(0))
        .col_expr(Receiver::FailingSince, Expr::value(Option::<i64>::None))
        .col_expr(Receiver::LastError, Expr::value(Option::<String>::None))
        .filter(sea_orm::ColumnTrait::is_in(&Receiver::Id, receivers))
        // Usually no row matches, so none is locked against other nodes.
        .filter(Expr::cust("(consecutive_failures <> 0 OR failing_since IS NOT NULL)"))
        .exec(tx)
        .await?;
    Ok(())
}

/// Appends each attempt to its delivery's history. Each delivery may appear only once.
pub(super) async fn insert_attempts(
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
            attempt.response_head.clone().into(),
        ]
    });
    let none = || Value::from(None::<String>);
    let empty = ["".into(), 0_i64.into(), None::<i16>.into(), 0_i64.into(), none(), none()];
    let (rows, values) = backend::values_list(rows, &empty);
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
