//! Returns an audio file as callees hear it, or as it was uploaded.

use yunling_assets::preview_wav;
use yunling_domain::ApplicationId;

use crate::auth::{Granted, ReadMedia};
use crate::{App, AppError, media};

/// Returns the audio that callees hear, as an 8 kHz, 16-bit mono WAV file.
///
/// # Errors
/// `UNKNOWN_APPLICATION` or `NOT_FOUND` if the account has no such application or file.
pub async fn preview(
    app: &App,
    caller: &Granted<ReadMedia>,
    application: &ApplicationId,
    name: &str,
) -> Result<Vec<u8>, AppError> {
    Ok(preview_wav(&media::get::load_blob(app, caller, application, name).await?.alaw))
}

/// Returns the file as it was uploaded.
///
/// # Errors
/// As [`preview()`].
pub async fn original(
    app: &App,
    caller: &Granted<ReadMedia>,
    application: &ApplicationId,
    name: &str,
) -> Result<Vec<u8>, AppError> {
    Ok(media::get::load_blob(app, caller, application, name).await?.original)
}
