//! Forwards HTTP requests to other nodes.
//!
//! A request runs here first. If its use case names another node ([`request_forward`]), it is sent
//! there unchanged, with the client's own credentials and a token that proves it comes from a node.

use std::cell::RefCell;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use aws_lc_rs::hmac;
use futures_util::{StreamExt as _, TryStreamExt as _};
use parking_lot::Mutex;
use poem::http::{HeaderMap, HeaderName, HeaderValue, Method, header};
use poem::{Body, Endpoint, IntoResponse as _, PathPattern, Request, Response};
use yunling_app::App;
use yunling_app::ports::Nodes as _;

use super::Cluster;
use crate::http::{RequestId, client_address};

/// `<token> <hops> <client address> <request ID>`
const HEADER: HeaderName = HeaderName::from_static("yunling-node");
const KEY_PURPOSE: &str = "requests between nodes";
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

/// The metadata that a forwarded request carries.
#[derive(Debug, Clone, Default)]
pub(crate) struct Forwarded {
    pub(crate) hops: u8,
    pub(crate) client: Option<IpAddr>,
    pub(crate) request_id: String,
}

impl Forwarded {
    /// Returns the metadata if the request comes from a node of this cluster.
    pub(crate) fn verify(app: &App, request: &Request) -> Option<Self> {
        let header = request.header(HEADER)?;
        Self::parse(header, &signing_key(app), &app.settings().node.0.to_string())
    }

    /// Parses and verifies a header addressed to `node`.
    fn parse(header: &str, key: &hmac::Key, node: &str) -> Option<Self> {
        let mut fields = header.split(' ');
        let token = hex::decode(fields.next()?).ok()?;
        hmac::verify(key, node.as_bytes(), &token).ok()?;
        Some(Self {
            hops: fields.next()?.parse().ok()?,
            client: fields.next().and_then(|address| address.parse().ok()),
            request_id: fields.next().unwrap_or_default().to_owned(),
        })
    }

    /// Builds the metadata for forwarding `request`.
    pub(crate) fn from_request(request: &Request) -> Self {
        Self {
            hops: request.data::<Self>().map_or(0, |forwarded| forwarded.hops),
            client: client_address(request),
            request_id: request.data::<RequestId>().map(ToString::to_string).unwrap_or_default(),
        }
    }

    /// Runs a future as part of this request. Also returns the node that it asked to forward to.
    pub(crate) async fn scope<T>(&self, work: impl Future<Output = T>) -> (T, Option<String>) {
        let work = async { (work.await, CURRENT.with(|(_, node)| node.take())) };
        CURRENT.scope((self.hops, RefCell::default()), work).await
    }
}

fn signing_key(app: &App) -> hmac::Key {
    hmac::Key::new(hmac::HMAC_SHA256, &app.keyring().derive(KEY_PURPOSE))
}

/// Returns how many times the current request has been forwarded.
pub(super) fn hops() -> u8 {
    CURRENT.try_with(|(hops, _)| *hops).unwrap_or(0)
}

/// Asks for the current request to be forwarded. Returns false if it cannot be.
pub(super) fn request_forward(node: &str) -> bool {
    let set = CURRENT.try_with(|(hops, next)| {
        *next.borrow_mut() = Some(node.to_owned()).filter(|_| *hops < MAX_HOPS);
        *hops < MAX_HOPS
    });
    set.unwrap_or(false)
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
        Ok(Self { http, key: signing_key(app) })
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
        let token = hex::encode(hmac::sign(&self.client.key, node.as_bytes()));
        let client = from.client.map(|address| address.to_string()).unwrap_or_default();
        let value = format!("{token} {} {client} {}", from.hops + 1, from.request_id);
        headers.insert(HEADER, HeaderValue::try_from(value.trim_end()).ok()?);
        for name in [header::CONTENT_LENGTH, header::TRANSFER_ENCODING, header::EXPECT] {
            headers.remove(name);
        }
        let request = self.client.http.request(method, format!("{url}{path}"));
        let sent =
            tokio::time::timeout(RESPONSE_TIMEOUT, request.headers(headers).body(body).send());
        let response = match sent.await {
            Ok(sent) => {
                sent.map_err(|error| format!("{:#}", anyhow::Error::new(error.without_url())))
            }
            Err(_) => Err("timed out".to_owned()),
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
    let cluster = request.data::<Arc<Cluster>>().filter(|cluster| cluster.has_peers()).cloned();
    let Some(cluster) = cluster else {
        return Ok(inner.call(request).await?.into_response());
    };
    let (mut outgoing, body) = (Outgoing::from_request(&request), record_body(&mut request));
    let handled =
        async { inner.call(request).await.map(|node_response| node_response.into_response()) };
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

#[cfg(test)]
mod tests {
    use yunling_fuzz::{Limits, Target};

    use super::*;

    #[test]
    fn a_header_is_accepted_only_with_this_nodes_token() {
        let key = hmac::Key::new(hmac::HMAC_SHA256, b"test");
        let [local_response, other] =
            ["1", "2"].map(|node| hex::encode(hmac::sign(&key, node.as_bytes())));
        let seeds = [
            format!("{local_response} 1 192.0.2.1 id"),
            format!("{local_response} 2"),
            format!("{other} 1"),
        ];
        let hops = seeds.each_ref().map(|seed| Some(Forwarded::parse(seed, &key, "1")?.hops));
        assert_eq!(hops, [Some(1), Some(2), None]);
        let target = Target {
            name: "node_header",
            cargo_args: "test -p yunling --lib cluster::forward",
            seeds: seeds.map(String::into_bytes).to_vec(),
            dictionary: &[" ", "255", "256", "-1", "::1", "\t"],
            max_len: 8 * 1024,
            limits: Limits { cpu_ms: 500, fixed_bytes: 1 << 16, bytes_per_byte: 16 },
        };
        target.run(|input| {
            let header = String::from_utf8_lossy(input);
            let read = Forwarded::parse(&header, &key, "1")?;
            assert!(header.to_ascii_lowercase().starts_with(&format!("{local_response} ")));
            Some((read.hops, read.client.is_some(), read.request_id.is_empty()))
        });
    }
}
