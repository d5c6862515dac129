//! A customer's HTTP server that collects callbacks, and whose response can change during a test.
//! HTTP/1.1 is written by hand, because the server must misbehave in ways that a library forbids.

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};

use parking_lot::Mutex;
use serde_json::Value;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Notify, watch};
use tokio::task::JoinHandle;

/// Long enough for a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

/// How the server responds to a callback.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ResponseMode {
    Status(u16),
    /// 200 with this body.
    Body(String),
    /// This status, extra header lines and body. Then closes the connection.
    Reply(u16, &'static str, &'static str),
    /// This status with `Retry-After`, in seconds.
    RetryAfter(u16, u32),
    /// No response until the client gives up.
    Hang,
    /// Resets the connection.
    Reset,
    /// 302 to another address.
    Redirect(String),
    /// 200 after this delay.
    Slow(Duration),
    /// 200, but a byte at a time with this pause after each.
    Trickle(Duration),
    /// 200 at once, then a body that arrives a byte at a time, without end.
    EndlessBody,
    /// 200 with an 8 MiB body.
    HugeBody,
    /// 200 after [`CustomerServer::release`].
    Held,
}

pub const OK: ResponseMode = ResponseMode::Reply(200, "", "thanks");
pub const SERVER_ERROR: ResponseMode = ResponseMode::Reply(500, "", "server error");

/// Returns a callback URL that refuses connections.
pub fn unreachable_url() -> String {
    format!("http://{}/cdr", yunling_test_ports::tcp_address())
}

/// A received callback.
#[derive(Debug, Clone)]
pub struct Callback {
    pub method: String,
    pub path: String,
    /// Names are in lower case.
    pub headers: HashMap<String, String>,
    pub body: Vec<u8>,
    pub at: Instant,
    /// Wall-clock time, for verifying the signature.
    pub received_at: SystemTime,
    /// How the server responded.
    pub response: ResponseMode,
}

impl Callback {
    /// Returns a header's value, or `""` if it is absent.
    pub fn header(&self, name: &str) -> &str {
        self.headers.get(name).map_or("", String::as_str)
    }

    /// The event ID, which is the same in every retry.
    pub fn id(&self) -> &str {
        self.header("webhook-id")
    }

    pub fn json(&self) -> Value {
        serde_json::from_slice(&self.body).expect("a callback's body is JSON")
    }

    /// Returns a string field of the body, or `""` if it is absent.
    pub fn field(&self, name: &str) -> String {
        self.json()[name].as_str().unwrap_or_default().to_owned()
    }
}

/// The server; stops when dropped.
pub struct CustomerServer {
    pub address: SocketAddr,
    shared: Arc<Shared>,
    server: JoinHandle<()>,
}

struct Shared {
    mode: Mutex<ResponseMode>,
    callbacks: Mutex<Vec<Callback>>,
    /// The number of callbacks received.
    count: watch::Sender<usize>,
    is_listening: watch::Sender<bool>,
    release: Notify,
}

impl CustomerServer {
    /// Starts a server on a free port. It responds with 200.
    pub async fn start() -> Self {
        Self::start_with(ResponseMode::Status(200)).await
    }

    /// Starts a server on a free port, with this response.
    pub async fn start_with(mode: ResponseMode) -> Self {
        // Reserved, because retries keep arriving after the server stops.
        let address = yunling_test_ports::tcp_address();
        let listener = TcpListener::bind(address).await.expect("a reserved port");
        let shared = Arc::new(Shared {
            mode: Mutex::new(mode),
            callbacks: Mutex::new(Vec::new()),
            count: watch::Sender::new(0),
            is_listening: watch::Sender::new(true),
            release: Notify::new(),
        });
        let server = tokio::spawn(serve(listener, address, Arc::clone(&shared)));
        Self { address, shared, server }
    }

