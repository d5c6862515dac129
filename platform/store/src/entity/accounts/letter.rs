//! Encrypted emails that carry links, queued for the mail server.
use sea_orm::entity::prelude::*;

/// One row of `letter`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "letter")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) id: String,
    /// The encrypted recipient and content.
    pub(crate) sealed: String,
    pub(crate) tries: i32,
    pub(crate) due_at: i64,
    pub(crate) expires_at: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
