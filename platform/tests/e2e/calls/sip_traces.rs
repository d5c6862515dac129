//! SIP traces are collected while a call runs and stored if it fails. The tenant sees them without
//! the carrier's address, and the operator sees everything but credentials.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::net::SocketAddr;
use std::time::Instant;

use serde_json::{Value, json};
use tokio::net::UdpSocket;

use crate::support::tenant::{ACCOUNT, carrier_caller_id};
use crate::support::world::{World, WorldConfig};
use crate::support::{POLL_INTERVAL, TIMEOUT};

/// The caller ID of the trunk that requires a password.
const CHALLENGED_CALLER_ID: &str = "01080001401";
const USER: &str = "trunk-user";
const PASSWORD: &str = "trunk-password";
const REALM: &str = "gateway.example";

/// Sends a GET with this Authorization header. Returns the status and body.
async fn get(world: &World, path: &str, authorization: &str) -> (u16, Vec<u8>) {
    let client = reqwest::Client::builder().no_proxy().build().unwrap();
    let url = format!("{}{path}", world.node.url());
    let response = client.get(url).header("authorization", authorization).send().await.unwrap();
    (response.status().as_u16(), response.bytes().await.unwrap().to_vec())
}

fn operator_auth(world: &World) -> String {
    let token = std::fs::read_to_string(world.node.data_dir().join("operator.token")).unwrap();
    format!("Bearer {}", token.trim())
}

async fn read_as_operator(world: &World, conversation: &str, format: &str) -> Vec<u8> {
    let path =
        format!("/api/v1/accounts/{ACCOUNT}/conversations/{conversation}/sip?format={format}");
    let (status, body) = get(world, &path, &operator_auth(world)).await;
    assert_eq!(status, 200, "{}", String::from_utf8_lossy(&body));
    body
}

/// Calls a number, waits for the result and returns the conversation ID.
async fn place_call(world: &World, from: &str, to: &str) -> String {
    let accepted = world.api.notice(to, &json!({ "from": from, "times": 1 })).await;
    let callback = world.customer.wait_for_result(&accepted.request_id).await;
    assert_eq!(callback.header("traceparent"), "", "no traces are exported");
    conversation_of(world, &accepted.call_id).await
}

async fn conversation_of(world: &World, call_id: &str) -> String {
    let reply = world.api.get(&format!("/api/v1/calls/{call_id}")).await;
    reply.body["conversationId"].as_str().unwrap().to_owned()
}

