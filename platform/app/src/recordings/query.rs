//! Reads recordings, by account or by signed link.

use yunling_domain::RecordingId;
use yunling_domain::error_code::{NOT_FOUND, SCOPE_MISSING};
use yunling_store::conversations::recordings;
use yunling_store::conversations::recordings::{Recording, RecordingFilter};
use yunling_store::{Page, PageRequest};

use crate::auth::{Granted, ReadRecordings, Scope};
use crate::{App, AppError};

/// Returns the account's recording with this ID.
///
/// # Errors
/// `NOT_FOUND`, also for another account's recording.
pub async fn get(
    app: &App,
    principal: &Granted<ReadRecordings>,
    id: &RecordingId,
) -> Result<Recording, AppError> {
    let found = recordings::get(app.store().reader(), principal.account(), id).await?;
    found.ok_or_else(|| not_found(id))
}

/// Returns the recording for a link whose signature has been verified. The signature replaces the
/// account check.
///
/// # Errors
/// `NOT_FOUND` if there is no such recording, or its path differs.
pub async fn find_by_link(app: &App, id: &RecordingId, path: &str) -> Result<Recording, AppError> {
    let found = recordings::cross_tenant::get(app.store().reader(), id).await?;
    found.filter(|recording| recording.initial.key == path).ok_or_else(|| not_found(id))
}

fn not_found(id: &RecordingId) -> AppError {
    AppError::new(NOT_FOUND).with_detail(format!("recording {id} not found"))
}

/// Returns one page of the recordings that match the filter, newest first.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid cursor; `SCOPE_MISSING` for a search by party without
/// `calls:read`.
pub async fn list(
    app: &App,
    principal: &Granted<ReadRecordings>,
    filter: &RecordingFilter,
    page: &PageRequest,
) -> Result<Page<Recording>, AppError> {
    let scopes = principal.scopes();
    if (filter.number.is_some() || filter.agent.is_some()) && !scopes.includes(Scope::ReadCalls) {
        let detail = "a search by number or agent needs the scope calls:read";
        return Err(AppError::new(SCOPE_MISSING).with_detail(detail));
    }
    let filter =
        RecordingFilter { masked_numbers: !scopes.includes(Scope::ReadNumbers), ..filter.clone() };
    Ok(recordings::list(app.store().reader(), principal.account(), &filter, page).await?)
}
