//! The HTTP client for OpenID Connect providers. Metadata is cached for a few minutes, because
//! starting a sign-in is unauthenticated and unlimited. Keys rotate, so they are fetched at each
//! sign-in; that step needs a code from the provider.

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

const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
/// Large enough for a key set with certificates.
const MAX_RESPONSE_BYTES: usize = 256 * 1024;
const MAX_LOGGED_ERROR_CHARS: usize = 500;
/// How long a provider's metadata is cached.
const METADATA_TTL: Duration = Duration::from_secs(300);
/// How long a failed metadata request is cached before a retry.
const FAILURE_TTL: Duration = Duration::from_secs(5);

/// The shared HTTP client and metadata cache for all providers.
#[derive(Default)]
pub(crate) struct OidcClients {
    client: Mutex<Option<Client>>,
    /// Keyed by provider name, so bounded by the settings.
    cache: Mutex<HashMap<String, Arc<CachedMetadata>>>,
}

/// A provider's metadata, fetched or pending. One request fetches it and the others wait.
struct CachedMetadata {
    created_at: Instant,
    metadata: OnceCell<Result<Metadata, AppError>>,
}

impl CachedMetadata {
    fn is_fresh(&self) -> bool {
        match self.metadata.get() {
            None => true,
            Some(Ok(_)) => self.created_at.elapsed() < METADATA_TTL,
            Some(Err(_)) => self.created_at.elapsed() < FAILURE_TTL,
        }
    }
}

/// A client for one provider.
pub(crate) struct OidcClient<'a> {
    provider: &'a OidcProvider,
    client: Client,
    cached: Arc<CachedMetadata>,
}

/// The token endpoint's response (OpenID Connect Core 1.0 §3.1.3.3).
#[derive(Deserialize)]
pub(crate) struct Tokens {
    pub(crate) id_token: String,
    access_token: Option<String>,
}

/// An error response (RFC 6749 §5.2).
#[derive(Deserialize)]
struct ErrorResponse {
    error: String,
    error_description: Option<String>,
}

impl OidcClients {
    /// Returns a client for one provider, without sending a request.
    ///
    /// # Errors
    /// `PROVIDER_UNREACHABLE` if this machine has no trusted root certificates.
    pub(crate) fn for_provider<'a>(
        &self,
        provider: &'a OidcProvider,
    ) -> Result<OidcClient<'a>, AppError> {
        let client = self.client().map_err(|error| unreachable_error(provider, &error))?;
        Ok(OidcClient { provider, client, cached: self.cache_entry(provider.name.as_str()) })
    }

    /// Returns the shared client. Separate clients would each have their own connections and
    /// certificates.
    fn client(&self) -> reqwest::Result<Client> {
        let mut shared = self.client.lock();
        if let Some(client) = &*shared {
            return Ok(client.clone());
        }
        let client = Client::builder()
            .timeout(REQUEST_TIMEOUT)
            .redirect(reqwest::redirect::Policy::none())
            .build()?;
        *shared = Some(client.clone());
        Ok(client)
    }

    fn cache_entry(&self, name: &str) -> Arc<CachedMetadata> {
        let mut cache = self.cache.lock();
        if let Some(entry) = cache.get(name).filter(|entry| entry.is_fresh()) {
            return Arc::clone(entry);
        }
        let new_entry =
            Arc::new(CachedMetadata { created_at: Instant::now(), metadata: OnceCell::new() });
        cache.insert(name.to_owned(), Arc::clone(&new_entry));
        new_entry
    }
}

