//! Converts a tenant's audio file for the media library.

use std::fmt;
use std::sync::Arc;

use crate::audio_error::AudioError;
use crate::decode::{Sink, StreamInfo, decode};
use crate::encoded::{AudioOrigin, EncodedAudio, to_i16};
use crate::level::{ClipDetector, silent_ends_ms};
use crate::loudness::{Loudness, MAX_GAIN_DB, TARGET_LUFS, normalise};
use crate::mixdown::Mixdown;
use crate::resample::Resampler;
use crate::sniff::AudioFormat;

pub const DEFAULT_MAX_LENGTH_S: u64 = 600;

/// Leading or trailing silence of this length causes a warning.
const LONG_SILENCE_MS: u64 = 2_000;
/// Limiting by more than this causes a warning.
const LIMITING_WARNING_DB: f32 = 3.0;
/// Loudness this close to the target causes no warning.
const TOLERANCE_DB: f32 = 1.0;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ImportOptions {
    pub max_length_s: u64,
    pub level: LevelMode,
}

/// Whether to change a recording's loudness.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum LevelMode {
    /// Match the loudness of the prompts.
    #[default]
    Normalised,
    Unchanged,
}

impl Default for ImportOptions {
    fn default() -> Self {
        Self { max_length_s: DEFAULT_MAX_LENGTH_S, level: LevelMode::Normalised }
    }
}

#[derive(Debug, Clone)]
pub struct ImportedAudio {
    /// The original file's format.
    pub format: AudioFormat,
    /// The audio at 8 kHz, after any gain.
    pub samples_8k: Vec<i16>,
    pub alaw: Arc<[u8]>,
    pub ulaw: Arc<[u8]>,
    /// Rounded up.
    pub duration_ms: u64,
    pub original_rate_hz: u32,
    /// The original channel count, 1 to 8. The channels are mixed to mono.
    pub channels: u16,
    /// The original loudness, measured at 8 kHz.
    pub loudness_before: Loudness,
    /// The final loudness.
    pub loudness_after: Loudness,
    /// The gain applied; 0 if none.
    pub gain_db: f32,
    /// Warnings for the file's owner. They never prevent playback.
    pub warnings: Vec<ImportWarning>,
}

impl ImportedAudio {
    pub fn to_encoded(&self, name: impl Into<Arc<str>>) -> EncodedAudio {
        EncodedAudio {
            name: name.into(),
            alaw: Arc::clone(&self.alaw),
            ulaw: Arc::clone(&self.ulaw),
            origin: AudioOrigin::Other,
        }
    }
}

/// A warning for the owner of an imported file.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum ImportWarning {
    /// The signal is clipped at full scale.
    Clipped {
        ms: u64,
    },
    Silent,
    /// It starts or ends with long silence, which is preserved because it may be intentional.
    LongSilence {
        before_ms: u64,
        after_ms: u64,
    },
    /// The channels were mixed to mono.
    Mixed {
        channels: u16,
    },
    /// The channels are in opposite phase, so the mix is nearly silent.
    ChannelsCancel,
    /// Reaching the target loudness would amplify the noise too much.
    TooQuiet {
        /// The loudness after the maximum gain.
        lufs: f32,
    },
    /// The limiter reduced peaks.
    Limited {
        /// The largest reduction.
        db: f32,
    },
    /// Damaged parts of the file were skipped.
    DamageSkipped {
        ms: u64,
    },
}

impl ImportWarning {
    /// Returns the warning's stable identifier.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Clipped { .. } => "clipped",
            Self::Silent => "silent",
            Self::LongSilence { .. } => "long_silence",
            Self::Mixed { .. } => "mixed_to_mono",
            Self::ChannelsCancel => "channels_cancel",
            Self::TooQuiet { .. } => "too_quiet",
            Self::Limited { .. } => "peaks_limited",
            Self::DamageSkipped { .. } => "damaged_parts_left_out",
        }
    }
}

impl fmt::Display for ImportWarning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Clipped { ms } => write!(
                f,
                "the audio is distorted: it is clipped for {ms} ms; record it with less gain"
            ),
            Self::Silent => f.write_str("the audio is silent"),
            Self::LongSilence { before_ms, after_ms } => write!(
                f,
                "the audio has {before_ms} ms of leading and {after_ms} ms of trailing silence, which callees will hear"
            ),
            Self::Mixed { channels } => {
                write!(f, "{channels} channels were mixed down to mono")
            }
            Self::ChannelsCancel => f.write_str(
                "the channels cancel each other out: invert the phase of one, or upload a single channel",
            ),
            Self::TooQuiet { lufs } => write!(
                f,
                "the audio is too quiet: after {MAX_GAIN_DB:.0} dB of gain it reaches {lufs:.0} LUFS instead of {TARGET_LUFS:.0}; record it with more gain"
            ),
            Self::Limited { db } => {
                write!(f, "peaks were limited by up to {db:.0} dB")
            }
            Self::DamageSkipped { ms } => write!(f, "{ms} ms of damaged audio were skipped"),
        }
    }
}

