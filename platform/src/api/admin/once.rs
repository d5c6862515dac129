//! Requests that happen once, however often they are sent with the same `Idempotency-Key`: how the key
//! is read together with its request, and how the answer says that it is an earlier one's.

use poem::http::header::HeaderValue;
use poem::{IntoResponse, Response};
use poem_openapi::ApiResponse;
use poem_openapi::registry::{MetaHeader, MetaResponses, Registry};
use poem_openapi::types::{ToJSON, Type as _};
use serde_json::json;
use yunling_app::AppError;
use yunling_app::requests::idempotency::{Idempotency, Once};

use crate::api::answer::REPLAYED;
use crate::api::idempotency_key::IdempotencyKey;

/// The key together with all that makes its request: what the path names, and the body. Of the body
/// counts what was understood, not how it was written.
///
/// # Errors
/// As of [`IdempotencyKey::of`].
pub(super) fn keyed(
    key: &IdempotencyKey,
    named: &str,
    body: &impl ToJSON,
) -> Result<Option<Idempotency>, AppError> {
    key.of(json!([named, body.to_json()]).to_string().as_bytes())
}

/// An answer that may be an earlier request's.
pub(super) struct OnceAnswer<R> {
    answer: R,
    replayed: bool,
}

impl<R> OnceAnswer<R> {
    /// What a use case came to, as it is answered.
    pub(super) fn of<T>(once: Once<T>, answer: impl FnOnce(T) -> R) -> Self {
        let Once { outcome, replayed } = once;
        Self { answer: answer(outcome), replayed }
    }
}

impl<R: IntoResponse> IntoResponse for OnceAnswer<R> {
    fn into_response(self) -> Response {
        let mut response = self.answer.into_response();
        if self.replayed {
            response.headers_mut().insert(REPLAYED, HeaderValue::from_static("true"));
        }
        response
    }
}

impl<R: ApiResponse> ApiResponse for OnceAnswer<R> {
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

/// How the description tells of the mark.
pub(super) fn replayed_header() -> MetaHeader {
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
