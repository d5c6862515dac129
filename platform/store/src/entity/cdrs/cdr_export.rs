//! CDR exports. A row outlives its file.
use sea_orm::entity::prelude::*;

/// One row of `cdr_export`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "cdr_export")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) id: String,
    pub(crate) account: String,
    /// The user or API client that requested the export, named as in the audit log.
    pub(crate) who: String,
    pub(crate) format: String,
    pub(crate) state: String,
    pub(crate) filter: Json,
    /// 1 if the requester may see masked numbers in full.
    pub(crate) sees_numbers: i16,
    /// 1 if the requester may listen to recordings.
    pub(crate) sees_recordings: i16,
    pub(crate) schedule_id: Option<String>,
    pub(crate) created_at: i64,
    pub(crate) due_at: i64,
    pub(crate) node: Option<String>,
    /// The worker that holds the lease.
    pub(crate) holder: Option<String>,
    pub(crate) lease_until: Option<i64>,
    /// The file writer's resume state.
    pub(crate) checkpoint: Option<Json>,
    /// The number of records written.
    pub(crate) records: i64,
    /// The file's size in bytes.
    pub(crate) octets: i64,
    /// The start time of the last record written. Records are written newest first.
    pub(crate) reached_at: Option<i64>,
    pub(crate) finished_at: Option<i64>,
    pub(crate) expires_at: Option<i64>,
    #[sea_orm(column_type = "Text", nullable)]
    pub(crate) failure: Option<String>,
    /// The application whose `cdr_url` is notified when an export is ready or has failed.
    pub(crate) tells: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
