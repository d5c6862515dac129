//! The one stream of facts of a conversation: timeline, status callbacks, server-sent events and the
//! stored story are all views of it.

use serde::{Deserialize, Serialize};

use crate::call_cause::CallCause;
use crate::centre::Name;
use crate::centre::acd::{Decision, Exit};
use crate::conversation::{ByeType, EndedBy, HangUpWhy, Party, Segment};
use crate::{Fault, Micros, Number, Termination};

/// One fact of a conversation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConversationEvent {
    /// Its place in the conversation, rising by one from 0.
    pub seq: u32,
    /// When it happened.
    pub at: Micros,
    /// Whose leg it happened to, in a conversation of several.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub party: Option<Party>,
    /// What happened.
    #[serde(flatten)]
    pub body: EventBody,
}

impl ConversationEvent {
    /// The stable name of what happened.
    pub const fn kind(&self) -> &'static str {
        self.body.kind()
    }
}

/// What happened.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum EventBody {
    /// The request was taken and stored.
    Accepted {
        /// Whom to call.
        to: String,
    },
    /// The gate has decided.
    GateDecided {
        /// The deciding rule ([`crate::policy::Rule::name`]).
        rule: String,
        /// Whether the call may go out.
        allowed: bool,
        /// The caller ID shown, where allowed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        from: Option<Number>,
        /// The trunks to try, in order, where allowed.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        trunks: Vec<String>,
        /// The prefix of the route that chose them, where one did.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        route: Option<String>,
    },
    /// No line was free: it waits.
    Queued {
        /// The limit that it waits for.
        limit: String,
    },
    /// An INVITE is on its way.
    Dialling {
        /// 0 for the first trunk tried.
        attempt: u8,
        /// Which of the gate's trunks, counted from 0.
        trunk: usize,
    },
    /// The trunk has taken the call (100).
    Trying,
    /// The phone rings: the first 180, 183 or other 18x.
    Ringing {
        /// The SIP status.
        code: u16,
        /// It carried media.
        early_media: bool,
    },
    /// The callee picked up.
    Answered,
    /// The callee picked up while our CANCEL was on its way: not an answer.
    AnswerCrossedCancel,
    /// A play has begun.
    PlayStarted {
        /// Its number within the call, from 1.
        play: u32,
        /// What is played.
        what: Segment,
        /// The listener asked for it.
        replay: bool,
    },
    /// A key counted.
    KeyPressed {
        /// The key.
        key: char,
        /// What it was taken for.
        meaning: KeyMeaning,
    },
    /// A key did not count.
    KeyIgnored {
        /// The key.
        key: char,
        /// Why not.
        why: KeyIgnored,
    },
    /// A play is over.
    PlayFinished {
        /// Its number.
        play: u32,
        /// It was played to its end.
        completed: bool,
    },
    /// This trunk could not place the call; the next one is tried.
    TrunkFailed {
        /// Which of the gate's trunks, counted from 0.
        trunk: usize,
        /// What the network said.
        termination: Termination,
    },
    /// We asked for the leg's end.
    HangingUp {
        /// Why.
        why: HangUpWhy,
    },
    /// The leg is over.
    Ended {
        /// What the network said.
        termination: Termination,
    },
    /// A third party is to be called.
    ThirdPartyAdded,
    /// Something is played to the party, or over what it hears.
    VoiceStarted {
        /// What.
        what: Segment,
    },
    /// What was to be played cannot be: the library has lost it.
    VoiceMissing {
        /// What.
        what: Segment,
        /// Why.
        why: String,
    },
    /// Somebody hears the party before its answer: its network's ringback or announcement.
    EarlyAudio {
        /// Who.
        heard_by: Party,
    },
    /// These hear one another from now on.
    Connected {
        /// Two or three.
        parties: Vec<Party>,
    },
    /// Nobody hears anybody any more.
    Parted,
    /// Nothing is heard of the party: it is taken for gone.
    MediaLost {
        /// For so long, milliseconds.
        silent_ms: u64,
    },
    /// The party answered, but no media arrived from it.
    NoMedia,
    /// The conversation is being recorded.
    RecordingStarted {
        /// The recording.
        recording: String,
    },
    /// It was to be recorded, and cannot be.
    NotRecorded {
        /// Why.
        why: String,
    },
    /// The recording is complete, as far as it got.
    RecordingEnded {
        /// The recording.
        recording: String,
        /// What it holds, milliseconds.
        duration_ms: u64,
        /// Why it is incomplete.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        failure: Option<String>,
    },
    /// The conversation is over.
    TalkFinished {
        /// The published `byeType`.
        bye_type: ByeType,
        /// Who or what ended it.
        by: EndedBy,
    },
    /// The call is over and judged.
    Finished {
        /// 0 answered, 1 not.
        result: u8,
        /// 1 not answered, 2 all else; absent when answered.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<u8>,
        /// The published cause.
        cause: CallCause,
        /// Whose fault it was.
        fault: Fault,
        /// The confirming key.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        input_key: Option<char>,
    },
    /// An inbound call arrived.
    Received {
        /// The number called.
        to: String,
    },
    /// The call entered a step of a flow.
    FlowStep {
        /// The flow.
        flow: Name,
        /// The flow's version.
        version: i64,
        /// The step.
        step: Name,
    },
    /// The caller pressed a key in a menu. Collected digits are not logged.
    MenuKey {
        /// The key.
        key: char,
        /// Whether the menu has it.
        is_valid: bool,
    },
    /// The back end gave no usable reply.
    AskFailed {
        /// The cause.
        why: String,
    },
    /// A media stream was connected.
    StreamStarted {
        /// The stream's ID.
        stream: String,
        /// Whether the server only listens.
        listen_only: bool,
    },
    /// The first invalid message of a stream's server. It and later ones are ignored.
    StreamMessageSkipped {
        /// The stream's ID.
        stream: String,
        /// The field and the cause.
        why: String,
    },
    /// A media stream ended, or could not be connected.
    StreamEnded {
        /// The stream's ID.
        stream: String,
        /// The cause, if it failed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        failure: Option<String>,
    },
    /// The caller began to wait.
    QueueEntered {
        /// The queue.
        queue: Name,
        /// The caller's priority.
        priority: u32,
    },
    /// The ACD offered the call to agents.
    Routed(Box<Decision>),
    /// The wait ended.
    QueueLeft {
        /// The queue.
        queue: Name,
        /// How.
        exit: Exit,
        /// How long it was.
        wait_ms: i64,
    },
    /// An agent or supervisor controlled the call.
    AgentAction {
        /// The agent.
        agent: Name,
        /// The operation's name.
        action: String,
    },
    /// The call reached its limit of hops or legs.
    RoutingStopped,
}

