//! Recordings. A row outlives its file.
use sea_orm::entity::prelude::*;

/// One row of `recording`.
#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "recording")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) id: String,
    pub(crate) account: String,
    pub(crate) application: String,
    pub(crate) conversation_id: String,
    pub(crate) node: String,
    pub(crate) state: String,
    /// Where the file is: on disk or in the object store.
    pub(crate) place: String,
    /// The file's path under the directory or bucket prefix.
    pub(crate) key: String,
    pub(crate) created_at: i64,
    pub(crate) ready_at: Option<i64>,
    pub(crate) deleted_at: Option<i64>,
    pub(crate) duration_ms: i64,
    /// The file's size in bytes.
    pub(crate) octets: i64,
    /// Audio that could not be written in time, and is silence in the file.
    pub(crate) lost_ms: i64,
    pub(crate) failure: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
