//! What a change of a user overtakes, by whichever way it comes: links, sessions, what is known of
//! somebody who was here before. Without this, who was put out would come back by it.

use super::edit::{KIND, read, stored_doc};
use super::rights::given_by;
use crate::config::documents::Role;
use crate::config::stored::StoredDoc;
use yunling_domain::{AccountId, Micros};
use yunling_store::resources::{self, NewResource};
use yunling_store::{
    DatabaseTransaction, StoreError, invitations, sessions, user_facts, user_identities,
};

/// A user as they are stored and as they will be; absent where there is none.
pub(super) struct Turn<'a> {
    pub(super) account: &'a AccountId,
    pub(super) email: &'a str,
    pub(super) before: Option<&'a StoredDoc>,
    pub(super) after: Option<&'a StoredDoc>,
}

/// Clears away what the change overtakes. Gives the sessions that ended; `kept` is not among them.
pub(super) async fn clear(
    tx: &DatabaseTransaction,
    turn: Turn<'_>,
    kept: Option<&str>,
    now: Micros,
) -> Result<Vec<String>, StoreError> {
    let Turn { account, email, before, after } = turn;
    let (had, has) = (role_of(before), role_of(after));
    // A user who comes or goes counts as one with another password.
    let has_other_secrets = before.map(|doc| &doc.secrets) != after.map(|doc| &doc.secrets);
    // Their links give no more than they could give now. After a reset, none remain: a thief of the
    // old password may have made them.
    let is_reset = has_other_secrets && kept.is_none();
    let given = has.filter(|_| !is_reset).map(given_by).unwrap_or_default();
    invitations::withdraw_of(tx, account, &format!("user {email}"), &given).await?;
    if has_other_secrets || had != has {
        invitations::forget(tx, account, email).await?;
    }
    if before.is_none() || after.is_none() {
        user_facts::forget(tx, account, email).await?;
    }
    // A password reset also recovers a user whose subject changed at the provider. A user who
    // changes their own password keeps their session, and their bindings.
    if after.is_none() || is_reset {
        user_identities::forget(tx, account, email).await?;
    }
    if has_other_secrets || has.is_none() {
        return sessions::end_others(tx, account, email, kept, now).await;
    }
    Ok(Vec::new())
}

/// What a user may do; nothing where they may not sign in.
fn role_of(doc: Option<&StoredDoc>) -> Option<Role> {
    let user = doc.and_then(read)?;
    (user.disabled != Some(true)).then_some(user.role)
}

/// The same for a row that is about to be written, or deleted where `new` is absent.
pub(crate) async fn clear_for_row(
    tx: &DatabaseTransaction,
    (account, email): (&str, &str),
    new: Option<&NewResource>,
    now: Micros,
) -> Result<Vec<String>, StoreError> {
    let before = resources::get(tx, KIND, account, email).await?.map(stored_doc).transpose()?;
    let after = new.map(|new| {
        let columns = (KIND, new.account_sid.clone(), new.key.clone());
        StoredDoc::from_columns(columns, new.doc.clone(), new.applied.clone(), &new.owner)
            .map_err(|error| StoreError::Undecodable { table: "resource", what: error.to_string() })
    });
    let (account, after) = (AccountId::new(account), after.transpose()?);
    let turn = Turn { account: &account, email, before: before.as_ref(), after: after.as_ref() };
    clear(tx, turn, None, now).await
}
