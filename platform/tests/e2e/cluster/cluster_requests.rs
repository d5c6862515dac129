//! A client gets the same response from any node of a cluster.

#![expect(clippy::unwrap_used, reason = "tests")]

use futures_util::future::{join, join_all};
use reqwest::Method;
use serde_json::{Value, json};

use crate::support::audio::audio_receiver::{AudioReceiver as _, connected};
use crate::support::clients::api::{Api, notice_body};
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::node::{Node, write};
use crate::support::phones::handsets::{CALLEE_HZ, CALLER_HZ, Handset, THIRD_HZ};
use crate::support::records::text;
use crate::support::servers::postgres::Server;
use crate::support::tenant::{ACCOUNT, APPID, TOKEN};
use crate::support::world::World;
use crate::support::{POLL_INTERVAL, TIMEOUT};

async fn two_nodes(server: &Server, change: impl Fn(&mut Value)) -> (ConversationWorld, Node) {
    let settings = json!({ "database": { "url": server.create_database().await } });
    let setup = ConversationWorld::start(settings, change).await;
    let second = setup.world.node.add_second().await;
    (setup, second)
}

async fn phone(world: &World, n: usize, hz: u16) -> Handset<'_> {
    Handset::new(world.carrier(), &format!("138001{n:03}51"), hz, json!({ "ring_ms": 50 })).await
}

async fn connect_click_to_call(
    api: &Api,
    caller: &Handset<'_>,
    callee: &Handset<'_>,
    fields: Value,
) -> String {
    let sid = api.click_to_call(&caller.number, &callee.number, &fields).await;
    connected((caller, CALLER_HZ), (callee, CALLEE_HZ)).await;
    sid
}

fn digits_notice_fields() -> Value {
    json!({ "contents": [{ "type": "digits", "content": "1" }] })
}