impl OidcClient<'_> {
    /// Returns the provider's metadata, cached for a few minutes.
    ///
    /// # Errors
    /// `PROVIDER_UNREACHABLE`.
    pub(crate) async fn metadata(&self) -> Result<Metadata, AppError> {
        let fetch = || {
            let url = format!("{}/.well-known/openid-configuration", self.provider.issuer());
            self.fetch_json::<Metadata>(self.client.get(url))
        };
        self.cached.metadata.get_or_init(fetch).await.clone()
    }

    /// Fetches the provider's key set.
    ///
    /// # Errors
    /// `PROVIDER_UNREACHABLE`.
    pub(crate) async fn keys(&self, metadata: &Metadata) -> Result<Value, AppError> {
        self.fetch_json(self.client.get(&metadata.jwks_uri)).await
    }

    /// Exchanges a code for tokens.
    ///
    /// # Errors
    /// `PROVIDER_UNREACHABLE`; `PROVIDER_REFUSED` if the client secret cannot be read, or the
    /// provider rejects it or the code.
    pub(crate) async fn exchange_code(
        &self,
        metadata: &Metadata,
        code: &str,
        verifier: &str,
        callback_url: &str,
    ) -> Result<Tokens, AppError> {
        let request = self.token_request(metadata, code, verifier, callback_url)?;
        self.fetch_json(request).await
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
        self.fetch_json::<UserClaims>(self.client.get(url).bearer_auth(token)).await.map(Some)
    }

    /// Builds the access token request (RFC 6749 §4.1.3).
    fn token_request(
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
        let auth_methods = &metadata.token_endpoint_auth_methods_supported;
        // RFC 6749 §2.3.1. A provider that lists no methods accepts Basic.
        let supports_basic = auth_methods.is_empty()
            || auth_methods.iter().any(|method| method == "client_secret_basic");
        match secret {
            Some(secret) if supports_basic => {
                let escape = |text: &str| byte_serialize(text.as_bytes()).collect::<String>();
                request = request.basic_auth(escape(id), Some(escape(secret.expose())));
            }
            Some(secret) => {
                form.append_pair("client_id", id).append_pair("client_secret", secret.expose());
            }
            None => drop(form.append_pair("client_id", id)),
        }
        let content_type = "application/x-www-form-urlencoded";
        Ok(request.header(CONTENT_TYPE, content_type).body(form.finish()))
    }

    async fn fetch_json<T: DeserializeOwned>(
        &self,
        request: RequestBuilder,
    ) -> Result<T, AppError> {
        let to_error = |error: &dyn std::fmt::Display| unreachable_error(self.provider, error);
        let request = request.header(ACCEPT, "application/json");
        let sent = request.send().await;
        let mut response =
            sent.map_err(|error| to_error(&format!("{:#}", anyhow::Error::new(error))))?;
        let mut body = Vec::new();
        while let Some(chunk) = response.chunk().await.map_err(|error| to_error(&error))? {
            body.extend_from_slice(&chunk);
            if body.len() > MAX_RESPONSE_BYTES {
                return Err(to_error(&"the provider's response is too large"));
            }
        }
        let status = response.status();
        if matches!(
            status,
            StatusCode::BAD_REQUEST | StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN
        ) && let Ok(error_response) = serde_json::from_slice::<ErrorResponse>(&body)
        {
            let description = error_response.error_description.as_deref();
            return Err(refusal_error(self.provider, &error_response.error, description));
        }
        if !status.is_success() {
            return Err(to_error(&format!("{} returned {status}", response.url())));
        }
        serde_json::from_slice(&body).map_err(|error| to_error(&error))
    }
}

/// Logs a provider's `error` and `error_description`, and returns `PROVIDER_REFUSED`.
pub(crate) fn refusal_error(
    provider: &OidcProvider,
    error: &str,
    description: Option<&str>,
) -> AppError {
    let truncate = |text: &str| text.chars().take(MAX_LOGGED_ERROR_CHARS).collect::<String>();
    let (error, error_description) = (truncate(error), truncate(description.unwrap_or_default()));
    tracing::warn!(provider = %provider.name, ?error, ?error_description, "a sign-in provider refused a request");
    AppError::new(PROVIDER_REFUSED)
        .with_detail(format!("the provider returned {error:?}: {error_description:?}"))
}

fn unreachable_error(provider: &OidcProvider, error: &dyn std::fmt::Display) -> AppError {
    tracing::warn!(provider = %provider.name, %error, "unexpected response from a sign-in provider");
    AppError::new(PROVIDER_UNREACHABLE).with_detail(error.to_string())
}
