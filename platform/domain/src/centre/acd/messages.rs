//! The ACD's requests, events and effects.
//!
//! A conversation joins a queue with a [`QueueTicket`]. The ACD then either *offers* the call to agents,
//! whom it reserves until the conversation releases them, or *diverts* the caller (the queue is
//! full, closed or unstaffed). A *queue visit* is one stay of a call in a queue.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::Pickup;
use crate::centre::operation::Refused;
use crate::centre::presence::Unavailable;
use crate::centre::{Agent, Name, PhoneType, Queue, Skills, Strategy};
use crate::{ApplicationId, ConversationId, Micros, Number};

/// A request from a conversation to the ACD.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AcdRequest {
    Enqueue(QueueTicket),
    /// Leave the queue. Agents who were offered the call are released separately.
    Leave {
        is_answered: bool,
    },
    /// The response is [`AcdEvent::Position`].
    Position,
    /// Reserve an agent for a direct call. The response is [`AcdEvent::Reserved`].
    Reserve(Name),
    /// The same for a call that the agent asked for, which no pause blocks.
    ReserveOwn(Name),
    /// The same for an agent whom this conversation already occupies.
    Reclaim(Name),
    /// The response is [`AcdEvent::PickerReserved`].
    ReservePicker(Pickup),
    /// Mark an agent busy, whatever their state.
    Occupy(Name),
    /// The agent is now talking.
    Bridged(Name),
    /// A supervisor has joined, or an agent has rejoined. It does not add to their calls.
    Listening(Name),
    Release(Name, Release),
    /// The conversation has ended. Frees everything that it still holds.
    Ended,
}

/// A customer's entry in a queue: their priority, required skills and time of entry.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueTicket {
    pub queue: Name,
    /// Counts the times that the conversation has joined a queue, so that an event for an earlier
    /// ticket is recognised.
    #[serde(rename = "visit")]
    pub seq: u16,
    pub application: ApplicationId,
    /// 1 to 10, 11 to 20 for a VIP, [`Self::HEAD_PRIORITY`] or [`Self::BACKGROUND_PRIORITY`].
    pub priority: u32,
    pub skills: Skills,
    pub entered_at: Micros,
    /// The call's wait in earlier queues. `entered_at` has been moved back by this much.
    #[serde(skip)]
    pub earlier_wait_ms: i64,
    /// Set for a rescued customer, whom `max_waiting` does not turn away.
    #[serde(skip)]
    pub waiting_since: Option<Micros>,
    /// The agent who last handled this number.
    pub last_agent: Option<Name>,
    /// The agent who transferred the call here, and is offered it last.
    pub transferred_by: Option<Name>,
    /// The caller's number, which links a call to a pending call-back.
    #[serde(skip)]
    pub caller: Option<Number>,
}

impl QueueTicket {
    pub const DEFAULT_PRIORITY: u32 = 5;
    /// The priority of customers who have not been dialled yet, who wait behind every caller.
    pub const BACKGROUND_PRIORITY: u32 = 0;
    /// The priority of rescued customers who have lost their agent, ahead of every VIP.
    pub const HEAD_PRIORITY: u32 = 2 * Self::MAX_FLOW_PRIORITY + 1;
    const MAX_FLOW_PRIORITY: u32 = 10;

    pub const fn is_vip(&self) -> bool {
        self.priority > Self::MAX_FLOW_PRIORITY
    }

    /// Puts the customer ahead of all but VIPs, among whom a flow's priority still counts.
    pub const fn promote_to_vip(&mut self) {
        if !self.is_vip() {
            self.priority += Self::MAX_FLOW_PRIORITY;
        }
    }

    pub fn new(queue: Name, application: ApplicationId, entered_at: Micros) -> Self {
        Self {
            queue,
            seq: 0,
            application,
            priority: Self::DEFAULT_PRIORITY,
            skills: Skills::new(),
            entered_at,
            earlier_wait_ms: 0,
            waiting_since: None,
            last_agent: None,
            transferred_by: None,
            caller: None,
        }
    }
}

/// When the customer of an outbound queue entry, such as a call-back, may be dialled.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DialConditions {
    pub not_before: Micros,
    /// The customer's own call, which must end first.
    pub after_call: Option<ConversationId>,
}

/// How an agent's part in a call ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Release {
    /// We withdrew the call, or it needs no wrap-up.
    Withdrawn,
    /// The phone was busy or unreachable, or hung up before the bridge.
    Unavailable,
    /// A crash left the phone ringing, with no way to cancel that call.
    Stranded,
    /// The phone picked up, but its audio did not connect.
    NoAudio,
    /// No trunk had a free channel, so no PSTN phone is tried for a while.
    NoChannel,
    /// The agent rejected a queue's call or let it ring.
    Missed { queue: Name },
    /// The agent talked, so wrap-up starts. `queue_visit` is the queue that connected the call and
    /// the visit's number.
    Talked { queue_visit: Option<(Name, u16)> },
}

impl Release {
    /// How long a phone that answers a dead node's call waits for the ACK (RFC 3261 §13.3.1.4).
    pub const STRANDED_MS: i64 = 32_000;
}

