//! Click-to-call request bodies. The schema is a `oneOf` by `action`, but the use case parses the
//! raw bytes, as leniently as docs/spec/RESOLUTIONS.md requires.

use std::marker::PhantomData;

use poem::http::header::CONTENT_TYPE;
use poem::{Body, Request, RequestBody, Result};
use poem_openapi::registry::{MetaMediaType, MetaRequest, Registry};
use poem_openapi::types::Type;
use poem_openapi::{ApiExtractor, ApiExtractorType, ExtractParamOptions, Object, Union};
use yunling_app::AppError;
use yunling_app::outbound::click_to_call::submit::ClickToCallRequest;

use crate::api::body;
use crate::api::scalar::{Flag, Mode, Record, Seconds, Text};

/// A raw request body: a form, or UTF-8 JSON with any Content-Type. `D` is its schema.
pub(super) struct ActionBody<D> {
    content_type: Option<String>,
    body: Body,
    schema: PhantomData<fn() -> D>,
}

impl<D> ActionBody<D> {
    /// Returns the parsed fields and the raw bytes.
    ///
    /// # Errors
    /// `MALFORMED_JSON`, `BODY_TOO_LARGE`, or `BAD_PARAMETER` for a NUL.
    pub(super) async fn read(self) -> Result<(ClickToCallRequest, Vec<u8>), AppError> {
        let bytes = body::read_json(self.body, body::MAX_REQUEST_BYTES).await?;
        let request = ClickToCallRequest::from_body(self.content_type.as_deref(), &bytes)?;
        Ok((request, bytes))
    }
}

impl<'a, D: Type> ApiExtractor<'a> for ActionBody<D> {
    const TYPES: &'static [ApiExtractorType] = &[ApiExtractorType::RequestObject];
    type ParamType = ();
    type ParamRawType = ();

    fn register(registry: &mut Registry) {
        D::register(registry);
    }

    fn request_meta() -> Option<MetaRequest> {
        let content = ["application/json", "application/x-www-form-urlencoded"]
            .map(|content_type| MetaMediaType { content_type, schema: D::schema_ref() });
        Some(MetaRequest {
            description: Some(
                "UTF-8 JSON, regardless of Content-Type, or a form. At most 64 KiB. `action` is case-insensitive. `\"\"` and `null` are treated as omitted. Unknown fields are ignored.",
            ),
            content: content.into(),
            required: true,
        })
    }

    async fn from_request(
        request: &'a Request,
        body: &mut RequestBody,
        _: ExtractParamOptions<()>,
    ) -> Result<Self> {
        let content_type = request.headers().get(CONTENT_TYPE);
        let content_type = content_type.and_then(|value| value.to_str().ok()).map(str::to_owned);
        Ok(Self { content_type, body: body.take()?, schema: PhantomData })
    }
}

/// A request to create a conversation.
#[derive(Union)]
#[oai(discriminator_name = "action", one_of = true)]
pub(super) enum NewConversation {
    /// Connect two phones.
    #[oai(mapping = "click2call")]
    Click2Call(Click2Call),
}

/// An action on a conversation.
#[derive(Union)]
#[oai(discriminator_name = "action", one_of = true)]
#[expect(clippy::large_enum_variant, reason = "only the schema is used")]
pub(super) enum ConversationAction {
    /// End the conversation.
    #[oai(mapping = "cancelCall")]
    CancelCall(CancelCall),
    /// Add a third party.
    #[oai(mapping = "addCall")]
    AddCall(AddCall),
}

