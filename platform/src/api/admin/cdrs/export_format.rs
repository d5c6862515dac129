//! Export formats and their options.

use poem_openapi::Enum;
use yunling_app::AppError;
use yunling_domain::Lang;
use yunling_domain::error_code::BAD_PARAMETER;
use yunling_store::cdrs::exports::{BaseFormat, ExportFormat};

/// The export's output format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "CdrExportFormat", rename_all = "lowercase")]
pub(crate) enum Format {
    /// CSV (RFC 4180), with one row per leg.
    Csv,
    /// One record per line, as in the CDR search.
    Jsonl,
    /// An Excel workbook.
    Xlsx,
    /// No file. Sends callbacks of up to 500 records to each application's `cdr_url`.
    Push,
}

/// A file format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "CdrFileFormat", rename_all = "lowercase")]
pub(crate) enum FileFormat {
    /// CSV (RFC 4180), with one row per leg.
    Csv,
    /// One record per line, as in the CDR search.
    Jsonl,
    /// An Excel workbook.
    Xlsx,
}

/// The language of a localised `csv` or `xlsx` export. It has translated headers and outcomes, readable
/// times and a dated file name. Without a language, the columns are the API's fields.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "CdrExportLanguage", rename_all = "lowercase", remote = "Lang")]
pub(crate) enum Language {
    Zh,
    En,
}

impl From<FileFormat> for Format {
    fn from(format: FileFormat) -> Self {
        match format {
            FileFormat::Csv => Self::Csv,
            FileFormat::Jsonl => Self::Jsonl,
            FileFormat::Xlsx => Self::Xlsx,
        }
    }
}

impl From<ExportFormat> for Format {
    fn from(format: ExportFormat) -> Self {
        match format.base_format() {
            BaseFormat::Csv => Self::Csv,
            BaseFormat::Lines => Self::Jsonl,
            BaseFormat::Workbook => Self::Xlsx,
            BaseFormat::Push => Self::Push,
        }
    }
}

impl Format {
    /// Returns the stored format for these options.
    ///
    /// # Errors
    /// `BAD_PARAMETER` for an option that the format does not support.
    pub(crate) fn with_options(
        self,
        date_cells: Option<bool>,
        language: Option<Language>,
        per_conversation: Option<bool>,
    ) -> Result<ExportFormat, AppError> {
        let invalid =
            |field: &str, reason: &str| Err(AppError::field(BAD_PARAMETER, field, reason));
        let is_summary = per_conversation == Some(true);
        match (self, date_cells, language) {
            (Self::Csv | Self::Jsonl | Self::Push, Some(true), _) => {
                invalid("dateCells", "allowed only with format xlsx")
            }
            (Self::Jsonl | Self::Push, _, Some(_)) => {
                invalid("language", "allowed only with format csv or xlsx")
            }
            (Self::Xlsx, Some(false), Some(_)) => {
                invalid("dateCells", "a localised workbook always has date cells")
            }
            (Self::Xlsx, _, Some(Language::Zh)) if is_summary => Ok(ExportFormat::SummaryZh),
            (Self::Xlsx, _, Some(Language::En)) if is_summary => Ok(ExportFormat::SummaryEn),
            _ if is_summary => {
                invalid("perConversation", "allowed only with format xlsx and a language")
            }
            (Self::Csv, _, None) => Ok(ExportFormat::Csv),
            (Self::Csv, _, Some(Language::Zh)) => Ok(ExportFormat::CsvZh),
            (Self::Csv, _, Some(Language::En)) => Ok(ExportFormat::CsvEn),
            (Self::Xlsx, Some(true), None) => Ok(ExportFormat::DatedWorkbook),
            (Self::Xlsx, _, None) => Ok(ExportFormat::Workbook),
            (Self::Xlsx, _, Some(Language::Zh)) => Ok(ExportFormat::WorkbookZh),
            (Self::Xlsx, _, Some(Language::En)) => Ok(ExportFormat::WorkbookEn),
            (Self::Jsonl, _, None) => Ok(ExportFormat::Lines),
            (Self::Push, _, None) => Ok(ExportFormat::Push),
        }
    }
}
