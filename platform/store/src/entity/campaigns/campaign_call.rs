//! Campaign calls, each with its list position and result.
use sea_orm::entity::prelude::*;

/// One row of `campaign_call`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "campaign_call")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) call_id: String,
    /// The campaign's ID.
    pub(crate) request_id: String,
    pub(crate) account: String,
    /// The number's position in the list (`campaign_number.n`).
    pub(crate) n: i32,
    pub(crate) to_number: String,
    pub(crate) from_number: Option<String>,
    /// When the call was queued or, once it has ended, when dialling started.
    pub(crate) at: i64,
    pub(crate) answered_at: Option<i64>,
    pub(crate) ended_at: Option<i64>,
    pub(crate) talk_s: i64,
    /// A `CallResult`.
    pub(crate) result: Option<i16>,
    /// 0 is dispatched, 1 is ended, 2 is counted.
    pub(crate) state: i16,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
