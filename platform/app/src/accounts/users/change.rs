use super::edit::{Edit, Place, edit, nobody, read};
use super::rights::{may_change, may_give};
use crate::auth::{Granted, ManageUsers};
use crate::config::documents::{Role, fields};
use crate::requests::fields::bad;
use crate::{App, AppError};
use serde_json::json;

/// What shall change of a user; what is absent stays.
#[derive(Debug, Clone, Default)]
pub struct Change {
    /// For people; empty: none.
    pub name: Option<String>,
    /// What they may do.
    pub role: Option<Role>,
    /// Whether they may not sign in for now.
    pub disabled: Option<bool>,
}

/// Changes a user. Of one that a file manages, the fields that were changed here stay as they are until
/// the file changes them too.
///
/// # Errors
/// `NOT_FOUND`; `SCOPE_MISSING`: the user or the new role may do more than the caller; `LAST_ADMIN`;
/// `BAD_PARAMETER`.
pub async fn change(
    app: &App,
    caller: &Granted<ManageUsers>,
    email: &str,
    change: Change,
) -> Result<(), AppError> {
    let place = Place { account: caller.account(), email, who: caller.who() };
    let scopes = caller.scopes().clone();
    edit(app, place, move |stored| {
        let mut stored = stored.ok_or_else(nobody)?;
        let mut doc = read(&stored).ok_or_else(nobody)?;
        may_change(&scopes, doc.role)?;
        if let Some(role) = change.role {
            may_give(&scopes, role)?;
            doc.role = role;
        }
        if let Some(name) = &change.name {
            let parsed = (!name.trim().is_empty()).then(|| name.trim().parse()).transpose();
            doc.name =
                parsed.map_err(|problem| bad("name", problem))?.map(crate::config::yaml::Parsed);
        }
        if let Some(disabled) = change.disabled {
            doc.disabled = disabled.then_some(true);
        }
        let before = std::mem::replace(&mut stored.fields, fields(&doc));
        let detail = json!({ "from": before, "to": stored.fields });
        Ok(Edit { doc: Some(stored), action: "user.change", detail, keeps: None, uses: None })
    })
    .await
}
