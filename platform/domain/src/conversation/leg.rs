//! One leg: dialling with failover, its plays, its listen set and its end.

use super::effects::Effects;
use super::{CallStatus, LegInput, LegOutcome, Output, Party, PlayEnd, Segment, Timer};
use crate::call_cause::{LegFacts, judge, may_fail_over};
use crate::conversation::HangUpWhy;
use crate::event::EventBody;
use crate::{EndKind, Micros, Termination};

/// How a leg is dialled.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DialOptions {
    /// How many trunks may be tried, in order; at least 1.
    pub trunks: usize,
    /// How long it may ring, from the INVITE on.
    pub ring_ms: u32,
    /// How long a trunk may keep silent before the next one is tried.
    pub no_reply_ms: u32,
}

/// One party's leg.
#[derive(Debug)]
pub(super) struct Leg {
    party: Party,
    options: DialOptions,
    stage: Stage,
    attempt: u8,
    started_at: Micros,
    ring_at: Option<Micros>,
    answered_at: Option<Micros>,
    /// What we asked its end for first.
    hung_up: Option<HangUpWhy>,
    /// It rang, or picked up, though we had cancelled.
    reached_late: Late,
    /// Whether the current trunk has replied.
    has_reply: bool,
    listens_to: Vec<Party>,
    plays: u32,
    playing: Option<(u32, Segment)>,
}

#[derive(Debug)]
enum Stage {
    /// A trunk was asked.
    Dialling,
    /// We have cancelled; its end is awaited.
    GivingUp,
    /// It has answered.
    Up,
    /// We have hung up; its end is awaited.
    Leaving,
    /// It is over.
    Ended { at: Micros, termination: Termination },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Late {
    Not,
    Rang,
    PickedUp,
}

/// What a leg tells the conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LegEvent {
    /// A 18x came.
    Rings {
        early_media: bool,
    },
    /// Audio came before the answer.
    EarlyAudio,
    EarlyAudioStopped,
    /// It has picked up.
    Answered,
    /// Its current play has ended.
    Played(Segment, PlayEnd),
    /// Its current play has reached a mark.
    Mark(u32),
    Dtmf(char),
    MediaLost {
        silent_ms: u64,
    },
    /// It is over, and was up.
    Left,
    /// It is over, and was never answered.
    Failed,
}

impl Leg {
    /// Dials a party over its first trunk.
    pub(super) fn dial(party: Party, options: DialOptions, effects: &mut Effects) -> Self {
        let leg = Self::new(party, options, effects);
        leg.ask_trunk(effects);
        leg
    }

    pub(super) fn new(party: Party, options: DialOptions, effects: &mut Effects) -> Self {
        let leg = Self {
            party,
            options,
            stage: Stage::Dialling,
            attempt: 0,
            started_at: effects.now,
            ring_at: None,
            answered_at: None,
            hung_up: None,
            reached_late: Late::Not,
            has_reply: false,
            listens_to: Vec::new(),
            plays: 0,
            playing: None,
        };
        leg.set_status(CallStatus::Initiated, effects);
        leg
    }

    pub(super) fn party(&self) -> Party {
        self.party
    }

    /// It has answered and is not being hung up.
    pub(super) fn is_up(&self) -> bool {
        matches!(self.stage, Stage::Up)
    }

    /// It rings, as far as we know.
    pub(super) fn rings(&self) -> bool {
        matches!(self.stage, Stage::Dialling) && self.ring_at.is_some()
    }

    fn ask_trunk(&self, effects: &mut Effects) {
        effects.put(Output::Dial { party: self.party, attempt: self.attempt });
        self.arm(effects);
    }

    fn arm(&self, effects: &mut Effects) {
        effects.arm(Timer::NoReply(self.party), self.options.no_reply_ms);
        effects.arm(Timer::Ring(self.party), self.options.ring_ms);
    }

