//! Authenticates signed-in users on every API, because the console sends the same requests as a
//! customer's back end.

use poem::Request;
use poem::http::header::AUTHORIZATION;
use poem_openapi::registry::{MetaSecurityScheme, Registry};
use yunling_app::accounts::sign_in;
use yunling_app::auth::SignedIn;
use yunling_app::{App, AppError};

/// The security scheme's name in the OpenAPI document.
pub(super) const SESSION_SCHEME: &str = "session";

/// Checks the access token in the `Authorization` header. Returns `None` if the header has no
/// access token.
pub(super) async fn authenticate(request: &Request) -> Option<Result<SignedIn, AppError>> {
    let token = parse_access_token(request.headers().get(AUTHORIZATION)?.to_str().ok()?)?;
    Some(sign_in::authenticate(request.data::<App>()?, token).await)
}

/// Extracts a JWT. It has two dots, unlike our other bearer tokens.
fn parse_access_token(header: &str) -> Option<&str> {
    let (scheme, token) = header.trim().split_once(char::is_whitespace)?;
    let token = token.trim();
    let is_jwt = scheme.eq_ignore_ascii_case("bearer") && token.matches('.').count() == 2;
    is_jwt.then_some(token)
}

/// Registers the security scheme.
pub(super) fn register_session(registry: &mut Registry) {
    let scheme = MetaSecurityScheme {
        ty: "http",
        description: Some(
            "A user's access token from `signIn`, valid for ten minutes. `Yunling-Account` selects the account for an operator, or the sub-account for an owner.",
        ),
        name: None,
        key_in: None,
        scheme: Some("bearer"),
        bearer_format: Some("JWT"),
        flows: None,
        openid_connect_url: None,
    };
    registry.create_security_scheme(SESSION_SCHEME, scheme);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn distinguishes_access_tokens_from_other_bearer_tokens() {
        let cases = [
            ("Bearer a.b.c", Some("a.b.c")),
            (" bearer  a.b.c ", Some("a.b.c")),
            ("Bearer ylb_a.b", None),
            ("Bearer ylk_abc", None),
            ("Basic a.b.c", None),
            ("a.b.c", None),
        ];
        for (header, expected) in cases {
            assert_eq!(parse_access_token(header), expected, "{header}");
        }
    }
}
