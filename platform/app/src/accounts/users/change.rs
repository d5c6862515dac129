//! Changes a user's name, role, state or password.

use serde_json::json;

use super::edit::{Edit, EditTarget, NewPassword, edit, user_doc, user_not_found};
use super::permissions::{ensure_can_change, ensure_can_grant};
use crate::accounts::sign_in::{ClientInfo, confirm_password};
use crate::auth::{Granted, ManageUsers, SignedIn};
use crate::config::documents::{Role, fields};
use crate::requests::fields::bad_field;
use crate::secrets::PlainSecret;
use crate::{App, AppError};

/// Changes to a user. A `None` field stays unchanged.
#[derive(Debug, Clone, Default)]
pub struct UserUpdate {
    /// The display name; an empty string removes it.
    pub name: Option<String>,
    pub role: Option<Role>,
    pub disabled: Option<bool>,
}

/// Changes a user. If a file manages the user, fields changed here persist until the file changes
/// them too.
///
/// # Errors
/// `NOT_FOUND`; `SCOPE_MISSING` if the user or the new role has permissions that the client lacks;
/// `LAST_ADMIN`; `BAD_PARAMETER`.
pub async fn change(
    app: &App,
    principal: &Granted<ManageUsers>,
    email: &str,
    change: UserUpdate,
) -> Result<(), AppError> {
    let target = EditTarget { account: principal.account(), email, actor: principal.actor() };
    let scopes = principal.scopes().clone();
    edit(app, target, move |stored| {
        let mut stored = stored.ok_or_else(user_not_found)?;
        let mut doc = user_doc(&stored).ok_or_else(user_not_found)?;
        ensure_can_change(&scopes, doc.role)?;
        if let Some(role) = change.role {
            ensure_can_grant(&scopes, role)?;
            doc.role = role;
        }
        if let Some(name) = &change.name {
            let parsed = (!name.trim().is_empty()).then(|| name.trim().parse()).transpose();
            doc.name = parsed
                .map_err(|problem| bad_field("name", problem))?
                .map(crate::config::yaml::Parsed);
        }
        if let Some(disabled) = change.disabled {
            doc.disabled = disabled.then_some(true);
        }
        let before = std::mem::replace(&mut stored.fields, fields(&doc));
        let detail = json!({ "from": before, "to": stored.fields });
        Ok(Edit {
            doc: Some(stored),
            action: "user.change",
            detail,
            keep_session: None,
            used_link: None,
        })
    })
    .await
}

/// Changes the signed-in user's password and ends their other sessions.
///
/// # Errors
/// `SIGN_IN_REFUSED` if `current` is wrong; `BAD_PARAMETER`; `TOO_MANY_SIGN_INS`.
pub async fn change_password(
    app: &App,
    signed_in: &SignedIn,
    current: PlainSecret,
    new: PlainSecret,
    client: &ClientInfo,
) -> Result<(), AppError> {
    let user = &signed_in.user;
    confirm_password(app, user, current, client, "current").await?;
    let password = NewPassword::new(app, new, "new").await?;
    let actor = signed_in.actor();
    let target = EditTarget { account: &user.account, email: &user.email, actor: &actor };
    let keep_session = Some(signed_in.session.to_string());
    edit(app, target, move |stored| {
        let mut doc = stored.ok_or_else(user_not_found)?;
        password.store_in(&mut doc);
        Ok(Edit {
            doc: Some(doc),
            action: "user.password",
            detail: json!({}),
            keep_session,
            used_link: None,
        })
    })
    .await
}
