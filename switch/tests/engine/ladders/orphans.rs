//! Calls orphaned by an earlier process, and requests that belong to no call.

use std::net::UdpSocket;
use std::time::Duration;

use yunling_switch::SwitchConfig;
use yunling_switch_contract::{Command, ConversationHandle, Engine, Orphan, Peer, Transport};

use super::support::carrier::Step::{Check, Recv, Respond, RespondSdp};
use super::support::carrier::{AUDIO, Carrier, Step, free_port};
use super::support::rig::{Rig, config, listen, peer, with_password};

/// Uses a fixed port, so that a restarted engine can bind it again.
fn config_at_port(port: u16) -> SwitchConfig {
    let mut config = config();
    config.sip_listen = vec![listen(Transport::Udp, &format!("127.0.0.1:{port}"))];
    config
}

fn invited(peer: Peer) -> Orphan {
    Orphan::Invited { peer, attempt: 0, to: "13800138000".into(), from: "01080001001".into() }
}

fn end_orphan(rig: &Rig, orphan: Orphan) {
    let orphan = Box::new(orphan);
    rig.switch
        .send(Command::EndOrphan { leg: rig.leg.clone(), owner: ConversationHandle(7), orphan })
        .unwrap();
}

/// Kills an engine in mid-call: its tasks stop, its sockets close, and nothing more is sent to the
/// carrier.
pub(super) async fn killed_at(event: &'static str, port: u16, peer: Peer) -> Rig {
    let run_engine = move || {
        let runtime = tokio::runtime::Runtime::new().unwrap();
        let rig = runtime.block_on(async {
            let rig = Rig::with(config_at_port(port)).await;
            rig.dial(peer);
            rig.until(event).await;
            rig
        });
        runtime.shutdown_timeout(Duration::from_secs(5));
        rig
    };
    tokio::task::spawn_blocking(run_engine).await.unwrap()
}

