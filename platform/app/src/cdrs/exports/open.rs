//! Opens finished exports for download.

use std::io::{ErrorKind, SeekFrom};
use std::pin::Pin;

use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncSeekExt as _};
use yunling_domain::Lang;
use yunling_domain::error_code::{
    EXPORT_DELETED, EXPORT_NOT_READY, RANGE_NOT_SATISFIABLE, RECORDING_STORE_UNAVAILABLE,
};
use yunling_store::cdrs::exports::{Export, ExportFormat, ExportState, cross_tenant};

use super::{file, format, link, requests};
use crate::auth::{Granted, ScopeKind};
use crate::ports::ObjectError;
use crate::recordings::range::{NotSatisfiable, resolve_range};
use crate::{App, AppError};

pub struct Download {
    pub name: String,
    pub media_type: &'static str,
    /// The length of the whole file.
    pub total_len: u64,
    /// The inclusive byte range, if only part of the file was requested.
    pub range: Option<(u64, u64)>,
    pub bytes: Pin<Box<dyn AsyncRead + Send>>,
}

impl std::fmt::Debug for Download {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Download({}, {:?} of {})", self.name, self.range, self.total_len)
    }
}

impl Download {
    /// Returns the number of bytes to send.
    pub fn length(&self) -> u64 {
        self.range.map_or(self.total_len, |(first, last)| last - first + 1)
    }
}

/// Finds the export of a verified link. The signature replaces the tenant check.
///
/// # Errors
/// `NOT_FOUND` if there is no such export, or its file has another name.
pub async fn find_by_link(app: &App, id: &str, name: &str) -> Result<Export, AppError> {
    let found = cross_tenant::get(app.store().reader(), id).await?;
    found
        .filter(|export| link::file_name(export) == name)
        .ok_or_else(|| requests::export_not_found(id))
}

/// Opens the account's export, in full or for a `Range` header.
///
/// # Errors
/// `NOT_FOUND`; `SCOPE_MISSING` if the file shows more than the client may see; the errors of
/// [`open`].
pub async fn open_for_principal<S: ScopeKind>(
    app: &App,
    principal: &Granted<S>,
    id: &str,
    range: Option<&str>,
) -> Result<Download, AppError> {
    let export = requests::get(app, principal, id).await?;
    requests::ensure_can_read(principal, &export)?;
    open(app, &export, range).await
}

/// Opens a finished export, in full or for a `Range` header.
///
/// # Errors
/// `EXPORT_NOT_READY`, `EXPORT_DELETED`, `RANGE_NOT_SATISFIABLE`; `RECORDING_STORE_UNAVAILABLE` if
/// the file cannot be read now, or is in another node's folder.
pub async fn open(app: &App, export: &Export, range: Option<&str>) -> Result<Download, AppError> {
    match export.state_at(app.clock().now()) {
        ExportState::Ready if export.request.format != ExportFormat::Push => {}
        ExportState::Expired | ExportState::Cancelled => {
            return Err(AppError::new(EXPORT_DELETED));
        }
        state => {
            let detail = format!(
                "the export's state is {} and its format is {}",
                state.as_str(),
                export.request.format.public_name()
            );
            return Err(AppError::new(EXPORT_NOT_READY).with_detail(detail));
        }
    }
    let total_len = export.progress.bytes;
    let range = resolve_range(range, total_len).map_err(|NotSatisfiable| {
        AppError::new(RANGE_NOT_SATISFIABLE).with_detail(format!("the file has {total_len} bytes"))
    })?;
    let bytes = match &export.node {
        None => open_in_object_store(app, export, range).await?,
        Some(node) => open_on_disk(app, export, node, range).await?,
    };
    let (name, media_type) =
        (download_name(app, export), format::media_type(export.request.format));
    Ok(Download { name, media_type, total_len, range, bytes })
}

/// A localised file is named after the days that it covers, or else the day of the export.
fn download_name(app: &App, export: &Export) -> String {
    let request = &export.request;
    let title = match request.format.language() {
        Some(Lang::Zh) => "话单",
        Some(Lang::En) => "call-records",
        None => return link::file_name(export),
    };
    let config = app.config();
    let zone =
        config.account(&request.account).map_or(app.settings().zone.0, |account| account.zone);
    let range = request.filter.started;
    let last = range.to.map_or(request.created_at, |end| end.plus_ms(-1)).date(zone);
    let first = range.from.map(|start| start.date(zone)).filter(|first| *first < last);
    let first = first.map(|first| format!("{first}_")).unwrap_or_default();
    format!("{title}_{first}{last}.{}", format::extension(request.format))
}

type ByteStream = Pin<Box<dyn AsyncRead + Send>>;

async fn open_in_object_store(
    app: &App,
    export: &Export,
    range: Option<(u64, u64)>,
) -> Result<ByteStream, AppError> {
    let key = file::object_key(export);
    let Some(objects) = app.object_store() else {
        tracing::error!(key, "an export is in an object store, but none is configured");
        return Err(AppError::new(RECORDING_STORE_UNAVAILABLE));
    };
    match objects.get(&key, range).await {
        Ok(bytes) => Ok(bytes),
        Err(error @ (ObjectError::NotFound | ObjectError::Unavailable(_))) => {
            tracing::error!(key, %error, "failed to fetch an export from the object store");
            Err(AppError::new(RECORDING_STORE_UNAVAILABLE))
        }
    }
}

async fn open_on_disk(
    app: &App,
    export: &Export,
    node: &str,
    range: Option<(u64, u64)>,
) -> Result<ByteStream, AppError> {
    // Nodes may share their folder.
    let path = file::path(app, export);
    if !tokio::fs::try_exists(&path).await.unwrap_or(false) {
        app.forward_to(node)?;
    }
    let unreadable = |error: std::io::Error| {
        let (path, unavailable) = (path.display(), AppError::new(RECORDING_STORE_UNAVAILABLE));
        if error.kind() == ErrorKind::NotFound && *node != app.settings().node.0.to_string() {
            tracing::error!(%path, node, "an export is on another node: give all nodes the same `exports.folder`, or an object store");
            return unavailable.with_detail(format!(
                "the file is on node {node} and is not accessible from this node: contact the platform operator"
            ));
        }
        tracing::error!(%path, %error, "failed to read an export");
        unavailable
    };
    let mut file = tokio::fs::File::open(&path).await.map_err(unreadable)?;
    let Some((first, last)) = range else { return Ok(Box::pin(file)) };
    file.seek(SeekFrom::Start(first)).await.map_err(unreadable)?;
    Ok(Box::pin(file.take(last - first + 1)))
}
