//! The operator's samples of carrier announcements.

use poem::web::Data;
use poem::{Request, RequestBody};
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::{Binary, Json};
use poem_openapi::registry::MetaRequest;
use poem_openapi::{
    ApiExtractor, ApiExtractorType, ApiResponse, ExtractParamOptions, Object, OpenApi,
};
use yunling_app::App;
use yunling_app::media::announcements::{self, SampleView, file};

use crate::api::admin::Problem;
use crate::api::admin::conventions::audio_body::AudioBody;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::principal::OperatorPrincipal;
use crate::api::admin::conventions::query::format_time;
use crate::api::admin::media::AudioResponse;
use crate::api::body;
use crate::api::tags::Tags;

/// A clip of a carrier's early media.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct AnnouncementSample {
    id: String,
    /// Absent for a captured clip that has not been labelled.
    label: Option<String>,
    /// The duration, in milliseconds.
    length_ms: i64,
    /// The number of calls in which it was captured before it was labelled.
    heard: u64,
    /// The trunks of those calls, most frequent first.
    trunks: Vec<String>,
    created_at: String,
    last_heard_at: Option<String>,
    /// The IDs of samples that sound the same but have another label. Calls that match both get no
    /// class.
    conflicts_with: Vec<String>,
}

/// All announcement samples.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct AnnouncementSampleList {
    samples: Vec<AnnouncementSample>,
    /// The node setting `announcements.capture`.
    capture: bool,
    /// The days after which an unlabelled clip is deleted, unless it is heard again.
    keep_days: u32,
}

/// A sample's label.
#[derive(Debug, Object)]
struct AnnouncementSampleLabel {
    /// `switched_off`, `nonexistent`, `out_of_credit`, `busy`, `unreachable`, `call_reminder`,
    /// `restricted`, `voicemail` or `not_an_announcement`.
    label: String,
}

/// The result of an import of samples.
#[derive(Debug, Object)]
struct AnnouncementSampleImport {
    added: u64,
    unchanged: u64,
    /// The IDs of stored samples that the file labels differently. Their labels were not changed.
    skipped: Vec<String>,
    /// The IDs of the file's samples that sound the same as one with another label.
    conflicts: Vec<String>,
}

#[derive(ApiResponse)]
enum DeleteResponse {
    /// The sample was deleted.
    #[oai(status = 204)]
    Deleted,
}

#[derive(ApiResponse)]
enum ExportResponse {
    /// The sample file.
    #[oai(status = 200)]
    File(
        Binary<Vec<u8>>,
        /// Marks the response as a download.
        #[oai(header = "Content-Disposition")]
        String,
    ),
}

/// An exported file, sent with any media type.
struct SampleFileBody(Vec<u8>);

impl<'a> ApiExtractor<'a> for SampleFileBody {
    const TYPES: &'static [ApiExtractorType] = &[ApiExtractorType::RequestObject];
    type ParamType = ();
    type ParamRawType = ();

    fn request_meta() -> Option<MetaRequest> {
        Binary::<Vec<u8>>::request_meta()
    }

    async fn from_request(
        _: &'a Request,
        body: &mut RequestBody,
        _: ExtractParamOptions<()>,
    ) -> poem::Result<Self> {
        Ok(Self(body::read(body.take()?, file::MAX_BYTES).await.map_err(Problem)?))
    }
}

impl From<SampleView> for AnnouncementSample {
    fn from(SampleView { row, conflicts_with }: SampleView) -> Self {
        let mut trunks: Vec<String> = row.heard.by_trunk.keys().cloned().collect();
        trunks.sort_by_key(|trunk| std::cmp::Reverse(row.heard.by_trunk[trunk]));
        Self {
            id: row.id,
            label: row.label,
            length_ms: row.length_ms,
            heard: row.heard.count(),
            trunks,
            created_at: format_time(row.created_at),
            last_heard_at: row.heard.last_at.map(format_time),
            conflicts_with,
        }
    }
}

pub(crate) struct AnnouncementsApi;

