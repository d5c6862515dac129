//! The page that explains every error code, generated from the error table.

use std::fmt::Write as _;
use std::sync::LazyLock;

use poem::endpoint::make_sync;
use poem::http::header::CONTENT_SECURITY_POLICY;
use poem::{Endpoint, Response};
use yunling_domain::error_code::ALL;

use crate::api::guides::CSP;

/// `GET /docs/errors`
pub(in crate::api) fn page() -> impl Endpoint<Output = Response> {
    static PAGE: LazyLock<String> = LazyLock::new(render);
    make_sync(|_| {
        Response::builder()
            .content_type("text/html; charset=utf-8")
            .header(CONTENT_SECURITY_POLICY, CSP)
            .body(PAGE.as_str())
    })
}

/// The texts are our own, so only `&` and `<` need escaping.
fn render() -> String {
    let mut rows = String::new();
    for code in ALL {
        let [zh, en, advice_zh, advice_en] =
            [code.zh, code.en, code.what_to_do_zh, code.what_to_do_en].map(escape_html);
        let (number, name, status_code, status) =
            (code.number, code.name, code.status_code, code.http_status);
        let result = write!(
            rows,
            "<tr id=\"{name}\"><td><b id=\"{number:05}\">{number:05}</b><br><code>{name}</code><td><code>{status_code}</code><td>{status}\
             <td>{zh}<br><small>{en}</small><td>{advice_zh}<br><small>{advice_en}</small>"
        );
        result.expect("writing to a String cannot fail");
    }
    include_str!("errors.html").replace("{rows}", &rows)
}

fn escape_html(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_code_has_its_row_and_anchors() {
        let page = render();
        for code in ALL {
            let (name, number) = (code.name, code.number);
            // Problems link by name, and the request log by number.
            let row = format!("<tr id=\"{name}\"><td><b id=\"{number:05}\">");
            assert!(page.contains(&row), "{name}");
        }
        assert!(!page.contains("{rows}"));
    }
}
