//! A contact centre stays open during a short database outage.

use std::time::{Duration, Instant};

use reqwest::Method;
use serde_json::{Value, json};

use super::{DATABASE_UNAVAILABLE, settings_for};
use crate::support::audio::audio_receiver::{AudioReceiver as _, connected};
use crate::support::centre::{
    self, A, B, CUSTOMERS, HOTLINE, MENUS, MUSIC, assert_has, flow, hotline, menu, merged,
    wait_for_conversation,
};
use crate::support::clients::agent::Agent;
use crate::support::clients::conversations::ConversationWorld;
use crate::support::clients::cti::{CtiClient, PASSWORD};
use crate::support::phones::handsets::{CALLER_HZ, Handset};
use crate::support::records::text;
use crate::support::servers::postgres::{Server, StopMode};
use crate::support::world::World;

const MENU_LINE: &str = "01080002001";
/// The console user of agent A. Unlike a password, their session is checked in the database.
const EMAIL: &str = "a@example.com";
/// Longer than a node needs to regard itself as isolated.
const HOLD_S: u32 = 7;
/// Less than the shortest database timeout that a command could wait for.
const MAX_COMMAND_TIME: Duration = Duration::from_millis(950);

#[derive(Clone, Copy)]
enum Outage {
    Stopped,
    Hung,
}

#[tokio::test]
async fn stays_open_while_the_server_is_stopped() {
    Box::pin(stays_open(Outage::Stopped)).await;
}

#[tokio::test]
async fn stays_open_while_the_server_hangs() {
    Box::pin(stays_open(Outage::Hung)).await;
}

async fn stays_open(outage: Outage) {
    let mut server = Server::start().await;
    let ConversationWorld { world, .. } = &start_centre(&server).await;
    let (phone_a, phone_b) = (A.answering_phone(world).await, B.answering_phone(world).await);
    let (mut a, mut b) = (Agent::login(world, A).await, Agent::new(world, B));
    let (token, unused_token) = (agent_token(world).await, agent_token(world).await);
    let mut page = open_page(world, &token, "00000").await;
    let (mut idle_page, _) = CtiClient::open(&world.node, B).await.unwrap();
    let talking = dial(world, 0, HOTLINE).await;
    a.expect("up/2").await;
    let (waiting, in_menu) = (dial(world, 1, HOTLINE).await, dial(world, 2, MENU_LINE).await);
    tokio::join!(waiting.has_heard(MUSIC.hz), in_menu.has_heard(MENUS[0].hz));

    match outage {
        Outage::Stopped => server.stop(StopMode::Immediate).await,
        Outage::Hung => server.freeze(),
    }
    // A call, an offer and a transfer begin before the node has noticed.
    let timed_out = dial(world, 3, HOTLINE).await;
    idle_page.request("login", json!({})).await.unwrap();
    let reply = page.try_request("transfer", json!({ "number": CUSTOMERS[0] })).await.unwrap();
    assert_eq!(reply["statusCode"], DATABASE_UNAVAILABLE, "{reply}");
    // No call has played this prompt yet.
    in_menu.command(json!({ "press": "1" })).await;
    in_menu.has_heard(MENUS[1].hz).await;
    let impatient = dial(world, 4, HOTLINE).await;
    tokio::join!(hears_music(&timed_out), hears_music(&impatient));
    impatient.hang_up().await;
    check_dialling_is_refused(&mut page, &b).await;
    check_controls(&mut page, &talking, &phone_a).await;
    idle_page.request("ping", json!({})).await.unwrap();
    timed_out.wait_for("bye_received").await;

    promptly("ping", page.request("ping", json!({}))).await.expect("the socket stays open");
    idle_page.request("ping", json!({})).await.expect("an idle agent's socket stays open");
    drop(page);
    let mut page = promptly("reload", open_page(world, &token, "00000")).await;
    open_page(world, &unused_token, DATABASE_UNAVAILABLE).await;
    promptly("hangup", page.request("hangup", json!({}))).await.unwrap();
    talking.wait_for("bye_received").await;
    for action in ["pause", "ready"] {
        promptly(action, a.act(action)).await;
    }
    let first = dial(world, 5, HOTLINE).await;
    hears_music(&first).await;
    let second = dial(world, 6, HOTLINE).await;
    tokio::join!(hears_music(&second), waiting.hears_only(&[MUSIC.hz]));
    assert_eq!((phone_a.count("invite"), phone_b.count("invite")), (1, 0), "nothing is dialled");
    // With one agent, the order of service is visible.
    a.act("logout").await;

    match outage {
        Outage::Stopped => server.restart().await,
        Outage::Hung => server.thaw(),
    }
    b.expect("login").await;
    for caller in [&waiting, &first, &second] {
        assert_eq!(b.expect("up/2").await["userNumber"], caller.number);
        connected((caller, CALLER_HZ), (&phone_b, B.hz)).await;
        caller.hang_up().await;
        b.expect("completed/2").await;
        assert_has(&cdr(world, caller).await, json!({ "result": "0", "cdrs": [{}, {}] }));
    }
    assert_has(&cdr(world, &talking).await, json!({ "cdrs": [{ "note": "回电" }, {}] }));
    check_records(world, &first, [&timed_out, &impatient]).await;
    assert_eq!(world.carrier().count(CUSTOMERS[0], "invite"), 0, "a refusal is final");
}

