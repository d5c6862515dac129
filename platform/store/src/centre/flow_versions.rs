//! The recent versions of each flow. `resources` writes them with the flow.

use sea_orm::ConnectionTrait;
use serde_json::Value;
use yunling_domain::{AccountId, Micros};

use crate::StoreError;
use crate::config::resources::NewResource;
use crate::db::backend;
use crate::db::backend::values;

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

pub(crate) async fn add(
    tx: &impl ConnectionTrait,
    flow: &NewResource,
    version: i64,
    at: Micros,
) -> Result<(), StoreError> {
    let (account, name) = (flow.account_sid.as_str(), flow.key.as_str());
    // Higher versions remain if a node of an earlier release deleted the flow.
    let sql = "DELETE FROM flow_version WHERE account = ? AND flow = ? \
        AND (version <= ? OR version >= ?)";
    backend::execute(tx, sql, values![account, name, version - MAX_VERSIONS, version]).await?;
    let sql =
        "INSERT INTO flow_version (account, flow, version, doc, created_at) VALUES (?, ?, ?, ?, ?)";
    backend::execute(tx, sql, values![account, name, version, flow.doc.clone(), at.0])
        .await
        .map(drop)
}

pub(crate) async fn delete(
    tx: &impl ConnectionTrait,
    account: &str,
    flow: &str,
) -> Result<(), StoreError> {
    let sql = "DELETE FROM flow_version WHERE account = ? AND flow = ?";
    backend::execute(tx, sql, values![account, flow]).await.map(drop)
}

/// Lists a flow's versions, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    flow: &str,
) -> Result<Vec<FlowVersion>, StoreError> {
    let sql = "SELECT version, doc, created_at FROM flow_version \
        WHERE account = ? AND flow = ? ORDER BY version DESC";
    let rows = backend::query(connection, sql, values![account.as_str(), flow]).await?;
    Ok(rows
        .into_iter()
        .map(|(version, document, at)| FlowVersion { version, document, created_at: Micros(at) })
        .collect())
}
