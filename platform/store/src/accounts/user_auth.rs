//! Users' sign-in times and second factors, which are not part of their configuration documents.
use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter};
use serde_json::json;
use yunling_domain::{AccountId, Micros};

use crate::StoreError;
use crate::entity::accounts::user_fact::{ActiveModel, Column, Entity, Model};

/// A user's authentication state. It is [`Self::empty`] for a user who has never signed in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UserAuthState {
    /// Empty for platform operators.
    pub account: AccountId,
    pub email: String,
    pub last_sign_in_at: Option<Micros>,
    /// The sealed secret of the second factor.
    pub factor: Option<String>,
    /// A sealed secret that the user has not confirmed yet.
    pub factor_pending: Option<String>,
    /// The time step of the last code used.
    pub factor_step: i64,
    /// The hashes of the unused recovery codes.
    pub recovery_hashes: Vec<String>,
}

impl UserAuthState {
    pub fn empty(account: &AccountId, email: &str) -> Self {
        Self {
            account: account.clone(),
            email: email.to_owned(),
            last_sign_in_at: None,
            factor: None,
            factor_pending: None,
            factor_step: 0,
            recovery_hashes: Vec::new(),
        }
    }
}

impl From<Model> for UserAuthState {
    fn from(row: Model) -> Self {
        let hashes = row.recovery.as_array().into_iter().flatten();
        Self {
            account: AccountId::new(row.account),
            email: row.email,
            last_sign_in_at: row.last_sign_in_at.map(Micros),
            factor: row.factor,
            factor_pending: row.factor_pending,
            factor_step: row.factor_step,
            recovery_hashes: hashes.filter_map(|hash| hash.as_str().map(str::to_owned)).collect(),
        }
    }
}

/// Returns a user's state, which is empty if none is stored.
pub async fn get(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    email: &str,
) -> Result<UserAuthState, StoreError> {
    let key = (account.to_string(), email.to_owned());
    let row = Entity::find_by_id(key).one(connection).await?;
    Ok(row.map_or_else(|| UserAuthState::empty(account, email), UserAuthState::from))
}

/// Like [`get`], but locks the row until the transaction ends.
pub async fn get_for_update(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    email: &str,
) -> Result<UserAuthState, StoreError> {
    // The no-op update locks the row on PostgreSQL. SQLite has only one writer.
    Entity::update_many()
        .col_expr(Column::FactorStep, Expr::col(Column::FactorStep))
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::Email.eq(email))
        .exec(tx)
        .await?;
    get(tx, account, email).await
}

/// Lists the stored states of an account's users, unordered.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<Vec<UserAuthState>, StoreError> {
    let find = Entity::find().filter(Column::Account.eq(account.as_str()));
    Ok(find.all(connection).await?.into_iter().map(UserAuthState::from).collect())
}

/// Writes the whole state. To change one field, read the state in the same transaction first.
pub async fn put(tx: &impl ConnectionTrait, state: &UserAuthState) -> Result<(), StoreError> {
    let row = ActiveModel {
        account: Set(state.account.to_string()),
        email: Set(state.email.clone()),
        last_sign_in_at: Set(state.last_sign_in_at.map(|at| at.0)),
        factor: Set(state.factor.clone()),
        factor_pending: Set(state.factor_pending.clone()),
        factor_step: Set(state.factor_step),
        recovery: Set(json!(state.recovery_hashes)),
    };
    let replace = OnConflict::columns([Column::Account, Column::Email])
        .update_columns([
            Column::LastSignInAt,
            Column::Factor,
            Column::FactorPending,
            Column::FactorStep,
            Column::Recovery,
        ])
        .to_owned();
    Entity::insert(row).on_conflict(replace).exec_without_returning(tx).await?;
    Ok(())
}

pub async fn delete(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    email: &str,
) -> Result<(), StoreError> {
    Entity::delete_by_id((account.to_string(), email.to_owned())).exec(tx).await?;
    Ok(())
}