impl EventBody {
    /// Whether it happened to a leg, and not to the conversation as a whole. Of a conversation with
    /// one leg no party is noted.
    pub const fn is_of_leg(&self) -> bool {
        match self {
            Self::Dialling { .. }
            | Self::Trying
            | Self::Ringing { .. }
            | Self::Answered
            | Self::AnswerCrossedCancel
            | Self::PlayStarted { .. }
            | Self::KeyPressed { .. }
            | Self::KeyIgnored { .. }
            | Self::PlayFinished { .. }
            | Self::TrunkFailed { .. }
            | Self::HangingUp { .. }
            | Self::Ended { .. }
            | Self::VoiceStarted { .. }
            | Self::VoiceMissing { .. }
            | Self::EarlyAudio { .. }
            | Self::MediaLost { .. } => true,
            Self::Accepted { .. }
            | Self::NoMedia
            | Self::GateDecided { .. }
            | Self::Queued { .. }
            | Self::ThirdPartyAdded
            | Self::Connected { .. }
            | Self::Parted
            | Self::Received { .. }
            | Self::FlowStep { .. }
            | Self::MenuKey { .. }
            | Self::AskFailed { .. }
            | Self::StreamStarted { .. }
            | Self::StreamMessageSkipped { .. }
            | Self::StreamEnded { .. }
            | Self::QueueEntered { .. }
            | Self::Routed(_)
            | Self::QueueLeft { .. }
            | Self::AgentAction { .. }
            | Self::RoutingStopped
            | Self::RecordingStarted { .. }
            | Self::NotRecorded { .. }
            | Self::RecordingEnded { .. }
            | Self::TalkFinished { .. }
            | Self::Finished { .. } => false,
        }
    }

    /// Its stable name, as stored.
    pub const fn kind(&self) -> &'static str {
        match self {
            Self::Accepted { .. } => "accepted",
            Self::GateDecided { .. } => "gate_decided",
            Self::Queued { .. } => "queued",
            Self::Dialling { .. } => "dialling",
            Self::Trying => "trying",
            Self::Ringing { .. } => "ringing",
            Self::Answered => "answered",
            Self::AnswerCrossedCancel => "answer_crossed_cancel",
            Self::PlayStarted { .. } => "play_started",
            Self::KeyPressed { .. } => "key_pressed",
            Self::KeyIgnored { .. } => "key_ignored",
            Self::PlayFinished { .. } => "play_finished",
            Self::TrunkFailed { .. } => "trunk_failed",
            Self::HangingUp { .. } => "hanging_up",
            Self::Ended { .. } => "ended",
            Self::ThirdPartyAdded => "third_party_added",
            Self::VoiceStarted { .. } => "voice_started",
            Self::VoiceMissing { .. } => "voice_missing",
            Self::EarlyAudio { .. } => "early_audio",
            Self::Connected { .. } => "connected",
            Self::Parted => "parted",
            Self::Received { .. } => "received",
            Self::FlowStep { .. } => "flow_step",
            Self::MenuKey { .. } => "menu_key",
            Self::AskFailed { .. } => "ask_failed",
            Self::StreamStarted { .. } => "stream_started",
            Self::StreamMessageSkipped { .. } => "stream_message_skipped",
            Self::StreamEnded { .. } => "stream_ended",
            Self::QueueEntered { .. } => "queue_entered",
            Self::Routed(_) => "routed",
            Self::QueueLeft { .. } => "queue_left",
            Self::AgentAction { .. } => "agent_action",
            Self::RoutingStopped => "routing_stopped",
            Self::MediaLost { .. } => "media_lost",
            Self::NoMedia => "no_media",
            Self::RecordingStarted { .. } => "recording_started",
            Self::NotRecorded { .. } => "not_recorded",
            Self::RecordingEnded { .. } => "recording_ended",
            Self::TalkFinished { .. } => "talk_finished",
            Self::Finished { .. } => "finished",
        }
    }
}

/// What a key was taken for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum KeyMeaning {
    /// The listener confirms.
    Finish,
    /// The listener wants to hear it again.
    Repeat,
}

/// Why a key did not count.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum KeyIgnored {
    /// No key is listened for just now.
    OutsideWindow,
    /// It is neither finishkey nor repeatkey.
    NoMatch,
    /// A replay was asked for, but the call has had all the plays that it may have.
    NoMorePlays,
}
