//! Renders the contents of a voice notification (notice) to playback items that play without gaps.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;
use yunling_assets::{AudioOrigin, EncodedAudio, phrase, tones};
use yunling_domain::centre::Prompt;
use yunling_domain::contents::{Content, NoticeSpec};
use yunling_domain::conversation::notice::LAST_CONTENT_MARK;
use yunling_domain::error_code::{INTERNAL, SPEECH_UNAVAILABLE, UNKNOWN_MEDIA, UNSPEAKABLE};
use yunling_domain::{Lang, speech};

use super::review::{ContentGate, UsedTemplates};
use super::speech::{SynthesisedTexts, synthesise_by_deadline, text_item};
use crate::config::snapshot::{Account, Application, Audio};
use crate::{App, AppError};

/// One item in a playback sequence.
#[derive(Debug, Clone)]
pub enum PlaybackItem {
    /// Recorded audio, shared by every call that plays it.
    Audio(EncodedAudio),
    Silence {
        /// Never 0.
        ms: u32,
    },
    /// A position that is reported when playback reaches it.
    Mark(u32),
}

/// The audio that a notice or captcha plays.
#[derive(Debug, Clone, Default)]
pub struct RenderedNotice {
    /// One play of the contents, with [`LAST_CONTENT_MARK`] before the last one.
    pub contents: Vec<PlaybackItem>,
    /// Played after the confirmation key; may be empty.
    pub finish_voice: Vec<PlaybackItem>,
    /// Whether to wait for DTMF keys after each play.
    pub accepts_dtmf: bool,
}

/// Renders a notice or captcha. Audio files come from the application's current library, and
/// synthesised texts from `speech`.
///
/// # Errors
/// `UNKNOWN_MEDIA` if a file was removed after the request was accepted. `CONTENT_NOT_APPROVED`.
/// A platform error if the database or a prompt pack fails.
pub async fn render(
    app: &App,
    application: &Application,
    spec: &NoticeSpec,
    speech: &SynthesisedTexts,
) -> Result<RenderedNotice, AppError> {
    ContentGate::new(app, application).check_notice(spec)?;
    if reviewed_account(app, application).is_some_and(|account| speech.is_stale(&account)) {
        return Err(AppError::new(SPEECH_UNAVAILABLE));
    }
    let accepts_dtmf = spec.finish_key.is_some() || spec.repeat_key.is_some();
    let mut rendered = RenderedNotice { accepts_dtmf, ..RenderedNotice::default() };
    let last = spec.contents.len().saturating_sub(1);
    for (index, (content, lang)) in spec.contents.iter().enumerate() {
        if index > 0 {
            push_pause(&mut rendered.contents, app.settings().speech.gap_ms);
        }
        if index == last {
            rendered.contents.push(PlaybackItem::Mark(LAST_CONTENT_MARK));
        }
        if let Content::Text { text, .. } = content {
            let audio = speech.get(text, *lang).ok_or_else(|| AppError::new(SPEECH_UNAVAILABLE))?;
            rendered.contents.push(text_item(audio, *lang));
        } else {
            rendered.contents.extend(render_prerecorded(app, application, content, *lang).await?);
        }
    }
    if let Some(name) = &spec.finish_voice {
        rendered.finish_voice.push(render_file(app, application, name).await?);
    }
    Ok(rendered)
}

/// Returns the current state of an account under review, which has only the pronunciations that are
/// approved now.
fn reviewed_account(app: &App, application: &Application) -> Option<Arc<Account>> {
    app.config().account(&application.account).filter(|account| account.content_review).cloned()
}

/// Prepends the prompt pack's introduction, if it has one, to every play of a captcha.
pub fn prepend_code_intro(app: &App, spec: &NoticeSpec, rendered: &mut RenderedNotice) {
    let lang = spec.contents.first().map_or(Lang::default(), |(_, lang)| *lang);
    if let Some(phrase) = app.packs().get(lang).phrase(phrase::CODE_IS) {
        let mut items = vec![PlaybackItem::Audio(phrase.clone())];
        push_pause(&mut items, app.settings().speech.gap_ms);
        items.append(&mut rendered.contents);
        rendered.contents = items;
    }
}

