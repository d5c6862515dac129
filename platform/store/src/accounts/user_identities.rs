//! The OpenID Connect subjects that users are bound to.
use sea_orm::ConnectionTrait;
use yunling_domain::AccountId;

use crate::StoreError;
use crate::db::backend;
use crate::db::backend::values;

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
    // Otherwise a person whose address changes at the provider would become another user.
    let others = "SELECT email FROM user_identity \
                  WHERE issuer = ? AND client_id = ? AND (subject = ?) <> (email = ?)";
    let key = values![
        identity.issuer.as_str(),
        identity.client_id.as_str(),
        identity.subject.as_str(),
        identity.email.as_str(),
    ];
    let conflicts: Vec<(String,)> = backend::query(tx, others, key).await?;
    if !conflicts.is_empty() {
        return Ok(Binding::Conflict);
    }
    let row = values![
        identity.account.as_str(),
        identity.email.as_str(),
        identity.issuer.as_str(),
        identity.client_id.as_str(),
        identity.subject.as_str(),
    ];
    let insert = "INSERT INTO user_identity (account, email, issuer, client_id, subject) \
                  VALUES (?, ?, ?, ?, ?) ON CONFLICT DO NOTHING";
    if backend::execute(tx, insert, row.clone()).await? > 0 {
        return Ok(Binding::Created);
    }
    let select = "SELECT subject FROM user_identity \
                  WHERE account = ? AND email = ? AND issuer = ? AND client_id = ? AND subject = ?";
    let same: Vec<(String,)> = backend::query(tx, select, row).await?;
    Ok(if same.is_empty() { Binding::Conflict } else { Binding::Matches })
}

/// Removes a user's bindings at all providers.
pub async fn delete_bindings(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    email: &str,
) -> Result<(), StoreError> {
    let delete = "DELETE FROM user_identity WHERE account = ? AND email = ?";
    backend::execute(tx, delete, values![account.as_str(), email]).await.map(drop)
}
