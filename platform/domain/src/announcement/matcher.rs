//! Listens to the early media of one call.

use std::sync::Arc;

use super::alignment::{Alignment, MAX_ANCHOR_START, Pattern, Progress};
use super::anchor::{ANCHOR_FRAMES, Anchor, PeakFinder, SEARCH_STEP};
use super::clip::ClipRecorder;
use super::fingerprint::MAX_LENGTH;
use super::frames::{Analyser, Frame, Kind, count_sound, frames};
use super::{AnnouncementClass, SampleSet};

/// Enough to go back from an anchor to the start of its sample.
const HISTORY: usize = MAX_ANCHOR_START + ANCHOR_FRAMES + frames(200);
/// Audio with less sound in the length of an anchor is not searched.
const MIN_SEARCHED_SOUND: usize = frames(200);
/// A sample beats one of another class if it explains this much more of the call's sound.
const WINNING_MARGIN: usize = frames(400);

/// What a call's early media was.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Verdict {
    Announcement(AnnouncementClass),
    /// Audio that is labelled as not an announcement.
    NotAnnouncement,
    /// Unknown speech or music, with a clip of it.
    Unrecognised(Vec<i16>),
    /// Tones, silence, or too little sound.
    Nothing,
}

impl Verdict {
    pub fn class(&self) -> Option<AnnouncementClass> {
        match self {
            Self::Announcement(class) => Some(*class),
            _ => None,
        }
    }
}

/// Matches one call against the samples. Its memory does not grow with the call's length.
#[derive(Debug)]
pub struct Matcher {
    analyser: Analyser,
    search: Search,
    recorder: ClipRecorder,
    class: Option<AnnouncementClass>,
}

impl Matcher {
    pub fn new(samples: Arc<SampleSet>) -> Self {
        let peaks = vec![PeakFinder::default(); samples.announcements.len()];
        Self {
            analyser: Analyser::default(),
            search: Search { samples, peaks, heard: Vec::new(), candidates: Vec::new() },
            recorder: ClipRecorder::default(),
            class: None,
        }
    }

    /// Takes the next audio, of any length, with zeros in place of lost packets. Returns the class
    /// from the moment that it is certain.
    pub fn push(&mut self, audio: &[i16]) -> Option<AnnouncementClass> {
        if self.class.is_none() {
            self.analyser.push(audio, |frame, audio| {
                self.recorder.push(frame.kind, audio);
                self.class = self.class.or_else(|| self.search.push(frame));
            });
        }
        self.class
    }

    /// Ends the early media. An announcement that was cut off in a shared ending now counts too.
    pub fn finish(mut self) -> Verdict {
        if let Some(class) = self.class.or_else(|| self.search.finish()) {
            return Verdict::Announcement(class);
        }
        match self.recorder.finish() {
            Some(clip) if self.search.samples.is_not_announcement(&clip.fingerprint) => {
                Verdict::NotAnnouncement
            }
            Some(clip) => Verdict::Unrecognised(clip.audio),
            None => Verdict::Nothing,
        }
    }
}

#[derive(Debug)]
struct Search {
    samples: Arc<SampleSet>,
    /// One for each announcement of `samples`.
    peaks: Vec<PeakFinder>,
    /// The latest frames.
    heard: Vec<Frame>,
    candidates: Vec<Candidate>,
}

impl Search {
    fn push(&mut self, frame: Frame) -> Option<AnnouncementClass> {
        self.heard.push(frame);
        if !self.heard.len().is_multiple_of(SEARCH_STEP) {
            return None;
        }
        self.forget_old_frames();
        self.find_candidates();
        for candidate in &mut self.candidates {
            candidate.alignment.advance(&candidate.pattern, &self.heard);
        }
        self.decide()
    }

    fn finish(&mut self) -> Option<AnnouncementClass> {
        for candidate in &mut self.candidates {
            candidate.alignment.finish(&candidate.pattern, &self.heard);
        }
        self.decide().or_else(|| {
            let best = self.candidates.iter().max_by_key(|candidate| candidate.evidence())?;
            let is_clear = !best.is_contested && self.rivals(best).all(|rival| best.beats(rival));
            let has_reason = best.is_complete() || best.is_in_shared_ending(&self.samples);
            (is_clear && has_reason).then_some(best.class)
        })
    }

