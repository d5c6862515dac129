//! Callback deliveries, read through the tenant's API.

use std::time::{Duration, Instant};

use reqwest::Method;
use serde_json::{Value, json};

use super::api::Api;
use crate::support::POLL_INTERVAL;

const PATH: &str = "/api/v1/callback-deliveries";

/// Returns the delivery of a request's result callback, with its attempts, or `None` before the
/// call has ended.
pub(crate) async fn for_request(api: &Api, request_id: &str) -> Option<Value> {
    let page = api.get(&format!("{PATH}?limit=500")).await;
    assert_eq!(page.status, 200, "deliveries are listed: {page:?}");
    let deliveries = page.body["deliveries"].as_array().expect("a page has deliveries");
    let found = deliveries.iter().find(|delivery| {
        let body: Value = serde_json::from_str(delivery["body"].as_str().unwrap_or_default())
            .expect("a delivery's body is JSON");
        body["requestid"] == request_id
    })?;
    let id = found["id"].as_str().expect("a delivery has an id");
    let detail = api.get(&format!("{PATH}/{id}")).await;
    assert_eq!(detail.status, 200, "a delivery is shown: {detail:?}");
    Some(detail.body)
}

/// Polls until the delivery of a request's result callback satisfies `condition`.
pub(crate) async fn wait_for(
    api: &Api,
    request_id: &str,
    name: &str,
    timeout: Duration,
    mut condition: impl FnMut(&Value) -> bool,
) -> Value {
    let deadline = Instant::now() + timeout;
    loop {
        let delivery = for_request(api, request_id).await;
        if let Some(delivery) = delivery.as_ref().filter(|delivery| condition(delivery)) {
            return delivery.clone();
        }
        assert!(
            Instant::now() < deadline,
            "no {name} of {request_id} within {timeout:?}: {delivery:#?}"
        );
        tokio::time::sleep(POLL_INTERVAL * 10).await;
    }
}

/// A delivery's attempts, oldest first.
pub(crate) fn attempts(delivery: &Value) -> &[Value] {
    delivery["attempts"].as_array().map_or(&[], Vec::as_slice)
}

pub(crate) async fn resend(api: &Api, delivery: &Value) {
    let id = delivery["id"].as_str().expect("a delivery has an id");
    let reply = api.send(Method::POST, &format!("{PATH}/{id}/resend"), None).await;
    assert_eq!((reply.status, &reply.body["resent"]), (200, &json!(1)), "{reply:?}");
}

/// Resends all deliveries in this state and returns their number.
pub(crate) async fn resend_all(api: &Api, state: &str) -> u64 {
    let range = json!({ "since": "2020-01-01T00:00:00Z", "state": state });
    let reply = api.send(Method::POST, &format!("{PATH}/resend"), Some(&range)).await;
    assert_eq!(reply.status, 200, "{reply:?}");
    reply.body["resent"].as_u64().expect("the response has a `resent` count")
}
