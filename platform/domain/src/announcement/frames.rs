//! Turns audio into frames: the mel spectrum of 32 ms, every 10 ms.

use std::array;
use std::f32::consts::PI;
use std::ops::Range;
use std::sync::{Arc, LazyLock};

use realfft::num_complex::Complex32;
use realfft::{RealFftPlanner, RealToComplex};

pub(super) const BANDS: usize = 24;
/// The audio samples from one frame to the next.
pub(super) const HOP: usize = 80;
const WINDOW: usize = 256;
const BINS: usize = WINDOW / 2 + 1;
const BIN_HZ: f32 = 8_000.0 / WINDOW as f32;
/// 375 to 3,250 Hz, which every telephone line passes.
const VOICE_BINS: Range<usize> = 12..104;
/// From 400 Hz. A voice's fundamental can be as pure as a tone, but is lower.
const LOWEST_TONE_BIN: usize = 13;

/// About −60 dB of full scale. 0 dB is an amplitude of 1.
const SILENCE_DB: f32 = 30.0;
/// A frame this far below the recent peak is a pause.
const PAUSE_DB: f32 = 27.0;
const PEAK_DECAY_DB: f32 = 0.05;
/// White noise has a flatness of 0.79, and vowels less than 0.4.
const NOISE_FLATNESS: f32 = 0.62;
/// A tone has this share of its power in one spectral peak.
const TONE_PURITY: f32 = 0.88;
/// A tone is reported once it has lasted this long. A busy tone lasts 350 ms.
const MIN_TONE: usize = frames(280);
/// The frames before a tone is reported that may already contain it.
const TONE_ONSET: usize = MIN_TONE + frames(80);
/// A longer run of zeros is silence rather than loss.
const MAX_LOSS: usize = frames(70);
/// Shorter sounds are clicks.
pub(super) const MIN_SOUND: usize = frames(50);

