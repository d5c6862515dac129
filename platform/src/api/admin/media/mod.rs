//! The applications' media libraries.

pub(crate) mod review;
pub(crate) mod speech;

use poem::web::Data;
use poem_openapi::param::{Header, Path, Query};
use poem_openapi::payload::{Binary, Json};
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::auth::{ReadMedia, WriteMedia};
use yunling_app::media::MediaView;
use yunling_app::media::import::MediaWarning;
use yunling_app::media::upload::{Upload, UploadOutcome};
use yunling_app::{App, media, provisioning};
use yunling_assets::LevelMode;
use yunling_domain::ApplicationId;

use super::Problem;
use super::conventions::audio_body::AudioBody;
use super::conventions::precondition::parse_precondition;
use super::conventions::principal::ScopedPrincipal;
use super::conventions::query::{format_time, parse_page};
use crate::api::language::localized;
use crate::api::tags::Tags;

/// An audio file in a media library.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct Media {
    appid: String,
    /// The name used in `contents` and `finishvoice`.
    name: String,
    /// SHA-256 of the file, hexadecimal.
    sha256: String,
    /// The duration, in milliseconds.
    length_ms: u32,
    /// The file format: `WAV`, `MP3`, `AAC`, `Ogg Vorbis` or `FLAC`.
    format: Option<String>,
    /// The file size, in bytes.
    bytes: Option<u64>,
    /// The original sample rate. Playback uses 8 kHz.
    rate_hz: Option<u32>,
    /// The original channel count. Playback is mono.
    channels: Option<u16>,
    /// Whether loudness was normalised to -20 LUFS.
    normalised: bool,
    loudness: Option<MediaLoudness>,
    /// Audio quality warnings. They never prevent playback.
    warnings: Vec<Warning>,
    /// The file's manager: `console`, or `file:` followed by the `yunling apply` set name.
    managed_by: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    version: i64,
    updated_at: String,
}

/// The integrated loudness (EBU R 128) of the telephone-band audio.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct MediaLoudness {
    /// The original loudness.
    before_lufs: f64,
    /// The playback loudness.
    after_lufs: f64,
    /// The true peak at playback, in dB relative to full scale.
    true_peak_dbtp: f64,
}

/// A warning about an audio file.
#[derive(Debug, Object)]
#[oai(rename = "MediaWarning")]
struct Warning {
    /// `clipped`, `silent`, `long_silence`, `mixed_to_mono`, `channels_cancel`, `too_quiet`,
    /// `peaks_limited` or `damaged_parts_left_out`.
    code: String,
    text: String,
}

/// A page of a media library.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct MediaPage {
    /// By name.
    media: Vec<Media>,
    /// The cursor for the next page. Absent on the last page.
    next_cursor: Option<String>,
}

#[derive(ApiResponse)]
enum MediaResponse {
    /// The audio file.
    #[oai(status = 200)]
    Found(
        Json<Media>,
        /// The version, for use in `If-Match`.
        #[oai(header = "ETag")]
        String,
    ),
}

#[derive(ApiResponse)]
enum UploadResponse {
    /// The audio file was created.
    #[oai(status = 201)]
    Created(
        Json<Media>,
        /// The version, for use in `If-Match`.
        #[oai(header = "ETag")]
        String,
    ),
    /// The audio file was replaced or is unchanged.
    #[oai(status = 200)]
    Replaced(
        Json<Media>,
        /// The version, for use in `If-Match`.
        #[oai(header = "ETag")]
        String,
    ),
}

#[derive(ApiResponse)]
pub(super) enum AudioResponse {
    /// A WAV file: 8 kHz, 16 bits, mono.
    #[oai(status = 200, content_type = "audio/wav")]
    Wav(Binary<Vec<u8>>),
}

#[derive(ApiResponse)]
enum OriginalResponse {
    /// The original file.
    #[oai(status = 200)]
    File(
        Binary<Vec<u8>>,
        /// Marks the response as a download.
        #[oai(header = "Content-Disposition")]
        String,
    ),
}

