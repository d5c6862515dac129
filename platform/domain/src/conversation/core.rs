//! The state shared by all call types: legs, plays, each leg's audio
//! sources and the recording.

use super::centre::Effect;
use super::effects::Effects;
use super::leg::{Leg, LegEvent};
use super::{
    AddCallPlan, DialOptions, HangUpReason, Input, LegOutcome, Outcome, Output, Party, PromptKind,
    Restore, Summary, Timer,
};
use crate::centre::Prompt;
use crate::event::EventBody;
use crate::records::call_cause::{Classification, LegDetails, classify};
use crate::{EndKind, Micros, Termination};

/// An event for the call logic to handle.
#[derive(Debug, Clone, Copy)]
pub(super) enum Event {
    Start,
    Leg(Party, LegEvent),
    Timer(Timer),
    Add(AddCallPlan),
    /// A cancel or a shutdown. The call logic must call [`Core::end`].
    Stop(HangUpReason),
}

#[derive(Debug, Default)]
pub(super) struct Core {
    pub(super) effects: Effects,
    /// Indexed by [`Party`].
    legs: Vec<Leg>,
    pub(super) bridged_at: Option<Micros>,
    is_recording: bool,
    ending: Option<HangUpReason>,
}

impl Core {
    /// Applies an input to the legs. Once the conversation is ending, only commands reach the
    /// call logic, so that it can refuse them.
    pub(super) fn handle(&mut self, input: Input) -> Option<Event> {
        let event = match input {
            Input::Start => self.legs.is_empty().then_some(Event::Start)?,
            Input::Leg(party, input) => {
                Event::Leg(party, self.with_leg(party, |leg, effects| leg.handle(input, effects))??)
            }
            Input::Timer(timer) if !self.effects.is_due(timer) => return None,
            Input::Timer(Timer::NoReply(party)) => {
                self.hang_up(party, HangUpReason::NoReply);
                return None;
            }
            Input::Timer(Timer::Ring(party)) => {
                self.hang_up(party, HangUpReason::RingTimeout);
                return None;
            }
            Input::Timer(Timer::ConfirmPrompt(party)) => {
                self.with_leg(party, Leg::ask_for_confirm_key);
                return None;
            }
            Input::Timer(timer) => Event::Timer(timer),
            Input::Add(addition) => return Some(Event::Add(addition)),
            Input::Centre(_) | Input::Restore(_) => return None,
            Input::FundsLow(party) | Input::OutOfFunds(party) if !self.is_up(party) => return None,
            Input::FundsLow(party) => {
                // The end of one of the first two legs usually ends the conversation.
                let leaves_alone = self.has_spare_party() && matches!(party, Party(2..));
                let leaving = if leaves_alone { vec![party] } else { self.up_parties() };
                for party in leaving {
                    self.with_leg(party, Leg::warn_of_ending);
                }
                return None;
            }
            Input::OutOfFunds(party) if self.has_spare_party() => {
                self.hang_up(party, HangUpReason::OutOfFunds);
                Event::Leg(party, LegEvent::Left)
            }
            Input::OutOfFunds(_) => Event::Stop(HangUpReason::OutOfFunds),
            Input::Cancel => Event::Stop(HangUpReason::Requested),
            Input::Shutdown => Event::Stop(HangUpReason::PlatformFault),
        };
        (!self.is_ending()).then_some(event)
    }

    /// Whether two parties would remain if one left. Their legs may be free, or still paid for.
    fn has_spare_party(&self) -> bool {
        self.up_parties().len() > 2
    }

    /// Returns false if the conversation has already started.
    pub(super) fn restore(&mut self, restore: &Restore) -> bool {
        let is_new = self.legs.is_empty() && !self.is_ending();
        if is_new {
            self.legs = restore.legs.iter().map(Leg::restore).collect();
            self.bridged_at = restore.checkpoint.bridged_at;
        }
        is_new
    }

    fn with_leg<T>(
        &mut self,
        party: Party,
        apply: impl FnOnce(&mut Leg, &mut Effects) -> T,
    ) -> Option<T> {
        Some(apply(self.legs.get_mut(usize::from(party.0))?, &mut self.effects))
    }

    pub(super) fn leg(&self, party: Party) -> Option<&Leg> {
        self.legs.get(usize::from(party.0))
    }

    /// Returns the party that [`Self::dial`] adds next, or `None` if the conversation is full.
    pub(super) fn next_party(&self) -> Option<Party> {
        u16::try_from(self.legs.len()).ok().filter(|legs| *legs < Party::MAX_LEGS).map(Party)
    }

    /// Returns the parties whose legs are answered and not being hung up.
    pub(super) fn up_parties(&self) -> Vec<Party> {
        self.legs.iter().filter(|leg| leg.is_up()).map(Leg::party).collect()
    }

    pub(super) fn dial(&mut self, options: DialOptions) {
        let leg = self.next_party().map(|party| Leg::dial(party, options, &mut self.effects));
        self.legs.extend(leg);
    }

