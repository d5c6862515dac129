//! The cookie that holds the refresh token. Pages cannot read it, no other site sends it, and it goes
//! to the sessions' own paths only.

use poem::http::HeaderValue;
use poem::http::header::COOKIE;
use poem::{Request, RequestBody, Result};
use poem_openapi::registry::{MetaSecurityScheme, Registry};
use poem_openapi::{ApiExtractor, ApiExtractorType, ExtractParamOptions};
use yunling_app::accounts::sign_in::Opened;
use yunling_app::secrets::Plain;
use yunling_app::{App, AppError};
use yunling_domain::error_code::SESSION_ENDED;

use super::Problem;

const NAME: &str = "yunling_refresh";
const SCHEME: &str = "refreshCookie";

/// The refresh token that a browser shows.
pub(super) struct RefreshCookie(pub(super) Plain);

/// `Set-Cookie` for a session's refresh token.
pub(super) fn kept(app: &App, opened: &Opened) -> String {
    let max_age_s = opened.refresh_until.ms_since(app.clock().now()) / 1_000;
    with(app, opened.refresh_token.expose(), max_age_s)
}

/// `Set-Cookie` that takes it away.
pub(super) fn dropped(app: &App) -> String {
    with(app, "", 0)
}

fn with(app: &App, token: &str, max_age_s: i64) -> String {
    let secure = secure(app);
    format!(
        "{NAME}={token}; Path=/api/v1/sessions; Max-Age={max_age_s}; HttpOnly; SameSite=Strict{secure}"
    )
}

/// Cookies go over TLS only where there is TLS.
pub(super) fn secure(app: &App) -> &'static str {
    if app.settings().public_url().starts_with("https:") { "; Secure" } else { "" }
}

/// The cookie of this name in `Cookie` headers.
pub(super) fn named<'a>(
    headers: impl Iterator<Item = &'a HeaderValue>,
    name: &str,
) -> Option<String> {
    let texts = headers.filter_map(|header| header.to_str().ok());
    let mut pairs =
        texts.flat_map(|all| all.split(';')).filter_map(|pair| pair.trim().split_once('='));
    pairs.find(|(found, _)| *found == name).map(|(_, value)| value.to_owned())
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
        let token = named(request.headers().get_all(COOKIE).iter(), NAME);
        token.map(|token| Self(Plain::new(token))).ok_or_else(|| {
            let detail = format!("the cookie {NAME} is missing: sign in");
            Problem(AppError::new(SESSION_ENDED).with_detail(detail)).into()
        })
    }
}
