//! Creates or replaces a resource, or plans doing so.

use serde_json::Value;
use yunling_domain::error_code::{BAD_PARAMETER, INTERNAL, UNKNOWN_REFERENCE};
use yunling_store::StoreError;
use yunling_store::config::{media_blobs, resources};
use yunling_store::requests::idempotency::{KeyState, StoredResponse, lookup};

use super::{
    MAX_TRIES, ResourceEditor, ResourceGroup, ResourceView, SubmittedDocument, concurrent_change,
    get, permissions,
};
use crate::accounts::users;
use crate::config::documents::{DocumentFile, MediaDoc, Resource, ResourceKind, SecretName};
use crate::config::snapshot;
use crate::media::import::UploadPermit;
use crate::provisioning::apply;
use crate::provisioning::apply::{Action, ApplyError, Plan, PlanOptions, Step};
use crate::requests::condition::Precondition;
use crate::secrets::PlainSecret;
use crate::{App, AppError, background, media};

/// The result of a PUT.
#[derive(Debug)]
pub struct PutOutcome {
    /// The resource after the change.
    pub resource: ResourceView,
    pub is_new: bool,
    /// Generated secrets, which are shown only this once.
    pub generated: Vec<(SecretName, PlainSecret)>,
}

/// Creates or replaces a resource. Sending the same document again changes nothing.
///
/// # Errors
/// `BAD_PARAMETER` or `UNKNOWN_REFERENCE` for the document; `OPERATORS_SETTING` for a field that
/// only the operator may set; `ALREADY_EXISTS`, `NOT_FOUND` or `CONFLICT` if the precondition
/// fails. For a user, also the errors of `users::change`.
pub async fn put(
    app: &App,
    editor: &ResourceEditor,
    kind: ResourceKind,
    key: &str,
    submitted: SubmittedDocument,
    condition: Precondition,
) -> Result<PutOutcome, AppError> {
    put_idempotent(app, editor, (kind, key), submitted, condition, None)
        .await?
        .ok_or_else(concurrent_change)
}

/// As [`put()`], and stores the response for an `Idempotency-Key`. Changes nothing and returns
/// `None` if another request has taken the key meanwhile.
pub(super) async fn put_idempotent(
    app: &App,
    editor: &ResourceEditor,
    (kind, key): (ResourceKind, &str),
    submitted: SubmittedDocument,
    condition: Precondition,
    idempotent_response: Option<StoredResponse>,
) -> Result<Option<PutOutcome>, AppError> {
    for _ in 0..MAX_TRIES {
        let plan = plan(app, editor, kind, key, submitted.clone(), condition).await?;
        if let Some(first) = plan.problems.first() {
            if let Some(field) = &first.field {
                return Err(AppError::field(BAD_PARAMETER, field, &first.problem));
            }
            let lines = plan.problems.iter().map(|problem| problem.problem.as_str());
            let detail = lines.collect::<Vec<_>>().join("\n");
            tracing::debug!(at = %first.at, "a document refers to a missing resource");
            return Err(AppError::new(UNKNOWN_REFERENCE).with_detail(detail));
        }
        let is_new = plan.count(Action::Create) > 0;
        let generated = if plan.is_empty() {
            Vec::new()
        } else {
            let executed =
                match apply::execute_plan(app, plan, &editor.actor, idempotent_response.clone())
                    .await
                {
                    // PostgreSQL reports a conflict if another request takes the key concurrently.
                    Err(ApplyError::Store(StoreError::Conflict(_)))
                        if idempotent_response.is_some() =>
                    {
                        None
                    }
                    executed => executed?,
                };
            let Some(report) = executed else {
                if is_key_taken(app, idempotent_response.as_ref()).await? {
                    return Ok(None);
                }
                continue;
            };
            report.generated
        };
        let generated =
            generated.into_iter().map(|generated| (generated.name, generated.secret)).collect();
        let resource = get(app, &editor.reader, kind, key).await?;
        return Ok(Some(PutOutcome { resource, is_new, generated }));
    }
    Err(concurrent_change())
}

/// Whether another request has stored a response under the same key.
async fn is_key_taken(
    app: &App,
    idempotent_response: Option<&StoredResponse>,
) -> Result<bool, StoreError> {
    let Some(StoredResponse { key, body_sha, .. }) = idempotent_response else { return Ok(false) };
    Ok(lookup(app.store().reader(), key, body_sha).await? != KeyState::New)
}

