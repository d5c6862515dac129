//! Interoperability with the behaviour of real carriers, checked by the received audio and the
//! callbacks.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::f32::consts::TAU;
use std::time::Duration;

use serde_json::{Value, json};
use tokio::net::UdpSocket;

use crate::support::audio::audio_receiver::{AudioReceiver, connected};
use crate::support::audio::sound::Law;
use crate::support::audio::tone_prompts::{PROGRESS_TONE_HZ, TO_CALLEE as NOTICE};
use crate::support::centre::{self, A, CUSTOMERS, HOTLINE, MUSIC, assert_has, merged};
use crate::support::clients::api::AcceptedNotice;
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::phones::gateway::{Gateway, Received, SDP_CONTENT_TYPE, sdp};
use crate::support::phones::handsets::{CALLEE_HZ, CALLER_HZ, EARLY_HZ, THIRD_HZ};
use crate::support::phones::rtp_endpoint::{RtpEndpoint, now_us};
use crate::support::phones::softphone::Softphone;
use crate::support::until;
use crate::support::world::World;

/// A Beijing mobile number.
const CALLEE: &str = "13910001234";

/// Starts a node with the default speech silences. Its trunk has these fields and points at a
/// scripted gateway.
async fn start(fields: Value) -> (ConversationWorld, Gateway) {
    start_with(fields, json!({})).await
}

/// Like [`start`], with extra node settings.
async fn start_with(fields: Value, more_settings: Value) -> (ConversationWorld, Gateway) {
    let gateway = Gateway::bind().await;
    let trunk =
        merged(json!({ "uri": format!("sip:{}", gateway.address()), "probe_s": 0 }), &fields);
    let default_config =
        serde_yaml::from_str::<Value>(include_str!("../../../../deploy/yunling.yaml")).unwrap();
    let settings = json!({ "speech": default_config["speech"], "calls": { "mobile_areas": { "139100099": "021" } } });
    let steps = json!({ "start": { "hang_up": { "say": centre::say(NOTICE) } } });
    let world = ConversationWorld::start(merged(settings, &more_settings), |document| {
        let account = &mut document["accounts"][0];
        account["flows"] = json!([centre::flow(steps.clone())]);
        account["inbound_numbers"] = json!([centre::hotline(json!({ "to": { "flow": "main" } }))]);
        document["trunks"][0] = merged(document["trunks"][0].take(), &trunk);
    });
    (Box::pin(world).await, gateway)
}

async fn notice(world: &World, to: &str, fields: Value) -> AcceptedNotice {
    let contents = json!([{ "type": "voice", "content": NOTICE.name }]);
    let base = json!({ "contents": contents, "times": 1, "finishkey": "1" });
    world.api.notice(to, &merged(base, &fields)).await
}

async fn wait_for_result(world: &World, notice: &AcceptedNotice) -> Value {
    world.customer.wait_for_result(&notice.request_id).await.json()
}

/// Places a notice, rejects its INVITE and returns that INVITE.
async fn capture_invite(world: &World, gateway: &Gateway, to: &str) -> Received {
    notice(world, to, json!({})).await;
    let invite = gateway.receive("INVITE").await;
    gateway.respond(&invite, 486, "", "").await;
    gateway.receive("ACK").await;
    invite
}

/// Confirms the notice once the callee hears it, and asserts that the call has exactly one result.
async fn confirm_notice(
    world: &World,
    gateway: &Gateway,
    endpoint: &RtpEndpoint,
    notice: &AcceptedNotice,
) {
    endpoint.has_heard(NOTICE.hz).await;
    endpoint.press('1');
    gateway.respond_ok_to("BYE").await;
    assert_has(&wait_for_result(world, notice).await, json!({ "result": "0", "inputkey": "1" }));
    assert_eq!(world.customer.callbacks_with("requestid", &notice.request_id).len(), 1);
}

