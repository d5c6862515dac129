use std::sync::Arc;

use crate::{Codec, LegId, Orphan, Owner, Peer, Prompt, Recording, RecordingId, Tap};

/// What the platform asks of the engine.
#[derive(Debug, Clone)]
pub enum Command {
    /// Place a call. Followed by exactly one [`crate::EventKind::Ended`], whatever happens.
    Dial(Box<Dial>),
    /// Play to a leg; cuts what was playing there. Before the answer it is refused
    /// (`PlayFinished` with [`crate::PlayEnd::Refused`]).
    Play(Box<Play>),
    /// Stop a play; nothing happens if it is no longer the current one.
    StopPlay {
        /// The leg.
        leg: LegId,
        /// The play that is to stop.
        play: PlayId,
    },
    /// Whom a leg hears from now on, and nobody else. Both ways make a bridge, three legs that hear
    /// the other two each a conference, one that only hears a monitor. Another leg that is not up yet,
    /// or whose media has not begun, is heard once it is: from its early media on. The leg itself was
    /// dialled before, and hears nobody until it is answered. Legs that hear each other have one
    /// owner. Keys go with the sound of a leg that is heard alone: as telephone-events, or as tones to
    /// a peer that agreed to none.
    Hear {
        /// Who hears.
        leg: LegId,
        /// Whom; empty: nobody.
        others: Vec<LegId>,
    },
    /// Replace the taps of an answered leg. A tap that speaks is for a leg that hears no other.
    Tap {
        /// The leg.
        leg: LegId,
        /// Empty: none.
        taps: Vec<Arc<dyn Tap>>,
    },
    /// Record, or change whom a recording takes down.
    Record(Box<Recording>),
    /// End a recording. Nothing happens if there is none of this name.
    StopRecording {
        /// Whose it is.
        owner: Owner,
        /// The leg that its event is told of.
        leg: LegId,
        /// The recording.
        recording: RecordingId,
    },
    /// What a restarted process needs to end this leg's call is stored: its answer may be
    /// acknowledged. An answer waits for this only so long as the engine's timers say, and a leg
    /// that has nothing to acknowledge takes no notice.
    Acknowledge {
        /// The leg.
        leg: LegId,
    },
    /// Whether keys are awaited. RFC 4733 and INFO keys are always reported; the in-band detector
    /// costs CPU and runs only while keys are awaited and no telephone-event was negotiated.
    AwaitKeys {
        /// The leg.
        leg: LegId,
        /// From now on.
        on: bool,
    },
    /// End a leg: CANCEL or BYE, whichever its state wants. Idempotent.
    HangUp {
        /// The leg.
        leg: LegId,
        /// Why, for the Reason header and the logs.
        why: HangUpWhy,
    },
    /// After a restart: end what an earlier process left behind. Followed by exactly one
    /// [`crate::EventKind::Reaped`].
    Reap {
        /// The orphaned leg.
        leg: LegId,
        /// Handed back with the event.
        owner: Owner,
        /// What is known of it.
        orphan: Box<Orphan>,
    },
    /// Take an inbound call. Exactly one [`crate::EventKind::Ended`] follows, even if the caller has
    /// already cancelled. `HangUp` before the answer replies 480, or 503 for a platform fault.
    Accept(Box<crate::Accept>),
    /// Send 180 on an inbound leg. No event follows.
    Ring {
        /// The leg.
        leg: LegId,
    },
    /// Answer an inbound leg. [`crate::EventKind::Answered`] follows when media is agreed.
    Answer {
        /// The leg.
        leg: LegId,
    },
    /// Call a phone, with the events of `Dial`. A SIP phone that does not reply is passed over for
    /// the agent's next one. The leg ends as unreachable without a reachable binding.
    DialPhone(Box<crate::DialPhone>),
    /// Move a WebPhone leg, ringing or answered, to a new dialog with a page. The old dialog is
    /// ended. Listen sets, plays and recordings stay. If it fails, an answered leg stays up.
    Reconnect {
        /// The leg.
        leg: LegId,
        /// The page, which may be the current one.
        page: String,
        /// Whether the page answers by itself.
        auto_answer: bool,
    },
    /// Send DTMF digits to a leg's peer.
    SendDtmf {
        /// The leg.
        leg: LegId,
        /// At most 32 of `0`-`9`, `*` and `#`.
        digits: String,
    },
    /// Send the final NOTIFY for [`crate::EventKind::TransferRequested`].
    TransferResult {
        /// The leg that sent the REFER.
        leg: LegId,
        /// A final SIP status.
        code: u16,
    },
    /// Tell a SIP phone who it now talks to, by UPDATE or re-INVITE with P-Asserted-Identity. On a
    /// ringing leg it is sent after the answer. No event follows. Trunks and WebPhones ignore it.
    Identify {
        /// The leg.
        leg: LegId,
        /// The user part; empty for an anonymous party.
        user: String,
    },
}

