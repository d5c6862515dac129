//! Imports audio files, from both uploads and documents. Decoding, measuring and encoding run off
//! the threads that serve calls.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use yunling_assets::{
    ACCEPTED_FORMATS, AudioError, ImportOptions, ImportedAudio, LevelMode, Loudness,
};
use yunling_domain::error_code::{INTERNAL, OVERLOADED};
use yunling_store::config::media_blobs::MediaBlob;

use crate::{App, AppError, background};

/// A second of audio takes about 10 ms of one core to decode, and calls have priority.
const MAX_CONCURRENT_DECODES: usize = 1;
/// Uploads held in memory at once, including the one being decoded. Further uploads are rejected.
const MAX_CONCURRENT_UPLOADS: usize = 6;
const RETRY_AFTER_S: u32 = 5;

/// Limits concurrent uploads and decoding.
#[derive(Debug)]
pub struct ImportLimiter {
    decoding: Arc<Semaphore>,
    uploads: Arc<Semaphore>,
}

impl Default for ImportLimiter {
    fn default() -> Self {
        let semaphore = |permits| Arc::new(Semaphore::new(permits));
        Self {
            decoding: semaphore(MAX_CONCURRENT_DECODES),
            uploads: semaphore(MAX_CONCURRENT_UPLOADS),
        }
    }
}

/// Held by an upload from its first byte until it is stored.
#[derive(Debug)]
pub struct UploadPermit(
    #[expect(dead_code, reason = "held until it is dropped")] OwnedSemaphorePermit,
);

impl ImportLimiter {
    /// Takes a permit for one upload.
    ///
    /// # Errors
    /// `OVERLOADED` with a retry delay if none is free.
    pub fn try_acquire(&self) -> Result<UploadPermit, AppError> {
        Arc::clone(&self.uploads).try_acquire_owned().map(UploadPermit).map_err(|_| {
            AppError::new(OVERLOADED)
                .with_detail(format!(
                    "{MAX_CONCURRENT_UPLOADS} uploads are already being processed"
                ))
                .retry_after(RETRY_AFTER_S)
        })
    }
}

/// The analysis of an imported audio file, as stored and shown.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct MediaReport {
    /// `WAV`, `MP3`, `AAC`, `Ogg Vorbis` or `FLAC`.
    pub format: String,
    pub bytes: u64,
    /// The original file's sample rate.
    pub rate_hz: u32,
    /// The original file's channel count.
    pub channels: u16,
    /// The original loudness, in LUFS.
    pub lufs_before: f64,
    /// The playback loudness, in LUFS.
    pub lufs_after: f64,
    /// The playback true peak, in dB relative to full scale.
    pub true_peak_dbtp: f64,
    pub warnings: Vec<MediaWarning>,
}

/// A warning for the owner of an audio file.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct MediaWarning {
    /// A stable identifier.
    pub code: String,
    /// A human-readable description.
    pub text: String,
}

impl MediaReport {
    fn new(bytes: usize, imported: &ImportedAudio) -> Self {
        let Loudness { integrated_lufs, true_peak_dbtp } = imported.loudness_after;
        let round_to_tenth = |value: f32| (f64::from(value) * 10.0).round() / 10.0;
        let warnings = imported.warnings.iter().map(|warning| MediaWarning {
            code: warning.code().to_owned(),
            text: warning.to_string(),
        });
        Self {
            format: imported.format.name().to_owned(),
            bytes: bytes as u64,
            rate_hz: imported.original_rate_hz,
            channels: imported.channels,
            lufs_before: round_to_tenth(imported.loudness_before.integrated_lufs),
            lufs_after: round_to_tenth(integrated_lufs),
            true_peak_dbtp: round_to_tenth(true_peak_dbtp),
            warnings: warnings.collect(),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum ImportError {
    #[error("{0}")]
    Unusable(#[from] AudioError),
    #[error(
        "the file has {bytes} bytes: expected at most {max} (the setting media.max_upload_mib) of {ACCEPTED_FORMATS}"
    )]
    TooLarge { bytes: usize, max: usize },
    /// An internal error; the log has the details.
    #[error("the import failed because of an internal error")]
    Internal,
}

impl From<ImportError> for AppError {
    fn from(error: ImportError) -> Self {
        use yunling_domain::error_code::{BODY_TOO_LARGE, MEDIA_UNUSABLE};
        let code = match &error {
            ImportError::Unusable(_) => MEDIA_UNUSABLE,
            ImportError::TooLarge { .. } => BODY_TOO_LARGE,
            ImportError::Internal => return Self::new(INTERNAL),
        };
        Self::field(code, "body", error.to_string())
    }
}

/// Waits for a decoding permit, then imports the file on a background thread.
pub(crate) async fn import(
    app: &App,
    bytes: Arc<[u8]>,
    level: LevelMode,
) -> Result<(MediaBlob, MediaReport), ImportError> {
    let settings = &app.settings().media;
    let max = settings.max_upload_bytes();
    if bytes.len() > max {
        return Err(ImportError::TooLarge { bytes: bytes.len(), max });
    }
    let options = ImportOptions { max_length_s: settings.max_length_s.into(), level };
    let decoding = Arc::clone(&app.import_limiter().decoding);
    let permit = decoding.acquire_owned().await.map_err(|_| ImportError::Internal)?;
    let work = move || {
        let _permit = permit;
        let imported = yunling_assets::import(&bytes, options)?;
        let report = MediaReport::new(bytes.len(), &imported);
        let blob = MediaBlob {
            original: bytes.to_vec(),
            alaw: imported.alaw.to_vec(),
            ulaw: imported.ulaw.to_vec(),
            ms: u32::try_from(imported.duration_ms).unwrap_or(u32::MAX),
            report: serde_json::to_value(&report).ok(),
        };
        Ok((blob, report))
    };
    background::run(work).await.unwrap_or_else(|error| {
        tracing::error!(%error, "failed to import an audio file");
        Err(ImportError::Internal)
    })
}
