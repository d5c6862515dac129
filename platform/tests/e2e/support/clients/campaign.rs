//! Campaign helpers: definition, number list and progress.

use std::time::{Duration, Instant};

use reqwest::Method;
use serde_json::{Value, json};

use super::api::Api;
use crate::support::POLL_INTERVAL;
use crate::support::node::merge;
use crate::support::tenant::APPID;

/// Returns settings that allow campaigns at any hour and shorten the DTMF window.
pub(crate) fn any_hour_settings() -> Value {
    let hours = json!({ "from": "00:00", "to": "24:00" });
    json!({ "calls": { "campaign_hours": hours, "key_window_ms": 1_000 } })
}

/// Limits the trunk to `count` concurrent calls, with effectively no rate limit.
pub(crate) fn limit_channels(count: u32) -> impl Fn(&mut Value) {
    move |document| {
        document["trunks"][0]["max_calls"] = json!(count);
        document["trunks"][0]["max_cps"] = json!(1_000);
    }
}

/// Creates a campaign with `fields` merged over its definition, and returns its ID. Each number has
/// its own code, and its row index in the userdata.
pub(crate) async fn create(api: &Api, numbers: &[String], fields: &Value) -> String {
    let mut body = json!({
        "name": "test", "appid": APPID, "times": 1, "finishkey": "1",
        "contents": [{ "type": "digits", "content": "{code}" }],
    });
    merge(&mut body, fields);
    let created = api.send(Method::POST, "/api/v1/campaigns", Some(&body)).await;
    assert_eq!(created.status, 201, "{created:?}");
    let id = created.body["progress"]["campaignId"].as_str().unwrap().to_owned();
    let rows: String =
        numbers.iter().enumerate().map(|(n, to)| format!("{to},{n},row {n}\n")).collect();
    let path = format!("/api/v1/campaigns/{id}/numbers");
    let list = api.upload(Method::PUT, &path, &format!("number,code,userdata\n{rows}")).await;
    assert_eq!(list.body["total"], numbers.len(), "{list:?}");
    id
}

/// Creates and starts a campaign.
pub(crate) async fn start(api: &Api, numbers: &[String], fields: &Value) -> String {
    let id = create(api, numbers, fields).await;
    change(api, &id, "start").await;
    id
}

/// Starts, pauses, resumes or cancels a campaign.
pub(crate) async fn change(api: &Api, id: &str, action: &str) {
    let reply = api.send(Method::POST, &format!("/api/v1/campaigns/{id}/{action}"), None).await;
    assert_eq!(reply.status, 200, "{action}: {reply:?}");
}

/// Polls until the campaign's progress satisfies `condition`, asserting each time that its counts
/// add up. `name` appears in the failure message.
pub(crate) async fn wait_until(
    api: &Api,
    id: &str,
    name: &str,
    timeout: Duration,
    condition: impl Fn(&Value) -> bool,
) -> Value {
    let deadline = Instant::now() + timeout;
    loop {
        let reply = api.get(&format!("/api/v1/campaigns/{id}")).await;
        let progress = &reply.body["progress"];
        let counts = progress["counts"].as_object().unwrap();
        let sum: u64 = counts.values().map(|count| count.as_u64().unwrap()).sum();
        assert_eq!(progress["total"], sum, "the counts add up: {progress}");
        if condition(progress) {
            return progress.clone();
        }
        assert!(Instant::now() < deadline, "not {name} within {timeout:?}: {progress}");
        tokio::time::sleep(POLL_INTERVAL * 5).await;
    }
}