/// Sends tones as G.711 in real time.
async fn send_tones(socket: &UdpSocket, invite: &Received, hz: &[f32], packets: u16) {
    let mut ticks = tokio::time::interval(Duration::from_millis(20));
    for sequence in 0..packets {
        ticks.tick().await;
        let start = u32::from(sequence) * 160;
        let sample =
            |n: u32| hz.iter().map(|hz| (TAU * hz * n as f32 / 8e3).sin() * 6e3).sum::<f32>();
        let payload = (start..start + 160).map(|n| Law::Pcma.encode(sample(n) as i16)).collect();
        let header = [&[0x80, 8][..], &sequence.to_be_bytes(), &start.to_be_bytes(), &[0, 0, 0, 7]];
        let packet = [header.concat(), payload].concat();
        socket.send_to(&packet, invite.media()).await.unwrap();
    }
}

async fn media_socket() -> (UdpSocket, String) {
    let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let description = sdp(socket.local_addr().unwrap().port(), 1);
    (socket, description)
}

/// Starts a click-to-call and answers as the caller. Also returns the callee's INVITE.
async fn start_click_to_call<'a>(
    world: &'a World,
    gateway: &Gateway,
) -> (Conversation<'a>, RtpEndpoint, Received) {
    let sid = world.api.click_to_call("13800100050", CALLEE, &json!({})).await;
    let caller = RtpEndpoint::start(CALLER_HZ).await;
    gateway
        .respond(&gateway.receive("INVITE").await, 200, SDP_CONTENT_TYPE, sdp(caller.port(), 1))
        .await;
    let invite = gateway.receive(&format!("INVITE sip:{CALLEE}")).await;
    (Conversation::from_sid(world, &sid), caller, invite)
}

/// Answers as the callee, and waits until both parties hear each other.
async fn bridge(gateway: &Gateway, invite: &Received, caller: &RtpEndpoint) -> RtpEndpoint {
    let callee = RtpEndpoint::start(CALLEE_HZ).await;
    gateway.respond(invite, 200, SDP_CONTENT_TYPE, sdp(callee.port(), 1)).await;
    connected((caller, CALLER_HZ), (&callee, CALLEE_HZ)).await;
    callee
}

/// Hangs up as the callee. Returns the CDR callback, which must show that nothing else ended the
/// call.
async fn hang_up(gateway: &Gateway, invite: &Received, conversation: &Conversation<'_>) -> Value {
    // The CSeq is above that of any re-INVITE in these tests.
    gateway.request(invite, "BYE", 10, "").await;
    gateway.respond_ok_to("BYE").await;
    let record = conversation.wait_for_cdr().await;
    assert_has(&record, json!({ "byeType": "4", "hangupReason": "remote_bye" }));
    record
}

/// Waits until the node has sent this much more audio, which measures time on the node's clock.
async fn receive_audio(endpoint: &RtpEndpoint, seconds: usize) {
    let target_frames = endpoint.received_audio().frames().len() + seconds * 50;
    endpoint
        .wait_for_audio(&format!("{seconds} s of audio"), |frames| frames.len() >= target_frames)
        .await;
}

#[tokio::test]
async fn dialling_rules_apply_only_to_the_called_number() {
    for (trunk, caller_id, numbers) in [
        (
            json!({ "number_format": { "prefix": "9901" } }),
            "01080001001",
            vec![(CALLEE, "990113910001234")],
        ),
        (json!({ "number_format": "e164" }), "+861080001001", vec![(CALLEE, "+8613910001234")]),
        (
            json!({ "caller_format": "e164", "home_area": "010" }),
            "+861080001001",
            // A local number, a Shanghai number, and one that `mobile_areas` assigns to Shanghai.
            vec![
                (CALLEE, CALLEE),
                ("13916001234", "013916001234"),
                ("13910009934", "013910009934"),
            ],
        ),
    ] {
        let (ConversationWorld { world, .. }, gateway) = &start(trunk).await;
        for (to, dialled) in numbers {
            let invite = capture_invite(world, gateway, to).await;
            assert_eq!(invite.uri(), format!("sip:{dialled}@{}", gateway.address()));
            for header in ["From", "P-Asserted-Identity"] {
                assert!(
                    invite.header(header).starts_with(&format!("<sip:{caller_id}@")),
                    "{}",
                    invite.text
                );
            }
        }
    }
}

