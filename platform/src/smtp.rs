//! Mail by SMTP, a connection for each letter: there are few.

use std::net::IpAddr;

use anyhow::{Context as _, anyhow};
use lettre::message::{Mailbox, SinglePart};
use lettre::transport::smtp;
use lettre::{Address, AsyncSmtpTransport, AsyncTransport as _, Message, Tokio1Executor};
use url::Url;
use yunling_app::config::settings::Mail;
use yunling_app::ports::{Letter, MailError, Mailer, Sending};

/// A mail server, and as whom we write.
pub(crate) struct Smtp {
    server: AsyncSmtpTransport<Tokio1Executor>,
    from: Mailbox,
}

impl Smtp {
    /// The server that the settings name. Nothing is sent yet.
    ///
    /// # Errors
    /// The operator's: a secret that is not there, a sender whom no server knows.
    pub(crate) fn new(settings: &Mail) -> anyhow::Result<Self> {
        let server = settings
            .server(&|name| std::env::var(name).ok())
            .map_err(|problem| anyhow!("{problem}"))?;
        let server = AsyncSmtpTransport::<Tokio1Executor>::from_url(secured(server).as_str())
            .context("mail.server: cannot be used")?
            .build::<Tokio1Executor>();
        let email = settings.from.email.as_str().parse::<Address>();
        let name = settings.from.name.as_ref().map(ToString::to_string);
        let from = Mailbox::new(name, email.context("mail.from: not an address for mail")?);
        Ok(Self { server, from })
    }

    /// Connects and signs in as for a letter, and sends none.
    ///
    /// # Errors
    /// Those of a letter.
    pub(crate) async fn sign_in(&self) -> Result<(), MailError> {
        match self.server.test_connection().await {
            Ok(true) => Ok(()),
            Ok(false) => Err(MailError::Unavailable("it lets us in and then hangs up".to_owned())),
            Err(error) => Err(fault(&error)),
        }
    }

    fn message(&self, letter: &Letter) -> anyhow::Result<Message> {
        let to = letter.to.parse::<Address>().context("not an address for mail")?;
        let id = format!("<{}@{}>", letter.id, self.from.email.domain());
        let message = Message::builder()
            .message_id(Some(id))
            .from(self.from.clone())
            .to(Mailbox::new(None, to))
            .subject(letter.subject.as_str())
            .singlepart(SinglePart::plain(letter.text.expose().to_owned()))?;
        Ok(message)
    }
}

/// Says in the library's words how the connection is secured: by TLS from its beginning, or by STARTTLS
/// before anything is told, which the server cannot decline. Only what stays on this machine goes without.
fn secured(mut server: Url) -> Url {
    let host = server.host_str().unwrap_or_default();
    let stays_here = host == "localhost" || host.parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback());
    let starts_tls = server.scheme() == "smtp" && !stays_here;
    server.set_query(starts_tls.then_some("tls=required"));
    server
}

impl Mailer for Smtp {
    fn send<'a>(&'a self, letter: &'a Letter) -> Sending<'a> {
        Box::pin(async move {
            let message =
                self.message(letter).map_err(|error| MailError::Refused(format!("{error:#}")))?;
            self.server.send(message).await.map(drop).map_err(|error| fault(&error))
        })
    }
}

/// What the server or the library will not do now it will not do in a minute.
fn fault(error: &smtp::Error) -> MailError {
    if error.is_permanent() || error.is_client() {
        MailError::Refused(error.to_string())
    } else {
        MailError::Unavailable(error.to_string())
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn only_what_stays_on_this_machine_goes_in_the_clear() {
        for (server, query) in [
            ("smtps://us:hush@smtp.example.com:465", None),
            ("smtp://us:hush@smtp.example.com:587", Some("tls=required")),
            ("smtp://smtp.example.com?tls=opportunistic", Some("tls=required")),
            ("smtp://127.0.0.1.example.com", Some("tls=required")),
            ("smtp://localhost:25", None),
            ("smtp://us:hush@127.0.0.1:2525", None),
        ] {
            assert_eq!(secured(server.parse().unwrap()).query(), query, "{server}");
        }
    }
}
