//! Call counts that have not been rolled up into `call_count` yet.
use sea_orm::entity::prelude::*;

/// One row of `call_tally`.
#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "call_tally")]
pub(crate) struct Model {
    #[sea_orm(primary_key)]
    pub(crate) id: i64,
    pub(crate) account: String,
    /// The start of the 15-minute bucket in which the calls started.
    pub(crate) at: i64,
    pub(crate) calls: i64,
    pub(crate) answered: i64,
    pub(crate) talk_s: i64,
    pub(crate) application: String,
    pub(crate) kind: String,
    /// Talk time with each leg rounded up to whole minutes.
    pub(crate) billable_min: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
