//! The applications' media libraries.

use poem::web::Data;
use poem_openapi::param::{Header, Path, Query};
use poem_openapi::payload::{Binary, Json};
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::auth::{ReadMedia, WriteMedia};
use yunling_app::media;
use yunling_app::media::get::MediaView;
use yunling_app::media::import::MediaWarning;
use yunling_app::media::upload::{Upload, Uploaded};
use yunling_app::{App, provisioning};
use yunling_assets::Level;
use yunling_domain::ApplicationId;

use super::Problem;
use super::audio_body::AudioBody;
use super::caller::Caller;
use super::condition::condition;
use super::query::{page, shown};
use crate::api::tags::Tags;

/// A recording of a media library.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct Media {
    appid: String,
    /// What `contents` and `finishvoice` call it.
    name: String,
    /// SHA-256 of the file, hexadecimal.
    sha256: String,
    /// How long it plays.
    length_ms: u32,
    /// What the file is: `WAV`, `MP3`, `AAC`, `Ogg Vorbis` or `FLAC`.
    #[oai(skip_serializing_if_is_none)]
    format: Option<String>,
    /// The file's size.
    #[oai(skip_serializing_if_is_none)]
    bytes: Option<u64>,
    /// The file's sample rate; it is played at 8 kHz.
    #[oai(skip_serializing_if_is_none)]
    rate_hz: Option<u32>,
    /// The file's channels; they are mixed to one.
    #[oai(skip_serializing_if_is_none)]
    channels: Option<u16>,
    /// Whether it was brought to the usual loudness, -20 LUFS.
    normalised: bool,
    #[oai(skip_serializing_if_is_none)]
    loudness: Option<MediaLoudness>,
    /// What its owner should know. Never a reason not to play it.
    warnings: Vec<Warning>,
    /// Who manages it: `console`, or `file:` and the set that `yunling apply` keeps.
    managed_by: String,
    /// One more with every change; the `ETag`.
    version: i64,
    updated_at: String,
}

/// How loud a recording is to the ear: integrated loudness by EBU R 128, of what the telephone carries.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct MediaLoudness {
    /// As it came.
    before_lufs: f64,
    /// As it is played.
    after_lufs: f64,
    /// The highest peak as it is played, dB below full scale.
    true_peak_dbtp: f64,
}

/// Something that the owner of a recording should know.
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
#[oai(rename_all = "camelCase")]
struct MediaPage {
    /// By name.
    media: Vec<Media>,
    /// Where the next page begins; absent on the last one.
    #[oai(skip_serializing_if_is_none)]
    next_cursor: Option<String>,
}

#[derive(ApiResponse)]
enum MediaAnswer {
    /// The recording.
    #[oai(status = 200)]
    Found(
        Json<Media>,
        /// Its version, to be shown again in `If-Match`.
        #[oai(header = "ETag")]
        String,
    ),
}

#[derive(ApiResponse)]
enum UploadAnswer {
    /// The library has a recording more.
    #[oai(status = 201)]
    Created(
        Json<Media>,
        /// Its version, to be shown again in `If-Match`.
        #[oai(header = "ETag")]
        String,
    ),
    /// It has taken the place of the one before, or was there already.
    #[oai(status = 200)]
    Replaced(
        Json<Media>,
        /// Its version, to be shown again in `If-Match`.
        #[oai(header = "ETag")]
        String,
    ),
}

#[derive(ApiResponse)]
enum SoundAnswer {
    /// A WAV file: 8 kHz, 16 bits, mono.
    #[oai(status = 200, content_type = "audio/wav")]
    Sound(Binary<Vec<u8>>),
}

#[derive(ApiResponse)]
enum OriginalAnswer {
    /// The bytes that were uploaded.
    #[oai(status = 200)]
    File(
        Binary<Vec<u8>>,
        /// That it is to be saved, not shown.
        #[oai(header = "Content-Disposition")]
        String,
    ),
}

#[derive(ApiResponse)]
enum DeletedAnswer {
    /// The library has it no more.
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
            updated_at: shown(view.updated_at),
        }
    }
}

impl From<MediaWarning> for Warning {
    fn from(warning: MediaWarning) -> Self {
        Self { code: warning.code, text: warning.text }
    }
}

