//! Recordings as responses, whole or by byte range.

use poem::{Body, IntoResponse, Response};
use poem_openapi::ApiResponse;
use poem_openapi::registry::{MetaResponses, Registry};
use yunling_app::recordings::RecordingDownload;

use super::file_headers::{self, FileHeaders};

const MEDIA_TYPE: &str = "audio/wav";

pub(crate) struct RecordingResponse(pub(crate) RecordingDownload);

impl RecordingResponse {
    /// Returns the status and headers without the body, for HEAD.
    pub(crate) fn head(&self) -> Response {
        let download = &self.0;
        let head = FileHeaders {
            name: &download.name,
            media_type: MEDIA_TYPE,
            disposition: "inline",
            total_bytes: download.total_bytes,
            range: download.byte_range,
            length: download.length(),
        };
        head.response()
    }
}

impl IntoResponse for RecordingResponse {
    fn into_response(self) -> Response {
        let mut response = self.head();
        response.set_body(Body::from_async_read(self.0.bytes));
        response
    }
}

impl ApiResponse for RecordingResponse {
    fn meta() -> MetaResponses {
        file_headers::openapi_responses(
            &[MEDIA_TYPE],
            "WAV, 16 bits, 8 kHz: the caller in the left channel, the others in the right.",
        )
    }

    fn register(_: &mut Registry) {}
}