/// Rings the caller, then the callee, and connects them. Scalar values can be strings or numbers.
#[derive(Object)]
#[oai(skip_serializing_if_is_none)]
pub(super) struct Click2Call {
    /// The number to ring first: a mobile, a landline with area code, or a 400, 800 or service number.
    /// A +86, 0086 or 86 prefix, spaces, hyphens and parentheses are accepted.
    caller: Text,
    /// The number that the caller is connected to.
    callee: Text,
    /// The caller ID shown to the caller. Default: the application's first allowed caller ID.
    #[oai(rename = "callerCli")]
    caller_cli: Option<Text>,
    /// Addition: the name of a caller-ID pool, instead of `callerCli`.
    #[oai(rename = "callerCliPool")]
    caller_cli_pool: Option<Text>,
    /// The caller ID shown to the callee. Default: the application's first allowed caller ID.
    #[oai(rename = "calleeCli")]
    callee_cli: Option<Text>,
    /// Addition: the name of a caller-ID pool, instead of `calleeCli`.
    #[oai(rename = "calleeCliPool")]
    callee_cli_pool: Option<Text>,
    /// An audio file from the application's media library, played to the caller after answering and
    /// before the callee is dialled.
    #[oai(rename = "greetVoice")]
    greet_voice: Option<Text>,
    /// 0: the caller hears the callee's ringback and failure announcements; 1: the platform's.
    #[oai(rename = "ringbackMode")]
    ringback_mode: Option<Mode>,
    /// With `ringbackMode` 1, the audio played to the caller while the callee rings. Default: a
    /// ringback tone.
    #[oai(rename = "ringbackVoice")]
    ringback_voice: Option<Text>,
    /// With `ringbackMode` 1, the audio played to the caller if the callee is not reached. Default: a
    /// spoken announcement.
    #[oai(rename = "failVoice")]
    fail_voice: Option<Text>,
    /// The audio played only to the callee, after answering and before the parties are connected.
    #[oai(rename = "calleeVoice")]
    callee_voice: Option<Text>,
    /// The audio played only to the caller during `calleeVoice`.
    #[oai(rename = "callerVoice")]
    caller_voice: Option<Text>,
    /// Your own data, returned in callbacks. At most 256 bytes of UTF-8.
    #[oai(rename = "userData")]
    user_data: Option<Text>,
    /// The status callback URL. Overrides the application's.
    #[oai(rename = "statusUrl")]
    status_url: Option<Text>,
    /// The CDR callback URL. Overrides the application's.
    #[oai(rename = "cdrUrl")]
    cdr_url: Option<Text>,
    /// 0 does not record. 1 records from when the callee rings. 2 or `true` records from when the
    /// callee answers.
    record: Option<Record>,
    /// Maximum talk time in seconds, from when the parties are connected. Omit it or send 0 for no
    /// limit.
    #[oai(rename = "maxDuration")]
    max_duration: Option<Seconds>,
    /// The audio played to both parties one minute before `maxDuration`, if that exceeds 60. Default: a
    /// spoken announcement.
    #[oai(rename = "lastMinVoice")]
    last_min_voice: Option<Text>,
    /// Addition: masks called numbers as `138****0001` in callbacks, and for credentials without the
    /// `numbers:read` scope.
    #[oai(rename = "maskedCallee")]
    masked_callee: Option<Flag>,
}

/// Ends a conversation in any state. This action is idempotent.
#[derive(Object)]
pub(super) struct CancelCall {}

/// Adds a third party to a two-party conversation.
#[derive(Object)]
#[oai(skip_serializing_if_is_none)]
pub(super) struct AddCall {
    /// The third party's number.
    callee: Text,
    /// The caller ID shown to the third party.
    #[oai(rename = "calleeCli")]
    callee_cli: Option<Text>,
    /// Addition: the name of a caller-ID pool, instead of `calleeCli`.
    #[oai(rename = "calleeCliPool")]
    callee_cli_pool: Option<Text>,
    /// The audio played to the caller before the third party is dialled.
    #[oai(rename = "greetVoice")]
    greet_voice: Option<Text>,
    /// As in click2call.
    #[oai(rename = "ringbackMode")]
    ringback_mode: Option<Mode>,
    /// As in click2call.
    #[oai(rename = "ringbackVoice")]
    ringback_voice: Option<Text>,
    /// As in click2call.
    #[oai(rename = "failVoice")]
    fail_voice: Option<Text>,
    /// The audio played only to the third party after answering.
    #[oai(rename = "calleeVoice")]
    callee_voice: Option<Text>,
    /// The audio played only to the caller during `calleeVoice`.
    #[oai(rename = "callerVoice")]
    caller_voice: Option<Text>,
    /// Whether to start recording, if the call is not already being recorded.
    record: Option<Record>,
    /// The third party's ring timeout in seconds, at most 600. Omit it or send 0 for 120.
    timeout: Option<Seconds>,
}