/// Waits until a conversation's trace is stored, and returns the tenant's view of it.
async fn wait_for_trace(world: &World, conversation: &str) -> Value {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let body = world.api.get(&format!("/api/v1/conversations/{conversation}")).await.body;
        if let Some(path) = body["sip"].as_str() {
            let reply = world.api.get(path).await;
            assert_eq!(reply.status, 200, "{:?}", reply.body);
            return reply.body;
        }
        assert!(Instant::now() < deadline, "no trace stored within {TIMEOUT:?}: {body}");
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn start_lines(trace: &Value) -> Vec<String> {
    let messages = trace["messages"].as_array().unwrap();
    let start = |message: &Value| match message["status"].as_u64() {
        Some(status) => status.to_string(),
        None => message["method"].as_str().unwrap().to_owned(),
    };
    messages.iter().map(start).collect()
}

/// Starts a gateway that challenges each INVITE, and responds with 486 to one that has credentials.
async fn start_challenger() -> SocketAddr {
    let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let address = socket.local_addr().unwrap();
    tokio::spawn(async move {
        let mut buffer = vec![0; 65_536];
        loop {
            let (length, from) = socket.recv_from(&mut buffer).await.unwrap();
            let request = String::from_utf8_lossy(&buffer[..length]).into_owned();
            if !request.starts_with("INVITE") {
                continue;
            }
            let copied_headers = ["Via:", "From:", "To:", "Call-ID:", "CSeq:"];
            let lines = request
                .lines()
                .filter(|line| copied_headers.iter().any(|name| line.starts_with(name)));
            let head = lines
                .map(|line| {
                    if line.starts_with("To:") {
                        format!("{line};tag=t1\r\n")
                    } else {
                        format!("{line}\r\n")
                    }
                })
                .collect::<String>();
            let response = if request.contains("Proxy-Authorization:") {
                format!("SIP/2.0 486 Busy Here\r\n{head}Content-Length: 0\r\n\r\n")
            } else {
                let challenge = format!(
                    "Digest realm=\"{REALM}\", nonce=\"abc123\", qop=\"auth\", algorithm=MD5"
                );
                format!(
                    "SIP/2.0 407 Proxy Authentication Required\r\n{head}Proxy-Authenticate: {challenge}\r\nContent-Length: 0\r\n\r\n"
                )
            };
            socket.send_to(response.as_bytes(), from).await.unwrap();
        }
    });
    address
}

async fn start_world() -> World {
    let gateway = start_challenger().await;
    let tenant = |document: &mut Value| {
        let trunk = json!({
            "name": "challenger", "uri": format!("sip:{gateway}"), "username": USER, "password": PASSWORD,
        });
        document["trunks"].as_array_mut().unwrap().push(trunk);
        let caller_ids = document["accounts"][0]["caller_ids"].as_array_mut().unwrap();
        caller_ids.push(json!({ "number": CHALLENGED_CALLER_ID, "trunks": ["challenger"] }));
        document["accounts"]
            .as_array_mut()
            .unwrap()
            .push(json!({ "sid": "other", "token": "f".repeat(32) }));
    };
    World::start(WorldConfig {
        tenant: Some(&tenant),
        carriers: &[&[], &[]],
        ..WorldConfig::default()
    })
    .await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn failed_call_stores_its_trace() {
    let world = start_world().await;
    let conversation = place_call(&world, &carrier_caller_id(0), "13800660010").await;
    let trace = wait_for_trace(&world, &conversation).await;
    let starts = start_lines(&trace);
    assert_eq!(starts.first().map(String::as_str), Some("INVITE"), "{starts:?}");
    let position = |wanted: &str| starts.iter().position(|start| start == wanted);
    assert!(
        position("486") > position("INVITE") && position("ACK") > position("486"),
        "{starts:?}"
    );
    assert_eq!(trace["legs"][0]["attempts"], json!([0]));
    let first = &trace["messages"][0];
    assert_eq!((&first["direction"], &first["cseq"]), (&json!("sent"), &json!("1 INVITE")));
    assert!(first["text"].as_str().unwrap().contains("m=audio"), "{first}");

    // No format reveals the carrier's address to the tenant.
    let carrier = world.carrier().address();
    let path = format!("/api/v1/conversations/{conversation}/sip");
    let ladder = read_as_tenant(&world, &format!("{path}?format=ladder")).await;
    for word in ["INVITE SDP (1 INVITE)", "486 Busy Here (1 INVITE)", "ACK (1 ACK)", "try 1"] {
        assert!(ladder.contains(word), "{word}: {ladder}");
    }
    for text in
        [ladder, read_as_tenant(&world, &format!("{path}?format=text")).await, trace.to_string()]
    {
        // Match whole numbers only: a long ID may contain the port's digits by chance.
        let port = carrier.port().to_string();
        let has_port = text.split(|ch: char| !ch.is_ascii_digit()).any(|run| run == port);
        assert!(!text.contains("127.0.0.1") && !has_port, "{text}");
    }

    // The operator does see the address.
    let ladder =
        String::from_utf8(read_as_operator(&world, &conversation, "ladder").await).unwrap();
    assert!(ladder.contains(&carrier.to_string()), "{ladder}");
    let capture = read_as_operator(&world, &conversation, "pcap").await;
    assert_eq!(packets(&capture).len(), starts.len());
    let sent = String::from_utf8_lossy(packets(&capture)[0]).into_owned();
    assert!(sent.contains("INVITE sip:"), "{sent}");

    // Other accounts cannot see the conversation.
    let foreign = world.api.as_account("other", &"f".repeat(32)).get(&path).await;
    assert_eq!((foreign.status, &foreign.body["code"]), (404, &json!("not_found")));
    let (status, _) = get(&world, &path, &operator_auth(&world)).await;
    assert_eq!(status, 403, "the operator's token belongs to no account");
}

async fn read_as_tenant(world: &World, path: &str) -> String {
    use base64::Engine as _;
    let token = crate::support::tenant::TOKEN;
    let basic = base64::engine::general_purpose::STANDARD.encode(format!("{ACCOUNT}:{token}"));
    let (status, body) = get(world, path, &format!("Basic {basic}")).await;
    assert_eq!(status, 200, "{path}");
    String::from_utf8(body).unwrap()
}

/// Splits a pcap capture into packets, by its length fields.
fn packets(capture: &[u8]) -> Vec<&[u8]> {
    let mut packets = Vec::new();
    let mut rest = &capture[24..];
    while !rest.is_empty() {
        let length = usize::try_from(u32::from_le_bytes(rest[8..12].try_into().unwrap())).unwrap();
        packets.push(&rest[16..16 + length]);
        rest = &rest[16 + length..];
    }
    packets
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn passwords_are_not_in_a_trace() {
    let world = start_world().await;
    let conversation = place_call(&world, CHALLENGED_CALLER_ID, "13800660100").await;
    let trace = wait_for_trace(&world, &conversation).await;
    let expected = ["INVITE", "407", "ACK", "INVITE", "486", "ACK"];
    assert_eq!(start_lines(&trace), expected);
    let text = String::from_utf8(read_as_operator(&world, &conversation, "text").await).unwrap();
    assert!(text.contains("Proxy-Authorization: Digest …"), "{text}");
    assert!(text.contains(&format!("Proxy-Authenticate: Digest realm=\"{REALM}\"")), "{text}");
    for secret in [PASSWORD, USER, "response=", "cnonce="] {
        assert!(!text.contains(secret), "{secret}: {text}");
    }
    let tenant_view = trace.to_string();
    assert!(!tenant_view.contains(REALM) && !tenant_view.contains("abc123"), "{tenant_view}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn live_trace_is_shown_but_not_stored_after_success() {
    let world = start_world().await;
    // This number never responds, so the INVITE is retransmitted.
    let no_response =
        world.api.notice("13800660019", &json!({ "from": carrier_caller_id(1) })).await;
    // Rings for 8 s.
    let ringing =
        world.api.notice("13800660018", &json!({ "from": carrier_caller_id(0), "times": 1 })).await;
    world.carrier().wait_for("13800660018", "ringing").await;
    let live = conversation_of(&world, &ringing.call_id).await;
    let path = format!("/api/v1/conversations/{live}/sip");
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let reply = world.api.get(&path).await;
        if reply.status == 200 && start_lines(&reply.body).contains(&"180".to_owned()) {
            break;
        }
        assert!(Instant::now() < deadline, "{reply:?}");
        tokio::time::sleep(POLL_INTERVAL).await;
    }

    let no_response_id = conversation_of(&world, &no_response.call_id).await;
    let trace = wait_for_trace(&world, &no_response_id).await;
    let repeated = trace["messages"].as_array().unwrap().iter();
    let repeated = repeated.filter(|message| message["repeated"] == true).count();
    assert!(repeated >= 2, "{:?}", start_lines(&trace));
    let ladder = read_as_operator(&world, &no_response_id, "ladder").await;
    assert!(String::from_utf8(ladder).unwrap().contains("|  again\n"));

    world.customer.wait_for_result(&ringing.request_id).await;
    let reply = world.api.get(&path).await;
    assert_eq!((reply.status, &reply.body["code"]), (404, &json!("sip_trace_not_kept")));
    let detail = reply.body["detail"].as_str().unwrap();
    assert!(detail.contains("sip_trace.keep"), "{detail}");
}