#[derive(ApiResponse)]
enum DeleteResponse {
    /// The audio file was deleted.
    #[oai(status = 204)]
    Deleted,
}

impl From<MediaView> for Media {
    fn from(view: MediaView) -> Self {
        let report = view.report.as_ref();
        Self {
            appid: view.application.to_string(),
            length_ms: view.length_ms,
            format: report.map(|report| report.format.clone()),
            bytes: report.map(|report| report.bytes),
            rate_hz: report.map(|report| report.rate_hz),
            channels: report.map(|report| report.channels),
            loudness: report.map(|report| MediaLoudness {
                before_lufs: report.lufs_before,
                after_lufs: report.lufs_after,
                true_peak_dbtp: report.true_peak_dbtp,
            }),
            warnings: view
                .report
                .map(|report| report.warnings.into_iter().map(Warning::from).collect())
                .unwrap_or_default(),
            name: view.name,
            sha256: view.sha256,
            normalised: view.normalised,
            managed_by: view.managed_by,
            version: view.version,
            updated_at: format_time(view.updated_at),
        }
    }
}

impl From<MediaWarning> for Warning {
    fn from(warning: MediaWarning) -> Self {
        Self { code: warning.code, text: localized(warning.text) }
    }
}

/// Formats the version as an entity tag (RFC 9110 §8.8.3).
fn etag(view: &MediaView) -> String {
    format!("\"{}\"", view.version)
}

pub(super) struct MediaApi;

