//! Forged messages from a third party that knows as much about the call as the callee, and header
//! injection.

use std::net::UdpSocket;
use std::time::Duration;

use yunling_switch_contract::{Command, Engine as _, HangUpReason};

use super::support::rig::{Rig, config, peer, with_password};
use super::support::scripted_peer::ScriptedPeer;

const CHALLENGE: &str =
    "Proxy-Authenticate: Digest realm=\"r\", nonce=\"chosen\", algorithm=MD5\r\n";

#[tokio::test(flavor = "multi_thread")]
async fn only_the_trunks_own_challenge_is_answered() {
    let attacker = UdpSocket::bind("127.0.0.2:0").unwrap();
    let mut carrier = ScriptedPeer::new();
    let mut config = config();
    config.timers.one_second = Duration::from_millis(20);
    let rig = Rig::with(config).await;
    rig.dial(with_password(peer(carrier.port())));
    let invite = carrier.recv("INVITE");
    carrier.headers = CHALLENGE;
    let send_forged = |carrier: &ScriptedPeer, request: &str| {
        let challenge = carrier.build_response(request, "407 Proxy Authentication Required", "");
        attacker.send_to(challenge.as_bytes(), rig.udp_address()).unwrap();
    };
    send_forged(&carrier, &invite);
    carrier.headers = "Allow: UPDATE\r\nRequire: timer\r\nSession-Expires: 90;refresher=uac\r\n";
    carrier.respond_with_sdp(&invite, "200 OK");
    assert!(carrier.recv("ACK").contains("CSeq: 1 ACK"), "forgeries trigger no new INVITE");
    rig.until("Answered").await;

    let update = carrier.recv("UPDATE");
    carrier.headers = CHALLENGE;
    send_forged(&carrier, &update);
    assert_eq!(carrier.recv("UPDATE"), update, "forged responses do not stop retransmission");
    carrier.headers = "Proxy-Authenticate: Digest realm=\"r\", nonce=\"real\", qop=\"auth\"\r\n";
    carrier.respond(&update, "407 Proxy Authentication Required");
    let update = loop {
        let next = carrier.recv("UPDATE");
        if next != update {
            break next;
        }
    };
    assert!(update.contains("nonce=\"real\"") && !update.contains("chosen"), "{update}");
    carrier.headers = "Session-Expires: 1800;refresher=uac\r\n";
    carrier.respond(&update, "200 OK");

    rig.hang_up(HangUpReason::Normal);
    let bye = carrier.recv("BYE");
    carrier.headers = CHALLENGE;
    send_forged(&carrier, &bye);
    assert_eq!(carrier.recv("BYE"), bye);
    carrier.headers = "";
    carrier.respond(&bye, "200 OK");
    rig.until("Ended").await;
    rig.assert_ladder(&["Answered PCMA 20", "Ended LocalBye"]);
}

/// Values from customers and peers must stay inside their own header fields.
#[tokio::test(flavor = "multi_thread")]
async fn input_cannot_inject_headers() {
    let mut carrier = ScriptedPeer::new();
    let rig = Rig::start().await;
    let mut dial = rig.dial_command(peer(carrier.port()));
    dial.to = "138>\r\nX-Evil: to".into();
    dial.from = "010@a\nX-Evil: from".into();
    dial.peer.from_domain = Some("a.example>\r\nX-Evil: domain\r\n\r\nBYE sip:x SIP/2.0".into());
    rig.switch.send(Command::Dial(Box::new(dial))).unwrap();
    let invite = carrier.recv("INVITE");
    carrier.tag = "t\rX-Evil: tag";
    carrier.contact = Some("sip:x@ims.invalid?X-Evil=1\rX-Evil: contact");
    carrier.respond_with_sdp(&invite, "200 OK");
    let ack = carrier.recv("ACK");
    rig.until("Answered").await;
    rig.hang_up(HangUpReason::Normal);
    let bye = carrier.recv("BYE");
    for request in [&invite, &ack, &bye] {
        let head = request.split("\r\n\r\n").next().unwrap();
        for line in head.split(['\r', '\n']) {
            assert!(!line.starts_with("X-Evil"), "{request}");
        }
        assert!(request.lines().next().unwrap().split(' ').count() == 3, "{request}");
        assert!(!request.contains("\nBYE sip:x"), "{request}");
    }
    carrier.respond(&bye, "200 OK");
    rig.until("Ended").await;
}
