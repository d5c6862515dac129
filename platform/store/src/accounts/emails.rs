//! Emails queued for the mail server, at most one per link in [`invitations`](crate::accounts::invitations).
//! They are stored sealed and deleted with their link, so a dead link is never sent.
use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use yunling_domain::Micros;

use crate::StoreError;
use crate::entity::accounts::letter::{ActiveModel, Column, Entity, Model};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueuedEmail {
    /// The ID of the email's link.
    pub id: String,
    /// The recipient and the content, sealed.
    pub sealed: String,
    pub tries: u32,
    /// The earliest time of the next try.
    pub due_at: Micros,
    /// When the link expires.
    pub expires_at: Micros,
}

impl From<Model> for QueuedEmail {
    fn from(row: Model) -> Self {
        Self {
            id: row.id,
            sealed: row.sealed,
            tries: row.tries.unsigned_abs(),
            due_at: Micros(row.due_at),
            expires_at: Micros(row.expires_at),
        }
    }
}

/// Stores an email for an existing link. Fails if the link has since been used or withdrawn.
pub async fn insert(tx: &impl ConnectionTrait, new: &QueuedEmail) -> Result<(), StoreError> {
    let row = ActiveModel {
        id: Set(new.id.clone()),
        sealed: Set(new.sealed.clone()),
        tries: Set(new.tries.cast_signed()),
        due_at: Set(new.due_at.0),
        expires_at: Set(new.expires_at.0),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}

/// Returns up to `limit` due emails, longest due first.
pub async fn due(
    connection: &impl ConnectionTrait,
    now: Micros,
    limit: u64,
) -> Result<Vec<QueuedEmail>, StoreError> {
    let rows = Entity::find()
        .filter(Column::DueAt.lte(now.0))
        .order_by_asc(Column::DueAt)
        .limit(limit)
        .all(connection)
        .await?;
    Ok(rows.into_iter().map(QueuedEmail::from).collect())
}

/// Claims an email and schedules its retry.
///
/// Returns false if it is already claimed or deleted.
pub async fn claim(
    tx: &impl ConnectionTrait,
    email: &QueuedEmail,
    retry_at: Micros,
) -> Result<bool, StoreError> {
    let claimed = Entity::update_many()
        .col_expr(Column::Tries, Expr::value(email.tries.saturating_add(1).cast_signed()))
        .col_expr(Column::DueAt, Expr::value(retry_at.0))
        .filter(Column::Id.eq(email.id.as_str()))
        .filter(Column::DueAt.eq(email.due_at.0))
        .exec(tx)
        .await?;
    Ok(claimed.rows_affected == 1)
}

/// Deletes an email that was sent or abandoned.
pub async fn delete(tx: &impl ConnectionTrait, id: &str) -> Result<(), StoreError> {
    Entity::delete_many().filter(Column::Id.eq(id)).exec(tx).await?;
    Ok(())
}
