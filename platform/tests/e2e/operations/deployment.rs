//! Integration with systemd, Prometheus and nginx.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::process::Command;
use std::time::Instant;

use reqwest::{Certificate, Client, Upgraded, redirect};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::UnixDatagram;
use tokio::time::timeout;

use crate::support::centre::{self, A, call_in};
use crate::support::clients::agent::Agent;
use crate::support::clients::batch;
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::node::Node;
use crate::support::phones::handsets::{CALLEE_HZ, CALLER_HZ, Handset};
use crate::support::ports::Ports;
use crate::support::process::Process;
use crate::support::servers::nginx::Nginx;
use crate::support::tenant::{ACCOUNT, APPID, TOKEN};
use crate::support::world::World;
use crate::support::{POLL_INTERVAL, TIMEOUT, command, until};

const PASSWORD: &str = "a-long-enough-password";

async fn minimal_node(settings: Value) -> Node {
    Node::start(&settings, &json!({ "accounts": [{ "sid": ACCOUNT, "token": TOKEN }] })).await
}

#[tokio::test]
async fn systemd_is_notified_of_readiness_and_shutdown() {
    let mut node = minimal_node(json!({})).await;
    assert!(node.terminate().await.success());
    let path = node.folder().join("notify");
    let systemd = UnixDatagram::bind(&path).unwrap();
    let next_state = async || {
        let mut bytes = [0; 64];
        let length = timeout(TIMEOUT, systemd.recv(&mut bytes)).await.unwrap().unwrap();
        String::from_utf8_lossy(&bytes[..length]).into_owned()
    };
    let mut command = Command::new(env!("CARGO_BIN_EXE_yunling"));
    command.args(["serve", "--config"]).arg(node.config()).env("NOTIFY_SOCKET", &path);
    let mut process = Process::spawn("node", &mut command, &node.folder().join("unit.log"));
    assert_eq!(next_state().await, "READY=1");
    assert_eq!(node.healthz().await.unwrap().0, 200);
    assert!(process.terminate().await.success());
    assert_eq!(next_state().await, "STOPPING=1");
}

#[tokio::test]
async fn metrics_have_their_own_listener_and_alarm_counters_start_at_zero() {
    let ports = Ports::claim();
    let address = format!("127.0.0.1:{}", ports.nth(0));
    let node = minimal_node(json!({ "http": { "metrics_listen": address } })).await;
    assert_eq!(node.api().get("/metrics").await.status, 404);
    // A refused request must have its route label too.
    assert_ne!(node.api().get("/api/v1/calls/CA1").await.status, 200);
    let client = Client::builder().no_proxy().build().unwrap();
    let text = get_text(&client, &format!("http://{address}/metrics")).await;
    for series in [
        "yunling_endpoints_disabled_total{why=\"gone\"} 0\n",
        "yunling_conversation_panics_total 0\n",
        "yunling_jobs_given_up_total{queue=\"exports\"} 0\n",
        "yunling_store_unsettled_commits_total 0\n",
        "yunling_recordings_not_moved_total 0\n",
        "# TYPE yunling_store_commit_seconds summary\n",
        "# TYPE yunling_store_commit_duration_seconds histogram\n",
        "# TYPE yunling_http_request_duration_seconds histogram\n",
        "route=\"/api/v1/calls/{callId}\"",
    ] {
        assert!(text.contains(series), "{series} in {text}");
    }
    assert_eq!(text.matches("# HELP ").count(), text.matches("# TYPE ").count(), "{text}");
}