/// An event from the ACD to a conversation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AcdEvent {
    /// Ring these agents. They stay reserved until released.
    Offer {
        ticket_seq: u16,
        agents: Vec<Assignment>,
        decision: Decision,
    },
    Diverted {
        ticket_seq: u16,
        exit: Exit,
    },
    PickerReserved(Pickup, Result<Assignment, Refused>),
    Position {
        position: usize,
        wait_min: i64,
    },
    Reserved(Result<Assignment, Unavailable>),
}

/// A reserved agent and the phone to ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Assignment {
    pub agent: Arc<Agent>,
    pub phone: PhoneType,
}

/// How a queue visit ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Exit {
    Answered,
    Abandoned,
    CallBack,
    Full,
    #[serde(rename = "late")]
    TimedOut,
    #[serde(rename = "nobody")]
    NoAgents,
    Closed,
    /// The caller pressed one of the queue's `exit_keys`.
    Key,
}

impl Exit {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Answered => "answered",
            Self::Abandoned => "abandoned",
            Self::CallBack => "call_back",
            Self::Full => "full",
            Self::TimedOut => "late",
            Self::NoAgents => "nobody",
            Self::Closed => "closed",
            Self::Key => "key",
        }
    }
}

/// A routing decision and its reasons, as stored on the timeline.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Decision {
    pub queue: Name,
    pub agents: Vec<Name>,
    pub reason: Reason,
    pub strategy: Strategy,
    pub tier: u32,
    /// The number of agents in the queue. `free` counts those who were free, and `qualified` the
    /// free agents with the skills.
    pub members: usize,
    pub free: usize,
    pub qualified: usize,
    pub skills_waived: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    Strategy,
    /// The agent took this customer's last call.
    LastCall,
    /// The agent was reserved before the customer was dialled.
    Reserved,
}

/// An action for the runtime to perform after a change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Effect {
    Notify(ConversationId, AcdEvent),
    /// An agent is reserved for this outbound entry: dial the customer.
    Dial(ConversationId),
    /// This call-back's customer has called again and was answered. Do not dial it again.
    CallBackServed(ConversationId),
    Status(Name, StatusEvent),
    /// Store the agent's state and start a period in their history.
    AgentChanged {
        agent: Name,
        activity: Activity,
        sign_in: Option<SignIn>,
    },
    WrappedUp {
        agent: Name,
        conversation: ConversationId,
        queue_visit: u16,
        duration_ms: i64,
    },
}

/// An agent status event of the public API.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StatusEvent {
    pub name: &'static str,
    /// The state after the event. For `logout`, the state before it.
    pub sign_in: SignIn,
    pub wrap_up: Option<WrapUpTime>,
    /// Whether a supervisor caused this `logout`.
    pub is_forced: bool,
}

impl StatusEvent {
    /// Published as an event of its own, because the published status events have no such name.
    pub const WRAP_UP_EXTENDED: &str = "wrapUp";
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WrapUpTime {
    pub left_s: u32,
    /// The seconds that the agent may still add.
    pub extendable_s: u32,
}

/// The stored state of a signed-in agent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignIn {
    pub application: ApplicationId,
    pub phone: PhoneType,
    /// The cause, while paused.
    pub pause: Option<String>,
    /// When the platform began the pause. `None` if a person chose it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub auto_paused_at: Option<Micros>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Activity {
    SignedOff,
    Ready,
    Paused,
    Ringing,
    Talking,
    WrapUp,
}

impl Activity {
    pub const ALL: [Self; 6] =
        [Self::SignedOff, Self::Ready, Self::Paused, Self::Ringing, Self::Talking, Self::WrapUp];

    pub const fn name(self) -> &'static str {
        match self {
            Self::SignedOff => "signed_off",
            Self::Ready => "ready",
            Self::Paused => "paused",
            Self::Ringing => "ringing",
            Self::Talking => "talking",
            Self::WrapUp => "wrap_up",
        }
    }
}

/// An agent's current state.
#[derive(Debug, Clone)]
pub struct AgentView {
    pub agent: Arc<Agent>,
    pub sign_in: Option<SignIn>,
    pub activity: Activity,
    pub since: Micros,
    /// The phone that a call would ring now.
    pub phone: Option<PhoneType>,
    pub is_sip_registered: bool,
    pub conversation: Option<ConversationId>,
    pub calls_today: u32,
    /// A forced sign-out is waiting for the end of the call.
    pub is_signing_out: bool,
    pub wrap_up_extendable_s: u32,
}

/// A queue's current state.
#[derive(Debug, Clone)]
pub struct QueueView {
    pub queue: Arc<Queue>,
    pub is_open: bool,
    /// Callers waiting on the phone.
    pub waiting: usize,
    /// The first [`CallerView::MAX_PER_QUEUE`] of them, in queue order.
    pub callers: Vec<CallerView>,
    pub longest_wait_ms: i64,
    /// Call-backs and other customers still to be dialled.
    pub to_dial: usize,
    pub on_duty: usize,
    pub free: usize,
}

/// A caller who is waiting in a queue.
#[derive(Debug, Clone)]
pub struct CallerView {
    pub conversation: ConversationId,
    /// In national form.
    pub number: Option<String>,
    pub since: Micros,
    /// The wait in earlier queues.
    pub earlier_wait_ms: i64,
    pub is_ringing: bool,
}

impl CallerView {
    pub const MAX_PER_QUEUE: usize = 20;
}
