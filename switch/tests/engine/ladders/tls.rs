//! Trunks over TLS: complete calls, certificate trust and lost connections.

use std::sync::Arc;
use std::time::{Duration, Instant};

use aws_lc_rs::digest::{SHA256, digest};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::crypto::aws_lc_rs as provider;
use tokio_rustls::rustls::pki_types::ServerName;
use tokio_rustls::rustls::{ClientConfig, ClientConnection, RootCertStore, StreamOwned};
use yunling_switch::{SwitchConfig, TlsIdentity};
use yunling_switch_contract::{HangUpReason, Peer, TlsTrust, Transport};

use super::support::carrier::Step::{Check, Pause, Recv, RecvStatus, Respond, RespondSdp, Send};
use super::support::carrier::{AUDIO, Carrier, Step};
use super::support::rig::{Rig, config, listen};
use super::support::tls_relay::{Identity, TlsRelay};
use super::support::trunk_rig::{fast_timers, registering_trunk};
use super::support::user_agent::{UserAgent, unused_address};

const ADDRESS: &str = "127.0.0.1";

fn trunk(relay: &TlsRelay, trust: TlsTrust) -> Peer {
    Peer { port: Some(relay.port), trust, ..Peer::new("sipp", ADDRESS, Transport::Tls) }
}

async fn start_tls_carrier(steps: &[Step], identity: &Identity) -> (Carrier, TlsRelay) {
    let carrier = Carrier::over_tcp(steps).await;
    let relay = TlsRelay::start(identity, carrier.port).await;
    (carrier, relay)
}

/// Our Via and Contact name the connection, because there is no TLS listener.
#[tokio::test(flavor = "multi_thread")]
async fn a_whole_call_ended_by_the_peer_goes_over_one_connection() {
    let identity = Identity::new(ADDRESS);
    let (carrier, relay) = start_tls_carrier(
        &[
            Check(
                "INVITE",
                "Via: SIP/2.0/TLS 127.0.0.1:[0-9]+;.*Contact: <sip:[0-9]+@127.0.0.1:[0-9]+;transport=tls>",
            ),
            Respond("180 Ringing", ""),
            RespondSdp("200 OK", AUDIO),
            Recv("ACK"),
            Pause(100),
            Send("BYE", 1, ""),
            RecvStatus(200),
        ],
        &identity,
    )
    .await;
    let rig = Rig::start().await;
    let trunk = trunk(&relay, TlsTrust::Authorities(identity.pem()));
    assert_eq!(rig.switch.certificate_of(&trunk), None, "no certificate before a handshake");
    rig.dial(trunk.clone());
    rig.until("Ended").await;
    carrier.assert_passed().await;
    rig.assert_ladder(&["Ringing 180", "Answered PCMA 20 keys", "Ended RemoteBye"]);
    assert_eq!(relay.handshake_count(), 1);
    assert_eq!(rig.switch.certificate_of(&trunk), Some(identity.certificate.der().to_vec()));
}

