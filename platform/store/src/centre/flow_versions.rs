//! The recent versions of each flow. `resources` writes them with the flow.

use sea_orm::ActiveValue::Set;
use sea_orm::{ColumnTrait, Condition, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder};
use serde_json::Value;
use yunling_domain::{AccountId, Micros};

use crate::StoreError;
use crate::config::resources::NewResource;
use crate::entity::centre::flow_version::{ActiveModel, Column, Entity, Model};

pub(crate) const KIND: &str = "flow";
const MAX_VERSIONS: i64 = 50;

/// A flow as it was saved.
#[derive(Debug, Clone, PartialEq)]
pub struct FlowVersion {
    /// The resource's version.
    pub version: i64,
    pub document: Value,
    pub created_at: Micros,
}

impl From<Model> for FlowVersion {
    fn from(row: Model) -> Self {
        Self { version: row.version, document: row.doc, created_at: Micros(row.created_at) }
    }
}

fn of_flow(account: &str, flow: &str) -> Condition {
    Condition::all().add(Column::Account.eq(account)).add(Column::Flow.eq(flow))
}

pub(crate) async fn add(
    tx: &impl ConnectionTrait,
    flow: &NewResource,
    version: i64,
    created_at: Micros,
) -> Result<(), StoreError> {
    let (account, name) = (flow.account_sid.as_str(), flow.key.as_str());
    // Higher versions remain if a node of an earlier release deleted the flow.
    let obsolete = Condition::any()
        .add(Column::Version.lte(version - MAX_VERSIONS))
        .add(Column::Version.gte(version));
    Entity::delete_many().filter(of_flow(account, name)).filter(obsolete).exec(tx).await?;
    let row = ActiveModel {
        account: Set(account.to_owned()),
        flow: Set(name.to_owned()),
        version: Set(version),
        doc: Set(flow.doc.clone()),
        created_at: Set(created_at.0),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}

pub(crate) async fn delete(
    tx: &impl ConnectionTrait,
    account: &str,
    flow: &str,
) -> Result<(), StoreError> {
    Entity::delete_many().filter(of_flow(account, flow)).exec(tx).await?;
    Ok(())
}

/// Lists a flow's versions, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    flow: &str,
) -> Result<Vec<FlowVersion>, StoreError> {
    let rows = Entity::find()
        .filter(of_flow(account.as_str(), flow))
        .order_by_desc(Column::Version)
        .all(connection)
        .await?;
    Ok(rows.into_iter().map(FlowVersion::from).collect())
}
