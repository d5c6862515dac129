//! Batches and their progress.
use sea_orm::entity::prelude::*;

/// One row of `batch`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "batch")]
pub(crate) struct Model {
    /// The batch's ID, which is that of the request that created it.
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) request_id: String,
    pub(crate) account: String,
    pub(crate) application: String,
    pub(crate) state: String,
    pub(crate) pause_reason: Option<String>,
    pub(crate) unpaid_numbers: Option<String>,
    /// The node that loaded the batch.
    pub(crate) node: String,
    pub(crate) from_number: Option<String>,
    /// The name of a caller ID pool.
    pub(crate) from_pool: Option<String>,
    /// The count of distinct numbers.
    pub(crate) total: i32,
    pub(crate) duplicates: i32,
    /// The count of rows in `batch_number`.
    pub(crate) unqueued: i32,
    /// The following counters hold rolled-up results. Newer results are rows of `batch_result`.
    pub(crate) answered: i32,
    pub(crate) unanswered: i32,
    pub(crate) failed: i32,
    /// Blocked by the outbound policy or a limit.
    pub(crate) refused: i32,
    /// Entries that are not callable numbers.
    pub(crate) invalid: i32,
    pub(crate) cancelled: i32,
    pub(crate) created_at: i64,
    pub(crate) finished_at: Option<i64>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
