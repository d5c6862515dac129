//! The API reference viewer at `/docs`. Scalar is embedded and loads nothing from other hosts.

use std::sync::LazyLock;

use poem::endpoint::make_sync;
use poem::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, VARY};
use poem::{Endpoint, Request, Response};
use yunling_domain::Lang;

use super::{chinese, generators, spec};
use crate::api::language::user_language;

/// Forbids other hosts and framing.
const CSP: &str = "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data: blob:; \
                      font-src 'self' data:; worker-src 'self' blob:; object-src 'none'; base-uri 'none'; \
                      frame-ancestors 'none'";

/// `GET /docs`, in the language of `?lang=`, or otherwise the browser's.
pub(in crate::api) fn page() -> impl Endpoint<Output = Response> {
    make_sync(|request| {
        let labels =
            match lang_from_query(&request).unwrap_or_else(|| user_language(request.headers())) {
                Lang::Zh => ["zh", "接口文档", "en", "English"],
                Lang::En => ["en", "API reference", "zh", "中文"],
            };
        let replacements = ["{lang}", "{title}", "{other}", "{other name}"].into_iter().zip(labels);
        let page = include_str!("viewer.html").to_owned();
        Response::builder()
            .content_type("text/html; charset=utf-8")
            .header(CONTENT_SECURITY_POLICY, CSP)
            .header(VARY, "Accept-Language")
            .body(
                replacements
                    .fold(page, |page, (placeholder, label)| page.replace(placeholder, label)),
            )
    })
}

/// `GET /docs/openapi.json`: the document for the viewer, in Chinese with `?lang=zh`.
pub(in crate::api) fn document() -> impl Endpoint<Output = Response> {
    static ENGLISH: LazyLock<String> = LazyLock::new(|| document_text(Lang::En));
    static CHINESE: LazyLock<String> = LazyLock::new(|| document_text(Lang::Zh));
    make_sync(|request| {
        let text = if lang_from_query(&request) == Some(Lang::Zh) { &CHINESE } else { &ENGLISH };
        Response::builder().content_type("application/json; charset=utf-8").body(text.as_str())
    })
}

fn document_text(lang: Lang) -> String {
    let mut document = spec();
    generators::restore_defaults(&mut document);
    if lang == Lang::Zh {
        chinese::translate(&mut document);
    }
    // The viewer expects callbacks in `webhooks`, as in OpenAPI 3.1.
    document["webhooks"] = document["x-webhooks"].take();
    document.to_string()
}

fn lang_from_query(request: &Request) -> Option<Lang> {
    request.uri().query()?.split('&').find_map(|pair| match pair {
        "lang=zh" => Some(Lang::Zh),
        "lang=en" => Some(Lang::En),
        _ => None,
    })
}

/// `GET /docs/scalar.js`
pub(in crate::api) fn script() -> impl Endpoint<Output = Response> {
    static SCRIPT: LazyLock<String> = LazyLock::new(script_text);
    make_sync(|_| {
        Response::builder()
            .content_type("text/javascript; charset=utf-8")
            .header(CACHE_CONTROL, "public, max-age=3600")
            .body(SCRIPT.as_str())
    })
}

/// `GET /docs/docs.css`: the stylesheet of the other pages.
pub(in crate::api) fn style() -> impl Endpoint<Output = Response> {
    file("text/css; charset=utf-8", include_str!("docs.css"))
}

/// `GET /docs/docs.js`: the buttons that copy a command.
pub(in crate::api) fn copy_script() -> impl Endpoint<Output = Response> {
    file("text/javascript; charset=utf-8", include_str!("docs.js"))
}

fn file(content_type: &'static str, text: &'static str) -> impl Endpoint<Output = Response> {
    make_sync(move |_| {
        Response::builder().content_type(content_type).header(CACHE_CONTROL, "no-cache").body(text)
    })
}

/// Extracts the Scalar script from poem-openapi's own page, the only form in which it is exposed.
/// That page would show the document without our additions.
fn script_text() -> String {
    let page = crate::api::service().scalar_html();
    let (_, from_script) = page.rsplit_once("<script charset=\"UTF-8\">").unwrap_or_default();
    let (script, _) = from_script.rsplit_once("</script>").unwrap_or_default();
    script.to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn extracts_the_whole_script() {
        let script = script_text();
        assert!(script.len() > 1_000_000, "{} bytes", script.len());
        assert!(!script.contains("<!doctype html>\n<html>\n  <head>\n    <title>Scalar"));
    }
}
