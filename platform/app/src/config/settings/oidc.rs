use crate::config::yaml::{Parsed, Text};
use crate::secrets::Plain;
use serde::Deserialize;
use std::path::{Path, PathBuf};

/// An entry of `oidc:` — somebody who says who people are, by OpenID Connect.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OidcProvider {
    /// Stands in paths: `corp`.
    pub name: Parsed<crate::config::documents::Name>,
    /// For the button; absent: the name.
    pub title: Option<Parsed<Text<64>>>,
    /// Where `/.well-known/openid-configuration` is.
    pub issuer: Parsed<url::Url>,
    /// As whom it knows us.
    pub client_id: String,
    /// The password that goes with it.
    pub client_secret: Option<Plain>,
    /// A file that holds the password.
    pub client_secret_file: Option<PathBuf>,
    /// The environment variable that holds the password.
    pub client_secret_env: Option<String>,
    /// Whether every address that it names is the user's own, where it does not say so itself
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
    /// For the button.
    pub fn title(&self) -> String {
        self.title.as_ref().map_or_else(|| self.name.to_string(), ToString::to_string)
    }

    /// The issuer as its tokens name it: without the slash that URLs get.
    pub fn issuer(&self) -> &str {
        self.issuer.as_str().trim_end_matches('/')
    }

    /// Whether this account's users may use it.
    pub(crate) fn serves_account(&self, sid: &str) -> bool {
        self.accounts.is_empty() || self.accounts.iter().any(|account| account == sid)
    }

    /// Whether it may vouch for this address, which is in lower case.
    pub(crate) fn serves_address(&self, email: &str) -> bool {
        let host = email.rsplit('@').next().unwrap_or_default();
        self.domains.is_empty() || self.domains.iter().any(|domain| domain.to_lowercase() == host)
    }

    /// The password; none where the provider wants none.
    ///
    /// # Errors
    /// What the operator has to mend: the file or the variable that is not there.
    pub fn secret(&self, env: &dyn Fn(&str) -> Option<String>) -> Result<Option<Plain>, String> {
        if let Some(file) = &self.client_secret_file {
            let text = std::fs::read_to_string(file).map_err(|error| {
                format!("oidc.client_secret_file: {} cannot be read: {error}", file.display())
            })?;
            return Ok(Some(Plain::new(text.trim())));
        }
        if let Some(name) = &self.client_secret_env {
            return env(name).map(|text| Some(Plain::new(text))).ok_or_else(|| {
                format!("oidc.client_secret_env: the environment variable {name:?} is not set")
            });
        }
        Ok(self.client_secret.clone())
    }

    /// Where its files are, for a settings file in that folder.
    pub(super) fn place(&mut self, folder: &Path) {
        if let Some(file) = self.client_secret_file.as_mut().filter(|file| file.is_relative()) {
            *file = folder.join(&file);
        }
    }

    /// The first key whose value cannot work, and what was expected of it.
    pub(super) fn impossible(&self) -> Option<(&'static str, String)> {
        let is_here = matches!(self.issuer.host_str(), Some("localhost" | "127.0.0.1" | "[::1]"));
        if self.issuer.scheme() != "https" && !(self.issuer.scheme() == "http" && is_here) {
            return Some(("issuer", "expected an https:// URL".to_owned()));
        }
        let is_domain = |text: &str| !text.is_empty() && !text.contains(['@', '*', '/', ' ']);
        if let Some(found) = self.domains.iter().find(|domain| !is_domain(domain)) {
            let problem = format!("expected domains such as example.com, found {found:?}");
            return Some(("domains", problem));
        }
        let ways = [
            self.client_secret.is_some(),
            self.client_secret_file.is_some(),
            self.client_secret_env.is_some(),
        ];
        if ways.into_iter().filter(|given| *given).count() > 1 {
            let expected =
                "expected only one of client_secret, client_secret_file and client_secret_env";
            return Some(("client_secret", expected.to_owned()));
        }
        None
    }
}
