//! Content-addressed prompts, stored as uploaded and pre-encoded as G.711.
use std::collections::{HashMap, HashSet};

use aws_lc_rs::digest::{SHA256, digest};
use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QuerySelect};
use serde_json::Value;
use yunling_domain::Micros;

use crate::StoreError;
use crate::entity::media_blob::{ActiveModel, Column, Entity};

/// How long an unreferenced prompt is retained. A call or another node may still be using the
/// previous configuration.
pub const UNUSED_RETENTION_MS: i64 = 3_600_000;

#[derive(Debug, Clone, PartialEq)]
pub struct MediaBlob {
    /// The file as uploaded.
    pub original: Vec<u8>,
    /// G.711 A-law at 8 kHz, raw.
    pub alaw: Vec<u8>,
    /// G.711 µ-law at 8 kHz, raw.
    pub ulaw: Vec<u8>,
    /// The duration.
    pub ms: u32,
    /// The import's report on the file.
    pub report: Option<Value>,
}

/// A prompt's metadata, without its audio.
#[derive(Debug, Clone, PartialEq)]
pub struct MediaInfo {
    /// The duration.
    pub ms: u32,
    /// See [`MediaBlob::report`].
    pub report: Option<Value>,
}

/// Returns the name of a prompt imported in the default way: the hex SHA-256 of the uploaded file.
pub fn content_hash(original: &[u8]) -> String {
    hex::encode(digest(&SHA256, original))
}

/// Stores a prompt under this name, without duplicating an existing one.
pub async fn put(tx: &impl ConnectionTrait, name: &str, blob: MediaBlob) -> Result<(), StoreError> {
    let row = ActiveModel {
        sha256: Set(name.to_owned()),
        original: Set(blob.original),
        alaw: Set(blob.alaw),
        ulaw: Set(blob.ulaw),
        ms: Set(blob.ms.into()),
        report: Set(blob.report),
        unused_since: Set(None),
    };
    // An improved encoder may replace its earlier output.
    let replace = OnConflict::column(Column::Sha256)
        .update_columns([
            Column::Alaw,
            Column::Ulaw,
            Column::Ms,
            Column::Report,
            Column::UnusedSince,
        ])
        .to_owned();
    Entity::insert(row).on_conflict(replace).exec_without_returning(tx).await?;
    Ok(())
}

pub async fn get(
    connection: &impl ConnectionTrait,
    name: &str,
) -> Result<Option<MediaBlob>, StoreError> {
    let row = Entity::find_by_id(name).one(connection).await?;
    Ok(row.map(|row| MediaBlob {
        original: row.original,
        alaw: row.alaw,
        ulaw: row.ulaw,
        ms: milliseconds(row.ms),
        report: row.report,
    }))
}

/// Returns the metadata of the named prompts.
pub async fn load_info(
    connection: &impl ConnectionTrait,
    names: Vec<String>,
) -> Result<HashMap<String, MediaInfo>, StoreError> {
    let rows: Vec<(String, i64, Option<Value>)> = Entity::find()
        .select_only()
        .columns([Column::Sha256, Column::Ms, Column::Report])
        .filter(Column::Sha256.is_in(names))
        .into_tuple()
        .all(connection)
        .await?;
    let infos = rows.into_iter().map(|(name, ms, report)| {
        let ms = milliseconds(ms);
        (name, MediaInfo { ms, report })
    });
    Ok(infos.collect())
}

fn milliseconds(ms: i64) -> u32 {
    u32::try_from(ms).unwrap_or(u32::MAX)
}

pub async fn exists(connection: &impl ConnectionTrait, name: &str) -> Result<bool, StoreError> {
    let found: Option<String> = Entity::find_by_id(name)
        .select_only()
        .column(Column::Sha256)
        .into_tuple()
        .one(connection)
        .await?;
    Ok(found.is_some())
}

/// Deletes the prompts that have been unreferenced for [`UNUSED_RETENTION_MS`], and marks newly
/// unreferenced ones.
///
/// Call this in a transaction that bumps the configuration version, so that a concurrent plan based
/// on the stored prompts is recomputed.
pub async fn sweep(
    tx: &impl ConnectionTrait,
    referenced: &HashSet<String>,
    now: Micros,
) -> Result<u64, StoreError> {
    let rows: Vec<(String, Option<i64>)> = Entity::find()
        .select_only()
        .columns([Column::Sha256, Column::UnusedSince])
        .into_tuple()
        .all(tx)
        .await?;
    let mut deleted = 0;
    for (name, unused_since) in rows {
        match (referenced.contains(&name), unused_since) {
            (true, None) => {}
            (true, Some(_)) => set_unused_since(tx, &name, None).await?,
            (false, None) => set_unused_since(tx, &name, Some(now.0)).await?,
            (false, Some(since)) if since > now.plus_ms(-UNUSED_RETENTION_MS).0 => {}
            (false, Some(_)) => {
                deleted += Entity::delete_by_id(name.as_str()).exec(tx).await?.rows_affected;
            }
        }
    }
    Ok(deleted)
}

async fn set_unused_since(
    tx: &impl ConnectionTrait,
    name: &str,
    since: Option<i64>,
) -> Result<(), StoreError> {
    Entity::update_many()
        .col_expr(Column::UnusedSince, Expr::value(since))
        .filter(Column::Sha256.eq(name))
        .exec(tx)
        .await?;
    Ok(())
}
