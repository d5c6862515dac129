//! The call logic for a voice notification (notice) or verification-code call (captcha): dial,
//! play, collect DTMF, hang up.
//!
//! Source: docs/spec/RESOLUTIONS.md, "Voice surface".

mod plan;

pub use plan::Plan;

use super::core::{Core, Event};
use super::leg::LegEvent;
use super::{
    AddRefusal, DialOptions, HangUpReason, Output, Party, PlayEnd, PromptKind, Summary, Timer,
};
use crate::contents::{DialStep, dial_step};
use crate::event::{EventBody, KeyIgnored, KeyMeaning};

/// The mark before the last content. DTMF keys are accepted from there on.
pub const LAST_CONTENT_MARK: u32 = 1;
/// How long to wait for the leg to end after a play is cut short.
const LEG_END_TIMEOUT_MS: u32 = 2_000;
const CALLEE: Party = Party::FIRST;

#[derive(Debug)]
pub(super) struct Notice {
    plan: Plan,
    /// The number of plays started, which is also the current play's number.
    plays: u32,
    /// Replays requested by the callee. They do not count towards `times`.
    replays: u32,
    /// The number of extension dialling steps taken so far.
    extension_steps: usize,
    accepts_keys: bool,
    input_key: Option<char>,
}

impl Notice {
    pub(super) fn new(plan: Plan) -> Self {
        Self {
            plan,
            plays: 0,
            replays: 0,
            extension_steps: 0,
            accepts_keys: false,
            input_key: None,
        }
    }

    pub(super) fn summary(&self) -> Summary {
        Summary::Notice { input_key: self.input_key }
    }

    pub(super) fn on_event(&mut self, event: Event, core: &mut Core) {
        let Plan { trunks, ring_ms, no_reply_ms, .. } = self.plan;
        match event {
            Event::Start if trunks > 0 => core.dial(DialOptions { trunks, ring_ms, no_reply_ms }),
            Event::Start | Event::Timer(Timer::LegEnd) => core.end(HangUpReason::PlatformFault),
            Event::Leg(_, event) => self.on_leg(event, core),
            Event::Timer(Timer::KeyWindow) => {
                self.accept_keys(false, core);
                self.play_or_end(core);
            }
            Event::Timer(Timer::Extension) => self.dial_extension_or_play(core),
            Event::Timer(Timer::MaxDuration) => core.end(HangUpReason::MaxDuration),
            Event::Timer(_) => {}
            Event::Add(_) => core.effects.push(Output::NotAdded(AddRefusal::NotBridged)),
            Event::Stop(reason) => core.end(reason),
        }
    }

    fn on_leg(&mut self, event: LegEvent, core: &mut Core) {
        match event {
            LegEvent::Answered => {
                core.effects.arm(Timer::MaxDuration, self.plan.max_duration_ms);
                self.dial_extension_or_play(core);
            }
            LegEvent::Mark(LAST_CONTENT_MARK) if self.input_key.is_none() => {
                self.accept_keys(self.plan.expects_dtmf(), core);
            }
            LegEvent::Played(kind, end) => self.on_played(kind, end == PlayEnd::Completed, core),
            LegEvent::Dtmf(key) => self.on_dtmf(key, core),
            LegEvent::Left | LegEvent::Failed => core.end(HangUpReason::Normal),
            // A callee who only listens may send no media.
            LegEvent::MediaLost { .. }
            | LegEvent::Mark(_)
            | LegEvent::Ringing { .. }
            | LegEvent::EarlyAudio
            | LegEvent::EarlyAudioStopped => {}
        }
    }

    fn dial_extension_or_play(&mut self, core: &mut Core) {
        let extension = self.plan.extension.as_deref();
        let step = extension.and_then(|extension| dial_step(extension, self.extension_steps));
        let Some(DialStep { digits, wait_ms }) = step else { return self.play_or_end(core) };
        self.extension_steps += 1;
        if !digits.is_empty() {
            core.effects.push(Output::SendDtmf { party: CALLEE, digits });
        }
        core.effects.arm(Timer::Extension, wait_ms);
    }

    fn on_played(&mut self, kind: PromptKind, completed: bool, core: &mut Core) {
        core.effects.emit(CALLEE, EventBody::PlayFinished { play: self.plays, completed });
        if !completed {
            // Most likely the callee has hung up.
            self.accepts_keys = false;
            core.effects.arm(Timer::LegEnd, LEG_END_TIMEOUT_MS);
        } else if kind == PromptKind::FinishVoice {
            core.end(HangUpReason::Normal);
        } else if self.plan.expects_dtmf() {
            // The window opens even if the mark was lost.
            self.accept_keys(true, core);
            core.effects.arm(Timer::KeyWindow, self.plan.key_window_ms);
        } else {
            self.play_or_end(core);
        }
    }

    fn on_dtmf(&mut self, key: char, core: &mut Core) {
        let meaning = match self.key_meaning(key) {
            Ok(meaning) => meaning,
            Err(reason) => {
                return core.effects.emit(CALLEE, EventBody::KeyIgnored { key, why: reason });
            }
        };
        core.effects.emit(CALLEE, EventBody::KeyPressed { key, meaning });
        core.stop_play(CALLEE);
        core.effects.disarm(Timer::KeyWindow);
        self.accept_keys(false, core);
        self.input_key = (meaning == KeyMeaning::Finish).then_some(key);
        match meaning {
            KeyMeaning::Repeat => self.play(PromptKind::Contents, true, core),
            KeyMeaning::Finish if self.plan.has_finish_voice => {
                self.play(PromptKind::FinishVoice, false, core)
            }
            KeyMeaning::Finish => core.end(HangUpReason::Normal),
        }
    }

    fn key_meaning(&self, key: char) -> Result<KeyMeaning, KeyIgnored> {
        if !self.accepts_keys {
            Err(KeyIgnored::OutsideWindow)
        } else if self.plan.finish_key.is_some_and(|rule| rule.matches(key)) {
            Ok(KeyMeaning::Finish)
        } else if !self.plan.repeat_key.is_some_and(|rule| rule.matches(key)) {
            Err(KeyIgnored::NoMatch)
        } else if self.plays >= u32::from(self.plan.max_plays) {
            Err(KeyIgnored::NoMorePlays)
        } else {
            Ok(KeyMeaning::Repeat)
        }
    }

    fn accept_keys(&mut self, on: bool, core: &mut Core) {
        if std::mem::replace(&mut self.accepts_keys, on) != on {
            core.effects.push(Output::AwaitDtmf { party: CALLEE, on });
        }
    }

    fn play_or_end(&mut self, core: &mut Core) {
        let Plan { times, max_plays, .. } = self.plan;
        if self.plays - self.replays < u32::from(times) && self.plays < u32::from(max_plays) {
            self.play(PromptKind::Contents, false, core);
        } else {
            core.end(HangUpReason::Normal);
        }
    }

    fn play(&mut self, kind: PromptKind, replay: bool, core: &mut Core) {
        self.plays += 1;
        self.replays += u32::from(replay);
        core.effects.emit(CALLEE, EventBody::PlayStarted { play: self.plays, what: kind, replay });
        core.play(CALLEE, kind);
    }
}

#[cfg(test)]
mod invariants;
#[cfg(test)]
mod scripts;
