//! Status and headers for a full or partial file response (RFC 9110 §14).

use poem::Response;
use poem::http::header::{
    ACCEPT_RANGES, CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_LENGTH, CONTENT_RANGE,
};
use poem::http::{HeaderValue, StatusCode};
use poem_openapi::payload::{Binary, Payload as _};
use poem_openapi::registry::{MetaHeader, MetaMediaType, MetaResponse, MetaResponses};
use poem_openapi::types::Type as _;

pub(crate) struct FileHeaders<'a> {
    /// The suggested file name.
    pub(crate) name: &'a str,
    pub(crate) media_type: &'static str,
    /// `inline` to display or play the file if possible, `attachment` to save it.
    pub(crate) disposition: &'static str,
    pub(crate) total_bytes: u64,
    /// The first and last byte to send, for a range request.
    pub(crate) range: Option<(u64, u64)>,
    /// The number of bytes to send.
    pub(crate) length: u64,
}

impl FileHeaders<'_> {
    /// Returns the response without its body.
    pub(crate) fn response(&self) -> Response {
        let status = match self.range {
            Some(_) => StatusCode::PARTIAL_CONTENT,
            None => StatusCode::OK,
        };
        let mut response =
            Response::builder().status(status).content_type(self.media_type).finish();
        let headers = response.headers_mut();
        headers.insert(ACCEPT_RANGES, HeaderValue::from_static("bytes"));
        headers.insert(CONTENT_LENGTH, self.length.into());
        // These files are immutable and private.
        headers.insert(CACHE_CONTROL, HeaderValue::from_static("private, max-age=3600"));
        if let Some((first, last)) = self.range {
            let range = format!("bytes {first}-{last}/{}", self.total_bytes);
            headers.insert(CONTENT_RANGE, HeaderValue::try_from(range).expect("digits are ASCII"));
        }
        if let Ok(disposition) =
            HeaderValue::try_from(content_disposition(self.disposition, self.name))
        {
            headers.insert(CONTENT_DISPOSITION, disposition);
        }
        response
    }
}

/// Returns a `Content-Disposition` value for a file name in any script.
pub(crate) fn content_disposition(kind: &str, name: &str) -> String {
    let ascii_name: String =
        name.chars().filter(|ch| matches!(ch, ' '..='~') && !matches!(ch, '"' | '\\')).collect();
    let mut disposition = format!("{kind}; filename=\"{}\"", ascii_name.trim_start_matches('_'));
    if ascii_name != name {
        // RFC 6266 §4.3
        let encoded_name: String = url::form_urlencoded::byte_serialize(name.as_bytes()).collect();
        disposition.push_str(&format!("; filename*=UTF-8''{}", encoded_name.replace('+', "%20")));
    }
    disposition
}

/// Returns the OpenAPI descriptions of the 200 and 206 responses.
pub(crate) fn openapi_responses(
    media_types: &[&'static str],
    full_description: &'static str,
) -> MetaResponses {
    let response = |status, description, headers| MetaResponse {
        description,
        status: Some(status),
        status_range: None,
        content: media_types
            .iter()
            .map(|content_type| MetaMediaType {
                content_type,
                schema: Binary::<Vec<u8>>::schema_ref(),
            })
            .collect(),
        headers,
    };
    let range = MetaHeader {
        name: "Content-Range".to_owned(),
        description: Some("The byte range returned and the total size.".to_owned()),
        required: true,
        deprecated: false,
        schema: String::schema_ref(),
    };
    MetaResponses {
        responses: vec![
            response(200, full_description, vec![]),
            response(206, "The part that `Range` asks for.", vec![range]),
        ],
    }
}
