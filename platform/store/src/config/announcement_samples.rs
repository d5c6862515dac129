//! Clips of carriers' early media. They belong to the platform, so there is no account parameter.
use std::collections::BTreeMap;

use sea_orm::ActiveValue::{NotSet, Set};
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use serde_json::{Value, json};
use yunling_domain::Micros;

use super::resources;
use crate::StoreError;
use crate::entity::announcement_sample::{ActiveModel, Column, Entity};

/// A sample without its audio.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SampleRow {
    pub id: String,
    /// `None` for a captured clip that the operator has yet to label.
    pub label: Option<String>,
    pub length_ms: i64,
    pub created_at: Micros,
    pub heard: Heard,
}

/// The calls in which a clip was captured.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Heard {
    pub by_trunk: BTreeMap<String, u64>,
    pub last_at: Option<Micros>,
}

impl Heard {
    pub fn count(&self) -> u64 {
        self.by_trunk.values().sum()
    }

    pub fn merge(&mut self, other: Self) {
        self.last_at = self.last_at.max(other.last_at);
        for (trunk, count) in other.by_trunk {
            *self.by_trunk.entry(trunk).or_default() += count;
        }
    }
}

/// Returns every sample, newest first. Writers limit the table to a few hundred rows.
pub async fn list(connection: &impl ConnectionTrait) -> Result<Vec<SampleRow>, StoreError> {
    use Column::{CreatedAt, HeardByTrunk, Id, Label, LastHeardAt, LengthMs};
    let rows = Entity::find()
        .select_only()
        .columns([Id, Label, LengthMs, CreatedAt, LastHeardAt, HeardByTrunk])
        .order_by_desc(CreatedAt)
        .order_by_asc(Id)
        .into_tuple::<(String, Option<String>, i64, i64, Option<i64>, Value)>()
        .all(connection)
        .await?;
    let rows = rows.into_iter().map(|(id, label, length_ms, created_at, last_at, by_trunk)| {
        let by_trunk = serde_json::from_value(by_trunk).unwrap_or_default();
        let heard = Heard { by_trunk, last_at: last_at.map(Micros) };
        SampleRow { id, label, length_ms, created_at: Micros(created_at), heard }
    });
    Ok(rows.collect())
}

/// Like [`list`], and makes other nodes' changes wait for the end of the transaction.
pub async fn list_for_update(tx: &impl ConnectionTrait) -> Result<Vec<SampleRow>, StoreError> {
    resources::lock_config_version(tx).await?;
    list(tx).await
}

/// Returns a sample's 8 kHz A-law audio.
pub async fn audio(
    connection: &impl ConnectionTrait,
    id: &str,
) -> Result<Option<Vec<u8>>, StoreError> {
    Ok(Entity::find_by_id(id).one(connection).await?.map(|row| row.alaw))
}

pub async fn insert(
    tx: &impl ConnectionTrait,
    row: &SampleRow,
    alaw: Vec<u8>,
) -> Result<(), StoreError> {
    let model = ActiveModel { id: Set(row.id.clone()), alaw: Set(alaw), ..attributes(row) };
    Entity::insert(model).exec_without_returning(tx).await?;
    Ok(())
}

pub async fn update(tx: &impl ConnectionTrait, row: &SampleRow) -> Result<(), StoreError> {
    Entity::update_many().set(attributes(row)).filter(Column::Id.eq(&row.id)).exec(tx).await?;
    Ok(())
}

pub async fn delete(tx: &impl ConnectionTrait, id: &str) -> Result<(), StoreError> {
    Entity::delete_by_id(id).exec(tx).await?;
    Ok(())
}

fn attributes(row: &SampleRow) -> ActiveModel {
    ActiveModel {
        id: NotSet,
        label: Set(row.label.clone()),
        length_ms: Set(row.length_ms),
        created_at: Set(row.created_at.0),
        last_heard_at: Set(row.heard.last_at.map(|at| at.0)),
        heard_by_trunk: Set(json!(row.heard.by_trunk)),
        alaw: NotSet,
    }
}
