use super::{AddCallPlan, Party};
use crate::Termination;
use crate::announcement::AnnouncementClass;

/// An input to the conversation state machine.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Input {
    /// Start the conversation. Its permits have been taken.
    Start,
    /// Replaces `Start` for a multi-leg conversation whose legs already exist.
    Restore(Box<super::Restore>),
    /// An event on a party's leg.
    Leg(Party, LegInput),
    /// A timer fired.
    Timer(Timer),
    /// addCall. The response is [`super::Output::Added`] or [`super::Output::NotAdded`].
    Add(AddCallPlan),
    /// cancelCall, or an operator.
    Cancel,
    /// The node is shutting down and its grace period has passed, so end now.
    Shutdown,
    /// The paid time of a party's leg is about to end.
    FundsLow(Party),
    /// The paid time of a party's leg has ended.
    OutOfFunds(Party),
    /// For contact-centre calls only.
    Centre(Box<super::centre::Message>),
}

/// An event on a leg.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LegInput {
    /// The outbound policy has determined how many trunks may be tried, overriding
    /// [`super::DialOptions::trunks`].
    Routed {
        /// At least 1.
        trunks: usize,
    },
    /// The leg counts as answered only once its party presses the confirm key, which a voicemail
    /// cannot do.
    ConfirmKeyRequired,
    /// The leg is waiting for a free channel, so its no-reply and ring timers do not run.
    WaitingForChannel,
    /// The INVITE was sent, which starts the no-reply and ring timers.
    InviteSent,
    /// The trunk replied 100.
    Trying,
    /// The trunk replied 180, 183 or another 18x.
    Ringing {
        /// The SIP status.
        code: u16,
        /// The response carried SDP.
        early_media: bool,
    },
    /// Early media has started to arrive.
    EarlyAudio,
    /// Early media has stopped arriving.
    EarlyAudioStopped,
    /// A carrier's announcement was recognised in the early media.
    Announcement {
        class: AnnouncementClass,
        /// Whether to end the leg without waiting for the carrier.
        hangs_up: bool,
    },
    /// The party answered, and media was negotiated.
    Answered,
    /// A play ended.
    PlayFinished { play: u32, end: PlayEnd },
    /// A play reached a mark, a numbered position in its audio.
    Mark { play: u32, mark: u32 },
    /// A DTMF digit arrived.
    Dtmf(char),
    /// Media has stopped arriving.
    MediaLost { silent_ms: u64 },
    /// The leg ended.
    Ended(Termination),
}

/// How a play ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PlayEnd {
    Completed,
    /// The play was stopped or replaced, or its leg ended.
    Interrupted,
    /// The play could not be started.
    Refused,
}

/// A conversation's timers. At most one of each is armed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Timer {
    /// Runs from the INVITE until any response.
    NoReply(Party),
    /// Runs from the INVITE until the answer.
    Ring(Party),
    /// The request for the confirm key is due again.
    ConfirmPrompt(Party),
    /// An 18x announced early media that has not arrived. On expiry, the ringback tone is played
    /// instead.
    EarlyAudio(Party),
    /// One minute of talk time remains.
    LastMinute,
    /// The conversation has reached its maximum duration. In the contact centre, an unconnected
    /// caller has been silent for too long.
    MaxDuration,
    /// The time to press a DTMF key after a play has expired. The contact centre also uses it to
    /// limit the length of a voicemail or a two-way stream.
    KeyWindow,
    /// A play was interrupted, and the end of its leg has not been reported.
    LegEnd,
    /// The next step of dialling a notice's extension is due.
    Extension,
    /// The next queue announcement is due.
    Announcement,
    /// The maximum wait in a queue has expired.
    MaxWait,
    /// An agent whose phone auto-answered has not accepted the call.
    Bridge(Party),
    /// An agent whose call failed has heard the busy tone.
    BusyTone,
    /// The next try to reach a rescued customer's agent is due.
    Reconnect,
}
