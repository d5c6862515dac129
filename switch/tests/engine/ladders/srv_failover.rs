//! Failover between a trunk's SRV targets when some are dead.

use std::net::UdpSocket;

use yunling_switch::SwitchConfig;
use yunling_switch_contract::{HangUpReason, LegId, Peer, Transport};

use super::support::carrier::Step::{Check, Recv, Respond, RespondSdp};
use super::support::carrier::{AUDIO, Carrier, Step, free_port};
use super::support::name_server::NameServer;
use super::support::rig::Rig;
use super::support::trunk_rig::{fast_timers, probed_trunk, registering_trunk};

const CALL: [Step; 5] = [
    Check("INVITE", "^INVITE sip:13800138000@carrier.test"),
    RespondSdp("200 OK", AUDIO),
    Recv("ACK"),
    Recv("BYE"),
    Respond("200 OK", ""),
];

fn trunk(transport: Transport) -> Peer {
    Peer::new("sipp", "carrier.test", transport)
}

async fn rig(dns: &NameServer) -> Rig {
    Rig::with(SwitchConfig { dns: Some(vec![dns.address]), ..fast_timers() }).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refused_connection_fails_over_within_the_same_call() {
    let carrier = Carrier::over_tcp(&CALL).await;
    let dead_port = free_port();
    let service = "_sip._tcp.carrier.test";
    let dns = NameServer::start(vec![(service, 20, carrier.port), (service, 10, dead_port)]).await;
    let rig = rig(&dns).await;
    rig.dial(trunk(Transport::Tcp));
    rig.until("Answered").await;
    rig.hang_up(HangUpReason::Normal);
    rig.until("Ended").await;
    carrier.assert_passed().await;
    rig.assert_ladder(&["Answered PCMA 20 keys", "Ended LocalBye"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unresponsive_server_is_left_out_of_the_next_call() {
    let unresponsive_server = UdpSocket::bind("127.0.0.1:0").unwrap();
    let carrier = Carrier::start(&CALL).await;
    let service = "_sip._udp.carrier.test";
    let dead_port = unresponsive_server.local_addr().unwrap().port();
    let dns = NameServer::start(vec![(service, 20, carrier.port), (service, 10, dead_port)]).await;
    let mut rig = rig(&dns).await;
    rig.dial(trunk(Transport::Udp));
    // The first server is tried first.
    let mut buffer = [0; 4_000];
    unresponsive_server.recv(&mut buffer).unwrap();
    assert!(buffer.starts_with(b"INVITE sip:13800138000@carrier.test"));
    rig.hang_up(HangUpReason::NoReply);
    rig.until("Ended NoReply").await;
    rig.leg = LegId::new("CA10000202601011200000000000000002");
    rig.dial(trunk(Transport::Udp));
    rig.until("Answered").await;
    rig.hang_up(HangUpReason::Normal);
    rig.until("Ended LocalBye").await;
    carrier.assert_passed().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_server_that_is_unavailable_is_left_out_of_the_next_call() {
    let unavailable = Respond("503 Service Unavailable", "Retry-After: 60\n");
    let full_server = Carrier::start(&[Recv("INVITE"), unavailable, Recv("ACK")]).await;
    let carrier = Carrier::start(&CALL).await;
    let service = "_sip._udp.carrier.test";
    let dns =
        NameServer::start(vec![(service, 1, full_server.port), (service, 2, carrier.port)]).await;
    let mut rig = rig(&dns).await;
    rig.dial(trunk(Transport::Udp));
    // The trunk stays in use because it has another server.
    rig.until("Ended Rejected 503 \"Service Unavailable\"").await;
    full_server.assert_passed().await;
    rig.leg = LegId::new("CA10000202601011200000000000000002");
    rig.dial(trunk(Transport::Udp));
    rig.until("Answered").await;
    rig.hang_up(HangUpReason::Normal);
    rig.until("Ended LocalBye").await;
    carrier.assert_passed().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn registrations_fail_over_to_the_next_server_at_once() {
    let unresponsive_server = UdpSocket::bind("127.0.0.1:0").unwrap();
    let carrier = Carrier::start(&[
        Check("REGISTER", "^REGISTER sip:carrier.test SIP.*To: <sip:u1@carrier.test>"),
        Respond("200 OK", "Expires: 600\n"),
        Check("REGISTER", "Expires: 0"),
        Respond("200 OK", ""),
    ])
    .await;
    let service = "_sip._udp.carrier.test";
    let dead_port = unresponsive_server.local_addr().unwrap().port();
    let dns = NameServer::start(vec![(service, 1, dead_port), (service, 2, carrier.port)]).await;
    let rig = rig(&dns).await;
    rig.set_trunks(&[registering_trunk(trunk(Transport::Udp))]);
    rig.until_trunk("sipp", "", 1).await;
    rig.switch.close().await;
    carrier.assert_passed().await;
    assert_eq!(rig.trunk_lines("sipp"), ["Registered 600"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unresolvable_name_is_reported() {
    let dns = NameServer::start(vec![]).await;
    let rig = rig(&dns).await;
    rig.set_trunks(&[probed_trunk(trunk(Transport::Udp))]);
    rig.until_trunk("sipp", "Unanswered 1 the host name carrier.test cannot be resolved", 1).await;
    rig.dial(trunk(Transport::Udp));
    rig.until("Ended Unreachable \"the host name carrier.test cannot be resolved\"").await;
}
