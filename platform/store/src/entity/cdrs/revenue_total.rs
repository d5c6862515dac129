//! Revenue and cost per 15-minute bucket, account and trunk.
use sea_orm::entity::prelude::*;

/// One row of `revenue_total`.
#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "revenue_total")]
pub(crate) struct Model {
    /// The start of the bucket in which the conversations ended.
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) at: i64,
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) account: String,
    #[sea_orm(primary_key, auto_increment = false)]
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
