//! Customers to dial into a queue.
use sea_orm::entity::prelude::*;

/// One row of `queue_call`.
#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "queue_call")]
pub(crate) struct Model {
    pub(crate) account: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) id: String,
    pub(crate) queue: String,
    /// A serialised `QueueCall`.
    #[sea_orm(column_type = "JsonBinary")]
    pub(crate) spec: Json,
    pub(crate) tries: i32,
    pub(crate) due_at: i64,
    pub(crate) created_at: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
