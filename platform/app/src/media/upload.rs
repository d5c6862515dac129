//! Adds or replaces an audio file in an application's media library. Calls in progress continue
//! with the old audio.

use std::collections::HashSet;
use std::sync::Arc;

use serde_json::{Value, json};
use yunling_assets::LevelMode;
use yunling_domain::error_code::{BAD_PARAMETER, CONFLICT, MEDIA_EXISTS};
use yunling_domain::{ApplicationId, Micros};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::config::resources::{NewResource, Resource};
use yunling_store::config::{media_blobs, resources};
use yunling_store::{StoreError, WritePriority};

use super::query::MediaView;
use crate::auth::{Granted, WriteMedia};
use crate::config::documents::{MediaDoc, MediaName, ResourceKind, fields};
use crate::config::quota::check_quota;
use crate::config::stored::Owner;
use crate::config::yaml::Parsed;
pub use crate::requests::condition::Precondition;
use crate::{App, AppError, media};

/// A concurrent change or sweep between the read and the write forces another try.
const MAX_TRIES: u32 = 3;

/// An audio file to import.
#[derive(Debug, Clone)]
pub struct Upload {
    pub application: ApplicationId,
    /// The name used in `contents`.
    pub name: String,
    pub bytes: Arc<[u8]>,
    /// Whether to normalise the loudness.
    pub level: LevelMode,
    /// The precondition on the existing file.
    pub condition: Precondition,
}

#[derive(Debug, Clone, PartialEq)]
pub enum UploadOutcome {
    Created(MediaView),
    /// A file of that name existed, possibly an identical one.
    Replaced(MediaView),
}

/// Imports and stores an audio file. Uploading the same file again changes nothing.
///
/// # Errors
/// `UNKNOWN_APPLICATION`; `BAD_PARAMETER` for the name; `MEDIA_UNUSABLE` or `BODY_TOO_LARGE` for
/// the file; `MEDIA_EXISTS` or `CONFLICT` if the precondition fails; `CONFLICT` if the account has
/// too many files.
pub async fn upload(
    app: &App,
    principal: &Granted<WriteMedia>,
    upload: Upload,
) -> Result<UploadOutcome, AppError> {
    media::query::require_application(app, principal, &upload.application)?;
    let name: MediaName = upload
        .name
        .parse()
        .map_err(|problem: String| AppError::field(BAD_PARAMETER, "mediaName", problem))?;
    let key = media::query::resource_key(&upload.application, name.as_str());
    let (kind, account) = (ResourceKind::Media.as_str(), principal.account().as_str().to_owned());
    let doc = MediaDoc {
        name: Parsed(name),
        sha256: media_blobs::content_hash(&upload.bytes),
        normalise: (upload.level == LevelMode::Unchanged).then_some(false),
    };
    let stored_name = doc.stored_name();

    for _ in 0..MAX_TRIES {
        let existing = resources::get(app.store().reader(), kind, &account, &key).await?;
        check_precondition(upload.condition, existing.as_ref())?;
        if existing.is_none() && !principal.is_operator() {
            check_quota(app, ResourceKind::Media, &account).await?;
        }
        if !media_blobs::exists(app.store().reader(), &stored_name).await? {
            store_audio(app, &stored_name, &upload).await?;
        }
        let now = app.clock().now();
        let is_unchanged = existing.as_ref().is_some_and(|row| has_fields(&row.doc, &doc));
        if !is_unchanged {
            let new = new_row(&account, &key, &doc, existing.as_ref());
            let entry = audit_entry(principal, &new, existing.as_ref(), now);
            let expected_version = existing.as_ref().map_or(0, |row| row.version);
            if !commit(app, new, entry, expected_version, stored_name.clone(), now).await? {
                continue;
            }
            app.reload_after_commit().await;
        }
        let reader = app.store().reader();
        let details = media_blobs::load_info(reader, vec![stored_name]).await?;
        let row = resources::get(reader, kind, &account, &key).await?;
        let Some((row, doc)) = row.and_then(media::query::parse_row) else {
            return Err(concurrent_change());
        };
        let view = MediaView::new(&upload.application, row, doc, &details);
        return Ok(match existing {
            None => UploadOutcome::Created(view),
            Some(_) => UploadOutcome::Replaced(view),
        });
    }
    Err(concurrent_change())
}

fn concurrent_change() -> AppError {
    AppError::new(CONFLICT).with_detail("the audio file is being changed by another request")
}

