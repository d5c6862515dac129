//! The published click-to-call API: click2call, cancelCall and addCall, plus additions for reading
//! conversations.

mod auth;
mod cors;
mod envelope;
mod request;
mod view;

use std::time::Duration;

use futures_util::stream::{BoxStream, StreamExt as _, unfold};
use poem::web::Data;
use poem::web::sse::Event;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::EventStream;
use poem_openapi::types::ToJSON as _;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::auth::{Dial, Granted, ReadCalls};
use yunling_app::conversations::follow::FollowEvent;
use yunling_app::outbound::click_to_call;
use yunling_app::outbound::click_to_call::submit::{Action, ClickToCallRequest};
use yunling_app::requests::trace_context;
use yunling_app::{App, AppError, conversations};
use yunling_domain::{ApplicationId, ConversationId};
use yunling_store::TimeRange;
use yunling_store::conversations::conversation_starts::ConversationStartFilter;

use self::auth::{CtcCredentials, CtcIdentity};
pub(super) use self::cors::{AllowOrigins, parse_path};
use self::envelope::Envelope;
pub(super) use self::envelope::fallback_response;
use self::request::{ActionBody, ConversationAction, NewConversation};
use self::view::{ConversationRecord, SummaryRecord, TimelineEntry};
use super::idempotency_key::IdempotencyKey;
use super::response::{FromAppError, PublishedResponse};
use super::soft_version::SoftVersion;
use super::tags::Tags;
use super::voice::{account_zone, is_semantic, parse_page, parse_timestamp};

/// Returns the bytes that identify a request for idempotency. The same body from another
/// application, web page or agent is a different request.
fn idempotency_input(
    application: &str,
    (identity, principal): (&CtcIdentity, &Granted<Dial>),
    body: &[u8],
) -> Vec<u8> {
    let agent = principal.limited_user().map_or("", |_| principal.actor());
    let subject = identity
        .browser_grant
        .as_ref()
        .map_or(agent, |browser_grant| browser_grant.subject.as_str());
    [application.as_bytes(), b"\0", subject.as_bytes(), b"\0", body].concat()
}

/// The keep-alive interval of an idle stream. Proxies close connections that are idle for a
/// minute.
const KEEP_ALIVE: Duration = Duration::from_secs(15);

/// One conversation.
#[derive(Debug, Default, Object)]
#[oai(rename = "ConversationAnswer", skip_serializing_if_is_none)]
struct ConversationResponse {
    #[oai(flatten)]
    envelope: Envelope,
    /// The conversation.
    conversation: Option<ConversationRecord>,
}

/// A page of conversations.
#[derive(Debug, Default, Object)]
#[oai(rename = "ConversationsAnswer", skip_serializing_if_is_none)]
struct ConversationsResponse {
    #[oai(flatten)]
    envelope: Envelope,
    /// Newest first, including active conversations.
    conversations: Option<Vec<SummaryRecord>>,
    /// The cursor for the next page. Absent on the last page.
    #[oai(rename = "nextCursor")]
    next_cursor: Option<String>,
}

impl FromAppError for ConversationResponse {
    fn from_error(error: &AppError) -> Self {
        Self { envelope: Envelope::from_error(error), conversation: None }
    }
}

impl FromAppError for ConversationsResponse {
    fn from_error(error: &AppError) -> Self {
        Self { envelope: Envelope::from_error(error), ..Self::default() }
    }
}

