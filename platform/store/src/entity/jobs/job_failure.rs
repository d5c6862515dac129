//! Background jobs that have failed since their last success.
use sea_orm::entity::prelude::*;

/// One row of `job_failure`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "job_failure")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) id: String,
    pub(crate) queue: String,
    /// The ID of the object that the job works on, if any.
    pub(crate) subject: String,
    pub(crate) payload: Json,
    /// The job's checkpoint.
    #[sea_orm(column_type = "Text")]
    pub(crate) mark: String,
    pub(crate) attempts: i32,
    /// How often the process died while running the job.
    pub(crate) deaths: i32,
    #[sea_orm(column_type = "Text")]
    pub(crate) error: String,
    /// The time of the first failure.
    pub(crate) since: i64,
    /// The time of the latest failure.
    pub(crate) at: i64,
    pub(crate) given_up_at: Option<i64>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
