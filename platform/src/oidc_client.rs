//! What a sign-in provider says over the network. Its addresses are kept for some minutes, for anybody may
//! begin to sign in, as often as they like. Its keys change, and are asked for at each sign-in: nobody gets
//! so far without a code of the provider's.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use reqwest::header::{ACCEPT, CONTENT_TYPE};
use reqwest::{Client, RequestBuilder, StatusCode};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tokio::sync::OnceCell;
use url::form_urlencoded::{Serializer, byte_serialize};
use yunling_app::AppError;
use yunling_app::accounts::sign_in::UserClaims;
use yunling_app::accounts::sign_in::oidc::Metadata;
use yunling_app::config::settings::OidcProvider;
use yunling_domain::error_code::{PROVIDER_REFUSED, PROVIDER_UNREACHABLE};

/// How long one answer may take.
const ANSWERS_WITHIN: Duration = Duration::from_secs(10);
/// The longest answer: keys with their certificates.
const ANSWER_BYTES: usize = 256 * 1024;
/// How much of a provider's error is logged.
const EXPLANATION_CHARS: usize = 500;
/// How long its addresses are believed.
const KNOWN_FOR: Duration = Duration::from_secs(300);
/// How long a provider that failed is left alone.
const FAILED_FOR: Duration = Duration::from_secs(5);

/// The way to all providers.
#[derive(Default)]
pub(crate) struct OidcClients {
    client: Mutex<Option<Client>>,
    /// By name: as many as the settings have.
    lately: Mutex<HashMap<String, Arc<Lately>>>,
}

/// What a provider said of itself, or will have said: one request asks, the others wait for it.
struct Lately {
    since: Instant,
    metadata: OnceCell<Result<Metadata, AppError>>,
}

impl Lately {
    fn holds(&self) -> bool {
        match self.metadata.get() {
            None => true,
            Some(Ok(_)) => self.since.elapsed() < KNOWN_FOR,
            Some(Err(_)) => self.since.elapsed() < FAILED_FOR,
        }
    }
}

/// A provider on the other side of the network.
pub(crate) struct OidcClient<'a> {
    provider: &'a OidcProvider,
    client: Client,
    lately: Arc<Lately>,
}

/// The token endpoint's response (OpenID Connect Core 1.0 §3.1.3.3).
#[derive(Deserialize)]
pub(crate) struct Tokens {
    pub(crate) id_token: String,
    access_token: Option<String>,
}

/// An error response (RFC 6749 §5.2).
#[derive(Deserialize)]
struct Refusal {
    error: String,
    error_description: Option<String>,
}

impl OidcClients {
    /// The way to one. Nothing is sent yet.
    ///
    /// # Errors
    /// `PROVIDER_UNREACHABLE`: this machine has no certificates to believe in.
    pub(crate) fn of<'a>(&self, provider: &'a OidcProvider) -> Result<OidcClient<'a>, AppError> {
        let client = self.client().map_err(|error| unreachable(provider, &error))?;
        Ok(OidcClient { provider, client, lately: self.lately(provider.name.as_str()) })
    }

    /// One for all: each has connections and certificates of its own.
    fn client(&self) -> reqwest::Result<Client> {
        let mut shared = self.client.lock();
        if let Some(client) = &*shared {
            return Ok(client.clone());
        }
        let client = Client::builder()
            .timeout(ANSWERS_WITHIN)
            .redirect(reqwest::redirect::Policy::none())
            .build()?;
        *shared = Some(client.clone());
        Ok(client)
    }

    fn lately(&self, name: &str) -> Arc<Lately> {
        let mut lately = self.lately.lock();
        if let Some(known) = lately.get(name).filter(|known| known.holds()) {
            return Arc::clone(known);
        }
        let fresh = Arc::new(Lately { since: Instant::now(), metadata: OnceCell::new() });
        lately.insert(name.to_owned(), Arc::clone(&fresh));
        fresh
    }
}

