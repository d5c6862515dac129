//! Limits on creating resources.

use yunling_domain::AccountId;
use yunling_store::accounts::credentials;

use super::ResourceEditor;
use crate::config::documents::ResourceKind;
use crate::config::quota::{check_quota, limit_reached};
use crate::{App, AppError};

/// Bounded because each sub-account can create as many resources as its parent.
const MAX_SUB_ACCOUNTS: u64 = 100;

/// Checks that the editor may create a new resource.
///
/// # Errors
/// `CONFLICT` if the account has too many of this kind. `NOT_FOUND` for an account whose sid was
/// ever used, because the new account could read the old one's data. Credentials outlive their
/// account, so they reveal earlier use.
pub(super) async fn check_create(
    app: &App,
    editor: &ResourceEditor,
    kind: ResourceKind,
    key: &str,
) -> Result<(), AppError> {
    if editor.is_operator {
        return Ok(());
    }
    let own = editor.reader.account.as_str();
    if kind != ResourceKind::Account {
        return check_quota(app, kind, own).await;
    }
    let past_credentials = credentials::list(app.store().reader(), &AccountId::new(key)).await?;
    if !past_credentials.is_empty() {
        return Err(editor.reader.not_found(kind, key));
    }
    // Concurrent requests may slightly exceed the limit.
    let (directory, own) = (app.directory(), AccountId::new(own));
    let children = directory.accounts().filter(|account| account.parent.as_ref() == Some(&own));
    if children.count() as u64 >= MAX_SUB_ACCOUNTS {
        return Err(limit_reached("sub-accounts", MAX_SUB_ACCOUNTS));
    }
    Ok(())
}
