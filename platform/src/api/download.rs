//! Exports as bodies: whole, or the part that is asked for.

use poem::{Body, IntoResponse, Response};
use poem_openapi::ApiResponse;
use poem_openapi::registry::{MetaResponses, Registry};
use yunling_app::cdrs::exports::Download;

use super::file_head::{self, FileHead};

/// As `yunling_app` names them, without their parameters.
const MEDIA_TYPES: [&str; 3] = [
    "text/csv",
    "application/jsonl",
    "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
];

/// An export on its way out.
pub(super) struct DownloadAnswer(pub(super) Download);

impl DownloadAnswer {
    /// Its status and headers without a byte of it, for HEAD.
    pub(super) fn head(&self) -> Response {
        let download = &self.0;
        let head = FileHead {
            name: &download.name,
            media_type: download.media_type,
            disposition: "attachment",
            whole: download.whole,
            part: download.part,
            length: download.length(),
        };
        head.response()
    }
}

impl IntoResponse for DownloadAnswer {
    fn into_response(self) -> Response {
        let mut response = self.head();
        response.set_body(Body::from_async_read(self.0.bytes));
        response
    }
}

impl ApiResponse for DownloadAnswer {
    fn meta() -> MetaResponses {
        file_head::described(&MEDIA_TYPES, "The file, with the media type of its format.")
    }

    fn register(_: &mut Registry) {}
}
