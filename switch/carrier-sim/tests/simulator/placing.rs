//! Calls that the simulator places: to itself, to a second simulator and to a scripted peer.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::net::UdpSocket;
use std::time::{Duration, Instant};

use serde_json::Value;
use yunling_carrier_sim::{CallState, Client, CommandError, Dial, Law};

use crate::support::{Sim, TIMEOUT};

const CALLER: &str = "13900139000";

fn wait_for_event(sim: &Sim, handset: &str, kind: &str, count: usize) -> Value {
    sim.wait_until(count, kind, |event| event["handset"] == handset && event["kind"] == kind)
}

pub(crate) async fn hears_sound(client: Client, number: &str) {
    let deadline = Instant::now() + TIMEOUT;
    while client.status(number).await.unwrap().speech_ms == 0 {
        assert!(Instant::now() < deadline, "{number} received no speech");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

#[tokio::test]
async fn a_call_carries_audio_and_keys_until_the_callee_hangs_up() {
    let sim = Sim::start(&["--answer-after-ms", "0"]);
    let client = Client::new(sim.address);
    let dial = Dial {
        keys: "1,2#".into(),
        voice_hz: Some(650),
        codec: Some(Law::Pcmu),
        ..Dial::new(sim.address, "400")
    };
    let placed = client.dial(CALLER, dial).await.unwrap();
    let invite = wait_for_event(&sim, "400", "invite", 1);
    assert_eq!(invite["call"], placed.call);
    assert_eq!(invite["source"], sim.address.to_string());
    assert_eq!(invite["from"], CALLER);
    assert_eq!(wait_for_event(&sim, CALLER, "answered", 1)["codec"], "PCMU");
    hears_sound(client, "400").await;

    client.press(CALLER, "9").await.unwrap();
    let keys = [1, 2, 3, 4].map(|n| wait_for_event(&sim, "400", "key_heard", n)["key"].clone());
    assert_eq!(keys, ["1", "2", "#", "9"]);
    let at_us = |n| wait_for_event(&sim, CALLER, "key", n)["at_us"].as_i64().unwrap();
    assert!(at_us(2) - at_us(1) > 1_200_000);

    client.hang_up("400").await.unwrap();
    wait_for_event(&sim, CALLER, "bye_received", 1);
    let ended = wait_for_event(&sim, CALLER, "ended", 1);
    assert_eq!(ended["by"], "callee");
    assert!(Sim::recording(&ended).iter().any(|&sample| sample > 1_000));
}

#[tokio::test]
async fn unanswered_calls_report_their_final_status() {
    let (sim, peer) = (Sim::start(&[]), Sim::start(&[]));
    let client = Client::new(sim.address);
    for (to, hang_up_after_ms, code, by) in
        [("410", None, 486, "refused"), ("411", Some(200), 487, "cancel")]
    {
        client
            .dial(CALLER, Dial { hang_up_after_ms, ..Dial::new(peer.address, to) })
            .await
            .unwrap();
        assert_eq!(sim.wait_for(to, "refused", 1)["code"], code);
        assert_eq!(peer.wait_for(to, "acked", 1)["code"], code);
        let status = client.status(CALLER).await.unwrap();
        assert_eq!((status.state, status.code), (CallState::Ended, Some(code)));
        assert_eq!(status.ended_by.unwrap(), by);
    }
}

#[tokio::test]
async fn early_media_is_heard_before_the_answer() {
    let sim = Sim::start(&["--answer-after-ms", "60000"]);
    let client = Client::new(sim.address);
    client.dial(CALLER, Dial::new(sim.address, "415")).await.unwrap();
    hears_sound(client, CALLER).await;
    assert_eq!(client.status(CALLER).await.unwrap().state, CallState::Ringing);
    client.hang_up(CALLER).await.unwrap();
    assert_eq!(wait_for_event(&sim, CALLER, "cancel_answered", 1)["code"], 200);
}

#[tokio::test]
async fn a_late_offer_that_crosses_the_cancel_is_answered_and_hung_up() {
    let (sim, peer) = (Sim::start(&[]), UdpSocket::bind("127.0.0.1:0").unwrap());
    peer.set_read_timeout(Some(TIMEOUT)).unwrap();
    let (client, address) = (Client::new(sim.address), peer.local_addr().unwrap());
    let receive = |method: &str| loop {
        let mut buffer = [0; 2_048];
        let length = peer.recv(&mut buffer).unwrap();
        if buffer.starts_with(method.as_bytes()) {
            break String::from_utf8_lossy(&buffer[..length]).into_owned();
        }
    };
    let dial = Dial { late_offer: true, withheld: true, ..Dial::new(address, "400") };
    client.dial(CALLER, dial).await.unwrap();
    let invite = receive("INVITE");
    assert!(!invite.contains(CALLER) && !invite.contains("m=audio"), "{invite}");
    client.hang_up(CALLER).await.unwrap();
    assert_eq!(receive(""), invite, "no CANCEL before a provisional response");

    let respond = |status: &str, body: &str| {
        let header = |name| invite.lines().find(|line| line.starts_with(name)).unwrap();
        let headers = ["Via", "From", "Call-ID", "CSeq", "To"].map(header).join("\r\n");
        let response = format!("SIP/2.0 {status}\r\n{headers};tag=peer\r\n\r\n{body}");
        peer.send_to(response.as_bytes(), sim.address).unwrap();
    };
    respond("180 Ringing", "");
    assert!(!receive("CANCEL").contains("tag=peer"));
    let offer = format!("v=0\r\nc=IN IP4 127.0.0.1\r\nm=audio {} RTP/AVP 8\r\n", address.port());
    respond("200 OK", &offer);
    let ack = receive("ACK");
    assert!(ack.contains("a=rtpmap:8 PCMA/8000"), "{ack}");
    assert!(receive("BYE").contains("tag=peer"));
    respond("200 OK", &offer);
    assert_eq!(receive("ACK"), ack);
}

#[tokio::test]
async fn invalid_commands_name_the_field() {
    let sim = Sim::start(&[]);
    let client = Client::new(sim.address);
    for (number, to, keys, field) in
        [("", "400", "", "number:"), (CALLER, "4\r\n0", "", "to:"), (CALLER, "400", "1x", "keys:")]
    {
        let dial = Dial { keys: keys.into(), ..Dial::new(sim.address, to) };
        let error = client.dial(number, dial).await.unwrap_err().to_string();
        assert!(error.contains(field), "{error}");
    }
    assert!(matches!(client.status(CALLER).await, Err(CommandError::Refused { code: 404, .. })));
}