#[tokio::test]
async fn metrics_show_waiting_callers_and_agents() {
    let ConversationWorld { world, .. } =
        &centre::start(json!({ "agents": [A.document(json!({}))] })).await;
    let wait_for_metrics = async |lines: &[&str]| {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let text = world.node.metrics().await;
            match lines.iter().find(|line| !text.contains(&format!("\nyunling_{line}\n"))) {
                Some(line) => assert!(Instant::now() < deadline, "no {line} in {text}"),
                None => return,
            }
            tokio::time::sleep(POLL_INTERVAL * 10).await;
        }
    };
    let (_first, (second, _)) = (call_in(world, 0).await, call_in(world, 1).await);
    wait_for_metrics(&["queue_waiting_callers 2", "queue_unstaffed_callers 2"]).await;
    assert!(world.node.metric("yunling_queue_longest_wait_seconds").await > 0.0);
    let (_phone, _agent) = (A.answering_phone(world).await, Agent::login(world, A).await);
    wait_for_metrics(&[
        "queue_waiting_callers 1",
        "queue_unstaffed_callers 0",
        "agents{state=\"talking\"} 1",
    ])
    .await;
    second.hang_up().await;
    wait_for_metrics(&["queue_longest_wait_seconds 0", "queue_visits_total{exit=\"abandoned\"} 1"])
        .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_nginx_sample_passes_everything_but_metrics() {
    Box::pin(check_through_nginx("")).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_nginx_sample_works_under_a_path_prefix() {
    Box::pin(check_through_nginx("/voice")).await;
}

async fn check_through_nginx(prefix: &str) {
    let ports = Ports::claim();
    let origin = format!("https://127.0.0.1:{}", ports.nth(0));
    let base = format!("{origin}{prefix}");
    let settings = json!({ "http": { "public_url": base, "trusted_proxies": ["127.0.0.1/32"] } });
    let setup = Box::pin(ConversationWorld::start(settings, |document| {
        let account = &mut document["accounts"][0];
        account["users"] =
            json!([{ "email": "li@example.com", "password": PASSWORD, "role": "owner" }]);
        account["agents"] = json!([{ "number": "1001", "password": PASSWORD }]);
    }))
    .await;
    let nginx = Nginx::start(ports.nth(0), prefix, &setup.world.node).await;
    let client = &nginx.client;

    for url in [format!("{origin}/metrics"), format!("{base}/metrics")] {
        assert_eq!(client.get(url).send().await.unwrap().status(), 404);
    }
    check_pages(client, &origin, prefix).await;
    check_cookie(client, &base, prefix).await;
    check_websockets(client, &origin, &base).await;
    check_event_stream(client, &base, &setup.world).await;

    // 1.2 MB. The entries are duplicates, so only one call is made.
    let body = batch::body(&vec!["13800770000".to_owned(); 100_000], &json!({}));
    let request = client.post(format!("{base}{}", batch::path())).basic_auth(ACCOUNT, Some(TOKEN));
    let reply = request.json(&body).send().await.unwrap().text().await.unwrap();
    assert!(reply.contains(r#""statusCode":"0""#), "{reply}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn https_and_wss_are_served_from_certificate_files() {
    let mut setup = Box::pin(ConversationWorld::start(json!({}), |document| {
        let account = &mut document["accounts"][0];
        account["users"] =
            json!([{ "email": "li@example.com", "password": PASSWORD, "role": "owner" }]);
        account["agents"] = json!([{ "number": "1001", "password": PASSWORD }]);
    }))
    .await;
    let node = &mut setup.world.node;
    assert!(node.terminate().await.success());
    let self_signed = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    std::fs::write(node.folder().join("own.pem"), self_signed.cert.pem()).unwrap();
    std::fs::write(node.folder().join("own.key"), self_signed.signing_key.serialize_pem()).unwrap();
    let tls = json!({ "certificate": "own.pem", "key": "own.key" });
    node.change_settings(&json!({ "http": { "tls": tls } }));
    node.respawn();
    let address = node.url().replace("http://", "");
    until("the node listens", || std::net::TcpStream::connect(&address).is_ok()).await;

    // A client that never starts its handshake blocks no other.
    let _idle = std::net::TcpStream::connect(&address).unwrap();
    let client = Client::builder()
        .no_proxy()
        .tls_certs_only([Certificate::from_pem(self_signed.cert.pem().as_bytes()).unwrap()])
        .redirect(redirect::Policy::none())
        .timeout(TIMEOUT)
        .build()
        .unwrap();
    let origin = format!("https://{address}");
    check_pages(&client, &origin, "").await;
    assert_eq!(node.healthz().await, None, "plain HTTP is not served");
    let login = json!({ "email": "li@example.com", "password": PASSWORD });
    let reply = client.post(format!("{origin}/api/v1/sessions")).json(&login).send().await.unwrap();
    assert!(reply.headers()["set-cookie"].to_str().unwrap().contains("; Secure"), "{reply:?}");
    check_websockets(&client, &origin, &origin).await;

    let config = node.config();
    let output = command::run(&["doctor", "--json", "--config", config.to_str().unwrap()]).await;
    let report: Value = serde_json::from_str(&output.text()).unwrap();
    // The SIP port passes only if `doctor` recognises the running node.
    for name in ["certificate http.tls".to_owned(), format!("sip udp:{}", node.sip())] {
        let mut checks = report["checks"].as_array().unwrap().iter();
        let check = checks.find(|check| check["name"] == name).unwrap();
        assert_eq!(check["verdict"], "ok", "{check}");
    }
}

async fn get_text(client: &Client, url: &str) -> String {
    client.get(url).send().await.unwrap().error_for_status().unwrap().text().await.unwrap()
}

async fn check_pages(client: &Client, origin: &str, prefix: &str) {
    let base = format!("{origin}{prefix}");
    for page in ["/", "/docs", "/docs/errors", "/docs/guides/en/first-notice"] {
        let html = get_text(client, &format!("{base}{page}")).await;
        for attribute in html.split("=\"/").skip(1) {
            let path = format!("/{}", attribute.split('"').next().unwrap());
            assert!(path.starts_with(&format!("{prefix}/")), "{page} links to {path}");
        }
    }
    let redirect = client.get(format!("{base}/docs/guides")).send().await.unwrap();
    get_text(client, &format!("{origin}{}", redirect.headers()["location"].to_str().unwrap()))
        .await;
    let document = get_text(client, &format!("{base}/docs/openapi.json")).await;
    let document: Value = serde_json::from_str(&document).unwrap();
    assert_eq!(document["servers"][0]["url"], format!("{prefix}/"));
}

async fn check_cookie(client: &Client, base: &str, prefix: &str) {
    let login = json!({ "email": "li@example.com", "password": PASSWORD });
    let reply = client.post(format!("{base}/api/v1/sessions")).json(&login).send().await.unwrap();
    assert_eq!(reply.status(), 201);
    let cookie = reply.headers()["set-cookie"].to_str().unwrap();
    assert!(cookie.contains(&format!("; Path={prefix}/api/v1/sessions;")), "{cookie}");
}

async fn open_websocket(client: &Client, origin: &str, url: &str) -> Upgraded {
    let request = client
        .get(url.replacen("wss:", "https:", 1))
        .header("origin", origin)
        .header("connection", "Upgrade")
        .header("upgrade", "websocket")
        .header("sec-websocket-version", "13")
        .header("sec-websocket-key", "dGhlIHNhbXBsZSBub25jZQ==");
    let reply = request.send().await.unwrap();
    assert_eq!(reply.status(), 101, "{url}");
    reply.upgrade().await.unwrap()
}

/// Signs an agent in at `/cti`, then opens the SIP socket that the reply names.
async fn check_websockets(client: &Client, origin: &str, base: &str) {
    let mut cti = open_websocket(client, origin, &format!("{base}/cti")).await;
    let params =
        json!({ "appSid": APPID, "agentNo": "1001", "pwd": PASSWORD, "page": "page-0001" });
    let auth = json!({ "id": 1, "op": "auth", "params": params }).to_string();
    // A text frame with a 16-bit length and a mask of zeros (RFC 6455 §5.2).
    let [high, low] = u16::try_from(auth.len()).unwrap().to_be_bytes();
    cti.write_all(&[0x81, 0xfe, high, low, 0, 0, 0, 0]).await.unwrap();
    cti.write_all(auth.as_bytes()).await.unwrap();
    cti.flush().await.unwrap();
    let length = match timeout(TIMEOUT, cti.read_u16()).await.unwrap().unwrap() & 0x7f {
        126 => cti.read_u16().await.unwrap(),
        short => short,
    };
    let mut reply = vec![0; usize::from(length)];
    cti.read_exact(&mut reply).await.unwrap();
    let reply: Value = serde_json::from_slice(&reply).unwrap();
    let sip = reply["data"]["wsAddr"].as_str().unwrap_or_default();
    assert!(sip.starts_with(&format!("{}/sip/", base.replacen("https", "wss", 1))), "{reply}");
    open_websocket(client, origin, sip).await;
}

/// Checks that an event arrives while the conversation, and so the stream, is still open.
async fn check_event_stream(client: &Client, base: &str, world: &World) {
    let caller = Handset::new(world.carrier(), "13800100051", CALLER_HZ, json!({})).await;
    let callee = Handset::new(world.carrier(), "13800100052", CALLEE_HZ, json!({})).await;
    let conversation = Conversation::start(world, &caller, &callee, &json!({})).await;
    let url = format!("{base}/api/v1/conversations/{}/events", conversation.sid);
    let mut stream = client.get(url).basic_auth(ACCOUNT, Some(TOKEN)).send().await.unwrap();
    let mut events = String::new();
    while !events.contains("data:") {
        let chunk = stream.chunk().await.unwrap().expect("the stream is open");
        events += &String::from_utf8_lossy(&chunk);
    }
    assert_eq!(conversation.cancel().await.body["statusCode"], "00000");
    events += &stream.text().await.unwrap();
    assert!(events.contains("event: end"), "{events}");
}
