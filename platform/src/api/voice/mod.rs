//! The published voice API: voice notifications (notices), verification-code calls (captchas), and
//! queries for their requests and calls.

mod authorization;
mod batch;
mod captcha;
mod envelope;
mod filter;
mod request;
mod view;

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::{Object, OpenApi};
use yunling_app::auth::{ReadCalls, SendNotices};
use yunling_app::outbound::notices;
use yunling_app::outbound::notices::submit::{AcceptedCall, NoticeRequest};
use yunling_app::requests::trace_context;
use yunling_app::{App, AppError, cdrs};
use yunling_domain::{AccountId, ApplicationId, CallId, RequestId};

use self::authorization::Authorization;
pub(super) use self::authorization::{BASIC, register_basic};
pub(super) use self::envelope::unhandled_error_response;
use self::envelope::{Envelope, error_with_request_id};
use self::filter::CallQuery;
pub(super) use self::filter::{parse_page, parse_timestamp};
use self::request::{NoticeRequest as NoticeShape, VoiceBody};
use self::view::{CallRecord, NoticeRecord};
pub(super) use self::view::{live_state, national_number};
use super::idempotency_key::IdempotencyKey;
use super::response::{FromAppError, PublishedResponse};
use super::soft_version::SoftVersion;
use super::tags::Tags;

/// A request with its calls.
#[derive(Debug, Default, Object)]
#[oai(skip_serializing_if_is_none)]
struct NoticeAnswer {
    #[oai(flatten)]
    envelope: Envelope,
    /// The request.
    request: Option<NoticeRecord>,
    /// The request's calls, newest first.
    calls: Option<Vec<CallRecord>>,
    /// The cursor for the next page. Absent on the last page.
    #[oai(rename = "nextCursor")]
    next_cursor: Option<String>,
}

/// One call.
#[derive(Debug, Default, Object)]
struct CallAnswer {
    #[oai(flatten)]
    envelope: Envelope,
    /// The call.
    #[oai(skip_serializing_if_is_none)]
    call: Option<CallRecord>,
}

/// A page of calls.
#[derive(Debug, Default, Object)]
#[oai(skip_serializing_if_is_none)]
struct CallsAnswer {
    #[oai(flatten)]
    envelope: Envelope,
    /// Ended calls, newest first.
    calls: Option<Vec<CallRecord>>,
    /// The cursor for the next page. Absent on the last page.
    #[oai(rename = "nextCursor")]
    next_cursor: Option<String>,
}

macro_rules! impl_envelope_response {
    ($($name:ident)+) => {$(
        impl From<Envelope> for $name {
            fn from(envelope: Envelope) -> Self {
                Self { envelope, ..Self::default() }
            }
        }

        impl FromAppError for $name {
            fn from_error(error: &AppError) -> Self {
                Envelope::from_error(error).into()
            }
        }
    )+};
}
impl_envelope_response!(NoticeAnswer CallAnswer CallsAnswer);

/// Returns every operation of the voice API.
pub(super) fn operations() -> impl OpenApi {
    (VoiceApi, batch::BatchApi, captcha::CaptchaApi)
}

/// Voice notices and call queries.
struct VoiceApi;

