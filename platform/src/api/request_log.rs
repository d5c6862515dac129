//! Records requests to both APIs for the request log, without delaying them. Only the start of each
//! body is copied, as it is read.

use std::sync::Arc;
use std::time::Instant;

use futures_util::StreamExt as _;
use parking_lot::Mutex;
use poem::http::Method;
use poem::http::header::{AUTHORIZATION, CONTENT_TYPE};
use poem::{Body, Endpoint, IntoResponse as _, Middleware, Request, Response, Result};
use yunling_app::App;
use yunling_app::secrets::PlainSecret;
use yunling_app::system::request_log::Exchange;

use super::soft_version::is_accounts_api;
use crate::http::{Forwarded, RequestId, client_address};

/// Middleware that logs every API request and response.
pub(super) struct LogRequests(pub(super) App);

impl<E: Endpoint> Middleware<E> for LogRequests {
    type Output = LogRequestsEndpoint<E>;

    fn transform(&self, inner: E) -> LogRequestsEndpoint<E> {
        LogRequestsEndpoint { inner, app: self.0.clone() }
    }
}

pub(super) struct LogRequestsEndpoint<E> {
    inner: E,
    app: App,
}

/// The start of a body, as far as it has been read.
type BodyPrefix = Arc<Mutex<Vec<u8>>>;

impl<E: Endpoint> Endpoint for LogRequestsEndpoint<E> {
    type Output = Response;

    async fn call(&self, mut request: Request) -> Result<Response> {
        let settings = self.app.settings().request_log;
        let is_api_request =
            is_accounts_api(request.uri()) || request.uri().path().starts_with("/api/v1/");
        // The node that received a forwarded request logs it.
        let is_api_request = is_api_request && request.data::<Forwarded>().is_none();
        if !settings.is_enabled() || !is_api_request || request.method() == Method::OPTIONS {
            return self.inner.call(request).await.map(poem::IntoResponse::into_response);
        }
        let (at, started) = (self.app.clock().now(), Instant::now());
        let authorization = request.header(AUTHORIZATION).map(PlainSecret::new);
        let address = client_address(&request).map(|address| address.to_string());
        let path = request.uri().path_and_query().map(ToString::to_string).unwrap_or_default();
        let method = request.method().to_string();
        let id = request.data::<RequestId>().cloned().unwrap_or_default();
        let request_prefix = capture_request_prefix(&mut request, settings.max_body_bytes());
        let mut response = self.inner.call(request).await?.into_response();
        let latency_ms = u32::try_from(started.elapsed().as_millis()).unwrap_or(u32::MAX);
        let response_body = response_prefix(&mut response, settings.max_body_bytes()).await;
        self.app.request_log().record(Exchange {
            id: id.to_string(),
            at,
            method,
            path,
            address: address.unwrap_or_default(),
            authorization,
            request_body: std::mem::take(&mut *request_prefix.lock()),
            status: response.status().as_u16(),
            latency_ms,
            response_body,
        });
        Ok(response)
    }
}

fn is_json(content_type: Option<&str>) -> bool {
    content_type.is_none_or(|content_type| content_type.contains("json"))
}

/// Copies the start of a JSON body as the handler reads it.
fn capture_request_prefix(request: &mut Request, max_bytes: usize) -> BodyPrefix {
    let prefix = BodyPrefix::default();
    let has_body = !matches!(*request.method(), Method::GET | Method::HEAD | Method::DELETE);
    if !has_body || max_bytes == 0 || !is_json(request.header(CONTENT_TYPE)) {
        return prefix;
    }
    let copy = Arc::clone(&prefix);
    let body = request.take_body().into_bytes_stream().inspect(move |chunk| {
        if let Ok(chunk) = chunk {
            let mut copy = copy.lock();
            let len = max_bytes.saturating_sub(copy.len()).min(chunk.len());
            copy.extend_from_slice(&chunk[..len]);
        }
    });
    request.set_body(Body::from_bytes_stream(body));
    prefix
}

/// Returns the start of a JSON response, which is already in memory. Other bodies are not read.
async fn response_prefix(response: &mut Response, max_bytes: usize) -> Vec<u8> {
    let content_type = response.header(CONTENT_TYPE);
    if content_type.is_none() || !is_json(content_type) {
        return Vec::new();
    }
    let Ok(bytes) = response.take_body().into_bytes().await else { return Vec::new() };
    let len = max_bytes.max(MIN_RESPONSE_PREFIX_BYTES).min(bytes.len());
    let prefix = bytes[..len].to_vec();
    response.set_body(bytes);
    prefix
}

/// A response's status and error codes are within this many bytes of its start.
const MIN_RESPONSE_PREFIX_BYTES: usize = 512;
