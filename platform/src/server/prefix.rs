//! Serves the node under the path of `http.public_url`. Handlers work with unprefixed paths: the
//! prefix is removed from requests here, and added to the addresses in responses.

use poem::Response;
use poem::http::header::{CONTENT_LENGTH, CONTENT_TYPE, LOCATION, SET_COOKIE};
use poem::http::uri::PathAndQuery;
use poem::http::{HeaderValue, StatusCode, Uri};

/// A request for one of these is already unprefixed, even if the prefix is `/api` or `/cti`.
const OWN_PATHS: [&str; 10] = [
    "/api/v1",
    "/Accounts",
    "/assets",
    "/cti",
    "/docs",
    "/export",
    "/metrics",
    "/PhoneKit",
    "/record",
    "/sip",
];
/// The text that precedes a link in our pages. Code samples do not match, because their `<` is
/// escaped.
const HTML_MARKERS: &[&str] = &[" href=\"", " data-url=\"", "<script src=\""];
/// The text that precedes the server URL and Markdown links in the OpenAPI document.
const OPENAPI_MARKERS: &[&str] = &["\"url\":\"", "]("];

/// Returns the URI without the prefix, or `None` if it has none. A proxy may have removed it
/// already.
pub(super) fn strip(prefix: &str, uri: &Uri) -> Option<Uri> {
    let path = uri.path();
    if prefix.is_empty() || OWN_PATHS.iter().any(|own| strip_base(own, path).is_some()) {
        return None;
    }
    // Proxies block `/metrics` by its path, so it must not gain a second one.
    let rest = strip_base(prefix, path).filter(|rest| *rest != "/metrics")?;
    let rest = if rest.is_empty() { "/" } else { rest };
    let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    let mut parts = uri.clone().into_parts();
    parts.path_and_query = Some(PathAndQuery::try_from(format!("{rest}{query}")).ok()?);
    Uri::from_parts(parts).ok()
}

fn strip_base<'a>(base: &str, path: &'a str) -> Option<&'a str> {
    path.strip_prefix(base).filter(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Adds the prefix to a response's redirect, cookies and links. `path` is the unprefixed request path.
pub(super) async fn add(prefix: &str, path: &str, response: &mut Response) {
    if prefix.is_empty() {
        return;
    }
    for (name, value) in response.headers_mut().iter_mut() {
        let Ok(text) = value.to_str() else { continue };
        let text = if *name == LOCATION && text.starts_with('/') {
            format!("{prefix}{text}")
        } else if *name == SET_COOKIE {
            insert(prefix, text, &["; Path="])
        } else {
            continue;
        };
        if let Ok(prefixed) = HeaderValue::try_from(text) {
            *value = prefixed;
        }
    }
    let is_page = response.header(CONTENT_TYPE).is_some_and(|kind| kind.starts_with("text/html"));
    let markers = match path {
        "/openapi.json" | "/docs/openapi.json" => OPENAPI_MARKERS,
        _ if is_page => HTML_MARKERS,
        _ => return,
    };
    response.headers_mut().remove(CONTENT_LENGTH);
    match response.take_body().into_string().await {
        Ok(text) => response.set_body(insert(prefix, &text, markers)),
        Err(error) => {
            tracing::error!(%error, "failed to add the path prefix to a page");
            response.set_status(StatusCode::INTERNAL_SERVER_ERROR);
        }
    }
}

/// Inserts the prefix wherever an absolute path follows one of the markers.
fn insert(prefix: &str, text: &str, markers: &[&str]) -> String {
    markers.iter().fold(text.to_owned(), |text, marker| {
        text.replace(&format!("{marker}/"), &format!("{marker}{prefix}/"))
    })
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn strips_only_a_real_prefix() {
        for (prefix, uri, expected) in [
            ("/voice", "/voice/api/v1/a%2Fb?x=1", Some("/api/v1/a%2Fb?x=1")),
            ("/voice", "/voice?x=1", Some("/?x=1")),
            ("/a/b", "/a/b/docs", Some("/docs")),
            ("/voice", "/voicemail", None),
            ("/voice", "/api/v1/me", None),
            ("/voice", "/voice/metrics", None),
            ("/api", "/api/v1/me", None),
            ("/api", "/api/api/v1/me", Some("/api/v1/me")),
            ("", "/calls", None),
        ] {
            let found = strip(prefix, &uri.parse().unwrap()).map(|uri| uri.to_string());
            assert_eq!(found.as_deref(), expected, "{prefix} {uri}");
        }
    }

    #[tokio::test]
    async fn only_our_own_addresses_get_the_prefix() {
        let mut response = Response::builder()
            .content_type("text/html")
            .header(LOCATION, "https://login.example.com/")
            .header(SET_COOKIE, "a=b; Path=/api/v1/oidc; HttpOnly")
            .body(r#"<a href="/"><script src="/a.js">&lt;script src="/b.js"><a href="c">"#);
        add("/voice", "/docs", &mut response).await;
        assert_eq!(response.header(LOCATION), Some("https://login.example.com/"));
        assert_eq!(response.header(SET_COOKIE), Some("a=b; Path=/voice/api/v1/oidc; HttpOnly"));
        assert_eq!(
            response.into_body().into_string().await.unwrap(),
            r#"<a href="/voice/"><script src="/voice/a.js">&lt;script src="/b.js"><a href="c">"#
        );
    }
}
