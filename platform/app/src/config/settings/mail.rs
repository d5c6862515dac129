use std::path::{Path, PathBuf};
use std::str::FromStr;

use serde::Deserialize;

use crate::config::documents::Email;
use crate::config::yaml::{Parsed, Text};
use crate::secrets::PlainSecret;

/// `mail:` — the server that sends invitations and password reset links.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mail {
    /// The server URL with credentials: `smtps://user:password@smtp.example.com:465`.
    pub server: Option<PlainSecret>,
    /// A file that holds the server URL.
    pub server_file: Option<PathBuf>,
    /// The environment variable that holds the server URL.
    pub server_env: Option<String>,
    pub from: Parsed<Sender>,
    /// Whether to skip STARTTLS, for an internal relay that takes no login.
    #[serde(default)]
    pub plaintext: bool,
    /// A PEM file of certificate authorities that are trusted in addition to the system's.
    pub ca_file: Option<PathBuf>,
}

/// `Yunling <voice@example.com>`, or the address alone.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sender {
    /// The display name.
    pub name: Option<Text<64>>,
    pub email: Email,
}

impl FromStr for Sender {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let trimmed = text.trim();
        let (name, email) = match trimmed.strip_suffix('>').and_then(|rest| rest.split_once('<')) {
            Some((name, email)) => (name.trim(), email),
            None => ("", trimmed),
        };
        let to_error =
            |_| format!("expected a sender such as Yunling <voice@example.com>, found {text:?}");
        let email = email.parse::<Email>().map_err(to_error)?;
        if name.is_empty() {
            return Ok(Self { name: None, email });
        }
        Ok(Self { name: Some(name.parse::<Text<64>>().map_err(to_error)?), email })
    }
}

impl Mail {
    /// Returns the server URL with credentials.
    ///
    /// # Errors
    /// A message for the operator if the file or variable is missing or invalid.
    pub fn server(&self, env: &dyn Fn(&str) -> Option<String>) -> Result<url::Url, String> {
        let server = self.read_server(env)?;
        match self.plaintext_conflict(&server) {
            Some(problem) => Err(format!("mail.plaintext: {problem}")),
            None => Ok(server),
        }
    }

    /// A password must never cross the network unencrypted.
    fn plaintext_conflict(&self, server: &url::Url) -> Option<&'static str> {
        let has_login = !server.username().is_empty() || server.password().is_some();
        (self.plaintext && (has_login || server.scheme() != "smtp"))
            .then_some("expected a server of the form smtp://HOST:PORT, without user or password")
    }

    fn read_server(&self, env: &dyn Fn(&str) -> Option<String>) -> Result<url::Url, String> {
        if let Some(file) = &self.server_file {
            let text = std::fs::read_to_string(file).map_err(|error| {
                format!("mail.server_file: {} cannot be read: {error}", file.display())
            })?;
            return parse_server_url(&text)
                .map_err(|problem| format!("mail.server_file: {problem}"));
        }
        if let Some(name) = &self.server_env {
            let text = env(name).ok_or_else(|| {
                format!("mail.server_env: the environment variable {name:?} is not set")
            })?;
            return parse_server_url(&text)
                .map_err(|problem| format!("mail.server_env: {problem}"));
        }
        let text = self.server.as_ref().map_or("", PlainSecret::expose);
        parse_server_url(text).map_err(|problem| format!("mail.server: {problem}"))
    }

    /// Resolves relative paths against `dir`.
    pub(super) fn resolve_paths(&mut self, dir: &Path) {
        for file in [&mut self.server_file, &mut self.ca_file].into_iter().flatten() {
            *file = dir.join(&file);
        }
    }

    /// Returns the first invalid key and what was expected.
    pub(super) fn first_problem(&self) -> Option<(&'static str, String)> {
        let sources =
            [self.server.is_some(), self.server_file.is_some(), self.server_env.is_some()];
        if sources.into_iter().filter(|given| *given).count() != 1 {
            let expected = "expected one of server, server_file and server_env";
            return Some(("server", expected.to_owned()));
        }
        if self.plaintext && self.ca_file.is_some() {
            let problem = "ca_file is not allowed with plaintext: true, which turns TLS off";
            return Some(("ca_file", problem.to_owned()));
        }
        match parse_server_url(self.server.as_ref()?.expose()) {
            Ok(server) => Some(("plaintext", self.plaintext_conflict(&server)?.to_owned())),
            Err(problem) => Some(("server", problem)),
        }
    }
}

