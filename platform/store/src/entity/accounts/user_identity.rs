//! The OpenID Connect subjects that users are bound to.
use sea_orm::entity::prelude::*;

/// One row of `user_identity`.
#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "user_identity")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false, column_type = "Text")]
    pub(crate) account: String,
    #[sea_orm(primary_key, auto_increment = false, column_type = "Text")]
    pub(crate) email: String,
    #[sea_orm(primary_key, auto_increment = false, column_type = "Text")]
    pub(crate) issuer: String,
    #[sea_orm(primary_key, auto_increment = false, column_type = "Text")]
    pub(crate) client_id: String,
    #[sea_orm(column_type = "Text")]
    pub(crate) subject: String,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
