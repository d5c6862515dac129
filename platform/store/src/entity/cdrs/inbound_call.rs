//! The outcome of each ended inbound conversation.
use sea_orm::entity::prelude::*;

/// One row of `inbound_call`.
#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "inbound_call")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) conversation_id: String,
    pub(crate) account: String,
    pub(crate) started_at: i64,
    pub(crate) ended_at: i64,
    pub(crate) customer: String,
    pub(crate) hotline: String,
    pub(crate) masked: i16,
    /// An `InboundOutcome`.
    pub(crate) outcome: String,
    pub(crate) queue: Option<String>,
    pub(crate) agent: Option<String>,
    pub(crate) flow: Option<String>,
    pub(crate) step: Option<String>,
    pub(crate) wait_ms: i64,
    pub(crate) talk_s: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