impl Command {
    /// The leg that the command is about.
    pub fn leg(&self) -> &LegId {
        match self {
            Self::Dial(dial) => &dial.leg,
            Self::Play(play) => &play.leg,
            Self::Accept(accept) => &accept.leg,
            Self::DialPhone(dial) => &dial.leg,
            Self::Record(recording) => &recording.leg,
            Self::StopPlay { leg, .. }
            | Self::Hear { leg, .. }
            | Self::Tap { leg, .. }
            | Self::StopRecording { leg, .. }
            | Self::Acknowledge { leg }
            | Self::Ring { leg }
            | Self::Answer { leg }
            | Self::Reconnect { leg, .. }
            | Self::SendDtmf { leg, .. }
            | Self::TransferResult { leg, .. }
            | Self::Identify { leg, .. }
            | Self::AwaitKeys { leg, .. }
            | Self::HangUp { leg, .. }
            | Self::Reap { leg, .. } => leg,
        }
    }
}

/// One outbound call over one trunk. Failover is the platform's business: it dials the same leg
/// again with the next `attempt` after the first one has ended.
#[derive(Debug, Clone)]
pub struct Dial {
    /// The leg.
    pub leg: LegId,
    /// Handed back with every event of the leg.
    pub owner: Owner,
    /// 0 for the first trunk, 1 for the next…: part of Call-ID, From tag and branch.
    pub attempt: u8,
    /// The trunk.
    pub peer: Peer,
    /// User part of the Request-URI and To, as this trunk wants it.
    pub to: String,
    /// User part of From and of the identity header, as this trunk wants it.
    pub from: String,
    /// Codecs to offer, in order of preference; not empty.
    pub codecs: Vec<Codec>,
    /// Max-Forwards: one less than that of the INVITE that caused this leg (RFC 7332).
    pub max_forwards: u8,
    /// Without a reservation, the leg fails if no port pair is free.
    pub port: Option<crate::PortReservation>,
}

/// Max-Forwards of a request that no other request has caused (RFC 3261 §8.1.1.6).
pub const MAX_FORWARDS: u8 = 70;

/// Names a play within its leg.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct PlayId(pub u32);

/// Audio for one leg, its items joined without a seam.
#[derive(Debug, Clone)]
pub struct Play {
    /// The leg.
    pub leg: LegId,
    /// Its name, given back with its events.
    pub play: PlayId,
    /// What to play, in order.
    pub items: Vec<PlayItem>,
    /// How often, and instead of what.
    pub mode: PlayMode,
}

/// How a play goes with what a leg hears besides.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub enum PlayMode {
    /// Once, instead of everything else; cuts what is played instead.
    #[default]
    Once,
    /// Again and again until it is stopped or cut, instead of everything else. Its marks are reported
    /// each time.
    Repeated,
    /// Once, over whatever else the leg hears; cuts what is played over it.
    Over,
}

/// One stretch of a play.
#[derive(Debug, Clone)]
pub enum PlayItem {
    /// Recorded audio.
    Prompt(Prompt),
    /// Nothing, for so long.
    Silence {
        /// Milliseconds.
        ms: u32,
    },
    /// Report [`crate::EventKind::PlayMark`] when the play gets here; takes no time.
    Mark(u32),
}

/// How a key reached us.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum KeySource {
    /// telephone-event packets (RFC 4733).
    TelephoneEvent,
    /// SIP INFO with `application/dtmf-relay` or `application/dtmf` (de-facto practice).
    Info,
    /// The tones themselves (ITU-T Q.23, Q.24).
    InBand,
}

/// Why we end a leg.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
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
    /// A fault of ours, or shutdown.
    PlatformFault,
    /// Another phone took the call. The CANCEL has `Reason: SIP;cause=200`.
    AnsweredElsewhere,
}
