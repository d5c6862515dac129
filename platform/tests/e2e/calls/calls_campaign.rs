//! Campaigns over real SIP and RTP: one call and one result per number, the do-not-call list, and
//! pausing.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::BTreeSet;

use reqwest::Method;
use serde_json::json;

use crate::support::TIMEOUT;
use crate::support::clients::api::notice_body;
use crate::support::clients::batch;
use crate::support::clients::batch::by_number;
use crate::support::clients::campaign::{
    any_hour_settings, change, limit_channels, start, wait_until,
};
use crate::support::clients::operator::Operator;
use crate::support::customer::Verify as _;
use crate::support::phones::carrier_calls::{assert_no_number_called_twice, carrier_calls};
use crate::support::phones::handsets::{CALLEE_HZ, Handset};
use crate::support::tenant::ACCOUNT;
use crate::support::world::{World, WorldConfig};

/// Simulated handset behaviours (number suffixes), with the campaign count that each adds to.
const BEHAVIOURS: [(&str, &str); 5] = [
    ("01", "confirmed"),
    ("00", "answered"),
    ("10", "busy"),
    ("12", "declined"),
    ("13", "noSuchNumber"),
];
const NUMBERS: usize = 60;

fn notices_path() -> String {
    format!("/Accounts/{ACCOUNT}/VoiceNotices")
}