#[OpenApi]
impl AnnouncementsApi {
    /// List announcement samples
    ///
    /// Returns up to 100 unlabelled clips, most often heard first, and then up to 200 labelled
    /// samples. For platform operators only.
    #[oai(
        path = "/api/v1/announcement-samples",
        method = "get",
        operation_id = "listAnnouncementSamples",
        tag = "Tags::Trunks"
    )]
    async fn list_samples(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
    ) -> Result<Json<AnnouncementSampleList>, Problem> {
        let samples = announcements::list(&app, &operator.0).await?;
        let settings = &app.settings().announcements;
        Ok(Json(AnnouncementSampleList {
            samples: samples.into_iter().map(AnnouncementSample::from).collect(),
            capture: settings.capture,
            keep_days: settings.keep_days,
        }))
    }

    /// Add an announcement sample
    ///
    /// The body is a recording of one announcement, in any format that the media library accepts.
    /// Uploading the same file again has no effect. For platform operators only.
    #[oai(
        path = "/api/v1/announcement-samples",
        method = "post",
        operation_id = "addAnnouncementSample",
        tag = "Tags::Trunks"
    )]
    async fn add_sample(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// `switched_off`, `nonexistent`, `out_of_credit`, `busy`, `unreachable`, `call_reminder`,
        /// `restricted`, `voicemail` or `not_an_announcement`.
        label: Query<String>,
        body: AudioBody,
    ) -> Result<Json<AnnouncementSample>, Problem> {
        Ok(Json(announcements::add(&app, &operator.0, &label.0, body.bytes).await?.into()))
    }

    /// Play an announcement sample
    ///
    /// Returns the sample's audio, and records that in the audit log. For platform operators only.
    #[oai(
        path = "/api/v1/announcement-samples/:sampleId/audio.wav",
        method = "get",
        operation_id = "playAnnouncementSample",
        tag = "Tags::Trunks"
    )]
    async fn play_sample(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The sample's ID.
        #[oai(name = "sampleId")]
        id: Path<String>,
    ) -> Result<AudioResponse, Problem> {
        Ok(AudioResponse::Wav(Binary(announcements::play(&app, &operator.0, &id.0).await?)))
    }

    /// Label an announcement sample
    ///
    /// Sets or changes the label. It applies to later calls of every account, on every node. For
    /// platform operators only.
    #[oai(
        path = "/api/v1/announcement-samples/:sampleId",
        method = "patch",
        operation_id = "labelAnnouncementSample",
        tag = "Tags::Trunks"
    )]
    async fn label_sample(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The sample's ID.
        #[oai(name = "sampleId")]
        id: Path<String>,
        body: JsonBody<AnnouncementSampleLabel>,
    ) -> Result<Json<AnnouncementSample>, Problem> {
        Ok(Json(announcements::label(&app, &operator.0, &id.0, &body.0.label).await?.into()))
    }

    /// Delete an announcement sample
    ///
    /// Existing call records are not changed. For platform operators only.
    #[oai(
        path = "/api/v1/announcement-samples/:sampleId",
        method = "delete",
        operation_id = "deleteAnnouncementSample",
        tag = "Tags::Trunks"
    )]
    async fn delete_sample(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The sample's ID.
        #[oai(name = "sampleId")]
        id: Path<String>,
    ) -> Result<DeleteResponse, Problem> {
        announcements::delete(&app, &operator.0, &id.0).await?;
        Ok(DeleteResponse::Deleted)
    }

    /// Export announcement samples
    ///
    /// Returns a JSON file of the labelled samples, which any installation can import. For platform
    /// operators only.
    #[oai(
        path = "/api/v1/announcement-samples/export",
        method = "get",
        operation_id = "exportAnnouncementSamples",
        tag = "Tags::Trunks"
    )]
    async fn export_samples(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
    ) -> Result<ExportResponse, Problem> {
        let disposition =
            format!("attachment; filename=\"announcement-samples-{}.json\"", app.today());
        Ok(ExportResponse::File(Binary(file::export(&app, &operator.0).await?), disposition))
    }

    /// Import announcement samples
    ///
    /// The body is an exported file of at most 32 MiB and 200 samples. If one sample is invalid,
    /// none is imported. Importing a file again has no effect. For platform operators only.
    #[oai(
        path = "/api/v1/announcement-samples/import",
        method = "post",
        operation_id = "importAnnouncementSamples",
        tag = "Tags::Trunks"
    )]
    async fn import_samples(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        body: SampleFileBody,
    ) -> Result<Json<AnnouncementSampleImport>, Problem> {
        let announcements::ImportReport { added, unchanged, skipped, conflicts } =
            file::import(&app, &operator.0, body.0).await?;
        Ok(Json(AnnouncementSampleImport { added, unchanged, skipped, conflicts }))
    }
}
