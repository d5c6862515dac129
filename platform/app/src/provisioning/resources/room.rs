//! Whether there is room for one more resource of a name.

use super::Editor;
use crate::config::documents::ResourceKind;
use crate::config::quota::{full, has_room};
use crate::{App, AppError};
use yunling_domain::AccountId;
use yunling_store::credentials;

/// The most sub-accounts, each of which can make as many resources as the account above it.
const MOST_SUB_ACCOUNTS: u64 = 100;

/// Whether the editor may make a resource where there is none of that name.
///
/// # Errors
/// `CONFLICT` where the account has too many of the kind. `NOT_FOUND` for an account whose sid was ever
/// used: what it did lies under its sid still, and would be the next one's to read. Its credentials stay
/// when it goes, so they tell.
pub(super) async fn may_make(
    app: &App,
    editor: &Editor,
    kind: ResourceKind,
    key: &str,
) -> Result<(), AppError> {
    if editor.is_operator {
        return Ok(());
    }
    let own = editor.reader.account.as_str();
    if kind != ResourceKind::Account {
        return has_room(app, kind, own).await;
    }
    let earlier = credentials::list(app.store().reader(), &AccountId::new(key)).await?;
    if !earlier.is_empty() {
        return Err(editor.reader.not_found(kind, key));
    }
    // Simultaneous requests may make a few more than that.
    let (directory, own) = (app.directory(), AccountId::new(own));
    let below = directory.accounts().filter(|account| account.parent.as_ref() == Some(&own));
    if below.count() as u64 >= MOST_SUB_ACCOUNTS {
        return Err(full("sub-accounts", MOST_SUB_ACCOUNTS));
    }
    Ok(())
}
