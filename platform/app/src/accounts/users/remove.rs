use super::edit::{Edit, Place, edit, nobody, read};
use super::rights::may_change;
use crate::auth::{Granted, ManageUsers};
use crate::config::stored::Owner;
use crate::{App, AppError};
use serde_json::json;
use yunling_domain::error_code::CONFLICT;

/// Takes a user out of the account. Their sessions end.
///
/// # Errors
/// `NOT_FOUND`; `SCOPE_MISSING`: they may do more than the caller; `LAST_ADMIN`; `CONFLICT` where a file
/// manages them, which would bring them back.
pub async fn remove(app: &App, caller: &Granted<ManageUsers>, email: &str) -> Result<(), AppError> {
    let place = Place { account: caller.account(), email, who: caller.who() };
    let scopes = caller.scopes().clone();
    edit(app, place, move |stored| {
        let stored = stored.ok_or_else(nobody)?;
        let doc = read(&stored).ok_or_else(nobody)?;
        may_change(&scopes, doc.role)?;
        if let Owner::Set(set) = &stored.owner {
            return Err(AppError::new(CONFLICT).with_detail(format!(
                "this user is managed by {set}: remove the user from that file, or disable the user here"
            )));
        }
        let detail = json!({ "role": doc.role });
        Ok(Edit { doc: None, action: "user.remove", detail, keeps: None, uses: None })
    })
    .await
}
