//! Calls one party on behalf of another, the *host*: greeting, ringback, a prompt for each side
//! after the answer, and failure. Used for both the callee and a third party.

use super::{ClickToCallPrompts, RecordMode, Ringback};
use crate::conversation::core::Core;
use crate::conversation::leg::LegEvent;
use crate::conversation::{DialOptions, Party, PromptKind, Timer};

/// How long to wait for signalled early media before playing the ringback tone. Longer than a
/// gateway takes to cut through, but short enough not to puzzle the listener.
const EARLY_AUDIO_TIMEOUT_MS: u32 = 1_000;

/// The setup of a call to one party on behalf of a host.
#[derive(Debug)]
pub(super) struct CallSetup {
    /// The party that hears the greeting and the ringback.
    pub(super) host: Party,
    /// The party being called.
    pub(super) party: Party,
    options: DialOptions,
    voices: ClickToCallPrompts,
    record: RecordMode,
    stage: Stage,
}

#[derive(Debug)]
enum Stage {
    /// `greetVoice` plays to the host.
    Greeting,
    /// The party is being dialled. With `has_early_audio`, the host already hears its early media.
    Dialling { has_early_audio: bool },
    /// The party has answered. Each flag is set while that side's prompt, which only it hears, is
    /// playing.
    Prompting { to_host: bool, to_party: bool },
    /// The party was not reached, and the host hears the busy tone or failure prompt.
    Failing,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SetupProgress {
    Pending,
    /// The parties can be bridged.
    Reached,
    /// The party was not reached, or left before the bridge.
    Failed,
}

impl CallSetup {
    /// Greets the host, or dials at once if there is no greeting.
    pub(super) fn start(
        (host, party): (Party, Party),
        options: DialOptions,
        voices: ClickToCallPrompts,
        record: RecordMode,
        core: &mut Core,
    ) -> Self {
        let mut setup = Self { host, party, options, voices, record, stage: Stage::Greeting };
        if voices.greets {
            core.play(host, PromptKind::Greeting);
        } else {
            setup.dial(core);
        }
        setup
    }

    pub(super) fn is_answered(&self) -> bool {
        matches!(self.stage, Stage::Prompting { .. })
    }

    pub(super) fn has_failed(&self) -> bool {
        matches!(self.stage, Stage::Failing)
    }

    fn dial(&mut self, core: &mut Core) {
        self.stage = Stage::Dialling { has_early_audio: false };
        core.dial(self.options);
    }

    pub(super) fn on_event(
        &mut self,
        from: Party,
        event: LegEvent,
        core: &mut Core,
    ) -> SetupProgress {
        if from == self.party {
            return self.on_party(event, core);
        }
        if from != self.host {
            return SetupProgress::Pending;
        }
        match (&mut self.stage, event) {
            (Stage::Greeting, LegEvent::Played(PromptKind::Greeting, _)) => {
                self.dial(core);
                SetupProgress::Pending
            }
            (Stage::Prompting { to_host, .. }, LegEvent::Played(PromptKind::CallerVoice, _)) => {
                *to_host = false;
                self.prompt_progress()
            }
            (Stage::Failing, LegEvent::Played(PromptKind::BusyTone | PromptKind::FailVoice, _)) => {
                SetupProgress::Failed
            }
            _ => SetupProgress::Pending,
        }
    }

    fn on_party(&mut self, event: LegEvent, core: &mut Core) -> SetupProgress {
        match (&mut self.stage, event) {
            (Stage::Dialling { .. }, LegEvent::Ringing { early_media }) => {
                if self.record == RecordMode::FromRinging {
                    core.start_recording();
                }
                self.start_ringback(early_media, core);
                SetupProgress::Pending
            }
            (Stage::Dialling { has_early_audio }, LegEvent::EarlyAudio)
                if self.voices.ringback == Ringback::PassThrough && !*has_early_audio =>
            {
                *has_early_audio = true;
                core.effects.disarm(Timer::EarlyAudio(self.party));
                core.pass_early_audio(self.party, self.host);
                SetupProgress::Pending
            }
            (
                Stage::Dialling { has_early_audio: has_early_audio @ true },
                LegEvent::EarlyAudioStopped,
            ) => {
                *has_early_audio = false;
                core.unbridge();
                self.on_silence(core);
                SetupProgress::Pending
            }
            (Stage::Dialling { .. }, LegEvent::Answered) => {
                if self.record != RecordMode::Off {
                    core.start_recording();
                }
                self.on_answered(core)
            }
            (Stage::Dialling { has_early_audio }, LegEvent::Failed) => {
                let heard_announcement = *has_early_audio;
                self.fail(heard_announcement, core)
            }
            (Stage::Prompting { to_party, .. }, LegEvent::Played(PromptKind::CalleeVoice, _)) => {
                *to_party = false;
                self.prompt_progress()
            }
            (Stage::Prompting { .. }, LegEvent::Left) => SetupProgress::Failed,
            _ => SetupProgress::Pending,
        }
    }

