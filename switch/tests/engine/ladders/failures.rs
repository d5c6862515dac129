//! Outbound calls that fail.

use std::io::Read as _;
use std::net::{TcpListener, UdpSocket};
use std::sync::Arc;
use std::time::{Duration, Instant};

use yunling_switch::{Switch, SwitchConfig};
use yunling_switch_contract::{Engine, HangUpReason, Peer, Transport};

use super::support::carrier::Step::{Check, Recv, Respond};
use super::support::carrier::{Carrier, Step, free_port};
use super::support::rig::{Events, Rig, config, listen, over_tcp, peer, timers, with_password};
use super::support::scripted_tcp_peer::ScriptedTcpPeer;

async fn run_failing_call(steps: &[Step], expected: &[&str], adapt: fn(Peer) -> Peer) {
    let carrier = Carrier::start(steps).await;
    let rig = Rig::start().await;
    rig.dial(adapt(peer(carrier.port)));
    rig.until("Ended").await;
    carrier.assert_passed().await;
    rig.assert_ladder(expected);
}

/// Each row has the carrier's response and the event that it causes.
#[tokio::test(flavor = "multi_thread")]
async fn final_responses_are_acknowledged_and_reported() {
    let rows = [
        (
            "486 Busy Here",
            "Reason: Q.850;cause=17;text=\"User busy\"\n",
            "Ended Rejected 486 Q.850 17 \"User busy\"",
        ),
        ("603 Decline", "", "Ended Rejected 603 \"Decline\""),
        (
            "404 Not Found",
            "Reason: SIP;cause=404, Q.850;cause=1\n",
            "Ended Rejected 404 Q.850 1 \"Not Found\"",
        ),
        ("503 Trunk Is Full", "", "Ended Rejected 503 \"Trunk Is Full\""),
        (
            "503 Trunk Is Full",
            "Retry-After: 120 (call later)\n",
            "Ended Rejected 503 Retry-After 120 \"Trunk Is Full\"",
        ),
        ("480 Away", "Retry-After: 3600\n", "Ended Rejected 480 \"Away\""),
        ("302 Moved Temporarily", "", "Ended Rejected 302 \"Moved Temporarily\""),
        (
            "401 Unauthorized",
            "WWW-Authenticate: Digest realm=\"r\", nonce=\"n\"\n",
            "Ended Rejected 401 \"the trunk requires a password, but none is configured\"",
        ),
    ];
    for (status, headers, ended) in rows {
        run_failing_call(
            &[
                Recv("INVITE"),
                Respond("100 Trying", ""),
                Respond(status, headers),
                Check("ACK", "To: .*;tag=callee"),
            ],
            &["Trying", ended],
            |peer| peer,
        )
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refused_password_is_not_tried_again() {
    let challenge = "WWW-Authenticate: Digest realm=\"r\", nonce=\"n\", qop=\"auth\"\n";
    run_failing_call(
        &[
            Recv("INVITE"),
            Respond("401 Unauthorized", challenge),
            Recv("ACK"),
            Recv("INVITE"),
            Respond("401 Unauthorized", challenge),
            Recv("ACK"),
        ],
        &["Ended Rejected 401 \"the trunk rejected the configured username or password\""],
        with_password,
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_answer_without_a_common_codec_is_ended_with_bye() {
    run_failing_call(
        &[
            Recv("INVITE"),
            Step::RespondSdp("200 OK", "m=audio [media_port] RTP/AVP 18"),
            Recv("ACK"),
            Check("BYE", "Reason: Q.850;cause=88"),
            Respond("200 OK", ""),
        ],
        &["Ended NoCommonMedia 200 \"the peer supports none of the offered codecs\""],
        |peer| peer,
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn no_reply_at_all_ends_with_timer_b() {
    let unresponsive_peer = UdpSocket::bind("127.0.0.1:0").unwrap();
    let mut fast_config = config();
    // The sixth INVITE is due after 3.9 s, and timer B after 8 s.
    fast_config.timers.t1 = Duration::from_millis(125);
    let rig = Rig::with(fast_config).await;
    rig.dial(peer(unresponsive_peer.local_addr().unwrap().port()));
    rig.until("Ended").await;
    rig.assert_ladder(&["Ended NoReply"]);
    unresponsive_peer.set_nonblocking(true).unwrap();
    let mut buffer = [0; 2_000];
    let sent = std::iter::from_fn(|| unresponsive_peer.recv(&mut buffer).ok()).count();
    assert!(sent >= 6, "the INVITE was sent only {sent} times");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_platform_may_give_up_before_any_reply() {
    let unresponsive_peer = UdpSocket::bind("127.0.0.1:0").unwrap();
    unresponsive_peer.set_read_timeout(Some(Duration::from_secs(20))).unwrap();
    let rig = Rig::start().await;
    rig.dial(peer(unresponsive_peer.local_addr().unwrap().port()));
    let mut buffer = [0; 2_000];
    let length = unresponsive_peer.recv(&mut buffer).unwrap();
    assert!(buffer[..length].starts_with(b"INVITE "));
    rig.hang_up(HangUpReason::NoReply);
    rig.hang_up(HangUpReason::NoReply);
    let hung_up_at = Instant::now();
    rig.until("Ended").await;
    assert!(hung_up_at.elapsed() < timers().teardown, "the end is reported immediately");
    rig.assert_ladder(&["Ended NoReply"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unreachable_trunk_is_reported() {
    let rig = Rig::start().await;
    rig.dial(over_tcp(peer(free_port())));
    rig.until("Ended Unreachable").await;
    assert_eq!(rig.lines().len(), 1);

    let rig = Rig::start().await;
    let mut unresolvable = peer(5060);
    unresolvable.host = "no-such-host.invalid".into();
    rig.dial(unresolvable);
    rig.until("Ended").await;
    rig.assert_ladder(&[
        "Ended Unreachable \"the host name no-such-host.invalid cannot be resolved\"",
    ]);
}

/// After any provisional response a phone may be ringing, so the call must not fail over.
#[tokio::test(flavor = "multi_thread")]
async fn a_lost_connection_ends_the_call() {
    for (reply, expected) in [("100 Trying", "Trying"), ("180 Ringing", "Ringing 180")] {
        let carrier = Carrier::over_tcp(&[Recv("INVITE"), Respond(reply, ""), Recv("BYE")]).await;
        let rig = Rig::start().await;
        rig.dial(over_tcp(peer(carrier.port)));
        rig.until(expected).await;
        drop(carrier);
        rig.until("Ended").await;
        rig.assert_ladder(&[expected, "Ended ConnectionLost \"the connection was lost\""]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_connection_lost_before_any_response_means_unreachable() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    let carrier = std::thread::spawn(move || {
        let (mut stream, _) = listener.accept().unwrap();
        let mut prefix = [0; 7];
        stream.read_exact(&mut prefix).unwrap();
        assert_eq!(&prefix, b"INVITE ");
    });
    let rig = Rig::start().await;
    rig.dial(over_tcp(peer(port)));
    rig.until("Ended").await;
    carrier.join().unwrap();
    rig.assert_ladder(&["Ended Unreachable \"the connection was lost\""]);
}

/// No phone is ringing yet, so the call continues over a new connection.
#[tokio::test(flavor = "multi_thread")]
async fn reconnects_if_the_connection_closes_after_a_challenge() {
    let challenge = "WWW-Authenticate: Digest realm=\"r\", nonce=\"n\"\r\n";
    for (auth_challenge, expected) in
        [(None, "CSeq: 1 INVITE"), (Some(challenge), "Authorization: Digest username=\"u1\"")]
    {
        let mut carrier = ScriptedTcpPeer::new().await;
        let rig = Rig::start().await;
        rig.dial(with_password(over_tcp(peer(carrier.port()))));
        let invite = carrier.recv("INVITE").await;
        if let Some(challenge) = auth_challenge {
            carrier.respond(&invite, "401 Unauthorized", challenge, "").await;
        }
        carrier.close();
        let invite = carrier.recv("INVITE").await;
        assert!(invite.contains(expected), "{invite}");
        carrier.respond(&invite, "486 Busy Here", "", "").await;
        rig.until("Ended").await;
        rig.assert_ladder(&["Ended Rejected 486 \"Busy Here\""]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_panic_ends_its_leg_and_cancels_the_invite() {
    let carrier = Carrier::start(&[
        Recv("INVITE"),
        Respond("180 Ringing", ""),
        Recv("CANCEL"),
        Respond("200 OK", ""),
        Step::RespondToInvite("487 Request Terminated", ""),
    ])
    .await;
    let rig = Rig::start().await;
    rig.panic_at("Ringing 180");
    rig.dial(peer(carrier.port));
    rig.until("Ended").await;
    carrier.assert_passed().await;
    rig.assert_ladder(&["Ringing 180", "Ended EngineFault \"internal call engine error\""]);
}

/// The command loop panics while delivering an event, and continues with the next command.
#[tokio::test(flavor = "multi_thread")]
async fn the_command_loop_survives_a_panic() {
    let unresponsive_peer = UdpSocket::bind("127.0.0.1:0").unwrap();
    let rig = Rig::start().await;
    rig.panic_at("Ended EngineFault \"the leg is already active\"");
    let peer = peer(unresponsive_peer.local_addr().unwrap().port());
    rig.dial(peer.clone());
    rig.dial(peer);
    rig.until("Ended EngineFault").await;
    rig.hang_up(HangUpReason::Requested);
    rig.until("Ended Cancelled").await;
    assert!(rig.switch.is_healthy());
}

#[tokio::test(flavor = "multi_thread")]
async fn an_active_leg_is_not_dialled_again() {
    let unresponsive_peer = UdpSocket::bind("127.0.0.1:0").unwrap();
    let rig = Rig::start().await;
    let peer = peer(unresponsive_peer.local_addr().unwrap().port());
    rig.dial(peer.clone());
    rig.dial(peer.clone());
    rig.until("Ended EngineFault").await;
    rig.hang_up(HangUpReason::Requested);
    rig.until("Ended Cancelled").await;
    rig.assert_ladder(&["Ended EngineFault \"the leg is already active\"", "Ended Cancelled"]);
    // A draining engine accepts no new calls.
    assert!(rig.switch.drain(Duration::from_secs(1)).await);
    let redial = yunling_switch_contract::Command::Dial(Box::new(rig.dial_command(peer)));
    assert!(rig.switch.send(redial).is_err());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dropped_engine_releases_its_sockets() {
    let rig = Rig::start().await;
    let address = rig.udp_address();
    assert!(UdpSocket::bind(address).is_err());
    drop(rig);
    let started_at = Instant::now();
    while UdpSocket::bind(address).is_err() {
        assert!(started_at.elapsed() < Duration::from_secs(20), "the port was not released");
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

/// Each row has an invalid configuration and the start of its error message.
#[tokio::test(flavor = "multi_thread")]
async fn a_configuration_that_cannot_be_used_is_refused() {
    let rows = [
        (vec![], "sip.listen is empty".to_owned()),
        (
            vec![listen(Transport::Tcp, "127.0.0.1:0"), listen(Transport::Udp, "192.0.2.1:5060")],
            "sip.listen udp:192.0.2.1:5060 cannot be bound".to_owned(),
        ),
        (
            vec![listen(Transport::Udp, "0.0.0.0:0")],
            "sip.listen udp:0.0.0.0:0 binds every address".to_owned(),
        ),
    ];
    for (sip_listen, expected) in rows {
        let config = SwitchConfig { sip_listen, ..config() };
        let error = Switch::start(config, Arc::new(Events::default())).await.err().unwrap();
        assert!(error.to_string().starts_with(&expected), "{error}");
    }
    let mut no_ports = config();
    no_ports.rtp.ports = 30_001..=30_001;
    let error = Switch::start(no_ports, Arc::new(Events::default())).await.err().unwrap();
    assert!(error.to_string().starts_with("rtp.ports"), "{error}");
}
