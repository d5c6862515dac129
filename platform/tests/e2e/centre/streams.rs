//! Media streams on real calls. The routing rules are tested on simulated time in `yunling-domain`.

#![expect(clippy::unwrap_used, reason = "tests")]

use reqwest::Method;
use serde_json::{Value, json};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::CloseFrame;
use tokio_tungstenite::tungstenite::protocol::frame::coding::CloseCode;
use yunling_domain::Micros;
use yunling_workers::signature;

use crate::support::TIMEOUT;
use crate::support::audio::audio_receiver::{AudioReceiver, connected};
use crate::support::centre::{
    self, A, GOODBYE, HOTLINE, MUSIC, PROMPT, assert_has, call_in, customer_phone, flow, merged,
    say,
};
use crate::support::clients::agent::Agent;
use crate::support::clients::api::Reply;
use crate::support::clients::campaign;
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::customer::CustomerServer;
use crate::support::phones::handsets::CALLER_HZ;
use crate::support::phones::rtp_endpoint::now_us;
use crate::support::records::text;
use crate::support::servers::bot::{BOT_HZ, Bot};
use crate::support::tenant::{APPID, SECRET};
use crate::support::world::World;

/// Builds a stream step that leads to `done`, or to `end` on failure.
fn stream_step(url: &str, fields: Value) -> Value {
    let step = json!({ "url": url, "wait_s": 15, "next": ["done"], "otherwise": "end" });
    json!({ "stream": merged(step, &fields) })
}

/// Builds an account whose flow has `steps`, plus the steps `done` and `end`, which play a prompt
/// and hang up.
fn account(steps: Value) -> Value {
    let final_steps = json!({
        "done": { "hang_up": { "say": say(PROMPT) } },
        "end": { "hang_up": { "say": say(GOODBYE) } },
    });
    json!({ "flows": [flow(merged(final_steps, &steps))], "agents": [A.document(json!({}))] })
}

async fn post(world: &World, path: &str, body: Value) -> Reply {
    world.api.send(Method::POST, &format!("/api/v1/{path}"), Some(&body)).await
}

