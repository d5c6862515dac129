//! The prompts played to a conversation's parties. If a prompt named in the request has since left
//! the library, the call continues with the default, or with nothing if there is none.

use yunling_assets::{EncodedAudio, phrase, tones};
use yunling_domain::Lang;
use yunling_domain::conversation::Segment;

use crate::App;
use crate::config::snapshot::Application;
use crate::media::render::{Piece, render_file};
use crate::requests::click_to_call_spec::PromptNames;

/// The language of the default spoken prompts, which is that of the API specification.
const LANG: Lang = Lang::Zh;

/// Returns a segment's audio, which is empty if there is nothing to play.
///
/// `names` come from the request that dials the party; `last_minute` is `lastMinVoice`.
pub async fn segment_audio(
    app: &App,
    application: &Application,
    names: &PromptNames,
    last_minute: Option<&str>,
    segment: Segment,
) -> Vec<Piece> {
    let file_name = match segment {
        Segment::Greeting => names.greet.as_deref(),
        Segment::RingbackVoice => names.ringback.as_deref(),
        Segment::FailVoice => names.fail.as_deref(),
        Segment::CallerVoice => names.caller.as_deref(),
        Segment::CalleeVoice => names.callee.as_deref(),
        Segment::LastMinute => last_minute,
        _ => None,
    };
    if let Some(name) = file_name {
        match render_file(app, application, name).await {
            Ok(piece) => return vec![piece],
            Err(error) => tracing::warn!(
                application = %application.id, refusal = %error,
                "failed to play a prompt; using the default"
            ),
        }
    }
    default_audio(app, segment).map(Piece::Audio).into_iter().collect()
}

fn default_audio(app: &App, segment: Segment) -> Option<EncodedAudio> {
    let pack_phrase = |name| app.packs().get(LANG).phrase(name).cloned();
    match segment {
        Segment::RingbackTone | Segment::RingbackVoice => Some(tones::ringback()),
        Segment::BusyTone => Some(tones::busy()),
        Segment::FailVoice => pack_phrase(phrase::NO_ANSWER).or_else(|| Some(tones::busy())),
        Segment::Beep => Some(tones::beep()),
        Segment::AgentsBusy => pack_phrase(phrase::AGENTS_BUSY),
        Segment::Closed => pack_phrase(phrase::CLOSED),
        Segment::CallBackPromised => pack_phrase(phrase::CALL_BACK_PROMISED),
        Segment::QueueMusic | Segment::HoldMusic => Some(tones::hold_music()),
        Segment::LastMinute => pack_phrase(phrase::ONE_MINUTE_LEFT),
        Segment::Greeting
        | Segment::Prompt
        | Segment::CallerVoice
        | Segment::CalleeVoice
        | Segment::Contents
        | Segment::FinishVoice => None,
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use yunling_domain::{AccountId, ApplicationId};

    use super::*;
    use crate::testing::fakes::{ACCOUNT, APPID, World};

    #[tokio::test]
    async fn named_prompts_override_defaults_and_missing_ones_fall_back() {
        let world = World::open().await;
        let config = world.app.config();
        let application =
            config.application(&AccountId::new(ACCOUNT), &ApplicationId::new(APPID)).unwrap();
        let given = |name: &str| Some(name.to_owned());
        let all = PromptNames {
            greet: given("prompt1.wav"),
            ringback: given("prompt1.wav"),
            fail: given("prompt1.wav"),
            caller: given("prompt1.wav"),
            callee: given("gone.wav"),
        };
        let none = PromptNames::default();
        let cases = [
            (Segment::Greeting, &all, "prompt1.wav"),
            (Segment::Greeting, &none, ""),
            (Segment::RingbackVoice, &all, "prompt1.wav"),
            (Segment::RingbackVoice, &none, "tone/ringback"),
            (Segment::RingbackTone, &all, "tone/ringback"),
            (Segment::BusyTone, &all, "tone/busy"),
            (Segment::FailVoice, &all, "prompt1.wav"),
            (Segment::FailVoice, &none, "no-answer"),
            (Segment::CallerVoice, &all, "prompt1.wav"),
            (Segment::CallerVoice, &none, ""),
            (Segment::CalleeVoice, &all, ""),
            (Segment::HoldMusic, &all, "tone/hold"),
            (Segment::LastMinute, &none, "one-minute-left"),
        ];
        for (segment, names, expected) in cases {
            let pieces = self::segment_audio(&world.app, application, names, None, segment).await;
            let played = match pieces.as_slice() {
                [] => String::new(),
                [Piece::Audio(encoded)] => encoded.name.to_string(),
                other => panic!("{segment:?}: {other:?}"),
            };
            assert!(
                played == expected || (!expected.is_empty() && played.ends_with(expected)),
                "{segment:?}: {played} instead of {expected}"
            );
        }
        let last = self::segment_audio(
            &world.app,
            application,
            &none,
            Some("prompt1.wav"),
            Segment::LastMinute,
        );
        assert!(
            matches!(&last.await[..], [Piece::Audio(encoded)] if &*encoded.name == "prompt1.wav")
        );
    }
}
