//! Keys that sign users' access tokens, stored sealed.
use sea_orm::ActiveValue::Set;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter};
use yunling_domain::Micros;

use crate::StoreError;
use crate::entity::accounts::signing_key::{ActiveModel, Column, Entity};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SigningKey {
    /// The key ID that tokens carry.
    pub id: String,
    /// The sealed key material.
    pub sealed: String,
    pub created_at: Micros,
}

/// Loads all keys, unordered.
pub async fn load(connection: &impl ConnectionTrait) -> Result<Vec<SigningKey>, StoreError> {
    let rows = Entity::find().all(connection).await?;
    let keys = rows.into_iter().map(|row| SigningKey {
        id: row.id,
        sealed: row.sealed,
        created_at: Micros(row.created_at),
    });
    Ok(keys.collect())
}

/// Stores a key, and deletes those created before the cutoff, whose tokens have all expired.
pub async fn insert(
    tx: &impl ConnectionTrait,
    key: &SigningKey,
    delete_before: Micros,
) -> Result<(), StoreError> {
    Entity::delete_many().filter(Column::CreatedAt.lt(delete_before.0)).exec(tx).await?;
    let row = ActiveModel {
        id: Set(key.id.clone()),
        sealed: Set(key.sealed.clone()),
        created_at: Set(key.created_at.0),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}
