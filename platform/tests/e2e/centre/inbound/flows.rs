//! Flow steps that leave the state machine: HTTP requests, voicemail and stored versions.

use reqwest::Method;
use serde_json::json;

use crate::support::audio::audio_receiver::AudioReceiver;
use crate::support::audio::sound::RATE_HZ;
use crate::support::audio::stereo::{StereoRecording, download, tone_spans};
use crate::support::centre::{
    self, GOODBYE, HOTLINE, MENUS, PROMPT, assert_has, call_in, flow, menu, say, wait_for_callback,
};
use crate::support::clients::conversations::ConversationWorld;
use crate::support::customer::{CustomerServer, ResponseMode, Verify as _};
use crate::support::phones::handsets::CALLER_HZ;
use crate::support::records::text;

#[tokio::test]
async fn ask_sends_a_signed_request_and_follows_the_reply() {
    let back_end = CustomerServer::start().await;
    back_end.respond_with(ResponseMode::Body(json!({ "next": "vip" }).to_string()));
    let steps = json!({
        "start": { "collect": {
            "say": say(MENUS[0]), "keep_as": "order", "min_digits": 1, "max_digits": 6, "wait_s": 60,
            "next": "ask", "otherwise": "end",
        } },
        "ask": { "ask": {
            "url": back_end.url("/ask"), "wait_s": 15, "next": ["end", "vip"], "otherwise": "end",
        } },
        "vip": { "hang_up": { "say": say(PROMPT) } },
        "end": { "hang_up": { "say": say(GOODBYE) } },
    });
    let ConversationWorld { world, .. } = &centre::start(json!({ "flows": [flow(steps)] })).await;
    let (caller, conversation) = call_in(world, 0).await;
    caller.has_heard(MENUS[0].hz).await;
    caller.command(json!({ "keys": "42#" })).await;
    assert_has(&conversation.wait_for_cdr().await, json!({ "result": "1", "byeType": "2" }));
    caller.wait_for("ended").await;
    assert_eq!(caller.tones(), [MENUS[0].hz, PROMPT.hz]);
    let request = &back_end.callbacks()[0];
    request.verify().unwrap();
    let expected = json!({
        "type": "flow.ask", "conversationSid": conversation.sid, "caller": caller.number,
        "flow": "main", "step": "ask", "variables": { "order": "42" },
    });
    assert_has(&request.json(), expected);
}

#[tokio::test]
async fn a_slow_or_broken_ask_takes_otherwise() {
    let faults = [
        ResponseMode::Hang,
        ResponseMode::Status(500),
        ResponseMode::Reset,
        ResponseMode::Body("<html>".to_owned()),
    ];
    // Each step's `otherwise` is the next fault.
    let names = ["start", "error", "reset", "html", "end"];
    let mut steps =
        json!({ "replied": { "hang_up": {} }, "end": { "hang_up": { "say": say(GOODBYE) } } });
    let mut back_ends = Vec::new();
    for (fault, pair) in faults.into_iter().zip(names.windows(2)) {
        let (back_end, wait_s) =
            (CustomerServer::start().await, if fault == ResponseMode::Hang { 1 } else { 15 });
        back_end.respond_with(fault);
        steps[pair[0]] = json!({ "ask": {
            "url": back_end.url("/ask"), "wait_s": wait_s, "next": ["replied"], "otherwise": pair[1],
        } });
        back_ends.push(back_end);
    }
    let ConversationWorld { world, .. } = &centre::start(json!({ "flows": [flow(steps)] })).await;
    let (caller, conversation) = call_in(world, 0).await;
    caller.has_heard(GOODBYE.hz).await;
    conversation.wait_for_cdr().await;
    assert_eq!(conversation.timeline("ask_failed").await.len(), back_ends.len());
    // Under load, the first request may time out before it is sent.
    assert!(back_ends[1..].iter().all(|back_end| back_end.callbacks().len() == 1));
}

#[tokio::test]
async fn a_voicemail_reaches_the_callback_and_the_inbox() {
    let steps = json!({
        "start": { "voicemail": { "say": say(PROMPT), "max_s": 5, "next": "end" } },
        "end": { "hang_up": { "say": say(GOODBYE) } },
    });
    let ConversationWorld { world, .. } = &centre::start(json!({ "flows": [flow(steps)] })).await;
    let (caller, conversation) = call_in(world, 0).await;
    let received = wait_for_callback(world, "/recording", "type", "voicemail.received").await;
    let expected = json!({
        "conversationSid": conversation.sid, "from": caller.number, "to": HOTLINE, "flow": "main", "step": "start",
    });
    assert_has(&received, expected);
    caller.has_heard(PROMPT.hz).await;
    caller.has_heard(GOODBYE.hz).await;

    let inbox = world.api.get("/api/v1/voicemails").await.body;
    let message = json!({ "conversationId": conversation.sid, "caller": caller.number });
    assert_has(&inbox, json!({ "unheard": 1, "voicemails": [message] }));
    let audio = StereoRecording::from_wav(&download(text(&inbox["voicemails"][0], "url")).await.1);
    let caller_samples: usize =
        tone_spans(&audio.left, CALLER_HZ).iter().map(ExactSizeIterator::len).sum();
    assert!(caller_samples > RATE_HZ, "the caller is heard for {caller_samples} samples");
}

#[tokio::test]
async fn a_running_call_keeps_its_flow_version() {
    let ending_with = |prompt| {
        flow(
            json!({ "start": menu(MENUS[0], "1", "end"), "end": { "hang_up": { "say": say(prompt) } } }),
        )
    };
    let ConversationWorld { world, .. } =
        &centre::start(json!({ "flows": [ending_with(PROMPT)] })).await;
    let old = call_in(world, 0).await;
    old.0.has_heard(MENUS[0].hz).await;
    let saved =
        world.api.send(Method::PUT, "/api/v1/flows/main", Some(&ending_with(GOODBYE))).await;
    assert_eq!(saved.status, 200, "{saved:?}");
    let new = call_in(world, 1).await;
    for ((caller, conversation), prompt, version) in [(old, PROMPT, 1), (new, GOODBYE, 2)] {
        caller.has_heard(MENUS[0].hz).await;
        caller.command(json!({ "press": "1" })).await;
        caller.has_heard(prompt.hz).await;
        conversation.wait_for_cdr().await;
        assert_has(
            &conversation.timeline("flow_step").await[1],
            json!({ "step": "end", "version": version }),
        );
    }
}
