//! Call recordings.

use poem::web::Data;
use poem_openapi::param::{Header, Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{Object, OpenApi};
use yunling_app::auth::ReadRecordings;
use yunling_app::{App, AppError, cdrs, recordings};
use yunling_domain::{ApplicationId, ConversationId, RecordingId};
use yunling_store::conversations::recordings::{
    Recording as Stored, RecordingFilter, RecordingState,
};

use crate::api::admin::Problem;
use crate::api::admin::cdrs::CallSummary;
use crate::api::admin::cdrs::conditions::parse_party;
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::{format_time, parse_page, parse_time_range};
use crate::api::files::recording_response::RecordingResponse;
use crate::api::language::localized;
use crate::api::tags::Tags;

/// A recording.
#[derive(Debug, Object)]
#[oai(rename = "Recording", rename_all = "camelCase", skip_serializing_if_is_none)]
pub(crate) struct Recording {
    recording_id: String,
    conversation_id: String,
    /// The appid.
    application: String,
    /// `writing`, `ready`, `failed` (no file) or `deleted`.
    state: String,
    created_at: String,
    ready_at: Option<String>,
    deleted_at: Option<String>,
    duration_ms: u64,
    /// The file size, in bytes.
    octets: u64,
    /// Milliseconds of audio that could not be written in time and were replaced by silence.
    lost_ms: u64,
    /// The failure reason.
    failure: Option<String>,
    /// A new, expiring download link that needs no credentials.
    url: Option<String>,
    /// Only in a list with `summary=true`, for a call that has a record.
    summary: Option<CallSummary>,
}

impl Recording {
    pub(crate) fn new(app: &App, stored: Stored) -> Self {
        let is_ready = stored.state == RecordingState::Ready;
        Self {
            recording_id: stored.initial.id.to_string(),
            conversation_id: stored.initial.conversation.to_string(),
            application: stored.initial.application.to_string(),
            state: stored.state.as_str().to_owned(),
            created_at: format_time(stored.initial.created_at),
            ready_at: stored.ready_at.map(format_time),
            deleted_at: stored.deleted_at.map(format_time),
            duration_ms: stored.duration_ms,
            octets: stored.bytes,
            lost_ms: stored.lost_ms,
            url: is_ready.then(|| recordings::signed_url(app, &stored)),
            failure: stored.failure.map(localized),
            summary: None,
        }
    }
}

/// A page of recordings.
#[derive(Debug, Object)]
#[oai(rename = "RecordingPage", rename_all = "camelCase", skip_serializing_if_is_none)]
struct RecordingPage {
    /// Newest first.
    recordings: Vec<Recording>,
    /// The cursor for the next page. Absent on the last page.
    next_cursor: Option<String>,
}

pub(crate) struct RecordingsApi;

#[OpenApi]
impl RecordingsApi {
    /// List recordings
    ///
    /// Returns a page of the account's call recordings, newest first. Filters are combined with AND.
    /// `number`, `agent` and `summary` also need `calls:read`. Requires the `recordings:read` scope.
    #[oai(
        path = "/api/v1/recordings",
        method = "get",
        operation_id = "listRecordings",
        tag = "Tags::Recordings"
    )]
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter of the query")]
    async fn list_recordings(
        &self,
        principal: ScopedPrincipal<ReadRecordings>,
        app: Data<&App>,
        /// Filter by application.
        application: Query<Option<String>>,
        /// Filter by conversation.
        #[oai(name = "conversationId")]
        conversation_id: Query<Option<String>>,
        /// Started at or after this time (RFC 3339).
        since: Query<Option<String>>,
        /// Started before this time (RFC 3339).
        until: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
        /// Filter by either party: a whole number in any format, or its last 4 or more digits.
        number: Query<Option<String>>,
        /// Filter by the number of an agent who placed the call or talked to the customer.
        agent: Query<Option<String>>,
        /// Adds `summary` to each record.
        summary: Query<Option<bool>>,
    ) -> Result<Json<RecordingPage>, Problem> {
        let filter = RecordingFilter {
            application: application.0.map(ApplicationId::new),
            conversation: conversation_id.0.map(ConversationId::new),
            created: parse_time_range(since.0.as_deref(), until.0.as_deref())?,
            number: parse_party(number.0)?,
            masked_numbers: false,
            agent: agent.0,
        };
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let recording_page = recordings::list(&app, &principal.0, &filter, &page).await?;
        let summarised = recording_page.rows.iter().filter(|_| summary.0 == Some(true));
        let ids: Vec<_> = summarised.map(|stored| stored.initial.conversation.clone()).collect();
        let (account, scopes) = (principal.0.account(), principal.0.scopes());
        let summaries = cdrs::summary::for_conversations(&app, account, scopes, &ids)
            .await
            .map_err(AppError::from)?;
        let present = |stored: Stored| Recording {
            summary: summaries.get(stored.initial.conversation.as_str()).cloned().map(Into::into),
            ..Recording::new(&app, stored)
        };
        Ok(Json(RecordingPage {
            recordings: recording_page.rows.into_iter().map(present).collect(),
            next_cursor: recording_page.next.map(|cursor| cursor.encode()),
        }))
    }

    /// Get a recording
    ///
    /// Returns a call recording's metadata. Requires the `recordings:read` scope.
    #[oai(
        path = "/api/v1/recordings/:recordingId",
        method = "get",
        operation_id = "getRecording",
        tag = "Tags::Recordings"
    )]
    async fn get_recording(
        &self,
        principal: ScopedPrincipal<ReadRecordings>,
        app: Data<&App>,
        /// The recording ID.
        #[oai(name = "recordingId")]
        recording_id: Path<String>,
    ) -> Result<Json<Recording>, Problem> {
        let id = RecordingId::new(recording_id.0);
        let recording = recordings::get(&app, &principal.0, &id).await?;
        Ok(Json(Recording::new(&app, recording)))
    }

    /// Download a recording
    ///
    /// Returns the audio file, or the part specified by `Range`. Requires the `recordings:read` scope.
    #[oai(
        path = "/api/v1/recordings/:recordingId/audio",
        method = "get",
        operation_id = "getRecordingAudio",
        tag = "Tags::Recordings"
    )]
    async fn get_recording_audio(
        &self,
        principal: ScopedPrincipal<ReadRecordings>,
        app: Data<&App>,
        /// The recording ID.
        #[oai(name = "recordingId")]
        recording_id: Path<String>,
        /// A single byte range, such as `bytes=0-65535`.
        #[oai(name = "Range")]
        range: Header<Option<String>>,
    ) -> Result<RecordingResponse, Problem> {
        let id = RecordingId::new(recording_id.0);
        let recording = recordings::get(&app, &principal.0, &id).await?;
        Ok(RecordingResponse(recordings::open(&app, &recording, range.0.as_deref()).await?))
    }
}