#[OpenApi]
impl VoiceApi {
    /// Send a voice notification
    ///
    /// Calls one number and plays the contents. The response does not wait for the call. `statusCode`
    /// `0` means that the request is stored; the result arrives in the `noticeResult` callback and can
    /// be queried at any time. Any other status causes no call or callback.
    ///
    /// The path also accepts a `/{SoftVersion}` prefix of 1 to 16 characters from `A-Za-z0-9._-`. An
    /// API key requires the `notices:send` scope.
    #[oai(
        path = "/Accounts/:accountSid/VoiceNotices",
        method = "post",
        operation_id = "createVoiceNotice",
        tag = "Tags::VoiceNotices"
    )]
    async fn create_voice_notice(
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
        body: VoiceBody<NoticeShape>,
    ) -> PublishedResponse<Envelope> {
        // Authorise before reading the request. Errors are reported in the order -1 to -5.
        let principal = match authorization.grant::<SendNotices>(&app, &account_sid.0) {
            Ok(principal) => principal,
            Err(error) => return error_with_request_id(&app, &error),
        };
        let read = async {
            let bytes = body.read().await?;
            Ok((NoticeRequest::from_body(&bytes)?, bytes))
        };
        let (request, bytes) = match read.await {
            Ok(read) => read,
            Err(error) => return error_with_request_id(&app, &error),
        };
        let outcome = match idempotency_key.for_body(&bytes) {
            Ok(idempotency) => {
                let metadata = notices::submit::RequestMetadata {
                    api_version: version.0,
                    idempotency,
                    traceparent: trace_context::current(),
                };
                Box::pin(notices::submit(&app, &principal, &request, metadata)).await
            }
            Err(error) => Err(error),
        };
        match outcome {
            Ok(accepted) => accepted_response(&accepted, "succ"),
            Err(error) => {
                let response: PublishedResponse<Envelope> = error_with_request_id(&app, &error);
                let semantic =
                    wants_semantic_status(&app, principal.account(), request.appid.text());
                if semantic { response.with_semantic_status(&error) } else { response }
            }
        }
    }

    /// Get a voice notification
    ///
    /// Returns the request, its progress and its calls. An API key requires the `calls:read` scope.
    #[oai(
        path = "/Accounts/:accountSid/VoiceNotices/:requestid",
        method = "get",
        operation_id = "getVoiceNotice",
        tag = "Tags::VoiceNotices"
    )]
    async fn get_voice_notice(
        &self,
        app: Data<&App>,
        authorization: Authorization,
        /// The account.
        #[oai(name = "accountSid")]
        account_sid: Path<String>,
        /// The `requestid` returned when the request was accepted.
        requestid: Path<String>,
        /// The page size, 1 to 500.
        limit: Query<Option<String>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> PublishedResponse<NoticeAnswer> {
        let outcome: Result<_, AppError> = async {
            let principal = authorization.grant::<ReadCalls>(&app, &account_sid.0)?;
            let (id, zone) = (RequestId::new(requestid.0), account_zone(&app, principal.account()));
            let page = filter::parse_page(limit.0, cursor.0)?;
            let request = notices::get(&app, &principal, &id).await?;
            let calls = notices::list_calls(&app, &principal, &id, &page).await?;
            Ok(NoticeAnswer {
                envelope: Envelope { requestid: Some(id.to_string()), ..Envelope::success() },
                request: Some(NoticeRecord::from_request(request, zone)),
                calls: Some(
                    calls.rows.into_iter().map(|call| CallRecord::from_view(call, zone)).collect(),
                ),
                next_cursor: calls.next.map(|cursor| cursor.encode()),
            })
        }
        .await;
        outcome.map_or_else(|error| PublishedResponse::from_error(&error), PublishedResponse::ok)
    }

    /// Get a call
    ///
    /// Returns a queued, active or ended call. An API key requires the `calls:read` scope.
    #[oai(
        path = "/Accounts/:accountSid/Calls/:callid",
        method = "get",
        operation_id = "getAccountCall",
        tag = "Tags::Calls"
    )]
    async fn get_account_call(
        &self,
        app: Data<&App>,
        authorization: Authorization,
        /// The account.
        #[oai(name = "accountSid")]
        account_sid: Path<String>,
        /// The `callid`.
        callid: Path<String>,
    ) -> PublishedResponse<CallAnswer> {
        let outcome: Result<_, AppError> = async {
            let principal = authorization.grant::<ReadCalls>(&app, &account_sid.0)?;
            let id = CallId::new(callid.0);
            let call = cdrs::get_call(&app, &principal, &id).await?;
            Ok(CallAnswer {
                envelope: Envelope { callid: Some(id.to_string()), ..Envelope::success() },
                call: Some(CallRecord::from_view(call, account_zone(&app, principal.account()))),
            })
        }
        .await;
        outcome.map_or_else(|error| PublishedResponse::from_error(&error), PublishedResponse::ok)
    }

    /// List calls
    ///
    /// Returns a page of the account's ended calls, newest first. Filters are combined with AND. Empty
    /// filters are ignored. An API key requires the `calls:read` scope.
    #[oai(
        path = "/Accounts/:accountSid/Calls",
        method = "get",
        operation_id = "listAccountCalls",
        tag = "Tags::Calls"
    )]
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter of the query")]
    async fn list_account_calls(
        &self,
        app: Data<&App>,
        authorization: Authorization,
        /// The account.
        #[oai(name = "accountSid")]
        account_sid: Path<String>,
        /// Filter by application.
        appid: Query<Option<String>>,
        /// Filter by request ID.
        requestid: Query<Option<String>>,
        /// Filter by called number.
        to: Query<Option<String>>,
        /// Filter by caller ID.
        from: Query<Option<String>>,
        /// `0` for answered, `1` for not answered.
        result: Query<Option<String>>,
        /// Started at or after this time: 14 digits, in the account's time zone.
        starttime: Query<Option<String>>,
        /// Started before this time: 14 digits, in the account's time zone.
        endtime: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<String>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> PublishedResponse<CallsAnswer> {
        let outcome: Result<_, AppError> = async {
            let principal = authorization.grant::<ReadCalls>(&app, &account_sid.0)?;
            let zone = account_zone(&app, principal.account());
            let query = CallQuery {
                appid: appid.0,
                requestid: requestid.0,
                to: to.0,
                from: from.0,
                result: result.0,
                starttime: starttime.0,
                endtime: endtime.0,
            };
            let (filter, page) = (query.into_filter(zone)?, filter::parse_page(limit.0, cursor.0)?);
            let calls = cdrs::list_calls(&app, &principal, &filter, &page).await?;
            Ok(CallsAnswer {
                envelope: Envelope::success(),
                calls: Some(
                    calls
                        .rows
                        .into_iter()
                        .map(|record| CallRecord::from_cdr(record, zone))
                        .collect(),
                ),
                next_cursor: calls.next.map(|cursor| cursor.encode()),
            })
        }
        .await;
        outcome.map_or_else(|error| PublishedResponse::from_error(&error), PublishedResponse::ok)
    }
}

fn accepted_response(accepted: &AcceptedCall, statusmsg: &str) -> PublishedResponse<Envelope> {
    let span = tracing::Span::current();
    span.record("requestid", accepted.request_id.as_str());
    span.record("callid", accepted.call_id.as_str());
    let envelope = Envelope {
        statusmsg: statusmsg.to_owned(),
        requestid: Some(accepted.request_id.to_string()),
        callid: Some(accepted.call_id.to_string()),
        ..Envelope::success()
    };
    PublishedResponse::ok(envelope).with_replayed(accepted.replayed)
}

fn wants_semantic_status(app: &App, account: &AccountId, appid: Option<&str>) -> bool {
    appid.is_some_and(|appid| is_semantic(app, account, appid))
}

/// Whether the application has semantic HTTP statuses enabled.
pub(super) fn is_semantic(app: &App, account: &AccountId, appid: &str) -> bool {
    let id = ApplicationId::new(appid.trim());
    app.config().application(account, &id).is_some_and(|application| application.semantic_status)
}

/// Returns the time zone of the account's timestamps.
pub(super) fn account_zone(app: &App, account: &AccountId) -> chrono_tz::Tz {
    app.config().account(account).map_or(app.settings().zone.0, |account| account.zone)
}
