//! The spans of time that agents spent in each activity.
use sea_orm::entity::prelude::*;

/// One row of `agent_period`.
#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "agent_period")]
pub(crate) struct Model {
    pub(crate) account: String,
    #[sea_orm(primary_key)]
    pub(crate) id: i64,
    pub(crate) agent: String,
    pub(crate) activity: String,
    /// The agent's `SignIn` state, including any pause reason.
    #[sea_orm(column_type = "JsonBinary")]
    pub(crate) sign_in: Option<Json>,
    pub(crate) started_at: i64,
    /// Null for the agent's current period.
    pub(crate) ended_at: Option<i64>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
