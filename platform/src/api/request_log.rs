//! Notes what goes by on both interfaces for the request log. Nothing waits for it: bodies are copied as
//! they are read, and only their beginnings.

use std::sync::Arc;
use std::time::Instant;

use futures_util::StreamExt as _;
use parking_lot::Mutex;
use poem::http::Method;
use poem::http::header::{AUTHORIZATION, CONTENT_TYPE};
use poem::{Body, Endpoint, IntoResponse as _, Middleware, Request, Response, Result};
use yunling_app::App;
use yunling_app::request_log::Exchange;
use yunling_app::secrets::Plain;

use super::soft_version::is_published;
use crate::cluster::forward::Forwarded;
use crate::http::{RequestId, client_address};

/// Notes every exchange of the interfaces.
pub(super) struct NoteRequests(pub(super) App);

impl<E: Endpoint> Middleware<E> for NoteRequests {
    type Output = Noting<E>;

    fn transform(&self, inner: E) -> Noting<E> {
        Noting { inner, app: self.0.clone() }
    }
}

pub(super) struct Noting<E> {
    inner: E,
    app: App,
}

/// The beginning of a body, as far as it was read.
type Beginning = Arc<Mutex<Vec<u8>>>;

impl<E: Endpoint> Endpoint for Noting<E> {
    type Output = Response;

    async fn call(&self, mut request: Request) -> Result<Response> {
        let rule = self.app.settings().request_log;
        let is_ours = is_published(request.uri()) || request.uri().path().starts_with("/api/v1/");
        // The node that received a forwarded request logs it.
        let is_ours = is_ours && request.data::<Forwarded>().is_none();
        if !rule.is_kept() || !is_ours || request.method() == Method::OPTIONS {
            return self.inner.call(request).await.map(poem::IntoResponse::into_response);
        }
        let (at, began) = (self.app.clock().now(), Instant::now());
        let authorization = request.header(AUTHORIZATION).map(Plain::new);
        let address = client_address(&request).map(|address| address.to_string());
        let path = request.uri().path_and_query().map(ToString::to_string).unwrap_or_default();
        let method = request.method().to_string();
        let id = request.data::<RequestId>().cloned().unwrap_or_default();
        let sent = overhear(&mut request, rule.body_bytes());
        let mut response = self.inner.call(request).await?.into_response();
        let latency_ms = u32::try_from(began.elapsed().as_millis()).unwrap_or(u32::MAX);
        let response_body = beginning(&mut response, rule.body_bytes()).await;
        self.app.request_log().note(Exchange {
            id: id.to_string(),
            at,
            method,
            path,
            address: address.unwrap_or_default(),
            authorization,
            request_body: std::mem::take(&mut *sent.lock()),
            status: response.status().as_u16(),
            latency_ms,
            response_body,
        });
        Ok(response)
    }
}

fn is_json(kind: Option<&str>) -> bool {
    kind.is_none_or(|kind| kind.contains("json"))
}

/// Copies the beginning of a JSON body while it is read.
fn overhear(request: &mut Request, most: usize) -> Beginning {
    let heard = Beginning::default();
    let has_body = !matches!(*request.method(), Method::GET | Method::HEAD | Method::DELETE);
    if !has_body || most == 0 || !is_json(request.header(CONTENT_TYPE)) {
        return heard;
    }
    let copy = Arc::clone(&heard);
    let body = request.take_body().into_bytes_stream().inspect(move |part| {
        if let Ok(part) = part {
            let mut copy = copy.lock();
            let room = most.saturating_sub(copy.len()).min(part.len());
            copy.extend_from_slice(&part[..room]);
        }
    });
    request.set_body(Body::from_bytes_stream(body));
    heard
}

/// The beginning of an answer. What is JSON lies ready in memory; everything else is left alone.
async fn beginning(response: &mut Response, most: usize) -> Vec<u8> {
    let kind = response.header(CONTENT_TYPE);
    if kind.is_none() || !is_json(kind) {
        return Vec::new();
    }
    let Ok(bytes) = response.take_body().into_bytes().await else { return Vec::new() };
    let room = most.max(CODES).min(bytes.len());
    let beginning = bytes[..room].to_vec();
    response.set_body(bytes);
    beginning
}

/// The codes of an answer are within its first bytes.
const CODES: usize = 512;
