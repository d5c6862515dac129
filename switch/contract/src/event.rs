use std::time::Instant;

use crate::{
    Codec, ConversationHandle, DialogState, DtmfSource, LegId, OrphanOutcome, PlayId, RecordingId,
    Termination,
};

/// An event on a leg.
#[derive(Debug, Clone)]
pub struct Event {
    pub owner: ConversationHandle,
    pub leg: LegId,
    /// When the engine observed the event.
    pub at: Instant,
    pub kind: EventKind,
}

#[derive(Debug, Clone)]
pub enum EventKind {
    /// The first 100 arrived (RFC 3261 §8.1.3.2): the trunk is alive, but nothing rings yet. It may
    /// be absent, since any other 1xx proves the same.
    Trying,
    /// 180, 183 or another 18x arrived. Sent for each.
    Ringing {
        code: u16,
        /// Whether the response carried SDP, so media may flow before the answer.
        early_media: bool,
    },
    /// A 2xx was acknowledged and media is negotiated. For a WebPhone, ICE and DTLS are connected
    /// too.
    Answered {
        /// The state that a restarted engine needs to end or resume the leg.
        dialog: Box<DialogState>,
        media: Media,
    },
    /// A trunk leg's stored dialog is outdated, and this one should replace it. Sent when the peer
    /// changes its Contact or the media formats, and with each re-INVITE of a
    /// [`crate::Command::Resume`], before `Answered`.
    DialogChanged { dialog: Box<DialogState> },
    /// A DTMF key was pressed. Reported once, when detection is certain.
    Dtmf {
        /// `0`–`9`, `*`, `#`, `A`–`D`.
        key: char,
        source: DtmfSource,
    },
    /// Playback reached a [`crate::PlayItem::Mark`].
    PlayMark { play: PlayId, mark: u32 },
    /// A play ended. Sent exactly once for every play on an answered leg.
    PlayFinished { play: PlayId, end: PlayEnd },
    /// A recording ended, possibly incomplete. Sent once per recording, and may follow the last
    /// event of the leg that it is reported on.
    Recorded {
        recording: RecordingId,
        /// The length of the recorded audio.
        duration_ms: u64,
        /// The file size; 0 if there is no file.
        size_bytes: u64,
        /// Audio replaced by silence because the disk was too slow. Network loss is not counted.
        lost_ms: u64,
        /// The reason why the file is missing or incomplete.
        failure: Option<String>,
    },
    /// Early media started, and the leg's listeners hear it. Sent again if it resumes after
    /// [`EventKind::EarlyAudioStopped`]. May arrive just after the answer.
    EarlyAudio,
    /// Early media has stopped arriving.
    EarlyAudioStopped,
    /// Neither RTP nor RTCP arrived for so long that the peer is presumed gone. Sent once per
    /// silence, and never before the answer. While a phone has us on hold, it is sent only if the
    /// phone does not reply to a probe either. A trunk's hold never causes it.
    MediaLost { silent_ms: u64 },
    /// This attempt of the leg ended. The last event of a `Dial`.
    Ended {
        termination: Termination,
        /// All zero if no media flowed.
        stats: MediaStats,
    },
    /// An `EndOrphan` command finished.
    OrphanEnded { outcome: OrphanOutcome },
    /// A phone put the call on hold. Never sent for trunks.
    Held,
    /// A phone took the call off hold.
    Resumed,
    /// A phone sent REFER, which was answered with 202. A trunk's REFER is refused.
    TransferRequested {
        /// The Refer-To user. Empty if Replaces names no live call, in which case the transfer has
        /// failed.
        target: String,
        /// The leg that Replaces names. It belongs to the same phone.
        replaces: Option<LegId>,
    },
    /// A phone answered 3xx with a Contact, which is not followed. [`EventKind::Ended`] comes next.
    Forwarded {
        /// The Contact's user: unescaped, not empty, and at most 128 characters.
        target: String,
    },
}

/// The negotiated media format.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Media {
    pub codec: Codec,
    /// Milliseconds of audio in each packet that we send.
    pub ptime_ms: u8,
    /// Whether telephone-event was negotiated for DTMF.
    pub telephone_event: bool,
}

/// How a play ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PlayEnd {
    /// It played to the end.
    Completed,
    /// It was stopped by [`crate::Command::StopPlay`] or by another play.
    Interrupted,
    /// The leg ended during playback.
    LegEnded,
    /// The leg was not answered, or its command queue was full.
    Refused,
}

/// A leg's media statistics.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct MediaStats {
    pub sent_packets: u64,
    /// Packets accepted.
    pub received_packets: u64,
    /// Packets lost, judging by sequence numbers (RFC 3550 §A.3).
    pub lost_packets: u64,
    /// Packets dropped because they came from another source.
    pub foreign_packets: u64,
    /// Interarrival jitter of the received stream (RFC 3550 §A.8).
    pub jitter_ms: f32,
    /// The loss of our packets, from 0 to 1, if the peer sent receiver reports.
    pub reported_loss: Option<f32>,
    /// The round-trip time from RTCP, if measured.
    pub round_trip_ms: Option<f32>,
    /// The longest delay between a packet's due time and its sending.
    pub max_lateness_ms: f32,
    /// The call was answered for at least a second, and no media arrived after the answer.
    pub no_media: bool,
}