async fn start_centre(server: &Server) -> ConversationWorld {
    let hold = json!({ "calls": { "outage_hold_s": HOLD_S } });
    let settings = merged(settings_for(&server.create_database().await), &hold);
    let account = json!({
        "users": [{ "email": EMAIL, "password": PASSWORD, "role": "agent" }],
        "agents": [A.document(json!({ "user": EMAIL })), B.document(json!({ "password": PASSWORD }))],
        "flows": [flow(json!({
            "start": menu(MENUS[0], "1", "next"),
            "next": menu(MENUS[1], "1", "end"),
            "end": { "hang_up": {} },
        }))],
        "inbound_numbers": [
            hotline(json!({ "to": { "queue": "support" } })),
            hotline(json!({ "number": MENU_LINE, "to": { "flow": "main" } })),
        ],
    });
    centre::start_configured(&settings, account, super::raise_limits).await
}

/// Returns agent A's CTI token for a new console session.
async fn agent_token(world: &World) -> Value {
    let user = world.api.as_user(EMAIL, PASSWORD).await;
    user.send(Method::POST, "/api/v1/me/agent-token", None).await.body["token"].take()
}

async fn open_page(world: &World, token: &Value, expected_code: &str) -> CtiClient {
    let mut page = CtiClient::connect(&world.node, "/cti").await.unwrap();
    let auth = CtiClient::auth(A, &json!({ "token": token }));
    assert_eq!(page.try_request("auth", auth).await.unwrap()["statusCode"], expected_code);
    page
}

async fn dial<'a>(world: &'a World, index: u8, to: &str) -> Handset<'a> {
    let number = format!("1380020{index}051");
    let caller = Handset::new(world.carrier(), number, CALLER_HZ, json!({})).await;
    caller.command(json!({ "dial": { "address": world.node.sip(), "to": to } })).await;
    caller
}

/// Waits for 200 ms of sound. The built-in music has none of the test tones.
async fn hears_music(caller: &Handset<'_>) {
    let is_loud = |frame: &[i16]| frame.iter().any(|sample| *sample > 300);
    caller
        .wait_for_audio("music", |frames| {
            frames.iter().filter(|frame| is_loud(frame)).count() >= 10
        })
        .await;
}

async fn promptly<T>(name: &str, command: impl Future<Output = T>) -> T {
    let started = Instant::now();
    let result = command.await;
    assert!(started.elapsed() < MAX_COMMAND_TIME, "{name} took {:?}", started.elapsed());
    result
}

async fn check_dialling_is_refused(page: &mut CtiClient, colleague: &Agent<'_>) {
    let params = json!({ "number": CUSTOMERS[0], "userNumber": CUSTOMERS[0] });
    for op in ["transfer", "consult", "callOut", "pickup", "history"] {
        let reply = promptly(op, page.try_request(op, params.clone())).await.unwrap();
        assert_eq!(reply["statusCode"], DATABASE_UNAVAILABLE, "{op}: {reply}");
    }
    let reply = promptly("callOut", colleague.try_act("callOut", params)).await;
    assert_eq!(reply.status, 503, "{reply:?}");
}

async fn check_controls(page: &mut CtiClient, caller: &Handset<'_>, phone: &Handset<'_>) {
    let steps: [(&str, &[u16]); 4] =
        [("holdCall", &[MUSIC.hz]), ("retrieveCall", &[A.hz]), ("mute", &[]), ("unmute", &[A.hz])];
    for (op, tones) in steps {
        promptly(op, page.request(op, json!({}))).await.unwrap();
        caller.hears_only(tones).await;
    }
    for (op, params) in
        [("sendDtmf", json!({ "digits": "7" })), ("note", json!({ "note": "回电" }))]
    {
        promptly(op, page.request(op, params)).await.unwrap();
    }
    assert_eq!(caller.wait_for("key_heard").await["key"], "7");
    connected((caller, CALLER_HZ), (phone, A.hz)).await;
}

async fn cdr(world: &World, caller: &Handset<'_>) -> Value {
    wait_for_conversation(world, "from", &caller.number).await.wait_for_cdr().await
}

/// Checks the records of held callers, and the audit log.
async fn check_records(world: &World, served: &Handset<'_>, missed: [&Handset<'_>; 2]) {
    for (caller, is_served) in [(served, true), (missed[0], false), (missed[1], false)] {
        let conversation = wait_for_conversation(world, "from", &caller.number).await;
        conversation.wait_for_cdr().await;
        let held = conversation.timeline("held_for_database").await;
        assert_has(&held.into(), json!([{ "is_served": is_served }]));
        assert_eq!(conversation.cdr_count(), 1);
    }
    let list = world.api.get("/api/v1/missed-calls").await.body;
    let calls = list["missedCalls"].as_array().unwrap();
    assert_eq!(calls.len(), missed.len(), "{list}");
    for caller in missed {
        assert!(
            calls.iter().any(|call| text(call, "customer").ends_with(&caller.number)),
            "{list}"
        );
    }
    world.api.poll("/api/v1/audit", |log| log.to_string().contains("agent.pause")).await;
}
