//! Conversation events. The timeline, status callbacks, server-sent events and the stored event log
//! are all views of this stream.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use crate::centre::acd::{Decision, Exit};
use crate::centre::{Name, ScheduleState};
use crate::conversation::{ByeType, EndedBy, HangUpReason, Party, PromptKind};
use crate::records::call_cause::CallCause;
use crate::records::inbound_outcome::InboundOutcome;
use crate::{Fault, Micros, Number, Termination};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConversationEvent {
    /// The position in the conversation, counting from 0.
    pub seq: u32,
    pub at: Micros,
    /// The party whose leg the event concerns, in a multi-leg conversation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub party: Option<Party>,
    #[serde(flatten)]
    pub body: EventBody,
}

impl ConversationEvent {
    /// Returns the event's stable name.
    pub const fn kind(&self) -> &'static str {
        self.body.kind()
    }
}

/// An event's type and details.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[cfg_attr(test, derive(strum::VariantNames))]
#[serde(tag = "kind", rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum EventBody {
    /// The request was accepted and stored.
    Accepted {
        /// The number to call.
        to: String,
    },
    /// The outbound policy allowed or refused the call.
    #[serde(rename = "gate_decided")]
    #[strum(serialize = "gate_decided")]
    PolicyDecided {
        /// The deciding rule ([`crate::policy::Rule::name`]).
        rule: String,
        allowed: bool,
        /// The caller ID, if the call is allowed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        from: Option<Number>,
        /// The trunks to try, in order, if the call is allowed.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        trunks: Vec<String>,
        /// The prefix of the route that chose the trunks, if any.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        route: Option<String>,
    },
    /// The call is waiting for a free channel.
    Queued {
        /// The limit that was reached.
        limit: String,
    },
    /// An INVITE is being sent.
    Dialling {
        /// 0 for the first trunk tried.
        attempt: u8,
        /// An index into the `trunks` of [`Self::PolicyDecided`].
        trunk: usize,
    },
    /// The trunk sent 100 Trying.
    Trying,
    /// The first 180, 183 or other 18x arrived.
    Ringing {
        /// The SIP status.
        code: u16,
        early_media: bool,
    },
    Answered,
    /// The callee's answer crossed our CANCEL, so it does not count.
    AnswerCrossedCancel,
    /// Playback started.
    PlayStarted {
        /// The play's number within the call, from 1.
        play: u32,
        what: PromptKind,
        /// The callee requested a replay.
        replay: bool,
    },
    /// A DTMF key was accepted.
    KeyPressed {
        key: char,
        meaning: KeyMeaning,
    },
    /// A DTMF key was ignored.
    KeyIgnored {
        key: char,
        why: KeyIgnored,
    },
    /// Playback ended.
    PlayFinished {
        /// The play's number.
        play: u32,
        /// Playback reached the end.
        completed: bool,
    },
    /// This trunk could not place the call; the next one is tried.
    TrunkFailed {
        /// An index into the `trunks` of [`Self::PolicyDecided`].
        trunk: usize,
        termination: Termination,
    },
    /// We started to hang up the leg.
    HangingUp {
        why: HangUpReason,
    },
    /// The leg ended.
    Ended {
        termination: Termination,
    },
    /// A third party is about to be called.
    ThirdPartyAdded,
    /// Audio is played to the party, alone or over the conversation.
    VoiceStarted {
        what: PromptKind,
    },
    /// The audio to play is missing from the media library.
    VoiceMissing {
        what: PromptKind,
        why: String,
    },
    /// Another party hears this party's early media: the network's ringback or announcement.
    EarlyAudio {
        heard_by: Party,
    },
    /// The parties now hear one another.
    Connected {
        /// Two or three parties.
        parties: Vec<Party>,
    },
    /// The parties no longer hear one another.
    #[serde(rename = "parted")]
    #[strum(serialize = "parted")]
    Unbridged,
    /// Media from the party stopped, so it is treated as gone.
    MediaLost {
        silent_ms: u64,
    },
    /// The party answered, but no media arrived from it.
    NoMedia,
    RecordingStarted {
        /// The recording's ID.
        recording: String,
    },
    /// The requested recording could not be made.
    NotRecorded {
        why: String,
    },
    /// The recording ended, possibly early.
    RecordingEnded {
        /// The recording's ID.
        recording: String,
        duration_ms: u64,
        /// The reason that the recording is incomplete.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        failure: Option<String>,
    },
    /// The conversation ended.
    #[serde(rename = "talk_finished")]
    #[strum(serialize = "talk_finished")]
    ConversationFinished {
        /// The public API's `byeType`.
        bye_type: ByeType,
        by: EndedBy,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        inbound_outcome: Option<InboundOutcome>,
    },
    /// The call ended with this result.
    Finished {
        /// 0 if answered, otherwise 1.
        result: u8,
        /// 1 if not answered, 2 for any other failure, `None` if answered.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<u8>,
        /// The cause, as the public API reports it.
        cause: CallCause,
        fault: Fault,
        /// The DTMF key that the callee pressed to confirm.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        input_key: Option<char>,
    },
    /// An inbound call arrived.
    Received {
        /// The called number.
        to: String,
    },
    /// The call entered a step of a flow.
    FlowStep {
        flow: Name,
        /// The flow's version.
        version: i64,
        step: Name,
        /// Only the flow's last message remains, so a caller who hangs up has not abandoned it.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        is_final: bool,
    },
    /// The caller pressed a key in a menu. Collected digits are not logged.
    MenuKey {
        key: char,
        /// The menu has an option for the key.
        is_valid: bool,
    },
    /// The tenant's back end gave no usable reply to a flow's `ask` or `stream` step.
    AskFailed {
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
        /// The invalid field and the reason.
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
        queue: Name,
        priority: u32,
    },
    /// The ACD offered the call to agents.
    Routed(Box<Decision>),
    /// The wait ended.
    QueueLeft {
        queue: Name,
        exit: Exit,
        wait_ms: i64,
    },
    /// An agent or supervisor controlled the call.
    AgentAction {
        agent: Name,
        /// The operation's name.
        action: String,
    },
    /// The call reached its limit of hops or legs.
    RoutingStopped,
    /// A flow's `hours` step chose its branch, or a queue was closed.
    HoursChecked {
        schedule: Name,
        state: ScheduleState,
        /// The name of the special day or national holiday.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        day: Option<String>,
    },
    /// A `menu` or `collect` step ran out of tries.
    NoValidInput,
    /// The customer entered a satisfaction survey.
    SurveyOffered,
    /// A flow's `rate` step stored the customer's score.
    Rated {
        score: u8,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        label: Option<String>,
    },
    /// The call was sent straight to an agent, or else to an outside number.
    Transferring {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        agent: Option<Name>,
    },
    /// The caller began to leave a message.
    VoicemailStarted,
    /// The conversation's node died. The event has the time of the node's last heartbeat.
    Interrupted,
    /// The call has audio again after [`Self::Interrupted`].
    Rescued {
        /// The time since the interruption.
        silent_ms: u64,
    },
    /// The call ended because of [`Self::Interrupted`].
    NotRescued {
        /// `disabled`, `reinvite_failed`, `too_late` or `not_resumable`.
        why: String,
    },
    /// The caller was answered and held while the database was unavailable.
    HeldForDatabase {
        held_ms: u64,
        /// False if the caller hung up or the hold timed out.
        is_served: bool,
    },
}

