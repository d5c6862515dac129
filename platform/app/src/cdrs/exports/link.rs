//! Signed links to finished exports, which allow a download without credentials until they expire.

use yunling_store::cdrs::exports::{Export, ExportFormat, ExportState};

use super::{format, requests};
use crate::auth::{Granted, ScopeKind};
use crate::secrets::signed_link;
use crate::{App, AppError};

/// The label from which the signing key is derived.
const KEY_PURPOSE: &str = "export links";

/// Returns the file's name in the folder, in the object store and in links.
pub(super) fn file_name(export: &Export) -> String {
    let request = &export.request;
    format!("{}.{}", request.id, format::extension(request.format))
}

/// Returns a new link if there is a finished file and the client may see all of its contents.
pub fn link_for<S: ScopeKind>(
    app: &App,
    principal: &Granted<S>,
    export: &Export,
) -> Option<String> {
    let has_file = export.state_at(app.clock().now()) == ExportState::Ready
        && export.request.format != ExportFormat::Push;
    (has_file && requests::ensure_can_read(principal, export).is_ok())
        .then(|| signed_url(app, export))
}

/// Returns a link that is valid for `exports.link_s`.
pub(super) fn signed_url(app: &App, export: &Export) -> String {
    let (base, name) = (app.settings().public_url(), file_name(export));
    let ttl_s = app.settings().exports.link_s;
    format!("{base}/export/{name}{}", signed_link::query(app, KEY_PURPOSE, &name, ttl_s))
}

/// Verifies a link's signature and expiry, and returns its export's ID.
///
/// # Errors
/// `LINK_INVALID`, `LINK_EXPIRED`.
pub fn check_link<'a>(
    app: &App,
    name: &'a str,
    expires: Option<&str>,
    signature: Option<&str>,
) -> Result<&'a str, AppError> {
    signed_link::check(app, KEY_PURPOSE, name, expires, signature)?;
    Ok(name.split('.').next().unwrap_or_default())
}
