//! Every attempt at a delivery.
use sea_orm::entity::prelude::*;

/// One row of `delivery_attempt`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "delivery_attempt")]
pub(crate) struct Model {
    #[sea_orm(primary_key)]
    pub(crate) id: i64,
    pub(crate) delivery_id: String,
    /// The attempt's number within its delivery.
    pub(crate) n: i32,
    pub(crate) at: i64,
    /// The HTTP status; `None` if there was no response.
    pub(crate) status: Option<i16>,
    pub(crate) latency_ms: i64,
    #[sea_orm(column_type = "Text", nullable)]
    pub(crate) error: Option<String>,
    /// The first bytes of the response.
    #[sea_orm(column_type = "Text", nullable)]
    pub(crate) answer_head: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