/// The error omits the input, which may contain a password.
fn parse_server_url(text: &str) -> Result<url::Url, String> {
    let url = url::Url::parse(text.trim()).ok().filter(|url| {
        matches!(url.scheme(), "smtps" | "smtp")
            && url.host_str().is_some_and(|host| !host.is_empty())
    });
    url.ok_or_else(|| {
        "expected smtps://USER:PASSWORD@HOST:PORT or smtp://…, with %23 for a # in the password, %2F for a /"
            .to_owned()
    })
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::config::settings::Settings;

    const MINIMAL: &str = "node: \"10000\"\ndata_dir: ./data\ndatabase: { url: \"sqlite://x.db\" }\n\
        http: { listen: \"127.0.0.1:8080\" }\nsip: { listen: [\"udp:127.0.0.1:5060\"] }\n\
        rtp: { address: 127.0.0.1, ports: 20000-20999 }\n";

    fn read(mail: &str) -> Result<Mail, String> {
        let text = format!("{MINIMAL}mail: {{ {mail} }}\n");
        Settings::from_text("yunling.yaml", &text, Path::new("/etc/yunling"))
            .map(|settings| settings.mail.unwrap())
            .map_err(|error| error.to_string())
    }

    #[test]
    fn plaintext_is_only_for_a_relay_without_login() {
        let read = |keys: &str| read(&format!("{keys}, plaintext: true, from: a@example.com"));
        assert!(read("server: \"smtp://relay\"").unwrap().server(&|_| None).is_ok());
        for (keys, field) in [
            ("server: \"smtp://us:hush@relay\"", "mail.plaintext"),
            ("server: \"smtps://relay\"", "mail.plaintext"),
            ("server: \"smtp://relay\", ca_file: ca.pem", "mail.ca_file"),
        ] {
            let error = read(keys).unwrap_err();
            assert!(error.contains(field) && !error.contains("hush"), "{keys} gave {error}");
        }
        let from_env = read("server_env: X").unwrap();
        let error = from_env.server(&|_| Some("smtp://us:hush@relay".to_owned())).unwrap_err();
        assert!(error.starts_with("mail.plaintext"), "{error}");
    }

    #[test]
    fn invalid_server_is_rejected_without_revealing_its_password() {
        let from = "from: \"Yunling <Voice@example.com>\"";
        let mail =
            read(&format!("server: \"smtps://us:hush@smtp.example.com:465\", {from}")).unwrap();
        let server = mail.server(&|_| None).unwrap();
        assert_eq!(
            (server.host_str(), server.password()),
            (Some("smtp.example.com"), Some("hush"))
        );
        let name = mail.from.name.as_ref().map(Text::as_str);
        assert_eq!((name, mail.from.email.as_str()), (Some("Yunling"), "voice@example.com"));
        assert!(!format!("{mail:?}").contains("hush"), "secrets are never shown");

        let mail = read(&format!("server_env: YL_MAIL, {from}")).unwrap();
        assert!(mail.server(&|_| None).unwrap_err().contains("\"YL_MAIL\""));
        let found = mail.server(&|_| Some("smtp://localhost:25\n".to_owned()));
        assert_eq!(found.unwrap().port(), Some(25));
        for (text, expected) in [
            (from.to_owned(), "mail.server: expected one of server"),
            (format!("server: \"smtp://x\", server_env: X, {from}"), "expected one of server"),
            (format!("server: \"https://us:hush@x\", {from}"), "mail.server: expected smtps://"),
            (format!("server: \"smtps://us:hu/sh@x\", {from}"), "mail.server: expected smtps://"),
            ("server: \"smtp://x\", from: Yunling".to_owned(), "mail.from: expected a sender"),
        ] {
            let error = read(&text).unwrap_err();
            assert!(error.contains(expected) && !error.contains("hush"), "{text} gave {error}");
        }
    }
}
