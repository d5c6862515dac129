//! The conversation state machine: a core with legs, plays (playbacks), each leg's audio sources,
//! recording and timers, and the logic of one call type, which decides what to do with them.
//!
//! It takes an [`Input`] and returns [`Output`]s to execute in order. Late, repeated and unknown
//! inputs are ignored. For any sequence of inputs:
//! - [`Output::Finished`] comes once and last, provided that every leg's end is reported;
//! - each leg's statuses come in order and once each;
//! - only an answered leg is played to or bridged;
//! - no leg is dialled again after it rang, or once the conversation is ending;
//! - no timer or recording is left running.

mod callback;
pub mod centre;
mod checkpoint;
pub mod click_to_call;
mod core;
mod effects;
mod input;
mod leg;
pub mod notice;
mod outcome;
mod output;
mod party;

pub use callback::{CdrCallback, StatusCallback, StatusCallbackInput};
pub use checkpoint::{Checkpoint, RescueFailure, Restore, RestoredLeg, RestoredState};
use click_to_call::ClickToCall;
pub use click_to_call::{AddCallPlan, ClickToCallPrompts, ConversationPhase, RecordMode, Ringback};
pub use input::{Input, LegInput, PlayEnd, Timer};
pub use leg::DialOptions;
use notice::Notice;
pub use outcome::{ByeType, EndedBy, Ending, LegOutcome, Outcome, Summary};
pub use output::{AddRefusal, CallStatus, HangUpReason, Output, PromptKind};
pub use party::{Party, Role};

use self::core::Core;
use crate::Micros;

#[derive(Debug)]
pub struct Conversation {
    core: Core,
    logic: CallLogic,
    is_finished: bool,
}

/// The call logic for each type of conversation.
#[derive(Debug)]
enum CallLogic {
    Notice(Notice),
    ClickToCall(ClickToCall),
    Centre(Box<centre::Centre>),
}

impl Conversation {
    /// Creates a notice or verification code call, which waits for [`Input::Start`].
    pub fn notice(plan: notice::Plan) -> Self {
        Self::new(CallLogic::Notice(Notice::new(plan)))
    }

    /// Creates a click-to-call conversation, which waits for [`Input::Start`].
    pub fn click_to_call(plan: click_to_call::Plan) -> Self {
        Self::new(CallLogic::ClickToCall(ClickToCall::new(plan)))
    }

    /// Creates a contact-centre call.
    pub fn centre(plan: centre::Plan) -> Self {
        Self::new(CallLogic::Centre(Box::new(centre::Centre::new(plan))))
    }

    /// Returns the variables that a contact-centre call's flows have collected.
    pub fn variables(&self) -> Option<&crate::campaign::Variables> {
        match &self.logic {
            CallLogic::Centre(logic) => Some(logic.variables()),
            CallLogic::Notice(_) | CallLogic::ClickToCall(_) => None,
        }
    }

    /// Returns a contact-centre call's satisfaction survey.
    pub fn survey(&self) -> Option<Box<crate::records::survey::Survey>> {
        match &self.logic {
            CallLogic::Centre(logic) => logic.survey(),
            CallLogic::Notice(_) | CallLogic::ClickToCall(_) => None,
        }
    }

    /// Returns the party that a contact-centre call's flow or queue acts on: the customer, or the
    /// second line of an agent's phone.
    pub fn routed_party(&self) -> Party {
        match &self.logic {
            CallLogic::Centre(logic) => logic.routed_party(),
            CallLogic::Notice(_) | CallLogic::ClickToCall(_) => Party::FIRST,
        }
    }

    /// Returns the agent's second line if it, rather than the customer, is leaving a voicemail.
    pub fn second_line_in_voicemail(&self) -> Option<Party> {
        match &self.logic {
            CallLogic::Centre(logic) => logic.second_line_in_voicemail(),
            CallLogic::Notice(_) | CallLogic::ClickToCall(_) => None,
        }
    }

    fn new(logic: CallLogic) -> Self {
        Self { core: Core::default(), logic, is_finished: false }
    }

    /// Applies an input and returns the outputs to execute.
    pub fn handle(&mut self, now: Micros, input: Input) -> Vec<Output> {
        self.core.effects.now = now;
        if let Input::Restore(restore) = input {
            self.restore(*restore);
        } else if let Input::Centre(message) = input {
            if let CallLogic::Centre(logic) = &mut self.logic {
                logic.on_message(*message, &mut self.core);
            }
        } else if let Some(event) = self.core.handle(input) {
            match &mut self.logic {
                CallLogic::Notice(logic) => logic.on_event(event, &mut self.core),
                CallLogic::ClickToCall(logic) => logic.on_event(event, &mut self.core),
                CallLogic::Centre(logic) => logic.handle(event, &mut self.core),
            }
        }
        if !self.is_finished
            && let Some(legs) = self.core.ended_legs()
        {
            self.is_finished = true;
            let summary = match &self.logic {
                CallLogic::Notice(logic) => logic.summary(),
                CallLogic::ClickToCall(logic) => logic.summary(&legs),
                CallLogic::Centre(logic) => logic.summary(),
            };
            self.core.finish(summary, legs);
        }
        self.core.effects.take()
    }

    pub fn phase(&self) -> ConversationPhase {
        match &self.logic {
            _ if self.core.is_ending() => ConversationPhase::Ending,
            CallLogic::Notice(_) => ConversationPhase::Callee,
            CallLogic::ClickToCall(logic) => logic.phase(),
            CallLogic::Centre(logic) => logic.phase(),
        }
    }

    /// Returns a leg's result once it has ended.
    pub fn leg_outcome(&self, party: Party) -> Option<LegOutcome> {
        self.core.leg(party)?.outcome()
    }

    /// Whether [`Output::Finished`] was returned.
    pub fn is_finished(&self) -> bool {
        self.is_finished
    }
}
