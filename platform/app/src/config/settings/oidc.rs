use std::path::{Path, PathBuf};

use serde::Deserialize;

use crate::config::yaml::{Parsed, Text};
use crate::secrets::PlainSecret;

/// An entry of `oidc:` — an OpenID Connect identity provider.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OidcProvider {
    /// The name used in URL paths, such as `corp`.
    pub name: Parsed<crate::config::documents::Name>,
    /// The label of the sign-in button; defaults to `name`.
    pub title: Option<Parsed<Text<64>>>,
    /// The base URL of `/.well-known/openid-configuration`.
    pub issuer: Parsed<url::Url>,
    pub client_id: String,
    pub client_secret: Option<PlainSecret>,
    /// A file that holds the client secret.
    pub client_secret_file: Option<PathBuf>,
    /// The environment variable that holds the client secret.
    pub client_secret_env: Option<String>,
    /// Whether to treat the provider's email addresses as verified when it does not state so itself
    /// (`email_verified`, `xms_edov`).
    #[serde(default)]
    pub trust_email: bool,
    /// The SIDs of the accounts whose users may use it. Empty: all accounts, and operators.
    #[serde(default)]
    pub accounts: Vec<String>,
    /// The e-mail domains that it may vouch for, without their subdomains. Empty: all.
    #[serde(default)]
    pub domains: Vec<String>,
}

impl OidcProvider {
    /// Returns the label of the sign-in button.
    pub fn title(&self) -> String {
        self.title.as_ref().map_or_else(|| self.name.to_string(), ToString::to_string)
    }

    /// Returns the issuer as it appears in tokens, without the trailing slash that URL parsing
    /// adds.
    pub fn issuer(&self) -> &str {
        self.issuer.as_str().trim_end_matches('/')
    }

    /// Whether this account's users may use the provider.
    pub(crate) fn serves_account(&self, sid: &str) -> bool {
        self.accounts.is_empty() || self.accounts.iter().any(|account| account == sid)
    }

    /// Whether the provider may vouch for this lower-case email address.
    pub(crate) fn serves_address(&self, email: &str) -> bool {
        let host = email.rsplit('@').next().unwrap_or_default();
        self.domains.is_empty() || self.domains.iter().any(|domain| domain.to_lowercase() == host)
    }

    /// Returns the client secret, or `None` if the provider needs none.
    ///
    /// # Errors
    /// A message for the operator if the file or variable is missing.
    pub fn secret(
        &self,
        env: &dyn Fn(&str) -> Option<String>,
    ) -> Result<Option<PlainSecret>, String> {
        if let Some(file) = &self.client_secret_file {
            let text = std::fs::read_to_string(file).map_err(|error| {
                format!("oidc.client_secret_file: {} cannot be read: {error}", file.display())
            })?;
            return Ok(Some(PlainSecret::new(text.trim())));
        }
        if let Some(name) = &self.client_secret_env {
            return env(name).map(|text| Some(PlainSecret::new(text))).ok_or_else(|| {
                format!("oidc.client_secret_env: the environment variable {name:?} is not set")
            });
        }
        Ok(self.client_secret.clone())
    }

    /// Resolves relative paths against `dir`.
    pub(super) fn resolve_paths(&mut self, dir: &Path) {
        if let Some(file) = self.client_secret_file.as_mut().filter(|file| file.is_relative()) {
            *file = dir.join(&file);
        }
    }

    /// Returns the first invalid key and what was expected.
    pub(super) fn first_problem(&self) -> Option<(&'static str, String)> {
        let is_loopback =
            matches!(self.issuer.host_str(), Some("localhost" | "127.0.0.1" | "[::1]"));
        if self.issuer.scheme() != "https" && !(self.issuer.scheme() == "http" && is_loopback) {
            return Some(("issuer", "expected an https:// URL".to_owned()));
        }
        let is_domain = |text: &str| !text.is_empty() && !text.contains(['@', '*', '/', ' ']);
        if let Some(found) = self.domains.iter().find(|domain| !is_domain(domain)) {
            let problem = format!("expected domains such as example.com, found {found:?}");
            return Some(("domains", problem));
        }
        let sources = [
            self.client_secret.is_some(),
            self.client_secret_file.is_some(),
            self.client_secret_env.is_some(),
        ];
        if sources.into_iter().filter(|given| *given).count() > 1 {
            let expected =
                "expected only one of client_secret, client_secret_file and client_secret_env";
            return Some(("client_secret", expected.to_owned()));
        }
        None
    }
}
