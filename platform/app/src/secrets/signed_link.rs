//! Signed links that work without credentials until they expire. Each purpose has its own key, so a
//! link to one kind of file opens no other.

use aws_lc_rs::hmac;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use yunling_domain::error_code::{LINK_EXPIRED, LINK_INVALID};

use crate::{App, AppError};

/// Returns `?expires=…&signature=…` for a path, valid for `ttl_s`.
pub(crate) fn query(app: &App, purpose: &str, path: &str, ttl_s: u32) -> String {
    let expires_s = app.clock().now().second().saturating_add(ttl_s.into());
    let tag = hmac::sign(&key(app, purpose), &signing_input(path, expires_s));
    format!("?expires={expires_s}&signature={}", URL_SAFE_NO_PAD.encode(tag))
}

/// Verifies a path's signature and expiry.
///
/// # Errors
/// `LINK_INVALID`, `LINK_EXPIRED`.
pub(crate) fn check(
    app: &App,
    purpose: &str,
    path: &str,
    expires: Option<&str>,
    signature: Option<&str>,
) -> Result<(), AppError> {
    let invalid = || AppError::new(LINK_INVALID);
    let expires_s: i64 = expires.and_then(|text| text.parse().ok()).ok_or_else(invalid)?;
    let tag = signature.and_then(|text| URL_SAFE_NO_PAD.decode(text).ok()).ok_or_else(invalid)?;
    // In constant time.
    hmac::verify(&key(app, purpose), &signing_input(path, expires_s), &tag)
        .map_err(|_| invalid())?;
    if app.clock().now().second() >= expires_s {
        return Err(AppError::new(LINK_EXPIRED));
    }
    Ok(())
}

fn signing_input(path: &str, expires_s: i64) -> Vec<u8> {
    format!("{path}\n{expires_s}").into_bytes()
}

fn key(app: &App, purpose: &str) -> hmac::Key {
    hmac::Key::new(hmac::HMAC_SHA256, &app.keyring().derive(purpose))
}
