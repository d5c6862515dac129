//! Builds a plan from the database and executes it in one transaction.

use yunling_domain::{AccountId, Micros};
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::accounts::credentials::Credential;
use yunling_store::accounts::{audit, credentials};
use yunling_store::cluster::trunk_states;
use yunling_store::config::resources::NewResource;
use yunling_store::config::{media_blobs, resources};
use yunling_store::requests::idempotency;
use yunling_store::requests::idempotency::{KeyState, StoredResponse};
use yunling_store::{DatabaseTransaction, StoreError, WritePriority};

use super::compute::{PlanOptions, compute, compute_removal};
use super::plan::{Action, Plan, Problem, Put, Step, Write};
use super::report::{ApplyReport, GeneratedSecret};
use crate::accounts::rotate_token::token_credential;
use crate::accounts::users;
use crate::auth::Operator;
use crate::config::documents::{DocumentFile, MediaDoc, ResourceKind, SecretName};
use crate::config::snapshot::current_rows_with_tariffs;
use crate::config::snapshot::reference_tables::schedule_warning;
use crate::config::stored::{SealedSecret, StoredSecret, seal_context};
use crate::secrets::{ApiKey, PasswordHash, PlainSecret, WebhookSecret};
use crate::{App, AppError, media};

/// A concurrent change between planning and committing forces another try.
const MAX_TRIES: u32 = 5;

/// The apply failed, and nothing was changed.
#[derive(Debug, thiserror::Error)]
pub enum ApplyError {
    /// The plan has problems, which it lists with their locations.
    #[error("nothing was applied:\n{0}")]
    Problems(Box<Plan>),
    /// A token in a document belongs, or belonged, to another account.
    #[error(
        "nothing was applied: an account token is already in use or was revoked: choose another"
    )]
    TokenUsed,
    /// The configuration changed during every try.
    #[error("nothing was applied: the configuration changed concurrently {MAX_TRIES} times")]
    ConcurrentChange,
    #[error("nothing was applied: {0}")]
    Store(#[from] StoreError),
}

impl From<ApplyError> for AppError {
    fn from(error: ApplyError) -> Self {
        use yunling_domain::error_code::{BAD_PARAMETER, CONFLICT};
        match error {
            ApplyError::Problems(_) | ApplyError::TokenUsed => {
                Self::new(BAD_PARAMETER).with_detail(error.to_string())
            }
            ApplyError::ConcurrentChange => Self::new(CONFLICT).with_detail(error.to_string()),
            ApplyError::Store(error) => error.into(),
        }
    }
}

/// Computes the plan for these files, without changing anything.
///
/// # Errors
/// The database cannot be read. Mistakes in the files are reported in the plan.
pub async fn plan(
    app: &App,
    files: &[DocumentFile],
    options: PlanOptions,
) -> Result<Plan, StoreError> {
    let may_change = |tariff: &str| {
        let mut listed = files.iter().flat_map(|file| &file.resources);
        options.prune || listed.any(|new| new.kind == ResourceKind::Tariff && new.key == tariff)
    };
    let (version, rows) = current_rows_with_tariffs(app, may_change).await?;
    let fingerprint_of = |secret: &PlainSecret| app.keyring().fingerprint(secret);
    let mut plan = compute(version, &rows, files, options, &fingerprint_of);
    plan.problems.extend(super::texts::check_changed_texts(app, &plan.steps));
    plan.problems.extend(super::retention::check_changed_periods(app, &plan.steps));
    super::references::allow_pending_users(app, &rows, files, &mut plan.problems).await?;
    for step in &mut plan.steps {
        if let Some(Write::Put(put)) = &step.write {
            step.notes.extend(schedule_warning(app, &put.row.fields));
        }
    }
    encode_media(app, &mut plan).await?;
    Ok(plan)
}

/// Applies the files in one transaction, with an audit row for each change, and reloads the
/// configuration snapshot (at once, or within a second if that read fails). An open conflict leaves its stored
/// value and blocks nothing else; a problem blocks everything.
///
/// # Errors
/// [`ApplyError`]; nothing was changed.
pub async fn apply(
    app: &App,
    operator: &Operator,
    files: &[DocumentFile],
    options: PlanOptions,
) -> Result<ApplyReport, ApplyError> {
    for _ in 0..MAX_TRIES {
        let planned_at = resources::config_version(app.store().reader()).await?;
        let plan = plan(app, files, options).await?;
        if !plan.problems.is_empty() {
            return Err(ApplyError::Problems(Box::new(plan)));
        }
        if plan.is_empty() {
            return Ok(ApplyReport { plan, generated: Vec::new() });
        }
        match execute_plan(app, plan, operator.actor(), None).await {
            Ok(Some(report)) => return Ok(report),
            Ok(None) => {}
            // Another node stored the same resources at the same moment.
            Err(ApplyError::TokenUsed | ApplyError::Store(StoreError::Conflict(_)))
                if resources::config_version(app.store().reader()).await? != planned_at => {}
            Err(error) => return Err(error),
        }
    }
    Err(ApplyError::ConcurrentChange)
}