fn push_pause(items: &mut Vec<PlaybackItem>, ms: u32) {
    if ms > 0 {
        items.push(PlaybackItem::Silence { ms });
    }
}

fn render_value(
    app: &App,
    kind: speech::Kind,
    text: &str,
    lang: Lang,
) -> Result<Vec<PlaybackItem>, AppError> {
    let tokens = speech::say(kind, text, lang, &app.settings().speech.grammar())
        .map_err(|error| AppError::new(UNSPEAKABLE).with_detail(error.to_string()))?;
    let pieces = yunling_assets::speak(&tokens, app.packs().get(lang)).map_err(|error| {
        tracing::error!(%error, "a prompt pack lacks a required audio unit");
        AppError::new(INTERNAL)
    })?;
    Ok(pieces
        .into_iter()
        .map(|piece| match piece {
            yunling_assets::Piece::Play(encoded) => PlaybackItem::Audio(encoded),
            yunling_assets::Piece::Silence { ms } => PlaybackItem::Silence { ms },
        })
        .collect())
}

/// Renders a content item that needs no provider: a value from the prompt pack, or an audio file.
async fn render_prerecorded(
    app: &App,
    application: &Application,
    content: &Content,
    lang: Lang,
) -> Result<Vec<PlaybackItem>, AppError> {
    if let Content::Phrase(name) = content {
        let audio = app.packs().get(lang).phrase(name).cloned();
        return Ok(vec![PlaybackItem::Audio(audio.ok_or_else(|| AppError::new(UNKNOWN_MEDIA))?)]);
    }
    match content.grammar_input() {
        Some((kind, text)) => render_value(app, kind, text, lang),
        None => Ok(vec![render_file(app, application, content.text()).await?]),
    }
}

fn audio_item(name: &str, audio: Audio) -> PlaybackItem {
    let (name, origin) = (Arc::from(name), AudioOrigin::Other);
    PlaybackItem::Audio(EncodedAudio { name, alaw: audio.alaw, ulaw: audio.ulaw, origin })
}

pub(crate) async fn render_file(
    app: &App,
    application: &Application,
    name: &str,
) -> Result<PlaybackItem, AppError> {
    let missing = || {
        AppError::new(UNKNOWN_MEDIA).with_detail(format!(
            "the audio file {name:?} is no longer in the application's media library"
        ))
    };
    let found = application.media.get(name).ok_or_else(missing)?;
    ContentGate::new(app, application).check_file(name)?;
    let audio = app.media().audio(app.store(), &found.sha256).await?.ok_or_else(missing)?;
    Ok(audio_item(name, audio))
}

/// Renders a flow's or queue's prompt. An item that fails is skipped and added to the prompt's
/// problems. A text that is not approved, or not ready within `speech.live_timeout_ms`, is replaced
/// by its fallback or a beep.
pub async fn render_prompt(
    app: &App,
    account: &Arc<Account>,
    application: &Application,
    prompt: &mut Prompt,
) -> Vec<PlaybackItem> {
    let mut items = Vec::new();
    let timeout = Duration::from_millis(app.settings().speech.live_timeout_ms.into());
    let deadline = Instant::now() + timeout;
    let reviewed = reviewed_account(app, application);
    let account = reviewed.as_ref().unwrap_or(account);
    let (gate, mut used) = (ContentGate::new(app, application), UsedTemplates::new());
    for item @ (content, lang) in &prompt.contents {
        let rendered = if let Err(refusal) = gate.check_item(item, &mut used) {
            prompt.problems.push(refusal.to_string());
            let Content::Text { fallback, .. } = content else { continue };
            Ok(vec![render_fallback(app, application, fallback.as_deref()).await])
        } else if let Content::Text { text, fallback } = content {
            Ok(vec![match synthesise_by_deadline(app, account, (text, *lang), deadline).await {
                Ok(audio) => text_item(audio, *lang),
                Err(error) => {
                    metrics::counter!("yunling_speech_fallbacks_total").increment(1);
                    prompt.problems.push(error.detail.clone());
                    render_fallback(app, application, fallback.as_deref()).await
                }
            }])
        } else {
            render_prerecorded(app, application, content, *lang).await
        };
        match rendered {
            Ok(rendered) => {
                if !items.is_empty() {
                    push_pause(&mut items, app.settings().speech.gap_ms);
                }
                items.extend(rendered);
            }
            Err(error) => prompt.problems.push(error.detail.clone()),
        }
    }
    items
}

