//! Discards the part of a request body that its handler did not read.
//!
//! Closing a socket with unread data resets the connection. Most clients send the whole body before
//! they read, so they would report a broken pipe instead of the 413 or 401.

use std::io;
use std::sync::Arc;
use std::task::{Poll, ready};
use std::time::Duration;

use bytes::Bytes;
use futures_util::StreamExt as _;
use futures_util::stream::{self, BoxStream};
use parking_lot::Mutex;
use poem::http::{HeaderValue, header};
use poem::{Body, Request, Response};
use tokio::time::timeout;

/// Beyond any of these limits, the connection is closed.
const MAX_BYTES: usize = 512 << 20;
const MAX_DURATION: Duration = Duration::from_secs(120);
const MAX_PAUSE: Duration = Duration::from_secs(5);

type Chunks = BoxStream<'static, io::Result<Bytes>>;

/// A second owner of a request's body, which outlives the handler.
pub(crate) struct SharedBody {
    /// `None` once the body has ended.
    rest: Arc<Mutex<Option<Chunks>>>,
    expects_continue: bool,
    is_java: bool,
}

impl SharedBody {
    /// Returns `None` for a request without a body.
    pub(crate) fn new(request: &mut Request) -> Option<Self> {
        let body = Some(request.take_body()).filter(|body| !body.is_empty())?;
        let rest = Arc::new(Mutex::new(Some(body.into_bytes_stream().boxed())));
        let shared = Arc::clone(&rest);
        request.set_body(Body::from_bytes_stream(stream::poll_fn(move |cx| {
            let mut rest = shared.lock();
            let Some(chunks) = rest.as_mut() else { return Poll::Ready(None) };
            let chunk = ready!(chunks.poll_next_unpin(cx));
            if chunk.is_none() {
                *rest = None;
            }
            Poll::Ready(chunk)
        })));
        Some(Self {
            rest,
            expects_continue: request.headers().contains_key(header::EXPECT),
            is_java: request
                .header(header::USER_AGENT)
                .is_some_and(|agent| agent.starts_with("Java")),
        })
    }

    /// Reads the rest in the background. The response does not wait, so a client that listens while
    /// it sends can stop early.
    pub(crate) async fn discard_rest(self, response: &mut Response) {
        let Some(mut rest) = self.rest.lock().take() else { return };
        if self.expects_continue && self.is_java {
            // Java 17's clients hang or throw unless 100 Continue comes first. Reading sends it.
            let _ = timeout(MAX_PAUSE, rest.next()).await;
        } else if self.expects_continue {
            // The client may skip the body, and its next request would be taken for it.
            response.headers_mut().insert(header::CONNECTION, HeaderValue::from_static("close"));
        }
        tokio::spawn(timeout(MAX_DURATION, discard(rest)));
    }
}

async fn discard(mut chunks: Chunks) {
    let mut bytes = 0;
    while bytes < MAX_BYTES
        && let Ok(Some(Ok(chunk))) = timeout(MAX_PAUSE, chunks.next()).await
    {
        bytes += chunk.len();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn gives_up_on_an_endless_or_stalled_body() {
        let endless = stream::repeat(Bytes::from(vec![0; 1 << 20])).map(Ok).boxed();
        for chunks in [endless, stream::pending().boxed()] {
            assert!(timeout(MAX_PAUSE * 2, discard(chunks)).await.is_ok());
        }
    }
}
