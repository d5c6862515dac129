//! Processes' leases on node numbers.
use sea_orm::entity::prelude::*;

/// One row of `node_lease`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "node_lease")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) node: String,
    /// The process that holds the lease.
    pub(crate) holder: String,
    pub(crate) until: i64,
    /// A comma-separated list.
    pub(crate) roles: Option<String>,
    /// The software version.
    pub(crate) version: Option<String>,
    pub(crate) started_at: Option<i64>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
