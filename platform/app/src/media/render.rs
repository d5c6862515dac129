//! Renders the contents of a voice notification (notice) to audio pieces that play without gaps.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;
use yunling_assets::{EncodedAudio, phrase, tones};
use yunling_domain::centre::Prompt;
use yunling_domain::contents::{Content, NoticeSpec};
use yunling_domain::conversation::notice::LAST_CONTENT_MARK;
use yunling_domain::error_code::{INTERNAL, SPEECH_UNAVAILABLE, UNKNOWN_MEDIA, UNSPEAKABLE};
use yunling_domain::{Lang, speech};

use super::speech::{SynthesisedTexts, synthesise_by_deadline};
use crate::config::snapshot::{Account, Application, Audio};
use crate::{App, AppError};

/// One segment of playback.
#[derive(Debug, Clone)]
pub enum Piece {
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
    pub contents: Vec<Piece>,
    /// Played after the confirmation key; may be empty.
    pub finish_voice: Vec<Piece>,
    /// Whether to wait for DTMF keys after each play.
    pub accepts_dtmf: bool,
}

/// Renders a notice or captcha. Audio files come from the application's current library, and
/// synthesised texts from `speech`.
///
/// # Errors
/// `UNKNOWN_MEDIA` if a file was removed after the request was accepted. A platform error if the
/// database or a prompt pack fails.
pub async fn render(
    app: &App,
    application: &Application,
    spec: &NoticeSpec,
    speech: &SynthesisedTexts,
) -> Result<RenderedNotice, AppError> {
    let accepts_dtmf = spec.finish_key.is_some() || spec.repeat_key.is_some();
    let mut rendered = RenderedNotice { accepts_dtmf, ..RenderedNotice::default() };
    let last = spec.contents.len().saturating_sub(1);
    for (index, (content, lang)) in spec.contents.iter().enumerate() {
        if index > 0 {
            push_pause(&mut rendered.contents, app.settings().speech.gap_ms);
        }
        if index == last {
            rendered.contents.push(Piece::Mark(LAST_CONTENT_MARK));
        }
        if let Content::Text { text, .. } = content {
            let audio = speech.get(text, *lang).ok_or_else(|| AppError::new(SPEECH_UNAVAILABLE))?;
            rendered.contents.push(audio_piece("text", audio));
        } else {
            rendered.contents.extend(render_prerecorded(app, application, content, *lang).await?);
        }
    }
    if let Some(name) = &spec.finish_voice {
        rendered.finish_voice.push(render_file(app, application, name).await?);
    }
    Ok(rendered)
}

/// Prepends the prompt pack's introduction, if it has one, to every play of a captcha.
pub fn prepend_code_intro(app: &App, spec: &NoticeSpec, rendered: &mut RenderedNotice) {
    let lang = spec.contents.first().map_or(Lang::default(), |(_, lang)| *lang);
    if let Some(phrase) = app.packs().get(lang).phrase(phrase::CODE_IS) {
        let mut pieces = vec![Piece::Audio(phrase.clone())];
        push_pause(&mut pieces, app.settings().speech.gap_ms);
        pieces.append(&mut rendered.contents);
        rendered.contents = pieces;
    }
}

fn push_pause(pieces: &mut Vec<Piece>, ms: u32) {
    if ms > 0 {
        pieces.push(Piece::Silence { ms });
    }
}

fn render_value(
    app: &App,
    kind: speech::Kind,
    text: &str,
    lang: Lang,
) -> Result<Vec<Piece>, AppError> {
    let tokens = speech::say(kind, text, lang, &app.settings().speech.grammar())
        .map_err(|error| AppError::new(UNSPEAKABLE).with_detail(error.to_string()))?;
    let pieces = yunling_assets::speak(&tokens, app.packs().get(lang)).map_err(|error| {
        tracing::error!(%error, "a prompt pack lacks a required audio unit");
        AppError::new(INTERNAL)
    })?;
    Ok(pieces
        .into_iter()
        .map(|piece| match piece {
            yunling_assets::Piece::Play(encoded) => Piece::Audio(encoded),
            yunling_assets::Piece::Silence { ms } => Piece::Silence { ms },
        })
        .collect())
}

