//! Sends email over SMTP, with one connection per email because the volume is low.

use std::net::IpAddr;
use std::path::Path;

use anyhow::{Context as _, anyhow};
use lettre::message::{Mailbox, SinglePart};
use lettre::transport::smtp;
use lettre::transport::smtp::client::{Certificate, Tls, TlsParameters};
use lettre::transport::smtp::extension::ClientId;
use lettre::{Address, AsyncSmtpTransport, AsyncTransport as _, Message, Tokio1Executor};
use url::{Host, Url};
use yunling_app::config::settings::{Mail, Settings};
use yunling_app::ports::{MailError, Mailer, OutgoingEmail, SendMailFuture};

/// An SMTP transport and the sender's address.
pub(crate) struct Smtp {
    transport: AsyncSmtpTransport<Tokio1Executor>,
    from: Mailbox,
}

impl Smtp {
    /// Creates a client for the configured server, without connecting.
    ///
    /// # Errors
    /// A configuration error, such as a missing secret or an invalid sender address.
    pub(crate) fn new(mail: &Mail, settings: &Settings) -> anyhow::Result<Self> {
        let email = mail.from.email.as_str().parse::<Address>();
        let name = mail.from.name.as_ref().map(ToString::to_string);
        let from = Mailbox::new(name, email.context("mail.from: invalid email address")?);
        let mut url = mail
            .server(&|name| std::env::var(name).ok())
            .map_err(|problem| anyhow!("{problem}"))?;
        if url.query().is_some() {
            tracing::warn!("mail.server: the query is ignored; use mail.plaintext or mail.ca_file");
            url.set_query(None);
        }
        let url = if mail.plaintext { url } else { require_tls(url) };
        let mut builder = AsyncSmtpTransport::<Tokio1Executor>::from_url(url.as_str())
            .context("mail.server: cannot be used")?;
        // lettre takes the URL's path as the greeting, if there is one.
        if url.path().len() <= 1 {
            builder =
                builder.hello_name(ehlo_name(settings.http.public_url.as_deref(), &from.email));
        }
        if let Some(file) = &mail.ca_file {
            let tls = tls_with_ca_file(file, url.host_str().unwrap_or_default())
                .with_context(|| format!("mail.ca_file {}", file.display()))?;
            let is_implicit_tls = url.scheme() == "smtps";
            builder =
                builder.tls(if is_implicit_tls { Tls::Wrapper(tls) } else { Tls::Required(tls) });
        }
        let builder = builder.build::<Tokio1Executor>();
        Ok(Self { transport: builder, from })
    }

    /// Connects and logs in, without sending an email.
    ///
    /// # Errors
    /// The same as for sending.
    pub(crate) async fn check_connection(&self) -> Result<(), MailError> {
        match self.transport.test_connection().await {
            Ok(true) => Ok(()),
            Ok(false) => Err(MailError::Unavailable(
                "the server closed the connection after login".to_owned(),
            )),
            Err(error) => Err(to_mail_error(&error)),
        }
    }

    fn build_message(&self, email: &OutgoingEmail) -> anyhow::Result<Message> {
        let to = email.to.parse::<Address>().context("invalid email address")?;
        let id = format!("<{}@{}>", email.id, self.from.email.domain());
        let message = Message::builder()
            .message_id(Some(id))
            .from(self.from.clone())
            .to(Mailbox::new(None, to))
            .subject(email.subject.as_str())
            .singlepart(SinglePart::plain(email.text.expose().to_owned()))?;
        Ok(message)
    }
}

/// The name in `EHLO` (RFC 5321 §4.1.4). Some relays refuse lettre's default, `[127.0.0.1]`.
fn ehlo_name(public_url: Option<&Url>, sender: &Address) -> ClientId {
    match public_url.and_then(Url::host) {
        Some(Host::Domain(name)) if name != "localhost" => ClientId::Domain(name.to_owned()),
        Some(Host::Ipv4(address)) if !address.is_loopback() => ClientId::Ipv4(address),
        Some(Host::Ipv6(address)) if !address.is_loopback() => ClientId::Ipv6(address),
        _ => ClientId::Domain(sender.domain().to_owned()),
    }
}

/// TLS parameters that also trust the certificates in a PEM file.
fn tls_with_ca_file(file: &Path, host: &str) -> anyhow::Result<TlsParameters> {
    let pem = std::fs::read_to_string(file).context("cannot be read as PEM text")?;
    // lettre accepts a file without any certificate.
    anyhow::ensure!(pem.contains("-----BEGIN CERTIFICATE-----"), "expected a PEM certificate");
    let authorities = Certificate::from_pem(pem.as_bytes())?;
    Ok(TlsParameters::builder(host.to_owned()).add_root_certificate(authorities).build()?)
}

/// Sets lettre's TLS mode in the URL: implicit TLS, or mandatory STARTTLS before anything is sent.
/// Only a server on this machine is used without TLS.
fn require_tls(mut server: Url) -> Url {
    let host = server.host_str().unwrap_or_default();
    let is_local = host == "localhost" || host.parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback());
    let needs_starttls = server.scheme() == "smtp" && !is_local;
    server.set_query(needs_starttls.then_some("tls=required"));
    server
}

impl Mailer for Smtp {
    fn send<'a>(&'a self, email: &'a OutgoingEmail) -> SendMailFuture<'a> {
        Box::pin(async move {
            let message = self
                .build_message(email)
                .map_err(|error| MailError::Refused(format!("{error:#}")))?;
            self.transport.send(message).await.map(drop).map_err(|error| to_mail_error(&error))
        })
    }
}

