use serde_json::json;
use yunling_domain::error_code::CONFLICT;

use super::edit::{Edit, EditTarget, edit, user_doc, user_not_found};
use super::permissions::ensure_can_change;
use crate::auth::{Granted, ManageUsers};
use crate::config::stored::Owner;
use crate::{App, AppError};

/// Removes a user from the account and ends their sessions.
///
/// # Errors
/// `NOT_FOUND`; `SCOPE_MISSING` if the user has permissions that the caller lacks; `LAST_ADMIN`;
/// `CONFLICT` if a file manages the user and would recreate them.
pub async fn remove(app: &App, caller: &Granted<ManageUsers>, email: &str) -> Result<(), AppError> {
    let target = EditTarget { account: caller.account(), email, actor: caller.actor() };
    let scopes = caller.scopes().clone();
    edit(app, target, move |stored| {
        let stored = stored.ok_or_else(user_not_found)?;
        let doc = user_doc(&stored).ok_or_else(user_not_found)?;
        ensure_can_change(&scopes, doc.role)?;
        if let Owner::Set(set) = &stored.owner {
            return Err(AppError::new(CONFLICT).with_detail(format!(
                "this user is managed by {set}: remove the user from that file, or disable the user here"
            )));
        }
        let detail = json!({ "role": doc.role });
        Ok(Edit { doc: None, action: "user.remove", detail, keep_session: None, used_link: None })
    })
    .await
}
