//! A recording to be listened to: as callees hear it, or as it was uploaded.

use crate::auth::{Granted, ReadMedia};
use crate::media;
use crate::{App, AppError};
use yunling_assets::preview_wav;
use yunling_domain::ApplicationId;

/// A WAV file, 8 kHz, 16 bits, mono, of what callees hear.
///
/// # Errors
/// `UNKNOWN_APPLICATION`, `NOT_FOUND`: the account has none such.
pub async fn preview(
    app: &App,
    caller: &Granted<ReadMedia>,
    application: &ApplicationId,
    name: &str,
) -> Result<Vec<u8>, AppError> {
    Ok(preview_wav(&media::get::blob(app, caller, application, name).await?.alaw))
}

/// The file as it was uploaded.
///
/// # Errors
/// As [`preview()`].
pub async fn original(
    app: &App,
    caller: &Granted<ReadMedia>,
    application: &ApplicationId,
    name: &str,
) -> Result<Vec<u8>, AppError> {
    Ok(media::get::blob(app, caller, application, name).await?.original)
}
