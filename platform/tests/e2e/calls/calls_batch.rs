//! Batches over real SIP and RTP: one result per number, pause, resume and cancel, and priority for
//! captchas.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use yunling_store::db::test_database;

use crate::support::TIMEOUT;
use crate::support::clients::batch;
use crate::support::clients::operator::Operator;
use crate::support::phones::carrier_calls::{assert_no_number_called_twice, carrier_calls};
use crate::support::servers::round_trips::RoundTrips;
use crate::support::tenant::{ACCOUNT, APPID, TOKEN};
use crate::support::world::{World, WorldConfig};

/// Simulated handset behaviours (number suffixes), with the `result` and `reason` that each
/// produces.
const BEHAVIOURS: [(&str, &str, &str); 6] = [
    ("00", "0", ""),
    ("55", "0", ""),
    ("10", "1", "2"),
    ("12", "1", "2"),
    ("13", "1", "2"),
    ("16", "0", ""),
];
const NUMBERS: usize = 240;
/// Upper limit on a node's polling round trips per second while a batch runs.
const POLLS_PER_S: usize = 300;
/// Invalid entries, each with the form in which callbacks echo it.
const INVALID_NUMBERS: [(&str, &str); 4] = [
    ("x1", "x1"),
    (" 1380010000 ", "1380010000"),
    ("95588", "95588"),
    ("01080001001转1", "01080001001转1"),
];

fn number(index: usize, behaviour: &str) -> String {
    format!("138{index:06}{behaviour}")
}

