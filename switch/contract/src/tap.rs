use std::fmt::Debug;

/// Samples in a tapped frame: 20 ms.
pub const TAP_FRAME: usize = 160;

/// A direction of a leg's audio.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TapTrack {
    /// What the peer says.
    Inbound,
    /// What the peer hears.
    Outbound,
}

/// Live audio between a leg and the platform, in µ-law. Implementations must not block: they are
/// called from a media thread.
pub trait Tap: Debug + Send + Sync + 'static {
    /// Takes a frame. Both tracks are continuous: loss and pauses arrive as silence.
    fn hear(&self, track: TapTrack, frame: &[u8; TAP_FRAME]);

    /// Fills the start of the leg's next frame, and returns the number of samples. It is not called
    /// during a play or while the peer holds the call.
    fn speak(&self, frame: &mut [u8]) -> usize;
}