fn get(url: &str) -> reqwest::RequestBuilder {
    reqwest::Client::builder().no_proxy().build().unwrap().get(url)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_conversation_its_recording_and_an_export_are_used_through_the_other_node() {
    let server = Server::start().await;
    let (ConversationWorld { world, .. }, second) = &two_nodes(&server, |_| {}).await;
    let (caller, callee) = (phone(world, 0, CALLER_HZ).await, phone(world, 1, CALLEE_HZ).await);
    let sid = connect_click_to_call(&world.api, &caller, &callee, json!({ "record": 2 })).await;
    let other = second.api();
    let list = format!("/Accounts/{ACCOUNT}/Applications/{APPID}/ctc/Conversations");
    other.poll(&format!("{list}/{sid}"), |body| body["conversation"]["state"] == "connected").await;
    for api in [&world.api, &other] {
        api.poll(&list, |body| body["conversations"][0]["state"] == "connected").await;
    }
    let sip = other.get(&format!("/api/v1/conversations/{sid}/sip")).await;
    assert!(sip.status == 200 && sip.body.to_string().contains("INVITE"), "{sip:?}");

    let events = format!("{}/api/v1/conversations/{sid}/events", second.url());
    let mut stream = get(&events).basic_auth(ACCOUNT, Some(TOKEN)).send().await.unwrap();
    let third = phone(world, 2, THIRD_HZ).await;
    let added = other.ctc_command(&sid, "addCall", &json!({ "callee": third.number })).await;
    assert_eq!(added.body["statusCode"], "00000", "{added:?}");
    caller.hears_only(&[CALLEE_HZ, THIRD_HZ]).await;
    // The conversation is still running, so these events cannot come from its stored record.
    let mut streamed = String::new();
    while streamed.matches("\"answered\"").count() < 3 {
        let chunk = tokio::time::timeout(TIMEOUT, stream.chunk()).await;
        streamed += &String::from_utf8_lossy(&chunk.expect(&streamed).unwrap().unwrap());
    }

    other.ctc_command(&sid, "cancelCall", &Value::Null).await;
    let link =
        text(&Conversation::from_sid(world, &sid).wait_for_cdr().await, "recordingUrl").to_owned();
    let recording_bytes = get(&link).send().await.unwrap().bytes().await.unwrap();
    let other_link = link.replace(&world.node.url(), &second.url());
    assert_ne!(other_link, link);
    assert_eq!(get(&other_link).send().await.unwrap().bytes().await.unwrap(), recording_bytes);
    let partial = get(&other_link).header("range", "bytes=100-199").send().await.unwrap();
    assert_eq!(partial.status(), 206);
    assert_eq!(partial.bytes().await.unwrap(), recording_bytes[100..200]);

    let export_request = json!({ "format": "csv" });
    let created = other.send(Method::POST, "/api/v1/cdr-exports", Some(&export_request)).await;
    let id = text(&created.body, "id");
    let path = format!("/api/v1/cdr-exports/{id}");
    let export = other.poll(&path, |body| body["state"] == "ready").await;
    let link = &text(&export, "url")[text(&export, "url").find("/export/").unwrap()..];
    // Either node may have written the file.
    let nodes = [&world.node, second];
    let files = nodes.map(|node| std::fs::read(node.data_dir().join(format!("exports/{id}.csv"))));
    let [file] = <[Vec<u8>; 1]>::try_from(files.into_iter().flatten().collect::<Vec<_>>()).unwrap();
    assert!(String::from_utf8_lossy(&file).contains(&sid));
    for url in nodes.map(Node::url) {
        let by_link = || get(&format!("{url}{link}"));
        let by_token = || get(&format!("{url}{path}/file")).basic_auth(ACCOUNT, Some(TOKEN));
        for request in [by_link(), by_token()] {
            assert_eq!(request.send().await.unwrap().bytes().await.unwrap(), file);
        }
        for request in [by_link(), by_token()] {
            let partial = request.header("range", "bytes=10-19").send().await.unwrap();
            assert_eq!(partial.status(), 206);
            assert_eq!(partial.bytes().await.unwrap(), file[10..20]);
        }
        assert_eq!(get(&format!("{url}{path}/file")).send().await.unwrap().status(), 401);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn call_limit_is_exact_across_nodes() {
    let server = Server::start().await;
    let six_calls =
        |document: &mut Value| document["accounts"][0]["limits"]["max_calls"] = json!(6);
    let (ConversationWorld { world, .. }, second) = &two_nodes(&server, six_calls).await;
    let (apis, mut sids) = ([world.node.api(), second.api()], Vec::new());
    for n in 0..3 {
        let caller = phone(world, 2 * n, CALLER_HZ).await;
        let callee = phone(world, 2 * n + 1, CALLEE_HZ).await;
        sids.push(connect_click_to_call(&apis[n % 2], &caller, &callee, json!({})).await);
    }
    let (caller, callee) = (phone(world, 8, CALLER_HZ).await, phone(world, 9, CALLEE_HZ).await);
    let over_limit_request =
        json!({ "action": "click2call", "caller": caller.number, "callee": callee.number });
    for api in &apis {
        assert_ne!(api.post_click_to_call(&over_limit_request).await.body["statusCode"], "00000");
    }
    assert_eq!(caller.count("invite"), 0);
    // Channels freed on the first node become available to the second.
    Conversation::from_sid(world, &sids[0]).cancel().await;
    Conversation::from_sid(world, &sids[0]).wait_for_cdr().await;
    let deadline = std::time::Instant::now() + TIMEOUT;
    while apis[1].post_click_to_call(&over_limit_request).await.body["statusCode"] != "00000" {
        assert!(std::time::Instant::now() < deadline, "the freed channels are not available");
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    connected((&caller, CALLER_HZ), (&callee, CALLEE_HZ)).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn keys_tokens_and_resources_are_the_same_on_every_node() {
    let server = Server::start().await;
    let (ConversationWorld { mut world, _library }, mut second) = two_nodes(&server, |_| {}).await;
    let (apis, path) =
        ([world.node.api(), second.api()], format!("/Accounts/{ACCOUNT}/VoiceNotices"));
    for n in 0..20 {
        let (key, body) =
            (format!("key-{n}"), notice_body(&format!("139{n:06}10"), &digits_notice_fields()));
        let headers = [("idempotency-key", key.as_str())];
        let sent = apis.iter().map(|api| api.try_send(Method::POST, &path, Some(&body), &headers));
        let replies: Vec<_> = join_all(sent).await.into_iter().map(Result::unwrap).collect();
        assert_eq!(replies[0].body["statusCode"], "0", "{replies:?}");
        assert_eq!(replies[0].body, replies[1].body);
    }

    let token = std::fs::read_to_string(world.node.data_dir().join("operator.token")).unwrap();
    let bearer = format!("Bearer {}", token.trim());
    let trunks = async || {
        let headers = [("authorization", bearer.as_str())];
        let reply = apis[1]
            .try_send_without_account_credentials(Method::GET, "/api/v1/trunks", &headers)
            .await
            .unwrap();
        assert_eq!(reply.status, 200, "the first node's token on the second: {reply:?}");
        reply.body.to_string()
    };
    for header in ["", "00 1"] {
        let headers = [("yunling-node", header)];
        let reply = apis[1]
            .try_send_without_account_credentials(Method::POST, "/internal/sip", &headers)
            .await
            .unwrap();
        assert_eq!(reply.status, 404);
    }

    let file = second.folder().join("tenant.yaml");
    let mut tenant: Value = serde_json::from_slice(&std::fs::read(&file).unwrap()).unwrap();
    tenant["trunks"][0]["max_calls"] = json!(7_777);
    write(&file, &tenant);
    second.terminate().await;
    second.restart().await;
    world.node.terminate().await;
    world.node.restart().await;
    assert!(world.node.log().contains("unchanged files differ from the database"));
    // The second node reads the first one's profile within a second.
    tokio::time::timeout(TIMEOUT, async {
        let headers = [("authorization", bearer.as_str())];
        let list_trunks = || {
            apis[1].try_send_without_account_credentials(Method::GET, "/api/v1/trunks", &headers)
        };
        while list_trunks().await.unwrap().status != 200 {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    })
    .await
    .unwrap();
    assert!(trunks().await.contains("7777"), "the old file was applied again");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_draining_node_passes_new_calls_on_and_a_dead_one_is_taken_over() {
    let server = Server::start().await;
    let no_rescue = |document: &mut Value| document["trunks"][0]["rescue_calls"] = false.into();
    let (ConversationWorld { mut world, _library }, second) = two_nodes(&server, no_rescue).await;
    let first = world.node.api();
    world.api = second.api();
    let sid = {
        let (caller, callee) =
            (phone(&world, 0, CALLER_HZ).await, phone(&world, 1, CALLEE_HZ).await);
        let sid = connect_click_to_call(&first, &caller, &callee, json!({ "record": 2 })).await;
        world.node.process().signal("TERM");
        while world.node.healthz().await.unwrap().0 == 200 {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        let (caller, callee) =
            (phone(&world, 2, CALLER_HZ).await, phone(&world, 3, CALLEE_HZ).await);
        let fields = digits_notice_fields();
        let clicked = connect_click_to_call(&first, &caller, &callee, json!({}));
        let (notice, _) = join(first.notice("13900000010", &fields), clicked).await;
        world.customer.wait_for_result(&notice.request_id).await;
        sid
    };

    world.node.kill_9();
    phone(&world, 0, CALLER_HZ).await.wait_for("ended").await;
    Conversation::from_sid(&world, &sid).wait_for_cdr().await;
    let timeline = world.api.get(&format!("/api/v1/conversations/{sid}/timeline")).await.body;
    assert_eq!(
        timeline["recordings"][0]["state"], "failed",
        "a recording on a dead node is failed"
    );
    let (caller, callee) = (phone(&world, 2, CALLER_HZ).await, phone(&world, 3, CALLEE_HZ).await);
    assert_eq!((caller.count("ended"), callee.count("ended")), (0, 0), "the other call continues");
}
