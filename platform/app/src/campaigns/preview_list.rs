//! Reads a campaign's list without storing it.

use super::upload_list;
use crate::auth::{Granted, SendNotices};
use crate::requests::list_text::{ListFile, PREVIEW_REASONS, PREVIEW_ROWS, Preview};
use crate::{App, AppError};
use yunling_domain::campaign::Entry;
use yunling_domain::contents::Content;
use yunling_domain::{Lang, RequestId, speech};

/// What uploading the file would import, with the first rows as they would be spoken.
///
/// # Errors
/// `NOT_FOUND`, for another account's campaign too; `BAD_PARAMETER` for a file that an upload refuses.
pub async fn run(
    app: &App,
    caller: &Granted<SendNotices>,
    id: &RequestId,
    file: ListFile,
) -> Result<Preview, AppError> {
    let (roster, contents) = upload_list::read(app, caller, id, file).await?;
    let settings = speech::Settings { yao_for_one: app.settings().speech.yao_for_one };
    let row = |entry: &Entry| {
        let items = contents.fill(&entry.variables).map(|spec| spec.contents).unwrap_or_default();
        let texts = items.iter().map(|(content, lang)| written(content, *lang, &settings));
        (entry.number.national().to_owned(), texts.collect::<Vec<String>>())
    };
    let reasons = roster.rejected.iter().take(PREVIEW_REASONS);
    Ok(Preview {
        rows: roster.entries.iter().take(PREVIEW_ROWS).map(row).collect(),
        numbers: roster.entries.len() as u64,
        duplicates: roster.duplicates.into(),
        rejected: roster.rejected.len() as u64,
        reasons: reasons.map(|row| (row.line, row.reason.clone())).collect(),
        columns: roster.columns,
    })
}

/// The words of a value, or the name of a voice file.
fn written(content: &Content, lang: Lang, settings: &speech::Settings) -> String {
    let tokens =
        content.spoken().and_then(|(kind, text)| speech::say(kind, text, lang, settings).ok());
    tokens.map_or_else(|| content.text().to_owned(), |tokens| speech::written(&tokens, lang))
}
