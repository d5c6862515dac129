use super::edit::nobody;
use super::rights::may_change;
use crate::accounts::sign_in::drop_second_factor;
use crate::auth::{Granted, ManageUsers, Operator};
use crate::{App, AppError};
use yunling_domain::AccountId;
use yunling_domain::error_code::NOT_FOUND;

/// Takes the second factor from a user who has lost it. They sign in with their password until they set
/// another.
///
/// # Errors
/// `NOT_FOUND`; `SCOPE_MISSING`: they may do more than the caller.
pub async fn remove_second_factor(
    app: &App,
    caller: &Granted<ManageUsers>,
    email: &str,
) -> Result<(), AppError> {
    let directory = app.directory();
    let user = directory.user(caller.account(), email).ok_or_else(nobody)?;
    may_change(caller.scopes(), user.role)?;
    drop_second_factor(app, user, caller.who()).await
}

/// The same for one of the platform's operators, whom no account's users manage.
///
/// # Errors
/// `NOT_FOUND`.
pub async fn remove_operators_second_factor(
    app: &App,
    operator: &Operator,
    email: &str,
) -> Result<(), AppError> {
    let (directory, platform) = (app.directory(), AccountId::new(""));
    let user = directory.user(&platform, email).ok_or_else(|| {
        AppError::new(NOT_FOUND).with_detail("no operator has this email address")
    })?;
    drop_second_factor(app, user, operator.who()).await
}
