//! Schedules for recurring CDR exports.
use sea_orm::entity::prelude::*;

/// One row of `cdr_export_schedule`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "cdr_export_schedule")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) id: String,
    pub(crate) account: String,
    /// The user or API client that created the schedule, named as in the audit log.
    pub(crate) who: String,
    pub(crate) cron: String,
    pub(crate) zone: String,
    pub(crate) format: String,
    pub(crate) filter: Json,
    /// 1 if the creator may see masked numbers in full.
    pub(crate) sees_numbers: i16,
    /// 1 if the creator may listen to recordings.
    pub(crate) sees_recordings: i16,
    pub(crate) created_at: i64,
    /// Earlier runs cover the calls that started before this time.
    pub(crate) covered_to: i64,
    pub(crate) next_at: i64,
    /// The application whose `cdr_url` is notified when an export is ready or has failed.
    pub(crate) tells: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