/// Computes the plan for deleting one resource and its children, without changing anything.
pub(crate) async fn plan_removal(
    app: &App,
    (kind, account, key): (ResourceKind, &str, &str),
) -> Result<Plan, StoreError> {
    let is_removed = |tariff: &str| kind == ResourceKind::Tariff && tariff == key;
    let (version, rows) = current_rows_with_tariffs(app, is_removed).await?;
    Ok(compute_removal(version, &rows, (kind, account, key)))
}

/// Executes a plan, and stores the response for an `Idempotency-Key` if one is given. Returns
/// `None` if the configuration has changed since the plan was made.
pub(crate) async fn execute_plan(
    app: &App,
    mut plan: Plan,
    actor: &str,
    idempotent_response: Option<StoredResponse>,
) -> Result<Option<ApplyReport>, ApplyError> {
    store_media(app, &mut plan).await?;
    let prepared = prepare(app.clone(), plan, actor.to_owned()).await?;
    let committed = commit(app, prepared.version, prepared.operations, idempotent_response).await?;
    let Some(ended_sessions) = committed else { return Ok(None) };
    for session in ended_sessions {
        app.sign_in_context().cache_session(&session, false, app.clock().now());
    }
    app.reload_after_commit().await;
    Ok(Some(prepared.report))
}

/// Imports the audio files that the database lacks. An invalid file adds a problem to the plan.
async fn encode_media(app: &App, plan: &mut Plan) -> Result<(), StoreError> {
    for step in &mut plan.steps {
        let Some(Write::Put(put)) = &mut step.write else {
            continue;
        };
        if step.kind != ResourceKind::Media {
            continue;
        }
        let Ok(doc) = serde_json::from_value::<MediaDoc>(put.row.fields.clone().into()) else {
            continue;
        };
        let stored_name = doc.stored_name();
        if media_blobs::exists(app.store().reader(), &stored_name).await? {
            continue;
        }
        let outcome =
            match put.blob.clone() {
                Some(bytes) => {
                    let imported = media::import(app, bytes, doc.level()).await;
                    imported.map_err(|error| error.to_string())
                }
                None => Err("the file's content is required because it has not been uploaded yet"
                    .to_owned()),
            };
        match outcome {
            Ok((blob, report)) => {
                put.media = Some((stored_name, blob));
                step.notes.extend(report.warnings.into_iter().map(|warning| warning.text));
            }
            Err(problem) => {
                plan.problems.push(Problem {
                    at: format!("{}.file", put.origin),
                    field: None,
                    problem,
                });
            }
        }
    }
    Ok(())
}

/// Stores the audio first, each file in its own transaction. It is keyed by hash, so it is harmless
/// if the rest of the apply fails.
async fn store_media(app: &App, plan: &mut Plan) -> Result<(), StoreError> {
    for step in &mut plan.steps {
        if let Some(Write::Put(put)) = &mut step.write
            && let Some((stored_name, blob)) = put.media.take()
        {
            app.store()
                .writer()
                .write_with_backpressure(WritePriority::Bulk, move |tx| {
                    Box::pin(async move { media_blobs::put(tx, &stored_name, blob).await })
                })
                .await?;
        }
    }
    Ok(())
}

/// One write of the transaction.
#[derive(Clone)]
enum Change {
    Put { resource: Box<NewResource>, credential: Option<Box<Credential>> },
    Delete { kind: ResourceKind, account: String, key: String },
}

struct Prepared {
    version: i64,
    operations: Vec<(Change, AuditEntry)>,
    report: ApplyReport,
}

/// Hashes and seals secrets on a blocking thread, because argon2 is slow.
async fn prepare(app: App, mut plan: Plan, actor: String) -> Result<Prepared, StoreError> {
    let work = move || {
        let now = app.clock().now();
        let version = plan.config_version;
        let (mut operations, mut generated) = (Vec::new(), Vec::new());
        for step in &mut plan.steps {
            let Some(write) = step.write.take() else {
                continue;
            };
            let entry = audit_entry(step, &actor, now);
            let change = match write {
                Write::Put(put) => seal_secrets(&app, *put, now, &mut generated),
                Write::Delete => Change::Delete {
                    kind: step.kind,
                    account: step.account.clone(),
                    key: step.key.clone(),
                },
            };
            operations.push((change, entry));
        }
        Prepared { version, operations, report: ApplyReport { plan, generated } }
    };
    tokio::task::spawn_blocking(work).await.map_err(|error| StoreError::Panicked(error.to_string()))
}

