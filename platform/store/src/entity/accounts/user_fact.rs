//! Users' sign-in times and second factors.
use sea_orm::entity::prelude::*;

/// One row of `user_fact`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "user_fact")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) account: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) email: String,
    pub(crate) last_sign_in_at: Option<i64>,
    /// The encrypted TOTP secret.
    pub(crate) factor: Option<String>,
    /// An encrypted TOTP secret that the user has not confirmed yet.
    pub(crate) factor_pending: Option<String>,
    /// The TOTP time step of the last code used, so that no code works twice.
    pub(crate) factor_step: i64,
    /// The hashes of the recovery codes.
    pub(crate) recovery: Json,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
