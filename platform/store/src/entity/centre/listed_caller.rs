//! Blocked and VIP callers.
use sea_orm::entity::prelude::*;

/// One row of `listed_caller`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "listed_caller")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) account: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) number: String,
    pub(crate) id: String,
    pub(crate) list: String,
    #[sea_orm(column_type = "Text")]
    pub(crate) remark: String,
    pub(crate) expires_at: Option<i64>,
    #[sea_orm(column_type = "Text")]
    pub(crate) added_by: String,
    pub(crate) added_at: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
