//! Signing in by a provider of OpenID Connect. The browser itself is sent there and back; failures are
//! told on the console's page, because there is nobody here to read a problem.

use poem::http::header::COOKIE;
use poem::web::Data;
use poem::{FromRequest, Request, RequestBody, Result};
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::accounts::sign_in::{Client, oidc};
use yunling_app::config::settings::OidcProvider;
use yunling_app::{App, AppError};
use yunling_domain::error_code::NOT_FOUND;

use super::Problem;
use super::own_page::client;
use super::refresh_cookie;
use crate::api::tags::Tags;
use crate::oidc_client::{self, OidcClients};

/// Holds the sealed attempt while somebody is at the provider's.
const COOKIE_NAME: &str = "yunling_oidc";

/// A single sign-on provider.
#[derive(Debug, Object)]
struct Provider {
    /// For `/api/v1/oidc/{name}/start`.
    name: String,
    /// The label of the sign-in button.
    title: String,
}

/// The available sign-in options.
#[derive(Debug, Object)]
struct SignInOptions {
    oidc: Vec<Provider>,
    /// Whether invitations and password reset links are emailed, and users can request a reset. If
    /// false, a link's creator must pass it on.
    mail: bool,
}

#[derive(ApiResponse)]
enum Redirect {
    /// Redirects the browser.
    #[oai(status = 303)]
    Elsewhere(#[oai(header = "Location")] String, #[oai(header = "Set-Cookie")] String),
}

/// What the browser kept, and where it is. A provider sends it here from another site.
struct Returning {
    kept: String,
    client: Client,
    /// The provider's explanation of `error` (RFC 6749 §4.1.2.1).
    error_description: Option<String>,
}

impl<'a> FromRequest<'a> for Returning {
    async fn from_request(request: &'a Request, _: &mut RequestBody) -> Result<Self> {
        let headers = request.headers().get_all(COOKIE).iter();
        let kept = refresh_cookie::named(headers, COOKIE_NAME).unwrap_or_default();
        let query = request.uri().query().unwrap_or_default();
        let error_description = url::form_urlencoded::parse(query.as_bytes())
            .find_map(|(name, value)| (name == "error_description").then(|| value.into_owned()));
        Ok(Self { kept, client: client(request), error_description })
    }
}

fn kept(app: &App, value: &str, max_age_s: u32) -> String {
    let secure = refresh_cookie::secure(app);
    format!(
        "{COOKIE_NAME}={value}; Path=/api/v1/oidc; Max-Age={max_age_s}; HttpOnly; SameSite=Lax{secure}"
    )
}

fn provider<'a>(app: &'a App, name: &str) -> Result<&'a OidcProvider, AppError> {
    let found = app.settings().oidc.iter().find(|provider| provider.name.as_str() == name);
    found.ok_or_else(|| AppError::new(NOT_FOUND).with_detail("sign-in provider not found"))
}

/// The console's page, which says what the code means.
fn failed(refusal: &AppError) -> String {
    tracing::info!(%refusal, "single sign-on was rejected");
    format!("/?signInError={}", refusal.code.name)
}

/// The operations.
#[derive(Default)]
pub(super) struct OidcApi {
    clients: OidcClients,
}

#[OpenApi]
impl OidcApi {
    /// List sign-in options
    ///
    /// Returns the options available in addition to email and password.
    #[oai(
        path = "/api/v1/sign-in-options",
        method = "get",
        operation_id = "getSignInOptions",
        tag = "Tags::SignIn"
    )]
    async fn get_sign_in_options(&self, app: Data<&App>) -> Json<SignInOptions> {
        let view = |provider: &OidcProvider| Provider {
            name: provider.name.to_string(),
            title: provider.title(),
        };
        let oidc = app.settings().oidc.iter().map(view).collect();
        Json(SignInOptions { oidc, mail: app.sends_mail() })
    }

    /// Start single sign-on
    ///
    /// Open this URL in a browser. It redirects to the identity provider.
    #[oai(
        path = "/api/v1/oidc/:name/start",
        method = "get",
        operation_id = "startOidc",
        tag = "Tags::SignIn"
    )]
    async fn start_oidc(
        &self,
        app: Data<&App>,
        /// The provider's `name`.
        name: Path<String>,
        /// The AccountSid, if the email address belongs to several accounts.
        account: Query<Option<String>>,
    ) -> Result<Redirect, Problem> {
        let provider = provider(&app, &name.0)?;
        let begun = async {
            let metadata = self.clients.of(provider)?.metadata().await?;
            oidc::begin(&app, provider, &metadata, account.0)
        };
        Ok(match begun.await {
            Ok(begun) => Redirect::Elsewhere(begun.url, kept(&app, &begun.kept, 600)),
            Err(refusal) => Redirect::Elsewhere(failed(&refusal), kept(&app, "", 0)),
        })
    }

    /// Complete single sign-on
    ///
    /// Sets the refresh cookie and redirects to the console, which refreshes the session. On failure,
    /// the console URL has the error code in `signInError`.
    #[oai(
        path = "/api/v1/oidc/:name/callback",
        method = "get",
        operation_id = "finishOidc",
        tag = "Tags::SignIn"
    )]
    async fn finish_oidc(
        &self,
        app: Data<&App>,
        browser: Returning,
        /// The provider's `name`.
        name: Path<String>,
        /// The state value from the start of the sign-in.
        state: Query<Option<String>>,
        /// The provider's authorization code.
        code: Query<Option<String>>,
        /// The provider's error, if there is no code.
        error: Query<Option<String>>,
    ) -> Result<Redirect, Problem> {
        let provider = provider(&app, &name.0)?;
        let finished = async {
            let attempt =
                oidc::resume(&app, provider, &browser.kept, state.0.as_deref().unwrap_or(""))?;
            let code = code.0.as_deref().ok_or_else(|| {
                let why = error.0.as_deref().unwrap_or("no code");
                oidc_client::refused(provider, why, browser.error_description.as_deref())
            })?;
            let client = self.clients.of(provider)?;
            let metadata = client.metadata().await?;
            let callback = oidc::callback_url(&app, provider);
            let tokens = client.tokens(&metadata, code, &attempt.verifier, &callback).await?;
            let keys = client.keys(&metadata).await?;
            let said = (&metadata, &keys);
            let mut identity = oidc::identify(&app, provider, said, &attempt, &tokens.id_token)?;
            if identity.is_incomplete(provider)
                && let Some(info) = client.user_info(&metadata, &tokens).await?
            {
                identity.complete(&info)?;
            }
            oidc::finish(&app, provider, &attempt, &identity, &browser.client).await
        };
        Ok(match finished.await {
            Ok(opened) => Redirect::Elsewhere("/".to_owned(), refresh_cookie::kept(&app, &opened)),
            Err(refusal) => Redirect::Elsewhere(failed(&refusal), kept(&app, "", 0)),
        })
    }
}
