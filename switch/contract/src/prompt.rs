use std::fmt;
use std::ops::Range;
use std::sync::Arc;

/// The sample rate of all prompts and codecs.
pub const SAMPLE_RATE_HZ: u32 = 8_000;

/// Audio that is ready to send. It is encoded once in both G.711 laws and shared by all calls, so
/// playing a frame costs only a header and a copy.
#[derive(Clone)]
pub struct Prompt {
    name: Arc<str>,
    alaw: Arc<[u8]>,
    ulaw: Arc<[u8]>,
    /// The samples that are played.
    range: Range<usize>,
}

impl Prompt {
    /// Creates a prompt from the same audio encoded in both laws.
    ///
    /// # Panics
    /// If the two encodings differ in length.
    pub fn new(name: impl Into<Arc<str>>, alaw: Arc<[u8]>, ulaw: Arc<[u8]>) -> Self {
        assert_eq!(alaw.len(), ulaw.len(), "A-law and mu-law audio must have equal lengths");
        Self { name: name.into(), range: 0..alaw.len(), alaw, ulaw }
    }

    /// Splits the audio at `ms` without copying it.
    pub fn split_at_ms(&self, ms: u32) -> (Self, Self) {
        let samples = ms as usize * (SAMPLE_RATE_HZ / 1_000) as usize;
        let split_point = (self.range.start + samples).min(self.range.end);
        let slice = |slice| Self { range: slice, ..self.clone() };
        (slice(self.range.start..split_point), slice(split_point..self.range.end))
    }

    /// The prompt's name in logs and timelines.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The encoded samples for a codec, one byte each.
    pub fn samples(&self, codec: crate::Codec) -> &[u8] {
        match codec {
            crate::Codec::Pcma => &self.alaw[self.range.clone()],
            crate::Codec::Pcmu => &self.ulaw[self.range.clone()],
        }
    }

    /// The duration, rounded up.
    pub fn duration_ms(&self) -> u32 {
        let samples = u32::try_from(self.range.len()).unwrap_or(u32::MAX);
        samples.div_ceil(SAMPLE_RATE_HZ / 1_000)
    }
}

impl fmt::Debug for Prompt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Prompt({}, {} ms)", self.name, self.duration_ms())
    }
}