#[tokio::test]
async fn an_ims_trunk_registers_calls_and_is_called_in_its_domain() {
    let trunk = json!({ "domain": "ims.invalid", "user_phone": true, "from_user": "line7",
        "register": true, "register_user": "line7" });
    let (ConversationWorld { world, .. }, gateway) = &start(trunk).await;
    let register = gateway.receive("REGISTER").await;
    assert_eq!(
        (register.uri(), register.header("To")),
        ("sip:ims.invalid", "<sip:line7@ims.invalid>")
    );
    gateway
        .respond(&register, 200, &format!("Contact: {}\r\n", register.header("Contact")), "")
        .await;

    let (endpoint, notice) =
        (RtpEndpoint::start(CALLEE_HZ).await, notice(world, CALLEE, json!({})).await);
    let invite = gateway.receive("INVITE").await;
    let called = format!("sip:{CALLEE}@ims.invalid;user=phone");
    assert_eq!((invite.uri(), invite.header("To")), (&*called, &*format!("<{called}>")));
    assert!(invite.header("From").starts_with("<sip:line7@ims.invalid;user=phone>;tag="));
    assert_eq!(invite.header("P-Asserted-Identity"), "<sip:01080001001@ims.invalid;user=phone>");
    gateway
        .respond(
            &invite,
            200,
            &format!("Contact: <{called}>\r\n{SDP_CONTENT_TYPE}"),
            sdp(endpoint.port(), 1),
        )
        .await;
    confirm_notice(world, gateway, &endpoint, &notice).await;

    // The hotline is only in To, the body is multipart, and the Contact is unreachable.
    let (endpoint, address) = (RtpEndpoint::start(CALLER_HZ).await, gateway.address());
    let request = |method: &str, to: &str, body: &str| {
        format!(
            "{method} sip:line7@{} SIP/2.0\r\nVia: SIP/2.0/UDP {address};branch=z9hG4bK{method}\r\n\
             From: <tel:+86{CALLEE}>;tag=gateway\r\nTo: {to}\r\nCall-ID: inbound\r\nCSeq: 1 {method}\r\n\
             Contact: <sip:127.0.0.99:9>\r\nContent-Type: multipart/mixed;boundary=b\r\n\r\n{body}",
            world.node.sip()
        )
    };
    let body = format!("--b\r\n{SDP_CONTENT_TYPE}\r\n{}\r\n--b--\r\n", sdp(endpoint.port(), 1));
    gateway
        .send(request("INVITE", &format!("<sip:{HOTLINE}@ims.invalid>"), &body), world.node.sip())
        .await;
    let answer = gateway.receive("SIP/2.0 200").await;
    gateway.send(request("ACK", answer.header("To"), ""), world.node.sip()).await;
    endpoint.has_heard(NOTICE.hz).await;
    gateway.respond_ok_to("BYE").await;
    let record = centre::wait_for_conversation(world, "from", CALLEE).await.wait_for_cdr().await;
    assert_has(&record, json!({ "callType": "inbound", "byeType": "2" }));
}

#[tokio::test]
async fn newest_sdp_wins_even_in_a_multipart_body() {
    let (ConversationWorld { world, .. }, gateway) = &start(json!({})).await;
    let (endpoint, notice) =
        (RtpEndpoint::start(CALLEE_HZ).await, notice(world, CALLEE, json!({})).await);
    let (invite, (_ringback, early)) = (gateway.receive("INVITE").await, media_socket().await);
    gateway
        .respond(&invite, 183, &format!("Require: 100rel\r\nRSeq: 1\r\n{SDP_CONTENT_TYPE}"), early)
        .await;
    gateway.respond_ok_to("PRACK").await;
    let isup = b"--b\r\nContent-Type: application/isup\r\n\r\n\x09\x01\xff\x00\r\n";
    let media = format!("--b\r\n{SDP_CONTENT_TYPE}\r\n{}\r\n--b--\r\n", sdp(endpoint.port(), 2));
    let body = [isup, media.as_bytes()].concat();
    gateway.respond(&invite, 200, "Content-Type: multipart/mixed;boundary=b\r\n", body).await;
    confirm_notice(world, gateway, &endpoint, &notice).await;
}