/// Starts a new engine once the crashed engine's last reader has released the port.
pub(super) async fn restart(port: u16) -> Rig {
    while UdpSocket::bind(("127.0.0.1", port)).is_err() {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    Rig::with(config_at_port(port)).await
}

#[tokio::test(flavor = "multi_thread")]
async fn an_orphaned_ringing_phone_is_cancelled() {
    let carrier = Carrier::start(&[
        Recv("INVITE"),
        Respond("180 Ringing", ""),
        Check("CANCEL", "CSeq: 1 CANCEL"),
        Respond("200 OK", ""),
        Step::RespondToInvite("487 Request Terminated", ""),
        Recv("ACK"),
    ])
    .await;
    let (port, peer) = (free_port(), peer(carrier.port));
    drop(killed_at("Ringing", port, peer.clone()).await);
    let rig = restart(port).await;
    end_orphan(&rig, invited(peer));
    rig.until("Reaped NeverAnswered").await;
    carrier.assert_passed().await;
    assert_eq!(rig.lines().len(), 1, "{:?}", rig.lines());
}

#[tokio::test(flavor = "multi_thread")]
async fn an_orphan_challenged_twice_is_cancelled_by_its_third_cseq() {
    let respond_481 = Respond("481 Call/Transaction Does Not Exist", "");
    let carrier = Carrier::start(&[
        Recv("INVITE"),
        Respond(
            "407 Proxy Authentication Required",
            "Proxy-Authenticate: Digest realm=\"p\", nonce=\"n\"\n",
        ),
        Recv("ACK"),
        Recv("INVITE"),
        Respond("401 Unauthorized", "WWW-Authenticate: Digest realm=\"r\", nonce=\"n\"\n"),
        Recv("ACK"),
        Recv("INVITE"),
        Respond("180 Ringing", ""),
        Check("CANCEL", "CSeq: 1 CANCEL"),
        respond_481,
        Check("CANCEL", "CSeq: 2 CANCEL"),
        respond_481,
        Check("CANCEL", "CSeq: 3 CANCEL"),
        Respond("200 OK", ""),
        Check("CANCEL", "CSeq: 4 CANCEL"),
        respond_481,
        Check("CANCEL", "CSeq: 5 CANCEL"),
        respond_481,
        Step::RespondToInvite("487 Request Terminated", ""),
        Check("ACK", "CSeq: 3 ACK"),
    ])
    .await;
    let (port, peer) = (free_port(), with_password(peer(carrier.port)));
    drop(killed_at("Ringing", port, peer.clone()).await);
    let rig = restart(port).await;
    end_orphan(&rig, invited(peer));
    rig.until("Reaped NeverAnswered").await;
    carrier.assert_passed().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_orphan_that_answers_late_is_acknowledged_and_ended() {
    let carrier = Carrier::start(&[
        Recv("INVITE"),
        Respond("180 Ringing", ""),
        Recv("CANCEL"),
        Step::RespondToInviteSdp("200 OK", AUDIO),
        Recv("ACK"),
        Recv("BYE"),
        Respond("200 OK", ""),
    ])
    .await;
    let (port, peer) = (free_port(), peer(carrier.port));
    drop(killed_at("Ringing", port, peer.clone()).await);
    let rig = restart(port).await;
    end_orphan(&rig, invited(peer));
    rig.until("Reaped Ended").await;
    carrier.assert_passed().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_answered_orphan_is_ended_from_its_stored_dialog() {
    let carrier = Carrier::start(&[
        Recv("INVITE"),
        RespondSdp("200 OK", AUDIO),
        Recv("ACK"),
        Check("BYE", "CSeq: 20002 BYE"),
        Respond("200 OK", ""),
    ])
    .await;
    let (port, peer) = (free_port(), peer(carrier.port));
    let killed_rig = killed_at("Answered", port, peer.clone()).await;
    let dialog = killed_rig.dialog();
    drop(killed_rig);
    let rig = restart(port).await;
    end_orphan(&rig, Orphan::Answered { peer, dialog });
    rig.until("Reaped Ended").await;
    carrier.assert_passed().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_orphan_unknown_to_the_carrier_ends_in_seconds() {
    let unresponsive_peer = UdpSocket::bind("127.0.0.1:0").unwrap();
    let rig = Rig::start().await;
    end_orphan(&rig, invited(peer(unresponsive_peer.local_addr().unwrap().port())));
    rig.until("Reaped Unknown(Termination { kind: NoReply, sip_code: None").await;

    let carrier =
        Carrier::start(&[Recv("CANCEL"), Respond("481 Call/Transaction Does Not Exist", "")]).await;
    let rig = Rig::start().await;
    end_orphan(&rig, invited(peer(carrier.port)));
    rig.until("Reaped Unknown(Termination { kind: NoReply, sip_code: Some(481)").await;
    assert_eq!(rig.lines().len(), 1);
}

/// Each row has a request and the start of the expected response.
#[tokio::test(flavor = "multi_thread")]
async fn out_of_dialog_requests_get_a_response() {
    let rig = Rig::start().await;
    let outside_socket = UdpSocket::bind("127.0.0.1:0").unwrap();
    outside_socket.set_read_timeout(Some(Duration::from_secs(20))).unwrap();
    let rows = [
        ("OPTIONS", "", "SIP/2.0 200 "),
        ("INVITE", "", "SIP/2.0 403 "),
        ("BYE", ";tag=x", "SIP/2.0 481 "),
        ("SUBSCRIBE", "", "SIP/2.0 403 "),
        ("FROBNICATE", "", "SIP/2.0 501 "),
    ];
    for (method, tag, expected) in rows {
        let request = format!(
            "{method} sip:a@127.0.0.1 SIP/2.0\r\nVia: SIP/2.0/UDP 127.0.0.1:9;branch=z9hG4bK{method};rport\r\n\
             From: \"caf\u{e9}\" <sip:o@127.0.0.1>;tag=o\r\nTo: <sip:a@127.0.0.1>{tag}\r\n\
             Call-ID: outside-{method}\r\nCSeq: 1 {method}\r\nMax-Forwards: 70\r\n\r\n"
        );
        // Some gateways send names in Latin-1.
        let latin: Vec<u8> = request.chars().map(|c| u8::try_from(u32::from(c)).unwrap()).collect();
        outside_socket.send_to(&latin, rig.udp_address()).unwrap();
        let mut buffer = [0; 2_000];
        let length = outside_socket.recv(&mut buffer).unwrap();
        let response = String::from_utf8_lossy(&buffer[..length]);
        assert!(response.starts_with(expected), "{method}: {response}");
        assert!(response.contains(&format!("Call-ID: outside-{method}")), "{response}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_inbound_call_is_ended_whether_answered_or_ringing() {
    for is_answered in [true, false] {
        let port = free_port();
        let run_engine = move || {
            tokio::runtime::Runtime::new().unwrap().block_on(async {
                let rig = Rig::with(config_at_port(port)).await;
                let mut carrier = super::inbound::carrier(&rig);
                carrier.send("INVITE", 1, "", super::support::scripted_peer::SDP);
                (carrier, rig.incoming().dialog)
            })
        };
        let (mut carrier, dialog) = tokio::task::spawn_blocking(run_engine).await.unwrap();
        let rig = Rig::with(config_at_port(port)).await;
        end_orphan(&rig, Orphan::Answered { peer: peer(carrier.address.port()), dialog });
        let bye = carrier.recv("BYE");
        if is_answered {
            carrier.respond(&bye, "200 OK", "");
            rig.until("Reaped Ended").await;
        } else {
            carrier.respond(&bye, "481 No Such Call", "");
            carrier.to =
                super::support::user_agent::header(&carrier.expect(503, "1 INVITE"), "To").into();
            carrier.send("ACK", 1, "", "");
            rig.until("Reaped NeverAnswered").await;
        }
    }
}
