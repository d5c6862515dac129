//! Authentication for click-to-call: an account with Basic credentials as on the rest of the
//! `/Accounts` API, a web page with a browser token, or a signed-in user. Each operation checks
//! them before it reads the rest of the request.

use std::net::IpAddr;
use std::sync::Arc;

use poem::http::HeaderMap;
use poem::http::header::{AUTHORIZATION, ORIGIN};
use poem::{Request, RequestBody, Result};
use poem_openapi::registry::{MetaSecurityScheme, Registry};
use poem_openapi::{ApiExtractor, ApiExtractorType, ExtractParamOptions};
use yunling_app::accounts::browser_token;
use yunling_app::auth::{
    BrowserGrant, Granted, Principal, ScopeKind, SignedIn, authenticate_basic,
};
use yunling_app::config::snapshot::ConfigSnapshot;
use yunling_app::{App, AppError};
use yunling_domain::error_code::{ORIGIN_NOT_ALLOWED, SCOPE_MISSING};
use yunling_domain::{AccountId, ApplicationId};

use crate::api::user_token::{self, SESSION_SCHEME, register_session};
use crate::api::voice::{BASIC, register_basic};
use crate::http::client_address;

const BROWSER_TOKEN_SCHEME: &str = "browserToken";

/// The credentials that a request presents.
pub(super) struct CtcCredentials {
    authorization: Option<String>,
    address: Option<IpAddr>,
    origin: Option<String>,
    user: Option<Result<SignedIn, AppError>>,
}

/// An authenticated client.
pub(super) struct CtcIdentity {
    actor: Actor,
    /// The browser token's restrictions. `None` for other credentials.
    pub(super) browser_grant: Option<BrowserGrant>,
}

enum Actor {
    Credential(Principal),
    /// A user, with the account from the path.
    User(SignedIn, Arc<ConfigSnapshot>, String),
}

impl CtcCredentials {
    /// Authenticates the client for the account and application in the path.
    ///
    /// # Errors
    /// The error code that explains why authentication failed.
    pub(super) fn authenticate(
        &self,
        app: &App,
        account: &str,
        application: &str,
    ) -> Result<CtcIdentity, AppError> {
        if let Some(user) = &self.user {
            let actor = Actor::User(user.clone()?, app.config(), account.to_owned());
            return Ok(CtcIdentity { actor, browser_grant: None });
        }
        if let Some(token) = self.bearer() {
            let (principal, browser_grant) =
                browser_token::authenticate(app, token, account, application)?;
            // A link's page is served by this server, whose origin is not in the list.
            if browser_grant.link.is_none() {
                self.check_origin(app, account, application)?;
            }
            return Ok(CtcIdentity {
                actor: Actor::Credential(principal),
                browser_grant: Some(browser_grant),
            });
        }
        let header = self.authorization.as_deref();
        let principal = authenticate_basic(app, header, account, self.address)?;
        Ok(CtcIdentity { actor: Actor::Credential(principal), browser_grant: None })
    }

    /// Authenticates the client and checks that it has scope `S` for the application in the path.
    ///
    /// # Errors
    /// Those of [`Self::authenticate`], and `SCOPE_MISSING`.
    pub(super) fn authorize<S: ScopeKind>(
        &self,
        app: &App,
        account: &str,
        application: &str,
    ) -> Result<(CtcIdentity, Granted<S>, ApplicationId), AppError> {
        let identity = self.authenticate(app, account, application)?;
        let principal = identity.grant::<S>()?;
        Ok((identity, principal, ApplicationId::new(application)))
    }

    fn bearer(&self) -> Option<&str> {
        let (scheme, token) =
            self.authorization.as_deref()?.trim().split_once(char::is_whitespace)?;
        scheme.eq_ignore_ascii_case("bearer").then(|| token.trim())
    }

    /// Browsers always send `Origin`, so a request without it is not from a page.
    fn check_origin(&self, app: &App, account: &str, application: &str) -> Result<(), AppError> {
        match &self.origin {
            Some(origin) if !is_origin_allowed(app, account, application, origin) => {
                let detail = format!("the application's allowed origins do not include {origin}");
                Err(AppError::new(ORIGIN_NOT_ALLOWED).with_detail(detail))
            }
            _ => Ok(()),
        }
    }
}

impl CtcIdentity {
    /// Checks that the client has scope `S`.
    ///
    /// # Errors
    /// `SCOPE_MISSING`.
    pub(super) fn grant<S: ScopeKind>(&self) -> Result<Granted<S>, AppError> {
        match &self.actor {
            Actor::Credential(principal) => principal.grant(),
            Actor::User(user, config, account) => user.grant(config, Some(account)),
        }
    }

    /// Rejects browser tokens, for operations meant for the customer's back end.
    ///
    /// # Errors
    /// `SCOPE_MISSING`.
    pub(super) fn reject_browser_token(&self) -> Result<(), AppError> {
        match self.browser_grant {
            None => Ok(()),
            Some(_) => Err(AppError::new(SCOPE_MISSING).with_detail(
                "a browser token can place, cancel and read calls, but cannot add a party",
            )),
        }
    }
}

/// Whether the application accepts requests from this origin.
pub(super) fn is_origin_allowed(app: &App, account: &str, application: &str, origin: &str) -> bool {
    let (account, application) = (AccountId::new(account), ApplicationId::new(application));
    app.config()
        .application(&account, &application)
        .is_some_and(|application| application.origins.contains(origin))
}

fn header_text(headers: &HeaderMap, name: poem::http::HeaderName) -> Option<String> {
    let value = headers.get(name)?;
    Some(String::from_utf8_lossy(value.as_bytes()).into_owned())
}

impl<'a> ApiExtractor<'a> for CtcCredentials {
    const TYPES: &'static [ApiExtractorType] = &[ApiExtractorType::SecurityScheme];
    type ParamType = ();
    type ParamRawType = ();

    fn register(registry: &mut Registry) {
        register_basic(registry);
        let scheme = MetaSecurityScheme {
            ty: "http",
            description: Some(
                "A browser token (`ylb_…`) that your backend created for a web page. It can place, cancel and read its subject's conversations.",
            ),
            name: None,
            key_in: None,
            scheme: Some("bearer"),
            bearer_format: None,
            flows: None,
            openid_connect_url: None,
        };
        registry.create_security_scheme(BROWSER_TOKEN_SCHEME, scheme);
        register_session(registry);
    }

    fn security_schemes() -> Vec<&'static str> {
        vec![BASIC, BROWSER_TOKEN_SCHEME, SESSION_SCHEME]
    }

    async fn from_request(
        request: &'a Request,
        _: &mut RequestBody,
        _: ExtractParamOptions<()>,
    ) -> Result<Self> {
        let headers = request.headers();
        let (authorization, origin) =
            (header_text(headers, AUTHORIZATION), header_text(headers, ORIGIN));
        let (address, user) = (client_address(request), user_token::authenticate(request).await);
        Ok(Self { authorization, address, origin, user })
    }
}
