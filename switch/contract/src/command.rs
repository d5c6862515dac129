use std::sync::Arc;

use crate::{Codec, ConversationHandle, LegId, Orphan, Peer, Prompt, Recording, RecordingId, Tap};

/// A command from the platform to the engine.
#[derive(Debug, Clone)]
pub enum Command {
    /// Place a call. Always followed by exactly one [`crate::EventKind::Ended`].
    Dial(Box<Dial>),
    /// Play audio to a leg, interrupting its current play. Refused before the answer
    /// (`PlayFinished` with [`crate::PlayEnd::Refused`]).
    Play(Box<Play>),
    /// Stop a play. Does nothing if it is not the current one.
    StopPlay { leg: LegId, play: PlayId },
    /// Replace a leg's audio sources: the legs that it hears. Two legs that hear each other form a
    /// bridge, three form a conference, and a leg that only listens is a monitor.
    ///
    /// The listener must already have been dialled, and hears nothing until it is answered. A
    /// source that does not exist yet or has no media is heard once it does, including its early
    /// media. All the legs must have the same owner.
    ///
    /// A source's DTMF is forwarded as telephone-events, or as tones if the listener's peer did not
    /// negotiate them.
    SetAudioSources {
        /// The listener.
        leg: LegId,
        /// The legs to hear. May be empty.
        sources: Vec<LegId>,
    },
    /// Replace the taps (live audio streams to and from the platform) of an answered leg. A tap may
    /// supply audio only to a leg that hears no other leg.
    Tap {
        leg: LegId,
        /// Empty removes all taps.
        taps: Vec<Arc<dyn Tap>>,
    },
    /// Copy a leg's early media to a tap. The answer removes the tap, and an answered leg ignores the
    /// command. The last frame is delivered before the leg's end is reported.
    TapEarlyMedia { leg: LegId, tap: Arc<dyn Tap> },
    /// Start a recording, or change the legs that it records.
    Record(Box<Recording>),
    /// Stop a recording. Does nothing if the ID is unknown.
    StopRecording {
        owner: ConversationHandle,
        /// The leg that the recording's event is reported on.
        leg: LegId,
        recording: RecordingId,
    },
    /// Allow the ACK for the leg's answer: the state needed to end the call after a restart is now
    /// stored. The engine's timers limit how long the ACK waits for this. Ignored if the leg has
    /// nothing to acknowledge.
    Acknowledge { leg: LegId },
    /// Set whether DTMF is expected. RFC 4733 and INFO digits are always reported. The in-band
    /// detector costs CPU, so it runs only while DTMF is expected.
    AwaitDtmf { leg: LegId, on: bool },
    /// End a leg with CANCEL or BYE, depending on its state. Idempotent.
    HangUp {
        leg: LegId,
        /// Used for the Reason header and the logs.
        reason: HangUpReason,
    },
    /// End a call left by an earlier process. Followed by exactly one
    /// [`crate::EventKind::OrphanEnded`].
    EndOrphan {
        /// The orphaned leg.
        leg: LegId,
        /// Returned with the event.
        owner: ConversationHandle,
        /// The stored state of the call.
        orphan: Box<Orphan>,
    },
    /// Take over an answered trunk call from another process, with a re-INVITE.
    /// [`crate::EventKind::Answered`] follows, needs no `Acknowledge`, and the leg then behaves like
    /// any other. Otherwise [`crate::EventKind::Ended`] follows within 5 s, and the engine sends BYE
    /// if the dialog may still exist. `HangUp` works meanwhile.
    Resume(Box<crate::Resume>),
    /// Drop a leg that another node has taken, without a SIP request or an RTCP BYE.
    /// [`crate::EventKind::Ended`] follows. It overrides a `HangUp` that waits for the fence.
    Abandon { leg: LegId },
    /// Accept an inbound call. Exactly one [`crate::EventKind::Ended`] follows, even if the caller
    /// has already cancelled. `HangUp` before the answer replies 480, or 503 for a platform fault.
    Accept(Box<crate::Accept>),
    /// Send 180 on an inbound leg. No event follows.
    Ring { leg: LegId },
    /// Answer an inbound leg. [`crate::EventKind::Answered`] follows once media is negotiated.
    Answer { leg: LegId },
    /// Call a phone, with the same events as `Dial`. If a SIP phone does not reply, the agent's
    /// next one is tried. Without a reachable binding, the leg ends as unreachable.
    DialPhone(Box<crate::DialPhone>),
    /// Move a WebPhone leg, ringing or answered, to a new dialog with a browser page. The old
    /// dialog is ended. Audio sources, plays and recordings stay. If it fails, an answered leg
    /// stays up.
    Reconnect {
        leg: LegId,
        /// The page, which may be the current one.
        page: String,
        /// Whether the page answers automatically.
        auto_answer: bool,
    },
    /// Send DTMF digits to a leg's peer.
    SendDtmf {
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
    /// Update the party that a SIP phone displays, by UPDATE or re-INVITE with P-Asserted-Identity.
    /// On a ringing leg it is sent after the answer. No event follows. Trunks and WebPhones ignore
    /// it.
    Identify {
        leg: LegId,
        /// The user part; empty for an anonymous party.
        user: String,
    },
}

impl Command {
    /// The leg that the command applies to.
    pub fn leg(&self) -> &LegId {
        match self {
            Self::Dial(dial) => &dial.leg,
            Self::Play(play) => &play.leg,
            Self::Accept(accept) => &accept.leg,
            Self::Resume(resume) => &resume.leg,
            Self::DialPhone(dial) => &dial.leg,
            Self::Record(recording) => &recording.leg,
            Self::StopPlay { leg, .. }
            | Self::SetAudioSources { leg, .. }
            | Self::Tap { leg, .. }
            | Self::TapEarlyMedia { leg, .. }
            | Self::StopRecording { leg, .. }
            | Self::Acknowledge { leg }
            | Self::Abandon { leg }
            | Self::Ring { leg }
            | Self::Answer { leg }
            | Self::Reconnect { leg, .. }
            | Self::SendDtmf { leg, .. }
            | Self::TransferResult { leg, .. }
            | Self::Identify { leg, .. }
            | Self::AwaitDtmf { leg, .. }
            | Self::HangUp { leg, .. }
            | Self::EndOrphan { leg, .. } => leg,
        }
    }
}

/// One outbound call over one trunk. The platform handles failover: once an attempt has ended, it
/// dials the same leg with the next `attempt`.
#[derive(Debug, Clone)]
pub struct Dial {
    pub leg: LegId,
    /// Returned with every event of the leg.
    pub owner: ConversationHandle,
    /// The attempt number, starting at 0. Part of the Call-ID, From tag and branch.
    pub attempt: u8,
    /// The trunk.
    pub peer: Peer,
    /// The user part of the Request-URI and To, in this trunk's format.
    pub to: String,
    /// The user part of From and the identity header, in this trunk's format.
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

/// Identifies a play within its leg.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct PlayId(pub u32);

/// Audio to play to one leg. The items are played without gaps.
#[derive(Debug, Clone)]
pub struct Play {
    pub leg: LegId,
    /// Returned with the play's events.
    pub play: PlayId,
    /// The items to play, in order.
    pub items: Vec<PlayItem>,
    pub mode: PlayMode,
}

/// How a play combines with the leg's other audio.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub enum PlayMode {
    /// Plays once, replacing all other audio. Interrupts any play that is not an overlay.
    #[default]
    Once,
    /// Loops until stopped or interrupted, replacing all other audio. Its marks are reported on
    /// every pass.
    Repeated,
    /// Plays once, mixed over the leg's audio sources. Pauses any other play, and interrupts any
    /// previous overlay.
    Overlay,
}

/// One segment of a play.
#[derive(Debug, Clone)]
pub enum PlayItem {
    /// Recorded audio.
    Prompt(Prompt),
    /// A pause.
    Silence { ms: u32 },
    /// Reports [`crate::EventKind::PlayMark`] when playback reaches it. Takes no time.
    Mark(u32),
}

/// How a DTMF digit was received.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum DtmfSource {
    /// telephone-event packets (RFC 4733).
    TelephoneEvent,
    /// SIP INFO with `application/dtmf-relay` or `application/dtmf` (de-facto practice).
    Info,
    /// In-band tones (ITU-T Q.23, Q.24).
    InBand,
}

/// The reason for hanging up a leg.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum HangUpReason {
    /// The call finished normally.
    Normal,
    /// The leg rang for too long.
    RingTimeout,
    /// The trunk did not respond in time.
    NoReply,
    /// The call reached its maximum duration.
    MaxDuration,
    /// A hang-up was explicitly requested.
    Requested,
    OtherPartyLeft,
    /// An internal fault, or shutdown.
    PlatformFault,
    /// Another phone took the call. The CANCEL has `Reason: SIP;cause=200`.
    AnsweredElsewhere,
}
