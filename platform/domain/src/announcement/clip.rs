//! Selects the part of a call's early media that an operator should hear.
//!
//! Tones and long silences divide the audio into *passages*. The clip is the start of the last
//! passage of speech, without any music before it. A call without speech gives its first music.

use std::mem;

use super::Fingerprint;
use super::fingerprint::{MARGIN, MAX_LENGTH};
use super::frames::{Analyser, Frame, HOP, Kind, MIN_SOUND, frames, sound_range};

/// The longest clip: 12 s.
pub const MAX_CLIP_SAMPLES: usize = MAX_LENGTH * HOP;
const PASSAGE_END: usize = frames(3_000);
/// Speech has a short pause, at a consonant, at least every 4 s, and a long one, at a comma, at
/// least every 6 s. Sound that lacks either is music.
const SHORT_PAUSE: usize = frames(40);
const MAX_WITHOUT_SHORT_PAUSE: usize = frames(4_000);
const LONG_PAUSE: usize = frames(200);
const MAX_WITHOUT_LONG_PAUSE: usize = frames(6_000);
/// After music with short pauses, an announcement is only noticed at its first comma.
const MAX_FIRST_PHRASE: usize = frames(4_000);
const MIN_QUIET_PERCENT_OF_SPEECH: usize = 12;

/// Returns the clip that a call with this early media would give.
pub fn extract_clip(audio: &[i16]) -> Option<Vec<i16>> {
    let mut recorder = ClipRecorder::default();
    Analyser::default().push(audio, |frame, audio| recorder.push(frame.kind, audio));
    recorder.finish().map(|clip| clip.audio)
}

fn is_speech(frames: &[Frame]) -> bool {
    let mut detector = MusicDetector::default();
    let quiet = frames.iter().filter(|frame| frame.kind == Kind::Quiet).count();
    quiet * 100 >= frames.len() * MIN_QUIET_PERCENT_OF_SPEECH
        && frames.iter().all(|frame| {
            detector.push(frame.kind);
            !detector.is_music()
        })
}

#[derive(Debug)]
pub(super) struct Clip {
    pub(super) audio: Vec<i16>,
    pub(super) fingerprint: Fingerprint,
}

#[derive(Debug, Default)]
pub(super) struct ClipRecorder {
    detector: MusicDetector,
    passage: Buffer,
    /// What has followed the passage's latest music, if it had any.
    after_music: Option<Buffer>,
    best: Option<Clip>,
}

impl ClipRecorder {
    pub(super) fn push(&mut self, kind: Kind, audio: &[i16]) {
        self.passage.push(kind, audio);
        self.detector.push(kind);
        if self.detector.is_continuous() {
            self.after_music = Some(Buffer::default());
        } else if self.detector.is_music() {
            self.after_music.get_or_insert_default().retain_last(MAX_FIRST_PHRASE);
        }
        if let Some(buffer) = &mut self.after_music {
            buffer.push(kind, audio);
        }
        if kind == Kind::Tone || self.detector.quiet_run == PASSAGE_END {
            self.end_passage();
        }
    }

    pub(super) fn finish(mut self) -> Option<Clip> {
        self.end_passage();
        self.best
    }

    fn end_passage(&mut self) {
        if mem::take(&mut self.detector).is_music() {
            self.after_music = None;
        }
        let buffers = [Some(mem::take(&mut self.passage)), self.after_music.take()];
        for clip in buffers.into_iter().flatten().filter_map(Buffer::into_clip) {
            let pattern = &clip.fingerprint.pattern;
            // The last repetition of an announcement is usually cut off.
            let repeats =
                |best: &Fingerprint| is_speech(&best.pattern.frames) && best.contains(pattern);
            let is_better = |best: &Clip| is_speech(&pattern.frames) && !repeats(&best.fingerprint);
            if self.best.as_ref().is_none_or(is_better) {
                self.best = Some(clip);
            }
        }
    }
}

#[derive(Debug, Default)]
struct MusicDetector {
    quiet_run: usize,
    since_short_pause: usize,
    since_long_pause: usize,
}

impl MusicDetector {
    fn push(&mut self, kind: Kind) {
        self.quiet_run = if kind == Kind::Quiet { self.quiet_run + 1 } else { 0 };
        let count =
            |since: usize, pause: usize| if self.quiet_run >= pause { 0 } else { since + 1 };
        self.since_short_pause = count(self.since_short_pause, SHORT_PAUSE);
        self.since_long_pause = count(self.since_long_pause, LONG_PAUSE);
    }

    fn is_continuous(&self) -> bool {
        self.since_short_pause > MAX_WITHOUT_SHORT_PAUSE
    }

    fn is_music(&self) -> bool {
        self.is_continuous() || self.since_long_pause > MAX_WITHOUT_LONG_PAUSE
    }
}

/// Up to 12 s of audio, from just before the first sound.
#[derive(Debug, Default)]
struct Buffer {
    audio: Vec<i16>,
    kinds: Vec<Kind>,
    has_sound: bool,
}

impl Buffer {
    fn push(&mut self, kind: Kind, audio: &[i16]) {
        if !self.has_sound {
            self.retain_last(MARGIN + MIN_SOUND);
        }
        if self.kinds.len() < MAX_LENGTH {
            self.kinds.push(kind);
            self.audio.extend_from_slice(audio);
            self.has_sound |= self.kinds.ends_with(&[Kind::Sound; MIN_SOUND]);
        }
    }

    fn retain_last(&mut self, frames: usize) {
        let excess = self.kinds.len().saturating_sub(frames);
        self.kinds.drain(..excess);
        self.audio.drain(..excess * HOP);
    }

    fn into_clip(mut self) -> Option<Clip> {
        let end = sound_range(self.kinds.iter().copied())?.end;
        let quiet = self.kinds[end..].iter().take_while(|&&kind| kind == Kind::Quiet).count();
        self.audio.truncate((end + quiet.min(MARGIN)) * HOP);
        Some(Clip { fingerprint: Fingerprint::new(&self.audio)?, audio: self.audio })
    }
}