    pub(super) fn hang_up(&mut self, party: Party, reason: HangUpReason) {
        self.with_leg(party, |leg, effects| leg.hang_up(reason, effects));
    }

    /// Plays to one leg, replacing its current play.
    pub(super) fn play(&mut self, party: Party, kind: PromptKind) {
        self.with_leg(party, |leg, effects| leg.play(kind, effects));
    }

    pub(super) fn stop_play(&mut self, party: Party) {
        self.with_leg(party, Leg::stop_play);
    }

    pub(super) fn is_playing(&self, party: Party, kind: PromptKind) -> bool {
        self.leg(party).is_some_and(|leg| leg.is_playing(kind))
    }

    /// Sets each leg's audio sources from the predicate `hears(listener, speaker)`.
    pub(super) fn route_audio(&mut self, hears: impl Fn(Party, Party) -> bool) {
        let parties: Vec<Party> = self.legs.iter().map(Leg::party).collect();
        for leg in self.legs.iter_mut().filter(|leg| !leg.is_ended()) {
            let is_heard =
                |speaker: &Party| *speaker != leg.party() && hears(leg.party(), *speaker);
            let speakers = parties.iter().copied().filter(is_heard).collect();
            leg.set_audio_sources(speakers, &mut self.effects);
        }
    }

    /// Stops all plays, and lets the legs that are up hear one another.
    pub(super) fn bridge(&mut self) {
        let parties = self.up_parties();
        parties.iter().for_each(|party| self.stop_play(*party));
        self.route_audio(|listener, speaker| {
            parties.contains(&listener) && parties.contains(&speaker)
        });
        self.effects.push(Output::Event(None, EventBody::Connected { parties }));
        self.bridged_at.get_or_insert(self.effects.now);
    }

    pub(super) fn unbridge(&mut self) {
        self.route_audio(|_, _| false);
        self.effects.push(Output::Event(None, EventBody::Unbridged));
    }

    /// Lets one leg hear another that has not answered yet.
    pub(super) fn pass_early_audio(&mut self, from: Party, to: Party) {
        self.stop_play(to);
        self.route_audio(|listener, speaker| (listener, speaker) == (to, from));
        self.effects.emit(from, EventBody::EarlyAudio { heard_by: to });
    }

    /// Starts recording, unless a recording is running. It runs until it is stopped or the
    /// conversation ends.
    pub(super) fn start_recording(&mut self) {
        if !std::mem::replace(&mut self.is_recording, true) {
            self.effects.push(Output::StartRecording);
        }
    }

    /// Hangs up every leg. The conversation finishes when all of them have ended.
    pub(super) fn end(&mut self, reason: HangUpReason) {
        self.ending = Some(reason);
        self.effects.disarm_non_leg_timers();
        self.stop_recording();
        for leg in &mut self.legs {
            leg.hang_up(reason, &mut self.effects);
        }
    }

    pub(super) fn is_ending(&self) -> bool {
        self.ending.is_some()
    }

    /// Returns the results of all legs once the conversation is ready to finish.
    pub(super) fn ended_legs(&self) -> Option<Vec<LegOutcome>> {
        self.ending?;
        self.legs.iter().map(Leg::outcome).collect()
    }

    pub(super) fn finish(&mut self, summary: Summary, legs: Vec<LegOutcome>) {
        let classification = match legs.first() {
            Some(leg) => Classification { call_cause: leg.cause, fault: leg.fault },
            None => {
                let details = LegDetails { hang_up_reason: self.ending, ..LegDetails::default() };
                classify(&Termination::new(EndKind::Cancelled), &details)
            }
        };
        let bridged_at = self.bridged_at;
        self.effects.push(Output::Finished(Outcome { summary, legs, classification, bridged_at }));
    }

    /// Adds the leg of an inbound call.
    pub(super) fn accept(&mut self) {
        let options = DialOptions::NOT_DIALLED;
        let leg = self.next_party().map(|party| Leg::new(party, options, &mut self.effects));
        self.legs.extend(leg);
    }

    pub(super) fn spare_legs(&self) -> usize {
        usize::from(Party::MAX_LEGS) - self.legs.len()
    }

    pub(super) fn is_up(&self, party: Party) -> bool {
        self.leg(party).is_some_and(Leg::is_up)
    }

    pub(super) fn play_prompt(&mut self, party: Party, prompt: Prompt) {
        self.push_effect(Effect::LoadPrompt(prompt));
        self.play(party, PromptKind::Prompt);
    }

    pub(super) fn is_recording(&self) -> bool {
        self.is_recording
    }

    pub(super) fn stop_recording(&mut self) {
        if std::mem::take(&mut self.is_recording) {
            self.effects.push(Output::StopRecording);
        }
    }

    pub(super) fn push_effect(&mut self, effect: Effect) {
        self.effects.push(Output::Centre(Box::new(effect)));
    }

    /// Adds a conversation-level event to the timeline.
    pub(super) fn log_event(&mut self, event: EventBody) {
        self.effects.push(Output::Event(None, event));
    }
}
