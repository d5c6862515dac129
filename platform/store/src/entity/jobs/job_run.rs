//! Background jobs in progress.
use sea_orm::entity::prelude::*;

/// One row of `job_run`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "job_run")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) id: String,
    pub(crate) queue: String,
    /// The ID of the object that the job works on, if any.
    pub(crate) subject: String,
    pub(crate) payload: Json,
    /// The job's checkpoint when the run started.
    #[sea_orm(column_type = "Text")]
    pub(crate) mark: String,
    pub(crate) node: String,
    pub(crate) started_at: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
