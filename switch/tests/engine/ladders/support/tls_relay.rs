//! A TLS proxy in front of a plain TCP carrier.

use std::sync::Arc;

use rcgen::{CertificateParams, DnType, KeyPair};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::crypto::aws_lc_rs;
use tokio_rustls::rustls::pki_types::PrivateKeyDer;
use tokio_rustls::rustls::server::WebPkiClientVerifier;
use tokio_rustls::rustls::server::danger::ClientCertVerifier;
use tokio_rustls::rustls::{RootCertStore, ServerConfig};
use yunling_switch::TlsIdentity;

/// A self-signed certificate and its key.
pub(crate) struct Identity {
    pub certificate: rcgen::Certificate,
    pub key: KeyPair,
}

impl Identity {
    pub(crate) fn new(name: &str) -> Self {
        Self::with_params(name, |_| {})
    }

    pub(crate) fn expired(name: &str) -> Self {
        Self::with_params(name, |params| params.not_after = rcgen::date_time_ymd(2020, 1, 1))
    }

    fn with_params(name: &str, adjust: impl FnOnce(&mut CertificateParams)) -> Self {
        let mut params = CertificateParams::new(vec![name.to_owned()]).unwrap();
        let key = KeyPair::generate().unwrap();
        // Give each issuer a unique name, so that issuers differ by name and not only by signature.
        let issuer = hex::encode(&key.public_key_raw()[..8]);
        params.distinguished_name.push(DnType::CommonName, issuer);
        adjust(&mut params);
        let certificate = params.self_signed(&key).unwrap();
        Self { certificate, key }
    }

    pub(crate) fn to_tls_identity(&self) -> TlsIdentity {
        TlsIdentity {
            certificate: self.certificate.pem().into_bytes(),
            key: self.key.serialize_pem().into_bytes(),
        }
    }

    /// Returns the certificate as a CA for a trunk to trust.
    pub(crate) fn pem(&self) -> Arc<[u8]> {
        self.certificate.pem().into_bytes().into()
    }
}

/// Stops when dropped.
pub(crate) struct TlsRelay {
    pub port: u16,
    task: JoinHandle<()>,
    disconnects: watch::Sender<u32>,
    disconnected: watch::Receiver<u32>,
    accepted: watch::Receiver<u32>,
}

impl Drop for TlsRelay {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl TlsRelay {
    /// Forwards to the carrier, and rewrites the address in its messages to the relay's.
    pub(crate) async fn start(identity: &Identity, carrier_port: u16) -> Self {
        Self::start_with_verifier(identity, carrier_port, WebPkiClientVerifier::no_client_auth())
            .await
    }

    /// Like `start`, but accepts only clients that present the `client` certificate.
    pub(crate) async fn start_with_client_auth(
        client: &Identity,
        identity: &Identity,
        carrier_port: u16,
    ) -> Self {
        let mut roots = RootCertStore::empty();
        roots.add(client.certificate.der().clone()).unwrap();
        let provider = Arc::new(aws_lc_rs::default_provider());
        let verifier = WebPkiClientVerifier::builder_with_provider(Arc::new(roots), provider);
        Self::start_with_verifier(identity, carrier_port, verifier.build().unwrap()).await
    }

    async fn start_with_verifier(
        identity: &Identity,
        carrier_port: u16,
        verifier: Arc<dyn ClientCertVerifier>,
    ) -> Self {
        let key = PrivateKeyDer::try_from(identity.key.serialize_der()).unwrap();
        let chain = vec![identity.certificate.der().clone()];
        let config = ServerConfig::builder_with_provider(Arc::new(aws_lc_rs::default_provider()))
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_client_cert_verifier(verifier)
            .with_single_cert(chain, key)
            .unwrap();
        let acceptor = TlsAcceptor::from(Arc::new(config));
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let port = listener.local_addr().unwrap().port();
        let ((disconnects, disconnect_requests), (count, accepted)) =
            (watch::channel(0), watch::channel(0));
        let (done, disconnected) = watch::channel(0);
        // The connection to the carrier outlives the engine's TLS connections.
        let task = tokio::spawn(async move {
            let mut plain = TcpStream::connect(("127.0.0.1", carrier_port)).await.unwrap();
            loop {
                let (stream, _) = listener.accept().await.unwrap();
                let Ok(mut tls) = acceptor.accept(stream).await else { continue };
                count.send_modify(|count| *count += 1);
                let mut disconnect_requests = disconnect_requests.clone();
                disconnect_requests.mark_unchanged();
                let (mut from_engine, mut from_carrier) = (vec![0; 8_000], vec![0; 8_000]);
                loop {
                    tokio::select! {
                        _ = disconnect_requests.changed() => {
                            tls.shutdown().await.unwrap();
                            while tls.read(&mut from_engine).await.is_ok_and(|length| length > 0) {}
                            done.send_modify(|done| *done += 1);
                            break;
                        }
                        read = tls.read(&mut from_engine) => match read {
                            Ok(length) if length > 0 => {
                                plain.write_all(&from_engine[..length]).await.unwrap();
                            }
                            _ => break,
                        },
                        read = plain.read(&mut from_carrier) => {
                            let length = read.unwrap();
                            if length == 0 {
                                return;
                            }
                            let text = String::from_utf8_lossy(&from_carrier[..length])
                                .replace(&format!(":{carrier_port};transport=TCP"), &format!(":{port};transport=TLS"));
                            if tls.write_all(text.as_bytes()).await.is_err() {
                                break;
                            }
                        }
                    }
                }
            }
        });
        Self { port, task, disconnects, disconnected, accepted }
    }

    /// Closes the current connection and waits until the engine has noticed.
    pub(crate) async fn disconnect(&mut self) {
        self.disconnects.send_modify(|disconnect_requests| *disconnect_requests += 1);
        self.disconnected.changed().await.unwrap();
    }

    /// Returns the number of completed TLS handshakes.
    pub(crate) fn handshake_count(&self) -> u32 {
        *self.accepted.borrow()
    }
}
