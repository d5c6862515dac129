//! The dispositions that agents give their calls.
use sea_orm::entity::prelude::*;

/// One row of `call_disposition`.
#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "call_disposition")]
pub(crate) struct Model {
    pub(crate) account: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) conversation_id: String,
    /// The queue visit's `number`, or -1 for a call without a queue.
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) visit: i32,
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) agent: String,
    pub(crate) answered_at: i64,
    #[sea_orm(column_type = "Text")]
    pub(crate) disposition: String,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
