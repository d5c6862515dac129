//! The plan, inputs and effects of a contact-centre call.
//!
//! The *customer* is the party being served. The *routed leg* is the one that flows and queues act
//! on: the customer's, or the *second line* of an agent's SIP phone that has dialled a flow or
//! queue. The *back end* is the tenant's server.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::campaign::Variables;
use crate::centre::acd::{AcdEvent, AcdRequest, Assignment, Exit, Pickup, QueueTicket};
use crate::centre::caller_list::Screening;
use crate::centre::fail_reason::FailReason;
use crate::centre::operation::{CallControl, Refused, Supervision};
use crate::centre::{Destination, Name, PhoneType, Prompt, Routing, ivr};
use crate::conversation::{DialOptions, Party};
use crate::stream::StreamSpec;
use crate::{ApplicationId, Micros, Number};

/// The initial parameters of a contact-centre call.
#[derive(Debug)]
pub struct Plan {
    pub origin: Origin,
    pub routing: Arc<Routing>,
    pub application: ApplicationId,
    /// `caller` (the customer), `called`, and any data for the screen pop.
    pub variables: Variables,
    pub screening: Screening,
    /// Whether to record a call that is connected outside a queue.
    pub record: bool,
    /// Timeouts for legs that have no `ring_s`.
    pub dial: DialOptions,
}

#[derive(Debug, Clone)]
#[expect(clippy::large_enum_variant, reason = "a call has only one")]
pub enum Origin {
    /// A customer calls. Without a destination, the back end chooses one.
    Inbound(Option<Destination>),
    /// An agent calls, from PhoneKit or from a phone's keypad.
    Agent { assignment: Assignment, to: Destination, is_dialled_from_phone: bool },
    /// The platform dials a customer, plays the greeting, and queues them.
    Outbound { customer: Number, greeting: Prompt, ticket: QueueTicket },
    /// The platform dials a customer and starts a flow.
    Flow { customer: Number, flow: Name },
}

/// An input specific to contact-centre calls.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Message {
    Acd(AcdEvent),
    /// The result of [`Effect::CallWebhook`].
    WebhookReply(Result<ivr::Reply, String>),
    /// The result of [`Effect::StartStream`], or the end of a [`Message::JoinStream`] stream.
    /// `None` is a failure.
    StreamDone(Option<ivr::Reply>),
    /// A two-way stream has connected.
    StreamConnected,
    /// The API has connected a two-way stream, which takes over the customer at any stage.
    JoinStream {
        max_s: u32,
        otherwise: Option<Destination>,
    },
    /// The result of [`Effect::StoreCallBack`].
    CallBackStored(bool),
    /// An agent's command. Produces exactly one [`Effect::CommandReply`], unless the call is
    /// ending.
    Command(Name, Command),
    /// An agent takes a colleague's ringing call. The reply is that of a command.
    Pickup(Pickup),
    /// A SIP phone held or resumed a leg.
    PhoneHold(Party, bool),
    /// A SIP phone sent REFER. `None` is a target that cannot be dialled.
    Refer(Party, Option<CallControl>),
    /// A SIP phone replied with a redirect. The end of its leg follows.
    Forwarded(Party, Destination),
}

/// An agent's command to a call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Command {
    Control(CallControl),
    Supervise {
        mode: Supervision,
        agent: Name,
    },
    /// The agent's SIP phone calls on a second line.
    SecondLine(Destination),
}

/// An effect specific to contact-centre calls.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Effect {
    /// Precedes every other output for the leg.
    NewLeg {
        party: Party,
        target: Target,
        info: LegInfo,
    },
    LegChanged(Party, LegInfo),
    /// Send 180 on an inbound leg.
    Ring(Party),
    Answer(Party),
    /// Load the audio of the next `Prompt` or `QueueMusic`.
    LoadPrompt(Prompt),
    Acd(AcdRequest),
    /// POST to an `ask` step's URL, or else to the application's `inbound_url`.
    CallWebhook {
        url: Option<String>,
        step: Option<(Name, Name)>,
        wait_s: u32,
    },
    /// Connect the routed leg to a WebSocket.
    StartStream(StreamSpec),
    /// Close the current stream. No [`Message::StreamDone`] follows.
    StopStream,
    /// The next recording is a voicemail, taken at this flow and step.
    MarkVoicemail(Name, Name),
    StoreCallBack(QueueTicket),
    StoreQueueVisit(QueueVisit),
    Agent(Name, AgentEvent),
    CommandReply(Result<(), Refused>),
    ReferResult(Party, u16),
    SendDtmf(Party, String),
    /// Update the number that a phone displays, from a colleague's to the customer's.
    ScreenPop(Party),
    /// The customer's call has ended, and the second line's call to this destination continues as a
    /// call of its own. The party becomes the customer.
    ContinueSecondLine(Party, Destination),
}

