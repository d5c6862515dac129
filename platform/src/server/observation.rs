//! Records an HTTP exchange in the latency histogram and on its span.

use std::time::Instant;

use poem::http::header::HOST;
use poem::http::uri::{Authority, Scheme};
use poem::{PathPattern, Request, Response};
use yunling_app::requests::trace_context;

use crate::api::route_name;

/// Any other method is labelled `_OTHER`, so that clients cannot create series.
const METHODS: [&str; 7] = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"];

/// The details of a request that are recorded when its response is ready.
pub(super) struct Observation {
    started: Instant,
    method: &'static str,
    scheme: &'static str,
    server: Option<Authority>,
}

impl Observation {
    pub(super) fn begin(request: &Request) -> Self {
        let method = METHODS.into_iter().find(|method| *method == request.method().as_str());
        let is_https = *request.scheme() == Scheme::HTTPS
            || request.header("x-forwarded-proto") == Some("https");
        let host = request.header(HOST).filter(|_| trace_context::is_enabled());
        Self {
            started: Instant::now(),
            method: method.unwrap_or("_OTHER"),
            scheme: if is_https { "https" } else { "http" },
            server: host.and_then(|host| host.parse().ok()),
        }
    }

    /// Must be called inside the request's span.
    pub(super) fn end(self, response: &Response) {
        let route = response.data::<PathPattern>().map(|pattern| route_name(&pattern.0));
        let status = response.status().as_u16();
        metrics::histogram!(
            "yunling_http_request_duration_seconds",
            "method" => self.method,
            "route" => route.unwrap_or("unmatched").to_owned(),
            "status" => status.to_string()
        )
        .record(self.started.elapsed());
        if trace_context::is_enabled() {
            let (span, server) = (tracing::Span::current(), self.server.as_ref());
            // Unsigned values would be exported as strings.
            span.record("status", i64::from(status));
            span.record("http.route", route);
            span.record("url.scheme", self.scheme);
            span.record("server.address", server.map(Authority::host));
            span.record("server.port", server.and_then(Authority::port_u16).map(i64::from));
        }
    }
}
