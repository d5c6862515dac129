//! SIP over TLS 1.2 and 1.3 (RFC 3261 §26.2.1, RFC 5922): the certificate that each trunk must
//! present, and the errors if it presents another.

use std::collections::HashMap;
use std::error::Error as StdError;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::rustls::client::danger::ServerCertVerifier;
use tokio_rustls::rustls::crypto::{CryptoProvider, aws_lc_rs as provider};
use tokio_rustls::rustls::pki_types::pem::PemObject as _;
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName};
use tokio_rustls::rustls::{
    CertificateError, ClientConfig, Error, OtherError, RootCertStore, ServerConfig,
};
use tokio_rustls::{TlsAcceptor, TlsConnector, client, server};
use yunling_switch_contract::{Peer, TlsTrust};

use super::Unreachable;
use super::own_certificate::OwnCertificate;
use super::verifier::{FingerprintMismatch, TrustPolicy, Verifier};
use crate::config::{StartError, TlsIdentity};

/// The number of distinct host and trust pairs that get an ID. Further trunks cannot be called
/// until a restart. A node has a few hundred.
const MAX_TRUNKS: usize = 16_384;

/// At this size, the cache of client configurations is cleared.
const MAX_CLIENT_CONFIGS: usize = 256;

/// The identity that a TLS peer must prove. The host is the trunk's own name, not that of an SRV
/// record, which an on-path attacker could forge (RFC 5922 §4).
#[derive(Debug, Clone, PartialEq, Eq)]
struct TrunkIdentity {
    host: String,
    trust: TlsTrust,
}

impl TrunkIdentity {
    fn matches(&self, peer: &Peer) -> bool {
        self.host == peer.host && self.trust == peer.trust
    }
}

#[derive(Default)]
struct TlsState {
    trunks: Vec<TrunkIdentity>,
    /// The last DER certificate of each trunk, by its index in `trunks`.
    certificates: HashMap<usize, Vec<u8>>,
    clients: Vec<(TlsTrust, Arc<ClientConfig>)>,
}

/// Opens TLS connections to trunks.
pub(super) struct TlsClient {
    /// The first trunk ID. Lower values are the indexes of our listening sockets.
    first_id: usize,
    provider: Arc<CryptoProvider>,
    /// Our client certificate, for trunks that request one.
    own_certificate: Option<Arc<OwnCertificate>>,
    state: Mutex<TlsState>,
}

impl TlsClient {
    /// Trunk IDs start at `first_id`. Trunks that request a client certificate get
    /// `own_certificate`.
    pub(super) fn new(first_id: usize, own_certificate: Option<Arc<OwnCertificate>>) -> Self {
        let provider = Arc::new(provider::default_provider());
        Self { first_id, provider, own_certificate, state: Mutex::default() }
    }

    pub(super) fn replace_certificate(&self, identity: &TlsIdentity) -> Result<(), StartError> {
        self.own_certificate.as_ref().ok_or(StartError::NoTlsIdentity)?.replace(identity)?;
        // A resumed session would keep the old certificate.
        self.state.lock().clients.clear();
        Ok(())
    }

    /// Returns a trunk's ID, which [`TlsClient::handshake`] uses to find the expected identity.
    ///
    /// # Errors
    /// Fails if there have been too many distinct trunks.
    pub(super) fn trunk_id(&self, peer: &Peer) -> Result<usize, Unreachable> {
        let mut state = self.state.lock();
        if let Some(index) = state.trunks.iter().position(|expected| expected.matches(peer)) {
            return Ok(self.first_id + index);
        }
        if state.trunks.len() >= MAX_TRUNKS {
            return Err(Unreachable::Tls("too many different TLS trunks since startup".into()));
        }
        state.trunks.push(TrunkIdentity { host: peer.host.clone(), trust: peer.trust.clone() });
        Ok(self.first_id + state.trunks.len() - 1)
    }

    /// Returns the DER certificate from a trunk's last successful handshake.
    pub(super) fn last_certificate(&self, peer: &Peer) -> Option<Vec<u8>> {
        let state = self.state.lock();
        let index = state.trunks.iter().position(|expected| expected.matches(peer))?;
        state.certificates.get(&index).cloned()
    }

