//! Previews a campaign's list or message without storing anything.

use yunling_domain::campaign::{Entry, Variables};
use yunling_domain::contents::Content;
use yunling_domain::error_code::{BAD_PARAMETER, NOT_FOUND, UNKNOWN_APPLICATION};
use yunling_domain::speech::{say, tokens_to_text};
use yunling_domain::{Lang, RequestId};

use super::upload_list;
use crate::auth::{Granted, SendNotices};
use crate::config::snapshot::Account;
use crate::media::render::render;
use crate::media::speech;
use crate::requests::list_text::{ImportPreview, ListFile};
use crate::{App, AppError};

/// Previews what uploading the file would import, with the first rows as they would be spoken.
/// Also returns the names of the columns that would be stored.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign; `BAD_PARAMETER` for a file that an upload
/// would reject.
pub async fn preview_list(
    app: &App,
    principal: &Granted<SendNotices>,
    id: &RequestId,
    file: ListFile,
) -> Result<(ImportPreview, Vec<String>), AppError> {
    let (number_list, contents) = upload_list::parse_list(app, principal, id, file).await?;
    let config = app.config();
    let account = config.account(principal.account()).ok_or_else(|| AppError::new(NOT_FOUND))?;
    let stored = number_list.stored.iter().map(str::to_owned).collect();
    let preview = ImportPreview::from_number_list(number_list, |entry: &Entry| {
        let items = contents.fill(&entry.variables).map(|spec| spec.contents).unwrap_or_default();
        items.iter().map(|(content, lang)| content_text(app, account, content, *lang)).collect()
    });
    Ok((preview, stored))
}

/// Returns the spoken form of a value or text, or the name of a voice file.
fn content_text(app: &App, account: &Account, content: &Content, lang: Lang) -> String {
    if let Content::Text { text, .. } = content {
        return speech::to_script(app, account, text, lang);
    }
    let settings = &app.settings().speech.grammar();
    let tokens =
        content.grammar_input().and_then(|(kind, text)| say(kind, text, lang, settings).ok());
    tokens.map_or_else(|| content.text().to_owned(), |tokens| tokens_to_text(&tokens, lang))
}

/// Returns a WAV file of one play, cut off after five minutes. `variables` represent a row of the
/// list.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign; `BAD_PARAMETER` for a value that is missing or
/// cannot be spoken; `UNKNOWN_MEDIA`; text-to-speech errors.
pub async fn preview_message(
    app: &App,
    principal: &Granted<SendNotices>,
    id: &RequestId,
    variables: &Variables,
) -> Result<Vec<u8>, AppError> {
    let view = super::query::view(app, principal, id).await?;
    let config = app.config();
    let (account, application) = config
        .account(principal.account())
        .zip(config.application(principal.account(), &view.progress.campaign.application))
        .ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    let spec = view
        .contents
        .fill(variables)
        .map_err(|error| AppError::field(BAD_PARAMETER, "variables", error.to_string()))?;
    let speech = speech::synthesise_now(app, account, &spec.contents).await?;
    let rendered = render(app, application, &spec, &speech).await?;
    Ok(speech::label::message_wav(app, &rendered.contents))
}
