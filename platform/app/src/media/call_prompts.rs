//! The prompts played to a conversation's parties. If a prompt named in the request has since left
//! the library, the call continues with the default, or with nothing if there is none.

use yunling_assets::{EncodedAudio, phrase, tones};
use yunling_domain::Lang;
use yunling_domain::conversation::PromptKind;

use crate::App;
use crate::config::snapshot::Application;
use crate::media::render::{PlaybackItem, render_file};
use crate::requests::click_to_call_spec::PromptNames;

/// The language of the default spoken prompts, which is that of the API specification.
const LANG: Lang = Lang::Zh;

/// Returns a prompt's audio, which is empty if there is nothing to play.
///
/// `names` come from the request that dials the party; `last_minute` is `lastMinVoice`.
pub async fn prompt_audio(
    app: &App,
    application: &Application,
    names: &PromptNames,
    last_minute: Option<&str>,
    kind: PromptKind,
) -> Vec<PlaybackItem> {
    if let Some(name) = file_name(names, last_minute, kind) {
        match render_file(app, application, name).await {
            Ok(item) => return vec![item],
            Err(error) => tracing::warn!(
                application = %application.id, refusal = %error,
                "failed to play a prompt; using the default"
            ),
        }
    }
    default_audio(app, kind).map(PlaybackItem::Audio).into_iter().collect()
}

/// Returns the warning that a call is about to end. Callees hear it too, so it gives no reason.
pub fn ending_soon(app: &App) -> Vec<PlaybackItem> {
    default_audio(app, PromptKind::EndingSoon).map(PlaybackItem::Audio).into_iter().collect()
}

/// Returns the audio file that a request names for a prompt.
pub fn file_name<'a>(
    names: &'a PromptNames,
    last_minute: Option<&'a str>,
    kind: PromptKind,
) -> Option<&'a str> {
    match kind {
        PromptKind::Greeting => names.greet.as_deref(),
        PromptKind::RingbackVoice => names.ringback.as_deref(),
        PromptKind::FailVoice => names.fail.as_deref(),
        PromptKind::CallerVoice => names.caller.as_deref(),
        PromptKind::CalleeVoice => names.callee.as_deref(),
        PromptKind::LastMinute => last_minute,
        _ => None,
    }
}

/// Returns a prompt's built-in audio, if it has any.
pub fn default_audio(app: &App, kind: PromptKind) -> Option<EncodedAudio> {
    let pack_phrase = |name| app.packs().get(LANG).phrase(name).cloned();
    match kind {
        PromptKind::RingbackTone | PromptKind::RingbackVoice => Some(tones::ringback()),
        PromptKind::BusyTone => Some(tones::busy()),
        PromptKind::FailVoice => pack_phrase(phrase::NO_ANSWER).or_else(|| Some(tones::busy())),
        PromptKind::Beep => Some(tones::beep()),
        PromptKind::AgentsBusy => pack_phrase(phrase::AGENTS_BUSY),
        PromptKind::Apology => pack_phrase(phrase::APOLOGY),
        PromptKind::Closed => pack_phrase(phrase::CLOSED),
        PromptKind::CallBackPromised => pack_phrase(phrase::CALL_BACK_PROMISED),
        PromptKind::PressToAccept => pack_phrase(phrase::PRESS_TO_ACCEPT),
        PromptKind::SignedIn => pack_phrase(phrase::SIGNED_IN),
        PromptKind::SignedOut => pack_phrase(phrase::SIGNED_OUT),
        PromptKind::Paused => pack_phrase(phrase::PAUSED),
        PromptKind::Ready => pack_phrase(phrase::READY),
        PromptKind::PickedUp => pack_phrase(phrase::PICKED_UP),
        PromptKind::NothingToPickUp => pack_phrase(phrase::NOTHING_TO_PICK_UP),
        PromptKind::NotPossible => pack_phrase(phrase::NOT_POSSIBLE),
        PromptKind::QueueMusic | PromptKind::HoldMusic => Some(tones::hold_music()),
        PromptKind::LastMinute => pack_phrase(phrase::ONE_MINUTE_LEFT),
        PromptKind::EndingSoon => pack_phrase(phrase::ENDING_SOON),
        PromptKind::Greeting
        | PromptKind::Prompt
        | PromptKind::CallerVoice
        | PromptKind::CalleeVoice
        | PromptKind::Contents
        | PromptKind::FinishVoice => None,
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
            (PromptKind::Greeting, &all, "prompt1.wav"),
            (PromptKind::Greeting, &none, ""),
            (PromptKind::RingbackVoice, &all, "prompt1.wav"),
            (PromptKind::RingbackVoice, &none, "tone/ringback"),
            (PromptKind::RingbackTone, &all, "tone/ringback"),
            (PromptKind::BusyTone, &all, "tone/busy"),
            (PromptKind::FailVoice, &all, "prompt1.wav"),
            (PromptKind::FailVoice, &none, "no-answer"),
            (PromptKind::CallerVoice, &all, "prompt1.wav"),
            (PromptKind::CallerVoice, &none, ""),
            (PromptKind::CalleeVoice, &all, ""),
            (PromptKind::HoldMusic, &all, "tone/hold"),
            (PromptKind::LastMinute, &none, "one-minute-left"),
            (PromptKind::Apology, &none, "apology"),
            (PromptKind::EndingSoon, &none, "ending-soon"),
        ];
        for (kind, names, expected) in cases {
            let items = self::prompt_audio(&world.app, application, names, None, kind).await;
            let played = match items.as_slice() {
                [] => String::new(),
                [PlaybackItem::Audio(encoded)] => encoded.name.to_string(),
                other => panic!("{kind:?}: {other:?}"),
            };
            assert!(
                played == expected || (!expected.is_empty() && played.ends_with(expected)),
                "{kind:?}: {played} instead of {expected}"
            );
        }
        let last = self::prompt_audio(
            &world.app,
            application,
            &none,
            Some("prompt1.wav"),
            PromptKind::LastMinute,
        );
        assert!(
            matches!(&last.await[..], [PlaybackItem::Audio(audio)] if &*audio.name == "prompt1.wav")
        );
    }
}
