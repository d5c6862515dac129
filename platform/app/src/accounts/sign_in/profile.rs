//! Reads the signed-in user's profile.

use yunling_domain::AccountId;
use yunling_store::accounts::user_auth;

use crate::auth::{Scope, Scopes, SignedIn};
use crate::config::documents::Role;
use crate::{App, AppError};

/// A signed-in user's profile, as the console displays it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Me {
    pub email: String,
    pub name: Option<String>,
    pub role: Role,
    /// Whether two-factor authentication is enabled.
    pub second_factor: bool,
    /// The account's ID and name. `None` for platform operators.
    pub account: Option<(AccountId, String)>,
    /// The time zone of the account's timestamps in the public API.
    pub zone: &'static str,
    pub scopes: Vec<Scope>,
}

/// Returns the signed-in user's profile.
///
/// # Errors
/// Database errors.
pub async fn get_profile(app: &App, signed_in: &SignedIn) -> Result<Me, AppError> {
    let user = &signed_in.user;
    let auth_state = user_auth::get(app.store().reader(), &user.account, &user.email).await?;
    let account = app.config().account(&user.account).cloned();
    let zone = account.as_ref().map_or(app.settings().zone.0, |account| account.zone);
    let scopes = match user.role.scopes() {
        Scopes::All => Scope::ALL.to_vec(),
        Scopes::Only(scopes) => scopes.into_iter().collect(),
    };
    Ok(Me {
        email: user.email.to_string(),
        name: user.name.clone(),
        role: user.role,
        second_factor: auth_state.factor.is_some(),
        account: account.map(|account| (account.id.clone(), account.name.clone())),
        zone: zone.name(),
        scopes,
    })
}
