use serde::{Deserialize, Serialize};

use super::Party;
use crate::conversation::HangUpReason;
use crate::event::EventBody;
use crate::records::call_cause::{CallCause, Classification};
use crate::{Fault, Micros, Termination};

/// The result of a conversation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outcome {
    /// The call logic's result.
    pub summary: Summary,
    /// All legs, ordered by `callSeq`. Empty if the conversation was stopped before it started.
    pub legs: Vec<LegOutcome>,
    /// The first leg's cause and fault, or why the conversation was stopped if it has no leg.
    pub classification: Classification,
    /// When the parties were first bridged.
    pub bridged_at: Option<Micros>,
}

/// The call logic's result, in addition to those of its legs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Summary {
    /// A notice or verification code.
    Notice {
        /// The DTMF key that the callee pressed to confirm.
        input_key: Option<char>,
    },
    /// A click-to-call or contact-centre conversation.
    MultiLeg {
        /// `byeType` and `endedBy`.
        ending: Ending,
        /// `hangupReason`.
        hangup_reason: &'static str,
    },
}

impl Summary {
    /// Builds the conversation's last event from its first leg's cause and fault.
    pub fn event(self, cause: CallCause, fault: Fault) -> EventBody {
        match self {
            Self::Notice { input_key } => {
                let result = u8::from(cause != CallCause::Completed);
                EventBody::Finished { result, reason: cause.reason(), cause, fault, input_key }
            }
            Self::MultiLeg { ending: Ending { bye_type, by }, .. } => {
                EventBody::ConversationFinished { bye_type, by, inbound_outcome: None }
            }
        }
    }
}

/// How a conversation ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Ending {
    /// The public API's `byeType`.
    pub bye_type: ByeType,
    /// `endedBy`, an extension to the published interface.
    pub by: EndedBy,
}

/// `byeType` (docs/spec/RESOLUTIONS.md, byeType).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(into = "u8", try_from = "u8")]
pub enum ByeType {
    /// 0: the caller's leg failed or was not answered.
    CallerNotAnswered,
    /// 1: the caller left, or the call was cancelled, after the caller answered and before the
    /// callee did.
    CallerLeftEarly,
    /// 2: the callee's leg failed or was not answered.
    CalleeNotAnswered,
    /// 3: after the callee answered, the caller hung up, a third party hung up last, or the call
    /// was cancelled.
    CallerHungUp,
    /// 4: the callee hung up.
    CalleeHungUp,
    /// 5: the maximum duration was reached.
    TimeLimit,
}

impl ByeType {
    /// Returns the type of a click-to-call that the platform stopped after this many answers.
    pub const fn of_stopped_call(answered_legs: usize) -> Self {
        match answered_legs {
            0 => Self::CallerNotAnswered,
            1 => Self::CallerLeftEarly,
            _ => Self::CallerHungUp,
        }
    }

    /// Returns the number used in the public API.
    pub const fn number(self) -> u8 {
        match self {
            Self::CallerNotAnswered => 0,
            Self::CallerLeftEarly => 1,
            Self::CalleeNotAnswered => 2,
            Self::CallerHungUp => 3,
            Self::CalleeHungUp => 4,
            Self::TimeLimit => 5,
        }
    }
}

impl TryFrom<u8> for ByeType {
    type Error = String;

    fn try_from(number: u8) -> Result<Self, String> {
        [
            Self::CallerNotAnswered,
            Self::CallerLeftEarly,
            Self::CalleeNotAnswered,
            Self::CallerHungUp,
            Self::CalleeHungUp,
            Self::TimeLimit,
        ]
        .into_iter()
        .find(|bye_type| bye_type.number() == number)
        .ok_or_else(|| format!("byeType {number}: expected 0 to 5"))
    }
}

impl From<ByeType> for u8 {
    fn from(bye_type: ByeType) -> Self {
        bye_type.number()
    }
}

/// The party or event that ended a conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EndedBy {
    /// The caller, or its leg's failure.
    Caller,
    /// The callee, or its leg's failure.
    Callee,
    /// A third party left, leaving only one party.
    ThirdParty,
    /// cancelCall, or an operator.
    Api,
    /// The maximum duration was reached.
    TimeLimit,
    /// The node stopped.
    Platform,
}

impl EndedBy {
    /// Returns the value used in callbacks.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Caller => "caller",
            Self::Callee => "callee",
            Self::ThirdParty => "third_party",
            Self::Api => "api",
            Self::TimeLimit => "time_limit",
            Self::Platform => "platform",
        }
    }
}

impl LegOutcome {
    /// Returns `hangupReason`, an extension to the published interface: our reason for hanging up,
    /// or else the kind of termination.
    pub const fn hangup_reason(&self) -> &'static str {
        match self.hung_up {
            Some(reason) => reason.name(),
            None => self.termination.kind.name(),
        }
    }
}

/// The result of one leg. It is stored when the leg ends, so its format must stay compatible with
/// older rows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LegOutcome {
    pub party: Party,
    /// When the leg was first dialled.
    pub started_at: Micros,
    /// When the first 18x arrived.
    pub ring_at: Option<Micros>,
    /// `None` if unanswered, or if the answer crossed our CANCEL.
    pub answered_at: Option<Micros>,
    pub ended_at: Micros,
    /// The cause, as the public API reports it.
    pub cause: CallCause,
    pub fault: Fault,
    /// How the last attempt ended.
    pub termination: Termination,
    /// How many trunks were tried.
    pub attempts: u8,
    /// The reason for our first hang-up request, if any.
    pub hung_up: Option<HangUpReason>,
    /// The party's answer crossed our CANCEL.
    pub crossed_answer: bool,
}
