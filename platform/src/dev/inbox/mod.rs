//! The webhook inbox of `yunling dev`. It stands in for a customer's back end, and shows each
//! callback and whether its signature was valid.

use std::collections::VecDeque;
use std::sync::Arc;

use parking_lot::Mutex;
use poem::http::{HeaderMap, StatusCode};
use poem::web::{Data, Html, Json, Path, Query};
use poem::{Body, EndpointExt, IntoEndpoint, Route, get, handler, post};
use serde::{Deserialize, Serialize};
use yunling_app::App;
use yunling_app::secrets::WebhookSecret;
use yunling_domain::Micros;
use yunling_workers::signature;

/// The oldest callbacks are dropped beyond this.
const MAX_CALLBACKS: usize = 500;

/// Our callbacks are far smaller than this.
const MAX_BODY_BYTES: usize = 1 << 20;

/// Shared by the handlers.
pub(crate) struct Inbox {
    app: App,
    secret: WebhookSecret,
    received: Mutex<VecDeque<Received>>,
}

/// One callback as it arrived.
#[derive(Debug, Clone, Serialize)]
struct Received {
    at: Micros,
    name: String,
    webhook_id: String,
    signature: &'static str,
    answered: u16,
    body: serde_json::Value,
}

/// Lets a developer see how a failing receiver is treated.
#[derive(Debug, Deserialize)]
struct Behaviour {
    /// Respond with this status instead of 204.
    status: Option<u16>,
}

impl Inbox {
    /// Creates an empty inbox that checks signatures with `secret` (`whsec_…`).
    pub(crate) fn new(app: App, secret: WebhookSecret) -> Arc<Self> {
        Arc::new(Self { app, secret, received: Mutex::default() })
    }

    /// The routes under `/dev/inbox`.
    pub(crate) fn routes(self: Arc<Self>) -> impl IntoEndpoint {
        Route::new()
            .at("/", get(page).delete(clear))
            .at("/items", get(items))
            .at("/:name", post(receive))
            .data(self)
    }

    fn check_signature(&self, headers: &HeaderMap, body: &[u8]) -> &'static str {
        let header = |name| headers.get(name).and_then(|value| value.to_str().ok());
        let (Some(id), Some(timestamp), Some(signatures)) =
            (header("webhook-id"), header("webhook-timestamp"), header("webhook-signature"))
        else {
            return "absent";
        };
        let now = self.app.clock().now();
        match signature::verify(&self.secret, id, timestamp, signatures, body, now) {
            Ok(()) => "valid",
            Err(_) => "wrong",
        }
    }
}

#[handler]
async fn receive(
    inbox: Data<&Arc<Inbox>>,
    Path(name): Path<String>,
    Query(behaviour): Query<Behaviour>,
    headers: &HeaderMap,
    body: Body,
) -> StatusCode {
    let Ok(bytes) = body.into_bytes_limit(MAX_BODY_BYTES).await else {
        return StatusCode::PAYLOAD_TOO_LARGE;
    };
    let response_status = behaviour
        .status
        .and_then(|status| StatusCode::from_u16(status).ok())
        .unwrap_or(StatusCode::NO_CONTENT);
    let received = Received {
        at: inbox.app.clock().now(),
        name,
        webhook_id: headers
            .get("webhook-id")
            .and_then(|value| value.to_str().ok())
            .unwrap_or_default()
            .to_owned(),
        signature: inbox.check_signature(headers, &bytes),
        answered: response_status.as_u16(),
        body: serde_json::from_slice(&bytes)
            .unwrap_or_else(|_| String::from_utf8_lossy(&bytes).into_owned().into()),
    };
    let mut stored = inbox.received.lock();
    stored.truncate(MAX_CALLBACKS - 1);
    stored.push_front(received);
    response_status
}

#[handler]
fn items(inbox: Data<&Arc<Inbox>>) -> Json<Vec<Received>> {
    Json(inbox.received.lock().iter().cloned().collect())
}

#[handler]
fn clear(inbox: Data<&Arc<Inbox>>) -> StatusCode {
    inbox.received.lock().clear();
    StatusCode::NO_CONTENT
}

#[handler]
fn page() -> Html<&'static str> {
    Html(include_str!("page.html"))
}
