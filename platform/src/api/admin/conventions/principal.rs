//! Authentication for the admin API. An operation's signature states what it requires:
//! `ScopedPrincipal<ReadCalls>` a credential with that scope, `OperatorPrincipal` the platform
//! operator, and `UserPrincipal` a signed-in user.

use std::net::IpAddr;

use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use base64::{Engine as _, alphabet};
use poem::http::header::AUTHORIZATION;
use poem::{Request, RequestBody, Result};
use poem_openapi::registry::{MetaSecurityScheme, Registry};
use poem_openapi::{ApiExtractor, ApiExtractorType, ExtractParamOptions};
use yunling_app::auth::{
    AuthFailure, Granted, Operator, Principal, ScopeKind, SignedIn, authenticate_basic,
};
use yunling_app::config::snapshot::CredentialKind;
use yunling_app::secrets::PlainSecret;
use yunling_app::{App, AppError};
use yunling_domain::error_code::{INTERNAL, SCOPE_MISSING, UNAUTHORIZED};

use crate::api::admin::Problem;
use crate::api::operator::OperatorToken;
use crate::api::user_token::{self, SESSION_SCHEME, register_session};
use crate::api::voice::{BASIC, register_basic};
use crate::http::client_address;

const API_KEY_SCHEME: &str = "apiKey";
const OPERATOR_SCHEME: &str = "operatorToken";
/// Selects the account, for clients with access to several.
const ACCOUNT_HEADER: &str = "Yunling-Account";
/// The actor name of the operator token in the audit log.
const OPERATOR_NAME: &str = "operator token";

/// Base64 with optional padding, as on the `/Accounts` API.
const BASE64: GeneralPurpose = GeneralPurpose::new(
    &alphabet::STANDARD,
    GeneralPurposeConfig::new().with_decode_padding_mode(DecodePaddingMode::Indifferent),
);

/// A client with scope `S` in its own account or the one that it selects.
pub(crate) struct ScopedPrincipal<S: ScopeKind>(pub(crate) Granted<S>);

/// The platform operator.
pub(crate) struct OperatorPrincipal(pub(crate) Operator);

/// A signed-in user, with any role.
pub(crate) struct UserPrincipal(pub(crate) SignedIn);

/// The identity that the `Authorization` header proves.
enum Authenticated {
    Tenant(Principal),
    Operator(Operator),
    User(SignedIn),
}

async fn authenticate(request: &Request) -> Result<Authenticated, AppError> {
    if let Some(user) = user_token::authenticate(request).await {
        return user.map(Authenticated::User);
    }
    let (Some(app), Some(operator_token)) =
        (request.data::<App>(), request.data::<OperatorToken>())
    else {
        tracing::error!("the API was mounted without its application state");
        return Err(AppError::new(INTERNAL));
    };
    let header = request
        .headers()
        .get(AUTHORIZATION)
        .ok_or_else(|| unauthorized("the Authorization header is missing"))?;
    let header =
        header.to_str().map_err(|_| unauthorized("the Authorization header is not ASCII"))?.trim();
    let (scheme, rest) = header.split_once(char::is_whitespace).unwrap_or((header, ""));
    let rest = rest.trim();
    if scheme.eq_ignore_ascii_case("bearer") {
        if operator_token.matches(rest) || OperatorToken::belongs_to_other_node(app, rest) {
            return Ok(Authenticated::Operator(Operator::authenticated(OPERATOR_NAME)));
        }
        authenticate_api_key(app, &PlainSecret::new(rest), client_address(request))
            .map(Authenticated::Tenant)
    } else {
        let user = basic_user(rest).ok_or(AuthFailure::Malformed)?;
        let address = client_address(request);
        Ok(Authenticated::Tenant(authenticate_basic(app, Some(header), &user, address)?))
    }
}

fn unauthorized(detail: &str) -> AppError {
    AppError::new(UNAUTHORIZED).with_detail(format!(
        "{detail}: expected Bearer and an API key or an access token, or Basic AccountSid:AccountToken"
    ))
}

/// Checks that the client has scope `S` in the selected account, or otherwise in its own.
async fn authorize<S: ScopeKind>(request: &Request) -> Result<Granted<S>, AppError> {
    let selected_account =
        request.headers().get(ACCOUNT_HEADER).map(|value| value.to_str().unwrap_or("?"));
    let authenticated = authenticate(request).await?;
    let config = request.data::<App>().ok_or_else(|| AppError::new(INTERNAL))?.config();
    match authenticated {
        Authenticated::Tenant(principal) => principal.grant_in(&config, selected_account),
        Authenticated::Operator(operator) => operator.grant(&config, selected_account),
        Authenticated::User(user) => user.grant(&config, selected_account),
    }
}

