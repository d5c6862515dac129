use serde_json::json;

use super::edit::{Edit, EditTarget, edit, user_doc, user_not_found};
use super::permissions::{ensure_can_change, ensure_can_grant};
use crate::auth::{Granted, ManageUsers};
use crate::config::documents::{Role, fields};
use crate::requests::fields::bad_field;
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
/// `NOT_FOUND`; `SCOPE_MISSING` if the user or the new role has permissions that the caller lacks;
/// `LAST_ADMIN`; `BAD_PARAMETER`.
pub async fn change(
    app: &App,
    caller: &Granted<ManageUsers>,
    email: &str,
    change: UserUpdate,
) -> Result<(), AppError> {
    let target = EditTarget { account: caller.account(), email, actor: caller.actor() };
    let scopes = caller.scopes().clone();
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
