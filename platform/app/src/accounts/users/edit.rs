//! Changes one user in a transaction that sees all of the account's users.

use serde_json::Value;
use yunling_domain::AccountId;
use yunling_domain::error_code::{INVITATION_INVALID, NOT_FOUND};
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::accounts::{audit, invitations};
use yunling_store::config::resources;
use yunling_store::config::resources::{NewResource, Resource};
use yunling_store::{DatabaseTransaction, StoreError, WritePriority};

use super::permissions::ensure_admin_remains;
use super::revocation::{UserTransition, revoke_stale_access};
use crate::config::documents::{ResourceKind, SecretName, UserDoc};
use crate::config::quota::{MAX_PER_KIND, limit_reached};
use crate::config::stored::{Owner, StoredDoc, StoredSecret};
use crate::secrets::{Fingerprint, PasswordHash, PlainSecret};
use crate::{App, AppError};

pub(super) const KIND: &str = ResourceKind::User.as_str();

/// The user to edit.
pub(super) struct EditTarget<'a> {
    pub(super) account: &'a AccountId,
    pub(super) email: &'a str,
    /// The author of the change, for the audit log.
    pub(super) actor: &'a str,
}

/// The change to make.
pub(super) struct Edit {
    /// The new document. `None` removes the user.
    pub(super) doc: Option<StoredDoc>,
    /// The audit log action.
    pub(super) action: &'static str,
    /// The audit log detail.
    pub(super) detail: Value,
    /// A session that survives if the others are ended.
    pub(super) keep_session: Option<String>,
    /// The ID of the link that this edit uses up.
    pub(super) used_link: Option<String>,
}

/// Passes the stored user to `decide` and writes the result.
pub(super) async fn edit(
    app: &App,
    target: EditTarget<'_>,
    decide: impl FnOnce(Option<StoredDoc>) -> Result<Edit, AppError> + Clone + Send + 'static,
) -> Result<(), AppError> {
    let now = app.clock().now();
    let EditTarget { account, email, actor } = target;
    let (account, email, actor) = (account.clone(), email.to_owned(), actor.to_owned());
    let writer = app.store().writer();
    let ended_sessions = writer
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                // Comes first, because configuration changes are serialised on this row.
                resources::bump_config_version(tx).await?;
                let rows = resources::list_for_account(tx, KIND, account.as_str()).await?;
                let before = rows.iter().filter_map(user_of_row).collect::<Vec<_>>();
                let stored = rows.iter().find(|row| row.key == email).cloned().map(stored_doc);
                let stored = stored.transpose()?;
                let edit = match decide(stored.clone()) {
                    Ok(edit) => edit,
                    Err(error) => return Ok(Err(error)),
                };
                let is_new = rows.iter().all(|row| row.key != email);
                if is_new && edit.doc.is_some() && rows.len() as u64 >= MAX_PER_KIND {
                    return Ok(Err(limit_reached(ResourceKind::User.list_name(), MAX_PER_KIND)));
                }
                let others = rows.iter().filter(|row| row.key != email).filter_map(user_of_row);
                let after = others.chain(edit.doc.as_ref().and_then(user_doc)).collect::<Vec<_>>();
                if let Err(error) = ensure_admin_remains(&before, &after) {
                    return Ok(Err(error));
                }
                if let Some(id) = &edit.used_link
                    && !invitations::delete(tx, &account, id).await?
                {
                    return Ok(Err(AppError::new(INVITATION_INVALID)));
                }
                let entry = AuditEntry {
                    at: now,
                    account: account.clone(),
                    actor,
                    action: edit.action.to_owned(),
                    object: format!("user/{email}"),
                    detail: edit.detail,
                };
                audit::append(tx, &entry).await?;
                let (before, after) = (stored.as_ref(), edit.doc.as_ref());
                let transition = UserTransition { account: &account, email: &email, before, after };
                let ended_sessions =
                    revoke_stale_access(tx, transition, edit.keep_session.as_deref(), now).await?;
                write(tx, &account, &email, edit.doc, now).await?;
                Ok(Ok(ended_sessions))
            })
        })
        .await??;
    for session in ended_sessions {
        app.sign_in_context().cache_session(&session, false, now);
    }
    app.reload_after_commit().await;
    Ok(())
}

async fn write(
    tx: &DatabaseTransaction,
    account: &AccountId,
    email: &str,
    doc: Option<StoredDoc>,
    now: yunling_domain::Micros,
) -> Result<(), StoreError> {
    match doc {
        Some(doc) => {
            let new = NewResource {
                kind: KIND.to_owned(),
                doc: doc.doc_column(),
                applied: doc.applied_column(),
                owner: doc.owner.to_string(),
                account_sid: doc.account,
                key: doc.key,
            };
            resources::upsert(tx, &new, None, now).await?;
        }
        None => {
            resources::delete(tx, KIND, account.as_str(), email).await?;
        }
    }
    Ok(())
}

pub(super) fn stored_doc(row: Resource) -> Result<StoredDoc, StoreError> {
    let columns = (row.kind.as_str(), row.account_sid, row.key);
    StoredDoc::from_columns(columns, row.doc, row.applied, &row.owner)
        .map_err(|error| StoreError::Undecodable { table: "resource", detail: error.to_string() })
}

pub(super) fn user_of_row(row: &Resource) -> Option<UserDoc> {
    user_doc(&stored_doc(row.clone()).ok()?)
}

/// Parses the user's document, without secrets.
pub(super) fn user_doc(doc: &StoredDoc) -> Option<UserDoc> {
    serde_json::from_value(Value::Object(doc.fields.clone())).ok()
}

pub(super) fn user_not_found() -> AppError {
    AppError::new(NOT_FOUND).with_detail("user not found")
}

/// Creates the stored document of a user that no file manages.
pub(super) fn new_stored_doc(account: &AccountId, doc: &UserDoc) -> StoredDoc {
    StoredDoc {
        kind: ResourceKind::User,
        account: account.to_string(),
        key: doc.email.to_string(),
        fields: crate::config::documents::fields(doc),
        secrets: std::collections::BTreeMap::new(),
        applied: None,
        owner: Owner::Console,
    }
}

/// A validated and hashed password.
#[derive(Clone)]
pub(super) struct NewPassword {
    hash: PasswordHash,
    fingerprint: Fingerprint,
}

impl NewPassword {
    /// Validates and hashes a password.
    ///
    /// # Errors
    /// `BAD_PARAMETER`, naming `field`, if it is too short, too long or guessable.
    pub(super) async fn new(
        app: &App,
        password: PlainSecret,
        field: &str,
    ) -> Result<Self, AppError> {
        if let Some(problem) = crate::config::documents::password_problem(&password) {
            return Err(crate::requests::fields::bad_field(field, problem));
        }
        if super::weak_passwords::is_weak(password.expose()) {
            let problem = "too easy to guess: avoid sequences, repetitions and common words";
            return Err(crate::requests::fields::bad_field(field, problem));
        }
        let fingerprint = app.keyring().fingerprint(&password);
        Ok(Self { hash: crate::accounts::sign_in::hash(app, password).await?, fingerprint })
    }

    /// Replaces the document's password.
    pub(super) fn store_in(self, doc: &mut StoredDoc) {
        let Self { hash, fingerprint } = self;
        doc.secrets.insert(SecretName::Password, StoredSecret::Password { hash, fingerprint });
    }
}
