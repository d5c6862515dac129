//! One leg: dialling with failover, its plays, its audio sources (the legs that it hears) and its
//! end.

use super::effects::Effects;
use super::{
    CallStatus, LegInput, LegOutcome, Output, Party, PlayEnd, PromptKind, RestoredLeg,
    RestoredState, Timer,
};
use crate::announcement::AnnouncementClass;
use crate::conversation::HangUpReason;
use crate::event::EventBody;
use crate::records::call_cause::{LegDetails, classify, may_fail_over};
use crate::{EndKind, Micros, Termination};

const CONFIRM_KEY: char = '1';
/// How long a party has to press the confirm key after picking up.
const CONFIRM_MS: u32 = 10_000;
const CONFIRM_PROMPT_GAP_MS: u32 = 2_000;
/// Two legs may run out of funds together, which needs only one warning.
const WARNING_GAP_MS: i64 = 10_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DialOptions {
    /// How many trunks may be tried, in order; at least 1.
    pub trunks: usize,
    /// The ring timeout, counted from the INVITE.
    pub ring_ms: u32,
    /// How long to wait for a trunk's first response before trying the next.
    pub no_reply_ms: u32,
}

impl DialOptions {
    pub(super) const NOT_DIALLED: Self = Self { trunks: 0, ring_ms: 0, no_reply_ms: 0 };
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
    /// The reason for our first hang-up request.
    hung_up: Option<HangUpReason>,
    /// Ringing or an answer that arrived after we cancelled.
    late_response: LateResponse,
    /// Whether the current trunk has replied.
    has_reply: bool,
    needs_confirm_key: bool,
    /// Counts only if the leg ends unanswered.
    announcement: Option<AnnouncementClass>,
    audio_sources: Vec<Party>,
    plays: u32,
    warned_at: Option<Micros>,
    playing: Option<(u32, PromptKind)>,
}

#[derive(Debug)]
enum Stage {
    /// An INVITE is pending.
    Dialling,
    /// Picked up, perhaps by a voicemail. To the call logic, the leg is still ringing.
    Confirming {
        picked_up_at: Micros,
    },
    /// We have cancelled and are waiting for the leg to end.
    Cancelling,
    /// Answered.
    Up,
    /// We have hung up and are waiting for the leg to end.
    HangingUp,
    Ended(LegOutcome),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LateResponse {
    Absent,
    Rang,
    Answered,
}

/// An event from a leg to the conversation's call logic.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LegEvent {
    /// An 18x arrived.
    Ringing {
        early_media: bool,
    },
    /// Early media started.
    EarlyAudio,
    EarlyAudioStopped,
    Answered,
    /// The current play ended.
    Played(PromptKind, PlayEnd),
    /// The current play reached a mark.
    Mark(u32),
    Dtmf(char),
    MediaLost {
        silent_ms: u64,
    },
    /// The leg ended after being answered.
    Left,
    /// The leg ended without being answered.
    Failed,
}

impl Leg {
    /// Dials a party over its first trunk.
    pub(super) fn dial(party: Party, options: DialOptions, effects: &mut Effects) -> Self {
        let leg = Self::new(party, options, effects);
        leg.dial_trunk(effects);
        leg
    }

    pub(super) fn new(party: Party, options: DialOptions, effects: &mut Effects) -> Self {
        let leg = Self::unanswered(party, options, effects.now);
        leg.set_status(CallStatus::Initiated, effects);
        leg
    }

    pub(super) fn restore(RestoredLeg { state, outcome, .. }: &RestoredLeg) -> Self {
        let is_up = *state == RestoredState::Up;
        Self {
            stage: if is_up { Stage::Up } else { Stage::Ended(outcome.clone()) },
            attempt: outcome.attempts.saturating_sub(1),
            ring_at: outcome.ring_at,
            answered_at: outcome.answered_at,
            ..Self::unanswered(outcome.party, DialOptions::NOT_DIALLED, outcome.started_at)
        }
    }

