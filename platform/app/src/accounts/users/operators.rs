//! Creates the first operator and resets an operator's password, without a signed-in user.

use serde_json::json;
use yunling_domain::AccountId;
use yunling_domain::error_code::{CONFLICT, NOT_FOUND};

use super::edit::{Edit, EditTarget, NewPassword, edit, new_stored_doc};
use crate::auth::Operator;
use crate::config::documents::{Email, Role, UserDoc};
use crate::config::yaml::Parsed;
use crate::secrets::PlainSecret;
use crate::{App, AppError};

/// Whether an enabled operator has a password or can use single sign-on.
pub fn an_operator_can_sign_in(app: &App) -> bool {
    let (config, platform) = (app.config(), AccountId::new(""));
    let has_sso = !app.settings().oidc.is_empty();
    let operators = config.users_in(&platform);
    operators.iter().any(|user| !user.disabled && (has_sso || user.password.is_some()))
}

/// Creates an operator that belongs to no resource file.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid password; `CONFLICT` if the operator exists.
pub async fn create_operator(
    app: &App,
    operator: &Operator,
    email: &Email,
    password: PlainSecret,
) -> Result<(), AppError> {
    let password = NewPassword::new(app, password, "password").await?;
    let platform = AccountId::new("");
    let user = UserDoc {
        email: Parsed(email.clone()),
        password: None,
        password_file: None,
        password_env: None,
        name: None,
        role: Role::Operator,
        disabled: None,
    };
    let mut doc = new_stored_doc(&platform, &user);
    password.store_in(&mut doc);
    let target = EditTarget { account: &platform, email: email.as_str(), actor: operator.actor() };
    edit(app, target, move |stored| {
        if stored.is_some() {
            return Err(AppError::new(CONFLICT).with_detail("this operator already exists"));
        }
        let detail = json!({ "role": Role::Operator });
        Ok(Edit {
            doc: Some(doc),
            action: "user.create",
            detail,
            keep_session: None,
            used_link: None,
        })
    })
    .await
}

/// Sets an operator's password and ends their sessions.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid password; `NOT_FOUND`.
pub async fn set_operator_password(
    app: &App,
    operator: &Operator,
    email: &Email,
    password: PlainSecret,
) -> Result<(), AppError> {
    let password = NewPassword::new(app, password, "password").await?;
    let platform = AccountId::new("");
    let target = EditTarget { account: &platform, email: email.as_str(), actor: operator.actor() };
    edit(app, target, move |stored| {
        let mut doc = stored.ok_or_else(|| {
            AppError::new(NOT_FOUND).with_detail("no operator has this email address")
        })?;
        password.store_in(&mut doc);
        let detail = json!({});
        Ok(Edit {
            doc: Some(doc),
            action: "user.password",
            detail,
            keep_session: None,
            used_link: None,
        })
    })
    .await
}
