use std::path::PathBuf;

use crate::{ConversationHandle, LegId};

/// Identifies a recording. Never reused within a process.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct RecordingId(pub u64);

/// A stereo recording of one owner's legs, as 16-bit, 8 kHz WAV with synchronised channels. It
/// starts when requested, and gaps are filled with silence. DTMF sent as telephone-events is not
/// recorded.
///
/// It ends on [`crate::Command::StopRecording`], when the last of its existing legs ends, or when
/// the disk fails. Exactly one [`crate::EventKind::Recorded`] follows. Stopping it again does
/// nothing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Recording {
    pub id: RecordingId,
    /// Returned with the recording's event.
    pub owner: ConversationHandle,
    /// The leg that the recording's event is reported on.
    pub leg: LegId,
    /// The legs in the left channel. A leg that does not exist yet is recorded once it does.
    pub left: Vec<LegId>,
    /// The legs in the right channel.
    pub right: Vec<LegId>,
    /// The file's path. Its directory is created if needed. The file has a `.part` suffix while it
    /// is written, and is on disk under its final name when [`crate::EventKind::Recorded`] is sent.
    pub file: PathBuf,
}
