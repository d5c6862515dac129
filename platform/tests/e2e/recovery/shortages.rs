//! Without an RTP port or a working speech provider, calls wait or their batch or campaign pauses.
//! No number is lost.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::time::Duration;

use reqwest::StatusCode;
use serde_json::{Value, json};

use crate::support::audio::speech::{HttpProvider, REJECTED, RETRY_AFTER_S};
use crate::support::centre::merged;
use crate::support::clients::{batch, campaign};
use crate::support::phones::carrier_calls::{assert_no_number_called_twice, carrier_calls};
use crate::support::world::{World, WorldConfig};
use crate::support::{TIMEOUT, ports, until};

/// Returns busy numbers, whose calls end at once.
fn busy_numbers(range: std::ops::Range<usize>) -> Vec<String> {
    range.map(|index| format!("138{index:06}10")).collect()
}

fn text_fields(text: &str) -> Value {
    json!({ "contents": [{ "type": "text", "content": text }] })
}

fn has_stopped(run: &Value) -> bool {
    run["state"] == "paused" || run["state"] == "finished"
}

async fn world_with(provider: &HttpProvider, speech: &Value) -> World {
    let speech = json!({ "speech": merged(provider.settings(), speech) });
    World::start(WorldConfig {
        settings: merged(campaign::any_hour_settings(), &speech),
        ..WorldConfig::default()
    })
    .await
}

async fn assert_dialled_once(world: &World, count: usize) {
    world.carrier().catch_up().await;
    let calls = carrier_calls(&world.carrier().events());
    assert_eq!(calls.len(), count);
    assert_no_number_called_twice(&calls);
}

#[tokio::test]
async fn a_batch_waits_for_rtp_ports() {
    let pairs = ports::pairs(12);
    let settings = json!({ "rtp": { "ports": format!("{}-{}", pairs.start(), pairs.end()) } });
    let world = World::start(WorldConfig { settings, ..WorldConfig::default() }).await;
    let id = batch::send(&world.api, &busy_numbers(0..25), &json!({})).await;
    batch::wait_until(&world.api, &id, "finished", TIMEOUT, has_stopped).await;
    assert_dialled_once(&world, 25).await;
}

#[tokio::test]
async fn a_provider_that_speaks_no_text_pauses_campaigns_and_batches() {
    for (status, reason) in [
        (StatusCode::BAD_REQUEST, "speech_not_set_up"),
        (StatusCode::INTERNAL_SERVER_ERROR, "speech_unavailable"),
    ] {
        let provider = HttpProvider::start().await;
        provider.refuse(Some(status));
        let world = world_with(&provider, &json!({ "retry_s": 1 })).await;
        let api = &world.api;
        let id = campaign::start(api, &busy_numbers(0..20), &text_fields("编号{code}")).await;
        let batch_id = batch::send(api, &busy_numbers(20..25), &text_fields("停水通知")).await;
        for run in [
            campaign::wait_until(api, &id, "paused", TIMEOUT, has_stopped).await,
            batch::wait_until(api, &batch_id, "paused", TIMEOUT, has_stopped).await,
        ] {
            assert_eq!((&run["state"], &run["pauseReason"]), (&json!("paused"), &json!(reason)));
        }
        assert_dialled_once(&world, 0).await;

        provider.refuse(None);
        // An earlier failed request may still pause the run again.
        let has_finished = |run: &Value| run["state"] == "finished" && run["pauseReason"].is_null();
        tokio::time::sleep(Duration::from_secs(1)).await;
        campaign::change(api, &id, "resume").await;
        batch::change(api, &batch_id, "resume").await;
        campaign::wait_until(api, &id, "finished", TIMEOUT, has_finished).await;
        batch::wait_until(api, &batch_id, "finished", TIMEOUT, has_finished).await;
        assert_dialled_once(&world, 25).await;
    }
}

#[tokio::test]
async fn texts_that_a_working_provider_rejects_fail_only_their_rows() {
    let provider = HttpProvider::start().await;
    let world = world_with(&provider, &json!({})).await;
    let id = campaign::start(
        &world.api,
        &busy_numbers(0..10),
        &text_fields(&format!("{REJECTED}{{code}}")),
    )
    .await;
    let run = campaign::wait_until(&world.api, &id, "finished", TIMEOUT, has_stopped).await;
    assert_eq!((&run["state"], &run["counts"]["refused"]), (&json!("finished"), &json!(10)));
}

#[tokio::test]
async fn retry_after_pauses_every_request_to_the_provider() {
    let provider = HttpProvider::start().await;
    provider.refuse(Some(StatusCode::TOO_MANY_REQUESTS));
    let world = world_with(&provider, &json!({ "concurrency": 1 })).await;
    let id = campaign::start(&world.api, &busy_numbers(0..20), &text_fields("编号{code}")).await;
    until("the provider receives a request", || !provider.request_times().is_empty()).await;
    provider.refuse(None);
    campaign::wait_until(&world.api, &id, "finished", TIMEOUT, has_stopped).await;
    assert_dialled_once(&world, 20).await;
    let times = provider.request_times();
    let [first, second] = times.first_chunk().unwrap();
    assert!(*second - *first >= Duration::from_secs(RETRY_AFTER_S), "{:?}", *second - *first);
}
