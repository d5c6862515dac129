//! Chooses the language of human-readable text from the request.

use poem::http::HeaderMap;
use poem::http::header::ACCEPT_LANGUAGE;
use poem::{FromRequest, Request, RequestBody, Result};
use yunling_domain::error_code::ErrorCode;
use yunling_domain::{Lang, i18n};

tokio::task_local! {
    static REQUEST_LANGUAGE: Lang;
}

/// Runs a request handler, within which [`localized`] translates into `lang`.
pub(crate) fn with_language<F: Future>(lang: Lang, handler: F) -> impl Future<Output = F::Output> {
    REQUEST_LANGUAGE.scope(lang, handler)
}

/// The current request's language. English outside a request, such as in a streamed body.
pub(super) fn request_language() -> Lang {
    REQUEST_LANGUAGE.try_with(|lang| *lang).unwrap_or(Lang::En)
}

/// Translates an English message into the current request's language.
pub(super) fn localized(message: impl AsRef<str>) -> String {
    i18n::translate(message.as_ref(), request_language())
}

/// Extracts the user's language; see [`user_language`].
pub(super) struct UserLanguage(pub(super) Lang);

impl<'a> FromRequest<'a> for UserLanguage {
    async fn from_request(request: &'a Request, _: &mut RequestBody) -> Result<Self> {
        Ok(Self(user_language(request.headers())))
    }
}

/// Returns Chinese, unless `Accept-Language` lists another language first.
pub(super) fn user_language(headers: &HeaderMap) -> Lang {
    let accept_language = headers.get(ACCEPT_LANGUAGE).and_then(|value| value.to_str().ok());
    if accept_language.is_none_or(|accept_language| accept_language.starts_with("zh")) {
        Lang::Zh
    } else {
        Lang::En
    }
}

/// Extracts the language of a problem's title; see [`problem_language`].
pub(super) struct ProblemLanguage(pub(super) Lang);

impl<'a> FromRequest<'a> for ProblemLanguage {
    async fn from_request(request: &'a Request, _: &mut RequestBody) -> Result<Self> {
        Ok(Self(problem_language(request.headers())))
    }
}

/// The supported language that `Accept-Language` ranks highest (RFC 9110, 12.5.4). The default is
/// English, because API clients rarely send the header.
pub(crate) fn problem_language(headers: &HeaderMap) -> Lang {
    let values = headers.get_all(ACCEPT_LANGUAGE).iter().filter_map(|value| value.to_str().ok());
    let (mut best, mut best_weight) = (Lang::En, 0.0_f32);
    for range in values.flat_map(|value| value.split(',')) {
        let range = range.to_ascii_lowercase();
        let (tag, weight) = range.split_once(';').unwrap_or((range.as_str(), "q=1"));
        let lang = match tag.trim().split('-').next() {
            Some("zh") => Lang::Zh,
            Some("en" | "*") => Lang::En,
            _ => continue,
        };
        let weight = weight.trim().trim_start_matches("q=").parse::<f32>().unwrap_or(0.0);
        if weight > best_weight {
            (best, best_weight) = (lang, weight);
        }
    }
    best
}

/// The title of an error code in this language.
pub(super) fn title(code: ErrorCode, lang: Lang) -> &'static str {
    match lang {
        Lang::Zh => code.zh,
        Lang::En => code.en,
    }
}
