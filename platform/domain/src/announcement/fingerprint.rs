//! The features of a clip, and the comparison of two clips.

use std::sync::Arc;

use super::alignment::{Alignment, Pattern, Progress};
use super::anchor::{ANCHOR_FRAMES, Anchor, PeakFinder, SEARCH_STEP};
use super::frames::{Analyser, BANDS, Frame, Kind, count_sound, frames, sound_range};

pub(super) const MAX_LENGTH: usize = frames(12_000);
const MIN_LENGTH: usize = frames(1_500);
/// Retained around the sound, because noise moves its apparent start and end.
pub(super) const MARGIN: usize = frames(200);
/// A clip that agrees with a longer one for this long is grouped with it.
const MIN_CUT_OFF_LENGTH: usize = frames(6_000);

/// The features of a clip. They may change between releases, so store the audio instead.
#[derive(Debug, Clone)]
pub struct Fingerprint {
    /// The sound, up to the point where it repeats.
    pub(super) pattern: Arc<Pattern>,
    whole: Arc<Spectrogram>,
}

impl Fingerprint {
    /// Analyses the first 12 s of sound, ignoring the tones and silence around it. Returns `None`
    /// if there is less than 1.5 s of speech or music.
    pub fn new(audio: &[i16]) -> Option<Self> {
        let mut frames = Vec::new();
        Analyser::default().push(audio, |frame, _| frames.push(frame));
        let range = sound_range(frames.iter().map(|frame| frame.kind))?;
        let sound = &frames[range.start..range.end.min(range.start + MAX_LENGTH)];
        if !is_distinctive(sound) {
            return None;
        }
        let lead = range.start.min(MARGIN);
        let end = frames.len().min(range.start + sound.len() + MARGIN);
        let whole = Spectrogram::new(&frames[range.start - lead..end]);
        let pattern = Pattern::new(sound)?;
        let first_repetition = whole.occurrences(&pattern).find_map(|repeat| {
            let period = sound.get(..usize::try_from(repeat.start).ok()?.checked_sub(lead)?)?;
            let period = &period[..sound_range(period.iter().map(|frame| frame.kind))?.end];
            let repeats_to_the_end =
                repeat.end() >= (lead + sound.len() - MARGIN / 2).cast_signed();
            (repeats_to_the_end && is_distinctive(period)).then(|| Pattern::new(period))?
        });
        Some(Self {
            pattern: Arc::new(first_repetition.unwrap_or(pattern)),
            whole: Arc::new(whole),
        })
    }

    /// Returns whether both clips are the same recording, however often each repeats it. A clip
    /// that was cut off in its first 6 s differs from the whole recording.
    pub fn is_same(&self, other: &Self) -> bool {
        let occurs_in = |one: &Self, other: &Self| {
            other.whole.occurrences(&one.pattern).any(|found| match found.progress {
                Progress::Complete => true,
                Progress::Partial => found.verified >= MIN_CUT_OFF_LENGTH,
                Progress::Different => false,
            })
        };
        occurs_in(self, other) && occurs_in(other, self)
    }

    pub(super) fn contains(&self, pattern: &Pattern) -> bool {
        self.whole.occurrences(pattern).any(|found| found.progress == Progress::Complete)
    }
}

/// Returns whether the sound is long and varied enough to be recognised. Beeps, dual tones and hum
/// are always loudest in the same few bands.
fn is_distinctive(sound: &[Frame]) -> bool {
    let mut times_loudest = [0; BANDS];
    for frame in sound.iter().filter(|frame| frame.kind == Kind::Sound && !frame.has_gap) {
        let loudest = (0..BANDS).max_by(|&a, &b| frame.bands_db[a].total_cmp(&frame.bands_db[b]));
        times_loudest[loudest.unwrap_or(0)] += 1;
    }
    sound.len() >= MIN_LENGTH
        && count_sound(sound) >= MIN_LENGTH / 2
        && times_loudest.iter().filter(|&&times| times >= 3).count() >= 4
}

/// Audio that is searched.
#[derive(Debug)]
struct Spectrogram {
    frames: Vec<Frame>,
    /// The anchor at each step of the search.
    anchors: Vec<Anchor>,
}

impl Spectrogram {
    fn new(frames: &[Frame]) -> Self {
        let anchors = frames.windows(ANCHOR_FRAMES).step_by(SEARCH_STEP).map(Anchor::new).collect();
        Self { frames: frames.to_vec(), anchors }
    }

    /// Follows `pattern` from each place where its anchor is found.
    fn occurrences(&self, pattern: &Pattern) -> impl Iterator<Item = Alignment> {
        let mut peaks = PeakFinder::default();
        let correlations = self.anchors.iter().map(|anchor| anchor.correlation(&pattern.anchor));
        let steps = correlations.chain([0.0]).enumerate();
        steps.filter(move |&(_, correlation)| peaks.passed_peak(correlation)).map(|(step, _)| {
            let mut alignment = Alignment::new(pattern, &self.frames, (step - 1) * SEARCH_STEP);
            alignment.finish(pattern, &self.frames);
            alignment
        })
    }
}
