//! Job statistics per queue and node, so that no two nodes write the same row.
use sea_orm::entity::prelude::*;

/// One row of `job_figure`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "job_figure")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) queue: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) node: String,
    pub(crate) done: i64,
    pub(crate) failed: i64,
    pub(crate) last_run_at: i64,
    pub(crate) last_duration_ms: i64,
    #[sea_orm(column_type = "Text", nullable)]
    pub(crate) last_error: Option<String>,
    pub(crate) last_error_at: Option<i64>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
