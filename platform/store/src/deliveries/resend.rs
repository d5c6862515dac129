use sea_orm::sea_query::{Expr, ExprTrait};
use sea_orm::{
    ColumnTrait, Condition, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect,
    UpdateMany,
};
use yunling_domain::{AccountId, Micros};

use super::{DeliveryFilter, DeliveryState};
use crate::entity::deliveries::delivery::{Column, Entity};
use crate::{Cursor, StoreError};

/// The deliveries to resend.
#[derive(Debug, Clone)]
pub enum Resend {
    /// One delivery in any state, including delivered.
    One(String),
    /// The deliveries that match the filter. Only failing ones match unless it names a state.
    Matching(DeliveryFilter),
}

/// Builds an update that makes deliveries due at `now`, with the same ID and body and a fresh round
/// of retries.
fn due_again(account: &AccountId, now: Micros) -> UpdateMany<Entity> {
    Entity::update_many()
        .col_expr(Column::State, Expr::value(DeliveryState::Pending as i16))
        .col_expr(Column::NextAt, Expr::value(now.0))
        .col_expr(Column::Tries, Expr::value(0))
        .col_expr(Column::Version, Expr::cust("version + 1"))
        .col_expr(Column::DeliveredAt, Expr::value(Option::<i64>::None))
        .filter(Column::Account.eq(account.as_str()))
}

fn resend_condition(filter: &DeliveryFilter) -> Condition {
    let failing = filter.failing || filter.state.is_none();
    DeliveryFilter { failing, ..filter.clone() }.condition()
}

/// Makes one delivery due at `now`, whatever its state.
///
/// # Errors
/// [`StoreError::NotFound`] if the account has no such delivery.
pub async fn resend_one(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &str,
    now: Micros,
) -> Result<(), StoreError> {
    let changed = due_again(account, now).filter(Column::Id.eq(id)).exec(tx).await?;
    if changed.rows_affected == 0 { Err(StoreError::NotFound("delivery")) } else { Ok(()) }
}

/// Returns cursors for up to `limit` deliveries that the filter selects for resending, ordered by
/// creation time, starting after `after`.
pub async fn list_resendable(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &DeliveryFilter,
    after: Option<&Cursor>,
    limit: u64,
) -> Result<Vec<Cursor>, StoreError> {
    let after = after.map(|after| {
        Expr::tuple([Expr::col(Column::CreatedAt), Expr::col(Column::Id)])
            .gt(Expr::tuple([Expr::val(after.at.0), Expr::val(after.id.as_str())]))
    });
    let rows: Vec<(i64, String)> = Entity::find()
        .select_only()
        .columns([Column::CreatedAt, Column::Id])
        .filter(Column::Account.eq(account.as_str()))
        .filter(resend_condition(filter))
        .filter(Condition::all().add_option(after))
        .order_by_asc(Column::CreatedAt)
        .order_by_asc(Column::Id)
        .limit(limit)
        .into_tuple()
        .all(connection)
        .await?;
    Ok(rows.into_iter().map(|(at, id)| Cursor { at: Micros(at), id }).collect())
}

/// Makes those of `ids` that still match the filter due at `now`. Returns the number changed.
pub async fn resend_many(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    filter: &DeliveryFilter,
    ids: &[String],
    now: Micros,
) -> Result<u64, StoreError> {
    let changed = due_again(account, now)
        .filter(Column::Id.is_in(ids.iter().map(String::as_str)))
        .filter(resend_condition(filter))
        .exec(tx)
        .await?;
    Ok(changed.rows_affected)
}
