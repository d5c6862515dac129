use crate::auth::{Scope, Scopes, SignedIn};
use crate::config::documents::Role;
use crate::{App, AppError};
use yunling_domain::AccountId;
use yunling_store::user_facts;

/// A signed-in user, as their console shows them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Me {
    /// Their address.
    pub email: String,
    /// Their name.
    pub name: Option<String>,
    /// Their role.
    pub role: Role,
    /// Whether they have a second factor.
    pub second_factor: bool,
    /// Their account and its name; none for the platform's operators.
    pub account: Option<(AccountId, String)>,
    /// The zone in which the published interface writes that account's stamps.
    pub zone: &'static str,
    /// What they may do.
    pub scopes: Vec<Scope>,
}

/// Who has signed in.
///
/// # Errors
/// Those of the database.
pub async fn me(app: &App, signed_in: &SignedIn) -> Result<Me, AppError> {
    let user = &signed_in.user;
    let facts = user_facts::get(app.store().reader(), &user.account, &user.email).await?;
    let account = app.directory().account(&user.account).cloned();
    let zone = account.as_ref().map_or(app.settings().zone.0, |account| account.zone);
    let scopes = match user.role.scopes() {
        Scopes::All => Scope::ALL.to_vec(),
        Scopes::Only(scopes) => scopes.into_iter().collect(),
    };
    Ok(Me {
        email: user.email.to_string(),
        name: user.name.clone(),
        role: user.role,
        second_factor: facts.factor.is_some(),
        account: account.map(|account| (account.id.clone(), account.name.clone())),
        zone: zone.name(),
        scopes,
    })
}
