//! Verifies a trunk's certificate by name or by fingerprint (RFC 5922 §7).

use std::sync::Arc;

use aws_lc_rs::digest::{SHA256, digest};
use tokio_rustls::rustls::client::danger::{
    HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier,
};
use tokio_rustls::rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use tokio_rustls::rustls::crypto::{
    CryptoProvider, verify_tls12_signature, verify_tls13_signature,
};
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use tokio_rustls::rustls::server::ParsedCertificate;
use tokio_rustls::rustls::{
    CertificateError, DigitallySignedStruct, Error, OtherError, RootCertStore, SignatureScheme,
};
use webpki::EndEntityCert;

use crate::sip::fields::UriParts;

#[derive(Debug)]
pub(super) enum TrustPolicy {
    /// Trust only the certificate with this SHA-256 fingerprint, whatever its contents.
    Pinned([u8; 32]),
    /// Trust certificates from these CAs for the trunk's name. `by_uri` also accepts the name in a
    /// URI. It is off for public CAs, because DNS name constraints do not apply to URIs.
    Authorities { roots: RootCertStore, by_uri: bool },
}

/// Verifies the certificates that trunks present.
#[derive(Debug)]
pub(super) struct Verifier {
    pub policy: TrustPolicy,
    pub provider: Arc<CryptoProvider>,
}

/// The fingerprint of a presented certificate that differs from the pinned one.
#[derive(Debug, thiserror::Error)]
#[error("fingerprint {0}")]
pub(super) struct FingerprintMismatch(pub String);

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        match &self.policy {
            TrustPolicy::Pinned(fingerprint) => {
                let found = digest(&SHA256, end_entity);
                if found.as_ref() != fingerprint.as_slice() {
                    let other = OtherError(Arc::new(FingerprintMismatch(hex::encode(found))));
                    return Err(Error::InvalidCertificate(CertificateError::Other(other)));
                }
            }
            TrustPolicy::Authorities { roots, by_uri } => {
                let certificate = ParsedCertificate::try_from(end_entity)?;
                let algorithms = self.provider.signature_verification_algorithms.all;
                verify_server_cert_signed_by_trust_anchor(
                    &certificate,
                    roots,
                    intermediates,
                    now,
                    algorithms,
                )?;
                if !(*by_uri && matches_sip_domain(end_entity, server_name)) {
                    verify_server_name(&certificate, server_name)?;
                }
            }
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let algorithms = &self.provider.signature_verification_algorithms;
        verify_tls12_signature(message, cert, dss, algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let algorithms = &self.provider.signature_verification_algorithms;
        verify_tls13_signature(message, cert, dss, algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}

/// Whether a certificate names the trunk's host in a URI such as `sip:carrier.example` (§7.1). Some
/// carriers' own CAs issue nothing else. A URI with a user identifies a person, and wildcards do
/// not match (§7.2).
fn matches_sip_domain(certificate: &CertificateDer<'_>, name: &ServerName<'_>) -> bool {
    let (ServerName::DnsName(host), Ok(certificate)) = (name, EndEntityCert::try_from(certificate))
    else {
        return false;
    };
    let host: &str = host.as_ref();
    certificate.valid_uri_names().filter(|uri| !uri.contains('@')).any(|uri| {
        UriParts::parse(uri).is_some_and(|domain| domain.host.eq_ignore_ascii_case(host))
    })
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::time::Duration;

    use rcgen::{CertificateParams, KeyPair, SanType};
    use tokio_rustls::rustls::crypto::aws_lc_rs;

    use super::*;

    /// Each certificate has the row's URI and an unrelated DNS name.
    #[test]
    fn a_certificate_may_name_a_sip_domain_by_its_uri() {
        let rows = [
            ("sip:carrier.example", true),
            ("SIP:Carrier.Example", true),
            ("sip:other.example", false),
            ("sip:x@carrier.example", false),
            ("sip:*.example", false),
            ("sips:carrier.example", false),
            ("https://carrier.example", false),
        ];
        let now = UnixTime::since_unix_epoch(Duration::from_secs(2_000_000_000));
        for (uri, expected) in rows {
            let mut params = CertificateParams::new(vec!["other.example".to_owned()]).unwrap();
            params.subject_alt_names.push(SanType::URI(uri.try_into().unwrap()));
            let key = KeyPair::generate().unwrap();
            let certificate = params.self_signed(&key).unwrap();
            let trusts = |authority: &CertificateDer<'static>, host: &'static str| {
                let mut roots = RootCertStore::empty();
                roots.add(authority.clone()).unwrap();
                let provider = Arc::new(aws_lc_rs::default_provider());
                let policy = TrustPolicy::Authorities { roots, by_uri: true };
                let verifier = Verifier { policy, provider };
                let name = ServerName::try_from(host).unwrap();
                verifier.verify_server_cert(certificate.der(), &[], &name, &[], now).is_ok()
            };
            assert_eq!(trusts(certificate.der(), "carrier.example"), expected, "{uri}");
            assert!(trusts(certificate.der(), "other.example"), "{uri}: the DNS name is trusted");
            assert!(!trusts(certificate.der(), "10.0.0.1"), "{uri}");
            let key = KeyPair::generate().unwrap();
            let params = CertificateParams::new(vec!["carrier.example".to_owned()]).unwrap();
            let untrusted = params.self_signed(&key).unwrap();
            assert!(
                !trusts(untrusted.der(), "carrier.example"),
                "{uri}: unknown issuer is rejected"
            );
        }
    }
}
