//! A node that may have lost its calls to another one.

use std::net::UdpSocket;
use std::time::{Duration, Instant};

use yunling_switch_contract::{Engine, HangUpReason};

use super::support::phone::{PCMA, Phone};
use super::support::rig::{Rig, config, peer, timers, wait_for};
use super::support::scripted_peer::{SDP, ScriptedPeer};

async fn answered_call(rig: &Rig) -> Phone {
    let mut phone = Phone::new();
    rig.dial(peer(phone.sip.port()));
    phone.recv_invite();
    phone.respond_with_sdp("200 OK", PCMA);
    rig.until("Answered").await;
    assert_audio(&phone);
    phone
}

fn assert_audio(phone: &Phone) {
    phone.take_received();
    wait_for(|| phone.take_received().pop());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_fenced_leg_keeps_its_audio_and_hangs_up_only_if_it_is_still_ours() {
    for is_lost in [false, true] {
        let rig = Rig::start().await;
        let mut phone = answered_call(&rig).await;
        rig.switch.set_fence(Some(Instant::now()));
        rig.hang_up(HangUpReason::Normal);
        phone.sip.assert_no_bye();
        phone.reinvite(1, PCMA, "sendrecv");
        assert_audio(&phone);
        if is_lost {
            rig.abandon().await;
            rig.switch.set_fence(None);
            phone.sip.assert_no_bye();
            phone.send_request("UPDATE", 2, "");
            phone.sip.recv("SIP/2.0 491");
        } else {
            rig.switch.set_fence(Some(Instant::now() + Duration::from_secs(60)));
            phone.accept_bye();
            rig.until("Ended LocalBye").await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_call_answered_after_the_deadline_is_not_fenced() {
    let rig = Rig::start().await;
    rig.switch.set_fence(Some(Instant::now()));
    let mut phone = answered_call(&rig).await;
    rig.hang_up(HangUpReason::Normal);
    phone.accept_bye();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bye_that_a_response_causes_waits_for_the_fence() {
    let mut config = config();
    // The first refresh is due after 900 ms.
    config.timers = yunling_switch::Timers { one_second: Duration::from_millis(1), ..timers() };
    let rig = Rig::with(config).await;
    let mut phone = answered_call(&rig).await;
    phone.sip.recv("ACK");
    let refresh = phone.sip.recv("INVITE");
    rig.switch.set_fence(Some(Instant::now()));
    phone.sip.respond(&refresh, "408 Request Timeout");
    phone.sip.assert_no_bye();
    rig.switch.set_fence(None);
    phone.accept_bye();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_wakes_after_its_deadline_is_silent_until_the_fence_moves() {
    let mut config = config();
    config.rtp.silence_timeout = Duration::from_secs(2);
    let rig = Rig::with(config).await;
    let mut phone = answered_call(&rig).await;
    let (wake, pause) = std::sync::mpsc::channel();
    *rig.events.pause.lock() = Some(pause);
    // Long enough for the watch on the phone's silence to start.
    rig.play(1, 1_200);
    wait_for(|| rig.events.pause.lock().is_none().then_some(()));
    rig.switch.set_fence(Some(Instant::now()));
    tokio::time::sleep(Duration::from_millis(2_100)).await;
    drop(wake);
    phone.send_request("INVITE", 1, SDP);
    phone.sip.recv("SIP/2.0 491");
    rig.until("PlayFinished").await;
    phone.until_quiet();
    rig.switch.set_fence(None);
    assert_audio(&phone);
    assert_eq!(rig.count("MediaLost").0, 0, "the pause is not the phone's silence");
    phone.reinvite(2, PCMA, "sendrecv");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_abandoned_leg_sends_no_rtcp_bye() {
    for is_abandoned in [false, true] {
        let (rig, mut carrier) = (Rig::start().await, ScriptedPeer::new());
        let rtcp = UdpSocket::bind("127.0.0.1:0").unwrap();
        rtcp.set_read_timeout(Some(Duration::from_millis(100))).unwrap();
        rig.dial(peer(carrier.port()));
        let invite = carrier.recv("INVITE");
        let port = rtcp.local_addr().unwrap().port();
        let sdp = SDP.replace("audio 9", &format!("audio {port}")) + &format!("a=rtcp:{port}\r\n");
        carrier.respond_with_body(&invite, "200 OK", &sdp);
        let mut buffer = [0; 2_000];
        wait_for(|| rtcp.recv(&mut buffer).ok());
        if is_abandoned {
            rig.abandon().await;
        } else {
            rig.hang_up(HangUpReason::Normal);
            carrier.recv("BYE");
        }
        let mut has_bye = false;
        while let Ok(length) = rtcp.recv(&mut buffer) {
            has_bye |= buffer[length - 8..].starts_with(&[0x81, 203, 0, 1]);
        }
        assert_eq!(has_bye, !is_abandoned);
    }
}