/// As RFC 9110, section 8.8.3, writes it.
fn etag(view: &MediaView) -> String {
    format!("\"{}\"", view.version)
}

/// The operations.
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
        caller: Caller<WriteMedia>,
        app: Data<&App>,
        /// The application.
        appid: Path<String>,
        /// What `contents` will call it: 1 to 128 characters, no slashes.
        #[oai(name = "mediaName")]
        media_name: Path<String>,
        /// Whether it is brought to the usual loudness; it is where nothing is said.
        normalise: Query<Option<bool>>,
        /// The `ETag` that is to be replaced: another version is refused with `conflict`.
        #[oai(name = "If-Match")]
        if_match: Header<Option<String>>,
        /// `*`: only where there is none of that name, else `media_exists`.
        #[oai(name = "If-None-Match")]
        if_none_match: Header<Option<String>>,
        body: AudioBody,
    ) -> Result<UploadAnswer, Problem> {
        let upload = Upload {
            application: ApplicationId::new(appid.0),
            name: media_name.0,
            bytes: body.bytes,
            level: if normalise.0 == Some(false) { Level::AsItIs } else { Level::Normalised },
            condition: condition(if_match.0.as_deref(), if_none_match.0.as_deref())?,
        };
        Ok(match media::upload(&app, &caller.0, upload).await? {
            Uploaded::Created(view) => {
                UploadAnswer::Created(Json(view.clone().into()), etag(&view))
            }
            Uploaded::Replaced(view) => {
                UploadAnswer::Replaced(Json(view.clone().into()), etag(&view))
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
        caller: Caller<ReadMedia>,
        app: Data<&App>,
        /// The application.
        appid: Path<String>,
        /// The most rows to give, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the page before.
        cursor: Query<Option<String>>,
    ) -> Result<Json<MediaPage>, Problem> {
        let page = page(limit.0, cursor.0.as_deref())?;
        let found = media::list(&app, &caller.0, &ApplicationId::new(appid.0), &page).await?;
        Ok(Json(MediaPage {
            media: found.rows.into_iter().map(Media::from).collect(),
            next_cursor: found.next.map(|cursor| cursor.encode()),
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
        caller: Caller<ReadMedia>,
        app: Data<&App>,
        /// The application.
        appid: Path<String>,
        /// What `contents` calls it.
        #[oai(name = "mediaName")]
        media_name: Path<String>,
    ) -> Result<MediaAnswer, Problem> {
        let application = ApplicationId::new(appid.0);
        let view = media::get(&app, &caller.0, &application, &media_name.0).await?;
        Ok(MediaAnswer::Found(Json(view.clone().into()), etag(&view)))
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
        caller: Caller<ReadMedia>,
        app: Data<&App>,
        /// The application.
        appid: Path<String>,
        /// What `contents` calls it.
        #[oai(name = "mediaName")]
        media_name: Path<String>,
    ) -> Result<SoundAnswer, Problem> {
        let application = ApplicationId::new(appid.0);
        let sound = media::preview(&app, &caller.0, &application, &media_name.0).await?;
        Ok(SoundAnswer::Sound(Binary(sound)))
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
        caller: Caller<ReadMedia>,
        app: Data<&App>,
        /// The application.
        appid: Path<String>,
        /// What `contents` calls it.
        #[oai(name = "mediaName")]
        media_name: Path<String>,
    ) -> Result<OriginalAnswer, Problem> {
        let application = ApplicationId::new(appid.0);
        let file = media::preview::original(&app, &caller.0, &application, &media_name.0).await?;
        Ok(OriginalAnswer::File(Binary(file), "attachment".to_owned()))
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
        caller: Caller<WriteMedia>,
        app: Data<&App>,
        /// The application.
        appid: Path<String>,
        /// What `contents` calls it.
        #[oai(name = "mediaName")]
        media_name: Path<String>,
    ) -> Result<DeletedAnswer, Problem> {
        let application = ApplicationId::new(appid.0);
        provisioning::delete_media(&app, &caller.0, &application, &media_name.0).await?;
        Ok(DeletedAnswer::Deleted)
    }
}
