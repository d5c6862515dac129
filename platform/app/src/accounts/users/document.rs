//! Users by their documents: whoever changes them so may do no more than by `users::change`.

use super::edit::{KIND, nobody, read, user};
use super::rights::{keeps_somebody, may_change, may_give};
use crate::auth::Scopes;
use crate::config::documents;
use crate::config::documents::UserDoc;
use crate::config::stored::StoredDoc;
use crate::{App, AppError};
use serde_json::Value;
use yunling_domain::error_code::{BAD_PARAMETER, NOT_FOUND};
use yunling_store::resources;

/// Whether whoever has these scopes may put a document in the place of a user's. Belongs to a plan: what
/// was looked at here must still be so when that is carried out.
///
/// # Errors
/// `NOT_FOUND`: there is no such user, and users are invited. `BAD_PARAMETER` for a password, which is
/// the user's own: one that was taken where it is the right one would tell who guesses. Those of
/// `users::change`.
pub(crate) async fn may_put(
    app: &App,
    scopes: &Scopes,
    sent: &documents::Resource,
) -> Result<(), AppError> {
    let rows = resources::of_account(app.store().reader(), KIND, &sent.account).await?;
    let stored = rows.iter().find(|row| row.key == sent.key).and_then(user);
    let Some(stored) = stored else {
        let detail = "user not found: invite the user, or add them with `yunling apply`";
        return Err(AppError::new(NOT_FOUND).with_detail(detail));
    };
    may_change(scopes, stored.role)?;
    if !sent.secrets.is_empty() {
        let detail = "only the user can set the password: create a password reset link instead";
        return Err(AppError::field(BAD_PARAMETER, "password", detail));
    }
    let wanted: UserDoc = serde_json::from_value(Value::Object(sent.doc.clone()))
        .map_err(|error| AppError::new(BAD_PARAMETER).with_detail(error.to_string()))?;
    may_give(scopes, wanted.role)?;
    let before: Vec<UserDoc> = rows.iter().filter_map(user).collect();
    let others = rows.iter().filter(|row| row.key != sent.key).filter_map(user);
    let after: Vec<UserDoc> = others.chain([wanted]).collect();
    keeps_somebody(&before, &after)
}

/// Whether whoever has these scopes may take a user out of the file set that manages them.
///
/// # Errors
/// `SCOPE_MISSING`: the user may do more.
pub(crate) fn may_detach(scopes: &Scopes, doc: &StoredDoc) -> Result<(), AppError> {
    may_change(scopes, read(doc).ok_or_else(nobody)?.role)
}
