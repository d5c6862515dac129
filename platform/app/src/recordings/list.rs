//! Recordings of an account, newest first.

use crate::auth::{Granted, ReadRecordings};
use crate::{App, AppError};
use yunling_store::recordings::{self, Recording, RecordingFilter};
use yunling_store::{Page, PageRequest};

/// One page of the recordings that the filter picks.
///
/// # Errors
/// `BAD_PARAMETER` for a cursor that is none of ours.
pub async fn list(
    app: &App,
    caller: &Granted<ReadRecordings>,
    filter: &RecordingFilter,
    page: &PageRequest,
) -> Result<Page<Recording>, AppError> {
    Ok(recordings::list(app.store().reader(), caller.account(), filter, page).await?)
}
