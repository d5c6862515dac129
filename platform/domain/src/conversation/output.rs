use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use super::{Outcome, Party, Timer};
use crate::event::EventBody;
use crate::records::call_cause::CallCause;

/// An action for the runtime. Outputs are executed in order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Output {
    /// Call a party over a trunk. The leg's end is always reported with
    /// [`super::LegInput::Ended`].
    Dial {
        party: Party,
        /// 0 for the first trunk tried.
        attempt: u8,
    },
    /// Play to one party, interrupting its current play. The end is reported with
    /// [`super::LegInput::PlayFinished`], unless [`PromptKind::repeats`] is true.
    Play {
        party: Party,
        /// The play's number within the party's leg, from 1.
        play: u32,
        kind: PromptKind,
    },
    /// Stop a play at once.
    StopPlay { party: Party, play: u32 },
    /// Play over the party's other audio. The end is not reported.
    Announce { party: Party, kind: PromptKind },
    /// Replace the set of legs that a leg hears. A play takes precedence over them.
    SetAudioSources {
        /// The listener.
        party: Party,
        /// The legs that the listener hears.
        sources: Vec<Party>,
    },
    /// Turn the detection of in-band DTMF on or off.
    AwaitDtmf {
        party: Party,
        /// Whether digits are expected.
        on: bool,
    },
    /// Send DTMF digits to a party.
    SendDtmf {
        party: Party,
        /// At most 32 of `0`-`9`, `*` and `#`.
        digits: String,
    },
    /// Start recording. Emitted at most once, except in the contact centre, which may stop a
    /// recording and start another.
    StartRecording,
    /// Stop the recording and complete its file.
    StopRecording,
    /// End a leg.
    HangUp { party: Party, reason: HangUpReason },
    /// Start a timer, replacing any armed timer of the same kind.
    Arm { timer: Timer, after_ms: u32 },
    /// Stop a timer.
    Disarm(Timer),
    /// Send a status callback for a party.
    Status {
        party: Party,
        status: CallStatus,
        /// `callCause`, on `completed` only.
        cause: Option<CallCause>,
        /// `hangupReason`, an extension to the published interface; on `completed` only.
        hangup_reason: Option<&'static str>,
    },
    /// Add to the event log: an event of one leg, or of the whole conversation.
    Event(Option<Party>, EventBody),
    /// The addCall was accepted. Holds the third party.
    Added(Party),
    /// The addCall was refused.
    NotAdded(AddRefusal),
    /// The conversation has ended, so write its record. Emitted exactly once, and last.
    Finished(Outcome),
    /// For contact-centre calls only.
    Centre(Box<super::centre::Effect>),
}

/// Which prompt to play.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PromptKind {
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
    /// A few seconds of busy tone.
    BusyTone,
    /// `failVoice` or its default.
    FailVoice,
    /// `callerVoice`.
    CallerVoice,
    /// `calleeVoice`.
    CalleeVoice,
    /// Played to the waiting parties while a third party is called.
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
    /// Asks for the confirm key.
    PressToAccept,
    /// The call was interrupted, and is being reconnected.
    Apology,
    /// The funds for the call are about to run out.
    EndingSoon,
    // The results of feature codes.
    SignedIn,
    SignedOut,
    Paused,
    Ready,
    PickedUp,
    NothingToPickUp,
    NotPossible,
}

impl PromptKind {
    /// Whether the prompt loops until it is stopped or replaced.
    pub const fn repeats(self) -> bool {
        matches!(
            self,
            Self::RingbackTone | Self::RingbackVoice | Self::HoldMusic | Self::QueueMusic
        )
    }
}

/// `callStatus` of the public API's status callback.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum CallStatus {
    /// An INVITE is about to be sent.
    Initiated,
    /// The first 18x arrived.
    Ringing,
    Answered,
    /// The leg has ended.
    Completed,
}

impl CallStatus {
    /// Returns the value used in callbacks.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Initiated => "initiated",
            Self::Ringing => "ringing",
            Self::Answered => "answered",
            Self::Completed => "completed",
        }
    }
}

/// The reason that an addCall is refused (docs/spec/RESOLUTIONS.md, addCall refused).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AddRefusal {
    /// The caller and callee are not connected yet.
    NotBridged,
    /// There are already three parties, including one being called.
    AlreadyThree,
    /// The conversation is ending or has ended.
    Ended,
}

/// Our reason for ending a leg.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, IntoStaticStr)]
#[cfg_attr(test, derive(strum::VariantNames))]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum HangUpReason {
    /// The call completed normally.
    Normal,
    /// The ring timeout expired.
    RingTimeout,
    /// The trunk did not respond in time.
    NoReply,
    /// The call reached its maximum duration.
    MaxDuration,
    /// A client, agent or operator requested it.
    Requested,
    /// The other party left.
    OtherPartyLeft,
    /// The party's network or media was lost.
    MediaLost,
    /// A platform fault or shutdown.
    PlatformFault,
    /// Another agent took the call.
    AnsweredElsewhere,
    /// The carrier announced that the callee cannot be reached.
    Announcement,
    /// The caller is blocked, or withheld their number from a hotline that requires it.
    Blocked,
    /// The account cannot pay for the leg.
    OutOfFunds,
}

impl HangUpReason {
    /// Returns the stable name.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}
