//! Text to speech: prepares texts for the provider and returns their audio to calls.

mod health;
pub mod label;
mod limits;
mod prefetch;
mod synthesis;
#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

pub use limits::Urgency;
pub use prefetch::prefetch_prompts;
pub use synthesis::{Synthesis, decode, test_text};
use tokio::time::Instant;
use yunling_assets::{AudioOrigin, EncodedAudio};
use yunling_domain::campaign::{ContentTemplate, Variables};
use yunling_domain::contents::Content;
use yunling_domain::error_code::{
    BAD_PARAMETER, NOT_FOUND, SPEECH_AT_LIMIT, SPEECH_NOT_SET_UP, SPEECH_UNAVAILABLE,
    TEXT_REJECTED, UNSPEAKABLE,
};
use yunling_domain::{Lang, speech};

use super::render::PlaybackItem;
use crate::auth::{Granted, WriteMedia};
use crate::config::snapshot::{Account, Audio};
use crate::{App, AppError};

/// The initial delay between retries of a failing provider.
const INITIAL_BACKOFF: Duration = Duration::from_millis(500);
const MAX_BACKOFF: Duration = Duration::from_secs(15);

/// The audio of a message's texts. The call holds it, so cache eviction cannot remove it.
#[derive(Debug, Default)]
pub struct SynthesisedTexts {
    audio: HashMap<(String, Lang), Audio>,
    /// The account whose pronunciations were applied, as it was then.
    account: Option<Arc<Account>>,
}

impl SynthesisedTexts {
    pub(super) fn get(&self, text: &str, lang: Lang) -> Option<Audio> {
        self.audio.get(&(text.to_owned(), lang)).cloned()
    }

    fn for_account(account: &Arc<Account>) -> Self {
        Self { audio: HashMap::new(), account: Some(Arc::clone(account)) }
    }

    /// Whether the account's pronunciations would now change the words of a text.
    pub(super) fn is_stale(&self, current: &Account) -> bool {
        let Some(Account { pronunciations, .. }) = self.account.as_deref() else { return false };
        let mut texts = self.audio.keys();
        texts.any(|(text, _)| pronunciations.apply(text) != current.pronunciations.apply(text))
    }

    /// Whether there is audio for every text in `contents`.
    pub fn covers(&self, contents: &[(Content, Lang)]) -> bool {
        texts(contents).all(|(text, lang)| self.get(text, lang).is_some())
    }
}

/// Wraps the provider's audio for playback.
pub(super) fn text_item(Audio { alaw, ulaw, .. }: Audio, lang: Lang) -> PlaybackItem {
    let origin = AudioOrigin::TextToSpeech(lang);
    PlaybackItem::Audio(EncodedAudio { name: Arc::from("text"), alaw, ulaw, origin })
}

fn texts(contents: &[(Content, Lang)]) -> impl Iterator<Item = (&str, Lang)> {
    let texts = contents.iter().filter(|(content, _)| matches!(content, Content::Text { .. }));
    texts.map(|(content, lang)| (content.text(), *lang))
}

/// Returns a text as the provider receives it: with the account's pronunciations, and numbers
/// spelled out.
pub(crate) fn to_script(app: &App, account: &Account, text: &str, lang: Lang) -> String {
    speech::expand(&account.pronunciations.apply(text), lang, &app.settings().speech.grammar())
}

/// Checks that a text-to-speech provider is configured.
///
/// # Errors
/// `SPEECH_NOT_SET_UP` for `field`, with the remedy.
pub(crate) fn require_provider(app: &App, field: &str) -> Result<(), AppError> {
    if app.settings().speech.has_provider() {
        return Ok(());
    }
    let detail = "text to speech is not configured: ask the platform operator to set speech.url or speech.command, or use an audio file";
    Err(AppError::field(SPEECH_NOT_SET_UP, field, detail))
}

/// Checks that a new text has no placeholder that would be read aloud.
///
/// # Errors
/// `UNSPEAKABLE` for `field`.
pub(crate) fn check_notation(
    item: &ContentTemplate,
    known: &Variables,
    field: &str,
) -> Result<(), AppError> {
    item.check_notation(known)
        .map_err(|error| AppError::field(UNSPEAKABLE, field, error.to_string()))
}

/// Checks that item `index` of a request can be spoken here, and replaces a `template` by its text.
///
/// # Errors
/// `SPEECH_NOT_SET_UP`; `BAD_PARAMETER` for an unknown template.
pub(crate) fn resolve(
    app: &App,
    account: &Account,
    index: usize,
    item: ContentTemplate,
) -> Result<ContentTemplate, AppError> {
    if matches!(item.kind.as_str(), "text" | "template") {
        require_provider(app, &format!("contents[{index}].type"))?;
    }
    if item.kind != "template" {
        return Ok(item);
    }
    account.message_templates.get(item.content.trim()).cloned().ok_or_else(|| {
        let field = format!("contents[{index}].content");
        AppError::field(BAD_PARAMETER, field, "message template not found")
    })
}

