//! Voice notifications (notices) to many numbers.

use poem::web::Data;
use poem_openapi::OpenApi;
use poem_openapi::param::Path;
use yunling_app::auth::SendNotices;
use yunling_app::outbound::notices::submit::NoticeRequest;
use yunling_app::outbound::{batches, notices};
use yunling_app::requests::trace_context;
use yunling_app::{App, AppError};
use yunling_domain::error_code::BAD_PARAMETER;

use super::authorization::Authorization;
use super::envelope::{Envelope, error_with_request_id};
use super::request::{BatchNoticeRequest, MAX_BATCH_BYTES, VoiceBody};
use super::wants_semantic_status;
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::response::PublishedResponse;
use crate::api::soft_version::SoftVersion;
use crate::api::tags::Tags;
use crate::http::ClientDisconnect;

pub(super) struct BatchApi;

#[OpenApi]
impl BatchApi {
    /// Send a batch voice notification
    ///
    /// Calls each number once and plays the contents, within the account and trunk limits. Verification
    /// codes and single notifications take priority. Each non-duplicate entry gets its own
    /// `noticeResult` callback, even if it is not a valid number. `statusCode` `0` means that the whole
    /// batch is stored; any other status causes no call or callback. Use `/api/v1/batches` to track,
    /// pause, resume or cancel the batch.
    ///
    /// The path also accepts the `/{SoftVersion}` prefix. An API key requires the `notices:send` scope.
    #[oai(
        path = "/Accounts/:accountSid/BatchVoiceNotices",
        method = "post",
        operation_id = "createBatchVoiceNotice",
        tag = "Tags::VoiceNotices"
    )]
    #[expect(clippy::too_many_arguments, reason = "one argument for each part of the request")]
    async fn create_batch_voice_notice(
        &self,
        app: Data<&App>,
        authorization: Authorization,
        /// The account.
        #[oai(name = "accountSid")]
        account_sid: Path<String>,
        /// Addition: a repeated request with the same key gets the same response and creates no second
        /// batch. Keys are kept for 24 hours. Reusing a key with a different body is rejected.
        #[oai(name = "Idempotency-Key")]
        idempotency_key: IdempotencyKey,
        version: SoftVersion,
        disconnect: ClientDisconnect,
        body: VoiceBody<BatchNoticeRequest, MAX_BATCH_BYTES>,
    ) -> PublishedResponse<Envelope> {
        // Authorise before reading the request. Errors are reported in the order -1 to -5.
        let principal = match authorization.grant::<SendNotices>(&app, &account_sid.0) {
            Ok(principal) => principal,
            Err(error) => return error_with_request_id(&app, &error),
        };
        let read = async {
            let permit = app.batch_capacity().acquire(principal.account())?;
            let bytes = body.read().await?;
            let idempotency = idempotency_key.for_body(&bytes);
            Ok((permit, NoticeRequest::from_body(&bytes)?, idempotency))
        };
        let (permit, request, idempotency) = match read.await {
            Ok(read) => read,
            Err(error) => return error_with_request_id(&app, &error),
        };
        let appid = request.appid.clone();
        let outcome = match idempotency {
            Ok(idempotency) => {
                let envelope = notices::submit::RequestMetadata {
                    api_version: version.0,
                    idempotency,
                    traceparent: trace_context::current(),
                };
                let submission =
                    Box::pin(batches::submit(&app, &principal, request, envelope, &permit));
                disconnect.run_while_connected(submission).await.unwrap_or_else(|| {
                    let detail = "the connection was closed before the response";
                    Err(AppError::new(BAD_PARAMETER).with_detail(detail))
                })
            }
            Err(error) => Err(error),
        };
        match outcome {
            Ok(accepted) => {
                tracing::Span::current().record("requestid", accepted.request_id.as_str());
                let requestid = Some(accepted.request_id.to_string());
                let envelope = Envelope { requestid, ..Envelope::success() };
                PublishedResponse::ok(envelope).with_replayed(accepted.replayed)
            }
            Err(error) => {
                let response: PublishedResponse<Envelope> = error_with_request_id(&app, &error);
                let semantic = wants_semantic_status(&app, principal.account(), appid.text());
                if semantic { response.with_semantic_status(&error) } else { response }
            }
        }
    }
}
