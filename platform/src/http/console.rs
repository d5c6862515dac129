//! The console: its page at `/` and at every address that the browser resolves by itself, and the
//! files that the page names. They come compressed out of the binary.

use std::io::Read as _;

use super::coding::takes;
use crate::console::{console_file, console_page};
use flate2::read::GzDecoder;
use poem::endpoint::make_sync;
use poem::error::NotFoundError;
use poem::http::header::{
    ACCEPT, ACCEPT_ENCODING, CACHE_CONTROL, CONTENT_ENCODING, CONTENT_SECURITY_POLICY,
    REFERRER_POLICY, VARY,
};
use poem::{EndpointExt as _, Request, Response, Result, Route, get};

/// Nothing from another host, no script or style within the page, and nobody may frame it.
/// `frame-src` is for the phone bar; `connect-src 'self'` includes its WebSockets.
const POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; \
                      img-src 'self' data: blob:; media-src 'self' blob:; connect-src 'self'; \
                      frame-src 'self'; form-action 'self'; base-uri 'none'; \
                      frame-ancestors 'none'";

/// What is there instead where the binary was built without the console.
const PLACEHOLDER: &str = include_str!("no_console.html");

/// Adds the console to the routes.
pub(super) fn mount(routes: Route) -> Route {
    routes
        .at("/", get(make_sync(|_| page())))
        .at("/assets/:file", get(make_sync(file).map_to_response()))
        .at("/*address", get(make_sync(address).map_to_response()))
}

fn page() -> Response {
    let response = Response::builder()
        .content_type("text/html; charset=utf-8")
        .header(CACHE_CONTROL, "no-cache")
        .header(REFERRER_POLICY, "same-origin");
    match console_page() {
        Some(page) => response.header(CONTENT_SECURITY_POLICY, POLICY).body(page.into_owned()),
        None => response.body(PLACEHOLDER),
    }
}

/// An address of the console's own is the page again: the program in it knows what to show. Who does
/// not ask for a page has mistaken the address.
fn address(request: Request) -> Result<Response> {
    let wants_page = request.header(ACCEPT).is_some_and(|kinds| kinds.contains("text/html"));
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
    if takes("br", accepted) {
        return Ok(response.header(CONTENT_ENCODING, "br").body(file.brotli.into_owned()));
    }
    if takes("gzip", accepted) {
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

    /// As `cargo xtask console` writes one: a page, and what it names in two codings.
    fn small_console(name: &str) -> Option<Cow<'static, [u8]>> {
        let script = b"console.log('yunling');\n".repeat(100);
        match name {
            "index.html" => Some(b"<script src=\"/assets/a.js\"></script>".into()),
            "a.js.br" => Some(b"Brotli's".into()),
            "a.js.gz" => {
                let mut packed = GzEncoder::new(Vec::new(), Compression::default());
                packed.write_all(&script).unwrap();
                Some(packed.finish().unwrap().into())
            }
            _ => None,
        }
    }

    async fn ask(path: &str, accept: &str, coding: &str) -> Response {
        let request = Request::builder()
            .uri(path.parse().unwrap())
            .header(ACCEPT, accept)
            .header(ACCEPT_ENCODING, coding)
            .finish();
        mount(Route::new()).get_response(request).await
    }

    #[tokio::test]
    async fn every_address_that_a_browser_opens_is_the_page_and_nothing_else_is() {
        for (path, accept, expected) in [
            ("/", "*/*", StatusCode::OK),
            ("/calls/CA1", "text/html,application/xhtml+xml", StatusCode::OK),
            ("/calls/CA1", "application/json", StatusCode::NOT_FOUND),
            ("/assets/none.js", "text/html", StatusCode::NOT_FOUND),
        ] {
            let answer = ask(path, accept, "identity").await;
            assert_eq!(answer.status(), expected, "{path} {accept}");
            if expected == StatusCode::OK {
                assert_eq!(answer.header(CONTENT_TYPE), Some("text/html; charset=utf-8"));
            }
        }
    }

    #[tokio::test]
    async fn the_files_that_the_page_names_are_there_in_every_coding_and_may_be_kept() {
        embed(small_console);
        let page = page().into_body().into_string().await.unwrap();
        let named = page.split('"').filter(|part| part.starts_with("/assets/"));
        assert_eq!(named.clone().count(), 1);
        for name in named {
            let plain = ask(name, "*/*", "identity").await;
            assert_eq!(plain.status(), StatusCode::OK, "{name}");
            assert!(plain.header(CACHE_CONTROL).unwrap().ends_with("immutable"));
            let plain = plain.into_body().into_vec().await.unwrap();
            for coding in ["br", "gzip"] {
                let packed = ask(name, "*/*", coding).await;
                assert_eq!(packed.header(CONTENT_ENCODING), Some(coding), "{name}");
                assert!(packed.into_body().into_vec().await.unwrap().len() < plain.len());
            }
        }
    }
}
