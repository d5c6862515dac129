//! Users who have signed in, on every surface: the console sends what a customer's back end would.

use poem::Request;
use poem::http::header::AUTHORIZATION;
use poem_openapi::registry::{MetaSecurityScheme, Registry};
use yunling_app::accounts::sign_in;
use yunling_app::auth::SignedIn;
use yunling_app::{App, AppError};

/// The scheme's name in the description.
pub(super) const SESSION: &str = "session";

/// The user whose access token the `Authorization` header shows; nothing where it shows something
/// else.
pub(super) async fn shown(request: &Request) -> Option<Result<SignedIn, AppError>> {
    let token = token(request.headers().get(AUTHORIZATION)?.to_str().ok()?)?;
    Some(sign_in::check(request.data::<App>()?, token).await)
}

/// A JWT has two dots; no other bearer of ours has.
fn token(header: &str) -> Option<&str> {
    let (scheme, token) = header.trim().split_once(char::is_whitespace)?;
    let token = token.trim();
    let is_one = scheme.eq_ignore_ascii_case("bearer") && token.matches('.').count() == 2;
    is_one.then_some(token)
}

/// Describes the scheme.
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
    registry.create_security_scheme(SESSION, scheme);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_access_token_is_told_from_other_bearers() {
        let cases = [
            ("Bearer a.b.c", Some("a.b.c")),
            (" bearer  a.b.c ", Some("a.b.c")),
            ("Bearer ylb_a.b", None),
            ("Bearer ylk_abc", None),
            ("Basic a.b.c", None),
            ("a.b.c", None),
        ];
        for (header, expected) in cases {
            assert_eq!(token(header), expected, "{header}");
        }
    }
}