impl EventBody {
    /// Whether the event concerns one leg rather than the whole conversation. In a single-leg
    /// conversation, no party is recorded.
    pub const fn is_leg_event(&self) -> bool {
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
            | Self::PolicyDecided { .. }
            | Self::Queued { .. }
            | Self::ThirdPartyAdded
            | Self::Connected { .. }
            | Self::Unbridged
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
            | Self::HoursChecked { .. }
            | Self::NoValidInput
            | Self::SurveyOffered
            | Self::Rated { .. }
            | Self::Transferring { .. }
            | Self::VoicemailStarted
            | Self::Interrupted
            | Self::Rescued { .. }
            | Self::NotRescued { .. }
            | Self::HeldForDatabase { .. }
            | Self::RecordingStarted { .. }
            | Self::NotRecorded { .. }
            | Self::RecordingEnded { .. }
            | Self::ConversationFinished { .. }
            | Self::Finished { .. } => false,
        }
    }

    /// Returns the stable name, as stored.
    pub const fn kind(&self) -> &'static str {
        self.into_str()
    }
}

/// The meaning of an accepted DTMF key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum KeyMeaning {
    /// The callee confirms.
    Finish,
    /// The callee requests a replay.
    Repeat,
}

/// The reason that a DTMF key was ignored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum KeyIgnored {
    /// Keys are not being collected at this point.
    OutsideWindow,
    /// The key is neither `finishkey` nor `repeatkey`.
    NoMatch,
    /// A replay was requested, but the call has reached its play limit.
    NoMorePlays,
}