fn number(index: usize, behaviour: &str) -> String {
    format!("138{index:06}{behaviour}")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_number_is_called_and_counted() {
    // Late enough for a busy node to have handled the answer.
    let carriers: &[&[&str]] = &[&["--press-after-ms", "1500"]];
    let config =
        WorldConfig { settings: any_hour_settings(), carriers, tenant: Some(&limit_channels(500)) };
    let world = World::start(config).await;
    let numbers: Vec<String> =
        (0..NUMBERS).map(|index| number(index, BEHAVIOURS[index % BEHAVIOURS.len()].0)).collect();
    // The message must outlast the key press.
    let contents = json!([{ "type": "digits", "content": "12345678{code}" }]);
    let fields = json!({ "contents": contents, "finishedUrl": world.customer.url("/over") });
    let id = start(&world.api, &numbers, &fields).await;
    let done = wait_until(&world.api, &id, "finished", TIMEOUT, |progress| {
        progress["state"] == "finished"
    })
    .await;
    for (_, name) in BEHAVIOURS {
        assert_eq!(done["counts"][name], NUMBERS / BEHAVIOURS.len(), "{name}: {done}");
    }
    assert_eq!(done["calls"], NUMBERS, "{done}");

    // One callback per number, and one for the campaign.
    let callbacks = world.customer.wait_for_count(NUMBERS + 1, TIMEOUT).await;
    let finished: Vec<_> = callbacks.iter().filter(|callback| callback.path == "/over").collect();
    assert_eq!((finished.len(), finished[0].field("campaignId")), (1, id.clone()));
    finished[0].verify().unwrap();
    assert_eq!(finished[0].json()["counts"]["confirmed"], NUMBERS / BEHAVIOURS.len());
    let results = by_number(&callbacks, &id);
    for (n, to) in numbers.iter().enumerate() {
        assert_eq!(results[to]["userdata"], format!("row {n}"), "{}", results[to]);
    }
    let report = world.api.get(&format!("/api/v1/campaigns/{id}/report")).await.body;
    assert_eq!(report["calls"]["all"], NUMBERS, "{report}");
    let dialled_calls = carrier_calls(&world.carrier().events());
    assert_no_number_called_twice(&dialled_calls);
    let called: BTreeSet<&str> = dialled_calls.iter().map(|phone| phone.to.as_str()).collect();
    assert_eq!(called, numbers.iter().map(String::as_str).collect());
    Operator::new(&world.node).wait_for_job("feed_campaigns").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pause_and_do_not_call_list_apply_to_queued_calls() {
    let config = WorldConfig {
        settings: any_hour_settings(),
        tenant: Some(&limit_channels(6)),
        ..WorldConfig::default()
    };
    let world = World::start(config).await;
    let api = &world.api;
    let numbers: Vec<String> = (0..24).map(|index| number(index, "00")).collect();
    let id = start(api, &numbers, &json!({})).await;
    wait_until(api, &id, "begun", TIMEOUT, |progress| progress["calls"].as_u64() >= Some(2)).await;
    change(api, &id, "pause").await;
    let paused = wait_until(api, &id, "no calls in progress", TIMEOUT, |progress| {
        progress["counts"]["out"] == 0
    })
    .await;
    assert!(paused["counts"]["waiting"].as_u64() > Some(0), "{paused}");
    let called = carrier_calls(&world.carrier().events()).len();
    assert_eq!(paused["calls"], called, "only dialled numbers count as calls: {paused}");

    let last = numbers.last().unwrap();
    let body = json!({ "number": last });
    let listed = api.send(Method::POST, "/api/v1/do-not-call", Some(&body)).await;
    assert_eq!(listed.body["added"], true, "{listed:?}");
    change(api, &id, "resume").await;
    let done =
        wait_until(api, &id, "finished", TIMEOUT, |progress| progress["state"] == "finished").await;
    assert_eq!(
        (&done["counts"]["answered"], &done["counts"]["refused"]),
        (&json!(23), &json!(1)),
        "{done}"
    );
    let dialled_calls = carrier_calls(&world.carrier().events());
    assert_no_number_called_twice(&dialled_calls);
    assert!(dialled_calls.iter().all(|phone| phone.to != *last), "do-not-call {last} was dialled");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn do_not_call_list_blocks_notices_and_batches() {
    let config = WorldConfig {
        settings: any_hour_settings(),
        tenant: Some(&limit_channels(1)),
        ..WorldConfig::default()
    };
    let world = World::start(config).await;
    let api = &world.api;
    let listed = number(1, "10");
    let add_to_list = async |number: &str| {
        let body = json!({ "number": number });
        let reply = api.send(Method::POST, "/api/v1/do-not-call", Some(&body)).await;
        assert_eq!(reply.body["added"], true, "{reply:?}");
    };
    add_to_list(&listed).await;
    let refused =
        api.send(Method::POST, &notices_path(), Some(&notice_body(&listed, &json!({})))).await;
    assert_eq!(refused.body["statusCode"], "-5", "{refused:?}");
    // One call occupies the only channel, and another number is listed while it waits. Rows that
    // are due together can start in any order.
    let mut to = vec![listed.clone()];
    let mut phones = Vec::new();
    for callee in [2, 3, 4].map(|n| number(n, "00")) {
        let handset = Handset::new(world.carrier(), callee.clone(), CALLEE_HZ, json!({})).await;
        to.push(callee.clone());
        phones.push((callee, handset));
    }
    let id = batch::send(api, &to, &json!({})).await;
    let first = world
        .carrier()
        .wait_until("the first call", TIMEOUT, |events| {
            carrier_calls(events).into_iter().next().map(|phone| phone.to)
        })
        .await;
    phones.sort_by_key(|(callee, _)| *callee != first);
    let (listed_later, _) = phones.remove(1);
    let unlisted = phones[1].0.clone();
    add_to_list(&listed_later).await;
    for (_, handset) in &phones {
        handset.answer().await;
    }
    let done =
        batch::wait_until(api, &id, "finished", TIMEOUT, |batch| batch["state"] == "finished")
            .await;
    assert_eq!(done["counts"]["refused"], 2, "{done}");
    let called: BTreeSet<String> =
        carrier_calls(&world.carrier().events()).into_iter().map(|phone| phone.to).collect();
    assert_eq!(called, BTreeSet::from([first, unlisted]));
    let calls = api.get(&format!("/api/v1/calls?requestId={id}&to={listed}")).await;
    assert_eq!(calls.body["calls"][0]["rule"], "do_not_call", "{calls:?}");
}
