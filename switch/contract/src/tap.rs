use std::fmt::Debug;

/// Samples in a tapped frame: 20 ms.
pub const TAP_FRAME: usize = 160;

/// A direction of a leg's audio.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TapTrack {
    /// Audio received from the peer.
    Inbound,
    /// Audio sent to the peer.
    Outbound,
}

/// Exchanges live µ-law audio between a leg and the platform. Implementations must not block,
/// because they are called from a media thread.
pub trait Tap: Debug + Send + Sync + 'static {
    /// Receives a frame. Both tracks are continuous: loss and pauses arrive as silence.
    fn on_frame(&self, track: TapTrack, frame: &[u8; TAP_FRAME]);

    /// Fills the start of the leg's next frame, and returns the number of samples. It is not called
    /// during a play or while the peer holds the call.
    fn fill_frame(&self, frame: &mut [u8]) -> usize;
}
