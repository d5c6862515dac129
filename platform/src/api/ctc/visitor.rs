//! Who asks of click-to-call: the account by Basic, as everywhere on the published surface, or a web
//! page by a browser token; or a user who has signed in. Looked at inside the operation, before anything else of the request.

use std::net::IpAddr;
use std::sync::Arc;

use poem::http::HeaderMap;
use poem::http::header::{AUTHORIZATION, ORIGIN};
use poem::{Request, RequestBody, Result};
use poem_openapi::registry::{MetaSecurityScheme, Registry};
use poem_openapi::{ApiExtractor, ApiExtractorType, ExtractParamOptions};
use yunling_app::accounts::browser_token;
use yunling_app::auth::{Granted, Page, Principal, ScopeKind, SignedIn, authenticate_basic};
use yunling_app::config::directory::Directory;
use yunling_app::{App, AppError};
use yunling_domain::error_code::{ORIGIN_NOT_ALLOWED, SCOPE_MISSING};
use yunling_domain::{AccountId, ApplicationId};

use crate::api::user_token::{self, SESSION, register_session};
use crate::api::voice::{BASIC, register_basic};
use crate::http::client_address;

const BROWSER_TOKEN: &str = "browserToken";

/// What the caller showed.
pub(super) struct Visitor {
    authorization: Option<String>,
    address: Option<IpAddr>,
    origin: Option<String>,
    user: Option<Result<SignedIn, AppError>>,
}

/// Who it is.
pub(super) struct Known {
    who: Who,
    /// What a browser token allows; absent for the account's own credentials.
    pub(super) page: Option<Page>,
}

enum Who {
    Credential(Principal),
    /// A user, in the account of the path.
    User(SignedIn, Arc<Directory>, String),
}

impl Visitor {
    /// Who this is, for the account and the application of the path.
    ///
    /// # Errors
    /// The row that says why nobody.
    pub(super) fn know(
        &self,
        app: &App,
        account: &str,
        application: &str,
    ) -> Result<Known, AppError> {
        if let Some(user) = &self.user {
            let who = Who::User(user.clone()?, app.directory(), account.to_owned());
            return Ok(Known { who, page: None });
        }
        if let Some(token) = self.bearer() {
            let (principal, page) = browser_token::check(app, token, account, application)?;
            self.refuse_other_origins(app, account, application)?;
            return Ok(Known { who: Who::Credential(principal), page: Some(page) });
        }
        let header = self.authorization.as_deref();
        let principal = authenticate_basic(app, header, account, self.address)?;
        Ok(Known { who: Who::Credential(principal), page: None })
    }

    /// Who this is, and the proof that it may do what `S` stands for in the path's application.
    ///
    /// # Errors
    /// As [`Self::know`]; `SCOPE_MISSING`.
    pub(super) fn admit<S: ScopeKind>(
        &self,
        app: &App,
        account: &str,
        application: &str,
    ) -> Result<(Known, Granted<S>, ApplicationId), AppError> {
        let known = self.know(app, account, application)?;
        let caller = known.grant::<S>()?;
        Ok((known, caller, ApplicationId::new(application)))
    }

    fn bearer(&self) -> Option<&str> {
        let (scheme, token) =
            self.authorization.as_deref()?.trim().split_once(char::is_whitespace)?;
        scheme.eq_ignore_ascii_case("bearer").then(|| token.trim())
    }

    /// A browser always says from which page a request comes; what says nothing is no page.
    fn refuse_other_origins(
        &self,
        app: &App,
        account: &str,
        application: &str,
    ) -> Result<(), AppError> {
        match &self.origin {
            Some(origin) if !allows(app, account, application, origin) => {
                let detail = format!("the application's allowed origins do not include {origin}");
                Err(AppError::new(ORIGIN_NOT_ALLOWED).with_detail(detail))
            }
            _ => Ok(()),
        }
    }
}

impl Known {
    /// The proof that it may do what `S` stands for.
    ///
    /// # Errors
    /// `SCOPE_MISSING`.
    pub(super) fn grant<S: ScopeKind>(&self) -> Result<Granted<S>, AppError> {
        match &self.who {
            Who::Credential(principal) => principal.grant(),
            Who::User(user, directory, account) => user.grant(directory, Some(account)),
        }
    }

    /// Refuses pages: the operation is for the customer's back end.
    ///
    /// # Errors
    /// `SCOPE_MISSING`.
    pub(super) fn refuse_pages(&self) -> Result<(), AppError> {
        match self.page {
            None => Ok(()),
            Some(_) => Err(AppError::new(SCOPE_MISSING).with_detail(
                "a browser token can place, cancel and read calls, but cannot add a party",
            )),
        }
    }
}

/// Whether the application takes requests from pages of this origin.
pub(super) fn allows(app: &App, account: &str, application: &str, origin: &str) -> bool {
    let (account, application) = (AccountId::new(account), ApplicationId::new(application));
    app.directory()
        .application(&account, &application)
        .is_some_and(|application| application.origins.contains(origin))
}

fn text(headers: &HeaderMap, name: poem::http::HeaderName) -> Option<String> {
    let value = headers.get(name)?;
    Some(String::from_utf8_lossy(value.as_bytes()).into_owned())
}

impl<'a> ApiExtractor<'a> for Visitor {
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
        registry.create_security_scheme(BROWSER_TOKEN, scheme);
        register_session(registry);
    }

    fn security_schemes() -> Vec<&'static str> {
        vec![BASIC, BROWSER_TOKEN, SESSION]
    }

    async fn from_request(
        request: &'a Request,
        _: &mut RequestBody,
        _: ExtractParamOptions<()>,
    ) -> Result<Self> {
        let headers = request.headers();
        let (authorization, origin) = (text(headers, AUTHORIZATION), text(headers, ORIGIN));
        let (address, user) = (client_address(request), user_token::shown(request).await);
        Ok(Self { authorization, address, origin, user })
    }
}
