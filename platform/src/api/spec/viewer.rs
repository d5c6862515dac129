//! The viewer of the description at `/docs`: Scalar, embedded, loading nothing from elsewhere.

use std::sync::LazyLock;

use poem::endpoint::make_sync;
use poem::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, VARY};
use poem::{Endpoint, Request, Response};
use yunling_domain::Lang;

use super::{chinese, spec};
use crate::api::language::language;

/// Nothing from another host, and nobody may frame it.
const POLICY: &str = "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data: blob:; \
                      font-src 'self' data:; worker-src 'self' blob:; object-src 'none'; base-uri 'none'; \
                      frame-ancestors 'none'";

/// `GET /docs`, in the language of `?lang=` or else of the browser.
pub(in crate::api) fn page() -> impl Endpoint<Output = Response> {
    make_sync(|request| {
        let words = match chosen(&request).unwrap_or_else(|| language(request.headers())) {
            Lang::Zh => ["zh", "接口文档", "en", "English"],
            Lang::En => ["en", "API reference", "zh", "中文"],
        };
        let marks = ["{lang}", "{title}", "{other}", "{other name}"].into_iter().zip(words);
        let page = include_str!("viewer.html").to_owned();
        Response::builder()
            .content_type("text/html; charset=utf-8")
            .header(CONTENT_SECURITY_POLICY, POLICY)
            .header(VARY, "Accept-Language")
            .body(marks.fold(page, |page, (mark, word)| page.replace(mark, word)))
    })
}

/// `GET /docs/openapi.json`: the document for the viewer, in Chinese with `?lang=zh`.
pub(in crate::api) fn document() -> impl Endpoint<Output = Response> {
    static ENGLISH: LazyLock<String> = LazyLock::new(|| document_text(Lang::En));
    static CHINESE: LazyLock<String> = LazyLock::new(|| document_text(Lang::Zh));
    make_sync(|request| {
        let text = if chosen(&request) == Some(Lang::Zh) { &CHINESE } else { &ENGLISH };
        Response::builder().content_type("application/json; charset=utf-8").body(text.as_str())
    })
}

fn document_text(lang: Lang) -> String {
    let mut document = spec();
    if lang == Lang::Zh {
        chinese::translate(&mut document);
    }
    // The viewer looks for callbacks where OpenAPI 3.1 has them.
    document["webhooks"] = document["x-webhooks"].take();
    document.to_string()
}

fn chosen(request: &Request) -> Option<Lang> {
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

/// `GET /docs/docs.css`: the look of the other pages.
pub(in crate::api) fn style() -> impl Endpoint<Output = Response> {
    file("text/css; charset=utf-8", include_str!("docs.css"))
}

/// `GET /docs/docs.js`: the buttons that copy a command.
pub(in crate::api) fn copying() -> impl Endpoint<Output = Response> {
    file("text/javascript; charset=utf-8", include_str!("docs.js"))
}

fn file(kind: &'static str, text: &'static str) -> impl Endpoint<Output = Response> {
    make_sync(move |_| {
        Response::builder().content_type(kind).header(CACHE_CONTROL, "no-cache").body(text)
    })
}

/// The script that poem-openapi carries; it gives it out only inside a page of its own, which would
/// hold the description without what we add to it.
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
    fn the_script_is_found_whole() {
        let script = script_text();
        assert!(script.len() > 1_000_000, "{} bytes", script.len());
        assert!(!script.contains("<!doctype html>\n<html>\n  <head>\n    <title>Scalar"));
    }
}