fn authenticate_api_key(
    app: &App,
    key: &PlainSecret,
    address: Option<IpAddr>,
) -> Result<Principal, AppError> {
    let config = app.config();
    let invalid_key = || unauthorized("the API key is not valid");
    let credential = app
        .keyring()
        .all_hashes(key)
        .find_map(|hash| config.credential(&hash))
        .ok_or_else(invalid_key)?;
    match credential.kind {
        CredentialKind::ApiKey(_) => {
            Principal::from_credential(&config, credential, address).map_err(AppError::from)
        }
        CredentialKind::Token => Err(invalid_key()),
    }
}

/// Returns the user name of Basic credentials. Admin paths have no account, so the user name
/// supplies it.
fn basic_user(encoded: &str) -> Option<String> {
    let text = String::from_utf8(BASE64.decode(encoded).ok()?).ok()?;
    Some(text.split_once(':')?.0.trim().to_owned())
}

fn bearer_scheme(description: &'static str) -> MetaSecurityScheme {
    MetaSecurityScheme {
        ty: "http",
        description: Some(description),
        name: None,
        key_in: None,
        scheme: Some("bearer"),
        bearer_format: None,
        flows: None,
        openid_connect_url: None,
    }
}

impl<'a, S: ScopeKind + Send> ApiExtractor<'a> for ScopedPrincipal<S> {
    const TYPES: &'static [ApiExtractorType] = &[ApiExtractorType::SecurityScheme];
    type ParamType = ();
    type ParamRawType = ();

    fn register(registry: &mut Registry) {
        register_basic(registry);
        registry.create_security_scheme(
            API_KEY_SCHEME,
            bearer_scheme(
                "An API key (`ylk_…`) with the scope that the operation requires. With the account token or the `accounts:manage` scope, set `Yunling-Account` to act in a sub-account.",
            ),
        );
        register_session(registry);
    }

    fn security_schemes() -> Vec<&'static str> {
        vec![BASIC, API_KEY_SCHEME, SESSION_SCHEME]
    }

    async fn from_request(
        request: &'a Request,
        _: &mut RequestBody,
        _: ExtractParamOptions<()>,
    ) -> Result<Self> {
        let granted = authorize(request).await;
        granted.map(Self).map_err(|error| Problem(error).into())
    }
}

impl<'a> ApiExtractor<'a> for OperatorPrincipal {
    const TYPES: &'static [ApiExtractorType] = &[ApiExtractorType::SecurityScheme];
    type ParamType = ();
    type ParamRawType = ();

    fn register(registry: &mut Registry) {
        let scheme = bearer_scheme(
            "The operator token (`ylo_…`), stored in operator.token in the node's data folder. Only this token has the `platform:apply` scope.",
        );
        registry.create_security_scheme(OPERATOR_SCHEME, scheme);
        register_session(registry);
    }

    fn security_schemes() -> Vec<&'static str> {
        vec![OPERATOR_SCHEME, SESSION_SCHEME]
    }

    async fn from_request(
        request: &'a Request,
        _: &mut RequestBody,
        _: ExtractParamOptions<()>,
    ) -> Result<Self> {
        let operator = match authenticate(request).await {
            Ok(Authenticated::Operator(operator)) => Ok(operator),
            Ok(Authenticated::User(user)) => user
                .operator()
                .ok_or("requires a platform operator: account roles lack the scope platform:apply"),
            Ok(Authenticated::Tenant(_)) => Err(
                "requires the operator token: account credentials lack the scope platform:apply",
            ),
            Err(error) => return Err(Problem(error).into()),
        };
        let scope_missing =
            |detail| Problem(AppError::new(SCOPE_MISSING).with_detail(detail)).into();
        operator.map(Self).map_err(scope_missing)
    }
}

impl<'a> ApiExtractor<'a> for UserPrincipal {
    const TYPES: &'static [ApiExtractorType] = &[ApiExtractorType::SecurityScheme];
    type ParamType = ();
    type ParamRawType = ();

    fn register(registry: &mut Registry) {
        register_session(registry);
    }

    fn security_schemes() -> Vec<&'static str> {
        vec![SESSION_SCHEME]
    }

    async fn from_request(
        request: &'a Request,
        _: &mut RequestBody,
        _: ExtractParamOptions<()>,
    ) -> Result<Self> {
        match authenticate(request).await {
            Ok(Authenticated::User(user)) => Ok(Self(user)),
            Ok(Authenticated::Tenant(_) | Authenticated::Operator(_)) => {
                let detail = "requires a signed-in user's access token";
                Err(Problem(AppError::new(SCOPE_MISSING).with_detail(detail)).into())
            }
            Err(error) => Err(Problem(error).into()),
        }
    }
}
