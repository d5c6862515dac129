//! The notes that agents write about their calls.
use sea_orm::entity::prelude::*;

/// One row of `call_note`.
#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "call_note")]
pub(crate) struct Model {
    pub(crate) account: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) conversation_id: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) agent: String,
    /// The time of the call, so that a late note expires with it.
    pub(crate) called_at: i64,
    #[sea_orm(column_type = "Text")]
    pub(crate) note: String,
    /// What is searched for a reader who may not see numbers. Null if the note has none.
    #[sea_orm(column_type = "Text", nullable)]
    pub(crate) masked_note: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
