//! Middleware for every request: an ID, a span, a debug-level access log line, security headers,
//! and a response even if the handler panics or leaves the body unread.

use std::panic::AssertUnwindSafe;

use futures_util::FutureExt as _;
use poem::http::header::{CONTENT_SECURITY_POLICY, CONTENT_TYPE, X_CONTENT_TYPE_OPTIONS};
use poem::http::{HeaderName, HeaderValue};
use poem::{Endpoint, IntoResponse as _, Middleware, Request, Response, Result};
use tracing::Instrument as _;
use yunling_app::App;
use yunling_app::requests::trace_context;

use super::observation::Observation;
use super::prefix;
use crate::api;
use crate::http::{Forwarded, RequestId, SharedBody};

const X_REQUEST_ID: HeaderName = HeaderName::from_static("x-request-id");

pub(super) struct RequestMiddleware(pub(super) App);

impl<E: Endpoint> Middleware<E> for RequestMiddleware {
    type Output = WrappedEndpoint<E>;

    fn transform(&self, inner: E) -> WrappedEndpoint<E> {
        WrappedEndpoint { inner, app: self.0.clone() }
    }
}

pub(super) struct WrappedEndpoint<E> {
    inner: E,
    app: App,
}

impl<E: Endpoint> Endpoint for WrappedEndpoint<E> {
    type Output = Response;

    async fn call(&self, mut request: Request) -> Result<Response> {
        let path_prefix = self.app.settings().path_prefix();
        if let Some(uri) = prefix::strip(path_prefix, request.uri()) {
            *request.uri_mut() = uri;
        }
        let forwarded = Forwarded::verify(&self.app, &request);
        let id = match forwarded.as_ref().map(|forwarded| forwarded.request_id.as_str()) {
            Some(id) if !id.is_empty() => RequestId::from(id),
            _ => RequestId::generate(&self.app),
        };
        if let Some(forwarded) = forwarded {
            request.extensions_mut().insert(forwarded);
        }
        request.extensions_mut().insert(id.clone());
        let span = tracing::info_span!(
            "http",
            id = %id,
            method = %request.method(),
            path = request.uri().path(),
            requestid = tracing::field::Empty,
            callid = tracing::field::Empty,
            status = tracing::field::Empty,
            trace_id = tracing::field::Empty,
            http.route = tracing::field::Empty,
            url.scheme = tracing::field::Empty,
            server.address = tracing::field::Empty,
            server.port = tracing::field::Empty,
        );
        let parent = request.header(trace_context::HEADER);
        trace_context::set_parent(&span, parent);
        let uri = request.uri().clone();
        let lang = api::problem_language(request.headers());
        let observation = Observation::begin(&request);
        let body = SharedBody::new(&mut request);
        let mut response = async {
            let handled = AssertUnwindSafe(api::with_language(lang, self.inner.call(request)))
                .catch_unwind()
                .await;
            let response = match handled {
                Ok(Ok(output)) => output.into_response(),
                Ok(Err(error)) => error.into_response(),
                // The panic hook has already logged it.
                Err(_) => api::internal_failure(&self.app, &uri, &id, lang),
            };
            observation.end(&response);
            tracing::debug!(status = response.status().as_u16(), "answered");
            response
        }
        .instrument(span)
        .await;
        prefix::add(path_prefix, uri.path(), &mut response).await;
        add_security_headers(&mut response, &id);
        if let Some(body) = body {
            body.discard_rest(&mut response).await;
        }
        Ok(response)
    }
}

fn add_security_headers(response: &mut Response, id: &RequestId) {
    let is_page = response.header(CONTENT_TYPE).is_some_and(|kind| kind.starts_with("text/html"));
    let headers = response.headers_mut();
    headers.insert(
        X_REQUEST_ID,
        HeaderValue::from_str(id.as_str()).expect("an ID is a valid header value"),
    );
    headers.insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    if is_page {
        headers
            .entry(CONTENT_SECURITY_POLICY)
            .or_insert(HeaderValue::from_static("frame-ancestors 'none'"));
    }
}
