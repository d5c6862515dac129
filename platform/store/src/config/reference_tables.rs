//! The national calendar and the mobile-area table. Each is one row, so an import takes effect
//! whole. They belong to the platform, so there is no account parameter.
use sea_orm::ActiveValue::Set;
use sea_orm::{ConnectionTrait, EntityTrait, QuerySelect};
use yunling_domain::Micros;

use super::resources;
use crate::StoreError;
use crate::entity::reference_table::{ActiveModel, Column, Entity};

/// Identifies a table's contents. The version alone would not, because a promoted standby can
/// issue it again.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Revision {
    pub version: i64,
    pub updated_at: Micros,
}

/// Returns a table's revision without reading its contents.
pub async fn revision(
    connection: &impl ConnectionTrait,
    name: &str,
) -> Result<Option<Revision>, StoreError> {
    let select =
        Entity::find_by_id(name).select_only().columns([Column::Version, Column::UpdatedAt]);
    let row = select.into_tuple::<(i64, i64)>().one(connection).await?;
    Ok(row.map(|(version, at)| Revision { version, updated_at: Micros(at) }))
}

pub async fn load(
    connection: &impl ConnectionTrait,
    name: &str,
) -> Result<Option<(Revision, Vec<u8>)>, StoreError> {
    let row = Entity::find_by_id(name).one(connection).await?;
    Ok(row.map(|row| {
        (Revision { version: row.version, updated_at: Micros(row.updated_at) }, row.data)
    }))
}

/// Replaces a table and bumps `config_version`, so that every node loads it. Returns false,
/// changing nothing, if its revision is not `expected`.
pub async fn replace(
    tx: &impl ConnectionTrait,
    name: &str,
    expected: Option<Revision>,
    data: Vec<u8>,
    now: Micros,
) -> Result<bool, StoreError> {
    resources::lock_config_version(tx).await?;
    if revision(tx, name).await? != expected {
        return Ok(false);
    }
    let row = ActiveModel {
        name: Set(name.to_owned()),
        version: Set(expected.map_or(1, |revision| revision.version + 1)),
        updated_at: Set(now.0),
        data: Set(data),
    };
    Entity::delete_by_id(name).exec(tx).await?;
    Entity::insert(row).exec_without_returning(tx).await?;
    resources::bump_config_version(tx).await?;
    Ok(true)
}
