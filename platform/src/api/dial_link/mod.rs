//! `GET /dial-link`: the page behind a click-to-dial link (docs/reference/click-to-dial.md).
//!
//! Chat and mail programs fetch links and may run their scripts, so only the page's button dials.

use poem::endpoint::make_sync;
use poem::http::StatusCode;
use poem::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, REFERRER_POLICY};
use poem::web::Data;
use poem::{Endpoint, Request, Response, handler};
use yunling_app::outbound::click_to_call::link::{self, LinkedCall};
use yunling_app::{App, AppError};
use yunling_domain::Lang;
use yunling_domain::error_code::{ALL, ErrorCode, TOKEN_EXPIRED, UNAUTHORIZED};

use super::language::{title, user_language};

/// Forbids framing, so that another page cannot trick a user into pressing the button.
const CSP: &str = "default-src 'self'; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; \
                   frame-ancestors 'none'";

#[handler]
pub(super) fn page(request: &Request, app: Data<&App>) -> Response {
    let lang = user_language(request.headers());
    let query = request.uri().query().unwrap_or_default();
    let token = query.split('&').find_map(|pair| pair.strip_prefix("token=")).unwrap_or_default();
    let (status, content) = match link::read(&app, token) {
        Ok(call) => (StatusCode::OK, call_html(&call, token, lang)),
        Err(error) if error.code == TOKEN_EXPIRED => (StatusCode::GONE, error_html(&error, lang)),
        Err(error) => (StatusCode::FORBIDDEN, error_html(&error, lang)),
    };
    let html = include_str!("page.html")
        .replace("{lang}", choose(lang, "zh", "en"))
        .replace("{title}", choose(lang, "点击拨号", "Click to dial"))
        .replace("{content}", &content);
    Response::builder()
        .status(status)
        .content_type("text/html; charset=utf-8")
        .header(CONTENT_SECURITY_POLICY, CSP)
        .header(CACHE_CONTROL, "no-store")
        .header(REFERRER_POLICY, "strict-origin")
        .body(html)
}

/// `GET /dial-link.js`
pub(super) fn script() -> impl Endpoint<Output = Response> {
    make_sync(|_| {
        Response::builder()
            .content_type("text/javascript; charset=utf-8")
            .body(include_str!("page.js"))
    })
}

fn choose(lang: Lang, zh: &'static str, en: &'static str) -> &'static str {
    match lang {
        Lang::Zh => zh,
        Lang::En => en,
    }
}

/// No value needs escaping: the token has been verified, and it holds parsed numbers and IDs.
fn call_html(call: &LinkedCall, token: &str, lang: Lang) -> String {
    let LinkedCall { account, application, caller, callee } = call;
    let hint = choose(lang, "系统将先呼叫您的电话：", "Your phone rings first: ");
    let label = choose(lang, "呼叫", "Call");
    let errors: serde_json::Value =
        ALL.iter().map(|code| (code.number.to_string(), error_title(*code, lang))).collect();
    format!(
        r#"<h1>{callee}</h1>
<p>{hint}{caller}</p>
<button data-dial="{callee}" autofocus>{label}</button>
<p role="status"></p>
<script type="application/json" id="errors">{errors}</script>
<script src="/dial-link.js" type="module"></script>
<script src="/dial.js" defer data-account="{account}" data-application="{application}" data-token="{token}"></script>"#
    )
}

fn error_title(code: ErrorCode, lang: Lang) -> &'static str {
    match code {
        code if code == TOKEN_EXPIRED => choose(lang, "链接已过期", "This link has expired"),
        code if code == UNAUTHORIZED => choose(lang, "链接无效", "This link is not valid"),
        code => title(code, lang),
    }
}

fn error_html(error: &AppError, lang: Lang) -> String {
    let heading = error_title(error.code, lang);
    let advice = choose(
        lang,
        "请返回并刷新原页面，获取新的链接。",
        "Go back and reload the page to get a new link.",
    );
    format!("<h1>{heading}</h1><p>{advice}</p>")
}