/// The far end of a new leg.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Target {
    /// The INVITE that has just arrived.
    Incoming,
    /// A number over a trunk. `caller_id_agent` is the agent whose caller ID applies.
    Number { to: Number, caller_id_agent: Option<Name> },
    /// The SIP phone or WebPhone named in the leg's info. It displays `colleague`, or else the
    /// customer.
    Phone { auto_answer: bool, colleague: Option<Name> },
}

/// The stored attributes of a contact-centre leg.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LegInfo {
    pub role: LegRole,
    pub endpoint: PhoneType,
    pub is_inbound: bool,
    pub agent: Option<Name>,
    pub queue: Option<Name>,
}

impl LegInfo {
    /// The customer's leg over a trunk.
    pub const fn customer(is_inbound: bool) -> Self {
        Self {
            role: LegRole::Customer,
            endpoint: PhoneType::Pstn,
            is_inbound,
            agent: None,
            queue: None,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LegRole {
    Customer,
    /// Talked to the customer, or dialled them.
    Handler,
    /// Was rung or consulted, but did not talk to the customer.
    Offered,
    Supervisor,
}

impl LegRole {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Customer => "customer",
            Self::Handler => "handler",
            Self::Offered => "offered",
            Self::Supervisor => "supervisor",
        }
    }
}

/// One stay of a call in a queue, the unit of queue reports.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueVisit {
    pub number: u16,
    pub queue: Name,
    pub entered_at: Micros,
    /// Absent while the caller waits.
    pub exit: Option<Exit>,
    pub wait_ms: i64,
    /// The queue's service-level threshold at the time.
    pub within_s: u32,
    pub agent: Option<Name>,
    pub talk_ms: i64,
    pub hold_ms: i64,
    /// `talk_ms` and `hold_ms`, split by the agent who handled the customer.
    pub agent_times: Vec<AgentTimes>,
}

/// One agent's talk and hold time in a queue visit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AgentTimes {
    pub agent: Name,
    pub talk_ms: i64,
    pub hold_ms: i64,
}

impl QueueVisit {
    /// Adds talk or hold time to the visit, and to the times of `owner`, the agent handling the
    /// customer.
    pub(super) fn add_time(&mut self, owner: Option<Name>, is_held: bool, ms: i64) {
        let (talk_ms, hold_ms) = if is_held { (0, ms) } else { (ms, 0) };
        self.talk_ms += talk_ms;
        self.hold_ms += hold_ms;
        let Some(agent) = owner else { return };
        match self.agent_times.iter_mut().find(|times| times.agent == agent) {
            Some(times) => {
                times.talk_ms += talk_ms;
                times.hold_ms += hold_ms;
            }
            None => self.agent_times.push(AgentTimes { agent, talk_ms, hold_ms }),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AgentEvent {
    Call(CallEvent),
    Hold(bool),
    Mute(bool),
    Conference,
    /// The other agent has left the conference, so this one controls the call.
    Control,
    /// The other parties, the customer first.
    Parties(Vec<PartyView>),
    Supervise {
        mode: Supervision,
        state: &'static str,
        agent: Name,
    },
}

/// A party, as one agent in the call sees them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartyView {
    pub kind: PartyKind,
    pub state: PartyState,
    /// Whether the customer hears this party. For the customer, whether they hear the agent.
    pub is_with_customer: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PartyKind {
    Customer,
    Agent(Name),
    Number(Number),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PartyState {
    Ringing,
    /// The agent and the party hear each other.
    Talking,
    Held,
}

/// The call-specific part of a call event of the public API.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CallEvent {
    pub name: &'static str,
    pub subtype: AgentCallKind,
    /// The leg that was rung.
    pub party: Party,
    /// Whether that leg is the agent's phone.
    pub is_own_leg: bool,
    pub state: &'static str,
    pub is_bridged: bool,
    /// False if the agent cannot hold, transfer or consult in this kind of call.
    pub can_control: bool,
    /// `failedCause` or `completedCause`.
    pub cause: &'static str,
    /// Set on `failed`.
    pub fail_reason: Option<FailReason>,
    /// Whether a supervisor has disconnected the agent.
    pub is_forced: bool,
    /// The customer's total time in queues, if they have been in one.
    pub waited_ms: Option<i64>,
    pub co_agent: Option<Name>,
    pub phone: PhoneType,
    /// The queue and the queue visit's number.
    pub queue_visit: Option<(Name, u16)>,
}

impl CallEvent {
    /// `failedSide`: the side whose leg failed. Empty if the call was withdrawn.
    pub fn failed_side(&self) -> &'static str {
        match (self.name, self.cause, self.is_own_leg) {
            ("failed", "canceled", _) => "",
            ("failed", _, true) => "agent",
            ("failed", _, false) => "other",
            _ => "",
        }
    }
}

/// The public API's `callSubtype`. `ConsultIn` is for the agent who is consulted, and `ConsultOut`
/// for the one who consults.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum AgentCallKind {
    Customer = 1,
    Agent = 2,
    Transfer = 3,
    ConsultIn = 4,
    ConsultOut = 5,
}
