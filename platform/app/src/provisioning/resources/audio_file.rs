//! Loads the audio file that a media document identifies by its hash.

use serde_json::Value;
use yunling_domain::error_code::BAD_PARAMETER;
use yunling_store::config::{media_blobs, resources};

use crate::config::documents::{MediaDoc, Resource, ResourceKind};
use crate::media::import::UploadPermit;
use crate::{App, AppError, media};

/// Loads the original file if it must be imported again at another loudness. In that case, returns
/// an upload permit to hold until the import is done.
///
/// # Errors
/// `OVERLOADED` if no permit is free. `BAD_PARAMETER` if the account has no such file: files are
/// stored once for all accounts, and knowing the hash must not give access to another account's
/// file.
pub(super) async fn load_original(
    app: &App,
    submitted: &mut Resource,
) -> Result<Option<UploadPermit>, AppError> {
    let fields = Value::Object(submitted.doc.clone());
    let wanted: MediaDoc = serde_json::from_value(fields).map_err(|_| unknown_hash())?;
    let (reader, kind) = (app.store().reader(), ResourceKind::Media.as_str());
    let rows = resources::list_for_account(reader, kind, &submitted.account).await?;
    let docs = rows.into_iter().filter_map(media::get::parse_row).map(|(_, doc)| doc);
    let matching: Vec<MediaDoc> = docs.filter(|doc| doc.sha256 == wanted.sha256).collect();
    let first = matching.first().ok_or_else(unknown_hash)?;
    if matching.iter().any(|doc| doc.stored_name() == wanted.stored_name()) {
        return Ok(None);
    }
    let permit = app.import_capacity().try_acquire()?;
    let found = media_blobs::get(reader, &first.stored_name()).await?;
    submitted.blob = found.map(|found| found.original.into());
    Ok(Some(permit))
}

fn unknown_hash() -> AppError {
    let detail =
        "no audio file has this hash: upload it to the media library, or use `yunling apply`";
    AppError::field(BAD_PARAMETER, "sha256", detail)
}
