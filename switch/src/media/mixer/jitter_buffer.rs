//! The mixer's adaptive jitter buffer. Pure; positions are samples of the shard's clock.
//!
//! The delay moves towards the estimator's target by lengthening or shortening pauses in speech, so
//! the pitch never changes. When the buffer runs dry, the gap is concealed and the late audio is
//! played after it.

use super::concealment::{Concealment, FADE, HISTORY, MIN_HISTORY};
use super::delay::{DelayEstimator, MAX_DELAY};
use super::packet_batch::{PacketMeta, PayloadKind};
use super::packet_queue::{Gap, PacketQueue, Stamp};
use super::timeline::{Timeline, to_count};

/// The queue's capacity in blocks: over a second of 10 ms packets.
const CAPACITY: usize = 128;
/// Audio that is further behind than this is dropped.
const MAX_BACKLOG: i64 = MAX_DELAY + 800;
/// The delay is left alone from 5 ms below the target to 10 ms above it.
const TOLERANCE_BELOW: i64 = 40;
const TOLERANCE_ABOVE: i64 = 80;
/// The last 40 ms of a gap are interpolated if the audio after it has arrived.
const MAX_INTERPOLATED: i64 = 320;
/// Listeners read at most this far behind each other: the longest frame.
const MAX_FRAME: i64 = 480;

/// One leg's received audio, shared by all listeners that mix it.
#[derive(Debug)]
pub(crate) struct JitterBuffer {
    /// Blocks carry the time at which they would have arrived on time.
    queue: PacketQueue,
    delay: DelayEstimator,
    played: Timeline,
    /// Where the last received audio ended.
    audio_end: i64,
    /// Present from the start of a gap until audio resumes.
    concealment: Option<Concealment>,
    /// When the delay was last on target.
    on_target_at: i64,
}

impl JitterBuffer {
    pub(crate) fn new() -> Self {
        Self {
            queue: PacketQueue::new(CAPACITY),
            delay: DelayEstimator::default(),
            played: Timeline::default(),
            audio_end: i64::MIN / 2,
            concealment: None,
            on_target_at: 0,
        }
    }

    /// Queues a packet that arrived `at`.
    pub(crate) fn write(&mut self, meta: &PacketMeta, payload: &[u8], at: i64) {
        let on_time = match meta.kind {
            PayloadKind::Audio(_) => self.delay.measure(Stamp::new(meta, payload.len()), at),
            PayloadKind::Event | PayloadKind::Other => at,
        };
        self.queue.push(meta, payload, on_time);
    }

    /// Adds the frame that ends at `now` to a mix.
    pub(crate) fn add_to(&mut self, now: i64, mix: &mut [i32]) {
        let from = now - mix.len() as i64;
        if self.played.end() < from {
            self.skip_to(from);
        }
        if self.played.end() < now {
            self.played.discard_before(now - MAX_FRAME);
        }
        while self.played.end() < now {
            self.play(now);
        }
        self.played.add_to(from, mix);
    }

    /// Drops the audio that was due while there was no listener or the shard stalled.
    fn skip_to(&mut self, position: i64) {
        let due = position - self.delay.target();
        while self
            .queue
            .blocks()
            .front()
            .is_some_and(|block| block.at + block.stamp.length() <= due)
        {
            self.queue.pop();
        }
        self.played.restart(position);
        self.concealment = None;
    }

    /// Plays or drops the next block, or fills the time before it up to `until`.
    fn play(&mut self, until: i64) {
        let end = self.played.end();
        let last = self.queue.popped().copied();
        let may_be_loss = last.is_some_and(|last| !last.ends_spurt);
        let Some(block) = self.queue.blocks().front() else {
            return self.fill(until, may_be_loss);
        };
        let backlog = self.queue.blocks().len() as i64 * block.stamp.length();
        if backlog.max(end - block.at) > MAX_BACKLOG {
            return self.queue.pop();
        }
        let gap = last.map_or(Gap::Unknown, |last| last.gap_to(&block.stamp));
        let target_start = block.at + self.delay.target();
        let at_least =
            |due: i64| if target_start - due > TOLERANCE_BELOW { target_start } else { due };
        let start = match gap {
            Gap::None if end == self.audio_end => {
                if (-TOLERANCE_BELOW..=TOLERANCE_ABOVE).contains(&(end - target_start)) {
                    self.on_target_at = end;
                    end
                } else if self.played.is_pause(block, end - self.on_target_at) {
                    target_start
                } else {
                    end
                }
            }
            Gap::Loss(lost) if lost <= FADE as i64 => at_least(end.max(self.audio_end + lost)),
            _ => {
                self.on_target_at = end;
                at_least(end)
            }
        };
        if start > end {
            let is_loss = may_be_loss && !matches!(gap, Gap::Pause(_));
            if !is_loss || start - end > MAX_INTERPOLATED || !self.interpolate(start) {
                self.fill(start.min(until), is_loss);
            }
            if self.played.end() < start {
                return;
            }
        }
        self.play_block(to_count(end - start));
    }

    /// Plays the next block without its first `skipped` samples.
    fn play_block(&mut self, skipped: usize) {
        if skipped > 0 {
            self.concealment.get_or_insert_with(|| self.played.concealment());
        }
        if let Some(block) = self.queue.blocks().front() {
            let audio = match skipped {
                0 => self.played.extend(block.samples()),
                _ => self.played.extend(block.samples().skip(skipped)),
            };
            if !audio.is_empty()
                && self.concealment.is_some()
                && let Some(concealment) = self.concealment.take()
            {
                concealment.blend_into(audio);
            }
        }
        self.queue.pop();
        self.audio_end = self.played.end();
    }

    /// Fills a gap up to a position. Concealment that has started always fades out.
    fn fill(&mut self, until: i64, is_loss: bool) {
        if is_loss && self.played.end() == self.audio_end {
            self.concealment.get_or_insert_with(|| self.played.concealment());
        }
        let gap = self.played.pad(until);
        if let Some(concealment) = &mut self.concealment {
            gap.fill_with(|| concealment.next_sample());
        }
    }

    /// Fills the rest of a gap from both sides. Returns false if too little of the far side is known.
    fn interpolate(&mut self, until: i64) -> bool {
        let mut buffer = [0; HISTORY];
        let future = self.queue.peek(0, &mut buffer);
        if future.len() < MIN_HISTORY || self.played.end() - self.audio_end >= FADE as i64 {
            return false;
        }
        let concealment = self.concealment.take().unwrap_or_else(|| self.played.concealment());
        concealment.interpolate(self.played.pad(until), future);
        true
    }
}