/// A stream of conversation events.
#[derive(ApiResponse)]
enum StreamResponse {
    /// Each event's `data` is one timeline entry, its `id` is the entry's `seq`, and its `event` is
    /// the entry's `event`. The stream ends with the conversation. If the token or credential ends
    /// first, the last event is `stream_ended`, whose detail has the `reason`: `token_expired` or
    /// `credential_revoked`. A failure is returned in the envelope, as `application/json`.
    #[oai(status = 200)]
    Stream(EventStream<BoxStream<'static, TimelineEntry>>),
}

pub(super) struct CtcApi;

#[OpenApi]
impl CtcApi {
    /// Start a click-to-call
    ///
    /// `click2call` rings the caller, then the callee, and connects them. The response does not wait
    /// for the call. Progress is reported by the `conversationStatus` and `conversationRecord`
    /// callbacks, and can be queried at any time. The request fails immediately if the trunk or account
    /// is at its limit.
    ///
    /// The path also accepts the `/{SoftVersion}` prefix. An API key requires the `calls:dial` scope. A
    /// browser token can dial within its restrictions.
    #[oai(
        path = "/Accounts/:accountSid/Applications/:applicationSid/ctc/Conversations",
        method = "post",
        operation_id = "createConversation",
        tag = "Tags::ClickToCall"
    )]
    #[expect(clippy::too_many_arguments, reason = "one argument for each part of the request")]
    async fn create_conversation(
        &self,
        app: Data<&App>,
        credentials: CtcCredentials,
        /// The account.
        #[oai(name = "accountSid")]
        account_sid: Path<String>,
        /// The application.
        #[oai(name = "applicationSid")]
        application_sid: Path<String>,
        /// Addition: a repeated request with the same key gets the same response and places no second
        /// call. Keys are kept for 24 hours. Reusing a key with a different body is rejected.
        #[oai(name = "Idempotency-Key")]
        idempotency_key: IdempotencyKey,
        version: SoftVersion,
        body: ActionBody<NewConversation>,
    ) -> PublishedResponse<Envelope> {
        let outcome = async {
            // Authorise before reading the rest of the request.
            let (identity, principal, application) =
                credentials.authorize::<Dial>(&app, &account_sid.0, &application_sid.0)?;
            let (request, bytes) = body.read().await?;
            request.action(&[Action::Click2Call])?;
            let envelope = click_to_call::submit::ClickToCallMetadata {
                api_version: version.0,
                idempotency: idempotency_key.for_body(&idempotency_input(
                    &application_sid.0,
                    (&identity, &principal),
                    &bytes,
                ))?,
                traceparent: trace_context::current(),
                browser_grant: identity.browser_grant,
            };
            Box::pin(click_to_call::submit(&app, &principal, &application, &request, envelope))
                .await
        };
        match outcome.await {
            Ok(accepted) => {
                let sid = accepted.conversation.to_string();
                tracing::Span::current().record("requestid", accepted.request.as_str());
                let envelope = Envelope { conversation_sid: Some(sid), ..Envelope::success() };
                PublishedResponse::ok(envelope).with_replayed(accepted.replayed)
            }
            Err(error) => error_response(&app, &account_sid.0, &application_sid.0, &error),
        }
    }

    /// Cancel a conversation or add a third party
    ///
    /// `cancelCall` ends the conversation in any state and is idempotent. `addCall` adds a third party
    /// to two connected parties. If the original callee hangs up, the conversation ends; if another
    /// party does, the remaining two stay connected.
    ///
    /// An API key requires the `calls:dial` scope. A browser token can cancel its subject's
    /// conversations but cannot add parties. A user with the role `agent` can act only on their own
    /// conversations.
    #[oai(
        path = "/Accounts/:accountSid/Applications/:applicationSid/ctc/Conversations/:conversationSid",
        method = "post",
        operation_id = "actOnConversation",
        tag = "Tags::ClickToCall"
    )]
    async fn act_on_conversation(
        &self,
        app: Data<&App>,
        credentials: CtcCredentials,
        /// The account.
        #[oai(name = "accountSid")]
        account_sid: Path<String>,
        /// The application.
        #[oai(name = "applicationSid")]
        application_sid: Path<String>,
        /// The `conversationSid` returned when the call was accepted.
        #[oai(name = "conversationSid")]
        conversation_sid: Path<String>,
        body: ActionBody<ConversationAction>,
    ) -> PublishedResponse<Envelope> {
        let outcome: Result<_, AppError> = async {
            let (identity, principal, application) =
                credentials.authorize::<Dial>(&app, &account_sid.0, &application_sid.0)?;
            let (request, _) = body.read().await?;
            let conversation = ConversationId::new(conversation_sid.0.as_str());
            Box::pin(act(&app, (&identity, &principal), &application, &conversation, &request))
                .await
        }
        .await;
        match outcome {
            Ok(envelope) => PublishedResponse::ok(envelope),
            Err(error) => error_response(&app, &account_sid.0, &application_sid.0, &error),
        }
    }

    /// Get a conversation
    ///
    /// Addition: returns the conversation's current state, legs and events. An API key requires the
    /// `calls:read` scope. A browser token can read its subject's conversations. With `maskedCallee`,
    /// numbers are masked unless the credential has the `numbers:read` scope.
    #[oai(
        path = "/Accounts/:accountSid/Applications/:applicationSid/ctc/Conversations/:conversationSid",
        method = "get",
        operation_id = "readConversation",
        tag = "Tags::ClickToCall"
    )]
    async fn read_conversation(
        &self,
        app: Data<&App>,
        credentials: CtcCredentials,
        /// The account.
        #[oai(name = "accountSid")]
        account_sid: Path<String>,
        /// The application.
        #[oai(name = "applicationSid")]
        application_sid: Path<String>,
        /// The `conversationSid` returned when the call was accepted.
        #[oai(name = "conversationSid")]
        conversation_sid: Path<String>,
    ) -> PublishedResponse<ConversationResponse> {
        let outcome: Result<_, AppError> = async {
            let (identity, principal, application) =
                credentials.authorize::<ReadCalls>(&app, &account_sid.0, &application_sid.0)?;
            let id = ConversationId::new(conversation_sid.0.as_str());
            let view = click_to_call::get(
                &app,
                &principal,
                &application,
                &id,
                identity.browser_grant.as_ref(),
            )
            .await?;
            let sid = Some(view.start.conversation.to_string());
            Ok(ConversationResponse {
                envelope: Envelope { conversation_sid: sid, ..Envelope::success() },
                conversation: Some(ConversationRecord::new(
                    view,
                    account_zone(&app, principal.account()),
                )),
            })
        }
        .await;
        match outcome {
            Ok(response) => PublishedResponse::ok(response),
            Err(error) => error_response(&app, &account_sid.0, &application_sid.0, &error),
        }
    }

    /// List conversations
    ///
    /// Addition: returns a page of the application's conversations, including active ones, newest
    /// first. An API key requires the `calls:read` scope. A browser token sees its subject's
    /// conversations.
    #[oai(
        path = "/Accounts/:accountSid/Applications/:applicationSid/ctc/Conversations",
        method = "get",
        operation_id = "listConversations",
        tag = "Tags::ClickToCall"
    )]
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter of the query")]
    async fn list_conversations(
        &self,
        app: Data<&App>,
        credentials: CtcCredentials,
        /// The account.
        #[oai(name = "accountSid")]
        account_sid: Path<String>,
        /// The application.
        #[oai(name = "applicationSid")]
        application_sid: Path<String>,
        /// Filter by the subject of the browser token that placed the call.
        subject: Query<Option<String>>,
        /// Accepted at or after this time: 14 digits, in the account's time zone.
        #[oai(name = "startTime")]
        start_time: Query<Option<String>>,
        /// Accepted before this time: 14 digits, in the account's time zone.
        #[oai(name = "endTime")]
        end_time: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<String>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> PublishedResponse<ConversationsResponse> {
        let outcome: Result<_, AppError> = async {
            let (identity, principal, application) =
                credentials.authorize::<ReadCalls>(&app, &account_sid.0, &application_sid.0)?;
            let zone = account_zone(&app, principal.account());
            let filter = ConversationStartFilter {
                subject: subject.0.filter(|subject| !subject.is_empty()),
                created: TimeRange {
                    from: parse_timestamp("startTime", start_time.0, zone)?,
                    to: parse_timestamp("endTime", end_time.0, zone)?,
                },
            };
            let page = parse_page(limit.0, cursor.0)?;
            let credentials = identity.browser_grant.as_ref();
            let summaries =
                click_to_call::list(&app, &principal, &application, filter, credentials, &page)
                    .await?;
            let rows = summaries.rows.into_iter().map(|summary| SummaryRecord::new(summary, zone));
            Ok(ConversationsResponse {
                envelope: Envelope::success(),
                conversations: Some(rows.collect()),
                next_cursor: summaries.next.map(|cursor| cursor.encode()),
            })
        }
        .await;
        match outcome {
            Ok(response) => PublishedResponse::ok(response),
            Err(error) => error_response(&app, &account_sid.0, &application_sid.0, &error),
        }
    }

    /// Stream a conversation's events
    ///
    /// Addition: sends past and live events as server-sent events, until the conversation ends or the
    /// token expires. For a conversation on another node, all events arrive when it ends. Fails with
    /// 21005 at the account's or conversation's stream limit. An API key requires the `calls:read`
    /// scope. A browser token can stream its subject's conversations.
    #[oai(
        path = "/Accounts/:accountSid/Applications/:applicationSid/ctc/Conversations/:conversationSid/events",
        method = "get",
        operation_id = "followConversation",
        tag = "Tags::ClickToCall"
    )]
    async fn follow_conversation(
        &self,
        app: Data<&App>,
        credentials: CtcCredentials,
        /// The account.
        #[oai(name = "accountSid")]
        account_sid: Path<String>,
        /// The application.
        #[oai(name = "applicationSid")]
        application_sid: Path<String>,
        /// The `conversationSid` returned when the call was accepted.
        #[oai(name = "conversationSid")]
        conversation_sid: Path<String>,
    ) -> Result<StreamResponse, PublishedResponse<Envelope>> {
        let outcome: Result<_, AppError> = async {
            let (identity, principal, application) =
                credentials.authorize::<ReadCalls>(&app, &account_sid.0, &application_sid.0)?;
            let zone = account_zone(&app, principal.account());
            let id = ConversationId::new(conversation_sid.0.as_str());
            let browser_grant = identity.browser_grant;
            let subscription = conversations::follow::follow_click_to_call(
                &app,
                principal,
                &application,
                id,
                browser_grant,
            )
            .await?;
            let entries = unfold(subscription, move |mut subscription| async move {
                let entry = match subscription.next().await? {
                    FollowEvent::Event(event) => TimelineEntry::new(&event, zone),
                    FollowEvent::Stopped(reason, at) => TimelineEntry::stopped(reason, at, zone),
                };
                Some((entry, subscription))
            });
            Ok(entries.boxed())
        }
        .await;
        match outcome {
            Ok(entries) => Ok(StreamResponse::Stream(
                EventStream::new(entries).keep_alive(KEEP_ALIVE).to_event(
                    |entry: TimelineEntry| {
                        let event =
                            Event::message(entry.to_json_string()).event_type(entry.event.as_str());
                        match entry.seq.as_str() {
                            "" => event,
                            seq => event.id(seq),
                        }
                    },
                ),
            )),
            Err(error) => Err(error_response(&app, &account_sid.0, &application_sid.0, &error)),
        }
    }
}

