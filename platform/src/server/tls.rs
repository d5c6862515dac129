//! HTTPS and WSS from the certificate files in `http.tls`.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use anyhow::Context as _;
use arc_swap::ArcSwap;
use poem::http::uri::Scheme;
use poem::listener::{Acceptor, TcpAcceptor};
use poem::web::{LocalAddr, RemoteAddr};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio::time::{Timeout, timeout};
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::crypto::aws_lc_rs as provider;
use tokio_rustls::rustls::pki_types::pem::PemObject as _;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::server::TlsStream;
use tokio_rustls::{Accept, TlsAcceptor};
use tokio_util::either::Either;
use yunling_app::config::settings::HttpTls;

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// The TLS settings of new connections. Clones share them.
#[derive(Clone)]
pub(crate) struct Tls(Arc<ArcSwap<ServerConfig>>);

impl Tls {
    /// Reads the files again. If they are unusable, the old certificate stays.
    pub(crate) fn reload(&self, files: &HttpTls) -> anyhow::Result<()> {
        self.0.store(Arc::new(read(files)?));
        Ok(())
    }
}

/// Reads the certificate chain and the key, and checks that they belong together.
pub(crate) fn load_tls(files: &HttpTls) -> anyhow::Result<Tls> {
    Ok(Tls(Arc::new(ArcSwap::from_pointee(read(files)?))))
}

fn read(files: &HttpTls) -> anyhow::Result<ServerConfig> {
    let certificate = files.certificate.display();
    let chain = CertificateDer::pem_file_iter(&files.certificate)
        .and_then(|items| items.collect::<Result<Vec<_>, _>>())
        .with_context(|| format!("http.tls.certificate: cannot read {certificate}"))?;
    anyhow::ensure!(!chain.is_empty(), "http.tls.certificate: no PEM certificate in {certificate}");
    let key = PrivateKeyDer::from_pem_file(&files.key).with_context(|| {
        format!("http.tls.key: cannot read an unencrypted PEM key from {}", files.key.display())
    })?;
    let mut config = ServerConfig::builder_with_provider(Arc::new(provider::default_provider()))
        .with_safe_default_protocol_versions()?
        .with_no_client_auth()
        .with_single_cert(chain, key)
        .context("http.tls: the key cannot be used with the certificate")?;
    // The origin checks read the Host header, which HTTP/2 does not send.
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    Ok(config)
}

/// Accepts TCP connections, with TLS if it is configured.
pub(super) struct MaybeTls {
    pub(super) tcp: TcpAcceptor,
    pub(super) tls: Option<Tls>,
}

impl Acceptor for MaybeTls {
    type Io = Either<TcpStream, Encrypted>;

    fn local_addr(&self) -> Vec<LocalAddr> {
        self.tcp.local_addr()
    }

    async fn accept(&mut self) -> io::Result<(Self::Io, LocalAddr, RemoteAddr, Scheme)> {
        let (stream, local, remote, scheme) = self.tcp.accept().await?;
        // Otherwise an event that follows a reply waits for the client's delayed ACK.
        let _ = stream.set_nodelay(true);
        let Some(tls) = &self.tls else {
            return Ok((Either::Left(stream), local, remote, scheme));
        };
        let acceptor = TlsAcceptor::from(tls.0.load_full());
        let handshake = Box::pin(timeout(HANDSHAKE_TIMEOUT, acceptor.accept(stream)));
        Ok((Either::Right(Encrypted::Handshake(handshake)), local, remote, Scheme::HTTPS))
    }
}

/// A TLS connection. The handshake runs on first use, so a slow client does not block the acceptor.
pub(super) enum Encrypted {
    Handshake(Pin<Box<Timeout<Accept<TcpStream>>>>),
    Open(Box<TlsStream<TcpStream>>),
    Failed,
}

impl Encrypted {
    fn poll_open(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<&mut TlsStream<TcpStream>>> {
        if let Self::Handshake(handshake) = self {
            let outcome = ready!(handshake.as_mut().poll(cx));
            match outcome.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into())) {
                Ok(stream) => *self = Self::Open(Box::new(stream)),
                Err(error) => {
                    tracing::debug!(%error, "TLS handshake failed");
                    *self = Self::Failed;
                }
            }
        }
        Poll::Ready(match self {
            Self::Open(stream) => Ok(&mut **stream),
            Self::Handshake(_) | Self::Failed => Err(io::ErrorKind::NotConnected.into()),
        })
    }
}

impl AsyncRead for Encrypted {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let stream = ready!(self.get_mut().poll_open(cx))?;
        Pin::new(stream).poll_read(cx, buffer)
    }
}

impl AsyncWrite for Encrypted {
    fn poll_write(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let stream = ready!(self.get_mut().poll_open(cx))?;
        Pin::new(stream).poll_write(cx, bytes)
    }

    fn poll_flush(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        match self.get_mut() {
            Self::Open(stream) => Pin::new(&mut **stream).poll_flush(cx),
            Self::Handshake(_) | Self::Failed => Poll::Ready(Ok(())),
        }
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        match self.get_mut() {
            Self::Open(stream) => Pin::new(&mut **stream).poll_shutdown(cx),
            Self::Handshake(_) | Self::Failed => Poll::Ready(Ok(())),
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[tokio::test]
    async fn small_writes_are_not_delayed() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let _client = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        let mut acceptor = MaybeTls { tcp: TcpAcceptor::from_tokio(listener).unwrap(), tls: None };
        let (stream, ..) = acceptor.accept().await.unwrap();
        assert!(matches!(stream, Either::Left(plain) if plain.nodelay().unwrap()));
    }

    #[test]
    fn an_unusable_file_is_reported_with_its_setting() {
        let dir = tempfile::tempdir().unwrap();
        let path = |name: String| dir.path().join(name);
        for name in ["a", "b"] {
            let generated = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
            std::fs::write(path(format!("{name}.pem")), generated.cert.pem()).unwrap();
            std::fs::write(path(format!("{name}.key")), generated.signing_key.serialize_pem())
                .unwrap();
        }
        let error = |certificate: &str, key: &str| {
            let files = HttpTls { certificate: path(certificate.into()), key: path(key.into()) };
            load_tls(&files).err().map(|error| error.to_string())
        };
        assert_eq!(error("a.pem", "a.key"), None);
        for (certificate, key, expected) in [
            ("missing.pem", "a.key", "http.tls.certificate: cannot read"),
            ("a.key", "a.key", "http.tls.certificate: no PEM certificate"),
            ("a.pem", "a.pem", "http.tls.key: cannot read"),
            ("a.pem", "b.key", "http.tls: the key cannot be used"),
        ] {
            let found = error(certificate, key).unwrap();
            assert!(found.starts_with(expected), "{found}");
        }
    }
}
