//! The operator's label on synthetic speech: a sound before it, and metadata in its files.

use aws_lc_rs::digest::{SHA256, digest};
use serde_json::json;
use yunling_assets::{AudioOrigin, EncodedAudio, append_wav_chunk, phrase, preview_wav, tones};
use yunling_domain::Micros;

use crate::App;
use crate::config::settings::LabelStyle;
use crate::media::render::PlaybackItem;

/// The pause between the label and the message.
const PAUSE_MS: u32 = 300;
/// G.711 has one byte per sample, at 8 kHz.
const BYTES_PER_MS: usize = 8;
const MAX_FILE_SAMPLES: usize = 5 * 60 * 1_000 * BYTES_PER_MS;
const ALAW_SILENCE: u8 = 0xd5;

/// The sound that precedes a message with synthetic speech.
#[derive(Debug, Clone)]
pub struct Label(EncodedAudio);

impl Label {
    /// Returns the label for a message that contains `item`, if it needs one.
    pub fn for_item(app: &App, item: &PlaybackItem) -> Option<Self> {
        let settings = app.settings().safeguards.speech_label.as_ref()?;
        let PlaybackItem::Audio(audio) = item else { return None };
        let lang = match audio.origin {
            AudioOrigin::TextToSpeech(lang) => lang,
            AudioOrigin::PromptPack(lang) if settings.prompt_packs => lang,
            AudioOrigin::PromptPack(_) | AudioOrigin::Other => return None,
        };
        Some(Self(match settings.style {
            LabelStyle::Spoken => app.packs().get(lang).phrase(phrase::SYNTHETIC_LABEL)?.clone(),
            LabelStyle::Rhythm => tones::synthetic_label(),
        }))
    }

    pub fn into_items(self) -> [PlaybackItem; 2] {
        [PlaybackItem::Audio(self.0), PlaybackItem::Silence { ms: PAUSE_MS }]
    }
}

/// Tracks whether one party has heard the whole label, so that it plays once per call.
#[derive(Debug, Default)]
pub struct LabelProgress {
    ends_at: Option<Micros>,
}

impl LabelProgress {
    /// Returns the items to play at `at`, unless the label was heard or is playing.
    pub fn start(&mut self, label: Label, at: Micros) -> Option<[PlaybackItem; 2]> {
        if self.ends_at.is_some() {
            return None;
        }
        self.ends_at = Some(at.plus_ms(label.0.duration_ms().try_into().unwrap_or(0)));
        Some(label.into_items())
    }

    /// Notes that playback was stopped or replaced. A label that was cut short plays again.
    pub fn interrupt(&mut self, at: Micros) {
        self.ends_at.take_if(|ends_at| at < *ends_at);
    }
}

/// Returns a WAV file of a message as callees hear it, cut off after five minutes. A labelled
/// message also gets an `AIGC` chunk, with the fields of GB 45438-2025.
pub fn message_wav(app: &App, items: &[PlaybackItem]) -> Vec<u8> {
    let label = items.iter().find_map(|item| Label::for_item(app, item)).map(Label::into_items);
    let mut alaw = Vec::new();
    for item in label.iter().flatten().chain(items) {
        match item {
            PlaybackItem::Audio(audio) => alaw.extend_from_slice(&audio.alaw),
            PlaybackItem::Silence { ms } => {
                alaw.resize(alaw.len() + *ms as usize * BYTES_PER_MS, ALAW_SILENCE);
            }
            PlaybackItem::Mark(_) => {}
        }
        alaw.truncate(MAX_FILE_SAMPLES);
    }
    let mut file = preview_wav(&alaw);
    if let Some(settings) = label.and(app.settings().safeguards.speech_label.as_ref()) {
        let id = hex::encode(&digest(&SHA256, &alaw).as_ref()[..16]);
        let metadata = json!({
            "Label": "1",
            "ContentProducer": settings.producer,
            "ProduceID": id,
            "ReservedCode1": "",
            "ContentPropagator": settings.producer,
            "PropagateID": id,
            "ReservedCode2": "",
        });
        append_wav_chunk(&mut file, *b"AIGC", metadata.to_string().as_bytes());
    }
    file
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use yunling_domain::Lang;

    use super::*;
    use crate::config::settings::SpeechLabel;
    use crate::testing::fakes::World;

    async fn labelling(world: &World, style: LabelStyle, prompt_packs: bool) -> App {
        let (mut settings, producer) = (world.app.settings().clone(), "云铃".to_owned());
        settings.safeguards.speech_label = Some(SpeechLabel { producer, style, prompt_packs });
        world.reopen_with_settings(settings).await
    }

    fn audio(origin: AudioOrigin) -> PlaybackItem {
        PlaybackItem::Audio(EncodedAudio { origin, ..tones::beep() })
    }

    #[tokio::test]
    async fn only_synthetic_speech_is_labelled_in_its_own_language() {
        let world = World::open().await;
        let digit = world.app.packs().get(Lang::Zh).unit("n1").unwrap().origin;
        let labels = |app: &App| {
            [AudioOrigin::TextToSpeech(Lang::En), digit, AudioOrigin::Other].map(|origin| {
                let label = Label::for_item(app, &audio(origin));
                label.map(|label| label.0.name.to_string()).unwrap_or_default()
            })
        };
        assert_eq!(labels(&world.app), [""; 3]);
        let spoken = labels(&labelling(&world, LabelStyle::Spoken, true).await);
        assert_eq!(spoken, ["en/phrase synthetic-label", "zh/phrase synthetic-label", ""]);
        let rhythm = labels(&labelling(&world, LabelStyle::Rhythm, false).await);
        assert_eq!(rhythm, ["tone/synthetic-label", "", ""]);
    }

    #[test]
    fn the_label_repeats_only_if_it_was_cut_short() {
        let mut progress = LabelProgress::default();
        for (at_ms, is_played) in [(0, true), (299, true), (599, false), (9_000, false)] {
            let at = Micros(0).plus_ms(at_ms);
            progress.interrupt(at);
            assert_eq!(progress.start(Label(tones::beep()), at).is_some(), is_played, "{at_ms}");
        }
    }

    #[tokio::test]
    async fn a_file_has_one_label_and_the_metadata() {
        let world = World::open().await;
        let app = labelling(&world, LabelStyle::Rhythm, true).await;
        let texts = [Lang::Zh, Lang::En].map(AudioOrigin::TextToSpeech).map(audio);
        let (plain, file) = (message_wav(&world.app, &texts), message_wav(&app, &texts));
        let added = tones::synthetic_label().alaw.len() + PAUSE_MS as usize * BYTES_PER_MS;
        let chunk = file[plain.len() + 2 * added..].strip_prefix(b"AIGC").unwrap();
        let length = |bytes: &[u8]| u32::from_le_bytes(bytes[..4].try_into().unwrap()) as usize;
        let metadata: serde_json::Value =
            serde_json::from_slice(&chunk[4..][..length(chunk)]).unwrap();
        assert_eq!([&metadata["Label"], &metadata["ContentProducer"]], ["1", "云铃"]);
        assert_eq!((length(&file[4..]), file.len() % 2), (file.len() - 8, 0));
        assert_eq!(message_wav(&app, &[AudioOrigin::Other; 2].map(audio)), plain);
    }
}
