//! Batch results that have not been rolled up yet.
use sea_orm::entity::prelude::*;

/// One row of `batch_result`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "batch_result")]
pub(crate) struct Model {
    #[sea_orm(primary_key)]
    pub(crate) id: i64,
    /// The batch's ID.
    pub(crate) request_id: String,
    pub(crate) at: i64,
    /// A `BatchOutcome`.
    pub(crate) outcome: i16,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
