//! Test events for callback URLs.

use std::collections::HashSet;

use parking_lot::Mutex;
use poem::web::Data;
use poem_openapi::param::Path;
use poem_openapi::payload::Json;
use poem_openapi::{Enum, Object, OpenApi};
use yunling_app::auth::ResendDeliveries;
use yunling_app::callbacks::test_event;
use yunling_app::{App, AppError};
use yunling_domain::error_code::TOO_MANY_TEST_EVENTS;
use yunling_domain::{AccountId, ApplicationId};
use yunling_store::deliveries::UrlSource;
use yunling_workers::{blocked_address, send_test_event};

use super::deliveries::CallbackAttempt;
use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::tags::Tags;

/// One of an application's callback URLs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "TestEventTarget")]
enum Target {
    #[oai(rename = "notice_url")]
    Notice,
    #[oai(rename = "status_url")]
    Status,
    #[oai(rename = "cdr_url")]
    Cdr,
    #[oai(rename = "recording_url")]
    Recording,
    #[oai(rename = "agent_url")]
    Agent,
    #[oai(rename = "note_url")]
    Note,
    #[oai(rename = "balance_url")]
    Balance,
}

impl Target {
    const fn source(self) -> UrlSource {
        match self {
            Self::Notice => UrlSource::Notice,
            Self::Status => UrlSource::Status,
            Self::Cdr => UrlSource::Cdr,
            Self::Recording => UrlSource::Recording,
            Self::Agent => UrlSource::Agent,
            Self::Note => UrlSource::Note,
            Self::Balance => UrlSource::Balance,
        }
    }
}

/// The test event to send.
#[derive(Debug, Object)]
#[oai(deny_unknown_fields)]
struct TestEventRequest {
    target: Target,
}

/// `delivered` for a 2xx response, `rejected` for any other response, `blocked` if `callbacks.allow`
/// excludes the address, and `failed` if there was no response for another reason.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename_all = "lowercase")]
enum TestEventOutcome {
    Delivered,
    Rejected,
    Blocked,
    Failed,
}

/// A test event and the receiver's response.
#[derive(Debug, Object)]
struct TestEventResult {
    /// The `webhook-id`.
    id: String,
    url: String,
    /// The signed request body.
    body: String,
    outcome: TestEventOutcome,
    attempt: CallbackAttempt,
}

#[derive(Default)]
pub(crate) struct TestEventsApi {
    /// The accounts that have a test event in flight on this node.
    sending: Mutex<HashSet<AccountId>>,
}

/// An account's entry in [`TestEventsApi::sending`], removed even if the request is cancelled.
struct SendingGuard<'a>(&'a TestEventsApi, AccountId);

impl Drop for SendingGuard<'_> {
    fn drop(&mut self) {
        self.0.sending.lock().remove(&self.1);
    }
}

#[OpenApi]
impl TestEventsApi {
    /// Send a test event
    ///
    /// Posts a signed `test` event to one of the application's callback URLs and returns the response,
    /// waiting at most 15 seconds. The event is not stored or retried. An account can send one at a
    /// time. Requires the `deliveries:resend` scope.
    #[oai(
        path = "/api/v1/applications/:appid/test-event",
        method = "post",
        operation_id = "sendTestEvent",
        tag = "Tags::CallbackDeliveries"
    )]
    async fn send_test_event(
        &self,
        principal: ScopedPrincipal<ResendDeliveries>,
        app: Data<&App>,
        /// The application.
        appid: Path<String>,
        body: JsonBody<TestEventRequest>,
    ) -> Result<Json<TestEventResult>, Problem> {
        let account = principal.0.account();
        if !self.sending.lock().insert(account.clone()) {
            return Err(AppError::new(TOO_MANY_TEST_EVENTS).retry_after(1).into());
        }
        let _guard = SendingGuard(self, account.clone());
        let application = ApplicationId::new(appid.0);
        let event =
            test_event::prepare(&app, &principal.0, &application, body.0.target.source()).await?;
        let attempt = send_test_event(&app, &event).await?;
        let outcome = match attempt.status {
            Some(200..=299) => TestEventOutcome::Delivered,
            Some(_) => TestEventOutcome::Rejected,
            None => match blocked_address(&app, &event.url).await {
                Some(_) => TestEventOutcome::Blocked,
                None => TestEventOutcome::Failed,
            },
        };
        Ok(Json(TestEventResult {
            id: event.id,
            url: event.url,
            body: event.body,
            outcome,
            attempt: attempt.into(),
        }))
    }
}
