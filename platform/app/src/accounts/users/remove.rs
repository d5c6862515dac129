//! Removes a user, or a user's second factor.

use serde_json::json;
use yunling_domain::AccountId;
use yunling_domain::error_code::{CONFLICT, NOT_FOUND};

use super::edit::{Edit, EditTarget, edit, user_doc, user_not_found};
use super::permissions::ensure_can_change;
use crate::accounts::sign_in::clear_second_factor;
use crate::auth::{Granted, ManageUsers, Operator};
use crate::config::stored::Owner;
use crate::{App, AppError};

/// Removes a user from the account and ends their sessions.
///
/// # Errors
/// `NOT_FOUND`; `SCOPE_MISSING` if the user has permissions that the client lacks; `LAST_ADMIN`;
/// `CONFLICT` if a file manages the user and would recreate them.
pub async fn remove(
    app: &App,
    principal: &Granted<ManageUsers>,
    email: &str,
) -> Result<(), AppError> {
    let target = EditTarget { account: principal.account(), email, actor: principal.actor() };
    let scopes = principal.scopes().clone();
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

/// Removes a user's lost second factor. They sign in with only their password until they set up
/// another.
///
/// # Errors
/// `NOT_FOUND`; `SCOPE_MISSING` if the user has permissions that the client lacks.
pub async fn remove_second_factor(
    app: &App,
    principal: &Granted<ManageUsers>,
    email: &str,
) -> Result<(), AppError> {
    let config = app.config();
    let user = config.user(principal.account(), email).ok_or_else(user_not_found)?;
    ensure_can_change(principal.scopes(), user.role)?;
    clear_second_factor(app, user, principal.actor()).await
}

/// Removes the second factor of a platform operator, whom no account manages.
///
/// # Errors
/// `NOT_FOUND`.
pub async fn remove_operators_second_factor(
    app: &App,
    operator: &Operator,
    email: &str,
) -> Result<(), AppError> {
    let (config, platform) = (app.config(), AccountId::new(""));
    let user = config.user(&platform, email).ok_or_else(|| {
        AppError::new(NOT_FOUND).with_detail("no operator has this email address")
    })?;
    clear_second_factor(app, user, operator.actor()).await
}
