//! A recording as a document says by its hash which file it is. Its bytes are found here.

use crate::config::documents::{MediaDoc, Resource, ResourceKind};
use crate::media::import::Place;
use crate::{App, AppError, media};
use serde_json::Value;
use yunling_domain::error_code::BAD_PARAMETER;
use yunling_store::{media_blobs, resources};

/// Finds the file that a recording's document names, where it has to be taken in anew: for another
/// loudness. Then it takes the place of an upload, to be kept until that is done.
///
/// # Errors
/// `OVERLOADED`: there is no such place. `BAD_PARAMETER`: the account has no such file. Files are stored
/// once for all accounts, and whoever knows the hash of another's is not given it.
pub(super) async fn find(app: &App, sent: &mut Resource) -> Result<Option<Place>, AppError> {
    let fields = Value::Object(sent.doc.clone());
    let wanted: MediaDoc = serde_json::from_value(fields).map_err(|_| unknown())?;
    let (reader, kind) = (app.store().reader(), ResourceKind::Media.as_str());
    let rows = resources::of_account(reader, kind, &sent.account).await?;
    let docs = rows.into_iter().filter_map(media::get::read).map(|(_, doc)| doc);
    let own: Vec<MediaDoc> = docs.filter(|doc| doc.sha256 == wanted.sha256).collect();
    let first = own.first().ok_or_else(unknown)?;
    if own.iter().any(|doc| doc.stored_name() == wanted.stored_name()) {
        return Ok(None);
    }
    let place = app.import_room().enter()?;
    let found = media_blobs::get(reader, &first.stored_name()).await?;
    sent.blob = found.map(|found| found.original.into());
    Ok(Some(place))
}

fn unknown() -> AppError {
    let detail =
        "no audio file has this hash: upload it to the media library, or use `yunling apply`";
    AppError::field(BAD_PARAMETER, "sha256", detail)
}
