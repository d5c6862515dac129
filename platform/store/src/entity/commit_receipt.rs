//! Rows that prove a PostgreSQL commit whose response was lost.
use sea_orm::entity::prelude::*;

/// One row of `commit_receipt`.
#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "commit_receipt")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false, column_type = "Text")]
    pub(crate) token: String,
    /// 1 if the transaction wrote the row, and 0 if a later check did.
    pub(crate) committed: i16,
    /// By the server's clock.
    pub(crate) written_at: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