impl OidcClient<'_> {
    /// Its addresses, as it said within the last minutes.
    ///
    /// # Errors
    /// `PROVIDER_UNREACHABLE`.
    pub(crate) async fn metadata(&self) -> Result<Metadata, AppError> {
        let ask = || {
            let url = format!("{}/.well-known/openid-configuration", self.provider.issuer());
            self.answer::<Metadata>(self.client.get(url))
        };
        self.lately.metadata.get_or_init(ask).await.clone()
    }

    /// Its keys.
    ///
    /// # Errors
    /// `PROVIDER_UNREACHABLE`.
    pub(crate) async fn keys(&self, metadata: &Metadata) -> Result<Value, AppError> {
        self.answer(self.client.get(&metadata.jwks_uri)).await
    }

    /// Exchanges a code for tokens.
    ///
    /// # Errors
    /// `PROVIDER_UNREACHABLE`; `PROVIDER_REFUSED` if the client secret cannot be read, or the
    /// provider rejects it or the code.
    pub(crate) async fn tokens(
        &self,
        metadata: &Metadata,
        code: &str,
        verifier: &str,
        callback_url: &str,
    ) -> Result<Tokens, AppError> {
        let request = self.exchange(metadata, code, verifier, callback_url)?;
        self.answer(request).await
    }

    /// The user's claims at UserInfo; `None` if the provider has no such endpoint.
    ///
    /// # Errors
    /// `PROVIDER_UNREACHABLE`; `PROVIDER_REFUSED` if it rejects the access token.
    pub(crate) async fn user_info(
        &self,
        metadata: &Metadata,
        tokens: &Tokens,
    ) -> Result<Option<UserClaims>, AppError> {
        let (Some(url), Some(token)) = (&metadata.userinfo_endpoint, &tokens.access_token) else {
            return Ok(None);
        };
        self.answer::<UserClaims>(self.client.get(url).bearer_auth(token)).await.map(Some)
    }

    /// The request that gives a token for a code (RFC 6749 §4.1.3).
    fn exchange(
        &self,
        metadata: &Metadata,
        code: &str,
        verifier: &str,
        callback_url: &str,
    ) -> Result<RequestBuilder, AppError> {
        let id = &self.provider.client_id;
        let secret = self.provider.secret(&|name| std::env::var(name).ok()).map_err(|problem| {
            tracing::error!(provider = %self.provider.name, %problem, "sign-in with this provider is unavailable");
            AppError::new(PROVIDER_REFUSED).with_detail("cannot read the provider's client_secret")
        })?;
        let mut form = Serializer::new(String::new());
        form.append_pair("grant_type", "authorization_code")
            .append_pair("code", code)
            .append_pair("redirect_uri", callback_url)
            .append_pair("code_verifier", verifier);
        let mut request = self.client.post(&metadata.token_endpoint);
        let ways = &metadata.token_endpoint_auth_methods_supported;
        // RFC 6749 §2.3.1. Where it names no ways it takes Basic.
        let takes_basic = ways.is_empty() || ways.iter().any(|way| way == "client_secret_basic");
        match secret {
            Some(secret) if takes_basic => {
                let escaped = |text: &str| byte_serialize(text.as_bytes()).collect::<String>();
                request = request.basic_auth(escaped(id), Some(escaped(secret.expose())));
            }
            Some(secret) => {
                form.append_pair("client_id", id).append_pair("client_secret", secret.expose());
            }
            None => drop(form.append_pair("client_id", id)),
        }
        let kind = "application/x-www-form-urlencoded";
        Ok(request.header(CONTENT_TYPE, kind).body(form.finish()))
    }

    async fn answer<T: DeserializeOwned>(&self, request: RequestBuilder) -> Result<T, AppError> {
        let failed = |error: &dyn std::fmt::Display| unreachable(self.provider, error);
        let request = request.header(ACCEPT, "application/json");
        let sent = request.send().await;
        let mut response =
            sent.map_err(|error| failed(&format!("{:#}", anyhow::Error::new(error))))?;
        let mut body = Vec::new();
        while let Some(part) = response.chunk().await.map_err(|error| failed(&error))? {
            body.extend_from_slice(&part);
            if body.len() > ANSWER_BYTES {
                return Err(failed(&"the provider's response is too large"));
            }
        }
        let status = response.status();
        if matches!(
            status,
            StatusCode::BAD_REQUEST | StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN
        ) && let Ok(refusal) = serde_json::from_slice::<Refusal>(&body)
        {
            let description = refusal.error_description.as_deref();
            return Err(refused(self.provider, &refusal.error, description));
        }
        if !status.is_success() {
            return Err(failed(&format!("{} returned {status}", response.url())));
        }
        serde_json::from_slice(&body).map_err(|error| failed(&error))
    }
}

/// Logs a provider's `error` and `error_description`.
pub(crate) fn refused(provider: &OidcProvider, error: &str, description: Option<&str>) -> AppError {
    let clipped = |text: &str| text.chars().take(EXPLANATION_CHARS).collect::<String>();
    let (error, error_description) = (clipped(error), clipped(description.unwrap_or_default()));
    tracing::warn!(provider = %provider.name, ?error, ?error_description, "a sign-in provider refused a request");
    AppError::new(PROVIDER_REFUSED)
        .with_detail(format!("the provider returned {error:?}: {error_description:?}"))
}

fn unreachable(provider: &OidcProvider, error: &dyn std::fmt::Display) -> AppError {
    tracing::warn!(provider = %provider.name, %error, "unexpected response from a sign-in provider");
    AppError::new(PROVIDER_UNREACHABLE).with_detail(error.to_string())
}
