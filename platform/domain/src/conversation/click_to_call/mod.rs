//! The click-to-call logic: call the caller, then the callee, bridge them, and add third parties.
//!
//! Source: docs/spec/RESOLUTIONS.md, "Click-to-call surface".

mod call_setup;
mod plan;
mod rescue;

use call_setup::{CallSetup, SetupProgress};
pub use plan::{AddCallPlan, ClickToCallPrompts, Plan, RecordMode, Ringback};

use super::core::{Core, Event};
use super::leg::LegEvent;
use super::{
    AddRefusal, ByeType, EndedBy, Ending, HangUpReason, LegOutcome, Output, Party, PlayEnd,
    PromptKind, Summary, Timer,
};
use crate::Micros;
use crate::event::EventBody;

/// How long before the time limit the parties are warned (RESOLUTIONS, lastMinVoice).
const LAST_MINUTE_MS: u32 = 60_000;

/// The phase of a conversation, for display.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub enum ConversationPhase {
    /// The caller is being called.
    Caller,
    /// The callee is being called.
    Callee,
    /// All answered parties hear one another.
    Connected,
    /// A third party is being called.
    Adding,
    /// The conversation is ending or has ended.
    Ending,
}

impl ConversationPhase {
    /// The stable name.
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
    is_out_of_funds: bool,
    /// The first reason for ending wins.
    ending: Option<Ending>,
}

#[derive(Debug)]
enum Stage {
    CallingCaller,
    CallingCallee(CallSetup),
    Talking,
    /// A third party is being called. The host (the caller, or the callee if the caller has left)
    /// hears the ringback, and the other party hears music.
    Adding(CallSetup),
}

impl ClickToCall {
    pub(super) fn new(plan: Plan) -> Self {
        Self {
            plan,
            stage: Stage::CallingCaller,
            last_left: None,
            is_out_of_funds: false,
            ending: None,
        }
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
        let ending = self.ending.expect("`end` sets `ending` before the core finishes");
        let reason_of = |leg: Option<&LegOutcome>| {
            leg.map_or(HangUpReason::Normal.name(), LegOutcome::hangup_reason)
        };
        let hangup_reason = match ending.by {
            EndedBy::Api => HangUpReason::Requested.name(),
            EndedBy::TimeLimit => HangUpReason::MaxDuration.name(),
            EndedBy::Platform if self.is_out_of_funds => HangUpReason::OutOfFunds.name(),
            EndedBy::Platform => HangUpReason::PlatformFault.name(),
            EndedBy::Caller => reason_of(legs.first()),
            EndedBy::Callee => reason_of(legs.get(1)),
            EndedBy::ThirdParty => reason_of(legs.iter().skip(2).max_by_key(|leg| leg.ended_at)),
        };
        Summary::MultiLeg { ending, hangup_reason }
    }

    pub(super) fn on_event(&mut self, event: Event, core: &mut Core) {
        match event {
            Event::Start => core.dial(self.plan.caller),
            Event::Leg(party, LegEvent::MediaLost { silent_ms }) => {
                // A lost peer will not confirm the BYE, so the other parties do not wait for it.
                core.effects.emit(party, EventBody::MediaLost { silent_ms });
                core.hang_up(party, HangUpReason::MediaLost);
                self.on_leg(party, LegEvent::Left, core);
            }
            // The end of the leg follows.
            Event::Leg(_, LegEvent::Played(_, PlayEnd::Interrupted)) => {}
            Event::Leg(party, event) => self.on_leg(party, event, core),
            Event::Timer(Timer::EarlyAudio(party)) => {
                if let Stage::CallingCallee(setup) | Stage::Adding(setup) = &mut self.stage
                    && setup.party == party
                {
                    setup.on_silence(core);
                }
            }
            Event::Timer(Timer::LastMinute) => {
                for party in core.up_parties() {
                    core.effects.push(Output::Announce { party, kind: PromptKind::LastMinute });
                }
            }
            Event::Timer(Timer::MaxDuration) => {
                self.end(ByeType::TimeLimit, EndedBy::TimeLimit, HangUpReason::MaxDuration, core);
            }
            Event::Timer(_) => {}
            Event::Add(add_call) => {
                if let Err(refusal) = self.add(add_call, core) {
                    core.effects.push(Output::NotAdded(refusal));
                }
            }
            Event::Stop(reason) => {
                self.is_out_of_funds = reason == HangUpReason::OutOfFunds;
                let by = if reason == HangUpReason::Requested {
                    EndedBy::Api
                } else {
                    EndedBy::Platform
                };
                let bye_type = match self.bye_type_of_caller() {
                    ByeType::CallerHungUp if self.is_out_of_funds => ByeType::TimeLimit,
                    bye_type => bye_type,
                };
                self.end(bye_type, by, reason, core);
            }
        }
    }

