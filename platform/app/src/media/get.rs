//! Reads one audio file of an application's media library.

use std::collections::HashMap;

use yunling_domain::error_code::{NOT_FOUND, UNKNOWN_APPLICATION};
use yunling_domain::{ApplicationId, Micros};
use yunling_store::config::media_blobs::{MediaBlob, MediaInfo};
use yunling_store::config::resources::Resource;
use yunling_store::config::{media_blobs, resources};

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
    caller: &Granted<ReadMedia>,
    application: &ApplicationId,
    name: &str,
) -> Result<MediaView, AppError> {
    let (row, doc) = load_resource(app, caller, application, name).await?;
    let details = media_blobs::load_info(app.store().reader(), vec![doc.stored_name()]).await?;
    Ok(MediaView::new(application, row, doc, &details))
}

/// Returns the named audio file's data.
///
/// # Errors
/// As [`get()`].
pub(crate) async fn load_blob(
    app: &App,
    caller: &Granted<ReadMedia>,
    application: &ApplicationId,
    name: &str,
) -> Result<MediaBlob, AppError> {
    let (_, doc) = load_resource(app, caller, application, name).await?;
    media_blobs::get(app.store().reader(), &doc.stored_name()).await?.ok_or_else(not_found)
}

pub(crate) async fn load_resource<S: ScopeKind>(
    app: &App,
    caller: &Granted<S>,
    application: &ApplicationId,
    name: &str,
) -> Result<(Resource, MediaDoc), AppError> {
    require_application(app, caller, application)?;
    let key = resource_key(application, name);
    let account = caller.account().as_str();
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
    caller: &Granted<S>,
    application: &ApplicationId,
) -> Result<(), AppError> {
    match app.directory().application(caller.account(), application) {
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
