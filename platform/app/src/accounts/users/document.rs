//! Applies the rules of `users::change` to users that are edited as documents.

use serde_json::Value;
use yunling_domain::error_code::{BAD_PARAMETER, NOT_FOUND};
use yunling_store::config::resources;

use super::edit::{KIND, user_doc, user_not_found, user_of_row};
use super::permissions::{ensure_admin_remains, ensure_can_change, ensure_can_grant};
use crate::auth::Scopes;
use crate::config::documents;
use crate::config::documents::UserDoc;
use crate::config::stored::StoredDoc;
use crate::{App, AppError};

/// Checks that these scopes may replace a user's document. Call it as part of a plan: the rows read
/// here must be unchanged when the plan is applied.
///
/// # Errors
/// `NOT_FOUND` for an unknown user, since users must be invited. `BAD_PARAMETER` for any password:
/// only the user sets it, and accepting an unchanged one would confirm a guess. The errors of
/// `users::change`.
pub(crate) async fn authorise_put(
    app: &App,
    scopes: &Scopes,
    submitted: &documents::Resource,
) -> Result<(), AppError> {
    let rows = resources::list_for_account(app.store().reader(), KIND, &submitted.account).await?;
    let stored = rows.iter().find(|row| row.key == submitted.key).and_then(user_of_row);
    let Some(stored) = stored else {
        let detail = "user not found: invite the user, or add them with `yunling apply`";
        return Err(AppError::new(NOT_FOUND).with_detail(detail));
    };
    ensure_can_change(scopes, stored.role)?;
    if !submitted.secrets.is_empty() {
        let detail = "only the user can set the password: create a password reset link instead";
        return Err(AppError::field(BAD_PARAMETER, "password", detail));
    }
    let new_user: UserDoc = serde_json::from_value(Value::Object(submitted.doc.clone()))
        .map_err(|error| AppError::new(BAD_PARAMETER).with_detail(error.to_string()))?;
    ensure_can_grant(scopes, new_user.role)?;
    let before: Vec<UserDoc> = rows.iter().filter_map(user_of_row).collect();
    let others = rows.iter().filter(|row| row.key != submitted.key).filter_map(user_of_row);
    let after: Vec<UserDoc> = others.chain([new_user]).collect();
    ensure_admin_remains(&before, &after)
}

/// Checks that these scopes may change a stored user.
///
/// # Errors
/// `SCOPE_MISSING` if the user has more permissions.
pub(crate) fn ensure_can_change_stored(scopes: &Scopes, doc: &StoredDoc) -> Result<(), AppError> {
    ensure_can_change(scopes, user_doc(doc).ok_or_else(user_not_found)?.role)
}