fn check_precondition(
    condition: Precondition,
    existing: Option<&Resource>,
) -> Result<(), AppError> {
    match (condition, existing) {
        (Precondition::Unconditional, _)
        | (Precondition::MustNotExist, None)
        | (Precondition::MustExist, Some(_)) => Ok(()),
        (Precondition::MustNotExist, Some(row)) => Err(AppError::field(
            MEDIA_EXISTS,
            "If-None-Match",
            format!(
                "an audio file with this name already exists (version {}): choose another name, or replace it",
                row.version
            ),
        )),
        (Precondition::Version(expected_version), Some(row)) if row.version == expected_version => {
            Ok(())
        }
        (Precondition::MustExist, None) => {
            let detail = "there is no audio file with this name to replace";
            Err(AppError::field(CONFLICT, "If-Match", detail))
        }
        (Precondition::Version(expected_version), found) => {
            let found = found.map_or("none".to_owned(), |row| format!("version {}", row.version));
            let detail = format!(
                "expected version {expected_version}, found {found}: reload the audio file and try again"
            );
            Err(AppError::field(CONFLICT, "If-Match", detail))
        }
    }
}

fn has_fields(stored: &Value, doc: &MediaDoc) -> bool {
    stored.as_object().is_some_and(|stored| *stored == fields(doc))
}

/// Stores the audio first, in its own transaction. It is keyed by hash, so it is harmless if the
/// rest of the upload fails.
async fn store_audio(app: &App, stored_name: &str, upload: &Upload) -> Result<(), AppError> {
    let (blob, _) = media::import(app, Arc::clone(&upload.bytes), upload.level).await?;
    let stored_name = stored_name.to_owned();
    app.store()
        .writer()
        .write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move { media_blobs::put(tx, &stored_name, blob).await })
        })
        .await?;
    Ok(())
}

/// Builds the new row. A file set retains ownership: its next `apply` sees the change made here and
/// preserves it.
fn new_row(account: &str, key: &str, doc: &MediaDoc, existing: Option<&Resource>) -> NewResource {
    NewResource {
        kind: ResourceKind::Media.as_str().to_owned(),
        account_sid: account.to_owned(),
        key: key.to_owned(),
        doc: Value::Object(fields(doc)),
        applied: existing.and_then(|row| row.applied.clone()),
        owner: existing.map_or_else(|| Owner::Console.to_string(), |row| row.owner.clone()),
    }
}

fn audit_entry(
    principal: &Granted<WriteMedia>,
    new: &NewResource,
    existing: Option<&Resource>,
    now: Micros,
) -> AuditEntry {
    let action = if existing.is_some() { "resource.update" } else { "resource.create" };
    let sha256_before = existing.map(|row| row.doc["sha256"].clone());
    AuditEntry {
        at: now,
        account: principal.account().clone(),
        actor: principal.actor().to_owned(),
        action: action.to_owned(),
        object: format!("{}/{}", ResourceKind::Media, new.key),
        detail: json!({ "sha256": new.doc["sha256"], "before": sha256_before }),
    }
}

/// Writes the row if its version is still `expected_version` and its audio still exists. Otherwise
/// writes nothing and returns false.
async fn commit(
    app: &App,
    new: NewResource,
    entry: AuditEntry,
    expected_version: i64,
    stored_name: String,
    now: Micros,
) -> Result<bool, AppError> {
    let written = app
        .store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                resources::upsert(tx, &new, Some(expected_version), now).await?;
                // From here on, the row that `upsert` updated blocks sweeps.
                if !media_blobs::exists(tx, &stored_name).await? {
                    return Err(StoreError::Conflict(
                        "the audio data was removed during the upload".to_owned(),
                    ));
                }
                audit::append(tx, &entry).await
            })
        })
        .await;
    match written {
        Ok(()) => {
            sweep_unused_audio(app, now).await;
            Ok(true)
        }
        Err(StoreError::Conflict(_)) => Ok(false),
        Err(error) => Err(error.into()),
    }
}

/// Deletes audio that has long been unreferenced, at bulk priority. After a failure, the next sweep
/// catches up.
pub(crate) async fn sweep_unused_audio(app: &App, now: Micros) {
    let swept = app
        .store()
        .writer()
        .write(WritePriority::Bulk, move |tx| {
            Box::pin(async move {
                // Blocks uploads until this transaction ends.
                resources::bump_config_version(tx).await?;
                let rows = resources::list_by_kind(tx, ResourceKind::Media.as_str()).await?;
                let docs = rows.into_iter().filter_map(media::query::parse_row);
                let referenced: HashSet<String> = docs.map(|(_, doc)| doc.stored_name()).collect();
                media_blobs::sweep(tx, &referenced, now).await
            })
        })
        .await;
    if let Err(error) = swept {
        tracing::warn!(%error, "failed to remove unused audio data");
    }
}