    fn unanswered(party: Party, options: DialOptions, started_at: Micros) -> Self {
        Self {
            party,
            options,
            stage: Stage::Dialling,
            attempt: 0,
            started_at,
            ring_at: None,
            answered_at: None,
            hung_up: None,
            late_response: LateResponse::Absent,
            has_reply: false,
            needs_confirm_key: false,
            announcement: None,
            audio_sources: Vec::new(),
            plays: 0,
            playing: None,
            warned_at: None,
        }
    }

    pub(super) fn party(&self) -> Party {
        self.party
    }

    /// Whether the leg is answered and not being hung up.
    pub(super) fn is_up(&self) -> bool {
        matches!(self.stage, Stage::Up)
    }

    /// Whether the leg is unanswered and has had an 18x.
    pub(super) fn is_ringing(&self) -> bool {
        matches!(self.stage, Stage::Dialling | Stage::Confirming { .. }) && self.ring_at.is_some()
    }

    fn dial_trunk(&self, effects: &mut Effects) {
        effects.push(Output::Dial { party: self.party, attempt: self.attempt });
        self.arm_timers(effects);
    }

    fn arm_timers(&self, effects: &mut Effects) {
        effects.arm(Timer::NoReply(self.party), self.options.no_reply_ms);
        effects.arm(Timer::Ring(self.party), self.options.ring_ms);
    }

