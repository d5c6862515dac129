//! Account tokens and API keys, as keyed hashes only.
use sea_orm::entity::prelude::*;

/// One row of `credential`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "credential")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) id: String,
    pub(crate) account_sid: String,
    /// A `CredentialKind`.
    pub(crate) kind: String,
    #[sea_orm(unique)]
    pub(crate) hash: Vec<u8>,
    pub(crate) label: String,
    pub(crate) scopes: Json,
    pub(crate) allowed_addresses: Option<Json>,
    pub(crate) created_at: i64,
    pub(crate) revoked_at: Option<i64>,
    pub(crate) last_used_at: Option<i64>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
