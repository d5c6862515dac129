//! Each agent's time in a queue visit (one stay of a call in a queue).
use sea_orm::entity::prelude::*;

/// One row of `visit_share`.
#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "visit_share")]
pub(crate) struct Model {
    pub(crate) account: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) conversation_id: String,
    /// The visit's position in its conversation (`queue_visit.number`).
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) visit: i32,
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) agent: String,
    pub(crate) entered_at: i64,
    /// 0 for an agent who was never connected to the customer.
    pub(crate) handled: i16,
    pub(crate) talk_ms: i64,
    pub(crate) hold_ms: i64,
    pub(crate) wrap_up_ms: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