    /// Returns the URL of `path`, which begins with `/`.
    pub fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.address)
    }

    /// Returns a typical callback URL, with a path and a query.
    pub fn cdr_url(&self) -> String {
        self.url("/cdr?key=1")
    }

    /// Sets the response for all later callbacks.
    pub fn respond_with(&self, mode: ResponseMode) {
        *self.shared.mode.lock() = mode;
    }

    /// Sends one response that [`ResponseMode::Held`] is holding back.
    pub fn release(&self) {
        self.shared.release.notify_one();
    }

    /// Closes the port and every connection.
    pub fn stop_listening(&self) {
        self.shared.is_listening.send_replace(false);
    }

    /// Listens again on the same port.
    pub fn resume_listening(&self) {
        self.shared.is_listening.send_replace(true);
    }

    /// The number of callbacks so far, including retries.
    pub fn count(&self) -> usize {
        self.shared.callbacks.lock().len()
    }

    /// Every callback so far, including retries.
    pub fn callbacks(&self) -> Vec<Callback> {
        self.shared.callbacks.lock().clone()
    }

    /// The callbacks whose body has this field value, such as `("callid", …)`.
    pub fn callbacks_with(&self, field: &str, value: &str) -> Vec<Callback> {
        let mut callbacks = self.callbacks();
        callbacks.retain(|callback| callback.field(field) == value);
        callbacks
    }

    /// Waits for the first callback of a request.
    pub async fn wait_for_result(&self, request_id: &str) -> Callback {
        self.wait_until(&format!("callback of {request_id}"), TIMEOUT, |callbacks| {
            callbacks.iter().find(|callback| callback.field("requestid") == request_id).cloned()
        })
        .await
    }

    /// Waits for `count` callbacks, including retries.
    pub async fn wait_for_count(&self, count: usize, timeout: Duration) -> Vec<Callback> {
        self.wait_until(&format!("{count} callbacks"), timeout, |callbacks| {
            (callbacks.len() >= count).then(|| callbacks.to_vec())
        })
        .await
    }

    /// Waits until `find` returns a value for the callbacks so far.
    pub async fn wait_until<T>(
        &self,
        name: &str,
        timeout: Duration,
        mut find: impl FnMut(&[Callback]) -> Option<T>,
    ) -> T {
        let mut count = self.shared.count.subscribe();
        let deadline = tokio::time::Instant::now() + timeout;
        loop {
            if let Some(found) = find(&self.shared.callbacks.lock()) {
                return found;
            }
            if tokio::time::timeout_at(deadline, count.changed()).await.is_err() {
                let callbacks = self.callbacks();
                let bodies =
                    callbacks.iter().map(|callback| String::from_utf8_lossy(&callback.body));
                panic!("no {name} within {timeout:?}; came: {:#?}", bodies.collect::<Vec<_>>());
            }
        }
    }
}

impl Drop for CustomerServer {
    fn drop(&mut self) {
        self.server.abort();
        self.stop_listening();
    }
}

async fn serve(listener: TcpListener, address: SocketAddr, shared: Arc<Shared>) {
    let mut is_listening = shared.is_listening.subscribe();
    let mut listener = Some(listener);
    loop {
        if !*is_listening.borrow_and_update() {
            listener = None;
            // The sender lives in `shared`, which this task holds.
            let _ = is_listening.changed().await;
            continue;
        }
        if listener.is_none() {
            listener = Some(TcpListener::bind(address).await.expect("its port is still free"));
        }
        let Some(listening) = &listener else { continue };
        tokio::select! {
            _ = is_listening.changed() => {}
            accepted = listening.accept() => {
                let (stream, _) = accepted.expect("a listener accepts");
                let (shared, mut is_listening) = (Arc::clone(&shared), is_listening.clone());
                tokio::spawn(async move {
                    tokio::select! {
                        () = serve_connection(stream, &shared) => {}
                        _ = is_listening.wait_for(|is_listening| !is_listening) => {}
                    }
                });
            }
        }
    }
}

