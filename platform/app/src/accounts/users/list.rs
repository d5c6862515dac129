use super::edit::read;
use crate::auth::{Granted, ManageUsers};
use crate::config::documents::{ResourceKind, Role, SecretName};
use crate::config::stored::StoredDoc;
use crate::{App, AppError};
use std::collections::HashMap;
use yunling_domain::Micros;
use yunling_store::invitations::{self, Purpose};
use yunling_store::{resources, user_facts};

/// What a user is at the moment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum State {
    /// May sign in.
    Active,
    /// Has not signed in and has no password yet.
    Invited,
    /// May not sign in for now.
    Disabled,
}

/// A user.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UserView {
    /// Their address.
    pub email: String,
    /// For people.
    pub name: Option<String>,
    /// What they may do.
    pub role: Role,
    /// What they are at the moment.
    pub state: State,
    /// Whether they have a second factor.
    pub second_factor: bool,
    /// When they signed in the last time.
    pub last_sign_in_at: Option<Micros>,
    /// `console`, or `file:NAME`.
    pub managed_by: String,
}

/// The users of the account and those who were invited, by address.
///
/// # Errors
/// Those of the database.
pub async fn list(app: &App, caller: &Granted<ManageUsers>) -> Result<Vec<UserView>, AppError> {
    let (reader, account) = (app.store().reader(), caller.account());
    let rows = resources::of_account(reader, ResourceKind::User.as_str(), account.as_str()).await?;
    let facts = user_facts::list(reader, account).await?;
    let facts: HashMap<_, _> = facts.into_iter().map(|of| (of.email.clone(), of)).collect();
    let mut users: Vec<_> = rows
        .into_iter()
        .filter_map(|row| {
            let columns = (row.kind.as_str(), row.account_sid, row.key);
            let stored = StoredDoc::from_columns(columns, row.doc, row.applied, &row.owner).ok()?;
            let doc = read(&stored)?;
            let facts = facts.get(&stored.key);
            let has_password = stored.secrets.contains_key(&SecretName::Password);
            let last_sign_in_at = facts.and_then(|facts| facts.last_sign_in_at);
            Some(UserView {
                name: doc.name.as_ref().map(ToString::to_string),
                role: doc.role,
                state: if doc.disabled == Some(true) {
                    State::Disabled
                } else if has_password || last_sign_in_at.is_some() {
                    State::Active
                } else {
                    State::Invited
                },
                second_factor: facts.is_some_and(|facts| facts.factor.is_some()),
                last_sign_in_at,
                managed_by: stored.owner.to_string(),
                email: stored.key,
            })
        })
        .collect();
    let links = invitations::list(reader, account, app.clock().now()).await?;
    let invited = links.into_iter().filter(|link| link.purpose == Purpose::Invitation);
    users.extend(invited.filter_map(|link| {
        Some(UserView {
            email: link.email,
            name: link.name,
            role: serde_json::from_value(link.role.into()).ok()?,
            state: State::Invited,
            second_factor: false,
            last_sign_in_at: None,
            managed_by: "console".to_owned(),
        })
    }));
    users.sort_by(|a, b| a.email.cmp(&b.email));
    Ok(users)
}
