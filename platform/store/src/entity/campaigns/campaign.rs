//! Campaigns, their rules and their progress.
use sea_orm::entity::prelude::*;

/// One row of `campaign`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "campaign")]
pub(crate) struct Model {
    /// The campaign's ID, which is that of the request that created it.
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) request_id: String,
    pub(crate) account: String,
    pub(crate) application: String,
    #[sea_orm(column_type = "Text")]
    pub(crate) name: String,
    pub(crate) state: String,
    pub(crate) pause_reason: Option<String>,
    pub(crate) unpaid_numbers: Option<String>,
    /// The node that is loading a list.
    pub(crate) node: String,
    /// The recurring campaign that this run belongs to.
    pub(crate) parent: Option<String>,
    /// The occurrence that this run is for.
    pub(crate) fires_at: Option<i64>,
    /// Set on a recurring campaign, whose numbers are called only by its runs.
    pub(crate) cron: Option<String>,
    pub(crate) next_fire_at: Option<i64>,
    /// The last occurrence that was skipped because the previous run had not finished.
    pub(crate) skipped_at: Option<i64>,
    /// A serialised `campaign::Rules`.
    pub(crate) rules: Json,
    /// The names of the list's stored columns, as `campaign::Cells`.
    #[sea_orm(column_type = "Text", nullable)]
    pub(crate) list_columns: Option<String>,
    /// Increases with every change to the list or the message.
    pub(crate) list_version: i32,
    /// The count of numbers.
    pub(crate) total: i32,
    /// The count of list rows that failed validation (see `campaign_rejected`).
    pub(crate) rejected: i32,
    pub(crate) duplicates: i32,
    /// The count of dialled calls that have ended.
    pub(crate) calls: i32,
    pub(crate) talk_s: i64,
    /// This and the following counters hold the numbers' final results.
    pub(crate) confirmed: i32,
    pub(crate) answered: i32,
    pub(crate) busy: i32,
    pub(crate) no_answer: i32,
    /// The callee rejected the last call.
    pub(crate) declined: i32,
    pub(crate) no_such_number: i32,
    pub(crate) failed: i32,
    /// Blocked by a rule, such as the do-not-call list.
    pub(crate) refused: i32,
    pub(crate) cancelled: i32,
    pub(crate) created_at: i64,
    pub(crate) started_at: Option<i64>,
    pub(crate) finished_at: Option<i64>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
