//! Reads a campaign's list without storing it.

use super::upload_list;
use crate::auth::{Granted, SendNotices};
use crate::requests::list_text::{ListFile, Preview};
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
    Ok(Preview::of_roster(roster, |entry: &Entry| {
        let items = contents.fill(&entry.variables).map(|spec| spec.contents).unwrap_or_default();
        items.iter().map(|(content, lang)| written(content, *lang, &settings)).collect()
    }))
}

/// The words of a value, or the name of a voice file.
fn written(content: &Content, lang: Lang, settings: &speech::Settings) -> String {
    let tokens =
        content.spoken().and_then(|(kind, text)| speech::say(kind, text, lang, settings).ok());
    tokens.map_or_else(|| content.text().to_owned(), |tokens| speech::written(&tokens, lang))
}