/// Synthesises the texts of a call that is not dialled yet. It waits for the account's limit and
/// for a provider that throttles, and retries a failing provider for `speech.retry_s`.
///
/// # Errors
/// `TEXT_REJECTED` if the provider speaks other texts. Otherwise the fault is the provider's:
/// `SPEECH_UNAVAILABLE` or `SPEECH_NOT_SET_UP`.
pub async fn synthesise_for_call(
    app: &App,
    account: &Arc<Account>,
    contents: &[(Content, Lang)],
    urgency: Urgency,
) -> Result<SynthesisedTexts, AppError> {
    let mut speech = SynthesisedTexts::for_account(account);
    for (text, lang) in texts(contents) {
        let audio = synthesise_with_retries(app, account, (text, lang), urgency).await?;
        speech.audio.insert((text.to_owned(), lang), audio);
    }
    Ok(speech)
}

async fn synthesise_with_retries(
    app: &App,
    account: &Arc<Account>,
    (text, lang): (&str, Lang),
    urgency: Urgency,
) -> Result<Audio, AppError> {
    let retry_for = Duration::from_secs(app.settings().speech.retry_s.into());
    let (mut backoff, mut failing_since, mut provider_works) = (INITIAL_BACKOFF, None, false);
    loop {
        let error = match synthesis::get_or_synthesise(app, account, text, lang, urgency).await {
            Ok(audio) => return Ok(audio),
            Err(error) => error,
        };
        let retry_after = error.retry_after_s.map(|seconds| Duration::from_secs(seconds.into()));
        if error.code == SPEECH_AT_LIMIT {
            tokio::time::sleep(retry_after.unwrap_or(backoff)).await;
            continue;
        }
        if error.code != SPEECH_UNAVAILABLE {
            return Err(error);
        }
        let since = *failing_since.get_or_insert_with(Instant::now);
        if let Some(wait) = retry_after {
            // A throttling provider is only slow, as long as some texts get through.
            if app.synthesis().has_succeeded_since(since) {
                (failing_since, provider_works) = (None, false);
            } else if since.elapsed() > retry_for {
                return Err(error);
            }
            tokio::time::sleep(wait).await;
        } else if provider_works {
            return Err(AppError::new(TEXT_REJECTED));
        } else if since.elapsed() + backoff > retry_for {
            // The text gets one more try, because the provider may have recovered just now.
            synthesis::check_provider(app, account, lang, urgency).await?;
            provider_works = true;
        } else {
            tokio::time::sleep(backoff).await;
            backoff = (backoff * 2).min(MAX_BACKOFF);
        }
    }
}

/// Synthesises a text for a caller who is waiting.
pub(super) async fn synthesise_by_deadline(
    app: &App,
    account: &Arc<Account>,
    (text, lang): (&str, Lang),
    deadline: Instant,
) -> Result<Audio, AppError> {
    let audio = synthesis::get_or_synthesise(app, account, text, lang, Urgency::Live);
    let audio = tokio::time::timeout_at(deadline, audio).await;
    audio.unwrap_or_else(|_| Err(AppError::new(SPEECH_UNAVAILABLE)))
}

/// Synthesises the texts of a preview, without retries.
///
/// # Errors
/// As [`synthesise_for_call`], and `SPEECH_AT_LIMIT`.
pub(crate) async fn synthesise_now(
    app: &App,
    account: &Arc<Account>,
    contents: &[(Content, Lang)],
) -> Result<SynthesisedTexts, AppError> {
    // One timeout to wait for a slot, and one for the provider.
    let timeout = 2 * Duration::from_secs(app.settings().speech.timeout_s.into());
    let (deadline, mut speech) = (Instant::now() + timeout, SynthesisedTexts::for_account(account));
    for (text, lang) in texts(contents) {
        let audio = synthesise_by_deadline(app, account, (text, lang), deadline).await?;
        speech.audio.insert((text.to_owned(), lang), audio);
    }
    Ok(speech)
}

/// Returns a WAV file of a text as callees hear it.
///
/// # Errors
/// `UNSPEAKABLE` for a text that is empty, too long or lacks a variable; `SPEECH_AT_LIMIT`; and the
/// errors of [`synthesise_for_call`].
pub async fn preview(
    app: &App,
    principal: &Granted<WriteMedia>,
    (text, lang): (String, Lang),
    variables: &Variables,
) -> Result<Vec<u8>, AppError> {
    require_provider(app, "text")?;
    let item = [fill_text(text, lang, variables)?];
    let account = app.config().account(principal.account()).cloned();
    let speech =
        synthesise_now(app, &account.ok_or_else(|| AppError::new(NOT_FOUND))?, &item).await?;
    let items: Vec<_> = speech.audio.into_values().map(|audio| text_item(audio, lang)).collect();
    Ok(label::message_wav(app, &items))
}

/// Returns the words that the provider would receive for a text.
///
/// # Errors
/// `UNSPEAKABLE` for a text that is empty, too long or lacks a variable.
pub fn preview_words(
    app: &App,
    principal: &Granted<WriteMedia>,
    (text, lang): (String, Lang),
    variables: &Variables,
) -> Result<String, AppError> {
    let (content, _) = fill_text(text, lang, variables)?;
    let config = app.config();
    let account = config.account(principal.account()).ok_or_else(|| AppError::new(NOT_FOUND))?;
    Ok(to_script(app, account, content.text(), lang))
}

fn fill_text(text: String, lang: Lang, variables: &Variables) -> Result<(Content, Lang), AppError> {
    let item = ContentTemplate { kind: "text".to_owned(), content: text, lang, fallback: None };
    check_notation(&item, variables, "text")?;
    item.fill(0, variables)
        .map_err(|error| AppError::field(UNSPEAKABLE, "text", error.into_index_and_message().1))
}
