//! Excel workbooks as responses.

use poem_openapi::payload::Binary;
use poem_openapi::{ApiResponse, Enum};
use yunling_app::requests::xlsx::XlsxDocument;
use yunling_domain::Lang;

use crate::api::files::file_headers::content_disposition;

/// The language of a file's name, headers and values.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename_all = "lowercase")]
pub(crate) enum FileLanguage {
    Zh,
    En,
}

impl FileLanguage {
    pub(crate) fn or_default(language: Option<Self>) -> Lang {
        match language {
            Some(Self::Zh) | None => Lang::Zh,
            Some(Self::En) => Lang::En,
        }
    }
}

#[derive(ApiResponse)]
pub(crate) enum XlsxFile {
    /// An Excel workbook.
    #[oai(
        status = 200,
        content_type = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
    )]
    File(
        Binary<Vec<u8>>,
        /// Marks the response as a download.
        #[oai(header = "Content-Disposition")]
        String,
    ),
}

impl From<XlsxDocument> for XlsxFile {
    fn from(document: XlsxDocument) -> Self {
        Self::File(Binary(document.bytes), content_disposition("attachment", &document.name))
    }
}