/// Serves requests on one connection until it closes.
async fn serve_connection(mut stream: TcpStream, shared: &Shared) {
    let mut buffer = Vec::new();
    while let Some(mut callback) = read_request(&mut stream, &mut buffer).await {
        let mode = shared.mode.lock().clone();
        callback.response = mode.clone();
        let count = {
            let mut callbacks = shared.callbacks.lock();
            callbacks.push(callback);
            callbacks.len()
        };
        shared.count.send_replace(count);
        let sent = match mode {
            ResponseMode::Status(status) => respond(&mut stream, status, "", "").await,
            ResponseMode::RetryAfter(status, seconds) => {
                respond(&mut stream, status, &format!("Retry-After: {seconds}\r\n"), "").await
            }
            ResponseMode::Redirect(to) => {
                respond(&mut stream, 302, &format!("Location: {to}\r\n"), "").await
            }
            ResponseMode::Slow(time) => {
                tokio::time::sleep(time).await;
                respond(&mut stream, 200, "", "").await
            }
            ResponseMode::Held => {
                shared.release.notified().await;
                respond(&mut stream, 200, "", "").await
            }
            ResponseMode::Body(body) => respond(&mut stream, 200, "", &body).await,
            ResponseMode::HugeBody => respond(&mut stream, 200, "", &"x".repeat(8 << 20)).await,
            ResponseMode::EndlessBody => send_endless_body(&mut stream).await,
            ResponseMode::Trickle(pause) => send_slowly(&mut stream, pause).await,
            ResponseMode::Reply(status, headers, body) => {
                let headers = format!("Connection: close\r\n{headers}");
                let _ = respond(&mut stream, status, &headers, body).await;
                return;
            }
            ResponseMode::Hang => {
                // A waiting client sends nothing more, so this read ends when it gives up.
                let _ = stream.read(&mut [0; 64]).await;
                return;
            }
            ResponseMode::Reset => {
                // Closing without lingering sends RST.
                let _ = stream.set_zero_linger();
                return;
            }
        };
        if sent.is_err() {
            return;
        }
    }
}

async fn respond(stream: &mut TcpStream, status: u16, headers: &str, body: &str) -> io::Result<()> {
    let length = body.len();
    let response =
        format!("HTTP/1.1 {status} Test\r\n{headers}Content-Length: {length}\r\n\r\n{body}");
    stream.write_all(response.as_bytes()).await
}

async fn send_slowly(stream: &mut TcpStream, pause: Duration) -> io::Result<()> {
    for byte in b"HTTP/1.1 200 Test\r\nContent-Length: 0\r\n\r\n" {
        stream.write_all(std::slice::from_ref(byte)).await?;
        tokio::time::sleep(pause).await;
    }
    Ok(())
}

async fn send_endless_body(stream: &mut TcpStream) -> io::Result<()> {
    stream.write_all(b"HTTP/1.1 200 Test\r\nContent-Length: 100000\r\n\r\n").await?;
    loop {
        stream.write_all(b".").await?;
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

/// Reads the next request. Returns `None` once the connection is closed.
#[expect(clippy::disallowed_methods, reason = "a test server has no Clock port")]
async fn read_request(stream: &mut TcpStream, buffer: &mut Vec<u8>) -> Option<Callback> {
    const HEAD_END: &[u8] = b"\r\n\r\n";
    let head_length = loop {
        if let Some(at) = buffer.windows(HEAD_END.len()).position(|window| window == HEAD_END) {
            break at + HEAD_END.len();
        }
        read_more(stream, buffer).await?;
    };
    let head =
        String::from_utf8(buffer[..head_length].to_vec()).expect("the request head is ASCII");
    let mut lines = head.trim_end().split("\r\n");
    let mut request_line = lines.next()?.split(' ');
    let (method, path) = (request_line.next()?.to_owned(), request_line.next()?.to_owned());
    let headers: HashMap<String, String> = lines
        .filter_map(|line| line.split_once(':'))
        .map(|(name, value)| (name.trim().to_ascii_lowercase(), value.trim().to_owned()))
        .collect();
    let length = headers.get("content-length");
    let length: usize = length.map_or(0, |value| value.parse().expect("a length"));
    while buffer.len() < head_length + length {
        read_more(stream, buffer).await?;
    }
    let rest = buffer.split_off(head_length + length);
    let body = buffer.split_off(head_length);
    *buffer = rest;
    Some(Callback {
        method,
        path,
        headers,
        body,
        at: Instant::now(),
        received_at: SystemTime::now(),
        response: ResponseMode::Status(200),
    })
}

async fn read_more(stream: &mut TcpStream, buffer: &mut Vec<u8>) -> Option<()> {
    let mut chunk = [0; 4_096];
    let count = stream.read(&mut chunk).await.ok()?;
    buffer.extend_from_slice(&chunk[..count]);
    (count > 0).then_some(())
}