#[tokio::test]
async fn bot_speaks_receives_dtmf_and_hands_over_with_data() {
    let bot = Bot::start().await;
    let start = stream_step(&bot.url(), json!({ "parameters": { "topic": "退款" } }));
    let ConversationWorld { world, .. } = &centre::start(account(json!({ "start": start }))).await;
    let (phone, mut agent) = (A.answering_phone(world).await, Agent::login(world, A).await);
    let (caller, conversation) = call_in(world, 0).await;
    let session = bot.session(0).await;
    let start = session.wait_for("start", 0).await;
    let parameters = json!({
        "topic": "退款", "from_number": caller.number, "to_number": HOTLINE, "conversationSid": conversation.sid,
    });
    assert_has(&start, json!({ "tracks": ["inbound"], "customParameters": parameters }));
    let header = |name: &str| session.headers[name].to_str().unwrap();
    assert_eq!(header("webhook-id"), start["streamSid"]);
    let (secret, now) = (SECRET.parse().unwrap(), Micros(now_us()));
    let (id, at) = (header("webhook-id"), header("webhook-timestamp"));
    signature::verify(&secret, id, at, header("webhook-signature"), b"", now).unwrap();

    session.hears("inbound", CALLER_HZ).await;
    session.send_tone(1, "short");
    assert_eq!(session.wait_for("mark", 0).await["name"], "short");
    caller.has_heard(BOT_HZ).await;
    // This audio outlasts the test's timeout, so only `clear` can end it.
    session.send_tone(100, "long");
    caller.hears_only(&[BOT_HZ]).await;
    caller.command(json!({ "press": "7" })).await;
    assert_eq!(session.wait_for("dtmf", 0).await["digit"], "7");
    assert_eq!(session.messages("mark").len(), 1);
    session.send(json!({ "event": "clear" }));
    assert_eq!(session.wait_for("mark", 1).await["name"], "long");
    caller.hears_only(&[]).await;

    let handover = json!({ "to": { "queue": "support" }, "keep": { "intent": "refund" } });
    session.send(json!({ "event": "handover", "handover": handover }));
    assert_eq!(session.wait_for("stop", 0).await["callSid"], start["callSid"]);
    assert!(session.has_consecutive_numbers());
    connected((&caller, CALLER_HZ), (&phone, A.hz)).await;
    assert_eq!(agent.expect("up/2").await["variables"], r#"{"intent":"refund"}"#);
    caller.hang_up().await;
    assert_eq!(conversation.wait_for_cdr().await["result"], "0");
    assert_has(&conversation.timeline("stream_ended").await.into(), json!([{ "failure": null }]));
}

#[tokio::test]
async fn every_failure_takes_otherwise_and_names_its_cause() {
    let (bot, http) = (Bot::start().await, CustomerServer::start().await);
    let error = CloseFrame { code: CloseCode::Error, reason: "".into() };
    let audio = json!({ "event": "media", "media": { "payload": "/".repeat(1_000_000) } });
    let faults = [
        (vec![None], "the connection broke"),
        (vec![Some(Message::Close(Some(error)))], "code 1011"),
        (vec![Some(Message::text(r#"{"event":"handover","handover":{"to":1}}"#))], "handover.to"),
        (vec![Some(Message::text(" ".repeat(2 << 20)))], "longer than 1048576 bytes"),
        (vec![Some(Message::text(audio.to_string())); 2], "more than 120 s"),
    ];
    let mut urls = vec![http.url("/").replace("http", "ws")];
    urls.extend(faults.iter().map(|_| bot.url()));
    let name = |index| match index {
        0 => "start".to_owned(),
        _ if index == urls.len() => "end".to_owned(),
        _ => format!("s{index}"),
    };
    let mut steps = json!({});
    for (index, url) in urls.iter().enumerate() {
        steps[name(index)] = stream_step(url, json!({ "otherwise": name(index + 1) }));
    }
    let ConversationWorld { world, .. } = &centre::start(account(steps)).await;
    let (caller, conversation) = call_in(world, 0).await;
    for (index, (messages, _)) in faults.iter().enumerate() {
        let session = bot.session(index).await;
        session.wait_for("start", 0).await;
        messages.iter().for_each(|message| session.send_raw(message.clone()));
    }
    caller.has_heard(GOODBYE.hz).await;
    conversation.wait_for_cdr().await;
    let ended = conversation.timeline("stream_ended").await;
    assert_eq!(ended.len(), urls.len());
    let causes = ["expected a WebSocket, found HTTP 200"].into_iter();
    for (event, cause) in ended.iter().zip(causes.chain(faults.iter().map(|fault| fault.1))) {
        assert!(text(event, "failure").contains(cause), "{event} lacks {cause:?}");
    }
}

#[tokio::test]
async fn invalid_messages_are_skipped_and_the_first_is_in_the_timeline() {
    let bot = Bot::start().await;
    let steps = json!({ "start": stream_step(&bot.url(), json!({})) });
    let ConversationWorld { world, .. } = &centre::start(account(steps)).await;
    let (caller, conversation) = call_in(world, 0).await;
    let session = bot.session(0).await;
    session.wait_for("start", 0).await;
    session.send_raw(Some(Message::text("ping")));
    session.send_raw(Some(Message::binary(vec![0xff; 160])));
    session.send(json!({ "event": "media", "media": { "payload": null } }));
    session.send(json!({ "event": "mark", "mark": { "name": 1 } }));
    session.send_tone(1, "said");
    session.send(json!({ "event": "handover" }));
    caller.wait_for("ended").await;
    assert_eq!(caller.tones(), [BOT_HZ, PROMPT.hz]);
    conversation.wait_for_cdr().await;
    let skipped = conversation.timeline("stream_message_skipped").await;
    assert_has(&skipped.into(), json!([{ "why": "expected a JSON object in UTF-8" }]));
}

#[tokio::test]
async fn stream_urls_are_checked_by_the_address_guard() {
    let bot = Bot::start().await;
    let by_name = bot.url().replace("127.0.0.1", "localhost");
    let steps = json!({
        "start": stream_step(&bot.url(), json!({ "otherwise": "named" })),
        "named": stream_step(&by_name, json!({})),
    });
    let settings = json!({ "callbacks": { "allow": [] } });
    let ConversationWorld { world, .. } =
        &centre::start_configured(&settings, account(steps), |_| {}).await;
    let caller = centre::dial(world, 0, json!({})).await;
    caller.has_heard(GOODBYE.hz).await;
    let cdrs = world.api.poll("/api/v1/cdrs", |body| body["cdrs"][0].is_object()).await;
    let ended = Conversation::from_sid(world, text(&cdrs["cdrs"][0], "conversationSid"));
    let ended = ended.timeline("stream_ended").await;
    assert_eq!((ended.len(), bot.connections()), (2, 0));
    assert!(ended.iter().all(|event| text(event, "failure").contains("callbacks.allow")));
}

#[tokio::test]
async fn a_listen_only_stream_hears_both_sides_through_a_queue_and_is_not_heard() {
    let bot = Bot::start().await;
    let steps = json!({
        "start": stream_step(&bot.url(), json!({ "listen_only": true, "next": ["queue"] })),
        "queue": { "queue": { "queue": "support", "otherwise": "done" } },
    });
    let ConversationWorld { world, .. } = &centre::start(account(steps)).await;
    let (caller, _) = call_in(world, 0).await;
    let session = bot.session(0).await;
    session.send_tone(20, "ignored");
    session.hears("outbound", MUSIC.hz).await;
    let phone = A.answering_phone(world).await;
    Agent::login(world, A).await;
    connected((&caller, CALLER_HZ), (&phone, A.hz)).await;
    caller.command(json!({ "press": "7" })).await;
    session.hears("inbound", CALLER_HZ).await;
    session.hears("outbound", A.hz).await;
    caller.hang_up().await;
    session.wait_for("stop", 0).await;
    assert!(!caller.tones().contains(&BOT_HZ) && session.messages("dtmf").is_empty());
}

#[tokio::test]
async fn the_api_takes_a_waiting_caller_to_a_bot_and_back() {
    let bot = Bot::start().await;
    let ConversationWorld { world, .. } =
        &centre::start(json!({ "agents": [A.document(json!({}))] })).await;
    let (caller, conversation) = call_in(world, 0).await;
    caller.has_heard(MUSIC.hz).await;
    let streams = format!("conversations/{}/streams", conversation.sid);
    let http = CustomerServer::start().await;
    let non_websocket_url = http.url("/").replace("http", "ws");
    for url in ["https://bot.example.com", &non_websocket_url] {
        let refused = post(world, &streams, json!({ "url": url })).await;
        assert_eq!(refused.status, 400, "{refused:?}");
        assert!(refused.body.to_string().contains("url"), "{refused:?}");
    }
    caller.hears_only(&[MUSIC.hz]).await;

    let started = post(world, &streams, json!({ "url": bot.url() })).await;
    assert_eq!(started.status, 201, "{started:?}");
    let session = bot.session(0).await;
    assert_eq!(session.wait_for("start", 0).await["streamSid"], started.body["streamSid"]);
    session.send_tone(100, "long");
    caller.hears_only(&[BOT_HZ]).await;
    session.send(json!({ "event": "clear" }));
    let stop = format!("{streams}/{}/stop", text(&started.body, "streamSid"));
    assert_eq!(post(world, &stop, json!({ "to": { "queue": "missing" } })).await.status, 422);
    assert_eq!(post(world, &stop, json!({ "to": { "queue": "support" } })).await.status, 204);
    session.wait_for("stop", 0).await;
    caller.hears_only(&[MUSIC.hz]).await;
    assert_eq!(post(world, &stop, json!({})).await.status, 404);
    caller.hang_up().await;
    assert_eq!(conversation.wait_for_cdr().await["result"], "0");
}

#[tokio::test]
async fn the_api_listens_to_a_click_to_call() {
    let bot = Bot::start().await;
    let ConversationWorld { world, .. } = &centre::start(json!({})).await;
    let (caller, callee) = (customer_phone(world, 0).await, A.answering_phone(world).await);
    let conversation = Conversation::start(world, &caller, &callee, &json!({})).await;
    let streams = format!("conversations/{}/streams", conversation.sid);
    let listen = json!({ "url": bot.url(), "listenOnly": true });
    assert_eq!(
        post(world, &streams, listen.clone()).await.status,
        409,
        "a stream needs an answered call"
    );
    caller.answer().await;
    connected((&caller, CALLER_HZ), (&callee, A.hz)).await;
    assert_eq!(
        post(world, &streams, json!({ "url": bot.url() })).await.status,
        409,
        "a two-way stream is rejected"
    );
    for status in [201, 201, 201, 201, 409] {
        assert_eq!(post(world, &streams, listen.clone()).await.status, status);
    }
    let session = bot.session(3).await;
    session.hears("inbound", CALLER_HZ).await;
    session.hears("outbound", A.hz).await;
    connected((&caller, CALLER_HZ), (&callee, A.hz)).await;
    callee.hang_up().await;
    session.wait_for("stop", 0).await;
}

#[tokio::test]
async fn an_outbound_call_starts_in_a_flow() {
    let bot = Bot::start().await;
    let steps = json!({ "start": stream_step(&bot.url(), json!({})) });
    let ConversationWorld { world, .. } = &centre::start(account(steps)).await;
    let callee = customer_phone(world, 0).await;
    let call = json!({
        "appSid": APPID, "flow": "main", "to": callee.number, "variables": { "name": "张三" }, "userData": "42",
    });
    let unknown = post(world, "flow-calls", merged(call.clone(), &json!({ "flow": "x" }))).await;
    assert_eq!(unknown.status, 422, "{unknown:?}");
    let accepted = post(world, "flow-calls", call.clone()).await;
    assert_eq!(accepted.status, 201, "{accepted:?}");
    callee.answer().await;
    let session = bot.session(0).await;
    let parameters = json!({ "name": "张三", "userData": "42", "to_number": callee.number });
    assert_has(&session.wait_for("start", 0).await["customParameters"], parameters);
    // Audio that is queued at a normal close is still played.
    session.send_tone(1, "goodbye");
    session.send_raw(Some(Message::Close(None)));
    let conversation = Conversation::from_sid(world, text(&accepted.body, "conversationSid"));
    assert_has(
        &conversation.wait_for_cdr().await,
        json!({ "callType": "flow", "userData": "42", "result": "0" }),
    );
    callee.wait_for("ended").await;
    assert_eq!(callee.tones(), [BOT_HZ, PROMPT.hz]);
    assert_eq!(
        conversation.status_sequence(&callee),
        "initiated ringing answered completed/completed"
    );

    let listed = post(world, "do-not-call", json!({ "number": callee.number })).await;
    assert!(listed.status < 300, "{listed:?}");
    assert_eq!(post(world, "flow-calls", call).await.body["code"], "do_not_call");
}

#[tokio::test]
async fn a_campaign_gives_each_rows_columns_to_its_flow() {
    let bot = Bot::start().await;
    let steps = json!({ "start": stream_step(&bot.url(), json!({})) });
    let ConversationWorld { world, .. } = &centre::start(account(steps)).await;
    let customers = [customer_phone(world, 0).await, customer_phone(world, 1).await];
    let numbers = customers.each_ref().map(|customer| customer.number.clone());
    let fields = json!({ "flow": "main", "contents": [], "finishkey": null, "times": null });
    let id = campaign::start(&world.api, &numbers, &fields).await;
    for (row, customer) in customers.iter().enumerate() {
        customer.answer().await;
        let session = bot.session(row).await;
        let expected = json!({ "code": row.to_string(), "userData": format!("row {row}") });
        assert_has(&session.wait_for("start", 0).await["customParameters"], expected);
        session.send_raw(Some(Message::Close(None)));
        customer.has_heard(PROMPT.hz).await;
    }
    let is_finished = |progress: &Value| progress["state"] == "finished";
    let progress = campaign::wait_until(&world.api, &id, "finished", TIMEOUT, is_finished).await;
    assert_eq!(progress["counts"]["answered"], 2, "{progress}");
}
