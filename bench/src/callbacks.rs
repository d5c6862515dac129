//! A customer's callback server. It counts callbacks and responds with 200 at once.

use std::collections::{HashMap, HashSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Instant;

use anyhow::{Context as _, Result};
use parking_lot::Mutex;
use serde_json::Value;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};

/// Yunling's callbacks are never longer than this.
const MAX_REQUEST_BYTES: usize = 64 * 1_024;
const OK: &[u8] = b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";

/// The callbacks received so far.
#[derive(Default)]
pub(crate) struct Callbacks {
    calls: Mutex<HashSet<String>>,
    /// The time of the first callback for each number.
    pub(crate) first_at: Mutex<HashMap<String, Instant>>,
    /// The number of callbacks, including duplicates.
    pub(crate) total: AtomicUsize,
    /// The number of calls that were answered and played their prompt.
    pub(crate) delivered: AtomicUsize,
}

impl Callbacks {
    /// Returns the number of distinct calls with a callback.
    pub(crate) fn call_count(&self) -> usize {
        self.calls.lock().len()
    }

    fn record(&self, body: &[u8]) {
        self.total.fetch_add(1, Ordering::Relaxed);
        let Ok(body) = serde_json::from_slice::<Value>(body) else { return };
        let text = |field: &str| body[field].as_str().unwrap_or_default().to_owned();
        self.first_at.lock().entry(text("to")).or_insert_with(Instant::now);
        if self.calls.lock().insert(text("callid")) && text("result") == "0" {
            self.delivered.fetch_add(1, Ordering::Relaxed);
        }
    }
}

/// Starts the server, which runs until the runtime shuts down.
pub(crate) async fn listen(address: SocketAddr) -> Result<Arc<Callbacks>> {
    let listener =
        TcpListener::bind(address).await.with_context(|| format!("cannot listen on {address}"))?;
    let callbacks = Arc::new(Callbacks::default());
    let shared = Arc::clone(&callbacks);
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(serve(stream, Arc::clone(&shared)));
        }
    });
    Ok(callbacks)
}

/// Serves one connection until the client closes it or sends something other than HTTP.
async fn serve(mut stream: TcpStream, callbacks: Arc<Callbacks>) {
    let mut buffer = Vec::new();
    loop {
        let Some((head, length)) = message_lengths(&buffer) else {
            if buffer.len() > MAX_REQUEST_BYTES
                || stream.read_buf(&mut buffer).await.unwrap_or(0) == 0
            {
                return;
            }
            continue;
        };
        callbacks.record(&buffer[head..head + length]);
        buffer.drain(..head + length);
        if stream.write_all(OK).await.is_err() {
            return;
        }
    }
}

/// Returns the head and body lengths of the first HTTP message, or `None` if it is incomplete.
pub(crate) fn message_lengths(buffer: &[u8]) -> Option<(usize, usize)> {
    let head = buffer.windows(4).position(|window| window == b"\r\n\r\n")? + 4;
    let text = std::str::from_utf8(&buffer[..head]).ok()?;
    let length = text
        .lines()
        .filter_map(|line| line.split_once(':'))
        .find(|(name, _)| name.eq_ignore_ascii_case("content-length"))
        .map_or(Some(0), |(_, value)| value.trim().parse().ok())?;
    (buffer.len() >= head + length).then_some((head, length))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn message_is_complete_once_its_body_arrives() {
        for (text, expected) in [
            ("POST / HTTP/1.1\r\n", None),
            ("POST / HTTP/1.1\r\n\r\n", Some((19, 0))),
            ("POST / HTTP/1.1\r\ncontent-length: 2\r\n\r\n{", None),
            ("POST / HTTP/1.1\r\ncontent-length: 2\r\n\r\n{}POST", Some((38, 2))),
        ] {
            assert_eq!(message_lengths(text.as_bytes()), expected, "{text:?}");
        }
    }

    #[test]
    fn repeats_count_once() {
        let callbacks = Callbacks::default();
        for body in [r#"{"callid":"CA1","result":"0"}"#, r#"{"callid":"CA2","result":"1"}"#] {
            callbacks.record(body.as_bytes());
            callbacks.record(body.as_bytes());
        }
        assert_eq!(callbacks.call_count(), 2);
        assert_eq!(callbacks.total.load(Ordering::Relaxed), 4);
        assert_eq!(callbacks.delivered.load(Ordering::Relaxed), 1);
    }
}
