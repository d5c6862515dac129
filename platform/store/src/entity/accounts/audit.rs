//! The audit log.
use sea_orm::entity::prelude::*;

/// One row of `audit`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "audit")]
pub(crate) struct Model {
    #[sea_orm(primary_key)]
    pub(crate) id: i64,
    pub(crate) at: i64,
    pub(crate) account: String,
    /// The user or API client that acted.
    pub(crate) who: String,
    /// For example, `resource.update`.
    pub(crate) action: String,
    /// For example, `application/demo`.
    pub(crate) object: String,
    pub(crate) detail: Json,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
