//! Lists an account's recordings, newest first.

use yunling_store::conversations::recordings;
use yunling_store::conversations::recordings::{Recording, RecordingFilter};
use yunling_store::{Page, PageRequest};

use crate::auth::{Granted, ReadRecordings};
use crate::{App, AppError};

/// Returns one page of the recordings that match the filter.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid cursor.
pub async fn list(
    app: &App,
    caller: &Granted<ReadRecordings>,
    filter: &RecordingFilter,
    page: &PageRequest,
) -> Result<Page<Recording>, AppError> {
    Ok(recordings::list(app.store().reader(), caller.account(), filter, page).await?)
}
