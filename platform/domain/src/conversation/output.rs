use serde::{Deserialize, Serialize};

use super::{Outcome, Party, Timer};
use crate::call_cause::CallCause;
use crate::event::EventBody;

/// What is to be done, in order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Output {
    /// Call a party over a trunk. The leg's end is always reported with
    /// [`super::LegInput::Ended`].
    Dial {
        /// The party.
        party: Party,
        /// 0 for the first trunk tried.
        attempt: u8,
    },
    /// Play to one party alone, cutting what it was played before. Its end is reported with
    /// [`super::LegInput::PlayFinished`], but for what is [`Segment::repeats`].
    Play {
        /// The party.
        party: Party,
        /// The play's number within the party's leg, from 1.
        play: u32,
        /// What to play.
        what: Segment,
    },
    /// Stop a play at once.
    StopPlay {
        /// The party.
        party: Party,
        /// The play.
        play: u32,
    },
    /// Play over what a party hears, without any report.
    Announce {
        /// The party.
        party: Party,
        /// What to play.
        what: Segment,
    },
    /// Replace the set of legs that a leg hears. A play takes precedence over them.
    Listen {
        /// The listener.
        party: Party,
        /// The legs it hears.
        to: Vec<Party>,
    },
    /// Turn the detection of in-band DTMF on or off.
    AwaitDtmf {
        /// The party.
        party: Party,
        /// Whether digits are expected.
        on: bool,
    },
    /// Send DTMF digits to a party.
    SendDtmf {
        /// The party.
        party: Party,
        /// At most 32 of `0`-`9`, `*` and `#`.
        digits: String,
    },
    /// Start the conversation's recording. Comes once at most.
    StartRecording,
    /// End it; its file is complete then.
    StopRecording,
    /// End a leg.
    HangUp {
        /// The party.
        party: Party,
        /// Why.
        why: HangUpWhy,
    },
    /// Start a timer; one with the same name is replaced.
    Arm {
        /// What for.
        timer: Timer,
        /// When it fires, from now.
        after_ms: u32,
    },
    /// Stop a timer.
    Disarm(Timer),
    /// A status callback of a party is due.
    Status {
        /// The party.
        party: Party,
        /// Its state.
        status: CallStatus,
        /// `callCause`, on `completed` only.
        cause: Option<CallCause>,
        /// Additive `hangupReason`, on `completed` only.
        hangup_reason: Option<&'static str>,
    },
    /// Add to the event log: an event of one leg, or of the whole conversation.
    Event(Option<Party>, EventBody),
    /// The addCall was taken: this is the third party.
    Added(Party),
    /// The addCall was refused.
    NotAdded(AddRefusal),
    /// The conversation is over: write the record. Comes exactly once, and last.
    Finished(Outcome),
    /// Of contact-centre calls only.
    Centre(Box<super::centre::Effect>),
}

/// What is played.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Segment {
    /// All contents of a notice.
    Contents,
    /// `finishvoice`.
    FinishVoice,
    /// `greetVoice`.
    Greeting,
    /// 450 Hz, 1 s on, 4 s off.
    RingbackTone,
    /// `ringbackVoice` or its default.
    RingbackVoice,
    /// The busy tone, for some seconds.
    BusyTone,
    /// `failVoice` or its default.
    FailVoice,
    /// `callerVoice`.
    CallerVoice,
    /// `calleeVoice`.
    CalleeVoice,
    /// For those who wait while a third party is called.
    HoldMusic,
    /// `lastMinVoice` or its default.
    LastMinute,
    /// A prompt of a flow or queue.
    Prompt,
    /// A queue's music.
    QueueMusic,
    /// A short tone.
    Beep,
    /// All agents are busy.
    AgentsBusy,
    /// The queue is closed.
    Closed,
    /// The call-back is confirmed.
    CallBackPromised,
}

impl Segment {
    /// Whether it begins anew at its end, until it is stopped or replaced.
    pub const fn repeats(self) -> bool {
        matches!(
            self,
            Self::RingbackTone | Self::RingbackVoice | Self::HoldMusic | Self::QueueMusic
        )
    }
}

/// `callStatus` of the published status callback.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum CallStatus {
    /// An INVITE is about to leave.
    Initiated,
    /// The first 18x came.
    Ringing,
    /// It picked up.
    Answered,
    /// It is over.
    Completed,
}

impl CallStatus {
    /// Its value in callbacks.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Initiated => "initiated",
            Self::Ringing => "ringing",
            Self::Answered => "answered",
            Self::Completed => "completed",
        }
    }
}

/// Why an addCall is refused (RESOLUTIONS, addCall refused).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AddRefusal {
    /// The two are not connected yet.
    NotBridged,
    /// There are three, the one being called included.
    AlreadyThree,
    /// It is ending, or over.
    Ended,
}

/// Why we end a leg.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum HangUpWhy {
    /// All was said.
    Normal,
    /// It rang for too long.
    RingTimeout,
    /// The trunk gave no sign of life in time.
    NoReply,
    /// The call reached its greatest length.
    MaxDuration,
    /// Somebody asked for it.
    Requested,
    /// The other party left.
    OtherPartyLeft,
    /// Nothing was heard of it any more: its network or its media is gone.
    MediaLost,
    /// A fault of ours, or shutdown.
    PlatformFault,
    /// Another agent took the call.
    AnsweredElsewhere,
}

impl HangUpWhy {
    /// Its stable name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Normal => "normal",
            Self::RingTimeout => "ring_timeout",
            Self::NoReply => "no_reply",
            Self::MaxDuration => "max_duration",
            Self::Requested => "requested",
            Self::OtherPartyLeft => "other_party_left",
            Self::MediaLost => "media_lost",
            Self::AnsweredElsewhere => "answered_elsewhere",
            Self::PlatformFault => "platform_fault",
        }
    }
}
