//! The certificate that we present on SIP over TLS. It can be replaced while the switch runs.

use std::sync::Arc;

use parking_lot::RwLock;
use tokio_rustls::rustls::SignatureScheme;
use tokio_rustls::rustls::client::ResolvesClientCert;
use tokio_rustls::rustls::crypto::aws_lc_rs as provider;
use tokio_rustls::rustls::pki_types::pem::PemObject as _;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::server::{ClientHello, ResolvesServerCert};
use tokio_rustls::rustls::sign::CertifiedKey;

use crate::config::{StartError, TlsIdentity};

#[derive(Debug)]
pub(super) struct OwnCertificate(RwLock<Arc<CertifiedKey>>);

impl OwnCertificate {
    pub(super) fn new(identity: &TlsIdentity) -> Result<Arc<Self>, StartError> {
        Ok(Arc::new(Self(RwLock::new(parse(identity)?))))
    }

    pub(super) fn replace(&self, identity: &TlsIdentity) -> Result<(), StartError> {
        *self.0.write() = parse(identity)?;
        Ok(())
    }
}

fn parse(identity: &TlsIdentity) -> Result<Arc<CertifiedKey>, StartError> {
    let chain = CertificateDer::pem_slice_iter(&identity.certificate)
        .collect::<Result<Vec<_>, _>>()
        .map_err(|error| StartError::Tls(format!("sip.tls.certificate: {error}")))?;
    let key = PrivateKeyDer::from_pem_slice(&identity.key)
        .map_err(|error| StartError::Tls(format!("sip.tls.key: {error}")))?;
    CertifiedKey::from_der(chain, key, &provider::default_provider())
        .map(Arc::new)
        .map_err(|error| StartError::Tls(format!("sip.tls: {error}")))
}

impl ResolvesServerCert for OwnCertificate {
    fn resolve(&self, _hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(Arc::clone(&self.0.read()))
    }
}

impl ResolvesClientCert for OwnCertificate {
    fn resolve(&self, _roots: &[&[u8]], _schemes: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        Some(Arc::clone(&self.0.read()))
    }

    fn has_certs(&self) -> bool {
        true
    }
}
