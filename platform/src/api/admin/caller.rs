//! Who asks of the admin API. What an operation needs stands in its signature: `Caller<ReadCalls>`
//! exists only where the credential has that scope, `OperatorCaller` only for whoever runs the
//! platform, `UserCaller` only for somebody who has signed in.

use std::net::IpAddr;

use base64::Engine as _;
use base64::alphabet;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use poem::http::header::AUTHORIZATION;
use poem::{Request, RequestBody, Result};
use poem_openapi::registry::{MetaSecurityScheme, Registry};
use poem_openapi::{ApiExtractor, ApiExtractorType, ExtractParamOptions};
use yunling_app::auth::{
    AuthFailure, Granted, Operator, Principal, ScopeKind, SignedIn, authenticate_basic,
};
use yunling_app::config::directory::CredentialKind;
use yunling_app::secrets::Plain;
use yunling_app::{App, AppError};
use yunling_domain::error_code::{INTERNAL, SCOPE_MISSING, UNAUTHORIZED};

use super::Problem;
use crate::api::operator::OperatorToken;
use crate::api::user_token::{self, SESSION, register_session};
use crate::api::voice::{BASIC, register_basic};
use crate::http::client_address;

const API_KEY: &str = "apiKey";
const OPERATOR: &str = "operatorToken";
/// Names the account to act in, for those who may act in several.
const ACCOUNT_HEADER: &str = "Yunling-Account";
/// As audit rows name whoever shows the operator's token.
const OPERATOR_NAME: &str = "operator token";

/// Base64 whose padding may be missing, as on the published surface.
const BASE64: GeneralPurpose = GeneralPurpose::new(
    &alphabet::STANDARD,
    GeneralPurposeConfig::new().with_decode_padding_mode(DecodePaddingMode::Indifferent),
);

/// A caller that may do what `S` stands for, in its own account or the one that it names.
pub(super) struct Caller<S: ScopeKind>(pub(super) Granted<S>);

/// The platform's operator.
pub(super) struct OperatorCaller(pub(super) Operator);

/// A user who has signed in, whatever they may do.
pub(super) struct UserCaller(pub(super) SignedIn);

/// What the `Authorization` header shows.
enum Shown {
    Tenant(Principal),
    Operator(Operator),
    User(SignedIn),
}

async fn shown(request: &Request) -> Result<Shown, AppError> {
    if let Some(user) = user_token::shown(request).await {
        return user.map(Shown::User);
    }
    let (Some(app), Some(operator)) = (request.data::<App>(), request.data::<OperatorToken>())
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
        if operator.is(rest) || OperatorToken::is_of_another_node(app, rest) {
            return Ok(Shown::Operator(Operator::proven(OPERATOR_NAME)));
        }
        of_api_key(app, &Plain::new(rest), client_address(request)).map(Shown::Tenant)
    } else {
        let user = basic_user(rest).ok_or(AuthFailure::Malformed)?;
        let address = client_address(request);
        Ok(Shown::Tenant(authenticate_basic(app, Some(header), &user, address)?))
    }
}

fn unauthorized(detail: &str) -> AppError {
    AppError::new(UNAUTHORIZED).with_detail(format!(
        "{detail}: expected Bearer and an API key or an access token, or Basic AccountSid:AccountToken"
    ))
}

/// The proof that whoever asks may do what `S` stands for, in the account that they name or that is
/// theirs.
async fn granted<S: ScopeKind>(request: &Request) -> Result<Granted<S>, AppError> {
    let named = request.headers().get(ACCOUNT_HEADER).map(|value| value.to_str().unwrap_or("?"));
    let shown = shown(request).await?;
    let directory = request.data::<App>().ok_or_else(|| AppError::new(INTERNAL))?.directory();
    match shown {
        Shown::Tenant(principal) => principal.grant_in(&directory, named),
        Shown::Operator(operator) => operator.grant(&directory, named),
        Shown::User(user) => user.grant(&directory, named),
    }
}

