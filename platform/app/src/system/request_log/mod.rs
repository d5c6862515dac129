//! A log of accounts' API requests, for debugging their integrations.
//!
//! The HTTP server [records](RequestLog::record) each exchange without waiting. A separate task
//! ([`run_writer`]) identifies the account, redacts secrets and writes in bulk. Console users'
//! requests are not logged; their changes are in the audit log.

mod compose;
mod identify;
mod rate_limit;
mod writer;

use parking_lot::Mutex;
use tokio::sync::mpsc;
pub use writer::{expire, run_writer};
use yunling_domain::Micros;
use yunling_store::accounts::display_names;
use yunling_store::requests::api_requests;
use yunling_store::requests::api_requests::{ApiRequest, ApiRequestFilter, MAX_SCANNED_ROWS};
use yunling_store::{Page, PageRequest};

use crate::auth::{Granted, ReadAudit};
use crate::secrets::PlainSecret;
use crate::{App, AppError};

/// A few seconds of a busy node's requests. Further ones are dropped and counted.
const QUEUE_CAPACITY: usize = 4_096;

/// An HTTP request and its response.
pub struct Exchange {
    /// The response's `x-request-id`.
    pub id: String,
    /// When the request arrived.
    pub at: Micros,
    pub method: String,
    /// The path and query.
    pub path: String,
    /// The client's address.
    pub address: String,
    pub authorization: Option<PlainSecret>,
    /// The start of the request body, if it is JSON.
    pub request_body: Vec<u8>,
    pub status: u16,
    /// The time until the response started.
    pub latency_ms: u32,
    /// The start of the response body, if it is JSON.
    pub response_body: Vec<u8>,
}

/// The queue of exchanges waiting to be written.
pub struct RequestLog {
    sender: mpsc::Sender<Exchange>,
    /// Held until [`run_writer`] takes it.
    receiver: Mutex<Option<mpsc::Receiver<Exchange>>>,
}

impl Default for RequestLog {
    fn default() -> Self {
        let (sender, receiver) = mpsc::channel(QUEUE_CAPACITY);
        Self { sender, receiver: Mutex::new(Some(receiver)) }
    }
}

impl RequestLog {
    /// Queues an exchange, or drops it if the queue is full.
    pub fn record(&self, exchange: Exchange) {
        if self.sender.try_send(exchange).is_err() {
            count_dropped("queue", 1);
        }
    }
}

fn count_dropped(reason: &'static str, count: u64) {
    metrics::counter!("yunling_request_log_dropped_total", "why" => reason).increment(count);
}

/// Returns one page of the account's logged requests that match the filter, newest first. Each page
/// scans a limited number of rows, so a short or empty page may still have a next one. A request
/// that used an API key comes with the key's label.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid cursor.
pub async fn list(
    app: &App,
    principal: &Granted<ReadAudit>,
    filter: &ApiRequestFilter,
    page: &PageRequest,
) -> Result<Page<(ApiRequest, Option<String>)>, AppError> {
    let (reader, account) = (app.store().reader(), principal.account());
    let found = api_requests::list(reader, account, filter, page, MAX_SCANNED_ROWS).await?;
    let ids: Vec<&str> = found.rows.iter().filter_map(|row| row.credential.as_deref()).collect();
    let labels = display_names::of_api_keys(reader, account, &ids).await?;
    let rows = found.rows.into_iter().map(|request| {
        let label = request.credential.as_ref().and_then(|id| labels.get(id)).cloned();
        (request, label)
    });
    Ok(Page { rows: rows.collect(), next: found.next })
}
