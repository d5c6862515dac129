//! Export files as responses, whole or by byte range.

use poem::{Body, IntoResponse, Response};
use poem_openapi::ApiResponse;
use poem_openapi::registry::{MetaResponses, Registry};
use yunling_app::cdrs::exports::Download;

use super::file_headers::{self, FileHeaders};

/// The media types that `yunling_app` uses, without parameters.
const MEDIA_TYPES: [&str; 3] = [
    "text/csv",
    "application/jsonl",
    "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
];

pub(crate) struct DownloadResponse(pub(crate) Download);

impl DownloadResponse {
    /// Returns the status and headers without the body, for HEAD.
    pub(crate) fn head(&self) -> Response {
        let download = &self.0;
        let head = FileHeaders {
            name: &download.name,
            media_type: download.media_type,
            disposition: "attachment",
            total_bytes: download.total_len,
            range: download.range,
            length: download.length(),
        };
        head.response()
    }
}

impl IntoResponse for DownloadResponse {
    fn into_response(self) -> Response {
        let mut response = self.head();
        response.set_body(Body::from_async_read(self.0.bytes));
        response
    }
}

impl ApiResponse for DownloadResponse {
    fn meta() -> MetaResponses {
        file_headers::openapi_responses(
            &MEDIA_TYPES,
            "The file, with the media type of its format.",
        )
    }

    fn register(_: &mut Registry) {}
}
