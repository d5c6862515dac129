//! CSV files as responses. Long files are streamed in chunks to bound memory.

use std::io;

use futures_util::stream::unfold;
use poem::Body;
use poem_openapi::ApiResponse;
use poem_openapi::payload::Binary;
use yunling_app::AppError;
use yunling_app::outbound::campaigns::report::CsvChunk;

use crate::api::admin::Problem;

/// Makes spreadsheet programs read the file as UTF-8.
const BYTE_ORDER_MARK: &str = "\u{feff}";

#[derive(ApiResponse)]
pub(crate) enum CsvFile {
    /// A UTF-8 CSV file with a header row.
    #[oai(status = 200, content_type = "text/csv; charset=utf-8")]
    File(
        Binary<Body>,
        /// Marks the response as a download.
        #[oai(header = "Content-Disposition")]
        String,
    ),
}

fn disposition(name: &str) -> String {
    format!("attachment; filename=\"{name}\"")
}

impl CsvFile {
    pub(crate) fn from_text(name: &str, text: &str) -> Self {
        Self::File(Binary(Body::from(format!("{BYTE_ORDER_MARK}{text}"))), disposition(name))
    }

    /// Streams a long file. `fetch_chunk` returns the chunk after a given row, or for `None` the
    /// first chunk with the header. An error in a later chunk aborts the connection, so a partial
    /// file is not mistaken for a complete one.
    ///
    /// # Errors
    /// The error of the first chunk.
    pub(crate) async fn streamed<N, F>(name: &str, fetch_chunk: N) -> Result<Self, Problem>
    where
        N: Fn(Option<u32>) -> F + Send + 'static,
        F: Future<Output = Result<CsvChunk, AppError>> + Send + 'static,
    {
        let first = fetch_chunk(None).await?;
        let text = format!("{BYTE_ORDER_MARK}{}", first.text);
        let state = (Some(CsvChunk { text, ..first }), fetch_chunk);
        let chunks = unfold(state, |(chunk, fetch_chunk)| async move {
            let chunk = chunk?;
            let Some(after) = chunk.after else {
                return Some((Ok(chunk.text), (None, fetch_chunk)));
            };
            match fetch_chunk(Some(after)).await {
                Ok(next_chunk) => Some((Ok(chunk.text), (Some(next_chunk), fetch_chunk))),
                Err(error) => {
                    tracing::warn!(refusal = %error, "a download was interrupted");
                    Some((
                        Err(io::Error::other("the download was interrupted")),
                        (None, fetch_chunk),
                    ))
                }
            }
        });
        Ok(Self::File(Binary(Body::from_bytes_stream(chunks)), disposition(name)))
    }
}
