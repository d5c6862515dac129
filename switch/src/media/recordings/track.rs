//! One leg's audio in a recording. Pure; positions are samples of the recording's clock.
//!
//! Packets wait in a queue until their position is final, and are then laid out unaltered by their
//! timestamps. Arrival times only anchor a stream at its start and after a jump. Clock drift is
//! corrected without dropping anything: a track that falls behind gets silence in a pause, and one
//! that runs ahead advances the recording's clock.

use crate::media::mixer::concealment::{FADE, HISTORY};
use crate::media::mixer::packet_batch::PacketMeta;
use crate::media::mixer::packet_queue::{Gap, PacketQueue, Stamp};
use crate::media::mixer::timeline::Timeline;

/// A packet may be this late: a second, and a margin for a fast clock.
const MAX_LATE: i64 = 8_400;
/// A position is final after 1.3 s. Beyond [`MAX_LATE`], this covers an interpolated gap and
/// uncorrected drift.
pub(crate) const SETTLE_DELAY: i64 = 10_400;
/// The queue's capacity in blocks: 20 s of 20 ms packets, which is more than a socket buffers.
const CAPACITY: usize = 1_024;
/// A timestamp that puts a packet this far (60 ms) after its arrival has jumped.
const MAX_EARLY: i64 = 480;
/// Longer gaps fade out and are not interpolated.
const MAX_INTERPOLATED: i64 = 2 * FADE as i64;
/// Drift below 40 ms is left alone.
const MAX_DRIFT: i64 = 320;
/// Fewer measurements cannot distinguish drift from network delay.
const MIN_MEASUREMENTS: u32 = 3;

#[derive(Debug)]
pub(crate) struct Track {
    /// Blocks carry their arrival on the shard's clock.
    queue: PacketQueue,
    audio: Timeline,
    cursor: Cursor,
    lag: Option<Lag>,
    /// How far the recording's clock is ahead of the shard's.
    clock_lead: i64,
}

/// The progress of the layout.
#[derive(Debug, Clone, Copy, Default)]
struct Cursor {
    /// The last block, and where it ended.
    last: Option<(Stamp, i64)>,
    /// The silence to insert in the next pause, and the position since which it has been pending.
    pending_silence: Option<(i64, i64)>,
    /// Whether the stream was re-anchored.
    has_moved: bool,
}

/// How far arrivals were behind the layout since the last drift correction.
#[derive(Debug, Clone, Copy)]
struct Lag {
    min: i64,
    max: i64,
    measurements: u32,
}

impl Track {
    pub(crate) fn new(clock_lead: i64) -> Self {
        let (queue, audio) = (PacketQueue::new(CAPACITY), Timeline::default());
        Self { queue, audio, cursor: Cursor::default(), lag: None, clock_lead }
    }

    /// Queues a packet that arrived `at` on the shard's clock.
    pub(crate) fn write(&mut self, meta: &PacketMeta, payload: &[u8], at: i64) {
        self.queue.push(meta, payload, at);
    }

    /// The first queued block's position, judging by its arrival.
    pub(crate) fn start(&self) -> Option<i64> {
        self.anchor(0)
    }

    /// Whether there is no audio from `position` onwards.
    pub(crate) fn is_empty_from(&self, position: i64) -> bool {
        self.queue.blocks().is_empty() && self.audio.end() <= position
    }

    /// Adds the audio from `from` on to a mix. It is final up to `settled`, where the next call
    /// starts; the rest is provisional from the packets that have arrived so far.
    pub(crate) fn render(&mut self, from: i64, settled: i64, mix: &mut [i32]) {
        self.measure_lag();
        self.settle(from, settled);
        self.audio.pad(settled);
        let (cursor, end) = (self.cursor, self.audio.end());
        self.lay_out(from + mix.len() as i64);
        self.audio.add_to(from, mix);
        self.cursor = cursor;
        self.audio.truncate(end);
        self.audio.discard_before(settled);
    }

    /// Lays out everything that is queued, and returns where it ends.
    pub(crate) fn flush(&mut self, from: i64) -> i64 {
        self.settle(from, i64::MAX);
        self.audio.end()
    }