#[tokio::test]
async fn a_redirect_within_the_trunk_is_followed() {
    let (ConversationWorld { world, .. }, gateway) = &start(json!({})).await;
    let (endpoint, notice) =
        (RtpEndpoint::start(CALLEE_HZ).await, notice(world, CALLEE, json!({})).await);
    let other = Gateway::bind().await;
    let contact = format!("Contact: <sip:{CALLEE}@{}>\r\n", other.address());
    gateway.respond(&gateway.receive("INVITE").await, 302, &contact, "").await;
    other
        .respond(&other.receive("INVITE").await, 200, SDP_CONTENT_TYPE, sdp(endpoint.port(), 1))
        .await;
    confirm_notice(world, &other, &endpoint, &notice).await;
}

#[tokio::test]
async fn a_gateway_with_an_unreachable_contact_gets_the_ack_and_the_bye() {
    let (ConversationWorld { world, .. }, gateway) = &start(json!({})).await;
    let (endpoint, notice) =
        (RtpEndpoint::start(CALLEE_HZ).await, notice(world, CALLEE, json!({})).await);
    let (invite, unreachable) = (gateway.receive("INVITE").await, Gateway::bind().await);
    let headers = format!("Contact: <sip:{}>\r\n{SDP_CONTENT_TYPE}", unreachable.address());
    gateway.respond(&invite, 200, &headers, sdp(endpoint.port(), 1)).await;
    unreachable.receive("ACK").await;
    gateway.respond(&invite, 200, &headers, sdp(endpoint.port(), 1)).await;
    gateway.receive("ACK").await;
    confirm_notice(world, gateway, &endpoint, &notice).await;
}

#[tokio::test]
async fn prompt_is_padded_with_silence() {
    let (ConversationWorld { world, .. }, gateway) = &start(json!({})).await;
    let endpoint = RtpEndpoint::start(CALLEE_HZ).await;
    let notice = notice(world, CALLEE, json!({ "finishkey": "" })).await;
    let (invite, answered_us) = (gateway.receive("INVITE").await, now_us());
    gateway.respond(&invite, 200, SDP_CONTENT_TYPE, sdp(endpoint.port(), 1)).await;
    gateway.respond_ok_to("BYE").await;
    let (heard, bye_us) =
        (endpoint.received_audio().expect_once("the notice", NOTICE.hz), now_us());
    assert!(heard.start - answered_us >= 400_000, "{heard:?} after {answered_us}");
    assert!(bye_us - heard.end >= 200_000, "{heard:?} before {bye_us}");
    wait_for_result(world, &notice).await;
    let record = world.api.get(&format!("/api/v1/cdrs/{}", notice.call_id)).await.body;
    assert_eq!(record["cdrs"][0].get("noMedia"), None, "{record}");
}

#[tokio::test]
async fn an_answered_call_without_media_is_flagged() {
    let (ConversationWorld { world, .. }, gateway) = &start(json!({})).await;
    let notice = notice(world, CALLEE, json!({ "finishkey": "" })).await;
    let (invite, (_silent, media)) = (gateway.receive("INVITE").await, media_socket().await);
    gateway.respond(&invite, 200, SDP_CONTENT_TYPE, media).await;
    gateway.respond_ok_to("BYE").await;
    wait_for_result(world, &notice).await;
    let record = world.api.get(&format!("/api/v1/cdrs/{}", notice.call_id)).await.body;
    assert_has(&record, json!({ "result": "0", "cdrs": [{ "noMedia": "1", "mos": "1.00" }] }));
    assert_eq!(world.api.get("/api/v1/cdrs?quality=poor").await.body["cdrs"], json!([record]));
    let call = world.api.get(&format!("/api/v1/calls/{}", notice.call_id)).await.body;
    assert_eq!(call["mos"], 1.0);
    let conversation = Conversation::from_sid(world, record["conversationSid"].as_str().unwrap());
    assert_eq!(conversation.timeline("no_media").await.len(), 1);
}

