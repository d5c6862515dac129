//! Revenue that has not been rolled up into `revenue_total` yet.
use sea_orm::entity::prelude::*;

/// One row of `revenue_tally`.
#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "revenue_tally")]
pub(crate) struct Model {
    #[sea_orm(primary_key)]
    pub(crate) id: i64,
    /// The start of the bucket in which the conversations ended.
    pub(crate) at: i64,
    pub(crate) account: String,
    pub(crate) trunk: String,
    pub(crate) legs: i64,
    pub(crate) talk_s: i64,
    pub(crate) revenue: i64,
    pub(crate) cost: i64,
    pub(crate) uncosted_legs: i64,
    pub(crate) uncosted_revenue: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
