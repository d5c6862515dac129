//! Files by signed links, for people and programs without credentials. Failures are said in plain
//! words: a person reads them.

use poem::Response;
use poem::http::header::CONTENT_RANGE;
use poem::http::{HeaderValue, StatusCode};
use serde::Deserialize;
use yunling_app::AppError;
use yunling_domain::error_code::RANGE_NOT_SATISFIABLE;

/// What stands behind a link's path.
#[derive(Debug, Default, Deserialize)]
pub(super) struct Signed {
    pub(super) expires: Option<String>,
    pub(super) signature: Option<String>,
}

/// A refusal, and the file's length where a range of it cannot be given.
pub(super) type Refused = (AppError, Option<u64>);

/// In both languages, with what is wrong this time, and the code for whoever asks us.
pub(super) fn told(refusal: &AppError, whole: Option<u64>) -> Response {
    let code = refusal.code;
    let status =
        StatusCode::from_u16(code.http_status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    let is_usual = refusal.detail == code.en;
    let detail = if is_usual { String::new() } else { format!("{}\n", refusal.detail) };
    let text = format!(
        "{}\n{}\n\n{}\n{detail}{}\n\n{:05} {}\n",
        code.zh, code.what_to_do_zh, code.en, code.what_to_do_en, code.number, code.name
    );
    let mut response =
        Response::builder().status(status).content_type("text/plain; charset=utf-8").body(text);
    let headers = response.headers_mut();
    if let Some(whole) = whole.filter(|_| code == RANGE_NOT_SATISFIABLE) {
        let range = format!("bytes */{whole}");
        headers.insert(CONTENT_RANGE, HeaderValue::try_from(range).expect("digits are ASCII"));
    }
    response
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use yunling_domain::error_code::RECORDING_STORE_UNAVAILABLE;

    use super::*;

    #[tokio::test]
    async fn a_page_says_what_is_wrong_this_time() {
        let usual = AppError::new(RECORDING_STORE_UNAVAILABLE);
        let lines = async |refusal: &AppError| {
            let page = told(refusal, None).into_body().into_string().await.unwrap();
            page.lines().map(str::to_owned).collect::<Vec<_>>()
        };
        let mut expected = lines(&usual).await;
        expected.insert(4, "the file lies on node 10001".to_owned());
        let refusal = usual.with_detail("the file lies on node 10001");
        assert_eq!(lines(&refusal).await, expected);
    }
}
