//! Renewed certificates are used without a restart.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::sync::Arc;
use std::time::Instant;

use serde_json::json;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::pki_types::CertificateDer;
use tokio_rustls::rustls::{ClientConfig, RootCertStore, crypto};

use crate::support::audio::audio_receiver::AudioReceiver as _;
use crate::support::centre::{self, MUSIC, dial};
use crate::support::node::Node;
use crate::support::ports::Ports;
use crate::support::{POLL_INTERVAL, TIMEOUT, until};

/// Replaces the files by renaming, as ACME clients do.
fn renew(node: &Node) -> CertificateDer<'static> {
    let new = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    for (name, text) in [("own.pem", new.cert.pem()), ("own.key", new.signing_key.serialize_pem())]
    {
        std::fs::write(node.folder().join("new"), text).unwrap();
        std::fs::rename(node.folder().join("new"), node.folder().join(name)).unwrap();
    }
    new.cert.der().clone()
}

async fn wait_until_presented(addresses: &[String], certificate: &CertificateDer<'static>) {
    let mut roots = RootCertStore::empty();
    roots.add(certificate.clone()).unwrap();
    let config =
        ClientConfig::builder_with_provider(Arc::new(crypto::aws_lc_rs::default_provider()));
    let config = config.with_safe_default_protocol_versions().unwrap();
    let client =
        TlsConnector::from(Arc::new(config.with_root_certificates(roots).with_no_client_auth()));
    let deadline = Instant::now() + TIMEOUT;
    for address in addresses {
        let handshake = async || {
            client
                .connect("127.0.0.1".try_into().unwrap(), TcpStream::connect(address).await?)
                .await
        };
        while let Err(error) = handshake().await {
            assert!(Instant::now() < deadline, "{address}: {error}");
            tokio::time::sleep(POLL_INTERVAL * 20).await;
        }
    }
}

#[tokio::test]
async fn a_call_goes_on_while_certificates_are_reloaded() {
    let (mut setup, ports) = (centre::start(json!({})).await, Ports::claim());
    let node = &mut setup.world.node;
    assert!(node.terminate().await.success());
    let addresses = [node.url().replace("http://", ""), format!("127.0.0.1:{}", ports.nth(0))];
    let tls = json!({ "certificate": "own.pem", "key": "own.key" });
    let listen = [format!("udp:{}", node.sip()), format!("tls:{}", addresses[1])];
    node.change_settings(
        &json!({ "http": { "tls": tls }, "sip": { "tls": tls, "listen": listen } }),
    );
    let first = renew(node);
    node.respawn();
    wait_until_presented(&addresses, &first).await;
    let (world, node) = (&setup.world, &setup.world.node);
    let caller = dial(world, 0, json!({})).await;
    caller.hears_only(&[MUSIC.hz]).await;

    let second = renew(node);
    wait_until_presented(&addresses, &second).await;

    let count = |line: &str| node.log().matches(line).count();
    let before = count("reloaded a certificate");
    node.process().signal("HUP");
    until("SIGHUP reloads unchanged files", || count("reloaded a certificate") >= before + 2).await;

    std::fs::write(node.folder().join("own.key"), "not a key").unwrap();
    until("both reloads fail", || count("failed to reload a certificate") >= 2).await;
    wait_until_presented(&addresses, &second).await;
    caller.hears_only(&[MUSIC.hz]).await;
}
