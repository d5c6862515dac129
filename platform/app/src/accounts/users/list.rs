use std::collections::HashMap;

use yunling_domain::Micros;
use yunling_store::accounts::invitations::InvitationPurpose;
use yunling_store::accounts::{invitations, user_auth};
use yunling_store::config::resources;

use super::edit::user_doc;
use crate::auth::{Granted, ManageUsers};
use crate::config::documents::{ResourceKind, Role, SecretName};
use crate::config::stored::StoredDoc;
use crate::{App, AppError};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UserState {
    Active,
    /// The user has no password and has never signed in.
    Invited,
    Disabled,
}

/// A row of the user list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UserView {
    pub email: String,
    /// The display name.
    pub name: Option<String>,
    pub role: Role,
    pub state: UserState,
    /// Whether two-factor authentication is enabled.
    pub second_factor: bool,
    pub last_sign_in_at: Option<Micros>,
    /// `console`, or `file:NAME`.
    pub managed_by: String,
}

/// Lists the account's users and invitees, sorted by address.
///
/// # Errors
/// Database errors.
pub async fn list(app: &App, principal: &Granted<ManageUsers>) -> Result<Vec<UserView>, AppError> {
    let (reader, account) = (app.store().reader(), principal.account());
    let rows =
        resources::list_for_account(reader, ResourceKind::User.as_str(), account.as_str()).await?;
    let auth_state = user_auth::list(reader, account).await?;
    let auth_state: HashMap<_, _> =
        auth_state.into_iter().map(|user| (user.email.clone(), user)).collect();
    let mut users: Vec<_> = rows
        .into_iter()
        .filter_map(|row| {
            let columns = (row.kind.as_str(), row.account_sid, row.key);
            let stored = StoredDoc::from_columns(columns, row.doc, row.applied, &row.owner).ok()?;
            let doc = user_doc(&stored)?;
            let auth_state = auth_state.get(&stored.key);
            let has_password = stored.secrets.contains_key(&SecretName::Password);
            let last_sign_in_at = auth_state.and_then(|auth_state| auth_state.last_sign_in_at);
            Some(UserView {
                name: doc.name.as_ref().map(ToString::to_string),
                role: doc.role,
                state: if doc.disabled == Some(true) {
                    UserState::Disabled
                } else if has_password || last_sign_in_at.is_some() {
                    UserState::Active
                } else {
                    UserState::Invited
                },
                second_factor: auth_state.is_some_and(|auth_state| auth_state.factor.is_some()),
                last_sign_in_at,
                managed_by: stored.owner.to_string(),
                email: stored.key,
            })
        })
        .collect();
    let links = invitations::list(reader, account, app.clock().now()).await?;
    let invited = links.into_iter().filter(|link| link.purpose == InvitationPurpose::Invitation);
    users.extend(invited.filter_map(|link| {
        Some(UserView {
            email: link.email,
            name: link.name,
            role: serde_json::from_value(link.role.into()).ok()?,
            state: UserState::Invited,
            second_factor: false,
            last_sign_in_at: None,
            managed_by: "console".to_owned(),
        })
    }));
    users.sort_by(|a, b| a.email.cmp(&b.email));
    Ok(users)
}
