//! Trunks that an operator is draining, which get no new calls until they are resumed.
//!
//! This is persistent runtime state, not part of any configuration document. Every change bumps
//! `config_version`, so that all nodes pick it up.
use sea_orm::ActiveValue::Set;
use sea_orm::{ConnectionTrait, EntityTrait};
use yunling_domain::Micros;

use crate::StoreError;
use crate::config::resources;
use crate::entity::trunk_state::{ActiveModel, Entity, Model};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DrainingTrunk {
    pub trunk: String,
    pub since: Micros,
    /// The operator who started the drain.
    pub actor: String,
}

impl From<Model> for DrainingTrunk {
    fn from(row: Model) -> Self {
        Self { trunk: row.trunk, since: Micros(row.draining_since), actor: row.who }
    }
}

/// Lists the draining trunks, unordered. Trunks belong to the platform, so there is no account
/// parameter.
pub async fn list_draining(
    connection: &impl ConnectionTrait,
) -> Result<Vec<DrainingTrunk>, StoreError> {
    let rows = Entity::find().all(connection).await?;
    Ok(rows.into_iter().map(DrainingTrunk::from).collect())
}

/// Marks a trunk as draining. Returns false, changing nothing, if it already is.
pub async fn drain(
    tx: &impl ConnectionTrait,
    draining: &DrainingTrunk,
) -> Result<bool, StoreError> {
    if Entity::find_by_id(draining.trunk.as_str()).one(tx).await?.is_some() {
        return Ok(false);
    }
    let row = ActiveModel {
        trunk: Set(draining.trunk.clone()),
        draining_since: Set(draining.since.0),
        who: Set(draining.actor.clone()),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    resources::bump_config_version(tx).await?;
    Ok(true)
}

/// Clears the draining state of a resumed or deleted trunk. Returns false if it was not draining.
pub async fn resume(tx: &impl ConnectionTrait, trunk: &str) -> Result<bool, StoreError> {
    let deleted = Entity::delete_by_id(trunk).exec(tx).await?;
    if deleted.rows_affected == 0 {
        return Ok(false);
    }
    resources::bump_config_version(tx).await?;
    Ok(true)
}
