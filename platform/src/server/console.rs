//! Serves the console: its page at `/` and at every client-side route, and its assets, which are
//! embedded in the binary in compressed form.

use std::io::Read as _;

use flate2::read::GzDecoder;
use poem::endpoint::make_sync;
use poem::error::NotFoundError;
use poem::http::header::{
    ACCEPT, ACCEPT_ENCODING, CACHE_CONTROL, CONTENT_ENCODING, CONTENT_SECURITY_POLICY,
    REFERRER_POLICY, VARY,
};
use poem::{EndpointExt as _, Request, Response, Result, Route, get};

use crate::console::{console_file, console_page};
use crate::http::accepts_encoding;

/// Forbids other hosts, inline scripts and styles, and framing. `frame-src` is for the phone bar;
/// `connect-src 'self'` includes its WebSockets.
const CSP: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; \
                      img-src 'self' data: blob:; media-src 'self' blob:; connect-src 'self'; \
                      frame-src 'self'; form-action 'self'; base-uri 'none'; \
                      frame-ancestors 'none'";

/// Served if the binary was built without the console.
const PLACEHOLDER: &str = include_str!("no_console.html");

/// Adds the console to the routes.
pub(super) fn mount(routes: Route) -> Route {
    routes
        .at("/", get(make_sync(|_| page())))
        .at("/assets/:file", get(make_sync(file).map_to_response()))
        .at("/*address", get(make_sync(fallback).map_to_response()))
}

fn page() -> Response {
    let response = Response::builder()
        .content_type("text/html; charset=utf-8")
        .header(CACHE_CONTROL, "no-cache")
        .header(REFERRER_POLICY, "same-origin");
    match console_page() {
        Some(page) => response.header(CONTENT_SECURITY_POLICY, CSP).body(page.into_owned()),
        None => response.body(PLACEHOLDER),
    }
}

/// Serves the page for client-side routes. Requests that do not accept HTML get 404.
fn fallback(request: Request) -> Result<Response> {
    let wants_page = request.header(ACCEPT).is_some_and(|accept| accept.contains("text/html"));
    let is_root = request.uri().path() == "/";
    if wants_page || is_root { Ok(page()) } else { Err(NotFoundError.into()) }
}

fn file(request: Request) -> Result<Response> {
    let name = request.raw_path_param("file").unwrap_or_default();
    let file = console_file(name).ok_or(NotFoundError)?;
    let response = Response::builder()
        .content_type(content_type(name))
        // The name changes with the contents.
        .header(CACHE_CONTROL, "public, max-age=31536000, immutable")
        .header(VARY, ACCEPT_ENCODING);
    let accepted = request.header(ACCEPT_ENCODING);
    if accepts_encoding("br", accepted) {
        return Ok(response.header(CONTENT_ENCODING, "br").body(file.brotli.into_owned()));
    }
    if accepts_encoding("gzip", accepted) {
        return Ok(response.header(CONTENT_ENCODING, "gzip").body(file.gzip.into_owned()));
    }
    let mut plain = Vec::new();
    GzDecoder::new(&*file.gzip)
        .read_to_end(&mut plain)
        .map_err(poem::error::InternalServerError)?;
    Ok(response.body(plain))
}

fn content_type(name: &str) -> &'static str {
    match name.rsplit_once('.').map(|(_, extension)| extension) {
        Some("wasm") => "application/wasm",
        Some("js") => "text/javascript; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("svg") => "image/svg+xml",
        _ => "application/octet-stream",
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use std::borrow::Cow;
    use std::io::Write as _;

    use flate2::Compression;
    use flate2::write::GzEncoder;
    use poem::Endpoint as _;
    use poem::http::StatusCode;
    use poem::http::header::CONTENT_TYPE;

    use super::*;
    use crate::console::embed;

    /// A minimal `cargo xtask console` output: a page, and its script in two encodings.
    fn small_console(name: &str) -> Option<Cow<'static, [u8]>> {
        let script = b"console.log('yunling');\n".repeat(100);
        match name {
            "index.html" => Some(b"<script src=\"/assets/a.js\"></script>".into()),
            "a.js.br" => Some(b"Brotli's".into()),
            "a.js.gz" => {
                let mut compressed = GzEncoder::new(Vec::new(), Compression::default());
                compressed.write_all(&script).unwrap();
                Some(compressed.finish().unwrap().into())
            }
            _ => None,
        }
    }

    async fn fetch(path: &str, accept: &str, coding: &str) -> Response {
        let request = Request::builder()
            .uri(path.parse().unwrap())
            .header(ACCEPT, accept)
            .header(ACCEPT_ENCODING, coding)
            .finish();
        mount(Route::new()).get_response(request).await
    }

    #[tokio::test]
    async fn serves_the_page_only_for_html_requests() {
        for (path, accept, expected) in [
            ("/", "*/*", StatusCode::OK),
            ("/calls/CA1", "text/html,application/xhtml+xml", StatusCode::OK),
            ("/calls/CA1", "application/json", StatusCode::NOT_FOUND),
            ("/assets/none.js", "text/html", StatusCode::NOT_FOUND),
        ] {
            let response = fetch(path, accept, "identity").await;
            assert_eq!(response.status(), expected, "{path} {accept}");
            if expected == StatusCode::OK {
                assert_eq!(response.header(CONTENT_TYPE), Some("text/html; charset=utf-8"));
            }
        }
    }

    #[tokio::test]
    async fn assets_are_cacheable_and_served_in_every_encoding() {
        embed(small_console);
        let page = page().into_body().into_string().await.unwrap();
        let asset_paths = page.split('"').filter(|part| part.starts_with("/assets/"));
        assert_eq!(asset_paths.clone().count(), 1);
        for name in asset_paths {
            let plain = fetch(name, "*/*", "identity").await;
            assert_eq!(plain.status(), StatusCode::OK, "{name}");
            assert!(plain.header(CACHE_CONTROL).unwrap().ends_with("immutable"));
            let plain = plain.into_body().into_vec().await.unwrap();
            for coding in ["br", "gzip"] {
                let compressed = fetch(name, "*/*", coding).await;
                assert_eq!(compressed.header(CONTENT_ENCODING), Some(coding), "{name}");
                assert!(compressed.into_body().into_vec().await.unwrap().len() < plain.len());
            }
        }
    }
}
