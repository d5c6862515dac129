//! Signed file links, for clients without credentials. Errors are plain text, because a person
//! reads them.

use poem::Response;
use poem::http::header::CONTENT_RANGE;
use poem::http::{HeaderValue, StatusCode};
use serde::Deserialize;
use yunling_app::AppError;
use yunling_domain::error_code::RANGE_NOT_SATISFIABLE;

/// The query parameters of a signed link.
#[derive(Debug, Default, Deserialize)]
pub(crate) struct SignedParams {
    pub(crate) expires: Option<String>,
    pub(crate) signature: Option<String>,
}

/// An error, and the file's length for an unsatisfiable range.
pub(crate) type LinkError = (AppError, Option<u64>);

/// Renders an error in both languages, with its detail and a code to quote to support.
pub(crate) fn error_page(error: &AppError, total_bytes: Option<u64>) -> Response {
    let code = error.code;
    let status =
        StatusCode::from_u16(code.http_status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    let is_default_detail = error.detail == code.en;
    let detail = if is_default_detail { String::new() } else { format!("{}\n", error.detail) };
    let text = format!(
        "{}\n{}\n\n{}\n{detail}{}\n\n{:05} {}\n",
        code.zh, code.what_to_do_zh, code.en, code.what_to_do_en, code.number, code.name
    );
    let mut response =
        Response::builder().status(status).content_type("text/plain; charset=utf-8").body(text);
    let headers = response.headers_mut();
    if let Some(total_bytes) = total_bytes.filter(|_| code == RANGE_NOT_SATISFIABLE) {
        let range = format!("bytes */{total_bytes}");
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
    async fn error_page_includes_specific_detail() {
        let default_error = AppError::new(RECORDING_STORE_UNAVAILABLE);
        let lines = async |error: &AppError| {
            let page = error_page(error, None).into_body().into_string().await.unwrap();
            page.lines().map(str::to_owned).collect::<Vec<_>>()
        };
        let mut expected = lines(&default_error).await;
        expected.insert(4, "the file is on node 10001".to_owned());
        let error = default_error.with_detail("the file is on node 10001");
        assert_eq!(lines(&error).await, expected);
    }
}
