//! Single sign-on with OpenID Connect. The browser is redirected to the provider and back. Errors
//! are shown on the console's page, because no API client is there to read a problem.

use poem::http::header::COOKIE;
use poem::web::Data;
use poem::{FromRequest, Request, RequestBody, Result};
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::accounts::sign_in::{ClientInfo, oidc};
use yunling_app::config::settings::OidcProvider;
use yunling_app::{App, AppError};
use yunling_domain::error_code::NOT_FOUND;

use super::refresh_cookie;
use super::same_origin::client_info;
use crate::adapters::oidc_client;
use crate::adapters::oidc_client::OidcClients;
use crate::api::admin::Problem;
use crate::api::tags::Tags;

/// Holds the sealed sign-in attempt while the user is at the provider.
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
    SeeOther(#[oai(header = "Location")] String, #[oai(header = "Set-Cookie")] String),
}

/// The browser's request on its return from the provider. It is cross-site.
struct CallbackRequest {
    sealed_attempt: String,
    client: ClientInfo,
    /// The provider's explanation of `error` (RFC 6749 §4.1.2.1).
    error_description: Option<String>,
}

impl<'a> FromRequest<'a> for CallbackRequest {
    async fn from_request(request: &'a Request, _: &mut RequestBody) -> Result<Self> {
        let headers = request.headers().get_all(COOKIE).iter();
        let sealed_attempt = refresh_cookie::find_cookie(headers, COOKIE_NAME).unwrap_or_default();
        let query = request.uri().query().unwrap_or_default();
        let error_description = url::form_urlencoded::parse(query.as_bytes())
            .find_map(|(name, value)| (name == "error_description").then(|| value.into_owned()));
        Ok(Self { sealed_attempt, client: client_info(request), error_description })
    }
}

fn attempt_cookie(app: &App, value: &str, max_age_s: u32) -> String {
    let secure = refresh_cookie::secure_attribute(app);
    format!(
        "{COOKIE_NAME}={value}; Path=/api/v1/oidc; Max-Age={max_age_s}; HttpOnly; SameSite=Lax{secure}"
    )
}

fn find_provider<'a>(app: &'a App, name: &str) -> Result<&'a OidcProvider, AppError> {
    let found = app.settings().oidc.iter().find(|provider| provider.name.as_str() == name);
    found.ok_or_else(|| AppError::new(NOT_FOUND).with_detail("sign-in provider not found"))
}

/// Returns the URL of the console page that explains the error.
fn error_url(error: &AppError) -> String {
    tracing::info!(refusal = %error, "single sign-on was rejected");
    format!("/?signInError={}", error.code.name)
}

#[derive(Default)]
pub(crate) struct OidcApi {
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
        let provider = find_provider(&app, &name.0)?;
        let started = async {
            let metadata = self.clients.for_provider(provider)?.metadata().await?;
            oidc::begin(&app, provider, &metadata, account.0)
        };
        Ok(match started.await {
            Ok(started) => {
                Redirect::SeeOther(started.url, attempt_cookie(&app, &started.sealed_attempt, 600))
            }
            Err(error) => Redirect::SeeOther(error_url(&error), attempt_cookie(&app, "", 0)),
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
        browser: CallbackRequest,
        /// The provider's `name`.
        name: Path<String>,
        /// The state value from the start of the sign-in.
        state: Query<Option<String>>,
        /// The provider's authorization code.
        code: Query<Option<String>>,
        /// The provider's error, if there is no code.
        error: Query<Option<String>>,
    ) -> Result<Redirect, Problem> {
        let provider = find_provider(&app, &name.0)?;
        let finish_sign_in = async {
            let attempt = oidc::resume(
                &app,
                provider,
                &browser.sealed_attempt,
                state.0.as_deref().unwrap_or(""),
            )?;
            let code = code.0.as_deref().ok_or_else(|| {
                let reason = error.0.as_deref().unwrap_or("no code");
                oidc_client::refusal_error(provider, reason, browser.error_description.as_deref())
            })?;
            let client = self.clients.for_provider(provider)?;
            let metadata = client.metadata().await?;
            let callback = oidc::callback_url(&app, provider);
            let tokens =
                client.exchange_code(&metadata, code, &attempt.verifier, &callback).await?;
            let keys = client.keys(&metadata).await?;
            let metadata_and_keys = (&metadata, &keys);
            let mut identity =
                oidc::identify(&app, provider, metadata_and_keys, &attempt, &tokens.id_token)?;
            if identity.is_incomplete(provider)
                && let Some(info) = client.user_info(&metadata, &tokens).await?
            {
                identity.complete(&info)?;
            }
            oidc::finish(&app, provider, &attempt, &identity, &browser.client).await
        };
        Ok(match finish_sign_in.await {
            Ok(session) => Redirect::SeeOther("/".to_owned(), refresh_cookie::set(&app, &session)),
            Err(app_error) => {
                Redirect::SeeOther(error_url(&app_error), attempt_cookie(&app, "", 0))
            }
        })
    }
}
