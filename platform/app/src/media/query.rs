//! Reads an application's media library: its files' details and audio.

use std::collections::HashMap;
use std::ops::Bound;

use yunling_assets::preview_wav;
use yunling_domain::error_code::{NOT_FOUND, UNKNOWN_APPLICATION};
use yunling_domain::{ApplicationId, Micros};
use yunling_store::config::media_blobs::{MediaBlob, MediaInfo};
use yunling_store::config::resources::Resource;
use yunling_store::config::{media_blobs, resources};
use yunling_store::{Cursor, MAX_PAGE_SIZE, Page, PageRequest};

use super::import::MediaReport;
use crate::auth::{Granted, ReadMedia, ScopeKind};
use crate::config::documents::{MediaDoc, ResourceKind};
use crate::{App, AppError};

/// An audio file in a media library.
#[derive(Debug, Clone, PartialEq)]
pub struct MediaView {
    pub application: ApplicationId,
    /// The name used in `contents`.
    pub name: String,
    /// SHA-256 of the file.
    pub sha256: String,
    /// Whether its loudness was normalised.
    pub normalised: bool,
    pub length_ms: u32,
    /// The import analysis; `None` if an earlier release imported the file.
    pub report: Option<MediaReport>,
    /// `console`, or `file:` followed by the file set's name.
    pub managed_by: String,
    /// Incremented by every change.
    pub version: i64,
    pub updated_at: Micros,
}

/// Returns the named audio file's details.
///
/// # Errors
/// `UNKNOWN_APPLICATION` or `NOT_FOUND` if the account has no such application or file.
pub async fn get(
    app: &App,
    principal: &Granted<ReadMedia>,
    application: &ApplicationId,
    name: &str,
) -> Result<MediaView, AppError> {
    let (row, doc) = load_resource(app, principal, application, name).await?;
    let details = media_blobs::load_info(app.store().reader(), vec![doc.stored_name()]).await?;
    Ok(MediaView::new(application, row, doc, &details))
}

/// Returns the named audio file's data.
///
/// # Errors
/// As [`get()`].
async fn load_blob(
    app: &App,
    principal: &Granted<ReadMedia>,
    application: &ApplicationId,
    name: &str,
) -> Result<MediaBlob, AppError> {
    let (_, doc) = load_resource(app, principal, application, name).await?;
    media_blobs::get(app.store().reader(), &doc.stored_name()).await?.ok_or_else(not_found)
}

pub(crate) async fn load_resource<S: ScopeKind>(
    app: &App,
    principal: &Granted<S>,
    application: &ApplicationId,
    name: &str,
) -> Result<(Resource, MediaDoc), AppError> {
    require_application(app, principal, application)?;
    let key = resource_key(application, name);
    let account = principal.account().as_str();
    let kind = ResourceKind::Media.as_str();
    let row = resources::get(app.store().reader(), kind, account, &key).await?;
    row.and_then(parse_row).ok_or_else(not_found)
}

/// Parses a row's document. Returns `None` if it is unreadable, as one from a newer release may be.
pub(crate) fn parse_row(row: Resource) -> Option<(Resource, MediaDoc)> {
    match serde_json::from_value(row.doc.clone()) {
        Ok(doc) => Some((row, doc)),
        Err(error) => {
            tracing::error!(key = %row.key, %error, "invalid stored media document");
            None
        }
    }
}

pub(crate) fn resource_key(application: &ApplicationId, name: &str) -> String {
    format!("{application}/{name}")
}

pub(crate) fn require_application<S: ScopeKind>(
    app: &App,
    principal: &Granted<S>,
    application: &ApplicationId,
) -> Result<(), AppError> {
    match app.config().application(principal.account(), application) {
        Some(_) => Ok(()),
        None => Err(AppError::new(UNKNOWN_APPLICATION)),
    }
}

fn not_found() -> AppError {
    AppError::new(NOT_FOUND).with_detail("audio file not found in the application's media library")
}

impl MediaView {
    pub(crate) fn new(
        application: &ApplicationId,
        row: Resource,
        doc: MediaDoc,
        details: &HashMap<String, MediaInfo>,
    ) -> Self {
        let found = details.get(&doc.stored_name());
        let report = found.and_then(|details| details.report.clone());
        Self {
            application: application.clone(),
            name: doc.name.as_str().to_owned(),
            normalised: doc.normalise.unwrap_or(true),
            sha256: doc.sha256,
            length_ms: found.map_or(0, |details| details.ms),
            report: report.and_then(|report| serde_json::from_value(report).ok()),
            managed_by: row.owner,
            version: row.version,
            updated_at: row.updated_at,
        }
    }
}

/// Returns the page of files after the cursor's name. Files added or removed between pages do not
/// shift the others.
///
/// # Errors
/// `UNKNOWN_APPLICATION` if the account has no such application.
pub async fn list(
    app: &App,
    principal: &Granted<ReadMedia>,
    application: &ApplicationId,
    page: &PageRequest,
) -> Result<Page<MediaView>, AppError> {
    let config = app.config();
    let library = &config
        .application(principal.account(), application)
        .ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?
        .media;
    let limit = page.limit.clamp(1, MAX_PAGE_SIZE) as usize;
    let after = page.after.as_ref().map_or(Bound::Unbounded, |after| Bound::Excluded(&*after.id));
    let mut names = library.range::<str, _>((after, Bound::Unbounded)).map(|(name, _)| name);
    let page_names: Vec<&String> = names.by_ref().take(limit).collect();
    let has_more = names.next().is_some();

    let keys = page_names.iter().map(|name| resource_key(application, name)).collect();
    let reader = app.store().reader();
    let (kind, account) = (ResourceKind::Media.as_str(), principal.account().as_str());
    let rows = resources::get_many(reader, kind, account, keys).await?;
    let mut found: Vec<_> = rows.into_iter().filter_map(parse_row).collect();
    found.sort_by(|(_, a), (_, b)| a.name.as_str().cmp(b.name.as_str()));
    let stored_names = found.iter().map(|(_, doc)| doc.stored_name()).collect();
    let details = media_blobs::load_info(reader, stored_names).await?;

    let rows = found.into_iter().map(|(row, doc)| MediaView::new(application, row, doc, &details));
    // The cursor is the last name examined, even if its row has since been deleted.
    let last = page_names.last().filter(|_| has_more);
    let next = last.map(|name| Cursor { at: Micros(0), id: (*name).clone() });
    Ok(Page { rows: rows.collect(), next })
}

/// Returns the audio that callees hear, as an 8 kHz, 16-bit mono WAV file.
///
/// # Errors
/// `UNKNOWN_APPLICATION` or `NOT_FOUND` if the account has no such application or file.
pub async fn preview(
    app: &App,
    principal: &Granted<ReadMedia>,
    application: &ApplicationId,
    name: &str,
) -> Result<Vec<u8>, AppError> {
    Ok(preview_wav(&load_blob(app, principal, application, name).await?.alaw))
}

/// Returns the file as it was uploaded.
///
/// # Errors
/// As [`preview()`].
pub async fn get_original(
    app: &App,
    principal: &Granted<ReadMedia>,
    application: &ApplicationId,
    name: &str,
) -> Result<Vec<u8>, AppError> {
    Ok(load_blob(app, principal, application, name).await?.original)
}
