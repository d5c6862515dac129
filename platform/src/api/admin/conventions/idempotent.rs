//! Idempotent admin requests: binds an `Idempotency-Key` to its request, and marks replayed
//! responses.

use poem::http::header::HeaderValue;
use poem::{IntoResponse, Response};
use poem_openapi::ApiResponse;
use poem_openapi::registry::{MetaHeader, MetaResponses, Registry};
use poem_openapi::types::{ToJSON, Type as _};
use serde_json::json;
use yunling_app::AppError;
use yunling_app::requests::idempotency::{Idempotency, IdempotentOutcome};

use crate::api::idempotency_key::IdempotencyKey;
use crate::api::response::REPLAYED_HEADER;

/// Combines the key with the path parameters and the parsed body, so the body's formatting does not
/// matter.
///
/// # Errors
/// Those of [`IdempotencyKey::for_body`].
pub(crate) fn request_key(
    key: &IdempotencyKey,
    path_params: &str,
    body: &impl ToJSON,
) -> Result<Option<Idempotency>, AppError> {
    key.for_body(json!([path_params, body.to_json()]).to_string().as_bytes())
}

/// A response that may be replayed from an earlier request.
pub(crate) struct IdempotentResponse<R> {
    inner: R,
    replayed: bool,
}

impl<R> IdempotentResponse<R> {
    /// Builds the response from a use case's outcome.
    pub(crate) fn new<T>(result: IdempotentOutcome<T>, to_response: impl FnOnce(T) -> R) -> Self {
        let IdempotentOutcome { outcome, replayed } = result;
        Self { inner: to_response(outcome), replayed }
    }
}

impl<R: IntoResponse> IntoResponse for IdempotentResponse<R> {
    fn into_response(self) -> Response {
        let mut response = self.inner.into_response();
        if self.replayed {
            response.headers_mut().insert(REPLAYED_HEADER, HeaderValue::from_static("true"));
        }
        response
    }
}

impl<R: ApiResponse> ApiResponse for IdempotentResponse<R> {
    fn meta() -> MetaResponses {
        let mut meta = R::meta();
        for response in &mut meta.responses {
            response.headers.push(replayed_header());
        }
        meta
    }

    fn register(registry: &mut Registry) {
        R::register(registry);
    }
}

/// Returns the OpenAPI description of the replay header.
pub(crate) fn replayed_header() -> MetaHeader {
    MetaHeader {
        name: "Idempotent-Replayed".to_owned(),
        description: Some(
            "`true` if this response is replayed from an earlier request with the same `Idempotency-Key`."
                .to_owned(),
        ),
        required: false,
        deprecated: false,
        schema: String::schema_ref(),
    }
}