    /// The `byeType` if the caller's side ends the call now.
    fn bye_type_of_caller(&self) -> ByeType {
        match &self.stage {
            Stage::CallingCaller => ByeType::CallerNotAnswered,
            Stage::CallingCallee(setup) if !setup.is_answered() => ByeType::CallerLeftEarly,
            Stage::CallingCallee(_) | Stage::Talking | Stage::Adding(_) => ByeType::CallerHungUp,
        }
    }

    fn on_leg(&mut self, from: Party, event: LegEvent, core: &mut Core) {
        if event == LegEvent::Left {
            self.last_left = Some(from);
        }
        match (&mut self.stage, from, event) {
            // Only the callee's hang-up ends a three-party call (RESOLUTIONS, hang-up).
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
                    Stage::CallingCallee(CallSetup::start(parties, callee, voices, record, core));
            }
            (Stage::CallingCallee(setup), ..) => {
                let (bye_type, by) = (ByeType::CalleeNotAnswered, EndedBy::Callee);
                match setup.on_event(from, event, core) {
                    SetupProgress::Reached => self.bridge(core),
                    SetupProgress::Failed => self.party_ended(bye_type, by, core),
                    // This ending applies even if the caller hangs up during the busy tone.
                    SetupProgress::Pending if setup.has_failed() => {
                        self.ending = Some(Ending { bye_type, by })
                    }
                    SetupProgress::Pending => {}
                }
            }
            (Stage::Adding(setup), ..) => {
                let progress = match (from, event) == (setup.host, LegEvent::Left) {
                    true => setup.change_host(Party::CALLEE, core),
                    false => setup.on_event(from, event, core),
                };
                if progress != SetupProgress::Pending {
                    self.resume(core);
                }
            }
            (Stage::Talking, _, LegEvent::Left) => self.resume(core),
            (Stage::CallingCaller | Stage::Talking, ..) => {}
        }
    }

    fn add(&mut self, add_call: AddCallPlan, core: &mut Core) -> Result<(), AddRefusal> {
        let answered_parties = core.up_parties();
        let third = match self.stage {
            _ if core.is_ending() => return Err(AddRefusal::Ended),
            Stage::CallingCaller | Stage::CallingCallee(_) => return Err(AddRefusal::NotBridged),
            Stage::Talking if answered_parties.len() <= 2 => {
                core.next_party().ok_or(AddRefusal::AlreadyThree)?
            }
            Stage::Talking | Stage::Adding(_) => return Err(AddRefusal::AlreadyThree),
        };
        let host =
            if answered_parties.contains(&Party::CALLER) { Party::CALLER } else { Party::CALLEE };
        core.effects.push(Output::Added(third));
        core.effects.emit(third, EventBody::ThirdPartyAdded);
        core.unbridge();
        for party in answered_parties.into_iter().filter(|party| *party != host) {
            core.play(party, PromptKind::HoldMusic);
        }
        let AddCallPlan { options, voices, record } = add_call;
        self.stage = Stage::Adding(CallSetup::start((host, third), options, voices, record, core));
        Ok(())
    }

    /// Bridges the parties. The time limit counts from the first bridge.
    fn bridge(&mut self, core: &mut Core) {
        let is_first = core.bridged_at.is_none();
        self.stage = Stage::Talking;
        core.bridge();
        if is_first {
            self.arm_time_limit(core);
        }
    }

    fn time_left_ms(&self, bridged_at: Micros, now: Micros) -> Option<u32> {
        let elapsed_ms = now.ms_since(bridged_at).max(0).try_into().unwrap_or(u32::MAX);
        Some(self.plan.max_duration_s?.saturating_mul(1_000).saturating_sub(elapsed_ms))
    }

    fn arm_time_limit(&self, core: &mut Core) {
        let left_ms = core.bridged_at.and_then(|at| self.time_left_ms(at, core.effects.now));
        let Some(left_ms) = left_ms else { return };
        core.effects.arm(Timer::MaxDuration, left_ms);
        if left_ms > LAST_MINUTE_MS {
            core.effects.arm(Timer::LastMinute, left_ms - LAST_MINUTE_MS);
        }
    }

    /// Bridges the remaining parties, or ends the call if only one is left.
    fn resume(&mut self, core: &mut Core) {
        match self.last_left {
            _ if core.up_parties().len() >= 2 => self.bridge(core),
            Some(Party::CALLER) => self.party_ended(ByeType::CallerHungUp, EndedBy::Caller, core),
            _ => self.party_ended(ByeType::CallerHungUp, EndedBy::ThirdParty, core),
        }
    }

    fn party_ended(&mut self, bye_type: ByeType, by: EndedBy, core: &mut Core) {
        self.end(bye_type, by, HangUpReason::OtherPartyLeft, core);
    }

    fn end(&mut self, bye_type: ByeType, by: EndedBy, reason: HangUpReason, core: &mut Core) {
        self.ending.get_or_insert(Ending { bye_type, by });
        core.end(reason);
    }
}

#[cfg(test)]
mod invariants;
#[cfg(test)]
pub(super) mod scripts;
