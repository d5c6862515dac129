//! Usage counters for campaigns' caller IDs.
use sea_orm::entity::prelude::*;

/// One row of `campaign_line`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "campaign_line")]
pub(crate) struct Model {
    /// The campaign's ID.
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) request_id: String,
    /// The caller ID, which the table name calls a line.
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) number: String,
    pub(crate) calls: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