/// A pinned certificate may carry any name.
#[tokio::test(flavor = "multi_thread")]
async fn a_pinned_certificate_is_trusted_despite_name_and_expiry() {
    let identity = Identity::expired("somebody.example");
    let (carrier, relay) = start_tls_carrier(
        &[
            Recv("INVITE"),
            RespondSdp("200 OK", AUDIO),
            Recv("ACK"),
            Recv("BYE"),
            Respond("200 OK", ""),
        ],
        &identity,
    )
    .await;
    let rig = Rig::start().await;
    let fingerprint = digest(&SHA256, identity.certificate.der());
    rig.dial(trunk(&relay, TlsTrust::Pinned(fingerprint.as_ref().try_into().unwrap())));
    rig.until("Answered").await;
    rig.hang_up(HangUpReason::Normal);
    rig.until("Ended").await;
    carrier.assert_passed().await;
    rig.assert_ladder(&["Answered PCMA 20 keys", "Ended LocalBye"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_untrusted_certificate_is_reported_with_the_reason() {
    let (good, other) = (Identity::new(ADDRESS), Identity::new(ADDRESS));
    let (misnamed, expired) = (Identity::new("other.example"), Identity::expired(ADDRESS));
    let fingerprint = hex::encode(digest(&SHA256, good.certificate.der()));
    let rows = [
        (
            &misnamed,
            TlsTrust::Authorities(misnamed.pem()),
            "the trunk's certificate is for other.example, expected 127.0.0.1".to_owned(),
        ),
        (
            &good,
            TlsTrust::Authorities(other.pem()),
            "the trunk's certificate is signed by an untrusted authority".into(),
        ),
        (
            &good,
            TlsTrust::System,
            "the trunk's certificate is signed by an untrusted authority".into(),
        ),
        (
            &expired,
            TlsTrust::Authorities(expired.pem()),
            "the trunk's certificate has expired, ".into(),
        ),
        (
            &good,
            TlsTrust::Pinned([7; 32]),
            format!("the trunk's certificate has another fingerprint: {fingerprint}"),
        ),
        (
            &good,
            TlsTrust::Authorities(Arc::from(&b"nothing"[..])),
            "the trunk has no usable CA certificate".into(),
        ),
    ];
    for (identity, trust, text) in rows {
        let (_carrier, relay) = start_tls_carrier(&[Recv("INVITE")], identity).await;
        let rig = Rig::start().await;
        rig.dial(trunk(&relay, trust));
        rig.until("Ended").await;
        let lines = rig.lines();
        // The test machine may have no system CA certificates.
        let no_system_ca = "this machine has no usable CA certificate";
        let expected =
            [format!("Ended Unreachable \"{text}"), format!("Ended Unreachable \"{no_system_ca}")];
        assert!(expected.iter().any(|prefix| lines[0].starts_with(prefix)), "{text}: {lines:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn reconnects_for_the_bye_after_a_mid_call_disconnect() {
    let identity = Identity::new(ADDRESS);
    let (carrier, mut relay) = start_tls_carrier(
        &[
            Recv("INVITE"),
            RespondSdp("200 OK", AUDIO),
            Recv("ACK"),
            Check("BYE", "Via: SIP/2.0/TLS"),
            Respond("200 OK", ""),
        ],
        &identity,
    )
    .await;
    let rig = Rig::start().await;
    rig.dial(trunk(&relay, TlsTrust::Authorities(identity.pem())));
    rig.until("Answered").await;
    // The ACK is sent after the Answered event.
    let started_at = Instant::now();
    while !carrier.messages().contains("\nACK ") {
        assert!(started_at.elapsed() < Duration::from_secs(20), "{}", carrier.messages());
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    relay.disconnect().await;
    rig.hang_up(HangUpReason::Normal);
    rig.until("Ended").await;
    carrier.assert_passed().await;
    rig.assert_ladder(&["Answered PCMA 20 keys", "Ended LocalBye"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_registration_is_renewed_over_a_new_connection() {
    let identity = Identity::new(ADDRESS);
    let (carrier, mut relay) = start_tls_carrier(
        &[
            Check("REGISTER", "Contact: <sip:u1@127.0.0.1:[0-9]+;transport=tls>;expires=600"),
            Respond("200 OK", "Expires: 600\n"),
            Check("REGISTER", "CSeq: 2 REGISTER"),
            Respond("200 OK", "Expires: 600\n"),
            Check("REGISTER", "Expires: 0"),
            Respond("200 OK", ""),
        ],
        &identity,
    )
    .await;
    let rig = Rig::with(fast_timers()).await;
    rig.set_trunks(&[registering_trunk(trunk(&relay, TlsTrust::Authorities(identity.pem())))]);
    rig.until_trunk("sipp", "Registered", 1).await;
    relay.disconnect().await;
    rig.until_trunk("sipp", "Registered", 2).await;
    rig.switch.close().await;
    carrier.assert_passed().await;
    assert_eq!(relay.handshake_count(), 2);
}

/// Without our certificate, the connection fails.
#[tokio::test(flavor = "multi_thread")]
async fn a_carrier_that_asks_for_our_certificate_gets_it() {
    let (identity, client) = (Identity::new(ADDRESS), Identity::new("calls.example"));
    let busy = [Recv("INVITE"), Respond("486 Busy Here", ""), Recv("ACK")];
    for (tls, ended) in [
        (Some(client.to_tls_identity()), "Ended Rejected 486 \"Busy Here\""),
        (None, "Ended Unreachable"),
    ] {
        let carrier = Carrier::over_tcp(&busy).await;
        let relay = TlsRelay::start_with_client_auth(&client, &identity, carrier.port).await;
        let rig = Rig::with(SwitchConfig { tls, ..config() }).await;
        rig.dial(trunk(&relay, TlsTrust::Authorities(identity.pem())));
        rig.until(ended).await;
    }
}

/// Responses to a peer's requests and keep-alives use the TLS connection that it opened.
#[tokio::test(flavor = "multi_thread")]
async fn a_tls_listener_serves_peers() {
    let identity = Identity::new(ADDRESS);
    let base = config();
    let config = SwitchConfig {
        sip_listen: [base.sip_listen.clone(), vec![listen(Transport::Tls, "127.0.0.1:0")]].concat(),
        tls: Some(identity.to_tls_identity()),
        ..base
    };
    let rig = Rig::with(config).await;
    let mut roots = RootCertStore::empty();
    roots.add(identity.certificate.der().clone()).unwrap();
    let config = ClientConfig::builder_with_provider(Arc::new(provider::default_provider()))
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_root_certificates(roots)
        .with_no_client_auth();
    let stream = TcpStream::connect(rig.switch.addresses()[2].1).await.unwrap();
    let name = ServerName::try_from(ADDRESS).unwrap();
    let mut stream =
        TlsConnector::from(Arc::new(config.clone())).connect(name.clone(), stream).await.unwrap();
    let options = "OPTIONS sip:a@127.0.0.1 SIP/2.0\r\nVia: SIP/2.0/TLS 127.0.0.1:9;branch=z9hG4bKo\r\n\
        From: <sip:x@127.0.0.1>;tag=f\r\nTo: <sip:a@127.0.0.1>\r\nCall-ID: i\r\nCSeq: 7 OPTIONS\r\n\
        Content-Length: 0\r\n\r\n";
    for (sent, expected) in [(options, "SIP/2.0 200 OK\r\n"), ("\r\n\r\n", "\r\n")] {
        stream.write_all(sent.as_bytes()).await.unwrap();
        let mut buffer = [0; 2_000];
        let reading = tokio::time::timeout(Duration::from_secs(20), stream.read(&mut buffer));
        let length = reading.await.unwrap().unwrap();
        let text = String::from_utf8_lossy(&buffer[..length]).into_owned();
        assert!(text.starts_with(expected), "{text}");
    }
    let connect = || {
        let stream = std::net::TcpStream::connect(rig.switch.addresses()[2].1).unwrap();
        stream.set_read_timeout(Some(super::support::scripted_peer::TIMEOUT)).unwrap();
        let client = ClientConnection::new(Arc::new(config.clone()), name.clone()).unwrap();
        UserAgent::new(StreamOwned::new(client, stream), unused_address())
    };
    super::inbound::complete_call(&rig, connect()).await;
    let mut phone = connect();
    phone.register("1001@Acme", "secret", "", 200);
    super::sip_phones::dial(&rig, None);
    assert!(phone.recv("INVITE").contains("SIP/2.0/TLS"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_tls_listener_needs_a_usable_certificate() {
    let identity = |certificate: &str, key: &str| {
        Some(TlsIdentity { certificate: certificate.into(), key: key.into() })
    };
    let good = Identity::new(ADDRESS);
    let (pem, key) = (good.certificate.pem(), good.key.serialize_pem());
    let other = Identity::new(ADDRESS).key.serialize_pem();
    let rows = [
        (None, "sip.listen has a tls: address"),
        (identity("", &key), "sip.tls"),
        (identity(&pem, "x"), "sip.tls.key"),
        (identity(&pem, &other), "sip.tls"),
    ];
    for (tls, prefix) in rows {
        let sip_listen = vec![listen(Transport::Tls, "127.0.0.1:0")];
        let config = SwitchConfig { sip_listen, tls, ..fast_timers() };
        let events = Arc::new(super::support::rig::Events::default());
        let started = yunling_switch::Switch::start(config, events).await;
        let error = started.err().map(|error| error.to_string()).unwrap_or_default();
        assert!(error.starts_with(prefix), "{prefix}: {error:?}");
    }
}
