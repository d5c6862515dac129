//! Queue visits: each stay of a conversation in a queue.
use sea_orm::entity::prelude::*;

/// One row of `queue_visit`.
#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "queue_visit")]
pub(crate) struct Model {
    pub(crate) account: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) conversation_id: String,
    /// The visit's position in its conversation.
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) number: i32,
    pub(crate) queue: String,
    pub(crate) entered_at: i64,
    /// How the caller left the queue (an `Exit`). Null while the caller is waiting.
    pub(crate) outcome: Option<String>,
    pub(crate) wait_ms: i64,
    /// The queue's service-level target.
    pub(crate) within_s: i64,
    pub(crate) agent: Option<String>,
    pub(crate) talk_ms: i64,
    pub(crate) hold_ms: i64,
    pub(crate) wrap_up_ms: i64,
    /// Unused: dispositions are in `call_disposition`.
    #[sea_orm(column_type = "Text")]
    pub(crate) disposition: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