#[tokio::test]
async fn inband_dtmf_is_detected_although_telephone_event_was_negotiated() {
    let (ConversationWorld { world, .. }, gateway) = &start(json!({})).await;
    let notice = notice(world, CALLEE, json!({})).await;
    let (invite, (socket, media)) = (gateway.receive("INVITE").await, media_socket().await);
    gateway.respond(&invite, 200, SDP_CONTENT_TYPE, media).await;
    // DTMF is accepted from the start of the notice's last item.
    let mut packet = [0; 2_000];
    while socket
        .recv(&mut packet)
        .await
        .is_ok_and(|end| packet[12..end].iter().all(|code| *code == 0xD5))
    {}
    send_tones(&socket, &invite, &[697.0, 1209.0], 25).await;
    gateway.respond_ok_to("BYE").await;
    assert_has(&wait_for_result(world, &notice).await, json!({ "result": "0", "inputkey": "1" }));
}

#[tokio::test]
async fn ringback_follows_early_media_that_stops() {
    let (ConversationWorld { world, .. }, gateway) = &start(json!({})).await;
    let (_, caller, invite) = start_click_to_call(world, gateway).await;
    let (socket, media) = media_socket().await;
    gateway.respond(&invite, 183, SDP_CONTENT_TYPE, media).await;
    send_tones(&socket, &invite, &[f32::from(EARLY_HZ)], 50).await;
    caller.has_heard(EARLY_HZ).await;
    gateway.respond(&invite, 180, "", "").await;
    caller.hears_only(&[PROGRESS_TONE_HZ]).await;
}

#[tokio::test]
async fn a_sendonly_hold_without_media_outlasts_the_silence_limit() {
    const SILENCE_S: usize = 3;
    let settings = json!({ "rtp": { "silence_s": SILENCE_S } });
    let (ConversationWorld { world, .. }, gateway) = &start_with(json!({}), settings).await;
    let (conversation, caller, invite) = start_click_to_call(world, gateway).await;
    let callee = bridge(gateway, &invite, &caller).await;

    let hold = format!("{}a=sendonly\r\n", sdp(callee.port(), 2));
    let answer = gateway.reinvite(&invite, 1, &hold).await;
    assert!(answer.text.contains("a=recvonly"), "{}", answer.text);
    callee.set_muted(true);
    caller.hears_only(&[]).await;
    receive_audio(&caller, 2 * SILENCE_S).await;

    callee.set_muted(false);
    gateway.reinvite(&invite, 2, &sdp(callee.port(), 3)).await;
    connected((&caller, CALLER_HZ), (&callee, CALLEE_HZ)).await;
    hang_up(gateway, &invite, &conversation).await;
}

#[tokio::test]
async fn media_from_another_address_needs_media_from() {
    for (trunk, is_allowed) in
        [(json!({ "media_from": ["127.0.0.2/31"] }), true), (json!({}), false)]
    {
        let (ConversationWorld { world, .. }, gateway) = &start(trunk).await;
        let (conversation, caller, invite) = start_click_to_call(world, gateway).await;
        let (_silent, media) = media_socket().await;
        gateway.respond(&invite, 200, SDP_CONTENT_TYPE, media).await;
        let callee = RtpEndpoint::unannounced("127.0.0.3", invite.media(), CALLEE_HZ).await;
        if is_allowed {
            connected((&caller, CALLER_HZ), (&callee, CALLEE_HZ)).await;
        } else {
            receive_audio(&caller, 3).await;
            caller.received_audio().assert_absent("without media_from", CALLEE_HZ);
            assert!(
                callee.received_audio().frames().is_empty(),
                "audio went to an unlisted address"
            );
        }
        let record = hang_up(gateway, &invite, &conversation).await;
        // The callee's leg is listed first.
        assert_eq!(record["cdrs"][0]["noMedia"] == "1", !is_allowed, "{record}");
    }
}

