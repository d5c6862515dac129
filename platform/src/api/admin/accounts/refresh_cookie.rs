//! The refresh token cookie. Scripts cannot read it, and browsers send it only on same-site
//! requests to the session paths.

use poem::http::HeaderValue;
use poem::http::header::COOKIE;
use poem::{Request, RequestBody, Result};
use poem_openapi::registry::{MetaSecurityScheme, Registry};
use poem_openapi::{ApiExtractor, ApiExtractorType, ExtractParamOptions};
use yunling_app::accounts::sign_in::SessionTokens;
use yunling_app::secrets::PlainSecret;
use yunling_app::{App, AppError};
use yunling_domain::error_code::SESSION_ENDED;

use crate::api::admin::Problem;

const NAME: &str = "yunling_refresh";
const SCHEME: &str = "refreshCookie";

/// The refresh token that a browser sent.
pub(crate) struct RefreshCookie(pub(crate) PlainSecret);

/// Returns the `Set-Cookie` value that stores a session's refresh token.
pub(crate) fn set(app: &App, session: &SessionTokens) -> String {
    let max_age_s = session.refresh_expires_at.ms_since(app.clock().now()) / 1_000;
    header_value(app, session.refresh_token.expose(), max_age_s)
}

/// Returns the `Set-Cookie` value that deletes the cookie.
pub(crate) fn clear(app: &App) -> String {
    header_value(app, "", 0)
}

fn header_value(app: &App, token: &str, max_age_s: i64) -> String {
    let secure = secure_attribute(app);
    format!(
        "{NAME}={token}; Path=/api/v1/sessions; Max-Age={max_age_s}; HttpOnly; SameSite=Strict{secure}"
    )
}

/// Returns the `Secure` attribute if the public URL uses HTTPS.
pub(crate) fn secure_attribute(app: &App) -> &'static str {
    if app.settings().public_url().starts_with("https:") { "; Secure" } else { "" }
}

/// Finds a cookie by name in `Cookie` headers.
pub(crate) fn find_cookie<'a>(
    headers: impl Iterator<Item = &'a HeaderValue>,
    name: &str,
) -> Option<String> {
    let texts = headers.filter_map(|header| header.to_str().ok());
    let mut pairs =
        texts.flat_map(|header| header.split(';')).filter_map(|pair| pair.trim().split_once('='));
    pairs.find(|(cookie_name, _)| *cookie_name == name).map(|(_, value)| value.to_owned())
}

impl<'a> ApiExtractor<'a> for RefreshCookie {
    const TYPES: &'static [ApiExtractorType] = &[ApiExtractorType::SecurityScheme];
    type ParamType = ();
    type ParamRawType = ();

    fn register(registry: &mut Registry) {
        let scheme = MetaSecurityScheme {
            ty: "apiKey",
            description: Some("The cookie set at sign-in. It is used only to refresh the session."),
            name: Some(NAME),
            key_in: Some("cookie"),
            scheme: None,
            bearer_format: None,
            flows: None,
            openid_connect_url: None,
        };
        registry.create_security_scheme(SCHEME, scheme);
    }

    fn security_schemes() -> Vec<&'static str> {
        vec![SCHEME]
    }

    async fn from_request(
        request: &'a Request,
        _: &mut RequestBody,
        _: ExtractParamOptions<()>,
    ) -> Result<Self> {
        let token = find_cookie(request.headers().get_all(COOKIE).iter(), NAME);
        token.map(|token| Self(PlainSecret::new(token))).ok_or_else(|| {
            let detail = format!("the cookie {NAME} is missing: sign in");
            Problem(AppError::new(SESSION_ENDED).with_detail(detail)).into()
        })
    }
}