    pub(super) fn on(&mut self, input: LegInput, effects: &mut Effects) -> Option<LegEvent> {
        match (&mut self.stage, input) {
            (Stage::Ended { .. }, _) => None,
            (_, LegInput::Ended(termination)) => self.on_ended(termination, effects),
            (Stage::Dialling, LegInput::Routed { trunks }) => {
                self.options.trunks = trunks;
                None
            }
            (Stage::Dialling, LegInput::Waits) => {
                self.disarm(effects);
                None
            }
            (Stage::Dialling, LegInput::Sent) => {
                let attempt = self.attempt;
                effects.emit(self.party, EventBody::Dialling { attempt, trunk: attempt.into() });
                if self.ring_at.is_none() {
                    self.arm(effects);
                }
                None
            }
            (Stage::Dialling, LegInput::Trying) => {
                if !std::mem::replace(&mut self.has_reply, true) {
                    effects.emit(self.party, EventBody::Trying);
                }
                effects.disarm(Timer::NoReply(self.party));
                None
            }
            (Stage::Dialling, LegInput::Ringing { code, early_media }) => {
                self.has_reply = true;
                effects.disarm(Timer::NoReply(self.party));
                if self.ring_at.is_none() {
                    self.ring_at = Some(effects.now);
                    effects.emit(self.party, EventBody::Ringing { code, early_media });
                    self.set_status(CallStatus::Ringing, effects);
                }
                Some(LegEvent::Rings { early_media })
            }
            (Stage::Dialling, LegInput::EarlyAudio) => Some(LegEvent::EarlyAudio),
            (Stage::Dialling, LegInput::EarlyAudioStopped) => Some(LegEvent::EarlyAudioStopped),
            (Stage::Dialling, LegInput::Answered) => {
                self.disarm(effects);
                self.answered_at = Some(effects.now);
                self.stage = Stage::Up;
                effects.emit(self.party, EventBody::Answered);
                self.set_status(CallStatus::Answered, effects);
                Some(LegEvent::Answered)
            }
            (Stage::GivingUp, LegInput::Ringing { .. }) => {
                if self.reached_late == Late::Not {
                    self.reached_late = Late::Rang;
                }
                None
            }
            (Stage::GivingUp, LegInput::Answered) => {
                self.picked_up_late(effects);
                None
            }
            (Stage::Up, LegInput::MediaLost { silent_ms }) => {
                Some(LegEvent::MediaLost { silent_ms })
            }
            (Stage::Up, LegInput::Dtmf(digit)) => Some(LegEvent::Dtmf(digit)),
            (Stage::Up, LegInput::Mark { play, mark }) => {
                self.playing.filter(|(current, _)| *current == play).map(|_| LegEvent::Mark(mark))
            }
            (Stage::Up, LegInput::PlayFinished { play, end }) => {
                let (_, what) = self.playing.take_if(|(current, _)| *current == play)?;
                Some(LegEvent::Played(what, end))
            }
            _ => None,
        }
    }

    /// Ends the leg, if nobody has yet. One that only waits for a silent trunk's word is not dialled
    /// again.
    pub(super) fn hang_up(&mut self, why: HangUpWhy, effects: &mut Effects) {
        match self.stage {
            Stage::Dialling => {
                self.disarm(effects);
                self.stage = Stage::GivingUp;
            }
            Stage::Up => {
                self.playing = None;
                self.stage = Stage::Leaving;
            }
            Stage::GivingUp if self.hung_up == Some(HangUpWhy::NoReply) => {
                self.hung_up = Some(why);
                return effects.emit(self.party, EventBody::HangingUp { why });
            }
            Stage::GivingUp | Stage::Leaving | Stage::Ended { .. } => return,
        }
        self.hung_up = Some(why);
        effects.emit(self.party, EventBody::HangingUp { why });
        effects.put(Output::HangUp { party: self.party, why });
    }

    /// Plays to the party, if it is up.
    pub(super) fn play(&mut self, what: Segment, effects: &mut Effects) {
        if self.is_up() {
            self.plays += 1;
            self.playing = Some((self.plays, what));
            effects.put(Output::Play { party: self.party, play: self.plays, what });
        }
    }

    /// Stops what it is played, if anything is.
    pub(super) fn stop_play(&mut self, effects: &mut Effects) {
        if let Some((play, _)) = self.playing.take() {
            effects.put(Output::StopPlay { party: self.party, play });
        }
    }

    /// Whether the party is being played this.
    pub(super) fn is_playing(&self, what: Segment) -> bool {
        self.playing.is_some_and(|(_, playing)| playing == what)
    }

