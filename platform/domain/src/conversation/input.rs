use super::{Addition, Party};
use crate::Termination;

/// What happened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Input {
    /// The permits are taken: begin.
    Start,
    /// Something happened to a party's leg.
    Leg(Party, LegInput),
    /// A timer fired.
    Timer(Timer),
    /// addCall. Answered by [`super::Output::Added`] or [`super::Output::NotAdded`].
    Add(Addition),
    /// cancelCall, or an operator.
    Cancel,
    /// The node stops and has waited long enough: end now.
    Shutdown,
    /// For contact-centre calls only.
    Centre(Box<super::centre::Message>),
}

/// What happened to a leg.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LegInput {
    /// The gate has said over how many trunks it may be tried; before that it is
    /// [`super::DialOptions::trunks`].
    Routed {
        /// At least 1.
        trunks: usize,
    },
    /// It has no line yet and looks for one: its time to reply and to ring has not begun.
    Waits,
    /// Its INVITE leaves: from now on it may keep silent, and ring, for so long.
    Sent,
    /// The trunk replied 100.
    Trying,
    /// The trunk replied 180, 183 or another 18x.
    Ringing {
        /// The SIP status.
        code: u16,
        /// It carried a description of media.
        early_media: bool,
    },
    /// Early media has started to arrive.
    EarlyAudio,
    /// Early media has stopped arriving.
    EarlyAudioStopped,
    /// It picked up, and media was agreed on.
    Answered,
    /// A play is over.
    PlayFinished {
        /// The play.
        play: u32,
        /// How it ended.
        end: PlayEnd,
    },
    /// A play reached a mark.
    Mark {
        /// The play.
        play: u32,
        /// The mark.
        mark: u32,
    },
    /// A DTMF digit arrived.
    Dtmf(char),
    /// Its media has stopped arriving.
    MediaLost {
        /// For how long.
        silent_ms: u64,
    },
    /// It is over.
    Ended(Termination),
}

/// How a play ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PlayEnd {
    /// It was played to its end.
    Completed,
    /// It was stopped or replaced, or its leg ended.
    Cut,
    /// It could not be started.
    Refused,
}

/// What a timer is for. There is at most one of each.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Timer {
    /// The trunk has not replied at all; from the INVITE until any reply.
    NoReply(Party),
    /// The phone has not been answered; from the INVITE until the answer.
    Ring(Party),
    /// Audio was promised with a 18x and does not flow: the ringback tone is played instead.
    EarlyAudio(Party),
    /// A minute of talk is left.
    LastMinute,
    /// The conversation has reached its maximum duration.
    MaxDuration,
    /// The time to press a key after a play is over.
    KeyWindow,
    /// A play was cut, and the end of its leg has not been reported.
    LegEnd,
    /// The next step of dialling a notice's extension is due.
    Extension,
    /// The next queue announcement is due.
    Announcement,
    /// The longest wait in a queue is over.
    MaxWait,
    /// An agent whose phone answered by itself has not accepted the call.
    Bridge(Party),
    /// An agent whose call failed has heard the busy tone.
    BusyTone,
}
