//! Forwards HTTP requests to other nodes.
//!
//! A request runs here first. If its use case names another node ([`request_forward`]), it is sent
//! there unchanged, with the client's own credentials and a token that proves it comes from a node.

use std::cell::RefCell;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use aws_lc_rs::hmac;
use futures_util::{StreamExt as _, TryStreamExt as _};
use parking_lot::Mutex;
use poem::http::{HeaderMap, Method, header};
use poem::{Body, Endpoint, IntoResponse as _, PathPattern, Request, Response};
use yunling_app::App;
use yunling_app::ports::Nodes as _;

use super::Cluster;
use crate::http::Forwarded;

/// Lets a request follow an account that moves while it is in flight, without looping.
const MAX_HOPS: u8 = 3;
/// The largest body that is forwarded.
const MAX_BODY_BYTES: usize = 64 * 1024;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(15);
const READ_TIMEOUT: Duration = Duration::from_secs(60);

tokio::task_local! {
    /// The current request's hop count, and the node to forward it to.
    static CURRENT: (u8, RefCell<Option<String>>);
}

impl Forwarded {
    /// Runs a future as part of this request. Also returns the node that it asked to forward to.
    pub(crate) async fn scope<T>(&self, work: impl Future<Output = T>) -> (T, Option<String>) {
        let work = async { (work.await, CURRENT.with(|(_, node)| node.take())) };
        CURRENT.scope((self.hops, RefCell::default()), work).await
    }
}

/// Returns how many times the current request has been forwarded.
pub(super) fn hops() -> u8 {
    CURRENT.try_with(|(hops, _)| *hops).unwrap_or(0)
}

/// Asks for the current request to be forwarded. Returns false if it cannot be.
pub(super) fn request_forward(node: &str) -> bool {
    let is_accepted = CURRENT.try_with(|(hops, next)| {
        *next.borrow_mut() = Some(node.to_owned()).filter(|_| *hops < MAX_HOPS);
        *hops < MAX_HOPS
    });
    is_accepted.unwrap_or(false)
}

pub(super) struct Client {
    http: reqwest::Client,
    key: hmac::Key,
}

impl Client {
    pub(super) fn new(app: &App) -> reqwest::Result<Self> {
        let http = reqwest::Client::builder()
            .no_proxy()
            .http1_only()
            .redirect(reqwest::redirect::Policy::none())
            .connect_timeout(CONNECT_TIMEOUT)
            .read_timeout(READ_TIMEOUT)
            .pool_idle_timeout(Duration::from_secs(30))
            // A node's certificate names the public host, not the private address.
            .danger_accept_invalid_certs(true)
            .build()?;
        Ok(Self { http, key: Forwarded::signing_key(app) })
    }

    /// Starts a request of this node's own, which is neither logged nor counted.
    pub(super) fn post(&self, node: &str, url: &str) -> reqwest::RequestBuilder {
        let mut headers = HeaderMap::new();
        Forwarded::default().sign(&self.key, node, &mut headers);
        self.http.post(url).headers(headers)
    }
}

/// A request to another node.
pub(crate) struct Outgoing {
    pub(crate) method: Method,
    /// Includes the query string.
    pub(crate) path: String,
    pub(crate) headers: HeaderMap,
    pub(crate) from: Forwarded,
}

impl Outgoing {
    pub(crate) fn from_request(request: &Request) -> Self {
        Self {
            method: request.method().clone(),
            path: request.uri().path_and_query().map(ToString::to_string).unwrap_or_default(),
            headers: request.headers().clone(),
            from: Forwarded::from_request(request),
        }
    }
}

impl Cluster {
    /// Sends a request to a node. A failure is logged and counted.
    pub(super) async fn send(
        &self,
        node: &str,
        Outgoing { method, path, mut headers, from }: Outgoing,
        body: Vec<u8>,
    ) -> Option<reqwest::Response> {
        let url = self.url(node).filter(|_| from.hops < MAX_HOPS)?;
        from.sign(&self.client.key, node, &mut headers)?;
        for name in [header::CONTENT_LENGTH, header::TRANSFER_ENCODING, header::EXPECT] {
            headers.remove(name);
        }
        let request = self.client.http.request(method, format!("{url}{path}"));
        let sent =
            tokio::time::timeout(RESPONSE_TIMEOUT, request.headers(headers).body(body).send());
        let response = tokio::select! {
            sent = sent => match sent {
                Ok(sent) => {
                    sent.map_err(|error| format!("{:#}", anyhow::Error::new(error.without_url())))
                }
                Err(_) => Err("timed out".to_owned()),
            },
            () = self.until_unreachable(node) => Err("it has stopped responding".to_owned()),
        };
        let result = if response.is_ok() { "ok" } else { "failed" };
        metrics::counter!("yunling_forwarded_requests_total", "result" => result).increment(1);
        response
            .inspect_err(|error| tracing::warn!(node, url, error, "failed to reach a node"))
            .ok()
    }
}

/// Runs a request, then forwards it if its use case named another node. If that node is
/// unreachable, returns the use case's own error.
pub(crate) async fn middleware(
    inner: Arc<impl Endpoint>,
    mut request: Request,
) -> poem::Result<Response> {
    let cluster =
        request.data::<Arc<Cluster>>().filter(|cluster| cluster.has_other_nodes()).cloned();
    let Some(cluster) = cluster else {
        return Ok(inner.call(request).await?.into_response());
    };
    let (mut outgoing, body) = (Outgoing::from_request(&request), record_body(&mut request));
    let handled = async { inner.call(request).await.map(|output| output.into_response()) };
    let (local_response, node) = outgoing.from.scope(Box::pin(handled)).await;
    let body = body.lock().take();
    let (Some(node), Some(body)) = (node, body) else { return local_response };
    outgoing.headers.remove(header::CONNECTION);
    let Some(node_response) = cluster.send(&node, outgoing, body).await else {
        return local_response;
    };
    let mut response = Response::from(node_response.status());
    response.headers_mut().clone_from(node_response.headers());
    for name in [header::CONNECTION, header::TRANSFER_ENCODING] {
        response.headers_mut().remove(name);
    }
    if let Some(pattern) = local_response.as_ref().ok().and_then(Response::data::<PathPattern>) {
        response.set_data(pattern.clone());
    }
    response
        .set_body(Body::from_bytes_stream(node_response.bytes_stream().map_err(io::Error::other)));
    Ok(response)
}

/// Copies the body as it is read. The copy becomes `None` if it is too large.
fn record_body(request: &mut Request) -> Arc<Mutex<Option<Vec<u8>>>> {
    let recorded = Arc::new(Mutex::new(Some(Vec::new())));
    if matches!(*request.method(), Method::POST | Method::PUT | Method::PATCH) {
        let copy = Arc::clone(&recorded);
        let body = request.take_body().into_bytes_stream().inspect(move |chunk| {
            let mut copy = copy.lock();
            match (&mut *copy, chunk) {
                (Some(copy), Ok(chunk)) if copy.len() + chunk.len() <= MAX_BODY_BYTES => {
                    copy.extend_from_slice(chunk);
                }
                _ => *copy = None,
            }
        });
        request.set_body(Body::from_bytes_stream(body));
    }
    recorded
}