/// Imports a file in any [`AudioFormat`], detected from its content: mixes it to mono, resamples it
/// to 8 kHz and normalises it to the prompts' loudness. Level problems are corrected or reported as
/// warnings, never rejected. Leading and trailing silence is preserved, because it may be
/// intentional.
///
/// The output is deterministic. Each second of audio takes about 10 ms, so do not call this on a
/// thread that serves calls.
///
/// # Errors
/// [`AudioError`], always caused by the file.
pub fn import(bytes: &[u8], options: ImportOptions) -> Result<ImportedAudio, AudioError> {
    let mut pipeline = Pipeline::default();
    let decoded = decode(bytes, options.max_length_s, &mut pipeline)?;
    let StreamInfo { format, rate_hz, channels } = decoded.info;
    let (mut samples, channels_cancel) = pipeline.finish();

    let loudness_before = Loudness::measure(&samples);
    let mut warnings = Vec::new();
    let clipped_ms = pipeline.clipping.duration_ms(rate_hz);
    if clipped_ms > 0 {
        warnings.push(ImportWarning::Clipped { ms: clipped_ms });
    }
    if decoded.skipped_ms > 0 {
        warnings.push(ImportWarning::DamageSkipped { ms: decoded.skipped_ms });
    }
    if channels_cancel {
        warnings.push(ImportWarning::ChannelsCancel);
    } else if channels > 1 {
        warnings.push(ImportWarning::Mixed { channels });
    }
    match silent_ends_ms(&samples) {
        None => warnings.push(ImportWarning::Silent),
        Some([before_ms, after_ms]) if before_ms.max(after_ms) >= LONG_SILENCE_MS => {
            warnings.push(ImportWarning::LongSilence { before_ms, after_ms });
        }
        Some(_) => {}
    }

    let mut gain_db = 0.0;
    let mut loudness_after = loudness_before;
    if options.level == LevelMode::Normalised && !loudness_before.is_silent() {
        let adjustment = normalise(&mut samples, loudness_before);
        gain_db = adjustment.gain_db;
        loudness_after = Loudness::measure(&samples);
        if gain_db >= MAX_GAIN_DB && loudness_after.integrated_lufs < TARGET_LUFS - TOLERANCE_DB {
            warnings.push(ImportWarning::TooQuiet { lufs: loudness_after.integrated_lufs });
        }
        if adjustment.limited_db > LIMITING_WARNING_DB {
            warnings.push(ImportWarning::Limited { db: adjustment.limited_db });
        }
    }

    let samples_8k = to_i16(&samples);
    let encoded = EncodedAudio::from_samples("", &samples_8k);
    Ok(ImportedAudio {
        format,
        duration_ms: encoded.duration_ms(),
        alaw: encoded.alaw,
        ulaw: encoded.ulaw,
        samples_8k,
        original_rate_hz: rate_hz,
        channels,
        loudness_before,
        loudness_after,
        gain_db,
        warnings,
    })
}

/// The stages after the decoder. None holds more than one block at the file's own sample rate.
#[derive(Default)]
struct Pipeline {
    stages: Option<(Mixdown, Resampler)>,
    clipping: ClipDetector,
    mono: Vec<f32>,
    samples_8k: Vec<f32>,
}

impl Sink for Pipeline {
    fn begin(&mut self, info: StreamInfo) {
        self.stages = Some((Mixdown::new(info.channels), Resampler::from_rate(info.rate_hz)));
    }

    fn write(&mut self, interleaved: &[f32]) {
        let Some((mixdown, resampler)) = &mut self.stages else {
            return;
        };
        mixdown.mix(interleaved, &mut self.mono);
        self.clipping.scan(&self.mono);
        resampler.push(&self.mono, &mut self.samples_8k);
    }
}

impl Pipeline {
    /// Returns the audio at 8 kHz, and whether its channels cancelled each other.
    fn finish(&mut self) -> (Vec<f32>, bool) {
        let cancelled = self.stages.take().is_some_and(|(mixdown, mut resampler)| {
            resampler.finish(&mut self.samples_8k);
            mixdown.channels_cancel()
        });
        (std::mem::take(&mut self.samples_8k), cancelled)
    }
}