    fn forget_old_frames(&mut self) {
        if self.heard.len() == HISTORY + ANCHOR_FRAMES {
            self.heard.drain(..ANCHOR_FRAMES);
            self.candidates.retain_mut(|candidate| {
                candidate.alignment.start -= ANCHOR_FRAMES.cast_signed();
                candidate.alignment.end() > -MAX_LENGTH.cast_signed()
            });
        }
    }

    fn find_candidates(&mut self) {
        let Some(at) = self.heard.len().checked_sub(ANCHOR_FRAMES) else { return };
        let latest = &self.heard[at..];
        let is_searched = !self.peaks.is_empty()
            && count_sound(latest) >= MIN_SEARCHED_SOUND
            && latest.iter().all(|frame| frame.kind != Kind::Tone);
        let anchor = is_searched.then(|| Anchor::new(latest));
        for ((class, sample), peaks) in self.samples.announcements.iter().zip(&mut self.peaks) {
            let pattern = &sample.pattern;
            if peaks.passed_peak(anchor.as_ref().map_or(0.0, |it| it.correlation(&pattern.anchor)))
            {
                self.candidates.push(Candidate {
                    class: *class,
                    pattern: Arc::clone(pattern),
                    alignment: Alignment::new(pattern, &self.heard, at - SEARCH_STEP),
                    is_contested: false,
                });
            }
        }
    }

    /// Returns the class of a complete candidate that no other class can equal any more.
    fn decide(&mut self) -> Option<AnnouncementClass> {
        self.candidates.retain(|candidate| candidate.alignment.progress != Progress::Different);
        for index in 0..self.candidates.len() {
            let candidate = &self.candidates[index];
            if !candidate.is_complete() || candidate.is_contested {
                continue;
            }
            let contests = |rival: &Candidate| {
                if rival.is_complete() { !candidate.beats(rival) } else { rival.beats(candidate) }
            };
            if self.rivals(candidate).any(contests) {
                self.candidates[index].is_contested = true;
            } else if self.rivals(candidate).all(Candidate::is_complete) {
                return Some(candidate.class);
            }
        }
        None
    }

    /// Returns the candidates of other classes that explain some of the same audio.
    fn rivals(&self, candidate: &Candidate) -> impl Iterator<Item = &Candidate> {
        let (class, start, end) =
            (candidate.class, candidate.alignment.start, candidate.alignment.end());
        self.candidates.iter().filter(move |other| {
            other.class != class && other.alignment.start < end && start < other.alignment.end()
        })
    }
}

/// A sample that agrees with the call so far.
#[derive(Debug)]
struct Candidate {
    class: AnnouncementClass,
    pattern: Arc<Pattern>,
    alignment: Alignment,
    /// Another class has explained the same audio at least as well.
    is_contested: bool,
}

impl Candidate {
    fn is_complete(&self) -> bool {
        self.alignment.progress == Progress::Complete
    }

    fn evidence(&self) -> usize {
        count_sound(&self.pattern.frames[..self.alignment.verified])
    }

    fn beats(&self, rival: &Self) -> bool {
        self.evidence() >= rival.evidence() + WINNING_MARGIN
    }

    /// Returns whether another class has the unheard rest too, so that the reason is not in it. The
    /// time heard would not show that, because a sample may begin with music or advertising.
    fn is_in_shared_ending(&self, samples: &SampleSet) -> bool {
        let (frames, verified) = (&self.pattern.frames, self.alignment.verified);
        let rest = &frames[verified.min(frames.len() - ANCHOR_FRAMES)..];
        let is_shared =
            |rest| samples.of_other_classes(self.class).any(|other| other.contains(&rest));
        verified >= rest.len() && Pattern::new(rest).is_some_and(is_shared)
    }
}