/// Classifies an error. Permanent server errors and library errors would not succeed on a retry.
fn to_mail_error(error: &smtp::Error) -> MailError {
    if error.is_permanent() || error.is_client() {
        MailError::Refused(error.to_string())
    } else {
        MailError::Unavailable(error.to_string())
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use std::sync::Arc;

    use tokio::io::{AsyncBufReadExt as _, AsyncRead, AsyncWrite, AsyncWriteExt as _, BufReader};
    use tokio::net::TcpListener;
    use tokio_rustls::TlsAcceptor;
    use tokio_rustls::rustls::ServerConfig;
    use tokio_rustls::rustls::crypto::aws_lc_rs::default_provider;
    use tokio_rustls::rustls::pki_types::PrivatePkcs8KeyDer;

    use super::*;

    fn client(mail: &str, folder: &Path) -> anyhow::Result<Smtp> {
        let text = format!(
            r#"
node: "10000"
data_dir: ./data
database: {{ url: "sqlite://x.db" }}
http: {{ listen: "127.0.0.1:8080", public_url: "https://voice.example.com/voice" }}
sip: {{ listen: ["udp:127.0.0.1:5060"] }}
rtp: {{ address: 127.0.0.1, ports: 20000-20999 }}
mail: {{ {mail}, from: voice@example.com }}
"#
        );
        let settings = Settings::from_text("yunling.yaml", &text, folder).unwrap();
        Smtp::new(settings.mail.as_ref().unwrap(), &settings)
    }

    /// Accepts every command without offering STARTTLS, and returns the first one.
    async fn first_command(stream: impl AsyncRead + AsyncWrite + Unpin) -> String {
        let mut stream = BufReader::new(stream);
        let (mut commands, mut reply) = (String::new(), "220 ready\r\n");
        while stream.write_all(reply.as_bytes()).await.is_ok()
            && stream.flush().await.is_ok()
            && !commands.ends_with("QUIT\r\n")
            && stream.read_line(&mut commands).await.is_ok_and(|count| count > 0)
        {
            reply = "250 ok\r\n";
        }
        commands.lines().next().unwrap_or_default().to_owned()
    }

    #[test]
    fn the_greeting_is_never_a_loopback_address() {
        let sender = "voice@example.com".parse::<Address>().unwrap();
        for (public_url, expected) in [
            ("https://voice.example.com:8443/voice", "voice.example.com"),
            ("http://192.0.2.1", "[192.0.2.1]"),
            ("http://[2001:db8::1]", "[IPv6:2001:db8::1]"),
            ("http://127.0.0.1:8080", "example.com"),
            ("", "example.com"),
        ] {
            let url = Url::parse(public_url).ok();
            assert_eq!(ehlo_name(url.as_ref(), &sender).to_string(), expected);
        }
    }

    #[tokio::test]
    async fn a_plaintext_relay_is_greeted_with_the_public_host_or_the_urls_path() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        for (path, expected) in [("", "voice.example.com"), ("/mx.example.com", "mx.example.com")] {
            let mail = format!("server: \"smtp://{address}{path}?tls=required\", plaintext: true");
            let smtp = client(&mail, Path::new(".")).unwrap();
            let relay = async { first_command(listener.accept().await.unwrap().0).await };
            let (result, command) = tokio::join!(Box::pin(smtp.check_connection()), relay);
            assert_eq!((result, command), (Ok(()), format!("EHLO {expected}")));
        }
    }

    #[tokio::test]
    async fn a_private_certificate_is_trusted_only_with_ca_file() {
        let folder = tempfile::tempdir().unwrap();
        let self_signed = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
        std::fs::write(folder.path().join("ca.pem"), self_signed.cert.pem()).unwrap();
        std::fs::write(folder.path().join("empty.pem"), "").unwrap();
        let key = PrivatePkcs8KeyDer::from(self_signed.signing_key.serialize_der());
        let config = ServerConfig::builder_with_provider(Arc::new(default_provider()))
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth()
            .with_single_cert(vec![self_signed.cert.der().clone()], key.into())
            .unwrap();
        let acceptor = TlsAcceptor::from(Arc::new(config));
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let server = format!("server: \"smtps://{}\"", listener.local_addr().unwrap());
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                if let Ok(stream) = acceptor.accept(stream).await {
                    first_command(stream).await;
                }
            }
        });
        let client_with = |keys: &str| client(&format!("{server}{keys}"), folder.path());
        assert!(client_with("").unwrap().check_connection().await.is_err());
        assert_eq!(client_with(", ca_file: ca.pem").unwrap().check_connection().await, Ok(()));
        let error = client_with(", ca_file: empty.pem").err().unwrap();
        assert!(error.to_string().starts_with("mail.ca_file"), "{error:#}");
    }

    #[test]
    fn only_local_servers_are_used_without_tls() {
        for (server, query) in [
            ("smtps://us:hush@smtp.example.com:465", None),
            ("smtp://us:hush@smtp.example.com:587", Some("tls=required")),
            ("smtp://smtp.example.com?tls=opportunistic", Some("tls=required")),
            ("smtp://127.0.0.1.example.com", Some("tls=required")),
            ("smtp://localhost:25", None),
            ("smtp://us:hush@127.0.0.1:2525", None),
        ] {
            assert_eq!(require_tls(server.parse().unwrap()).query(), query, "{server}");
        }
    }
}
