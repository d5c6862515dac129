//! Reads a campaign's list without storing it.

use yunling_domain::campaign::Entry;
use yunling_domain::contents::Content;
use yunling_domain::error_code::NOT_FOUND;
use yunling_domain::{Lang, RequestId, speech};

use super::upload_list;
use crate::auth::{Granted, SendNotices};
use crate::config::directory::Account;
use crate::media::speech::to_script;
use crate::requests::list_text::{ImportPreview, ListFile};
use crate::{App, AppError};

/// Previews what uploading the file would import, with the first rows as they would be spoken.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign; `BAD_PARAMETER` for a file that an upload
/// would reject.
pub async fn preview_list(
    app: &App,
    caller: &Granted<SendNotices>,
    id: &RequestId,
    file: ListFile,
) -> Result<ImportPreview, AppError> {
    let (roster, contents) = upload_list::parse_list(app, caller, id, file).await?;
    let directory = app.directory();
    let account = directory.account(caller.account()).ok_or_else(|| AppError::new(NOT_FOUND))?;
    Ok(ImportPreview::from_roster(roster, |entry: &Entry| {
        let items = contents.fill(&entry.variables).map(|spec| spec.contents).unwrap_or_default();
        items.iter().map(|(content, lang)| content_text(app, account, content, *lang)).collect()
    }))
}

/// Returns the spoken form of a value or text, or the name of a voice file.
fn content_text(app: &App, account: &Account, content: &Content, lang: Lang) -> String {
    if let Content::Text { text, .. } = content {
        return to_script(app, account, text, lang);
    }
    let settings = &app.settings().speech.grammar();
    let tokens = content
        .grammar_input()
        .and_then(|(kind, text)| speech::say(kind, text, lang, settings).ok());
    tokens.map_or_else(|| content.text().to_owned(), |tokens| speech::tokens_to_text(&tokens, lang))
}