fn of_api_key(app: &App, key: &Plain, address: Option<IpAddr>) -> Result<Principal, AppError> {
    let directory = app.directory();
    let unknown = || unauthorized("the API key is not valid");
    let credential = app
        .keyring()
        .hashes_of(key)
        .find_map(|hash| directory.credential(&hash))
        .ok_or_else(unknown)?;
    match credential.kind {
        CredentialKind::ApiKey(_) => {
            Principal::showing(&directory, credential, address).map_err(AppError::from)
        }
        CredentialKind::Token => Err(unknown()),
    }
}

/// The user of Basic credentials. Here no path names the account, so it must be its own.
fn basic_user(encoded: &str) -> Option<String> {
    let text = String::from_utf8(BASE64.decode(encoded).ok()?).ok()?;
    Some(text.split_once(':')?.0.trim().to_owned())
}

fn bearer(description: &'static str) -> MetaSecurityScheme {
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

impl<'a, S: ScopeKind + Send> ApiExtractor<'a> for Caller<S> {
    const TYPES: &'static [ApiExtractorType] = &[ApiExtractorType::SecurityScheme];
    type ParamType = ();
    type ParamRawType = ();

    fn register(registry: &mut Registry) {
        register_basic(registry);
        registry.create_security_scheme(
            API_KEY,
            bearer(
                "An API key (`ylk_…`) with the scope that the operation requires. With the account token or the `accounts:manage` scope, set `Yunling-Account` to act in a sub-account.",
            ),
        );
        register_session(registry);
    }

    fn security_schemes() -> Vec<&'static str> {
        vec![BASIC, API_KEY, SESSION]
    }

    async fn from_request(
        request: &'a Request,
        _: &mut RequestBody,
        _: ExtractParamOptions<()>,
    ) -> Result<Self> {
        let granted = granted(request).await;
        granted.map(Self).map_err(|refusal| Problem(refusal).into())
    }
}

impl<'a> ApiExtractor<'a> for OperatorCaller {
    const TYPES: &'static [ApiExtractorType] = &[ApiExtractorType::SecurityScheme];
    type ParamType = ();
    type ParamRawType = ();

    fn register(registry: &mut Registry) {
        let scheme = bearer(
            "The operator token (`ylo_…`), stored in operator.token in the node's data folder. Only this token has the `platform:apply` scope.",
        );
        registry.create_security_scheme(OPERATOR, scheme);
        register_session(registry);
    }

    fn security_schemes() -> Vec<&'static str> {
        vec![OPERATOR, SESSION]
    }

    async fn from_request(
        request: &'a Request,
        _: &mut RequestBody,
        _: ExtractParamOptions<()>,
    ) -> Result<Self> {
        let operator = match shown(request).await {
            Ok(Shown::Operator(operator)) => Ok(operator),
            Ok(Shown::User(user)) => user
                .operator()
                .ok_or("requires a platform operator: account roles lack the scope platform:apply"),
            Ok(Shown::Tenant(_)) => Err(
                "requires the operator token: account credentials lack the scope platform:apply",
            ),
            Err(refusal) => return Err(Problem(refusal).into()),
        };
        let missing = |detail| Problem(AppError::new(SCOPE_MISSING).with_detail(detail)).into();
        operator.map(Self).map_err(missing)
    }
}

impl<'a> ApiExtractor<'a> for UserCaller {
    const TYPES: &'static [ApiExtractorType] = &[ApiExtractorType::SecurityScheme];
    type ParamType = ();
    type ParamRawType = ();

    fn register(registry: &mut Registry) {
        register_session(registry);
    }

    fn security_schemes() -> Vec<&'static str> {
        vec![SESSION]
    }

    async fn from_request(
        request: &'a Request,
        _: &mut RequestBody,
        _: ExtractParamOptions<()>,
    ) -> Result<Self> {
        match shown(request).await {
            Ok(Shown::User(user)) => Ok(Self(user)),
            Ok(Shown::Tenant(_) | Shown::Operator(_)) => {
                let detail = "requires a signed-in user's access token";
                Err(Problem(AppError::new(SCOPE_MISSING).with_detail(detail)).into())
            }
            Err(refusal) => Err(Problem(refusal).into()),
        }
    }
}
