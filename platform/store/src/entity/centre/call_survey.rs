//! The satisfaction survey of an ended conversation.
use sea_orm::entity::prelude::*;

/// One row of `call_survey`.
#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "call_survey")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) conversation_id: String,
    pub(crate) account: String,
    /// The start of the conversation.
    pub(crate) started_at: i64,
    pub(crate) agent: Option<String>,
    pub(crate) queue: Option<String>,
    pub(crate) offered_at: Option<i64>,
    pub(crate) reconnected_at: Option<i64>,
    pub(crate) excluded_s: i64,
    pub(crate) score: Option<i16>,
    #[sea_orm(column_type = "Text")]
    pub(crate) label: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
