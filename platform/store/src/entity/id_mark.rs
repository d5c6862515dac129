//! Each node's high-water mark for IDs.
use sea_orm::entity::prelude::*;

/// One row of `id_mark`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "id_mark")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) node: String,
    /// Every ID generated so far has an earlier timestamp.
    pub(crate) micros: i64,
    /// The time zone in which the timestamps are printed.
    pub(crate) zone: String,
    /// The number of time zone changes.
    pub(crate) era: i32,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