/// Renders an item that needs no provider: a value from the prompt pack, or an audio file.
async fn render_prerecorded(
    app: &App,
    application: &Application,
    content: &Content,
    lang: Lang,
) -> Result<Vec<Piece>, AppError> {
    match content.grammar_input() {
        Some((kind, text)) => render_value(app, kind, text, lang),
        None => Ok(vec![render_file(app, application, content.text()).await?]),
    }
}

fn audio_piece(name: &str, audio: Audio) -> Piece {
    Piece::Audio(EncodedAudio { name: Arc::from(name), alaw: audio.alaw, ulaw: audio.ulaw })
}

pub(crate) async fn render_file(
    app: &App,
    application: &Application,
    name: &str,
) -> Result<Piece, AppError> {
    let missing = || {
        AppError::new(UNKNOWN_MEDIA).with_detail(format!(
            "the audio file {name:?} is no longer in the application's media library"
        ))
    };
    let found = application.media.get(name).ok_or_else(missing)?;
    let audio = app.media().audio(app.store(), &found.sha256).await?.ok_or_else(missing)?;
    Ok(audio_piece(name, audio))
}

/// Renders a flow's or queue's prompt. An item that fails is skipped and added to the prompt's
/// problems. A text that is not ready within `speech.live_timeout_ms` is replaced by its fallback,
/// or a beep.
pub async fn render_prompt(
    app: &App,
    account: &Arc<Account>,
    application: &Application,
    prompt: &mut Prompt,
) -> Vec<Piece> {
    let mut pieces = Vec::new();
    let timeout = Duration::from_millis(app.settings().speech.live_timeout_ms.into());
    let deadline = Instant::now() + timeout;
    for (content, lang) in &prompt.contents {
        let rendered = if let Content::Text { text, fallback } = content {
            Ok(vec![match synthesise_by_deadline(app, account, (text, *lang), deadline).await {
                Ok(audio) => audio_piece("text", audio),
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
                if !pieces.is_empty() {
                    push_pause(&mut pieces, app.settings().speech.gap_ms);
                }
                pieces.extend(rendered);
            }
            Err(error) => prompt.problems.push(error.detail.clone()),
        }
    }
    pieces
}

async fn render_fallback(app: &App, application: &Application, fallback: Option<&str>) -> Piece {
    if let Some(name) = fallback
        && let Ok(piece) = render_file(app, application, name).await
    {
        return piece;
    }
    Piece::Audio(tones::beep())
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

    fn describe(pieces: &[Piece]) -> Vec<String> {
        let describe_piece = |piece: &Piece| match piece {
            Piece::Audio(encoded) => encoded.name.to_string(),
            Piece::Silence { ms } => format!("{ms} ms"),
            Piece::Mark(mark) => format!("mark {mark}"),
        };
        pieces.iter().map(describe_piece).collect()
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
        let pieces = describe(&rendered.contents);
        assert_eq!(pieces[..3], ["prompt1.wav", "150 ms", "mark 1"]);
        assert!(
            pieces.last().unwrap().ends_with("n2"),
            "the pause between repeats is left to the player: {pieces:?}"
        );
        assert_eq!(
            pieces[3..].iter().filter(|name| name.contains("n1") || name.contains("n2")).count(),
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
        let Piece::Audio(encoded) = &rendered.contents[1] else { panic!("a recording") };
        assert_eq!((encoded.alaw.len(), encoded.ulaw.len()), (8_000, 8_000));

        let english = render(
            &world.app,
            application,
            &spec(vec![(Content::Digits("1".into()), Lang::En)], 1),
        )
        .await
        .unwrap();
        assert_ne!(describe(&english.contents)[1], pieces[3]);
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
