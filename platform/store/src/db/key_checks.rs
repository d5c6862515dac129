//! Check values of the keys that hash and seal the database's secrets. A starting node uses them to
//! detect a key file that belongs to another database.
use std::collections::BTreeMap;

use sea_orm::ActiveValue::Set;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter};

use crate::StoreError;
use crate::entity::meta::{ActiveModel, Column, Entity};

const PREFIX: &str = "key_check:";

/// Returns all stored check values, by key name.
pub async fn load(connection: &impl ConnectionTrait) -> Result<BTreeMap<String, i64>, StoreError> {
    let rows = Entity::find().filter(Column::Key.starts_with(PREFIX)).all(connection).await?;
    let checks = rows
        .into_iter()
        .filter_map(|row| row.key.strip_prefix(PREFIX).map(|name| (name.to_owned(), row.value)));
    Ok(checks.collect())
}

/// Stores a key's check value.
///
/// # Errors
/// [`StoreError::Conflict`] if the key already has one.
pub async fn insert(tx: &impl ConnectionTrait, name: &str, check: i64) -> Result<(), StoreError> {
    let row = ActiveModel { key: Set(format!("{PREFIX}{name}")), value: Set(check) };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}