    /// Performs the handshake, in which the peer must prove that it is this trunk. There is no
    /// timeout; a caller that gives up uses [`TlsClient::handshake_timed_out`].
    pub(super) async fn handshake(
        &self,
        trunk_id: usize,
        stream: TcpStream,
    ) -> Result<client::TlsStream<TcpStream>, Unreachable> {
        let index = trunk_id.checked_sub(self.first_id);
        let expected = index.and_then(|index| self.state.lock().trunks.get(index).cloned());
        let Some(TrunkIdentity { host, trust }) = expected else {
            return Err(Unreachable::Tls("the peer's inbound connection is closed".to_owned()));
        };
        let config = self.client_config(&trust).await.map_err(TlsFailure::count)?;
        let unbracketed_host = host.trim_start_matches('[').trim_end_matches(']').to_owned();
        let name = ServerName::try_from(unbracketed_host).map_err(|_invalid| {
            TlsFailure::new("name", format!("{host} is not a valid TLS server name")).count()
        })?;
        let handshake = TlsConnector::from(config).connect(name, stream);
        let stream =
            handshake.await.map_err(|error| TlsFailure::from_handshake(&error, &host).count())?;
        let presented = stream.get_ref().1.peer_certificates().and_then(|chain| chain.first());
        if let (Some(index), Some(certificate)) = (index, presented) {
            self.state.lock().certificates.insert(index, certificate.to_vec());
        }
        Ok(stream)
    }

    /// Counts a handshake timeout and returns its error.
    pub(super) fn handshake_timed_out(&self, trunk_id: usize) -> Unreachable {
        let index = trunk_id.checked_sub(self.first_id);
        let expected = index.and_then(|index| self.state.lock().trunks.get(index).cloned());
        let host = expected.map_or_else(|| "the peer".to_owned(), |expected| expected.host);
        let text = format!("{host} did not finish the TLS handshake in time");
        TlsFailure::new("timeout", text).count()
    }

    /// Returns the client configuration for a trust setting. It is cached, because loading
    /// certificates is slow.
    async fn client_config(&self, trust: &TlsTrust) -> Result<Arc<ClientConfig>, TlsFailure> {
        let cached = {
            let state = self.state.lock();
            state
                .clients
                .iter()
                .find(|(other, _)| other == trust)
                .map(|(_, client)| Arc::clone(client))
        };
        if let Some(client) = cached {
            return Ok(client);
        }
        let builder = ClientConfig::builder_with_provider(Arc::clone(&self.provider))
            .with_safe_default_protocol_versions()
            .map_err(|error| TlsFailure::new("other", error.to_string()))?
            .dangerous()
            .with_custom_certificate_verifier(self.verifier(trust).await?);
        let client = Arc::new(match &self.own_certificate {
            Some(own_certificate) => {
                builder.with_client_cert_resolver(Arc::clone(own_certificate) as _)
            }
            None => builder.with_no_client_auth(),
        });
        let mut state = self.state.lock();
        if state.clients.len() >= MAX_CLIENT_CONFIGS {
            state.clients.clear();
        }
        state.clients.push((trust.clone(), Arc::clone(&client)));
        Ok(client)
    }

    async fn verifier(&self, trust: &TlsTrust) -> Result<Arc<dyn ServerCertVerifier>, TlsFailure> {
        let roots = match trust {
            TlsTrust::Pinned(fingerprint) => {
                let (policy, provider) =
                    (TrustPolicy::Pinned(*fingerprint), Arc::clone(&self.provider));
                return Ok(Arc::new(Verifier { policy, provider }));
            }
            TlsTrust::System => {
                let loaded = tokio::task::spawn_blocking(rustls_native_certs::load_native_certs);
                loaded.await.map(|loaded| loaded.certs).unwrap_or_default()
            }
            TlsTrust::Authorities(pem) => {
                let read = CertificateDer::pem_slice_iter(pem).collect::<Result<Vec<_>, _>>();
                read.map_err(|error| {
                    let text = format!("the trunk's CA certificates cannot be read: {error}");
                    TlsFailure::new("authority", text)
                })?
            }
        };
        let mut store = RootCertStore::empty();
        let (_added, _ignored) = store.add_parsable_certificates(roots);
        if store.is_empty() {
            let owner = if *trust == TlsTrust::System { "this machine" } else { "the trunk" };
            let text = format!("{owner} has no usable CA certificate");
            return Err(TlsFailure::new("authority", text));
        }
        let policy = TrustPolicy::Authorities { roots: store, by_uri: *trust != TlsTrust::System };
        let provider = Arc::clone(&self.provider);
        Ok(Arc::new(Verifier { policy, provider }))
    }
}

/// A TLS failure, with a metric label and a text for the operator.
#[derive(Debug)]
struct TlsFailure {
    label: &'static str,
    text: String,
}

impl TlsFailure {
    fn new(label: &'static str, text: impl Into<String>) -> Self {
        Self { label, text: text.into() }
    }

    /// Counts the failure and returns it as an error.
    fn count(self) -> Unreachable {
        metrics::counter!("switch_tls_handshake_failures_total", "why" => self.label).increment(1);
        Unreachable::Tls(self.text)
    }

    fn from_handshake(error: &io::Error, host: &str) -> Self {
        let source = error.get_ref().and_then(|inner| inner.downcast_ref::<Error>());
        match source {
            Some(Error::InvalidCertificate(problem)) => Self::from_certificate(problem, host),
            Some(Error::AlertReceived(alert)) => {
                Self::new("alert", format!("{host} ended the TLS handshake: {alert:?}"))
            }
            Some(other) => Self::new("protocol", format!("TLS with {host}: {other}")),
            None => Self::new("broken", format!("TLS with {host}: {error}")),
        }
    }

