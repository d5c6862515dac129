//! The click-to-call program: call the caller, then the callee, bridge them, and add third parties.
//!
//! Source: RESOLUTIONS, "Click-to-call surface".

mod calling;
mod plan;

pub use plan::{Addition, Plan, Record, Ringback, Voices};

use super::core::{Core, Event};
use super::leg::LegEvent;
use super::{
    AddRefusal, ByeType, EndedBy, Ending, HangUpWhy, LegOutcome, Output, Party, PlayEnd, Segment,
    Summary, Timer,
};
use crate::event::EventBody;
use calling::{Called, Calling};

/// How long before the time limit the parties are warned (RESOLUTIONS, lastMinVoice).
const LAST_MINUTE_S: u32 = 60;

/// How far a conversation is, as it is shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub enum ConversationPhase {
    /// The caller is being called.
    Caller,
    /// The callee is being called.
    Callee,
    /// All who are up hear one another.
    Connected,
    /// A third party is being called.
    Adding,
    /// It ends, or is over.
    Ending,
}

impl ConversationPhase {
    /// Its stable name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Caller => "calling_caller",
            Self::Callee => "calling_callee",
            Self::Connected => "connected",
            Self::Adding => "adding",
            Self::Ending => "ending",
        }
    }
}

#[derive(Debug)]
pub(super) struct ClickToCall {
    plan: Plan,
    stage: Stage,
    last_left: Option<Party>,
    /// The first reason to end counts.
    ending: Option<Ending>,
}

#[derive(Debug)]
enum Stage {
    CallingCaller,
    CallingCallee(Calling),
    Talking,
    /// A third party is being called. Its host hears the ringback, and the other party music.
    Adding(Calling),
}

impl ClickToCall {
    pub(super) fn new(plan: Plan) -> Self {
        Self { plan, stage: Stage::CallingCaller, last_left: None, ending: None }
    }

    pub(super) fn phase(&self) -> ConversationPhase {
        match self.stage {
            Stage::CallingCaller => ConversationPhase::Caller,
            Stage::CallingCallee(_) => ConversationPhase::Callee,
            Stage::Talking => ConversationPhase::Connected,
            Stage::Adding(_) => ConversationPhase::Adding,
        }
    }

    pub(super) fn summary(&self, legs: &[LegOutcome]) -> Summary {
        let ending = self.ending.expect("`end` sets it before it ends the core");
        let of = |leg: Option<&LegOutcome>| {
            leg.map_or(HangUpWhy::Normal.name(), LegOutcome::hangup_reason)
        };
        let hangup_reason = match ending.by {
            EndedBy::Api => HangUpWhy::Requested.name(),
            EndedBy::TimeLimit => HangUpWhy::MaxDuration.name(),
            EndedBy::Platform => HangUpWhy::PlatformFault.name(),
            EndedBy::Caller => of(legs.first()),
            EndedBy::Callee => of(legs.get(1)),
            EndedBy::ThirdParty => of(legs.iter().skip(2).max_by_key(|leg| leg.ended_at)),
        };
        Summary::ClickToCall { ending, hangup_reason }
    }

    pub(super) fn on(&mut self, event: Event, core: &mut Core) {
        match event {
            Event::Start => core.dial(self.plan.caller),
            Event::Leg(party, LegEvent::MediaLost { silent_ms }) => {
                // A lost peer does not confirm the BYE, so the others do not wait for that.
                core.effects.emit(party, EventBody::MediaLost { silent_ms });
                core.hang_up(party, HangUpWhy::MediaLost);
                self.on_leg(party, LegEvent::Left, core);
            }
            // The end of its leg follows.
            Event::Leg(_, LegEvent::Played(_, PlayEnd::Cut)) => {}
            Event::Leg(party, event) => self.on_leg(party, event, core),
            Event::Timer(Timer::EarlyAudio(party)) => {
                if let Stage::CallingCallee(calling) | Stage::Adding(calling) = &mut self.stage
                    && calling.party == party
                {
                    calling.on_silence(core);
                }
            }
            Event::Timer(Timer::LastMinute) => {
                for party in core.up() {
                    core.effects.put(Output::Announce { party, what: Segment::LastMinute });
                }
            }
            Event::Timer(Timer::MaxDuration) => {
                self.end(ByeType::TimeLimit, EndedBy::TimeLimit, HangUpWhy::MaxDuration, core);
            }
            Event::Timer(_) => {}
            Event::Add(addition) => {
                if let Err(refusal) = self.add(addition, core) {
                    core.effects.put(Output::NotAdded(refusal));
                }
            }
            Event::Stop(why) => {
                let by = if why == HangUpWhy::Requested { EndedBy::Api } else { EndedBy::Platform };
                self.end(self.bye_type_of_caller(), by, why, core);
            }
        }
    }

