//! Disables the pending deliveries of a disabled receiver or URL. They are read and updated in
//! chunks, because a dead receiver may have millions of rows.
use sea_orm::sea_query::{Expr, ExprTrait};
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use yunling_domain::Micros;

use super::DeliveryState;
use crate::entity::deliveries::delivery::{Column, Entity};
use crate::{Cursor, StoreError};

/// Selects the pending deliveries of one receiver.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PendingFilter {
    pub endpoint_id: i64,
    /// One of the receiver's URLs; `None` for all.
    pub url: Option<String>,
}

/// Returns cursors for up to `limit` pending deliveries, ordered by due time, starting after
/// `after`.
pub async fn list_pending(
    connection: &impl ConnectionTrait,
    filter: &PendingFilter,
    after: Option<&Cursor>,
    limit: u64,
) -> Result<Vec<Cursor>, StoreError> {
    let after = after.map(|after| {
        Expr::tuple([Expr::col(Column::NextAt), Expr::col(Column::Id)])
            .gt(Expr::tuple([Expr::val(after.at.0), Expr::val(after.id.as_str())]))
    });
    let mut find = Entity::find()
        .select_only()
        .columns([Column::NextAt, Column::Id])
        .filter(Column::EndpointId.eq(filter.endpoint_id))
        .filter(Expr::cust("state = 0"));
    if let Some(url) = &filter.url {
        find = find.filter(Column::Url.eq(url.as_str()));
    }
    if let Some(after) = after {
        find = find.filter(after);
    }
    let rows: Vec<(i64, String)> = find
        .order_by_asc(Column::NextAt)
        .order_by_asc(Column::Id)
        .limit(limit)
        .into_tuple()
        .all(connection)
        .await?;
    Ok(rows.into_iter().map(|(at, id)| Cursor { at: Micros(at), id }).collect())
}

/// Disables those of `ids` that are still pending. Returns the number disabled.
pub async fn disable_pending(tx: &impl ConnectionTrait, ids: &[String]) -> Result<u64, StoreError> {
    let updated = Entity::update_many()
        .col_expr(Column::State, Expr::value(DeliveryState::Disabled as i16))
        .col_expr(Column::Version, Expr::cust("version + 1"))
        .filter(Column::Id.is_in(ids.iter().map(String::as_str)))
        .filter(Expr::cust("state = 0"))
        .exec(tx)
        .await?;
    Ok(updated.rows_affected)
}
