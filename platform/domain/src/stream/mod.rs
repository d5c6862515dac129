//! Media streams: a call's audio over a WebSocket, in the Twilio Media Streams protocol.

mod playback;
mod protocol;

use serde::{Deserialize, Serialize};

pub use self::playback::{Cue, Playback};
pub use self::protocol::{Encoder, Received, Start, Track};
use crate::campaign::Variables;

/// Streams that one conversation may have open.
pub const MAX_STREAMS: usize = 4;
/// The largest WebSocket message that a server may send.
pub const MAX_MESSAGE_BYTES: usize = 1 << 20;
/// The default time to connect.
pub const CONNECT_S: u32 = 5;
/// The default limit on a two-way stream.
pub const MAX_S: u32 = 1_800;

/// What to connect to.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamSpec {
    /// `ws://` or `wss://`.
    pub url: String,
    /// Whether the call goes on, and the server only listens to both directions.
    pub listen_only: bool,
    /// Sent in `customParameters`.
    pub parameters: Variables,
    /// The connection timeout.
    pub wait_s: u32,
}

#[cfg(test)]
mod tests;
