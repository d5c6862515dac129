//! Voice notices to many numbers.

use poem::web::Data;
use poem_openapi::OpenApi;
use poem_openapi::param::Path;
use yunling_app::auth::SendNotices;
use yunling_app::notices::submit::NoticeRequest;
use yunling_app::{App, AppError, batches, notices, trace_context};
use yunling_domain::error_code::BAD_PARAMETER;

use super::answer::{Envelope, refused_with_id};
use super::authorization::Authorization;
use super::request::{BATCH_BYTES, BatchNoticeRequest, VoiceBody};
use super::wants_semantic_status;
use crate::api::answer::Answer;
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::soft_version::SoftVersion;
use crate::api::tags::Tags;
use crate::http::Departure;

/// The operation.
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
        departure: Departure,
        body: VoiceBody<BatchNoticeRequest, BATCH_BYTES>,
    ) -> Answer<Envelope> {
        // Authorization before anything else of the request is looked at: -1, then -2, -3, -4, -5.
        let caller = match authorization.grant::<SendNotices>(&app, &account_sid.0) {
            Ok(caller) => caller,
            Err(refusal) => return refused_with_id(&app, &refusal),
        };
        let read = async {
            let place = app.batch_room().enter(caller.account())?;
            let bytes = body.read().await?;
            let idempotency = idempotency_key.of(&bytes);
            Ok((place, NoticeRequest::from_body(&bytes)?, idempotency))
        };
        let (place, request, idempotency) = match read.await {
            Ok(read) => read,
            Err(refusal) => return refused_with_id(&app, &refusal),
        };
        let appid = request.appid.clone();
        let outcome = match idempotency {
            Ok(idempotency) => {
                let envelope = notices::submit::Envelope {
                    api_version: version.0,
                    idempotency,
                    traceparent: trace_context::current(),
                };
                let taking = Box::pin(batches::submit(&app, &caller, request, envelope, &place));
                departure.cuts_off(taking).await.unwrap_or_else(|| {
                    let detail = "the connection was closed before the response";
                    Err(AppError::new(BAD_PARAMETER).with_detail(detail))
                })
            }
            Err(refusal) => Err(refusal),
        };
        match outcome {
            Ok(accepted) => {
                tracing::Span::current().record("requestid", accepted.request_id.as_str());
                let requestid = Some(accepted.request_id.to_string());
                let envelope = Envelope { requestid, ..Envelope::success() };
                Answer::of(envelope).replayed(accepted.replayed)
            }
            Err(refusal) => {
                let answer: Answer<Envelope> = refused_with_id(&app, &refusal);
                let semantic = wants_semantic_status(&app, caller.account(), appid.text());
                if semantic { answer.semantic(&refusal) } else { answer }
            }
        }
    }
}
