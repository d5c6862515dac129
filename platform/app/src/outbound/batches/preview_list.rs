//! Reads a file of numbers for a batch, in the formats of a campaign's list.

use yunling_domain::campaign::{CampaignContents, Entry};
use yunling_domain::csv::ColumnRole;
use yunling_domain::error_code::INTERNAL;

use crate::requests::list_text::{ImportPreview, ListFile};
use crate::{App, AppError, background};

/// Returns the file's preview, and its valid numbers as a batch's `to`. Nothing is stored.
///
/// # Errors
/// `BAD_PARAMETER` for a file without a column of numbers, or with more rows than a batch allows.
pub async fn preview_list(app: &App, file: ListFile) -> Result<(ImportPreview, String), AppError> {
    let limit = usize::try_from(app.settings().calls.batch_max_numbers).unwrap_or(usize::MAX);
    let reading = background::run(move || {
        let no_message = CampaignContents {
            keeps_columns: false,
            contents: Vec::new(),
            times: 1,
            finish_key: None,
            repeat_key: None,
            finish_voice: None,
        };
        let mut number_list = file.number_list(&no_message, |_: &str| true, limit)?;
        // A batch has no values per number.
        for column in number_list.columns.iter_mut().filter(|item| item.role != ColumnRole::Number)
        {
            column.role = ColumnRole::Ignored;
        }
        let numbers: Vec<&str> =
            number_list.entries.iter().map(|item| item.number.national()).collect();
        let to = numbers.join(",");
        Ok((ImportPreview::from_number_list(number_list, |_: &Entry| Vec::new()), to))
    });
    reading.await.unwrap_or_else(|error| {
        tracing::error!(%error, "failed to read a batch's list");
        Err(AppError::new(INTERNAL))
    })
}
