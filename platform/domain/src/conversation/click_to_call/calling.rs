//! A party is called on another's behalf: greeting, ringback, private prompts, failure. The same for
//! the callee, whom the caller has called, and for a third party.

use super::{Record, Ringback, Voices};
use crate::conversation::core::Core;
use crate::conversation::leg::LegEvent;
use crate::conversation::{DialOptions, Party, Segment, Timer};

/// How long promised audio may fail to come before the ringback tone takes its place: longer than a
/// gateway takes to cut through, shorter than a person wonders.
const EARLY_AUDIO_MS: u32 = 1_000;

/// A call on somebody's behalf.
#[derive(Debug)]
pub(super) struct Calling {
    /// Who hears the greeting and the ringback.
    pub(super) host: Party,
    /// Who is called.
    pub(super) party: Party,
    options: DialOptions,
    voices: Voices,
    record: Record,
    stage: Stage,
}

#[derive(Debug)]
enum Stage {
    /// `greetVoice` plays to the host.
    Greeting,
    /// The party is being dialled. `flows`: the host hears it already.
    Dialling { flows: bool },
    /// It has answered, and the private prompts play.
    Speaking { to_host: bool, to_party: bool },
    /// It was not reached, and the host is told so.
    Failing,
}

/// What came of it, if it is over.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Called {
    /// It goes on.
    Pending,
    /// All may be connected.
    Reached,
    /// It was not reached, or left before it was connected.
    Lost,
}

impl Calling {
    /// Begins: greets the host, or dials at once.
    pub(super) fn begin(
        (host, party): (Party, Party),
        options: DialOptions,
        voices: Voices,
        record: Record,
        core: &mut Core,
    ) -> Self {
        let mut calling = Self { host, party, options, voices, record, stage: Stage::Greeting };
        if voices.greets {
            core.play(host, Segment::Greeting);
        } else {
            calling.dial(core);
        }
        calling
    }

    /// The party has answered.
    pub(super) fn is_answered(&self) -> bool {
        matches!(self.stage, Stage::Speaking { .. })
    }

    /// The party was not reached.
    pub(super) fn has_failed(&self) -> bool {
        matches!(self.stage, Stage::Failing)
    }

    fn dial(&mut self, core: &mut Core) {
        self.stage = Stage::Dialling { flows: false };
        core.dial(self.options);
    }

    pub(super) fn on(&mut self, from: Party, event: LegEvent, core: &mut Core) -> Called {
        if from == self.party {
            return self.on_party(event, core);
        }
        if from != self.host {
            return Called::Pending;
        }
        match (&mut self.stage, event) {
            (Stage::Greeting, LegEvent::Played(Segment::Greeting, _)) => {
                self.dial(core);
                Called::Pending
            }
            (Stage::Speaking { to_host, .. }, LegEvent::Played(Segment::CallerVoice, _)) => {
                *to_host = false;
                self.spoken()
            }
            (Stage::Failing, LegEvent::Played(Segment::BusyTone | Segment::FailVoice, _)) => {
                Called::Lost
            }
            _ => Called::Pending,
        }
    }

    fn on_party(&mut self, event: LegEvent, core: &mut Core) -> Called {
        match (&mut self.stage, event) {
            (Stage::Dialling { .. }, LegEvent::Rings { early_media }) => {
                if self.record == Record::FromRinging {
                    core.record();
                }
                self.ring(early_media, core);
                Called::Pending
            }
            (Stage::Dialling { flows }, LegEvent::EarlyAudio)
                if self.voices.ringback == Ringback::PassThrough && !*flows =>
            {
                *flows = true;
                core.effects.disarm(Timer::EarlyAudio(self.party));
                core.pass_early_audio(self.party, self.host);
                Called::Pending
            }
            (Stage::Dialling { flows: flows @ true }, LegEvent::EarlyAudioStopped) => {
                *flows = false;
                core.unbridge();
                self.on_silence(core);
                Called::Pending
            }
            (Stage::Dialling { .. }, LegEvent::Answered) => {
                if self.record != Record::Off {
                    core.record();
                }
                self.answer(core)
            }
            (Stage::Dialling { flows }, LegEvent::Failed) => {
                let heard_why = *flows;
                self.fail(heard_why, core)
            }
            (Stage::Speaking { to_party, .. }, LegEvent::Played(Segment::CalleeVoice, _)) => {
                *to_party = false;
                self.spoken()
            }
            (Stage::Speaking { .. }, LegEvent::Left) => Called::Lost,
            _ => Called::Pending,
        }
    }

