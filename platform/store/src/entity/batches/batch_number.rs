//! Numbers of batches that are not queued yet.
use sea_orm::entity::prelude::*;

/// One row of `batch_number`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "batch_number")]
pub(crate) struct Model {
    /// The batch's ID.
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) request_id: String,
    /// The position in the request.
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) n: i32,
    /// In the form of `attempt.to_number`; empty for an invalid entry.
    pub(crate) to_number: String,
    /// The callee's number as entered.
    #[sea_orm(column_type = "Text")]
    pub(crate) to_shown: String,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