    fn start_ringback(&mut self, early_media: bool, core: &mut Core) {
        let tone = match self.voices.ringback {
            Ringback::Custom => PromptKind::RingbackVoice,
            Ringback::PassThrough => PromptKind::RingbackTone,
        };
        let has_early_audio = matches!(self.stage, Stage::Dialling { has_early_audio: true });
        if has_early_audio || core.is_playing(self.host, tone) {
            return;
        }
        if early_media && self.voices.ringback == Ringback::PassThrough {
            core.effects.arm_once(Timer::EarlyAudio(self.party), EARLY_AUDIO_TIMEOUT_MS);
        } else {
            core.effects.disarm(Timer::EarlyAudio(self.party));
            core.play(self.host, tone);
        }
    }

    /// Plays the ringback tone when early media has not arrived or has stopped.
    pub(super) fn on_silence(&mut self, core: &mut Core) {
        if matches!(self.stage, Stage::Dialling { has_early_audio: false }) {
            core.play(self.host, PromptKind::RingbackTone);
        }
    }

    fn on_answered(&mut self, core: &mut Core) -> SetupProgress {
        let had_early_audio = matches!(self.stage, Stage::Dialling { has_early_audio: true });
        self.stop_hold_music(core);
        let (to_host, to_party) = (self.voices.caller_voice, self.voices.callee_voice);
        self.stage = Stage::Prompting { to_host, to_party };
        if (to_host || to_party) && had_early_audio {
            core.unbridge();
        }
        // A party with no prompt left hears silence, never ringback after the answer.
        if to_host {
            core.play(self.host, PromptKind::CallerVoice);
        } else {
            core.stop_play(self.host);
        }
        if to_party {
            core.play(self.party, PromptKind::CalleeVoice);
        }
        self.prompt_progress()
    }

    /// Stops the waiting parties' music once the called party answers or fails
    /// (docs/spec/RESOLUTIONS.md, greetVoice).
    fn stop_hold_music(&self, core: &mut Core) {
        for party in core.up_parties().into_iter().filter(|party| *party != self.host) {
            if core.is_playing(party, PromptKind::HoldMusic) {
                core.stop_play(party);
            }
        }
    }

    fn prompt_progress(&self) -> SetupProgress {
        match self.stage {
            Stage::Prompting { to_host: false, to_party: false } => SetupProgress::Reached,
            _ => SetupProgress::Pending,
        }
    }

    fn fail(&mut self, heard_announcement: bool, core: &mut Core) -> SetupProgress {
        if heard_announcement {
            core.unbridge();
        }
        self.stage = Stage::Failing;
        self.stop_hold_music(core);
        match self.voices.ringback {
            // The host has already heard the network's announcement.
            Ringback::PassThrough if heard_announcement => return SetupProgress::Failed,
            Ringback::PassThrough => core.play(self.host, PromptKind::BusyTone),
            Ringback::Custom => core.play(self.host, PromptKind::FailVoice),
        }
        SetupProgress::Pending
    }

    /// Replaces a host that has left. The new host hears what the old one would have, except that
    /// the greeting is not restarted and a failure is not announced.
    pub(super) fn change_host(&mut self, host: Party, core: &mut Core) -> SetupProgress {
        self.host = host;
        core.stop_play(host);
        match &mut self.stage {
            Stage::Greeting => {
                self.dial(core);
                SetupProgress::Pending
            }
            Stage::Dialling { has_early_audio: true } => {
                core.pass_early_audio(self.party, self.host);
                SetupProgress::Pending
            }
            Stage::Dialling { has_early_audio: false } => {
                self.resume_ringback(core);
                SetupProgress::Pending
            }
            Stage::Prompting { to_host, .. } => {
                *to_host = false;
                self.prompt_progress()
            }
            Stage::Failing => SetupProgress::Failed,
        }
    }

    fn resume_ringback(&self, core: &mut Core) {
        let is_ringing = core.leg(self.party).is_some_and(|leg| leg.is_ringing());
        match self.voices.ringback {
            Ringback::Custom if is_ringing => core.play(self.host, PromptKind::RingbackVoice),
            Ringback::PassThrough if is_ringing => {
                core.effects.disarm(Timer::EarlyAudio(self.party));
                core.play(self.host, PromptKind::RingbackTone);
            }
            Ringback::Custom | Ringback::PassThrough => {}
        }
    }
}
