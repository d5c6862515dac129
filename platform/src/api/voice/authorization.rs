//! The `/Accounts` API's `Authorization` header. Each operation checks it before anything else,
//! because the order of checks is part of the interface.

use std::net::IpAddr;

use poem::http::HeaderValue;
use poem::{Request, RequestBody, Result};
use poem_openapi::registry::{MetaSecurityScheme, Registry};
use poem_openapi::{ApiExtractor, ApiExtractorType, ExtractParamOptions};
use yunling_app::auth::{Granted, ScopeKind, SignedIn, authenticate_basic};
use yunling_app::{App, AppError};

use crate::api::user_token::{self, SESSION_SCHEME, register_session};
use crate::http::client_address;

/// The security scheme's name in the OpenAPI document.
pub(in crate::api) const BASIC: &str = "basic";

/// The credential that the client presented.
pub(super) enum Authorization {
    /// The raw header and the client's address.
    Header(Option<String>, Option<IpAddr>),
    /// The access token of a user.
    User(Result<SignedIn, AppError>),
}

impl Authorization {
    /// Authorises the client for scope `S` in the path's account.
    ///
    /// # Errors
    /// `-1`, with the error code that gives the reason.
    pub(super) fn grant<S: ScopeKind>(
        &self,
        app: &App,
        account: &str,
    ) -> Result<Granted<S>, AppError> {
        match self {
            Self::Header(header, address) => {
                authenticate_basic(app, header.as_deref(), account, *address)?.grant()
            }
            Self::User(user) => user.clone()?.grant(&app.config(), Some(account)),
        }
    }
}

/// Registers the Basic scheme, which the admin API accepts too.
pub(in crate::api) fn register_basic(registry: &mut Registry) {
    let scheme = MetaSecurityScheme {
        ty: "http",
        description: Some(
            "RFC 7617: `Basic ` followed by the Base64 of `AccountSid:AccountToken`. An API key can replace the token.",
        ),
        name: None,
        key_in: None,
        scheme: Some("basic"),
        bearer_format: None,
        flows: None,
        openid_connect_url: None,
    };
    registry.create_security_scheme(BASIC, scheme);
}

impl<'a> ApiExtractor<'a> for Authorization {
    const TYPES: &'static [ApiExtractorType] = &[ApiExtractorType::SecurityScheme];
    type ParamType = ();
    type ParamRawType = ();

    fn register(registry: &mut Registry) {
        register_basic(registry);
        register_session(registry);
    }

    fn security_schemes() -> Vec<&'static str> {
        vec![BASIC, SESSION_SCHEME]
    }

    async fn from_request(
        request: &'a Request,
        _: &mut RequestBody,
        _: ExtractParamOptions<()>,
    ) -> Result<Self> {
        if let Some(user) = user_token::authenticate(request).await {
            return Ok(Self::User(user));
        }
        let header = request.headers().get(poem::http::header::AUTHORIZATION);
        let text = |value: &HeaderValue| String::from_utf8_lossy(value.as_bytes()).into_owned();
        Ok(Self::Header(header.map(text), client_address(request)))
    }
}
