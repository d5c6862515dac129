//! `GET /dial.js`: adds click-to-dial to the phone numbers on a web page
//! (docs/reference/click-to-dial.md).

use std::io::Write as _;
use std::sync::LazyLock;

use flate2::Compression;
use flate2::write::GzEncoder;
use poem::endpoint::make_sync;
use poem::http::header::{
    ACCEPT_ENCODING, ACCESS_CONTROL_ALLOW_ORIGIN, CACHE_CONTROL, CONTENT_ENCODING, VARY,
};
use poem::{Endpoint, Request, Response};

use crate::http::accepts_encoding;

const SCRIPT: &str = include_str!("dial.js");

/// `None` if compression failed.
static GZIPPED: LazyLock<Option<Vec<u8>>> = LazyLock::new(|| {
    let mut gzipped = GzEncoder::new(Vec::new(), Compression::best());
    gzipped.write_all(SCRIPT.as_bytes()).ok()?;
    gzipped.finish().ok()
});

pub(crate) fn script() -> impl Endpoint<Output = Response> {
    make_sync(|request: Request| {
        let gzipped =
            GZIPPED.as_ref().filter(|_| accepts_encoding("gzip", request.header(ACCEPT_ENCODING)));
        let response = Response::builder()
            .content_type("text/javascript; charset=utf-8")
            .header(CACHE_CONTROL, "public, max-age=3600")
            .header(VARY, ACCEPT_ENCODING)
            // Lets a page pin the script's hash (Subresource Integrity).
            .header(ACCESS_CONTROL_ALLOW_ORIGIN, "*");
        match gzipped {
            Some(gzipped) => response.header(CONTENT_ENCODING, "gzip").body(gzipped.clone()),
            None => response.body(SCRIPT),
        }
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::io::Read as _;

    use poem::http::header::{ACCEPT_ENCODING, CONTENT_ENCODING, VARY};
    use poem::{Endpoint as _, Request};

    use super::{GZIPPED, SCRIPT, script};

    #[tokio::test]
    async fn gzipped_response_has_content_encoding() {
        for (accept_encoding, encoding) in [("gzip", Some("gzip")), ("identity", None)] {
            let request = Request::builder().header(ACCEPT_ENCODING, accept_encoding).finish();
            let response = script().get_response(request).await;
            assert_eq!(response.header(CONTENT_ENCODING), encoding, "{accept_encoding}");
            assert_eq!(response.header(VARY), Some("accept-encoding"), "{accept_encoding}");
            let body = response.into_body().into_vec().await.expect("a body");
            let is_gzipped = body == *GZIPPED.as_ref().expect("the gzipped script exists");
            assert_eq!(is_gzipped, encoding.is_some(), "{accept_encoding}");
        }
    }

    /// Returns the part of the script between two markers.
    fn between(from: &str, to: &str) -> &'static str {
        let (_, rest) = SCRIPT.split_once(from).expect("the script has the start marker");
        rest.split_once(to).expect("the script has the end marker").0
    }

    /// Each reason that the script can report has a message in both languages and is in the guide.
    #[test]
    fn every_reason_has_its_texts_and_is_documented() {
        let texts = between("texts = {\n", "},\n");
        let mut reasons = BTreeSet::new();
        for line in texts.lines() {
            let (name, translations) =
                line.trim().split_once(": ").expect("a reason and its messages");
            let translations = translations.trim_end_matches(',').replace('\'', "\"");
            let [en, zh]: [String; 2] =
                serde_json::from_str(&translations).expect("English and Chinese");
            assert!(!en.is_empty() && en.is_ascii(), "{name}: {en}");
            let is_chinese = |character| ('\u{4e00}'..='\u{9fff}').contains(&character);
            assert!(!zh.is_empty() && zh.chars().all(is_chinese), "{name}: {zh}");
            let guide = include_str!("../../../docs/reference/click-to-dial.md");
            assert!(guide.contains(&format!("| `{name}` | {en} | {zh} |")), "{name} is documented");
            assert!(reasons.insert(name), "{name} twice");
        }
        let reported_reasons = between("reason = ", ";\n");
        let reported_reasons = reported_reasons.split(['?', ':']).filter_map(|part| {
            let name = part.trim();
            name.strip_prefix('\'')?.strip_suffix('\'')
        });
        assert_eq!(
            reported_reasons.collect::<BTreeSet<_>>(),
            reasons,
            "the reported reasons match the reasons that have messages"
        );
    }

    #[test]
    fn the_script_is_small_and_loads_nothing() {
        let gzipped = GZIPPED.as_ref().expect("the gzipped script exists");
        assert!(gzipped.len() <= 2_048, "{} bytes", gzipped.len());
        let mut decompressed = String::new();
        flate2::read::GzDecoder::new(&**gzipped).read_to_string(&mut decompressed).expect("gzip");
        assert_eq!(decompressed, SCRIPT);
        assert!(SCRIPT.is_ascii());
        for forbidden in ["import(", "eval(", "innerHTML", "document.write", "http://", "https://"]
        {
            assert!(!SCRIPT.contains(forbidden), "{forbidden}");
        }
    }
}
