//! User sessions, with keyed hashes of their refresh tokens.
use sea_orm::entity::prelude::*;

/// One row of `session`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "session")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) id: String,
    pub(crate) account: String,
    pub(crate) email: String,
    pub(crate) token_hash: String,
    /// The hash of the previous refresh token, which stays valid briefly after a refresh.
    pub(crate) previous_hash: Option<String>,
    pub(crate) created_at: i64,
    pub(crate) refreshed_at: i64,
    pub(crate) expires_at: i64,
    pub(crate) ended_at: Option<i64>,
    /// The IP address that the user signed in from.
    pub(crate) address: String,
    pub(crate) user_agent: String,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
