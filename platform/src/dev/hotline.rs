//! The demo's sample CRM page, and the endpoint that makes the simulated carrier call in.

use std::net::SocketAddr;
use std::time::Duration;

use poem::http::StatusCode;
use poem::web::{Data, Html, Json};
use poem::{EndpointExt, Error, Route, get, handler, post};
use serde::Deserialize;
use serde_json::{Value, json};
use yunling_app::App;
use yunling_carrier_sim::{CallState, Client, Dial};
use yunling_domain::event::EventBody;

use super::demo::{APPLICATION_SID, CALLER_ID, PASSWORD};

const CUSTOMERS: [&str; 3] = ["13800100051", "13918000050", "13602500010"];
const DEFAULT_CALL_MS: u64 = 90_000;
const POLL_INTERVAL: Duration = Duration::from_millis(200);
const MAX_POLLS: usize = 50;

pub(crate) fn routes(carrier: SocketAddr) -> Route {
    Route::new()
        .at("/crm", get(page))
        .at("/crm.json", get(settings))
        .at("/call-in", post(call_in).data(Client::new(carrier)))
}

#[handler]
fn page() -> poem::Result<Html<String>> {
    let missing =
        || Error::from_string("PhoneKit is not built: run `cargo xtask up`", StatusCode::NOT_FOUND);
    Ok(Html(
        String::from_utf8_lossy(&crate::cti::file("/demo/crm.html").ok_or_else(missing)?)
            .into_owned(),
    ))
}

#[handler]
fn settings() -> Json<Value> {
    Json(json!({
        "appSid": APPLICATION_SID,
        "agentNo": "1001",
        "pwd": PASSWORD,
        "hotline": CALLER_ID,
        "customers": CUSTOMERS,
    }))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct CallIn {
    from: Option<String>,
    to: Option<String>,
    #[serde(default)]
    keys: String,
    seconds: Option<u16>,
}

#[handler]
async fn call_in(
    body: poem::Body,
    carrier: Data<&Client>,
    app: Data<&App>,
) -> poem::Result<Json<Value>> {
    let bad = |problem: String| Error::from_string(problem, StatusCode::BAD_REQUEST);
    let CallIn { from, to, keys, seconds } =
        serde_json::from_slice(&body.into_bytes_limit(1_024).await?)
            .map_err(|error| bad(error.to_string()))?;
    let (from, to) = (from.as_deref().unwrap_or(CUSTOMERS[0]), to.as_deref().unwrap_or(CALLER_ID));
    let mut events = app.events().subscribe().ok_or(StatusCode::SERVICE_UNAVAILABLE)?;
    let hang_up_after_ms =
        Some(seconds.map_or(DEFAULT_CALL_MS, |seconds| u64::from(seconds) * 1_000));
    let dial = Dial {
        keys: format!(",{keys}"),
        hang_up_after_ms,
        voice_hz: Some(440),
        beat_ms: Some(500),
        ..Dial::new(app.settings().sip.listen[0].0.address, to)
    };
    carrier.dial(from, dial).await.map_err(|error| bad(error.to_string()))?;
    for _ in 0..MAX_POLLS {
        while let Ok(Ok((conversation, event))) =
            tokio::time::timeout(POLL_INTERVAL, events.recv()).await
        {
            if matches!(event.body, EventBody::Received { .. }) {
                return Ok(Json(json!({ "conversationSid": conversation })));
            }
        }
        if let Ok(status) = carrier.status(from).await
            && status.state == CallState::Ended
        {
            return Err(bad(format!(
                "to: the call was refused with SIP {}",
                status.code.unwrap_or_default()
            )));
        }
    }
    Err(StatusCode::GATEWAY_TIMEOUT.into())
}