    /// The text is short, because a call record holds 128 characters.
    fn from_certificate(problem: &CertificateError, host: &str) -> Self {
        let (label, description) = match problem {
            CertificateError::Expired => ("expired", "has expired".to_owned()),
            CertificateError::ExpiredContext { time, not_after } => {
                let days = time.as_secs().saturating_sub(not_after.as_secs()) / 86_400;
                ("expired", format!("has expired, {days} days ago by this machine's clock"))
            }
            CertificateError::NotValidYet | CertificateError::NotValidYetContext { .. } => {
                ("expired", "is not valid yet by this machine's clock".to_owned())
            }
            CertificateError::NotValidForName => ("name", format!("is not for {host}")),
            CertificateError::NotValidForNameContext { presented, .. } => {
                ("name", format!("is for {}, expected {host}", summarize_names(presented)))
            }
            CertificateError::UnknownIssuer => {
                ("authority", "is signed by an untrusted authority".to_owned())
            }
            CertificateError::BadSignature => ("authority", "has an invalid signature".to_owned()),
            CertificateError::Other(OtherError(other)) => match fingerprint(other.as_ref()) {
                Some(found) => ("fingerprint", format!("has another fingerprint: {found}")),
                None => ("certificate", format!("cannot be accepted: {other}")),
            },
            other => ("certificate", format!("cannot be accepted: {other}")),
        };
        Self::new(label, format!("the trunk's certificate {description}"))
    }
}

/// Summarises a certificate's names for an error message.
fn summarize_names(presented: &[String]) -> String {
    // rustls writes them as `DnsName("sip.example")`.
    let unquote = |name: &String| name.split('"').nth(1).unwrap_or(name).to_owned();
    match presented {
        [] => "no name".to_owned(),
        [one] => unquote(one),
        [first, others @ ..] => format!("{} and {} others", unquote(first), others.len()),
    }
}

fn fingerprint<'a>(error: &'a (dyn StdError + Send + Sync + 'static)) -> Option<&'a str> {
    error.downcast_ref::<FingerprintMismatch>().map(|other| other.0.as_str())
}

/// Accepts inbound TLS connections.
#[derive(Clone)]
pub(super) struct TlsServer(TlsAcceptor);

impl TlsServer {
    pub(super) fn new(own_certificate: &Arc<OwnCertificate>) -> Result<Self, StartError> {
        let config = ServerConfig::builder_with_provider(Arc::new(provider::default_provider()))
            .with_safe_default_protocol_versions()
            .map_err(|error| StartError::Tls(error.to_string()))?
            .with_no_client_auth()
            .with_cert_resolver(Arc::clone(own_certificate) as _);
        Ok(Self(TlsAcceptor::from(Arc::new(config))))
    }

    pub(super) async fn accept(
        &self,
        stream: TcpStream,
        max_wait: Duration,
    ) -> io::Result<server::TlsStream<TcpStream>> {
        let result = timeout(max_wait, self.0.accept(stream)).await;
        result.unwrap_or_else(|_elapsed| Err(io::ErrorKind::TimedOut.into()))
    }
}

#[cfg(test)]
mod tests {
    use tokio_rustls::rustls::pki_types::UnixTime;

    use super::*;

    #[test]
    fn certificate_errors_are_short_and_specific() {
        let at = |secs| UnixTime::since_unix_epoch(Duration::from_secs(secs));
        let presented = |names: &[&str]| CertificateError::NotValidForNameContext {
            expected: ServerName::try_from("sip.example").expect("a name").to_owned(),
            presented: names.iter().map(|name| format!("DnsName({name:?})")).collect(),
        };
        let pinned = FingerprintMismatch("0".repeat(64));
        let rows = [
            (
                CertificateError::ExpiredContext { time: at(3 * 86_400), not_after: at(0) },
                "has expired, 3 days ago by this machine's clock".to_owned(),
            ),
            (presented(&["a.example"]), "is for a.example, expected sip.example".to_owned()),
            (
                presented(&["a.example", "b.example", "c.example"]),
                "is for a.example and 2 others, expected sip.example".to_owned(),
            ),
            (presented(&[]), "is for no name, expected sip.example".to_owned()),
            (CertificateError::UnknownIssuer, "is signed by an untrusted authority".to_owned()),
            (
                CertificateError::Other(OtherError(Arc::new(pinned))),
                format!("has another fingerprint: {}", "0".repeat(64)),
            ),
        ];
        for (problem, expected) in rows {
            let text = TlsFailure::from_certificate(&problem, "sip.example").text;
            assert_eq!(text, format!("the trunk's certificate {expected}"));
            assert!(text.len() <= 128, "{text}");
        }
    }
}