    pub(super) fn handle(&mut self, input: LegInput, effects: &mut Effects) -> Option<LegEvent> {
        match (&mut self.stage, input) {
            (Stage::Ended(_), _) => None,
            (_, LegInput::Ended(termination)) => self.on_ended(termination, effects),
            (Stage::Dialling, LegInput::Routed { trunks }) => {
                self.options.trunks = trunks;
                None
            }
            (Stage::Dialling, LegInput::WaitingForChannel) => {
                self.disarm_timers(effects);
                None
            }
            (Stage::Dialling, LegInput::InviteSent) => {
                let attempt = self.attempt;
                effects.emit(self.party, EventBody::Dialling { attempt, trunk: attempt.into() });
                if self.ring_at.is_none() {
                    self.arm_timers(effects);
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
                Some(LegEvent::Ringing { early_media })
            }
            (Stage::Dialling, LegInput::EarlyAudio) => Some(LegEvent::EarlyAudio),
            (Stage::Dialling, LegInput::EarlyAudioStopped) => Some(LegEvent::EarlyAudioStopped),
            (Stage::Dialling | Stage::Cancelling, LegInput::Announcement { class, hangs_up }) => {
                self.announcement.get_or_insert(class);
                if hangs_up {
                    self.hang_up(HangUpReason::Announcement, effects);
                }
                None
            }
            (Stage::Dialling, LegInput::ConfirmKeyRequired) => {
                self.needs_confirm_key = true;
                None
            }
            (Stage::Dialling, LegInput::Answered) if self.needs_confirm_key => {
                Some(self.start_confirming(effects))
            }
            (Stage::Dialling, LegInput::Answered) => Some(self.on_answered(effects.now, effects)),
            (Stage::Confirming { .. }, LegInput::PlayFinished { .. }) => {
                effects.arm(Timer::ConfirmPrompt(self.party), CONFIRM_PROMPT_GAP_MS);
                None
            }
            (&mut Stage::Confirming { picked_up_at }, LegInput::Dtmf(CONFIRM_KEY)) => {
                effects.push(Output::StopPlay { party: self.party, play: self.plays });
                effects.push(Output::AwaitDtmf { party: self.party, on: false });
                // The carrier charges from the pick-up.
                Some(self.on_answered(picked_up_at, effects))
            }
            (Stage::Cancelling, LegInput::Ringing { .. }) => {
                if self.late_response == LateResponse::Absent {
                    self.late_response = LateResponse::Rang;
                }
                None
            }
            (Stage::Cancelling, LegInput::Answered) => {
                self.on_late_answer(effects);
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
                let (_, kind) = self.playing.take_if(|(current, _)| *current == play)?;
                Some(LegEvent::Played(kind, end))
            }
            _ => None,
        }
    }

    fn on_answered(&mut self, at: Micros, effects: &mut Effects) -> LegEvent {
        self.disarm_timers(effects);
        self.answered_at = Some(at);
        self.stage = Stage::Up;
        effects.emit(self.party, EventBody::Answered);
        self.set_status(CallStatus::Answered, effects);
        LegEvent::Answered
    }

    /// Returns the event that makes the waiting party hear ringback, and not a voicemail.
    fn start_confirming(&mut self, effects: &mut Effects) -> LegEvent {
        self.stage = Stage::Confirming { picked_up_at: effects.now };
        effects.disarm(Timer::NoReply(self.party));
        effects.arm(Timer::Ring(self.party), CONFIRM_MS);
        effects.push(Output::AwaitDtmf { party: self.party, on: true });
        self.ask_for_confirm_key(effects);
        if self.ring_at.is_some() {
            return LegEvent::EarlyAudioStopped;
        }
        self.ring_at = Some(effects.now);
        self.set_status(CallStatus::Ringing, effects);
        LegEvent::Ringing { early_media: false }
    }

    /// This play is not stored in `playing`, so the call logic neither sees nor stops it.
    pub(super) fn ask_for_confirm_key(&mut self, effects: &mut Effects) {
        self.plays += 1;
        let kind = PromptKind::PressToAccept;
        effects.push(Output::Play { party: self.party, play: self.plays, kind });
    }

    /// Hangs up, unless the leg is already ending. If it is being cancelled for lack of a response,
    /// this prevents failover.
    pub(super) fn hang_up(&mut self, reason: HangUpReason, effects: &mut Effects) {
        match self.stage {
            Stage::Dialling | Stage::Confirming { .. } => {
                self.disarm_timers(effects);
                self.stage = Stage::Cancelling;
            }
            Stage::Up => {
                self.playing = None;
                self.stage = Stage::HangingUp;
            }
            Stage::Cancelling if self.hung_up == Some(HangUpReason::NoReply) => {
                self.hung_up = Some(reason);
                return effects.emit(self.party, EventBody::HangingUp { why: reason });
            }
            Stage::Cancelling | Stage::HangingUp | Stage::Ended(_) => return,
        }
        self.hung_up = Some(reason);
        effects.emit(self.party, EventBody::HangingUp { why: reason });
        effects.push(Output::HangUp { party: self.party, reason });
    }

    /// Plays to the party if the leg is up.
    pub(super) fn play(&mut self, kind: PromptKind, effects: &mut Effects) {
        if self.is_up() {
            self.plays += 1;
            self.playing = Some((self.plays, kind));
            effects.push(Output::Play { party: self.party, play: self.plays, kind });
        }
    }

    pub(super) fn warn_of_ending(&mut self, effects: &mut Effects) {
        if self.warned_at.is_none_or(|at| effects.now.ms_since(at) >= WARNING_GAP_MS) {
            self.warned_at = Some(effects.now);
            effects.push(Output::Announce { party: self.party, kind: PromptKind::EndingSoon });
        }
    }

    /// Stops the current play, if any.
    pub(super) fn stop_play(&mut self, effects: &mut Effects) {
        if let Some((play, _)) = self.playing.take() {
            effects.push(Output::StopPlay { party: self.party, play });
        }
    }

    pub(super) fn is_playing(&self, kind: PromptKind) -> bool {
        self.playing.is_some_and(|(_, playing)| playing == kind)
    }

    /// Replaces the audio sources, emitting an output only if they changed.
    pub(super) fn set_audio_sources(&mut self, sources: Vec<Party>, effects: &mut Effects) {
        if self.audio_sources != sources {
            self.audio_sources.clone_from(&sources);
            effects.push(Output::SetAudioSources { party: self.party, sources });
        }
    }

    fn on_ended(&mut self, termination: Termination, effects: &mut Effects) -> Option<LegEvent> {
        let announcement = self.announcement.take().filter(|_| !self.was_answered());
        let termination = Termination { announcement, ..termination };
        self.disarm_timers(effects);
        self.playing = None;
        if termination.kind == EndKind::CancelledAfterAnswer {
            self.on_late_answer(effects);
        }
        let next = self.attempt.saturating_add(1);
        let has_next = next > self.attempt && usize::from(next) < self.options.trunks;
        if has_next && may_fail_over(&termination, &self.details()) {
            effects.emit(
                self.party,
                EventBody::TrunkFailed { trunk: self.attempt.into(), termination },
            );
            self.has_reply = false;
            self.audio_sources.clear();
            self.attempt = next;
            self.hung_up = None;
            self.stage = Stage::Dialling;
            self.dial_trunk(effects);
            return None;
        }
        let cause = classify(&termination, &self.details()).call_cause;
        effects.emit(self.party, EventBody::Ended { termination: termination.clone() });
        self.stage = Stage::Ended(self.build_outcome(effects.now, termination));
        effects.push(Output::Status {
            party: self.party,
            status: CallStatus::Completed,
            cause: Some(cause),
            hangup_reason: self.outcome().map(|outcome| outcome.hangup_reason()),
        });
        match (self.answered_at, self.hung_up) {
            // The call logic has already treated the party as gone.
            (Some(_), Some(HangUpReason::MediaLost | HangUpReason::OutOfFunds)) => None,
            (Some(_), _) => Some(LegEvent::Left),
            (None, _) => Some(LegEvent::Failed),
        }
    }

    fn on_late_answer(&mut self, effects: &mut Effects) {
        if self.answered_at.is_none() && self.late_response != LateResponse::Answered {
            self.late_response = LateResponse::Answered;
            effects.emit(self.party, EventBody::AnswerCrossedCancel);
        }
    }

    fn details(&self) -> LegDetails {
        LegDetails {
            saw_18x: self.ring_at.is_some() || self.late_response != LateResponse::Absent,
            answered: self.answered_at.is_some(),
            hang_up_reason: self.hung_up,
        }
    }

    fn disarm_timers(&self, effects: &mut Effects) {
        effects.disarm(Timer::NoReply(self.party));
        effects.disarm(Timer::Ring(self.party));
        effects.disarm(Timer::EarlyAudio(self.party));
        effects.disarm(Timer::ConfirmPrompt(self.party));
    }

    fn set_status(&self, status: CallStatus, effects: &mut Effects) {
        let party = self.party;
        effects.push(Output::Status { party, status, cause: None, hangup_reason: None });
    }

    /// Returns the leg's result, or `None` until it has ended.
    pub(super) fn outcome(&self) -> Option<LegOutcome> {
        let Stage::Ended(outcome) = &self.stage else { return None };
        Some(outcome.clone())
    }

    fn build_outcome(&self, ended_at: Micros, termination: Termination) -> LegOutcome {
        let classification = classify(&termination, &self.details());
        LegOutcome {
            party: self.party,
            started_at: self.started_at,
            ring_at: self.ring_at,
            answered_at: self.answered_at,
            ended_at,
            cause: classification.call_cause,
            fault: classification.fault,
            termination,
            attempts: self.attempt.saturating_add(1),
            hung_up: self.hung_up,
            crossed_answer: self.late_response == LateResponse::Answered,
        }
    }

    pub(super) fn is_ended(&self) -> bool {
        matches!(self.stage, Stage::Ended(_))
    }

    /// Whether the peer disappeared without hanging up.
    pub(super) fn is_lost(&self) -> bool {
        let kind = self.outcome().map(|outcome| outcome.termination.kind);
        self.hung_up == Some(HangUpReason::MediaLost)
            || matches!(kind, Some(EndKind::SessionExpired | EndKind::ConnectionLost))
    }

    pub(super) fn answered_at(&self) -> Option<Micros> {
        self.answered_at
    }

    pub(super) fn was_answered(&self) -> bool {
        self.answered_at.is_some()
    }

    pub(super) fn hangup_reason(&self) -> Option<&'static str> {
        self.outcome()
            .map(|outcome| outcome.hangup_reason())
            .or(self.hung_up.map(HangUpReason::name))
    }
}