    fn ring(&mut self, early_media: bool, core: &mut Core) {
        let tone = match self.voices.ringback {
            Ringback::Custom => Segment::RingbackVoice,
            Ringback::PassThrough => Segment::RingbackTone,
        };
        let flows = matches!(self.stage, Stage::Dialling { flows: true });
        if flows || core.is_playing(self.host, tone) {
            return;
        }
        if early_media && self.voices.ringback == Ringback::PassThrough {
            core.effects.arm_once(Timer::EarlyAudio(self.party), EARLY_AUDIO_MS);
        } else {
            core.effects.disarm(Timer::EarlyAudio(self.party));
            core.play(self.host, tone);
        }
    }

    /// Early media has not come, or has stopped.
    pub(super) fn on_silence(&mut self, core: &mut Core) {
        if matches!(self.stage, Stage::Dialling { flows: false }) {
            core.play(self.host, Segment::RingbackTone);
        }
    }

    fn answer(&mut self, core: &mut Core) -> Called {
        let flowed = matches!(self.stage, Stage::Dialling { flows: true });
        self.end_the_music(core);
        let (to_host, to_party) = (self.voices.caller_voice, self.voices.callee_voice);
        self.stage = Stage::Speaking { to_host, to_party };
        if (to_host || to_party) && flowed {
            core.unbridge();
        }
        // Whoever is done hears silence, never the ringback of somebody who has picked up.
        if to_host {
            core.play(self.host, Segment::CallerVoice);
        } else {
            core.stop_play(self.host);
        }
        if to_party {
            core.play(self.party, Segment::CalleeVoice);
        }
        self.spoken()
    }

    /// Those who wait hear music until the party answers or fails (RESOLUTIONS, greetVoice).
    fn end_the_music(&self, core: &mut Core) {
        for party in core.up().into_iter().filter(|party| *party != self.host) {
            if core.is_playing(party, Segment::HoldMusic) {
                core.stop_play(party);
            }
        }
    }

    fn spoken(&self) -> Called {
        match self.stage {
            Stage::Speaking { to_host: false, to_party: false } => Called::Reached,
            _ => Called::Pending,
        }
    }

    fn fail(&mut self, heard_why: bool, core: &mut Core) -> Called {
        if heard_why {
            core.unbridge();
        }
        self.stage = Stage::Failing;
        self.end_the_music(core);
        match self.voices.ringback {
            // The network has said why in its own words.
            Ringback::PassThrough if heard_why => return Called::Lost,
            Ringback::PassThrough => core.play(self.host, Segment::BusyTone),
            Ringback::Custom => core.play(self.host, Segment::FailVoice),
        }
        Called::Pending
    }

    /// The host has left, and another one takes its place: it hears what the host would have. A
    /// greeting is not begun anew, and nobody new is told of a failure.
    pub(super) fn rehost(&mut self, host: Party, core: &mut Core) -> Called {
        self.host = host;
        core.stop_play(host);
        match &mut self.stage {
            Stage::Greeting => {
                self.dial(core);
                Called::Pending
            }
            Stage::Dialling { flows: true } => {
                core.pass_early_audio(self.party, self.host);
                Called::Pending
            }
            Stage::Dialling { flows: false } => {
                self.ring_again(core);
                Called::Pending
            }
            Stage::Speaking { to_host, .. } => {
                *to_host = false;
                self.spoken()
            }
            Stage::Failing => Called::Lost,
        }
    }

    fn ring_again(&self, core: &mut Core) {
        let rings = core.leg(self.party).is_some_and(|leg| leg.rings());
        match self.voices.ringback {
            Ringback::Custom if rings => core.play(self.host, Segment::RingbackVoice),
            Ringback::PassThrough if rings => {
                core.effects.disarm(Timer::EarlyAudio(self.party));
                core.play(self.host, Segment::RingbackTone);
            }
            Ringback::Custom | Ringback::PassThrough => {}
        }
    }
}
