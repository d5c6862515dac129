//! CSV files as request bodies, with any media type. One of the account's upload permits is taken
//! before the first byte is read, which bounds the memory of uploads.

use poem::http::header::CONTENT_LENGTH;
use poem::{Body, Request, RequestBody, Result};
use poem_openapi::payload::{Binary, Payload as _, PlainText};
use poem_openapi::registry::{MetaMediaType, MetaRequest, Registry};
use poem_openapi::{ApiExtractor, ApiExtractorType, ExtractParamOptions};
use yunling_app::outbound::batches::submit::BatchPermit;
use yunling_app::requests::list_text::ListFile;
use yunling_app::{App, AppError};
use yunling_domain::AccountId;

use crate::api::body;

/// Enough for 100,000 rows of about 160 bytes.
const MAX_LIST_BYTES: usize = 16 * 1024 * 1024;

/// A file that has not been read yet.
pub(crate) struct CsvBody {
    body: Body,
    charset: Option<String>,
    declared_bytes: Option<usize>,
}

impl CsvBody {
    /// Reads the file, of at most 16 MiB. Hold the permit until the list is stored.
    ///
    /// # Errors
    /// `OVERLOADED` if no permit is free, or an error from reading the body.
    pub(crate) async fn read(
        self,
        app: &App,
        account: &AccountId,
    ) -> Result<(ListFile, BatchPermit), AppError> {
        self.read_within(app, account, MAX_LIST_BYTES).await
    }

    /// Like [`Self::read`], with another size limit.
    pub(crate) async fn read_within(
        self,
        app: &App,
        account: &AccountId,
        max_bytes: usize,
    ) -> Result<(ListFile, BatchPermit), AppError> {
        if self.declared_bytes.is_some_and(|bytes| bytes > max_bytes) {
            return Err(body::too_large(max_bytes));
        }
        let permit = app.batch_capacity().acquire(account)?;
        let bytes = body::read(self.body, max_bytes).await?;
        Ok((ListFile { bytes: bytes.into(), charset: self.charset }, permit))
    }
}

impl<'a> ApiExtractor<'a> for CsvBody {
    const TYPES: &'static [ApiExtractorType] = &[ApiExtractorType::RequestObject];
    type ParamType = ();
    type ParamRawType = ();

    fn register(_: &mut Registry) {}

    fn request_meta() -> Option<MetaRequest> {
        // Some client generators skip an operation whose only body is `text/csv`.
        let content = [
            ("text/csv", PlainText::<String>::schema_ref()),
            ("application/octet-stream", Binary::<Vec<u8>>::schema_ref()),
        ]
        .map(|(content_type, schema)| MetaMediaType { content_type, schema });
        Some(MetaRequest { description: None, content: content.into(), required: true })
    }

    async fn from_request(
        request: &'a Request,
        body: &mut RequestBody,
        _: ExtractParamOptions<()>,
    ) -> Result<Self> {
        let mut parameters = request.content_type().unwrap_or_default().split(';');
        let charset = parameters.find_map(|parameter| {
            let (name, value) = parameter.trim().split_once('=')?;
            name.eq_ignore_ascii_case("charset").then(|| value.trim_matches('"').to_owned())
        });
        let declared_bytes = request.header(CONTENT_LENGTH).and_then(|bytes| bytes.parse().ok());
        Ok(Self { body: body.take()?, charset, declared_bytes })
    }
}