#[tokio::test]
async fn a_source_that_changes_port_needs_relatch() {
    for (trunk, follows) in [(json!({ "relatch": true }), true), (json!({}), false)] {
        let (ConversationWorld { world, .. }, gateway) = &start(trunk).await;
        let (conversation, caller, invite) = start_click_to_call(world, gateway).await;
        let callee = bridge(gateway, &invite, &caller).await;

        // The new source has its own tone, so that late packets of the old one do not count.
        callee.set_muted(true);
        let moved = RtpEndpoint::unannounced("127.0.0.1", invite.media(), THIRD_HZ).await;
        if follows {
            connected((&caller, CALLER_HZ), (&moved, THIRD_HZ)).await;
        } else {
            receive_audio(&caller, 2).await;
            caller.received_audio().assert_absent("without relatch", THIRD_HZ);
            callee.hears_only(&[CALLER_HZ]).await;
        }
        hang_up(gateway, &invite, &conversation).await;
    }
}

#[tokio::test]
async fn delayed_dtmf_crosses_a_bridge_once() {
    let (ConversationWorld { world, .. }, gateway) = &start(json!({})).await;
    let (conversation, caller, invite) = start_click_to_call(world, gateway).await;
    let callee = bridge(gateway, &invite, &caller).await;

    caller.press_delayed('1', 200);
    until("the first key arrives", || !callee.keys().is_empty()).await;
    // The second key is sent after every packet of the first.
    caller.press('2');
    until("the second key arrives", || callee.keys().contains('2')).await;
    assert_eq!(callee.keys(), "12");
    connected((&caller, CALLER_HZ), (&callee, CALLEE_HZ)).await;
    hang_up(gateway, &invite, &conversation).await;
}

/// The proxy keeps the Call-ID, so both ends of the call are on one node under one Call-ID.
#[tokio::test]
async fn a_call_that_a_proxy_routes_back_reaches_the_hotline() {
    let proxy = Gateway::bind().await;
    let ConversationWorld { world, .. } = &centre::start_with(json!({}), |document| {
        let trunk = json!({ "uri": format!("sip:{}", proxy.address()), "probe_s": 0 });
        document["trunks"][0] = merged(document["trunks"][0].take(), &trunk);
    })
    .await;
    let notice = notice(world, HOTLINE, json!({ "finishkey": "" })).await;
    proxy.send(proxy.receive("INVITE").await.text, world.node.sip()).await;
    proxy.send(proxy.receive("SIP/2.0 200").await.text, world.node.sip()).await;
    let relay = async {
        loop {
            proxy.send(proxy.receive("").await.text, world.node.sip()).await;
        }
    };
    tokio::select! {
        result = wait_for_result(world, &notice) => assert_eq!(result["result"], "0"),
        () = relay => {}
    }
    let inbound = centre::wait_for_conversation(world, "to", HOTLINE).await;
    assert_has(&inbound.wait_for_cdr().await, json!({ "callType": "inbound", "byeType": "1" }));
}

#[tokio::test]
async fn baresip_calls_and_is_called_with_srtp() {
    let account =
        format!("<sip:{}@127.0.0.1>;regint=0;mediaenc=srtp-mand;answermode=auto", CUSTOMERS[0]);
    let phone = Softphone::baresip(&account, CALLER_HZ).await;
    let ConversationWorld { world, .. } =
        &centre::start_with(json!({ "agents": [A.reachable_when_signed_off()] }), |document| {
            let uri = format!("sip:127.0.0.1:{}", phone.port());
            let trunk = json!({ "name": "secure", "uri": uri, "srtp": "required", "probe_s": 0 });
            document["trunks"].as_array_mut().unwrap().push(trunk);
            document["accounts"][0]["caller_ids"][1]["trunks"] = json!(["secure"]);
        })
        .await;
    let notice = notice(
        world,
        CUSTOMERS[0],
        json!({ "from": crate::support::tenant::carrier_caller_id(0) }),
    )
    .await;
    phone.has_heard(NOTICE.hz).await;
    phone.run("sndcode 1");
    assert_has(&wait_for_result(world, &notice).await, json!({ "result": "0", "inputkey": "1" }));

    let agent = A.phone(world).await;
    phone.run(&format!("dial sip:{HOTLINE}@{}", world.node.sip()));
    phone.hears_only(&[MUSIC.hz]).await;
    agent.answer().await;
    connected((&phone, CALLER_HZ), (&agent, A.hz)).await;
}
