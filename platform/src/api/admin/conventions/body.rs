//! JSON request bodies of the admin API, with a size limit. Errors are reported as problems.

use poem::{Request, RequestBody, Result};
use poem_openapi::registry::{MetaMediaType, MetaRequest, Registry};
use poem_openapi::types::ParseFromJSON;
use poem_openapi::{ApiExtractor, ApiExtractorType, ExtractParamOptions};
use serde_json::Value;
use yunling_app::AppError;
use yunling_app::requests::json_body;
use yunling_domain::error_code::BAD_PARAMETER;

use super::schema_mismatch;
use crate::api::admin::Problem;
use crate::api::body;

/// A body of at most `LIMIT` bytes.
pub(crate) struct JsonBody<T, const LIMIT: usize = { body::MAX_REQUEST_BYTES }>(pub(crate) T);

impl<'a, T: ParseFromJSON, const LIMIT: usize> ApiExtractor<'a> for JsonBody<T, LIMIT> {
    const TYPES: &'static [ApiExtractorType] = &[ApiExtractorType::RequestObject];
    type ParamType = ();
    type ParamRawType = ();

    fn register(registry: &mut Registry) {
        T::register(registry);
    }

    fn request_meta() -> Option<MetaRequest> {
        let content = MetaMediaType { content_type: "application/json", schema: T::schema_ref() };
        Some(MetaRequest { description: None, content: vec![content], required: T::IS_REQUIRED })
    }

    async fn from_request(
        _: &'a Request,
        body: &mut RequestBody,
        _: ExtractParamOptions<()>,
    ) -> Result<Self> {
        let bytes = body::read_json(body.take()?, LIMIT).await.map_err(Problem)?;
        parse(&bytes).map(Self).map_err(|error| Problem(error).into())
    }
}

/// An empty body means `{}`.
pub(crate) fn parse<T: ParseFromJSON>(bytes: &[u8]) -> Result<T, AppError> {
    let bytes = if bytes.is_empty() { b"{}" } else { bytes };
    let parse_value = || json_body::parse::<Value>(bytes);
    let error = match T::parse_from_json(Some(parse_value()?)) {
        Ok(body) => return Ok(body),
        Err(error) => error.into_message(),
    };
    // Parse again, to avoid cloning every valid body.
    Err(match schema_mismatch::find::<T>(&parse_value()?) {
        Some(mismatch) if !mismatch.field.is_empty() => AppError::field(
            BAD_PARAMETER,
            mismatch.field,
            format!("expected {}", mismatch.expected),
        ),
        _ => AppError::new(BAD_PARAMETER).with_detail(error),
    })
}
