//! Revokes what any change to a user makes stale: links, sessions and an earlier user's sign-in
//! state. Otherwise a removed user could use them to get back in.

use yunling_domain::{AccountId, Micros};
use yunling_store::accounts::{invitations, sessions, user_auth, user_identities};
use yunling_store::config::resources;
use yunling_store::config::resources::NewResource;
use yunling_store::{DatabaseTransaction, StoreError};

use super::edit::{KIND, stored_doc, user_doc};
use super::permissions::grantable_roles;
use crate::config::documents::Role;
use crate::config::stored::StoredDoc;

/// A user's document before and after a change. `None` if the user does not exist.
pub(super) struct UserTransition<'a> {
    pub(super) account: &'a AccountId,
    pub(super) email: &'a str,
    pub(super) before: Option<&'a StoredDoc>,
    pub(super) after: Option<&'a StoredDoc>,
}

/// Revokes what the change makes stale. Returns the ended sessions, which exclude `keep_session`.
pub(super) async fn revoke_stale_access(
    tx: &DatabaseTransaction,
    transition: UserTransition<'_>,
    keep_session: Option<&str>,
    now: Micros,
) -> Result<Vec<String>, StoreError> {
    let UserTransition { account, email, before, after } = transition;
    let (old_role, new_role) = (active_role(before), active_role(after));
    // Creating or removing a user counts as a password change.
    let secrets_changed = before.map(|doc| &doc.secrets) != after.map(|doc| &doc.secrets);
    // The user's links may grant no more than the user now can. A reset revokes them all, because a
    // thief of the old password may have created them.
    let is_reset = secrets_changed && keep_session.is_none();
    let grantable = new_role.filter(|_| !is_reset).map(grantable_roles).unwrap_or_default();
    invitations::delete_by_inviter(tx, account, &format!("user {email}"), &grantable).await?;
    if secrets_changed || old_role != new_role {
        invitations::delete_for_email(tx, account, email).await?;
    }
    if before.is_none() || after.is_none() {
        user_auth::delete(tx, account, email).await?;
    }
    // A password reset also recovers a user whose subject changed at the provider. A user who
    // changes their own password keeps their session, and their bindings.
    if after.is_none() || is_reset {
        user_identities::delete_bindings(tx, account, email).await?;
    }
    if secrets_changed || new_role.is_none() {
        return sessions::end_others(tx, account, email, keep_session, now).await;
    }
    Ok(Vec::new())
}

/// Returns the user's role, or `None` if they may not sign in.
fn active_role(doc: Option<&StoredDoc>) -> Option<Role> {
    let user = doc.and_then(user_doc)?;
    (user.disabled != Some(true)).then_some(user.role)
}

/// [`revoke_stale_access`] for a row that is about to be written, or deleted if `new` is `None`.
pub(crate) async fn revoke_before_write(
    tx: &DatabaseTransaction,
    (account, email): (&str, &str),
    new: Option<&NewResource>,
    now: Micros,
) -> Result<Vec<String>, StoreError> {
    let before = resources::get(tx, KIND, account, email).await?.map(stored_doc).transpose()?;
    let after = new.map(|new| {
        let columns = (KIND, new.account_sid.clone(), new.key.clone());
        StoredDoc::from_columns(columns, new.doc.clone(), new.applied.clone(), &new.owner).map_err(
            |error| StoreError::Undecodable { table: "resource", detail: error.to_string() },
        )
    });
    let (account, after) = (AccountId::new(account), after.transpose()?);
    let transition =
        UserTransition { account: &account, email, before: before.as_ref(), after: after.as_ref() };
    revoke_stale_access(tx, transition, None, now).await
}