    /// The `byeType` if the caller's side ends it now.
    fn bye_type_of_caller(&self) -> ByeType {
        match &self.stage {
            Stage::CallingCaller => ByeType::CallerNotAnswered,
            Stage::CallingCallee(calling) if !calling.is_answered() => ByeType::CallerLeftEarly,
            Stage::CallingCallee(_) | Stage::Talking | Stage::Adding(_) => ByeType::CallerHungUp,
        }
    }

    fn on_leg(&mut self, from: Party, event: LegEvent, core: &mut Core) {
        if event == LegEvent::Left {
            self.last_left = Some(from);
        }
        match (&mut self.stage, from, event) {
            // Only the callee ends it for three (RESOLUTIONS, hang-up).
            (_, Party::CALLEE, LegEvent::Left) => {
                self.party_ended(ByeType::CalleeHungUp, EndedBy::Callee, core)
            }
            (Stage::CallingCaller, _, LegEvent::Failed)
            | (Stage::CallingCallee(_), Party::CALLER, LegEvent::Left) => {
                self.party_ended(self.bye_type_of_caller(), EndedBy::Caller, core);
            }
            (Stage::CallingCaller, _, LegEvent::Answered) => {
                let Plan { callee, voices, record, .. } = self.plan;
                let parties = (Party::CALLER, Party::CALLEE);
                self.stage =
                    Stage::CallingCallee(Calling::begin(parties, callee, voices, record, core));
            }
            (Stage::CallingCallee(calling), ..) => {
                let (bye_type, by) = (ByeType::CalleeNotAnswered, EndedBy::Callee);
                match calling.on(from, event, core) {
                    Called::Reached => self.bridge(core),
                    Called::Lost => self.party_ended(bye_type, by, core),
                    // It stands even if the caller hangs up during the busy tone.
                    Called::Pending if calling.has_failed() => {
                        self.ending = Some(Ending { bye_type, by })
                    }
                    Called::Pending => {}
                }
            }
            (Stage::Adding(calling), ..) => {
                let called = match (from, event) == (calling.host, LegEvent::Left) {
                    true => calling.rehost(Party::CALLEE, core),
                    false => calling.on(from, event, core),
                };
                if called != Called::Pending {
                    self.resume(core);
                }
            }
            (Stage::Talking, _, LegEvent::Left) => self.resume(core),
            (Stage::CallingCaller | Stage::Talking, ..) => {}
        }
    }

    fn add(&mut self, addition: Addition, core: &mut Core) -> Result<(), AddRefusal> {
        let up = core.up();
        let third = match self.stage {
            _ if core.is_ending() => return Err(AddRefusal::Ended),
            Stage::CallingCaller | Stage::CallingCallee(_) => return Err(AddRefusal::NotBridged),
            Stage::Talking if up.len() <= 2 => core.next_party().ok_or(AddRefusal::AlreadyThree)?,
            Stage::Talking | Stage::Adding(_) => return Err(AddRefusal::AlreadyThree),
        };
        let host = if up.contains(&Party::CALLER) { Party::CALLER } else { Party::CALLEE };
        core.effects.put(Output::Added(third));
        core.effects.emit(third, EventBody::ThirdPartyAdded);
        core.unbridge();
        for party in up.into_iter().filter(|party| *party != host) {
            core.play(party, Segment::HoldMusic);
        }
        let Addition { options, voices, record } = addition;
        self.stage = Stage::Adding(Calling::begin((host, third), options, voices, record, core));
        Ok(())
    }

    /// The time limit counts from the first bridge.
    fn bridge(&mut self, core: &mut Core) {
        let limit_s = self.plan.max_duration_s.filter(|_| core.bridged_at.is_none());
        self.stage = Stage::Talking;
        core.bridge();
        if let Some(limit_s) = limit_s {
            core.effects.arm(Timer::MaxDuration, limit_s.saturating_mul(1_000));
            if limit_s > LAST_MINUTE_S {
                core.effects
                    .arm(Timer::LastMinute, (limit_s - LAST_MINUTE_S).saturating_mul(1_000));
            }
        }
    }

    /// Bridges the remaining parties, or ends if only one is left.
    fn resume(&mut self, core: &mut Core) {
        match self.last_left {
            _ if core.up().len() >= 2 => self.bridge(core),
            Some(Party::CALLER) => self.party_ended(ByeType::CallerHungUp, EndedBy::Caller, core),
            _ => self.party_ended(ByeType::CallerHungUp, EndedBy::ThirdParty, core),
        }
    }

    fn party_ended(&mut self, bye_type: ByeType, by: EndedBy, core: &mut Core) {
        self.end(bye_type, by, HangUpWhy::OtherPartyLeft, core);
    }

    fn end(&mut self, bye_type: ByeType, by: EndedBy, why: HangUpWhy, core: &mut Core) {
        self.ending.get_or_insert(Ending { bye_type, by });
        core.end(why);
    }
}

#[cfg(test)]
mod invariants;
#[cfg(test)]
pub(super) mod scripts;