/// Computes the plan for a PUT, without changing anything. Problems are reported in the plan.
///
/// # Errors
/// As [`put`], except `UNKNOWN_REFERENCE`.
pub async fn plan(
    app: &App,
    editor: &ResourceEditor,
    kind: ResourceKind,
    key: &str,
    submitted: SubmittedDocument,
    condition: Precondition,
) -> Result<Plan, AppError> {
    for _ in 0..MAX_TRIES {
        let version = snapshot::stored_version(app).await?;
        let stored = match editor.reader.load_row(app, kind, key).await? {
            Some(row) => Some(ResourceView::from_row(row)?),
            None => None,
        };
        condition.check(stored.as_ref().map(|stored| stored.version))?;
        let mut file = parse(submitted.clone(), editor, (kind, key), stored.as_ref()).await?;
        // Held through planning, which imports the audio files.
        let mut upload_permits = Vec::new();
        for resource in &mut file.resources {
            require_stored_secrets(resource, stored.as_ref())?;
            match editor.reader.group {
                ResourceGroup::Users => users::authorise_put(app, &editor.scopes, resource).await?,
                ResourceGroup::Media => upload_permits.extend(load_original(app, resource).await?),
                ResourceGroup::Platform | ResourceGroup::Account | ResourceGroup::SubAccounts => {}
            }
        }
        let plan = apply::plan(app, &[file], PlanOptions::default()).await?;
        // Otherwise the precondition was checked against a different configuration version.
        if plan.config_version == version {
            for step in &plan.steps {
                permissions::check_change(app, editor, step, stored.as_ref())?;
                reject_rotation(step)?;
            }
            if stored.is_none() {
                permissions::check_create(app, editor, kind, key).await?;
            }
            return Ok(plan);
        }
    }
    Err(concurrent_change())
}

/// A large tariff would hold up the calls on this thread, so it is parsed on another.
async fn parse(
    submitted: SubmittedDocument,
    editor: &ResourceEditor,
    (kind, key): (ResourceKind, &str),
    stored: Option<&ResourceView>,
) -> Result<DocumentFile, AppError> {
    if kind != ResourceKind::Tariff {
        return submitted.parse(editor, kind, key, stored);
    }
    let (editor, key) = (editor.clone(), key.to_owned());
    let parsed = background::run(move || submitted.parse(&editor, kind, &key, None));
    parsed.await.map_err(|_| AppError::new(INTERNAL))?
}

/// `{set: true}` refers to the stored secret. If there is none, the document came from another
/// resource, and the new one would silently have no password.
fn require_stored_secrets(
    submitted: &Resource,
    stored: Option<&ResourceView>,
) -> Result<(), AppError> {
    let is_merged = matches!(submitted.kind, ResourceKind::Agent | ResourceKind::Trunk);
    let has_secret =
        |name: SecretName| stored.is_some_and(|stored| stored.secrets.contains_key(&name));
    match submitted.unchanged_secrets.iter().find(|name| is_merged && !has_secret(**name)) {
        Some(name) => {
            let detail = "there is no stored secret to keep: provide one, or omit the field";
            Err(AppError::field(BAD_PARAMETER, name.as_str(), detail))
        }
        None => Ok(()),
    }
}

/// Rejects a new value for a secret that is an initial value only. A file just gets a note, but an
/// API user would assume that the value was accepted. Notes on kinds without secrets are
/// warnings, and are ignored.
fn reject_rotation(step: &Step) -> Result<(), AppError> {
    let is_warning = apply::secrets_of(step.kind).is_empty();
    match step.notes.first().filter(|_| !is_warning) {
        Some(note) => {
            let (field, detail) = note.split_once(": ").unwrap_or(("", note));
            Err(AppError::field(BAD_PARAMETER, field, detail))
        }
        None => Ok(()),
    }
}

/// Loads the original file if it must be imported again at another loudness. In that case, returns
/// an upload permit to hold until the import is done.
///
/// # Errors
/// `OVERLOADED` if no permit is free. `BAD_PARAMETER` if the account has no such file: files are
/// stored once for all accounts, and knowing the hash must not give access to another account's
/// file.
async fn load_original(
    app: &App,
    submitted: &mut Resource,
) -> Result<Option<UploadPermit>, AppError> {
    let fields = Value::Object(submitted.doc.clone());
    let wanted: MediaDoc = serde_json::from_value(fields).map_err(|_| unknown_hash())?;
    let (reader, kind) = (app.store().reader(), ResourceKind::Media.as_str());
    let rows = resources::list_for_account(reader, kind, &submitted.account).await?;
    let docs = rows.into_iter().filter_map(media::query::parse_row).map(|(_, doc)| doc);
    let matching: Vec<MediaDoc> = docs.filter(|doc| doc.sha256 == wanted.sha256).collect();
    let first = matching.first().ok_or_else(unknown_hash)?;
    if matching.iter().any(|doc| doc.stored_name() == wanted.stored_name()) {
        return Ok(None);
    }
    let permit = app.import_limiter().try_acquire()?;
    let found = media_blobs::get(reader, &first.stored_name()).await?;
    submitted.blob = found.map(|found| found.original.into());
    Ok(Some(permit))
}

fn unknown_hash() -> AppError {
    let detail =
        "no audio file has this hash: upload it to the media library, or use `yunling apply`";
    AppError::field(BAD_PARAMETER, "sha256", detail)
}