    /// Replaces its listen set. Only a change becomes an output.
    pub(super) fn listen(&mut self, to: Vec<Party>, effects: &mut Effects) {
        if self.listens_to != to {
            self.listens_to.clone_from(&to);
            effects.put(Output::Listen { party: self.party, to });
        }
    }

    fn on_ended(&mut self, termination: Termination, effects: &mut Effects) -> Option<LegEvent> {
        self.disarm(effects);
        self.playing = None;
        if termination.kind == EndKind::CancelledAfterAnswer {
            self.picked_up_late(effects);
        }
        let next = self.attempt.saturating_add(1);
        let has_next = next > self.attempt && usize::from(next) < self.options.trunks;
        if has_next && may_fail_over(&termination, &self.facts()) {
            effects.emit(
                self.party,
                EventBody::TrunkFailed { trunk: self.attempt.into(), termination },
            );
            self.has_reply = false;
            self.listens_to.clear();
            self.attempt = next;
            self.hung_up = None;
            self.stage = Stage::Dialling;
            self.ask_trunk(effects);
            return None;
        }
        let cause = judge(&termination, &self.facts()).call_cause;
        effects.emit(self.party, EventBody::Ended { termination: termination.clone() });
        self.stage = Stage::Ended { at: effects.now, termination };
        effects.put(Output::Status {
            party: self.party,
            status: CallStatus::Completed,
            cause: Some(cause),
            hangup_reason: self.outcome().map(|outcome| outcome.hangup_reason()),
        });
        match (self.answered_at, self.hung_up) {
            // The program has already treated it as gone.
            (Some(_), Some(HangUpWhy::MediaLost)) => None,
            (Some(_), _) => Some(LegEvent::Left),
            (None, _) => Some(LegEvent::Failed),
        }
    }

    fn picked_up_late(&mut self, effects: &mut Effects) {
        if self.answered_at.is_none() && self.reached_late != Late::PickedUp {
            self.reached_late = Late::PickedUp;
            effects.emit(self.party, EventBody::AnswerCrossedCancel);
        }
    }

    fn facts(&self) -> LegFacts {
        LegFacts {
            saw_18x: self.ring_at.is_some() || self.reached_late != Late::Not,
            answered: self.answered_at.is_some(),
            hung_up: self.hung_up,
        }
    }

    fn disarm(&self, effects: &mut Effects) {
        effects.disarm(Timer::NoReply(self.party));
        effects.disarm(Timer::Ring(self.party));
        effects.disarm(Timer::EarlyAudio(self.party));
    }

    fn set_status(&self, status: CallStatus, effects: &mut Effects) {
        let party = self.party;
        effects.put(Output::Status { party, status, cause: None, hangup_reason: None });
    }

    /// What it came to; nothing while it has not ended.
    pub(super) fn outcome(&self) -> Option<LegOutcome> {
        let Stage::Ended { at, termination } = &self.stage else { return None };
        let verdict = judge(termination, &self.facts());
        Some(LegOutcome {
            party: self.party,
            started_at: self.started_at,
            ring_at: self.ring_at,
            answered_at: self.answered_at,
            ended_at: *at,
            cause: verdict.call_cause,
            fault: verdict.fault,
            termination: termination.clone(),
            attempts: self.attempt.saturating_add(1),
            hung_up: self.hung_up,
            crossed_answer: self.reached_late == Late::PickedUp,
        })
    }

    pub(super) fn is_ended(&self) -> bool {
        matches!(self.stage, Stage::Ended { .. })
    }

    /// Whether its peer went away without hanging up.
    pub(super) fn is_lost(&self) -> bool {
        let kind = self.outcome().map(|outcome| outcome.termination.kind);
        self.hung_up == Some(HangUpWhy::MediaLost)
            || matches!(kind, Some(EndKind::SessionExpired | EndKind::ConnectionLost))
    }

    pub(super) fn answered_at(&self) -> Option<Micros> {
        self.answered_at
    }

    pub(super) fn was_answered(&self) -> bool {
        self.answered_at.is_some()
    }

    pub(super) fn hangup_reason(&self) -> Option<&'static str> {
        self.outcome().map(|outcome| outcome.hangup_reason()).or(self.hung_up.map(HangUpWhy::name))
    }
}