#[OpenApi]
impl MediaApi {
    /// Upload an audio file
    ///
    /// The body is a WAV (PCM, float, A-law, µ-law), MP3, AAC (M4A), Ogg Vorbis or FLAC file; the
    /// format is detected from the content. The audio is mixed to mono, resampled to 8 kHz and
    /// normalised in loudness. A file with the same name is replaced, but calls in progress keep the
    /// old audio. Uploading the same file again has no effect. Requires the `media:write` scope.
    #[oai(
        path = "/api/v1/applications/:appid/media/:mediaName",
        method = "put",
        operation_id = "uploadMedia",
        tag = "Tags::Media"
    )]
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter")]
    async fn upload_media(
        &self,
        principal: ScopedPrincipal<WriteMedia>,
        app: Data<&App>,
        /// The application.
        appid: Path<String>,
        /// The name to use in `contents`: 1 to 128 characters, without slashes.
        #[oai(name = "mediaName")]
        media_name: Path<String>,
        /// Whether to normalise loudness. Default: true.
        normalise: Query<Option<bool>>,
        /// The `ETag` of the version to replace. A mismatch fails with `conflict`.
        #[oai(name = "If-Match")]
        if_match: Header<Option<String>>,
        /// Send `*` to create only. An existing name fails with `media_exists`.
        #[oai(name = "If-None-Match")]
        if_none_match: Header<Option<String>>,
        body: AudioBody,
    ) -> Result<UploadResponse, Problem> {
        let upload = Upload {
            application: ApplicationId::new(appid.0),
            name: media_name.0,
            bytes: body.bytes,
            level: if normalise.0 == Some(false) {
                LevelMode::Unchanged
            } else {
                LevelMode::Normalised
            },
            condition: parse_precondition(if_match.0.as_deref(), if_none_match.0.as_deref())?,
        };
        Ok(match media::upload(&app, &principal.0, upload).await? {
            UploadOutcome::Created(view) => {
                UploadResponse::Created(Json(view.clone().into()), etag(&view))
            }
            UploadOutcome::Replaced(view) => {
                UploadResponse::Replaced(Json(view.clone().into()), etag(&view))
            }
        })
    }

    /// List audio files
    ///
    /// Returns a page of the application's media library, sorted by name. Requires the `media:read`
    /// scope.
    #[oai(
        path = "/api/v1/applications/:appid/media",
        method = "get",
        operation_id = "listMedia",
        tag = "Tags::Media"
    )]
    async fn list_media(
        &self,
        principal: ScopedPrincipal<ReadMedia>,
        app: Data<&App>,
        /// The application.
        appid: Path<String>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<MediaPage>, Problem> {
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let files = media::list(&app, &principal.0, &ApplicationId::new(appid.0), &page).await?;
        Ok(Json(MediaPage {
            media: files.rows.into_iter().map(Media::from).collect(),
            next_cursor: files.next.map(|cursor| cursor.encode()),
        }))
    }

    /// Get an audio file
    ///
    /// Returns the file's properties and loudness. Requires the `media:read` scope.
    #[oai(
        path = "/api/v1/applications/:appid/media/:mediaName",
        method = "get",
        operation_id = "getMedia",
        tag = "Tags::Media"
    )]
    async fn get_media(
        &self,
        principal: ScopedPrincipal<ReadMedia>,
        app: Data<&App>,
        /// The application.
        appid: Path<String>,
        /// The name used in `contents`.
        #[oai(name = "mediaName")]
        media_name: Path<String>,
    ) -> Result<MediaResponse, Problem> {
        let application = ApplicationId::new(appid.0);
        let view = media::get(&app, &principal.0, &application, &media_name.0).await?;
        Ok(MediaResponse::Found(Json(view.clone().into()), etag(&view)))
    }

    /// Play an audio file
    ///
    /// Returns a WAV file of the G.711 audio that callees hear. Requires the `media:read` scope.
    #[oai(
        path = "/api/v1/applications/:appid/media/:mediaName/preview.wav",
        method = "get",
        operation_id = "previewMedia",
        tag = "Tags::Media"
    )]
    async fn preview_media(
        &self,
        principal: ScopedPrincipal<ReadMedia>,
        app: Data<&App>,
        /// The application.
        appid: Path<String>,
        /// The name used in `contents`.
        #[oai(name = "mediaName")]
        media_name: Path<String>,
    ) -> Result<AudioResponse, Problem> {
        let application = ApplicationId::new(appid.0);
        let wav = media::preview(&app, &principal.0, &application, &media_name.0).await?;
        Ok(AudioResponse::Wav(Binary(wav)))
    }

    /// Download an audio file
    ///
    /// Returns the original file, byte for byte. Requires the `media:read` scope.
    #[oai(
        path = "/api/v1/applications/:appid/media/:mediaName/original",
        method = "get",
        operation_id = "downloadMedia",
        tag = "Tags::Media"
    )]
    async fn download_media(
        &self,
        principal: ScopedPrincipal<ReadMedia>,
        app: Data<&App>,
        /// The application.
        appid: Path<String>,
        /// The name used in `contents`.
        #[oai(name = "mediaName")]
        media_name: Path<String>,
    ) -> Result<OriginalResponse, Problem> {
        let application = ApplicationId::new(appid.0);
        let file = media::get_original(&app, &principal.0, &application, &media_name.0).await?;
        Ok(OriginalResponse::File(Binary(file), "attachment".to_owned()))
    }

    /// Delete an audio file
    ///
    /// Fails with `media_in_use` if queued or active calls use the file, and with `conflict` if a
    /// `yunling apply` file set manages it. Requires the `media:write` scope.
    #[oai(
        path = "/api/v1/applications/:appid/media/:mediaName",
        method = "delete",
        operation_id = "deleteMedia",
        tag = "Tags::Media"
    )]
    async fn delete_media(
        &self,
        principal: ScopedPrincipal<WriteMedia>,
        app: Data<&App>,
        /// The application.
        appid: Path<String>,
        /// The name used in `contents`.
        #[oai(name = "mediaName")]
        media_name: Path<String>,
    ) -> Result<DeleteResponse, Problem> {
        let application = ApplicationId::new(appid.0);
        provisioning::delete_media(&app, &principal.0, &application, &media_name.0).await?;
        Ok(DeleteResponse::Deleted)
    }
}
