//! Verification-code calls (captchas). Their status messages are in Chinese, as in the published
//! samples.

use poem::web::Data;
use poem_openapi::OpenApi;
use poem_openapi::param::Path;
use yunling_app::auth::SendNotices;
use yunling_app::outbound::notices;
use yunling_app::outbound::notices::captcha::CaptchaRequest;
use yunling_app::requests::trace_context;
use yunling_app::{App, AppError};
use yunling_domain::error_code::{BODY_TOO_LARGE, MISSING_PARAMETER, VoiceEndpoint};

use super::authorization::Authorization;
use super::envelope::Envelope;
use super::request::{CaptchaRequest as CaptchaShape, VoiceBody};
use super::wants_semantic_status;
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::response::{PublishedResponse, error_detail};
use crate::api::soft_version::SoftVersion;
use crate::api::tags::Tags;

pub(super) struct CaptchaApi;

#[OpenApi]
impl CaptchaApi {
    /// Send a voice verification code
    ///
    /// Calls one number and spells the code twice. Verification codes take priority over notifications
    /// and batches, and fail if no line is free within seconds. The response does not wait for the
    /// call. `statusCode` `0` means that the request is stored, and the result arrives in the
    /// `captchaResult` callback. Any other status causes no call or callback.
    ///
    /// The path also accepts the `/{SoftVersion}` prefix. An API key requires the `notices:send` scope.
    #[oai(
        path = "/Accounts/:accountSid/VoiceCaptchas",
        method = "post",
        operation_id = "createVoiceCaptcha",
        tag = "Tags::VoiceCaptchas"
    )]
    async fn create_voice_captcha(
        &self,
        app: Data<&App>,
        authorization: Authorization,
        /// The account.
        #[oai(name = "accountSid")]
        account_sid: Path<String>,
        /// Addition: a repeated request with the same key gets the same response and places no second
        /// call. Keys are kept for 24 hours. Reusing a key with a different body is rejected.
        #[oai(name = "Idempotency-Key")]
        idempotency_key: IdempotencyKey,
        version: SoftVersion,
        body: VoiceBody<CaptchaShape>,
    ) -> PublishedResponse<Envelope> {
        // Authorise before reading the request. Errors are reported in the order -1 to -5.
        let principal = match authorization.grant::<SendNotices>(&app, &account_sid.0) {
            Ok(principal) => principal,
            Err(error) => return error_response(&error),
        };
        let read = async {
            let bytes = body.read().await?;
            Ok((CaptchaRequest::from_body(&bytes)?, bytes))
        };
        let (request, bytes) = match read.await {
            Ok(read) => read,
            Err(error) => return error_response(&error),
        };
        let outcome = match idempotency_key.for_body(&bytes) {
            Ok(idempotency) => {
                let metadata = notices::submit::RequestMetadata {
                    api_version: version.0,
                    idempotency,
                    traceparent: trace_context::current(),
                };
                Box::pin(notices::submit_captcha(&app, &principal, &request, metadata)).await
            }
            Err(error) => Err(error),
        };
        match outcome {
            Ok(accepted) => super::accepted_response(&accepted, ACCEPTED_MESSAGE),
            Err(error) => {
                let semantic =
                    wants_semantic_status(&app, principal.account(), request.appid.text());
                let response = error_response(&error);
                if semantic { response.with_semantic_status(&error) } else { response }
            }
        }
    }
}

/// As in the published sample.
const ACCEPTED_MESSAGE: &str = "提交成功";

/// Builds an error response, with an empty request ID (RESOLUTIONS, `requestid` in failures).
fn error_response(error: &AppError) -> PublishedResponse<Envelope> {
    let envelope = Envelope {
        status_code: error.code.status_code_on(VoiceEndpoint::Captcha).to_string(),
        statusmsg: statusmsg(error).to_owned(),
        requestid: Some(String::new()),
        callid: None,
        error_code: Some(format!("{:05}", error.code.number)),
        error_detail: Some(error_detail(error)),
    };
    PublishedResponse::with_error_body(envelope, error)
}

/// Returns the published message for the `statusCode`. A missing field gets the published sample's
/// `-2` message.
fn statusmsg(error: &AppError) -> &'static str {
    if error.code == MISSING_PARAMETER {
        return "缺少必要参数";
    }
    if error.code == BODY_TOO_LARGE {
        return error.code.zh;
    }
    match error.code.status_code_on(VoiceEndpoint::Captcha) {
        -1 => "鉴权失败",
        -2 => "JSON 解析失败",
        -3 => "appid 错误",
        -4 => "参数错误",
        _ => "发起呼叫失败",
    }
}
