//! One change of one user, in a transaction that sees all users of the account.

use super::overtaken::{Turn, clear};
use super::rights::keeps_somebody;
use crate::config::documents::{ResourceKind, SecretName, UserDoc};
use crate::config::quota::{MOST_OF_A_KIND, full};
use crate::config::stored::{Owner, StoredDoc, StoredSecret};
use crate::secrets::{Fingerprint, PasswordHash, Plain};
use crate::{App, AppError};
use serde_json::Value;
use yunling_domain::AccountId;
use yunling_domain::error_code::{INVITATION_INVALID, NOT_FOUND};
use yunling_store::audit::{self, AuditEntry};
use yunling_store::resources::{self, NewResource, Resource};
use yunling_store::{DatabaseTransaction, Lane, StoreError, invitations};

pub(super) const KIND: &str = ResourceKind::User.as_str();

/// A user in question.
pub(super) struct Place<'a> {
    pub(super) account: &'a AccountId,
    pub(super) email: &'a str,
    /// Who changes them, for the audit log.
    pub(super) who: &'a str,
}

/// What becomes of the user.
pub(super) struct Edit {
    /// The document from now on; absent: they are no user any more.
    pub(super) doc: Option<StoredDoc>,
    /// As the audit log names it.
    pub(super) action: &'static str,
    /// For the audit log.
    pub(super) detail: Value,
    /// The session that stays where the others end.
    pub(super) keeps: Option<String>,
    /// The invitation that this uses up.
    pub(super) uses: Option<String>,
}

/// Lets `decide` make of the stored user what it likes, and writes that.
pub(super) async fn edit(
    app: &App,
    place: Place<'_>,
    decide: impl FnOnce(Option<StoredDoc>) -> Result<Edit, AppError> + Send + 'static,
) -> Result<(), AppError> {
    let now = app.clock().now();
    let Place { account, email, who } = place;
    let (account, email, who) = (account.clone(), email.to_owned(), who.to_owned());
    let writer = app.store().writer();
    let ended = writer
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                // First, because this row is what changes of the configuration wait for each other on.
                resources::moved(tx).await?;
                let rows = resources::of_account(tx, KIND, account.as_str()).await?;
                let before = rows.iter().filter_map(user).collect::<Vec<_>>();
                let stored = rows.iter().find(|row| row.key == email).cloned().map(stored_doc);
                let stored = stored.transpose()?;
                let edit = match decide(stored.clone()) {
                    Ok(edit) => edit,
                    Err(refusal) => return Ok(Err(refusal)),
                };
                let is_new = rows.iter().all(|row| row.key != email);
                if is_new && edit.doc.is_some() && rows.len() as u64 >= MOST_OF_A_KIND {
                    return Ok(Err(full(ResourceKind::User.list(), MOST_OF_A_KIND)));
                }
                let others = rows.iter().filter(|row| row.key != email).filter_map(user);
                let after = others.chain(edit.doc.as_ref().and_then(read)).collect::<Vec<_>>();
                if let Err(refusal) = keeps_somebody(&before, &after) {
                    return Ok(Err(refusal));
                }
                if let Some(id) = &edit.uses
                    && !invitations::delete(tx, &account, id).await?
                {
                    return Ok(Err(AppError::new(INVITATION_INVALID)));
                }
                let entry = AuditEntry {
                    at: now,
                    account: account.clone(),
                    who,
                    action: edit.action.to_owned(),
                    object: format!("user/{email}"),
                    detail: edit.detail,
                };
                audit::append(tx, &entry).await?;
                let (before, after) = (stored.as_ref(), edit.doc.as_ref());
                let turn = Turn { account: &account, email: &email, before, after };
                let ended = clear(tx, turn, edit.keeps.as_deref(), now).await?;
                write(tx, &account, &email, edit.doc, now).await?;
                Ok(Ok(ended))
            })
        })
        .await??;
    for session in ended {
        app.sign_in_context().learn(&session, false, now);
    }
    app.follow().await;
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
        .map_err(|error| StoreError::Undecodable { table: "resource", what: error.to_string() })
}

pub(super) fn user(row: &Resource) -> Option<UserDoc> {
    read(&stored_doc(row.clone()).ok()?)
}

/// The user's document, without what it says of secrets.
pub(super) fn read(doc: &StoredDoc) -> Option<UserDoc> {
    serde_json::from_value(Value::Object(doc.fields.clone())).ok()
}

/// What those are told who name nobody.
pub(super) fn nobody() -> AppError {
    AppError::new(NOT_FOUND).with_detail("user not found")
}

/// A user that no file knows.
pub(super) fn fresh(account: &AccountId, doc: &UserDoc) -> StoredDoc {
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

/// A password that was chosen, ready to be stored.
pub(super) struct NewPassword {
    hash: PasswordHash,
    fingerprint: Fingerprint,
}

impl NewPassword {
    /// Hashes it.
    ///
    /// # Errors
    /// `BAD_PARAMETER` for that field of the request where it is too short, too long or guessable.
    pub(super) async fn of(app: &App, password: Plain, field: &str) -> Result<Self, AppError> {
        if let Some(problem) = crate::config::documents::unfit_password(&password) {
            return Err(crate::requests::fields::bad(field, problem));
        }
        if super::guessable::is_guessable(password.expose()) {
            let problem = "too easy to guess: avoid sequences, repetitions and common words";
            return Err(crate::requests::fields::bad(field, problem));
        }
        let fingerprint = app.keyring().fingerprint(&password);
        Ok(Self { hash: crate::accounts::sign_in::hash(app, password).await?, fingerprint })
    }

    /// Puts it in the place of the one that was.
    pub(super) fn set(self, doc: &mut StoredDoc) {
        let Self { hash, fingerprint } = self;
        doc.secrets.insert(SecretName::Password, StoredSecret::Password { hash, fingerprint });
    }
}
