//! Background jobs that have failed since their last success.
use sea_orm::entity::prelude::*;

/// One row of `job_failure`. `mark` is the job's checkpoint, and `deaths` counts the times that the
/// process died while running it.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "job_failure")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) id: String,
    pub(crate) queue: String,
    pub(crate) subject: String,
    pub(crate) payload: Json,
    #[sea_orm(column_type = "Text")]
    pub(crate) mark: String,
    pub(crate) attempts: i32,
    pub(crate) deaths: i32,
    #[sea_orm(column_type = "Text")]
    pub(crate) error: String,
    pub(crate) since: i64,
    pub(crate) at: i64,
    pub(crate) given_up_at: Option<i64>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