/// Limits the trunk to `count` concurrent calls, with no effective rate limit.
fn limit_channels(count: u32) -> impl Fn(&mut Value) {
    move |document| {
        document["trunks"][0]["max_calls"] = json!(count);
        document["trunks"][0]["max_cps"] = json!(1_000);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_number_has_one_result() {
    let config = WorldConfig { tenant: Some(&limit_channels(500)), ..WorldConfig::default() };
    let world = World::start(config).await;
    let expected_results: Vec<(String, (&str, &str, &str))> = (0..NUMBERS)
        .map(|index| (index, BEHAVIOURS[index % BEHAVIOURS.len()]))
        .map(|(index, behaviour)| (number(index, behaviour.0), behaviour))
        .collect();
    let mut to: Vec<String> = expected_results.iter().map(|(to, _)| to.clone()).collect();
    to.splice(50..50, INVALID_NUMBERS.iter().map(|(input, _)| (*input).to_owned()));
    to.extend(expected_results.iter().take(30).map(|(to, _)| format!(" +86{to} ")));
    to.extend(["x1".to_owned(), "+85221234567".to_owned(), "110".to_owned(), String::new()]);
    let id = batch::send(&world.api, &to, &json!({ "userdata": "evening" })).await;

    let done = batch::wait_until(&world.api, &id, "finished", 2 * TIMEOUT, |batch| {
        batch["state"] == "finished"
    })
    .await;
    let total = NUMBERS + INVALID_NUMBERS.len() + 2;
    assert_eq!((&done["total"], &done["duplicates"]), (&json!(total), &json!(31)), "{done}");
    assert!(done["finishedAt"].is_string() && done.get("estimatedEndAt").is_none(), "{done}");
    let answered_count =
        expected_results.iter().filter(|(_, behaviour)| behaviour.1 == "0").count();
    let counts = &done["counts"];
    assert_eq!(counts["answered"], answered_count, "{done}");
    assert_eq!(counts["failed"], NUMBERS - answered_count, "{done}");
    assert_eq!(counts["invalid"], INVALID_NUMBERS.len(), "{done}");
    assert_eq!(counts["refused"], 2, "{done}");

    let callbacks = world.customer.wait_for_count(total, TIMEOUT).await;
    let results = batch::by_number(&callbacks, &id);
    assert_eq!(results.len(), total);
    for (to, (_, result, reason)) in &expected_results {
        let found = &results[to];
        assert_eq!(
            (&found["result"], &found["reason"]),
            (&json!(result), &json!(reason)),
            "{found}"
        );
        assert!(found["callid"].as_str().unwrap().starts_with("CA"), "{found}");
        assert_eq!(found["userdata"], "evening");
    }
    let never_dialled =
        INVALID_NUMBERS.iter().map(|(_, echoed)| *echoed).chain(["0085221234567", "110"]);
    for to in never_dialled {
        let found = results.get(to).unwrap_or_else(|| panic!("{to} has no result"));
        assert_eq!((&found["result"], &found["reason"]), (&json!("1"), &json!("2")), "{found}");
        for empty in ["callid", "ringtime", "answertime", "inputkey"] {
            assert_eq!(found[empty], "", "{found}");
        }
        assert_eq!(found["starttime"], found["endtime"]);
    }
    let calls = carrier_calls(&world.carrier().events());
    assert_no_number_called_twice(&calls);
    let called: BTreeSet<&str> = calls.iter().map(|phone| phone.to.as_str()).collect();
    let expected: BTreeSet<&str> = expected_results.iter().map(|(to, _)| to.as_str()).collect();
    assert_eq!(called, expected);
    Operator::new(&world.node).wait_for_job("feed_batches").await;
}

#[ignore = "needs PostgreSQL: the suite calls_batch_postgres runs it"]
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_takes_few_round_trips_to_postgresql() {
    const CALLS: usize = 600;
    let database =
        test_database::fresh_on(&std::env::var(test_database::SERVER_ENV_VAR).unwrap()).await;
    let (counts, url) = RoundTrips::start(&database).await;
    let settings = json!({ "database": { "url": url } });
    let world = World::start(WorldConfig {
        settings,
        tenant: Some(&limit_channels(400)),
        ..WorldConfig::default()
    })
    .await;
    let to: Vec<String> = (0..CALLS).map(|index| number(index, "00")).collect();
    counts.writer.store(0, Ordering::Relaxed);
    counts.others.store(0, Ordering::Relaxed);
    let started = std::time::Instant::now();

    let id = batch::send(&world.api, &to, &json!({})).await;
    world.customer.wait_for_count(CALLS, 2 * TIMEOUT).await;

    let writer = counts.writer.load(Ordering::Relaxed);
    let others = counts.others.load(Ordering::Relaxed);
    // Jobs and sweeps poll at a fixed rate, so a slow machine is allowed more of them.
    let polls = POLLS_PER_S * (started.elapsed().as_secs() as usize + 1);
    eprintln!(
        "{CALLS} calls: {writer} by the writer, {others} by others, {polls} allowed as polls"
    );
    assert!((1..=4 * CALLS).contains(&writer), "{writer} round trips by the writer");
    assert!(others <= CALLS + polls, "{others} round trips by readers and jobs");
    batch::wait_and_verify(&world, &id, &to).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_batch_is_paused_resumed_and_cancelled() {
    let config = WorldConfig { tenant: Some(&limit_channels(8)), ..WorldConfig::default() };
    let world = World::start(config).await;
    let api = &world.api;
    let to: Vec<String> = (0..120).map(|index| number(index, "00")).collect();
    let id = batch::send(api, &to, &json!({})).await;
    let has_started = |batch: &Value| batch["counts"]["answered"].as_u64() >= Some(5);
    batch::wait_until(api, &id, "begun", TIMEOUT, has_started).await;

    batch::change(api, &id, "pause").await;
    // By the time this call ends, any call that was about to be dialled at the pause has ended too.
    let notice = world.api.notice("13900000000", &json!({})).await;
    world.customer.wait_for_result(&notice.request_id).await;
    let paused =
        batch::wait_until(api, &id, "still", TIMEOUT, |batch| batch["counts"]["inProgress"] == 0)
            .await;
    let answered = paused["counts"]["answered"].as_u64().unwrap();
    assert!(paused["counts"]["waiting"].as_u64() > Some(50), "{paused}");
    // Other calls continue during the pause. This one lasts long enough to expose any dialling by
    // the batch.
    let notice = world.api.notice("13900000100", &json!({})).await;
    world.customer.wait_for_result(&notice.request_id).await;
    let later_progress = batch::progress(api, &id).await;
    assert_eq!(
        (&later_progress["state"], &later_progress["counts"]),
        (&json!("paused"), &paused["counts"])
    );
    let batch_calls = |world: &World| {
        let calls = carrier_calls(&world.carrier().events());
        calls.iter().filter(|phone| phone.to.starts_with("138")).count()
    };
    assert_eq!(batch_calls(&world), usize::try_from(answered).unwrap());

    batch::change(api, &id, "resume").await;
    let has_resumed = |batch: &Value| batch["counts"]["answered"].as_u64() >= Some(answered + 3);
    let running = batch::wait_until(api, &id, "resumed", TIMEOUT, has_resumed).await;
    assert!(running["ratePerS"].as_f64() > Some(0.0), "{running}");
    assert!(running["estimatedEndAt"].is_string(), "{running}");
    batch::change(api, &id, "cancel").await;
    let finished =
        batch::wait_until(api, &id, "over", TIMEOUT, |batch| batch["finishedAt"].is_string()).await;
    assert_eq!(finished["state"], "cancelled");
    let answered_count = finished["counts"]["answered"].as_u64().unwrap();
    assert_eq!(
        finished["counts"]["cancelled"].as_u64().unwrap() + answered_count,
        120,
        "{finished}"
    );
    assert!(answered_count < 60, "the batch continued after cancellation: {finished}");

    world.customer.wait_for_count(122, TIMEOUT).await;
    let results = batch::by_number(&world.customer.callbacks(), &id);
    assert_eq!(results.len(), 120);
    let cancelled = results.values().filter(|result| result["result"] == "1");
    for result in cancelled.clone() {
        assert_eq!((&result["reason"], &result["callid"]), (&json!("2"), &json!("")), "{result}");
    }
    assert_eq!(cancelled.count() as u64, 120 - answered_count);
    let records = api.get(&format!("/api/v1/calls?requestId={id}&result=1&limit=1")).await.body;
    assert_eq!(records["calls"][0]["rule"], "batch_cancelled", "{records}");
    assert_no_number_called_twice(&carrier_calls(&world.carrier().events()));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn batches_run_concurrently_and_leave_channels_for_captchas() {
    let two_tenants = |document: &mut Value| {
        limit_channels(10)(document);
        let mut other = document["accounts"][0].clone();
        other["sid"] = json!("other");
        other["token"] = json!("f".repeat(32));
        other["caller_ids"] = json!([{ "number": "01080009009", "trunks": ["carrier-a"] }]);
        other["applications"][0]["sid"] = json!("theirs");
        document["accounts"].as_array_mut().unwrap().push(other);
    };
    let config = WorldConfig { tenant: Some(&two_tenants), ..WorldConfig::default() };
    let world = World::start(config).await;
    let api = &world.api;
    let fields = json!({ "contents": [{ "type": "voice", "content": "prompt1.wav" }], "times": 3 });
    let first: Vec<String> = (0..100).map(|index| number(index, "00")).collect();
    let second: Vec<String> = (500..600).map(|index| number(index, "00")).collect();
    let first = batch::send(api, &first, &fields).await;
    let is_running = |batch: &Value| batch["counts"]["inProgress"].as_u64() >= Some(3);
    batch::wait_until(api, &first, "running", TIMEOUT, is_running).await;
    // All numbers of the first batch are queued by now.
    let second = batch::send(api, &second, &fields).await;
    batch::wait_until(api, &second, "running concurrently", TIMEOUT, is_running).await;

    let other = api.as_account("other", &"f".repeat(32));
    for (api, account, appid) in [(api, ACCOUNT, APPID), (&other, "other", "theirs")] {
        let body = json!({ "appid": appid, "to": "13900000000", "code": "7Kq2" });
        let path = format!("/Accounts/{account}/VoiceCaptchas");
        let reply = api.send(reqwest::Method::POST, &path, Some(&body)).await.body;
        assert_eq!(reply["statusmsg"], "提交成功", "{reply}");
        let request = reply["requestid"].as_str().unwrap();
        let result = world.customer.wait_for_result(request).await;
        assert_eq!(result.field("result"), "0", "{:?}", result.json());
        assert!(result.json().get("inputkey").is_none(), "{:?}", result.json());
        let timeline = api.get(&format!("/api/v1/conversations/{request}/timeline")).await.body;
        let has_event = |kind: &str| {
            timeline["events"].as_array().unwrap().iter().any(|event| event["kind"] == kind)
        };
        assert!(has_event("dialling") && !has_event("queued"), "the call was queued: {timeline}");
    }
    let progress = batch::progress(api, &second).await;
    assert!(progress["counts"]["waiting"].as_u64() > Some(20), "the batch ended early: {progress}");
    for id in [first, second] {
        batch::change(api, &id, "cancel").await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn batch_is_dropped_if_the_client_closes_before_the_response() {
    let world = World::start_default().await;
    let to: Vec<String> = (0..100_000).map(|index| number(index, "00")).collect();
    let body = batch::body(&to, &json!({})).to_string();
    let request = format!(
        "POST {} HTTP/1.1\r\nHost: x\r\nAuthorization: Basic {}\r\nContent-Length: {}\r\n\r\n{body}",
        batch::path(),
        BASE64_STANDARD.encode(format!("{ACCOUNT}:{TOKEN}")),
        body.len()
    );
    let url = world.node.url();
    let mut sender = TcpStream::connect(url.trim_start_matches("http://")).await.unwrap();
    sender.write_all(request.as_bytes()).await.unwrap();
    // The node sees a half-close as a close. The read half shows when it has finished with the
    // request.
    sender.shutdown().await.unwrap();
    let mut response = String::new();
    sender.read_to_string(&mut response).await.unwrap();
    assert!(response.contains("closed before the response"), "{response}");
    assert_eq!(world.api.get("/api/v1/batches").await.body["batches"], json!([]));
}