async fn act(
    app: &App,
    (identity, principal): (&CtcIdentity, &Granted<Dial>),
    application: &ApplicationId,
    conversation: &ConversationId,
    request: &ClickToCallRequest,
) -> Result<Envelope, AppError> {
    let sid = Some(conversation.to_string());
    let success = Envelope { conversation_sid: sid, ..Envelope::success() };
    match request.action(&[Action::CancelCall, Action::AddCall])? {
        Action::AddCall => {
            identity.reject_browser_token()?;
            let call = click_to_call::add_party(app, principal, application, conversation, request)
                .await?;
            Ok(Envelope { call_sid: Some(call.to_string()), ..success })
        }
        Action::CancelCall | Action::Click2Call => {
            let browser_grant = identity.browser_grant.as_ref();
            click_to_call::cancel(app, principal, application, conversation, browser_grant).await?;
            Ok(success)
        }
    }
}

/// Builds an error response, with the code's HTTP status if the application enables semantic
/// statuses.
fn error_response<T: FromAppError>(
    app: &App,
    account: &str,
    application: &str,
    error: &AppError,
) -> PublishedResponse<T> {
    let response = PublishedResponse::from_error(error);
    let account = yunling_domain::AccountId::new(account);
    if is_semantic(app, &account, application) {
        response.with_semantic_status(error)
    } else {
        response
    }
}
