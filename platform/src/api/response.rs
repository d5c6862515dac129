//! Responses of the `/Accounts` API. Success and failure both use HTTP 200, unless the application
//! enables semantic statuses (docs/spec/RESOLUTIONS.md, HTTP status).

use poem::http::{HeaderName, StatusCode, header};
use poem::{Error, IntoResponse, Response};
use poem_openapi::ApiResponse;
use poem_openapi::registry::{MetaHeader, MetaMediaType, MetaResponse, MetaResponses, Registry};
use poem_openapi::types::{ToJSON, Type};
use yunling_app::AppError;

use super::language::localized;

/// Marks a response as replayed from an earlier request.
pub(in crate::api) const REPLAYED_HEADER: HeaderName =
    HeaderName::from_static("idempotent-replayed");

/// A response body that can report an error.
pub(in crate::api) trait FromAppError {
    fn from_error(error: &AppError) -> Self;
}

pub(in crate::api) struct PublishedResponse<T> {
    status: StatusCode,
    retry_after_s: Option<u32>,
    replayed: bool,
    body: T,
}

impl<T> PublishedResponse<T> {
    pub(in crate::api) fn ok(body: T) -> Self {
        Self { status: StatusCode::OK, retry_after_s: None, replayed: false, body }
    }

    /// A failure with a prepared body.
    pub(in crate::api) fn with_error_body(body: T, error: &AppError) -> Self {
        Self { retry_after_s: error.retry_after_s, ..Self::ok(body) }
    }

    /// Uses the error code's HTTP status, for applications that enable semantic statuses.
    pub(in crate::api) fn with_semantic_status(mut self, error: &AppError) -> Self {
        self.status = StatusCode::from_u16(error.code.http_status)
            .unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        self
    }

    /// Sets whether the response is replayed from an earlier request.
    pub(in crate::api) fn with_replayed(mut self, replayed: bool) -> Self {
        self.replayed = replayed;
        self
    }
}

impl<T: FromAppError> PublishedResponse<T> {
    pub(in crate::api) fn from_error(error: &AppError) -> Self {
        Self::with_error_body(T::from_error(error), error)
    }
}

/// Returns the localised detail, prefixed with the field name unless it already contains it.
pub(in crate::api) fn error_detail(error: &AppError) -> String {
    let detail = localized(&error.detail);
    match &error.field {
        Some(field) if !detail.contains(field.as_str()) => format!("{field}: {detail}"),
        _ => detail,
    }
}

/// For operations whose success response has another type.
impl<T: ToJSON + Send> From<PublishedResponse<T>> for Error {
    fn from(response: PublishedResponse<T>) -> Self {
        Self::from_response(response.into_response())
    }
}

impl<T: ToJSON + Send> IntoResponse for PublishedResponse<T> {
    fn into_response(self) -> Response {
        let mut response =
            poem::web::Json(self.body.to_json()).with_status(self.status).into_response();
        if let Some(seconds) = self.retry_after_s {
            response.headers_mut().insert(header::RETRY_AFTER, seconds.into());
        }
        if self.replayed {
            response
                .headers_mut()
                .insert(REPLAYED_HEADER, header::HeaderValue::from_static("true"));
        }
        response
    }
}

impl<T: Type + ToJSON> ApiResponse for PublishedResponse<T> {
    fn meta() -> MetaResponses {
        let content =
            || vec![MetaMediaType { content_type: "application/json", schema: T::schema_ref() }];
        let header = |name: &str, description: &str| MetaHeader {
            name: name.to_owned(),
            description: Some(description.to_owned()),
            required: false,
            deprecated: false,
            schema: String::schema_ref(),
        };
        let headers = || {
            vec![
                header("Retry-After", "The number of seconds to wait before retrying."),
                header("X-Request-Id", "Identifies this request in the operator's log."),
            ]
        };
        let default_status = MetaResponse {
            description: "Success or failure, as shown by `statusCode`. The HTTP status is always 200 unless the application enables `semantic_status`.",
            status: Some(200),
            status_range: None,
            content: content(),
            headers: headers(),
        };
        let semantic = MetaResponse {
            description: "A failure with its error code's HTTP status, if the application enables `semantic_status`.",
            status: None,
            status_range: None,
            content: content(),
            headers: headers(),
        };
        MetaResponses { responses: vec![default_status, semantic] }
    }

    fn register(registry: &mut Registry) {
        T::register(registry);
    }
}

#[cfg(test)]
mod tests {
    use yunling_domain::error_code::BAD_NUMBER;

    use super::*;

    #[test]
    fn the_detail_names_the_field_once() {
        let detail =
            |field: &str, text: &str| error_detail(&AppError::field(BAD_NUMBER, field, text));
        assert_eq!(
            detail("contents[0].lang", "expected zh or en"),
            "contents[0].lang: expected zh or en"
        );
        assert_eq!(detail("contents", "missing contents"), "missing contents");
    }
}
