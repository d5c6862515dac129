//! OPTIONS probes of trunks.

use std::net::UdpSocket;
use std::time::Duration;

use yunling_switch_contract::TrunkEventKind;

use super::support::carrier::Carrier;
use super::support::carrier::Step::{Check, Respond};
use super::support::rig::{Rig, over_tcp, peer};
use super::support::trunk_rig::{fast_timers, probed_trunk};

#[tokio::test(flavor = "multi_thread")]
async fn any_response_but_408_and_503_means_alive() {
    let carrier = Carrier::start(&[
        Check(
            "OPTIONS",
            "^OPTIONS sip:127.0.0.1:[0-9]+ SIP.*CSeq: 1 OPTIONS.*Accept: application/sdp",
        ),
        Respond("200 OK", ""),
        Check("OPTIONS", "CSeq: 2 OPTIONS"),
        Respond("503 Service Unavailable", ""),
        Check("OPTIONS", "CSeq: 3 OPTIONS"),
        Respond("408 Request Timeout", ""),
        Check("OPTIONS", "CSeq: 4 OPTIONS"),
        Respond("404 Not Found", ""),
    ])
    .await;
    let mut slow_config = fast_timers();
    // A probe times out after 16 T1, and none may do so here.
    slow_config.timers.t1 = Duration::from_millis(500);
    let rig = Rig::with(slow_config).await;
    rig.set_trunks(&[probed_trunk(peer(carrier.port))]);
    rig.until_trunk("sipp", "Alive 404", 1).await;
    carrier.assert_passed().await;
    assert_eq!(
        rig.trunk_lines("sipp"),
        [
            "Alive 200",
            "Unanswered 1 503 Service Unavailable",
            "Unanswered 2 408 Request Timeout",
            "Alive 404"
        ]
    );
    let events = rig.events.trunks.lock();
    let TrunkEventKind::Alive { round_trip_ms, .. } = events[0].kind else {
        panic!("expected Alive first")
    };
    assert!(round_trip_ms > 0.0 && round_trip_ms < 30_000.0, "{round_trip_ms}");
}

#[tokio::test(flavor = "multi_thread")]
async fn failed_probes_are_counted_and_reported_with_a_reason() {
    let unresponsive_peer = UdpSocket::bind("127.0.0.1:0").unwrap();
    let rig = Rig::with(fast_timers()).await;
    let mut refusing_peer = over_tcp(peer(super::support::carrier::free_port()));
    refusing_peer.name = "refusing".into();
    rig.set_trunks(&[
        probed_trunk(peer(unresponsive_peer.local_addr().unwrap().port())),
        probed_trunk(refusing_peer),
    ]);
    rig.until_trunk("sipp", "Unanswered", 3).await;
    rig.until_trunk("refusing", "Unanswered", 3).await;
    let lines = rig.trunk_lines("sipp");
    assert_eq!(
        lines[..3],
        ["Unanswered 1 no response", "Unanswered 2 no response", "Unanswered 3 no response"]
    );
    let refused = &rig.trunk_lines("refusing")[0];
    assert!(refused.contains("cannot be reached: Connection refused"), "{refused}");
    // Stop probing both trunks.
    rig.set_trunks(&[]);
    rig.switch.close().await;
}
