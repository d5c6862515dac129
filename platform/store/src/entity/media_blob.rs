//! Content-addressed prompts, as uploaded and pre-encoded as G.711.
use sea_orm::entity::prelude::*;

/// One row of `media_blob`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "media_blob")]
pub(crate) struct Model {
    /// The hex SHA-256 of `original` and its import options.
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) sha256: String,
    pub(crate) original: Vec<u8>,
    pub(crate) alaw: Vec<u8>,
    pub(crate) ulaw: Vec<u8>,
    /// The duration.
    pub(crate) ms: i64,
    /// The import's report on the file.
    pub(crate) report: Option<Json>,
    /// When the prompt was found to be unreferenced.
    pub(crate) unused_since: Option<i64>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
