//! A running conversation's checkpoint, which is kept in its first attempt until that ends.
//!
//! The column is not part of the entity, so that reading attempts does not load it.

use std::collections::{BTreeMap, HashSet};

use sea_orm::{ConnectionTrait, Value};
use yunling_domain::{AccountId, NodeNumber};

use crate::db::backend::{self, values};
use crate::{DatabaseTransaction, MergeableWrite, StoreError};

/// Replaces a checkpoint. The output is false if the attempt has ended or is another node's.
#[derive(Debug, Clone)]
pub struct CheckpointWrite {
    pub account: AccountId,
    pub id: i64,
    pub node: NodeNumber,
    pub json: String,
}

impl MergeableWrite for CheckpointWrite {
    type Output = bool;

    async fn write_all(tx: &DatabaseTransaction, writes: &[Self]) -> Result<Vec<bool>, StoreError> {
        let latest: BTreeMap<_, _> = writes.iter().map(|write| (write.id, write)).collect();
        let rows = latest.into_values().map(|Self { account, id, node, json }| {
            [
                Value::from(*id),
                account.as_str().into(),
                node.to_string().into(),
                json.as_str().into(),
            ]
        });
        let stored = backend::update_from(
            tx,
            "new_id, new_account, new_node, new_checkpoint",
            rows.collect(),
            "UPDATE attempt SET checkpoint = new_checkpoint",
            "account || '' = new_account AND node || '' = new_node AND +state IN (2, 3)",
        );
        let stored: HashSet<i64> = stored.await?;
        Ok(writes.iter().map(|write| stored.contains(&write.id)).collect())
    }
}

pub async fn read_checkpoint(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: i64,
) -> Result<Option<String>, StoreError> {
    let sql = "SELECT checkpoint FROM attempt WHERE id = ? AND account || '' = ?";
    let mut rows: Vec<(Option<String>,)> =
        backend::query(connection, sql, values![id, account.as_str()]).await?;
    Ok(rows.pop().and_then(|(json,)| json))
}