fn seal_secrets(app: &App, put: Put, now: Micros, generated: &mut Vec<GeneratedSecret>) -> Change {
    let (mut row, mut credential) = (put.row, None);
    for (name, given) in put.new_secrets {
        let is_generated = given.is_none();
        let secret = given.unwrap_or_else(|| match name {
            SecretName::Token => ApiKey::generate_account_token(app.random()),
            SecretName::WebhookSecret | SecretName::Password | SecretName::SipPassword => {
                WebhookSecret::generate(app.random()).to_plain()
            }
        });
        let fingerprint = app.keyring().fingerprint(&secret);
        let stored = match (row.kind, name) {
            (ResourceKind::User | ResourceKind::Agent, SecretName::Password) => {
                StoredSecret::Password {
                    hash: PasswordHash::new(&secret, app.random()),
                    fingerprint,
                }
            }
            (_, SecretName::Token) => {
                credential = Some(Box::new(token_credential(app, &row.account, &secret, now)));
                StoredSecret::Token { fingerprint }
            }
            _ => {
                let seal_context = seal_context(row.kind, &row.account, &row.key, name);
                let sealed = app.keyring().seal(&seal_context, &secret, app.random());
                StoredSecret::Sealed {
                    active: vec![SealedSecret { sealed, fingerprint, since: now }],
                }
            }
        };
        row.secrets.insert(name, stored);
        if is_generated {
            generated.push(GeneratedSecret {
                kind: row.kind,
                account: row.account.clone(),
                key: row.key.clone(),
                name,
                secret,
            });
        }
    }
    let resource = Box::new(NewResource {
        kind: row.kind.as_str().to_owned(),
        doc: row.doc_column(),
        applied: row.applied_column(),
        owner: row.owner.to_string(),
        account_sid: row.account,
        key: row.key,
    });
    Change::Put { resource, credential }
}

fn audit_entry(step: &Step, actor: &str, now: Micros) -> AuditEntry {
    let action = match step.action {
        Action::Create => "resource.create",
        Action::Delete => "resource.delete",
        Action::Adopt => "resource.adopt",
        Action::Change | Action::Conflict | Action::Unchanged => "resource.update",
    };
    AuditEntry {
        at: now,
        account: AccountId::new(step.account.as_str()),
        actor: actor.to_owned(),
        action: action.to_owned(),
        object: format!("{}/{}", step.kind, step.key),
        detail: serde_json::json!({
            "set": step.set,
            "name": step.display_name,
            "changes": step.changes,
            "secrets": step.secrets,
        }),
    }
}

/// Writes all changes and returns the sessions that they ended. Writes nothing and returns `None`
/// if the configuration has changed since the plan was made.
async fn commit(
    app: &App,
    version: i64,
    operations: Vec<(Change, AuditEntry)>,
    idempotent_response: Option<StoredResponse>,
) -> Result<Option<Vec<String>>, ApplyError> {
    let now = app.clock().now();
    let written = app
        .store()
        .writer()
        .write_with_backpressure(WritePriority::Live, move |tx| {
            Box::pin(async move {
                if resources::lock_config_version(tx).await? != version {
                    return Ok(None);
                }
                // Another request has taken the key; the next try finds its response.
                if idempotency::store_response(tx, idempotent_response.as_ref(), now).await?
                    != KeyState::New
                {
                    return Ok(None);
                }
                let mut ended_sessions = Vec::new();
                for (change, entry) in &operations {
                    ended_sessions.extend(invalidate_user_access(tx, change, now).await?);
                    write_change(tx, change, now).await?;
                    audit::append(tx, entry).await?;
                }
                Ok(Some(ended_sessions))
            })
        })
        .await;
    match written {
        Ok(done) => Ok(done),
        Err(StoreError::Conflict(message)) if message.contains("credential") => {
            Err(ApplyError::TokenUsed)
        }
        Err(error) => Err(error.into()),
    }
}

/// Clears whatever a change to a user invalidates, as a change in the console does. Returns the
/// ended sessions.
async fn invalidate_user_access(
    tx: &DatabaseTransaction,
    change: &Change,
    now: Micros,
) -> Result<Vec<String>, StoreError> {
    let (account, email, new) = match change {
        Change::Put { resource, .. } if resource.kind == ResourceKind::User.as_str() => {
            (&resource.account_sid, &resource.key, Some(&**resource))
        }
        Change::Delete { kind: ResourceKind::User, account, key } => (account, key, None),
        Change::Put { .. } | Change::Delete { .. } => return Ok(Vec::new()),
    };
    users::revoke_before_write(tx, (account, email), new, now).await
}

async fn write_change(
    tx: &DatabaseTransaction,
    change: &Change,
    now: Micros,
) -> Result<(), StoreError> {
    match change {
        Change::Put { resource, credential } => {
            resources::upsert(tx, resource, None, now).await?;
            if let Some(credential) = credential {
                credentials::insert(tx, credential).await?;
            }
        }
        Change::Delete { kind, account, key } => {
            resources::delete(tx, kind.as_str(), account, key).await?;
            if *kind == ResourceKind::Trunk {
                // A later trunk with the same name must not inherit this one's state.
                trunk_states::resume(tx, key).await?;
            }
            if *kind == ResourceKind::Account {
                let account = AccountId::new(account.as_str());
                for credential in credentials::list(tx, &account).await? {
                    credentials::revoke(tx, &account, &credential.id, now).await?;
                }
            }
        }
    }
    Ok(())
}

#[cfg(test)]
#[path = "execute_tests.rs"]
mod tests;
