//! Sends one signed POST and reports its result.

use std::sync::Arc;
use std::time::Duration;

use reqwest::header::{ACCEPT, CONTENT_TYPE, HeaderMap, HeaderValue, RETRY_AFTER};
use reqwest::{Client, RequestBuilder, Response, redirect};
use tokio::time::Instant;
use url::{Host, Url};
use yunling_app::requests::trace_context;
use yunling_app::secrets::WebhookSecret;
use yunling_domain::Micros;
use yunling_store::deliveries::Delivery;
use yunling_store::deliveries::cross_tenant::DeliveryAttempt;

use super::guard::{AddressGuard, BlockedAddress};
use super::resolver::GuardedResolver;
use super::schedule::Outcome;
use crate::signature;

/// Bytes of a response body that are stored with the attempt.
const MAX_STORED_BYTES: usize = 512;
/// Bytes of a response body that are read, so that the connection can be reused after a typical
/// short response. After a longer one it is dropped.
const MAX_READ_BYTES: usize = 4_096;
/// Limits reading the response body. The status has already decided the outcome.
const BODY_TIMEOUT: Duration = Duration::from_secs(2);
/// The default number of idle connections kept per receiver.
const MAX_IDLE_CONNECTIONS: usize = 4;
const IDLE_TIMEOUT: Duration = Duration::from_secs(30);
/// Error prefixes for attempts without a connection. The schedule finds them in the attempt log to
/// learn how a round began.
const NO_CONNECTION: &str = "no connection";
const CONNECTION_BROKE: &str = "the connection broke";
const MAX_ERROR_CHARS: usize = 300;

#[derive(Debug)]
pub(crate) struct SendReport {
    /// For the attempt log.
    pub(crate) attempt: DeliveryAttempt,
    /// For the schedule.
    pub(crate) outcome: Outcome,
    /// The receiver's `Retry-After`.
    pub(crate) retry_after_ms: Option<i64>,
    /// Whether the receiver sent any response.
    pub(crate) responded: bool,
}

/// Sends callbacks. Cheap to clone.
#[derive(Debug, Clone)]
pub(crate) struct Sender {
    client: Client,
    guard: Arc<AddressGuard>,
    timeout_ms: u32,
}

impl Sender {
    /// Creates a client that follows no redirects, uses no proxy and connects only where `guard`
    /// allows.
    ///
    /// # Errors
    /// The TLS library cannot be initialised.
    pub(crate) fn new(guard: AddressGuard, timeout_ms: u32) -> Result<Self, reqwest::Error> {
        Self::with_idle_connections(guard, timeout_ms, MAX_IDLE_CONNECTIONS)
    }

    /// Like [`new`](Self::new), but keeps up to `max_idle` connections per receiver.
    pub(super) fn with_idle_connections(
        guard: AddressGuard,
        timeout_ms: u32,
        max_idle: usize,
    ) -> Result<Self, reqwest::Error> {
        let guard = Arc::new(guard);
        let mut headers = HeaderMap::new();
        headers.insert(ACCEPT, HeaderValue::from_static("application/json"));
        headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json;charset=utf-8"));
        let client = Client::builder()
            .user_agent(concat!("Yunling/", env!("CARGO_PKG_VERSION")))
            .default_headers(headers)
            .redirect(redirect::Policy::none())
            .no_proxy()
            .dns_resolver(Arc::new(GuardedResolver(Arc::clone(&guard))))
            .timeout(Duration::from_millis(timeout_ms.into()))
            .pool_max_idle_per_host(max_idle)
            .pool_idle_timeout(IDLE_TIMEOUT)
            .build()?;
        Ok(Self { client, guard, timeout_ms })
    }

    /// Makes one attempt at `now`. `secrets` is `None` if the application was deleted. Retries send
    /// the same ID and body, with a new timestamp and signature.
    pub(crate) async fn send(
        &self,
        delivery: &Delivery,
        secrets: Option<&[WebhookSecret]>,
        now: Micros,
    ) -> SendReport {
        let event = &delivery.event;
        self.send_to(&event.url, (&event.id, &event.body), secrets, now).await
    }

    /// Like `send`, for a message given as ID and body.
    pub(super) async fn send_to(
        &self,
        url: &str,
        message: (&str, &str),
        secrets: Option<&[WebhookSecret]>,
        now: Micros,
    ) -> SendReport {
        let started_at = Instant::now();
        let sent = match self.checked_url(url, secrets) {
            Ok(url) => self.post(url, message, secrets.unwrap_or_default(), now).await,
            Err(refusal) => Err(refusal),
        };
        let latency_ms = u32::try_from(started_at.elapsed().as_millis()).unwrap_or(u32::MAX);
        let attempt =
            DeliveryAttempt { at: now, status: None, latency_ms, error: None, response_head: None };
        match sent {
            Ok(response) => read_response(response, attempt).await,
            Err((outcome, error)) => SendReport {
                attempt: DeliveryAttempt { error: Some(error), ..attempt },
                outcome,
                retry_after_ms: None,
                responded: false,
            },
        }
    }

    /// Returns the parsed URL if the callback can be signed and may be sent there.
    pub(super) fn checked_url(
        &self,
        url: &str,
        secrets: Option<&[WebhookSecret]>,
    ) -> Result<Url, (Outcome, String)> {
        match secrets {
            None => Err((Outcome::Failed, "not sent: the application was deleted".to_owned())),
            Some([]) => Err((
                Outcome::Unsigned,
                "not sent: the application has no usable signing secret".to_owned(),
            )),
            Some(_) => self.check_url(url).map_err(|refusal| (Outcome::Failed, refusal)),
        }
    }

