//! Signed links to recordings, which work without credentials until they expire.

use yunling_domain::RecordingId;
use yunling_store::conversations::recordings::Recording;

use crate::secrets::signed_link;
use crate::{App, AppError};

/// The purpose of the signing key.
const PURPOSE: &str = "recording links";

/// Returns a new link, valid for the application's link lifetime or else the node's.
pub fn signed_url(app: &App, recording: &Recording) -> String {
    let info = &recording.initial;
    let config = app.config();
    let application_ttl_s = config
        .application(&info.account, &info.application)
        .and_then(|application| application.recording_link_s);
    let ttl_s = application_ttl_s.unwrap_or(app.settings().recordings.link_s);
    let (base, path) = (app.settings().public_url(), &info.key);
    format!("{base}/record/{path}{}", signed_link::query(app, PURPOSE, path, ttl_s))
}

/// Verifies a link's signature and expiry, and returns the recording ID in its path.
///
/// # Errors
/// `LINK_INVALID`, `LINK_EXPIRED`.
pub fn check_link(
    app: &App,
    path: &str,
    expires: Option<&str>,
    signature: Option<&str>,
) -> Result<RecordingId, AppError> {
    signed_link::check(app, PURPOSE, path, expires, signature)?;
    let file = path.rsplit('/').next().unwrap_or_default();
    let id = file.split("_D_").next().unwrap_or_default();
    Ok(RecordingId::new(id))
}
