use std::io::SeekFrom;
use std::pin::Pin;

use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncSeekExt as _};
use yunling_domain::error_code::{
    RANGE_NOT_SATISFIABLE, RECORDING_DELETED, RECORDING_NOT_READY, RECORDING_STORE_UNAVAILABLE,
};
use yunling_store::conversations::recordings;
use yunling_store::conversations::recordings::{Recording, RecordingLocation, RecordingState};

use super::range::{NotSatisfiable, resolve_range};
use crate::ports::ObjectError;
use crate::{App, AppError};

/// A recording opened for download.
pub struct RecordingDownload {
    /// The file's name.
    pub name: String,
    pub total_bytes: u64,
    /// The first and last byte to send, if a range was requested.
    pub byte_range: Option<(u64, u64)>,
    pub bytes: Pin<Box<dyn AsyncRead + Send>>,
}

impl std::fmt::Debug for RecordingDownload {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "RecordingDownload({}, {:?} of {})", self.name, self.byte_range, self.total_bytes)
    }
}

impl RecordingDownload {
    /// The number of bytes to send.
    pub fn length(&self) -> u64 {
        self.byte_range.map_or(self.total_bytes, |(first, last)| last - first + 1)
    }
}

/// Opens a recording, or the part selected by a `Range` header.
///
/// # Errors
/// `RECORDING_NOT_READY`, `RECORDING_DELETED`, `RANGE_NOT_SATISFIABLE`;
/// `RECORDING_STORE_UNAVAILABLE` if the file cannot be read now, or its node is down.
pub async fn open(
    app: &App,
    recording: &Recording,
    range: Option<&str>,
) -> Result<RecordingDownload, AppError> {
    match recording.state {
        RecordingState::Ready => {}
        RecordingState::Deleted => return Err(AppError::new(RECORDING_DELETED)),
        RecordingState::Writing => {
            return Err(AppError::new(RECORDING_NOT_READY).with_detail("the call has not ended"));
        }
        RecordingState::Failed => {
            let reason = recording.failure.as_deref().unwrap_or("nothing was recorded");
            tracing::debug!(recording = %recording.initial.id, why = reason, "a recording has no file");
            return Err(AppError::new(RECORDING_NOT_READY).with_detail("the recording has no file"));
        }
    }
    let total_bytes = recording.bytes;
    let byte_range = resolve_range(range, total_bytes).map_err(|NotSatisfiable| {
        AppError::new(RANGE_NOT_SATISFIABLE)
            .with_detail(format!("the file has {total_bytes} bytes"))
    })?;
    let key = &recording.initial.key;
    let name = key.rsplit('/').next().unwrap_or(key).to_owned();
    if recording.location == RecordingLocation::Disk {
        if let Some(bytes) = open_local(app, key, byte_range).await? {
            return Ok(RecordingDownload { name, total_bytes, byte_range, bytes });
        }
        // It may have moved to the object store meanwhile.
        let (account, id) = (&recording.initial.account, &recording.initial.id);
        let reloaded = recordings::get(app.store().reader(), account, id).await?;
        if reloaded.is_none_or(|reloaded| reloaded.location == RecordingLocation::Disk) {
            app.forward_to(&recording.initial.node)?;
            return Err(missing_file_error(app, recording));
        }
    }
    let objects = app.object_store().ok_or_else(|| {
        tracing::error!(key, "a recording is in an object store, but none is configured");
        AppError::new(RECORDING_STORE_UNAVAILABLE)
    })?;
    match objects.get(key, byte_range).await {
        Ok(bytes) => Ok(RecordingDownload { name, total_bytes, byte_range, bytes }),
        Err(ObjectError::NotFound) => Err(missing_file_error(app, recording)),
        Err(ObjectError::Unavailable(error)) => {
            tracing::error!(key, error, "failed to fetch a recording from the object store");
            Err(AppError::new(RECORDING_STORE_UNAVAILABLE))
        }
    }
}

/// Returns `None` if the file does not exist.
async fn open_local(
    app: &App,
    key: &str,
    byte_range: Option<(u64, u64)>,
) -> Result<Option<Pin<Box<dyn AsyncRead + Send>>>, AppError> {
    let path = app.settings().recordings.folder().join(key);
    let unreadable = |error: std::io::Error| {
        tracing::error!(path = %path.display(), %error, "failed to read a recording");
        AppError::new(RECORDING_STORE_UNAVAILABLE)
    };
    let mut file = match tokio::fs::File::open(&path).await {
        Ok(file) => file,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(unreadable(error)),
    };
    let Some((first, last)) = byte_range else {
        return Ok(Some(Box::pin(file)));
    };
    file.seek(SeekFrom::Start(first)).await.map_err(unreadable)?;
    Ok(Some(Box::pin(file.take(last - first + 1))))
}

fn missing_file_error(app: &App, recording: &Recording) -> AppError {
    let this_node = app.settings().node.0.to_string();
    let info = &recording.initial;
    if recording.location == RecordingLocation::Disk && info.node != this_node {
        return AppError::new(RECORDING_STORE_UNAVAILABLE)
            .with_detail(format!("the recording is on the disk of node {}", info.node));
    }
    tracing::error!(key = info.key, "a recording file is missing");
    AppError::new(RECORDING_STORE_UNAVAILABLE)
}
