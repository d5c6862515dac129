//! Reads a campaign's list without storing it.

use super::upload_list;
use crate::auth::{Granted, SendNotices};
use crate::config::directory::Account;
use crate::media::speech::script;
use crate::requests::list_text::{ListFile, Preview};
use crate::{App, AppError};
use yunling_domain::campaign::Entry;
use yunling_domain::contents::Content;
use yunling_domain::error_code::NOT_FOUND;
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
    let directory = app.directory();
    let account = directory.account(caller.account()).ok_or_else(|| AppError::new(NOT_FOUND))?;
    Ok(Preview::of_roster(roster, |entry: &Entry| {
        let items = contents.fill(&entry.variables).map(|spec| spec.contents).unwrap_or_default();
        items.iter().map(|(content, lang)| written(app, account, content, *lang)).collect()
    }))
}

/// The words of a value or text, or the name of a voice file.
fn written(app: &App, account: &Account, content: &Content, lang: Lang) -> String {
    if let Content::Text { text, .. } = content {
        return script(app, account, text, lang);
    }
    let settings = &app.settings().speech.grammar();
    let tokens =
        content.spoken().and_then(|(kind, text)| speech::say(kind, text, lang, settings).ok());
    tokens.map_or_else(|| content.text().to_owned(), |tokens| speech::written(&tokens, lang))
}
