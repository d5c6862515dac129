//! Trunk registration, with sipp as the registrar.

use super::support::carrier::Step::{Check, Recv, Respond};
use super::support::carrier::{Carrier, Step};
use super::support::rig::{Rig, over_tcp, peer, with_password};
use super::support::scripted_peer::ScriptedPeer;
use super::support::scripted_tcp_peer::ScriptedTcpPeer;
use super::support::trunk_rig::{fast_timers, registering_trunk};

const CHALLENGE: &str = "WWW-Authenticate: Digest realm=\"r\", nonce=\"n1\", qop=\"auth\"\n";

/// Registers, waits for the expected number of events, closes the engine and compares the events.
async fn run_registration(steps: &[Step], expected: &[&str]) {
    let carrier = Carrier::start(steps).await;
    let rig = Rig::with(fast_timers()).await;
    rig.set_trunks(&[registering_trunk(with_password(peer(carrier.port)))]);
    rig.until_trunk("sipp", "", expected.len()).await;
    rig.switch.close().await;
    carrier.assert_passed().await;
    assert_eq!(rig.trunk_lines("sipp"), expected);
}

/// All requests must share one Call-ID, or sipp would treat the second as another call.
#[tokio::test(flavor = "multi_thread")]
async fn authenticates_refreshes_and_unregisters_on_close() {
    run_registration(
        &[
            Check(
                "REGISTER",
                "^REGISTER sip:127.0.0.1:[0-9]+ SIP.*To: <sip:u1@127.0.0.1:[0-9]+>.*\
                 CSeq: 1 REGISTER.*Contact: <sip:u1@127.0.0.1:[0-9]+>;expires=600.*Expires: 600",
            ),
            Respond("401 Unauthorized", CHALLENGE),
            Check("REGISTER", "CSeq: 2 REGISTER.*Authorization: Digest username=.u1.*nc=00000001"),
            // The registrar grants only a minute.
            Respond("200 OK", "Expires: 60\n"),
            Check("REGISTER", "CSeq: 3 REGISTER.*Expires: 600.*nonce=.n1.*nc=00000002"),
            Respond(
                "401 Unauthorized",
                "WWW-Authenticate: Digest realm=\"r\", nonce=\"n2\", qop=\"auth\", \
                 algorithm=SHA-256, stale=true\n",
            ),
            Check("REGISTER", "CSeq: 4 REGISTER.*nonce=.n2.*algorithm=SHA-256.*nc=00000001"),
            Respond("200 OK", "Expires: 1200\n"),
            Check("REGISTER", "CSeq: 5 REGISTER.*;expires=0.*Expires: 0.*nc=00000002"),
            Respond("200 OK", ""),
        ],
        &["Registered 60", "Registered 1200"],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_423_lengthens_the_expiry() {
    run_registration(
        &[
            Check("REGISTER", "Expires: 600"),
            Respond("423 Interval Too Brief", "Min-Expires: 1800\n"),
            Check("REGISTER", "CSeq: 2 REGISTER.*Expires: 1800"),
            Respond("200 OK", "Expires: 1800\n"),
            Check("REGISTER", "Expires: 0"),
            Respond("200 OK", ""),
        ],
        &["Registered 1800"],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn rejections_are_explained() {
    let rows: [(&[Step], &str); 4] = [
        (
            &[
                Recv("REGISTER"),
                Respond("401 Unauthorized", CHALLENGE),
                Recv("REGISTER"),
                Respond("401 Unauthorized", CHALLENGE),
            ],
            "NotRegistered 401 the trunk rejected the configured username or password",
        ),
        (
            &[Recv("REGISTER"), Respond("403 Go Away", "")],
            "NotRegistered 403 the registrar refused the registration (Go Away): check the username, password and source address",
        ),
        (
            &[Recv("REGISTER"), Respond("404 Not Found", "")],
            "NotRegistered 404 the registrar does not know the user u1 (Not Found)",
        ),
        (
            &[Recv("REGISTER"), Respond("302 Moved", "")],
            "NotRegistered 302 the registrar redirects to sip:callee@",
        ),
    ];
    for (steps, expected) in rows {
        let carrier = Carrier::start(steps).await;
        let rig = Rig::with(fast_timers()).await;
        rig.set_trunks(&[registering_trunk(with_password(peer(carrier.port)))]);
        rig.until_trunk("sipp", expected, 1).await;
        assert_eq!(rig.trunk_lines("sipp").len(), 1, "{:?}", rig.trunk_lines("sipp"));
        // There is no registration to remove, and another request would fail the scenario.
        rig.switch.close().await;
        carrier.assert_passed().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_registrar_that_comes_back_is_found_again() {
    run_registration(
        &[
            Recv("REGISTER"),
            Respond("503 Service Unavailable", "Retry-After: 10 (soon)\n"),
            Check("REGISTER", "CSeq: 2 REGISTER"),
            Respond("500 Server Internal Error", ""),
            Check("REGISTER", "CSeq: 3 REGISTER"),
            Respond("200 OK", "Expires: 600\n"),
            Check("REGISTER", "Expires: 0"),
            Respond("200 OK", ""),
        ],
        &[
            "NotRegistered 503 Service Unavailable",
            "NotRegistered 500 Server Internal Error",
            "Registered 600",
        ],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn removing_a_trunk_unregisters_only_that_trunk() {
    let register_steps = [Recv("REGISTER"), Respond("200 OK", "Expires: 100000\n")];
    let unregister_steps = [Check("REGISTER", "Expires: 0"), Respond("200 OK", "")];
    let steps = [register_steps, unregister_steps].concat();
    let carriers = [Carrier::start(&steps).await, Carrier::start(&steps).await];
    let rig = Rig::with(fast_timers()).await;
    let plan = |name: &str, port| {
        let mut peer = peer(port);
        peer.name = name.to_owned();
        registering_trunk(peer)
    };
    let (first, second) = (plan("first", carriers[0].port), plan("second", carriers[1].port));
    rig.set_trunks(&[first, second.clone()]);
    rig.until_trunk("first", "Registered", 1).await;
    rig.until_trunk("second", "Registered", 1).await;
    let [removed, remaining] = carriers;
    rig.set_trunks(std::slice::from_ref(&second));
    removed.assert_passed().await;
    // If the other trunk had re-registered, its sipp would fail on the extra request.
    rig.switch.close().await;
    remaining.assert_passed().await;
    assert_eq!(rig.trunk_lines("second"), ["Registered 100000"]);
}

/// A new password restarts the trunk's monitor, with no gap in the registration.
#[tokio::test(flavor = "multi_thread")]
async fn a_trunk_that_changes_is_not_unregistered_in_between() {
    let register_steps = [Recv("REGISTER"), Respond("200 OK", "Expires: 600\n")];
    let unregister_steps = [Check("REGISTER", "Expires: 0"), Respond("200 OK", "")];
    // sipp treats a new Call-ID as another call.
    let first_registrar = Carrier::start(&register_steps).await;
    let rig = Rig::with(fast_timers()).await;
    let plan = registering_trunk(peer(first_registrar.port));
    rig.set_trunks(std::slice::from_ref(&plan));
    rig.until_trunk("sipp", "Registered", 1).await;
    let port = first_registrar.port;
    first_registrar.assert_passed().await;
    let second_registrar =
        Carrier::at_port(&[register_steps, unregister_steps].concat(), port).await;
    let changed = with_password(plan.peer.clone());
    rig.set_trunks(&[registering_trunk(changed)]);
    rig.until_trunk("sipp", "Registered", 2).await;
    rig.switch.close().await;
    second_registrar.assert_passed().await;
    assert_eq!(rig.trunk_lines("sipp"), ["Registered 600", "Registered 600"]);
}

/// The registrar responds, then closes the connection that it would use for inbound calls.
#[tokio::test(flavor = "multi_thread")]
async fn re_registers_after_a_lost_connection() {
    let mut registrar = ScriptedTcpPeer::new().await;
    let rig = Rig::with(fast_timers()).await;
    rig.set_trunks(&[registering_trunk(over_tcp(peer(registrar.port())))]);
    for cseq in 1..=2 {
        let request = registrar.recv("REGISTER").await;
        assert!(request.contains(&format!("CSeq: {cseq} REGISTER")), "{request}");
        assert!(request.contains(";transport=tcp>;expires=600"), "{request}");
        registrar.respond(&request, "200 OK", "", "").await;
        rig.until_trunk("sipp", "Registered 600", cseq).await;
        registrar.close();
    }
}

/// The credentials are sent over a new connection at once, without waiting for the next retry.
#[tokio::test(flavor = "multi_thread")]
async fn a_registrar_may_close_its_connection_after_a_challenge() {
    let mut registrar = ScriptedTcpPeer::new().await;
    let rig = Rig::with(fast_timers()).await;
    rig.set_trunks(&[registering_trunk(with_password(over_tcp(peer(registrar.port()))))]);
    let request = registrar.recv("REGISTER").await;
    registrar.respond(&request, "401 Unauthorized", &CHALLENGE.replace('\n', "\r\n"), "").await;
    registrar.close();
    let request = registrar.recv("REGISTER").await;
    assert!(request.contains("Authorization: Digest username=\"u1\""), "{request}");
    registrar.respond(&request, "200 OK", "", "").await;
    rig.until_trunk("sipp", "", 1).await;
    assert_eq!(rig.trunk_lines("sipp"), ["Registered 600"]);
}

/// The Service-Route (RFC 3608) applies to the whole INVITE transaction.
#[tokio::test(flavor = "multi_thread")]
async fn calls_follow_the_service_route() {
    let mut carrier = ScriptedPeer::new();
    carrier.headers = "Service-Route: <sip:orig@a.test;lr>, <sip:b.test;lr>\r\n";
    let rig = Rig::with(fast_timers()).await;
    rig.set_trunks(&[registering_trunk(peer(carrier.port()))]);
    let register = carrier.recv("REGISTER");
    assert!(!register.contains("\nRoute: "), "{register}");
    carrier.respond(&register, "200 OK");
    rig.until_trunk("sipp", "Registered", 1).await;
    let route = "\r\nRoute: <sip:orig@a.test;lr>\r\nRoute: <sip:b.test;lr>\r\n";
    carrier.headers = "";
    rig.dial(peer(carrier.port()));
    let invite = carrier.recv("INVITE");
    assert!(invite.contains(route), "{invite}");
    carrier.respond(&invite, "486 Busy Here");
    let ack = carrier.recv("ACK");
    assert!(ack.contains(route), "{ack}");
    rig.until("Ended").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_trunk_monitor_is_restarted_after_a_panic() {
    let register_steps = [Recv("REGISTER"), Respond("200 OK", "Expires: 600\n")];
    let first_registrar = Carrier::start(&register_steps).await;
    let rig = Rig::with(fast_timers()).await;
    rig.panic_at("Registered 600");
    let port = first_registrar.port;
    rig.set_trunks(&[registering_trunk(peer(port))]);
    rig.until_trunk("sipp", "Registered", 1).await;
    first_registrar.assert_passed().await;
    rig.clear_panic();
    let unregister_steps = [Check("REGISTER", "Expires: 0"), Respond("200 OK", "")];
    let second_registrar =
        Carrier::at_port(&[register_steps, unregister_steps].concat(), port).await;
    rig.until_trunk("sipp", "Registered", 2).await;
    assert!(rig.switch.is_healthy(), "a trunk failure does not make the engine unhealthy");
    rig.switch.close().await;
    second_registrar.assert_passed().await;
}