    fn check_url(&self, url: &str) -> Result<Url, String> {
        let url = Url::parse(url).map_err(|error| format!("not sent: url: {error}"))?;
        if !matches!(url.scheme(), "http" | "https") {
            return Err(format!("not sent: url: expected http or https, found {}", url.scheme()));
        }
        // The client does not pass IP literals to its resolver, so check them here.
        let verdict = match url.host() {
            Some(Host::Ipv4(address)) => self.guard.check(address.into()),
            Some(Host::Ipv6(address)) => self.guard.check(address.into()),
            Some(Host::Domain(_)) => Ok(()),
            None => return Err("not sent: url: the host is missing".to_owned()),
        };
        verdict.map(|()| url).map_err(|forbidden| format!("not sent: {forbidden}"))
    }

    pub(super) async fn post(
        &self,
        url: Url,
        message: (&str, &str),
        secrets: &[WebhookSecret],
        now: Micros,
    ) -> Result<Response, (Outcome, String)> {
        let request = self.client.post(url).body(message.1.to_owned());
        self.send_signed(request, message, secrets, now).await
    }

    /// Sends a GET whose signature covers an empty body.
    pub(super) async fn get(
        &self,
        (url, headers): (Url, HeaderMap),
        id: &str,
        secrets: &[WebhookSecret],
        now: Micros,
    ) -> Result<Response, (Outcome, String)> {
        self.send_signed(self.client.get(url).headers(headers), (id, ""), secrets, now).await
    }

    async fn send_signed(
        &self,
        request: RequestBuilder,
        (id, body): (&str, &str),
        secrets: &[WebhookSecret],
        now: Micros,
    ) -> Result<Response, (Outcome, String)> {
        let request =
            request.header("webhook-id", id).header("webhook-timestamp", now.second()).header(
                "webhook-signature",
                signature::sign(secrets, id, now.second(), body.as_bytes()),
            );
        let request = match trace_context::current() {
            Some(traceparent) => request.header(trace_context::HEADER, traceparent),
            None => request,
        };
        request.send().await.map_err(|error| self.classify_error(&error))
    }

    /// Returns the outcome and error message for a request that got no response.
    fn classify_error(&self, error: &reqwest::Error) -> (Outcome, String) {
        if error.is_timeout() {
            return (Outcome::Failed, format!("no response within {} ms", self.timeout_ms));
        }
        let mut root_cause: &dyn std::error::Error = error;
        while let Some(source) = root_cause.source() {
            if let Some(forbidden) = source.downcast_ref::<BlockedAddress>() {
                return (Outcome::Failed, format!("not sent: {forbidden}"));
            }
            root_cause = source;
        }
        let prefix = if error.is_connect() { NO_CONNECTION } else { CONNECTION_BROKE };
        let detail: String = root_cause.to_string().chars().take(MAX_ERROR_CHARS).collect();
        (Outcome::NoConnection, format!("{prefix}: {detail}"))
    }
}

/// Whether a recorded attempt had [`Outcome::NoConnection`].
pub(crate) fn had_no_connection(attempt: &DeliveryAttempt) -> bool {
    let has_prefix =
        |prefix| attempt.error.as_deref().is_some_and(|error| error.starts_with(prefix));
    attempt.status.is_none() && (has_prefix(NO_CONNECTION) || has_prefix(CONNECTION_BROKE))
}

async fn read_response(mut response: Response, attempt: DeliveryAttempt) -> SendReport {
    let status = response.status();
    let (outcome, error) = match status.as_u16() {
        200..=299 => (Outcome::Acknowledged, None),
        410 => (Outcome::Gone, Some("returned 410: the URL is disabled".to_owned())),
        code @ 300..=399 => {
            (Outcome::Failed, Some(format!("returned {code}: redirects are not followed")))
        }
        code => (Outcome::Failed, Some(format!("returned {code}"))),
    };
    let retry_after = response.headers().get(RETRY_AFTER).and_then(|value| value.to_str().ok());
    let retry_after_ms =
        retry_after.and_then(|value| yunling_domain::time::retry_after::parse(value, attempt.at));
    let head = read_head(&mut response).await;
    SendReport {
        attempt: DeliveryAttempt {
            status: Some(status.as_u16()),
            error,
            response_head: head,
            ..attempt
        },
        outcome,
        retry_after_ms,
        responded: true,
    }
}

/// Returns the start of the response body as text. Read errors are ignored.
async fn read_head(response: &mut Response) -> Option<String> {
    let mut head = Vec::new();
    let reading = async {
        let mut read = 0;
        while read < MAX_READ_BYTES
            && let Ok(Some(chunk)) = response.chunk().await
        {
            read += chunk.len();
            let remaining_bytes = MAX_STORED_BYTES - head.len();
            head.extend_from_slice(&chunk[..chunk.len().min(remaining_bytes)]);
        }
    };
    // On timeout, keep the bytes read so far.
    let _ = tokio::time::timeout(BODY_TIMEOUT, reading).await;
    // PostgreSQL text cannot contain NUL.
    (!head.is_empty()).then(|| String::from_utf8_lossy(&head).replace('\0', "\u{fffd}"))
}
