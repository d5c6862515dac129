//! The log of the requests that accounts' programs make, for whoever looks for a mistake in them.
//!
//! The HTTP server [notes](RequestLog::note) what went by; nothing waits for that. A task of its own
//! finds out whose it was, takes secrets out and writes it down in bulk ([`keep`]). Requests of people
//! in the console are not logged: what they change stands in the audit log.

mod compose;
mod keep;
mod list;
mod pace;
mod who;

pub use keep::{expire, keep};
pub use list::run as list;

use crate::secrets::Plain;
use parking_lot::Mutex;
use tokio::sync::mpsc;
use yunling_domain::Micros;

/// Requests that may wait to be written: some seconds of a busy node. What comes beyond is dropped and
/// counted.
const QUEUE: usize = 4_096;

/// An exchange that went by.
pub struct Exchange {
    /// The answer's `x-request-id`.
    pub id: String,
    /// When the request came.
    pub at: Micros,
    /// Its HTTP method.
    pub method: String,
    /// Its path with the query.
    pub path: String,
    /// From where it came.
    pub address: String,
    /// Its `Authorization` header.
    pub authorization: Option<Plain>,
    /// The beginning of its body, where that is JSON.
    pub request_body: Vec<u8>,
    /// The HTTP status of the answer.
    pub status: u16,
    /// Until the answer began.
    pub latency_ms: u32,
    /// The beginning of the answer, where that is JSON.
    pub response_body: Vec<u8>,
}

/// Where exchanges are noted.
pub struct RequestLog {
    noted: mpsc::Sender<Exchange>,
    /// Until somebody [keeps](keep) them.
    unread: Mutex<Option<mpsc::Receiver<Exchange>>>,
}

impl Default for RequestLog {
    fn default() -> Self {
        let (noted, unread) = mpsc::channel(QUEUE);
        Self { noted, unread: Mutex::new(Some(unread)) }
    }
}

impl RequestLog {
    /// Notes an exchange, or drops it where too many wait.
    pub fn note(&self, exchange: Exchange) {
        if self.noted.try_send(exchange).is_err() {
            dropped("queue", 1);
        }
    }
}

fn dropped(why: &'static str, count: u64) {
    metrics::counter!("yunling_request_log_dropped_total", "why" => why).increment(count);
}
