//! Clips of carriers' early media, which all accounts share.
use sea_orm::entity::prelude::*;

/// One row of `announcement_sample`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "announcement_sample")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) id: String,
    pub(crate) label: Option<String>,
    pub(crate) length_ms: i64,
    pub(crate) created_at: i64,
    pub(crate) last_heard_at: Option<i64>,
    pub(crate) heard_by_trunk: Json,
    pub(crate) alaw: Vec<u8>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
