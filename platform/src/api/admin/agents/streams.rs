//! Media streams of a live conversation.

use std::collections::BTreeMap;

use poem::web::Data;
use poem_openapi::param::Path;
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::Dial;
use yunling_app::conversations::streams;
use yunling_domain::ConversationId;
use yunling_domain::centre::operation::Params;

use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::idempotent::{IdempotentResponse, request_key};
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::tags::Tags;

/// A WebSocket server that speaks the Twilio Media Streams protocol.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct NewMediaStream {
    /// A `ws://` or `wss://` URL.
    url: String,
    /// Whether the call continues while the server listens to both directions. Default: false.
    listen_only: Option<bool>,
    /// Sent in `customParameters`. At most 64, with names of up to 64 bytes and values of up to 256.
    parameters: Option<BTreeMap<String, String>>,
    /// The maximum duration of a two-way stream, in seconds. Default: 1800.
    #[oai(validator(minimum(value = "5"), maximum(value = "14400")))]
    max_s: Option<u32>,
    /// Where the caller goes if a two-way stream breaks or reaches `maxS`. Default: hang up.
    otherwise: Option<CallDestination>,
}

/// Where a call goes. Set exactly one field.
#[derive(Debug, Object)]
#[oai(skip_serializing_if_is_none)]
struct CallDestination {
    /// A queue's name.
    queue: Option<String>,
    /// A flow's name.
    flow: Option<String>,
    /// An agent's number.
    agent: Option<String>,
    /// An external number.
    number: Option<String>,
}

/// A connected stream.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct MediaStream {
    /// The `streamSid` of its messages.
    stream_sid: String,
}

/// What follows a two-way stream. Without fields, the call continues as if the server had closed it.
#[derive(Debug, Object)]
#[oai(skip_serializing_if_is_none)]
struct MediaStreamHandover {
    /// One of the `next` steps of the flow's `stream` step.
    next: Option<String>,
    /// A destination. Takes precedence over `next`.
    to: Option<CallDestination>,
    /// Call variables to set, for later steps and the screen pop.
    keep: Option<BTreeMap<String, String>>,
}

#[derive(ApiResponse)]
enum StartResponse {
    /// The stream is connected.
    #[oai(status = 201)]
    Created(Json<MediaStream>),
}

#[derive(ApiResponse)]
enum StopResponse {
    /// The stream ends once its queued audio has been played.
    #[oai(status = 204)]
    NoContent,
}

pub(crate) struct StreamsApi;

#[OpenApi]
impl StreamsApi {
    /// Start a media stream
    ///
    /// Connects an answered call to a WebSocket, and responds once it is connected. If that fails, the
    /// call is unchanged. Any call can have a listen-only stream. A two-way stream needs a contact
    /// centre call, and takes the customer out of their flow, queue or conversation with an agent. A
    /// conversation has at most 4 streams. Requires the `calls:dial`, `calls:read` and `recordings:read`
    /// scopes.
    #[oai(
        path = "/api/v1/conversations/:conversationId/streams",
        method = "post",
        operation_id = "startMediaStream",
        tag = "Tags::ContactCentre"
    )]
    async fn start_media_stream(
        &self,
        principal: ScopedPrincipal<Dial>,
        app: Data<&App>,
        /// The conversation ID.
        #[oai(name = "conversationId")]
        conversation: Path<String>,
        /// Repeating a request with the same key returns the first result.
        #[oai(name = "Idempotency-Key")]
        idempotency_key: IdempotencyKey,
        body: JsonBody<NewMediaStream>,
    ) -> Result<IdempotentResponse<StartResponse>, Problem> {
        let key = request_key(&idempotency_key, &conversation.0, &body.0)?;
        let (id, fields) = (ConversationId::new(conversation.0), super::cti_params(&body.0));
        let outcome =
            streams::start(&app, &principal.0, &id, Params(&fields), body.0.max_s, key).await?;
        Ok(IdempotentResponse::new(outcome, |stream_sid| {
            StartResponse::Created(Json(MediaStream { stream_sid }))
        }))
    }

    /// Stop a media stream
    ///
    /// Ends a stream that a flow or the API started. For a two-way stream, the body can hand the caller
    /// over. Requires the `calls:dial` and `calls:read` scopes.
    #[oai(
        path = "/api/v1/conversations/:conversationId/streams/:streamSid/stop",
        method = "post",
        operation_id = "stopMediaStream",
        tag = "Tags::ContactCentre"
    )]
    async fn stop_media_stream(
        &self,
        principal: ScopedPrincipal<Dial>,
        app: Data<&App>,
        /// The conversation ID.
        #[oai(name = "conversationId")]
        conversation: Path<String>,
        /// The stream ID.
        #[oai(name = "streamSid")]
        stream: Path<String>,
        body: JsonBody<MediaStreamHandover>,
    ) -> Result<StopResponse, Problem> {
        let (id, fields) = (ConversationId::new(conversation.0), super::cti_params(&body.0));
        streams::stop(&app, &principal.0, &id, stream.0, Params(&fields)).await?;
        Ok(StopResponse::NoContent)
    }
}
