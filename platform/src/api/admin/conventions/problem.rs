//! Admin API errors as RFC 9457 problems. A 5xx has the error code and the request ID, but no
//! internal details.

use std::fmt;

use poem::http::{StatusCode, header};
use poem::{Error, IntoResponse as _, Response};
use poem_openapi::registry::{MetaMediaType, MetaResponse, MetaResponses, Registry};
use poem_openapi::types::{ToJSON as _, Type as _};
use poem_openapi::{ApiResponse, Object};
use yunling_app::AppError;
use yunling_domain::{Lang, i18n};

use crate::api::language::title;
use crate::http::RequestId;

const CONTENT_TYPE: &str = "application/problem+json";

/// An error response of the admin API.
#[derive(Debug)]
pub(crate) struct Problem(pub(in crate::api) AppError);

/// An error response (RFC 9457).
#[derive(Debug, Object)]
#[oai(rename = "Problem", skip_serializing_if_is_none)]
struct Body {
    /// The error's URL in the error catalogue.
    #[oai(rename = "type")]
    kind: String,
    /// The error's title: in Chinese if `Accept-Language` prefers it, otherwise in English.
    title: String,
    /// The HTTP status.
    status: u16,
    /// The stable error name.
    code: String,
    /// The five-digit error code.
    #[oai(rename = "errorCode")]
    error_code: String,
    /// What was wrong and what was expected, in the same language as `title`.
    detail: Option<String>,
    /// The invalid parameter or field.
    field: Option<String>,
    /// The page that explains how to fix the error.
    docs: Option<String>,
    /// Identifies this request in the operator's log.
    #[oai(rename = "requestId")]
    request_id: String,
    /// For `target_unavailable`: `unknown`, `signed_out`, `paused`, `busy`, `unreachable` or
    /// `no_call`.
    cause: Option<String>,
}

impl Problem {
    pub(in crate::api) fn response(&self, id: &RequestId, lang: Lang) -> Response {
        let code = self.0.code;
        let status =
            StatusCode::from_u16(code.http_status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        let is_server_error = status.is_server_error();
        let docs = format!("/docs/errors#{}", code.name);
        let title = title(code, lang);
        let body = Body {
            kind: docs.clone(),
            title: title.to_owned(),
            status: status.as_u16(),
            code: code.name.to_owned(),
            error_code: format!("{:05}", code.number),
            detail: (!is_server_error).then(|| i18n::translate(&self.0.detail, lang)),
            field: self.0.field.clone().filter(|_| !is_server_error),
            docs: (!is_server_error).then_some(docs),
            request_id: id.to_string(),
            cause: self.0.cause.map(str::to_owned),
        };
        let mut response = poem::web::Json(body.to_json())
            .with_status(status)
            .with_content_type(CONTENT_TYPE)
            .into_response();
        let headers = response.headers_mut();
        headers.insert(header::VARY, header::HeaderValue::from_static("Accept-Language"));
        if let Some(seconds) = self.0.retry_after_s {
            headers.insert(header::RETRY_AFTER, seconds.into());
        }
        if status == StatusCode::UNAUTHORIZED {
            // Not `Basic`, which would make a browser open its own login dialog over our pages.
            headers.insert(
                header::WWW_AUTHENTICATE,
                header::HeaderValue::from_static("Bearer realm=\"yunling\""),
            );
        }
        response
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl std::error::Error for Problem {}

impl From<AppError> for Problem {
    fn from(error: AppError) -> Self {
        Self(error)
    }
}

/// Passes the problem unchanged to the middleware that knows the request ID.
impl From<Problem> for Error {
    fn from(problem: Problem) -> Self {
        let status = StatusCode::from_u16(problem.0.code.http_status)
            .unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        Self::new(problem, status)
    }
}

impl ApiResponse for Problem {
    fn meta() -> MetaResponses {
        let response = |status: Option<u16>, description| MetaResponse {
            description,
            status,
            status_range: None,
            content: vec![MetaMediaType { content_type: CONTENT_TYPE, schema: Body::schema_ref() }],
            headers: vec![],
        };
        MetaResponses {
            responses: vec![
                response(
                    Some(400),
                    "A parameter or field is missing or invalid. `field` names it.",
                ),
                response(Some(401), "The credential is missing, invalid or expired."),
                response(
                    Some(403),
                    "The credential lacks the required scope, or the account is suspended.",
                ),
                response(Some(404), "The resource does not exist or belongs to another account."),
                response(None, "Any other failure."),
            ],
        }
    }

    fn register(registry: &mut Registry) {
        Body::register(registry);
    }
}