/// Returns the number of frames in a duration.
pub(super) const fn frames(ms: usize) -> usize {
    ms / 10
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) enum Kind {
    /// Silence, noise or an unvoiced consonant.
    #[default]
    Quiet,
    Tone,
    /// Speech or music.
    Sound,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Frame {
    pub(super) bands_db: [f32; BANDS],
    pub(super) level_db: f32,
    pub(super) kind: Kind,
    /// It contains a run of zeros: a lost packet, or digital silence.
    pub(super) has_gap: bool,
}

pub(super) fn count_sound(frames: &[Frame]) -> usize {
    frames.iter().filter(|frame| frame.kind == Kind::Sound).count()
}

/// Returns the frames from the first sound to the last.
pub(super) fn sound_range(kinds: impl IntoIterator<Item = Kind>) -> Option<Range<usize>> {
    let mut kinds: Vec<_> = kinds.into_iter().collect();
    for at in 0..kinds.len() {
        if kinds[at] == Kind::Tone {
            kinds[at.saturating_sub(TONE_ONSET)..at].fill(Kind::Tone);
        }
    }
    let is_sound = |run: &[Kind]| run == [Kind::Sound; MIN_SOUND];
    let first = kinds.windows(MIN_SOUND).position(is_sound)?;
    let last = kinds.windows(MIN_SOUND).rposition(is_sound)?;
    Some(first..last + MIN_SOUND)
}

/// Cuts a stream of audio into frames.
#[derive(Debug, Default)]
pub(super) struct Analyser {
    pending: Vec<i16>,
    classifier: Classifier,
}

impl Analyser {
    /// Calls `on_frame` with each completed frame and its first 10 ms of audio.
    pub(super) fn push(&mut self, audio: &[i16], mut on_frame: impl FnMut(Frame, &[i16])) {
        self.pending.extend_from_slice(audio);
        let mut scratch = TRANSFORM.fft.make_scratch_vec();
        let mut used = 0;
        while let Some(window) = self.pending[used..].first_chunk() {
            let power = TRANSFORM.power_spectrum(window, &mut scratch);
            let level_db = decibels(power[VOICE_BINS].iter().sum());
            // A gap at the edge of the window hardly affects the spectrum.
            let has_gap = window[48..WINDOW - 48].as_chunks().0.contains(&[0; 16]);
            let kind = self.classifier.next(&power, level_db, has_gap);
            let bands_db = TRANSFORM.bands_db(&power);
            on_frame(Frame { bands_db, level_db, kind, has_gap }, &window[..HOP]);
            used += HOP;
        }
        self.pending.drain(..used);
    }
}

/// Decides the [`Kind`] of successive frames.
#[derive(Debug, Default)]
struct Classifier {
    kind: Kind,
    peak_db: f32,
    gap_run: usize,
    tone_bin: usize,
    tone_run: usize,
    impure_run: usize,
}

impl Classifier {
    fn next(&mut self, power: &[f32; BINS], level_db: f32, has_gap: bool) -> Kind {
        self.gap_run = if has_gap { self.gap_run + 1 } else { 0 };
        if (1..=MAX_LOSS).contains(&self.gap_run) {
            self.tone_run += usize::from(self.tone_run > 0);
        } else {
            self.peak_db = level_db.max(self.peak_db - PEAK_DECAY_DB);
            let is_quiet = level_db < SILENCE_DB.max(self.peak_db - PAUSE_DB)
                || flatness(&power[VOICE_BINS]) > NOISE_FLATNESS;
            self.kind = if is_quiet { Kind::Quiet } else { Kind::Sound };
            self.track_tone(if is_quiet { None } else { pure_peak(power) });
        }
        if self.tone_run < MIN_TONE {
            return self.kind;
        }
        // Tones are often much louder than the speech that follows.
        self.peak_db = 0.0;
        Kind::Tone
    }

    fn track_tone(&mut self, peak: Option<usize>) {
        self.impure_run = if peak.is_some() { 0 } else { self.impure_run + 1 };
        match peak {
            Some(bin) if bin.abs_diff(self.tone_bin) > 1 || self.tone_run == 0 => {
                (self.tone_bin, self.tone_run) = (bin, 1);
            }
            // Concealed loss disturbs a tone briefly.
            None if self.impure_run >= MIN_SOUND || self.tone_run == 0 => self.tone_run = 0,
            _ => self.tone_run += 1,
        }
    }
}

fn flatness(power: &[f32]) -> f32 {
    let amplitude: f32 = power.iter().map(|power| power.sqrt()).sum();
    amplitude * amplitude / (power.len() as f32 * power.iter().sum::<f32>())
}

/// Returns the bin of the peak that has nearly all the power, if there is one.
fn pure_peak(power: &[f32; BINS]) -> Option<usize> {
    let bin = (LOWEST_TONE_BIN..VOICE_BINS.end).max_by(|&a, &b| power[a].total_cmp(&power[b]))?;
    let peak: f32 = power[bin - 2..=bin + 2].iter().sum();
    // The first bins hold mains hum.
    (peak > TONE_PURITY * power[4..].iter().sum::<f32>()).then_some(bin)
}

fn decibels(power: f32) -> f32 {
    10.0 * (power + 1.0).log10()
}

static TRANSFORM: LazyLock<Transform> = LazyLock::new(Transform::new);

struct Transform {
    fft: Arc<dyn RealToComplex<f32>>,
    /// A Hann window, scaled so that the bins add up to the audio's power.
    window: [f32; WINDOW],
    /// The first bin of each band, and the end of the last band.
    band_edges: [usize; BANDS + 1],
}

impl Transform {
    fn new() -> Self {
        let scale = (16.0_f32 / 3.0).sqrt() / WINDOW as f32;
        // Equal steps in mel are equal ratios of (700 Hz + frequency).
        let knee = 700.0 / BIN_HZ;
        let (low, high) = (knee + VOICE_BINS.start as f32, knee + VOICE_BINS.end as f32);
        Self {
            fft: RealFftPlanner::new().plan_fft_forward(WINDOW),
            window: array::from_fn(|at| scale * (PI * at as f32 / WINDOW as f32).sin().powi(2)),
            band_edges: array::from_fn(|band| {
                (low * (high / low).powf(band as f32 / BANDS as f32) - knee).round() as usize
            }),
        }
    }

    fn power_spectrum(&self, audio: &[i16; WINDOW], scratch: &mut [Complex32]) -> [f32; BINS] {
        let mut input = self.window;
        for (value, &sample) in input.iter_mut().zip(audio) {
            *value *= f32::from(sample);
        }
        let mut spectrum = [Complex32::ZERO; BINS];
        self.fft
            .process_with_scratch(&mut input, &mut spectrum, scratch)
            .expect("the buffers have the planned lengths");
        spectrum.map(|bin| bin.norm_sqr())
    }

    fn bands_db(&self, power: &[f32; BINS]) -> [f32; BANDS] {
        let edges = &self.band_edges;
        array::from_fn(|band| decibels(power[edges[band]..edges[band + 1]].iter().sum()))
    }
}
