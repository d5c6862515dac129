//! The OpenID Connect subjects that users are bound to.
use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::OnConflict;
use sea_orm::{ColumnTrait, Condition, ConnectionTrait, EntityTrait, QueryFilter};
use yunling_domain::AccountId;

use crate::StoreError;
use crate::entity::accounts::user_identity::{ActiveModel, Column, Entity};

/// A user's identity at one provider.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UserIdentity {
    /// The user's account; empty for operators.
    pub account: AccountId,
    pub email: String,
    /// The provider's issuer.
    pub issuer: String,
    /// Our client ID at the provider, which may give each client different subjects.
    pub client_id: String,
    /// The `sub` claim.
    pub subject: String,
}

/// The result of [`bind`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Binding {
    /// The user is now bound to the subject.
    Created,
    /// The user was already bound to this subject.
    Matches,
    /// The email address is bound to another subject, or the subject to another address. Nothing
    /// changed.
    Conflict,
}

/// Binds a user to a subject. At each provider, email addresses and subjects map one to one.
pub async fn bind(
    tx: &impl ConnectionTrait,
    identity: &UserIdentity,
) -> Result<Binding, StoreError> {
    let (email, subject) = (identity.email.as_str(), identity.subject.as_str());
    let at_provider = Entity::find()
        .filter(Column::Issuer.eq(identity.issuer.as_str()))
        .filter(Column::ClientId.eq(identity.client_id.as_str()));
    // Otherwise a person whose address changes at the provider would become another user.
    let conflicts = Condition::any()
        .add(Condition::all().add(Column::Subject.eq(subject)).add(Column::Email.ne(email)))
        .add(Condition::all().add(Column::Subject.ne(subject)).add(Column::Email.eq(email)));
    if at_provider.clone().filter(conflicts).one(tx).await?.is_some() {
        return Ok(Binding::Conflict);
    }
    let row = ActiveModel {
        account: Set(identity.account.to_string()),
        email: Set(identity.email.clone()),
        issuer: Set(identity.issuer.clone()),
        client_id: Set(identity.client_id.clone()),
        subject: Set(identity.subject.clone()),
    };
    let key = [Column::Account, Column::Email, Column::Issuer, Column::ClientId];
    let skip_existing = OnConflict::columns(key).do_nothing().to_owned();
    if Entity::insert(row).on_conflict(skip_existing).exec_without_returning(tx).await? > 0 {
        return Ok(Binding::Created);
    }
    let matching = at_provider
        .filter(Column::Account.eq(identity.account.as_str()))
        .filter(Column::Email.eq(email))
        .filter(Column::Subject.eq(subject))
        .one(tx)
        .await?;
    Ok(if matching.is_some() { Binding::Matches } else { Binding::Conflict })
}

/// Removes a user's bindings at all providers.
pub async fn delete_bindings(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    email: &str,
) -> Result<(), StoreError> {
    Entity::delete_many()
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::Email.eq(email))
        .exec(tx)
        .await?;
    Ok(())
}
