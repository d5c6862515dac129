//! Audio files as request bodies. Any media type is accepted, because the format is detected from
//! the content. A permit is taken before the first byte is read, which bounds the memory of
//! uploads.

use std::sync::Arc;

use poem::{Request, RequestBody, Result};
use poem_openapi::payload::{Binary, Payload as _};
use poem_openapi::registry::{MetaMediaType, MetaRequest, Registry};
use poem_openapi::{ApiExtractor, ApiExtractorType, ExtractParamOptions};
use yunling_app::media::import::UploadPermit;
use yunling_app::requests::multipart;
use yunling_app::{App, AppError};
use yunling_domain::error_code::{BODY_TOO_LARGE, INTERNAL};

use crate::api::admin::Problem;
use crate::api::body;

/// A file of at most `media.max_upload_mib`, with its upload permit.
pub(crate) struct AudioBody {
    pub(crate) bytes: Arc<[u8]>,
    /// Released when the upload ends.
    pub(crate) _permit: UploadPermit,
}

impl<'a> ApiExtractor<'a> for AudioBody {
    const TYPES: &'static [ApiExtractorType] = &[ApiExtractorType::RequestObject];
    type ParamType = ();
    type ParamRawType = ();

    fn register(_: &mut Registry) {}

    fn request_meta() -> Option<MetaRequest> {
        let content = ["audio/*", "application/octet-stream"].map(|content_type| MetaMediaType {
            content_type,
            schema: Binary::<Vec<u8>>::schema_ref(),
        });
        Some(MetaRequest { description: None, content: content.into(), required: true })
    }

    async fn from_request(
        request: &'a Request,
        body: &mut RequestBody,
        _: ExtractParamOptions<()>,
    ) -> Result<Self> {
        let app = request.data::<App>().ok_or_else(|| Problem(AppError::new(INTERNAL)))?;
        let max_bytes = app.settings().media.max_upload_bytes();
        let permit = app.import_limiter().try_acquire().map_err(Problem)?;
        let bytes = body::read(body.take()?, max_bytes).await.map_err(|error| {
            Problem(match error.code {
                BODY_TOO_LARGE => AppError::field(
                    BODY_TOO_LARGE,
                    "body",
                    format!("expected a file of at most {max_bytes} bytes (media.max_upload_mib)"),
                ),
                _ => error,
            })
        })?;
        let file = multipart::extract_file(&bytes).map_err(Problem)?;
        Ok(Self { bytes: file.into(), _permit: permit })
    }
}
