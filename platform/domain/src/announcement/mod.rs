//! Recognises carriers' announcements in early media by comparing it with labelled samples.
//!
//! Audio is 8 kHz mono. It passes through these steps:
//!
//! 1. `frames` turns it into spectra, and marks silence, tones and lost packets.
//! 2. `anchor` finds, cheaply, where a sample may have begun.
//! 3. `alignment` verifies the sample from there, syllable by syllable. An overall score would not
//!    do, because 已关机 and 已停机 differ in a twentieth of an announcement.
//! 4. `matcher` decides between the samples that agree with the call. In doubt it gives no class.
//! 5. `clip` selects what an operator should hear of a call that matched nothing.

mod alignment;
mod anchor;
mod class;
mod clip;
mod fingerprint;
mod frames;
mod matcher;
mod samples;
#[cfg(test)]
mod tests;

pub use class::AnnouncementClass;
pub use clip::{MAX_CLIP_SAMPLES, extract_clip};
pub use fingerprint::Fingerprint;
pub use matcher::{Matcher, Verdict};
pub use samples::{Sample, SampleSet};