async fn render_fallback(
    app: &App,
    application: &Application,
    fallback: Option<&str>,
) -> PlaybackItem {
    if let Some(name) = fallback
        && let Ok(item) = render_file(app, application, name).await
    {
        return item;
    }
    PlaybackItem::Audio(tones::beep())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use yunling_domain::{AccountId, ApplicationId};

    use super::*;
    use crate::testing::fakes::{ACCOUNT, APPID, World};

    fn voice(name: &str) -> (Content, Lang) {
        (Content::Voice { name: name.to_owned() }, Lang::Zh)
    }

    fn spec(contents: Vec<(Content, Lang)>, times: u8) -> NoticeSpec {
        NoticeSpec {
            contents,
            times,
            finish_key: None,
            repeat_key: None,
            finish_voice: None,
            extension: None,
        }
    }

    async fn render(
        app: &App,
        application: &Application,
        spec: &NoticeSpec,
    ) -> Result<RenderedNotice, AppError> {
        super::render(app, application, spec, &SynthesisedTexts::default()).await
    }

    fn describe(items: &[PlaybackItem]) -> Vec<String> {
        let describe_item = |item: &PlaybackItem| match item {
            PlaybackItem::Audio(encoded) => encoded.name.to_string(),
            PlaybackItem::Silence { ms } => format!("{ms} ms"),
            PlaybackItem::Mark(mark) => format!("mark {mark}"),
        };
        items.iter().map(describe_item).collect()
    }

    #[tokio::test]
    async fn contents_are_joined_with_a_mark_before_the_last() {
        let world = World::open().await;
        let config = world.app.config();
        let application =
            config.application(&AccountId::new(ACCOUNT), &ApplicationId::new(APPID)).unwrap();
        let digits = (Content::Digits("12".to_owned()), Lang::Zh);

        let both = spec(vec![voice("prompt1.wav"), digits.clone()], 2);
        let rendered = render(&world.app, application, &both).await.unwrap();
        let items = describe(&rendered.contents);
        assert_eq!(items[..3], ["prompt1.wav", "150 ms", "mark 1"]);
        assert!(
            items.last().unwrap().ends_with("n2"),
            "the pause between repeats is left to the player: {items:?}"
        );
        assert_eq!(
            items[3..].iter().filter(|name| name.contains("n1") || name.contains("n2")).count(),
            2
        );
        assert!(rendered.finish_voice.is_empty());

        let spec_with_key = NoticeSpec {
            finish_key: Some("1".parse().unwrap()),
            finish_voice: Some("prompt3.wav".to_owned()),
            ..spec(vec![voice("prompt1.wav")], 3)
        };
        let rendered = render(&world.app, application, &spec_with_key).await.unwrap();
        assert_eq!(describe(&rendered.contents), ["mark 1", "prompt1.wav"]);
        assert_eq!(describe(&rendered.finish_voice), ["prompt3.wav"]);
        let PlaybackItem::Audio(encoded) = &rendered.contents[1] else { panic!("a recording") };
        assert_eq!((encoded.alaw.len(), encoded.ulaw.len()), (8_000, 8_000));

        let english = render(
            &world.app,
            application,
            &spec(vec![(Content::Digits("1".into()), Lang::En)], 1),
        )
        .await
        .unwrap();
        assert_ne!(describe(&english.contents)[1], items[3]);
    }

    #[tokio::test]
    async fn deleted_file_is_reported() {
        let world = World::open().await;
        let config = world.app.config();
        let application =
            config.application(&AccountId::new(ACCOUNT), &ApplicationId::new(APPID)).unwrap();
        let error =
            render(&world.app, application, &spec(vec![voice("gone.wav")], 1)).await.unwrap_err();
        assert_eq!(error.code, UNKNOWN_MEDIA);
    }
}
