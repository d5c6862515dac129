//! The voicemail inbox.

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::auth::{ReadRecordings, WriteSettings};
use yunling_app::centre::voicemail;
use yunling_app::centre::voicemail::InboxMessage;
use yunling_app::{App, recordings};
use yunling_domain::RecordingId;

use super::Problem;
use super::conventions::body::JsonBody;
use super::conventions::principal::ScopedPrincipal;
use super::conventions::query::{format_time, parse_page};
use crate::api::tags::Tags;

/// A message that a caller left.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct Voicemail {
    recording_id: String,
    conversation_id: String,
    application: String,
    /// Empty if withheld. A masked number is shown in full only with the scope `numbers:read`.
    caller: String,
    called: String,
    flow: String,
    step: String,
    created_at: String,
    /// Absent while it is unheard.
    heard_at: Option<String>,
    duration_ms: u64,
    /// A signed link to the audio, which expires.
    url: String,
}

impl Voicemail {
    fn new(app: &App, InboxMessage { voicemail, recording }: InboxMessage) -> Self {
        let origin = voicemail.origin;
        Self {
            recording_id: voicemail.id.to_string(),
            conversation_id: origin.conversation.to_string(),
            application: recording.initial.application.to_string(),
            caller: origin.caller,
            called: origin.called,
            flow: origin.flow,
            step: origin.step,
            created_at: format_time(voicemail.created_at),
            heard_at: voicemail.heard_at.map(format_time),
            duration_ms: recording.duration_ms,
            url: recordings::signed_url(app, &recording),
        }
    }
}

/// A page of the inbox.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct VoicemailPage {
    voicemails: Vec<Voicemail>,
    /// The number of unheard messages in the whole inbox.
    unheard: i64,
    /// Absent on the last page.
    next_cursor: Option<String>,
}

/// A message's new state.
#[derive(Debug, Object)]
#[oai(deny_unknown_fields)]
struct VoicemailUpdate {
    heard: bool,
}

#[derive(ApiResponse)]
enum DeleteResponse {
    /// The message and its audio were deleted.
    #[oai(status = 204)]
    Deleted,
}

pub(super) struct VoicemailsApi;

#[OpenApi]
impl VoicemailsApi {
    /// List voicemail
    ///
    /// Returns voicemail messages, newest first. Requires the `recordings:read` scope.
    #[oai(
        path = "/api/v1/voicemails",
        method = "get",
        operation_id = "listVoicemails",
        tag = "Tags::ContactCentre"
    )]
    async fn list_voicemails(
        &self,
        principal: ScopedPrincipal<ReadRecordings>,
        app: Data<&App>,
        /// Only unheard messages.
        unheard: Query<Option<bool>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<VoicemailPage>, Problem> {
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let (messages, unheard) =
            voicemail::list(&app, &principal.0, unheard.0 == Some(true), &page).await?;
        Ok(Json(VoicemailPage {
            voicemails: messages
                .rows
                .into_iter()
                .map(|message| Voicemail::new(&app, message))
                .collect(),
            unheard,
            next_cursor: messages.next.map(|cursor| cursor.encode()),
        }))
    }

    /// Mark a voicemail as heard or unheard
    ///
    /// The mark is shared by the account's users. Requires the `recordings:read` scope.
    #[oai(
        path = "/api/v1/voicemails/:recordingId",
        method = "put",
        operation_id = "updateVoicemail",
        tag = "Tags::ContactCentre"
    )]
    async fn update_voicemail(
        &self,
        principal: ScopedPrincipal<ReadRecordings>,
        app: Data<&App>,
        /// The message's recording.
        #[oai(name = "recordingId")]
        id: Path<String>,
        body: JsonBody<VoicemailUpdate>,
    ) -> Result<Json<Voicemail>, Problem> {
        let message =
            voicemail::set_heard(&app, &principal.0, RecordingId::new(id.0), body.0.heard).await?;
        Ok(Json(Voicemail::new(&app, message)))
    }

    /// Delete a voicemail
    ///
    /// Also deletes its audio. Requires the `settings:write` scope.
    #[oai(
        path = "/api/v1/voicemails/:recordingId",
        method = "delete",
        operation_id = "deleteVoicemail",
        tag = "Tags::ContactCentre"
    )]
    async fn delete_voicemail(
        &self,
        principal: ScopedPrincipal<WriteSettings>,
        app: Data<&App>,
        /// The message's recording.
        #[oai(name = "recordingId")]
        id: Path<String>,
    ) -> Result<DeleteResponse, Problem> {
        voicemail::delete(&app, &principal.0, &RecordingId::new(id.0)).await?;
        Ok(DeleteResponse::Deleted)
    }
}