    /// How far the track has run ahead of the recording's clock, if that needs correcting.
    pub(crate) fn lead(&self) -> i64 {
        let lead = self.measured_lag().map_or(0, |lag| -lag.max);
        if lead > MAX_DRIFT { lead } else { 0 }
    }

    /// Corrects a lag, after the recording's clock was advanced by `step`.
    pub(crate) fn correct_drift(&mut self, step: i64) {
        self.clock_lead += step;
        let lag = self.measured_lag().map_or(0, |lag| lag.min + step);
        let since = self.cursor.pending_silence.map_or(self.audio.end(), |(_, since)| since);
        self.cursor.pending_silence = (lag > MAX_DRIFT).then_some((lag, since));
        self.lag = None;
    }

    fn measured_lag(&self) -> Option<Lag> {
        self.lag.filter(|lag| lag.measurements >= MIN_MEASUREMENTS)
    }

    fn measure_lag(&mut self) {
        if std::mem::take(&mut self.cursor.has_moved) {
            self.lag = None;
        }
        let (Some((last, end)), Some(next)) = (self.cursor.last, self.queue.blocks().front())
        else {
            return;
        };
        let position = match last.gap_to(&next.stamp) {
            Gap::None => end,
            Gap::Loss(gap) => end + gap,
            Gap::Pause(_) | Gap::Unknown => return,
        };
        let current_lag = self.anchor(0).unwrap_or(position) - position;
        let lag =
            self.lag.get_or_insert(Lag { min: current_lag, max: current_lag, measurements: 0 });
        (lag.min, lag.max) = (lag.min.min(current_lag), lag.max.max(current_lag));
        lag.measurements += 1;
    }

    /// When a block would have arrived, had it been as fast as the fastest that follows it.
    fn anchor(&self, index: usize) -> Option<i64> {
        self.queue.run(index).map(|(distance, block)| block.at + self.clock_lead - distance).min()
    }

    fn settle(&mut self, from: i64, until: i64) {
        if self.cursor.last.is_none() {
            self.audio.restart(from);
        }
        for _ in 0..self.lay_out(until) {
            self.queue.pop();
        }
    }

    /// Lays out the blocks that start before `until`, and returns how many it has used.
    fn lay_out(&mut self, until: i64) -> usize {
        for (index, block) in self.queue.blocks().iter().enumerate() {
            if let (Some((silence, since)), Some((_, end))) =
                (self.cursor.pending_silence, &mut self.cursor.last)
                && self.audio.is_pause(block, *end - since)
            {
                *end += silence;
                (self.cursor.pending_silence, self.cursor.has_moved) = (None, true);
            }
            let audio_end = self.audio.end();
            let (gap, end) = match self.cursor.last {
                Some((last, end)) => (last.gap_to(&block.stamp), end),
                None => (Gap::Unknown, audio_end),
            };
            let (position, is_anchored) = if gap == Gap::None && end >= audio_end {
                (end, false)
            } else {
                let anchor = self.anchor(index).unwrap_or(audio_end);
                match gap {
                    Gap::Loss(gap) | Gap::Pause(gap)
                        if (audio_end..=anchor + MAX_EARLY).contains(&(end + gap)) =>
                    {
                        (end + gap, false)
                    }
                    _ if anchor < audio_end && block.at + self.clock_lead - anchor > MAX_LATE => {
                        continue;
                    }
                    _ => (anchor.max(audio_end), true),
                }
            };
            if matches!(gap, Gap::Loss(_)) && end == audio_end && end < until {
                let mut concealment = self.audio.concealment();
                if position - end <= MAX_INTERPOLATED {
                    let mut buffer = [0; HISTORY];
                    let future = self.queue.peek(index, &mut buffer);
                    concealment.interpolate(self.audio.pad(position), future);
                } else {
                    self.audio.pad(end + FADE as i64).fill_with(|| concealment.next_sample());
                }
            }
            let is_interpolated = position > audio_end && position == self.audio.end();
            if position >= until && !is_interpolated {
                return index;
            }
            self.audio.pad(position);
            self.audio.extend(block.samples());
            self.cursor.last = Some((block.stamp, self.audio.end()));
            if is_anchored {
                (self.cursor.pending_silence, self.cursor.has_moved) = (None, true);
            }
        }
        self.queue.blocks().len()
    }
}
