//! Mixes a recording's tracks into its two channels, once a second. Pure.
//!
//! Audio is final only once no late packet can change it. To limit the loss in a crash, each chunk
//! ends with provisional audio up to the present, which the next chunk overwrites.

use yunling_switch_contract::LegId;

use super::track::{SETTLE_DELAY, Track};
use crate::media::mixer::packet_batch::PacketMeta;
use crate::media::mixer::timeline::{clip, to_count};

const SECOND: i64 = 8_000;
/// Chunks are whole milliseconds.
const MILLISECOND: i64 = 8;
/// Drift is corrected after this many chunks.
const DRIFT_CHUNKS: u32 = 8;
/// The largest clock advance per correction: 1 %, far more than any real clock drifts.
const MAX_CLOCK_STEP: i64 = 640;

/// Interleaved samples, left before right.
#[derive(Debug)]
pub(crate) struct Chunk {
    pub(crate) samples: Vec<i16>,
    /// The number of samples that are final.
    pub(crate) settled: usize,
}

impl Chunk {
    pub(crate) fn drop_provisional_tail(&mut self) {
        self.samples.truncate(self.settled);
        self.samples.shrink_to_fit();
    }
}

/// One recording's audio. Arguments are positions of the shard's clock.
#[derive(Debug)]
pub(crate) struct StereoMixer {
    sources: Vec<Source>,
    /// Where the next chunk starts, on the recording's clock.
    next: i64,
    has_settled: bool,
    /// When the next chunk is due.
    due: i64,
    chunks: u32,
    /// How far the recording's clock is ahead of the shard's. It follows the fastest peer.
    clock_lead: i64,
}

#[derive(Debug)]
struct Source {
    /// `None` once the leg is no longer recorded. Its audio so far is retained.
    leg: Option<LegId>,
    channel: usize,
    track: Track,
}

impl StereoMixer {
    pub(crate) fn new(now: i64) -> Self {
        let next = whole_ms(now);
        let due = next + SECOND;
        Self { sources: Vec::new(), next, has_settled: false, due, chunks: 0, clock_lead: 0 }
    }

    /// Sets the legs of the left and the right channel. This renumbers the sources.
    pub(crate) fn set_legs(&mut self, channels: [Vec<LegId>; 2]) {
        for source in &mut self.sources {
            source.leg.take_if(|leg| !channels[source.channel].contains(leg));
        }
        self.sources
            .retain(|source| source.leg.is_some() || !source.track.is_empty_from(self.next));
        for (channel, legs) in channels.into_iter().enumerate() {
            for leg in legs.into_iter().map(Some) {
                if !self.sources.iter().any(|source| source.channel == channel && source.leg == leg)
                {
                    self.sources.push(Source { leg, channel, track: Track::new(self.clock_lead) });
                }
            }
        }
    }

    /// The recorded legs, each with the number of its source.
    pub(crate) fn legs(&self) -> impl Iterator<Item = (usize, &LegId)> {
        let sources = self.sources.iter().enumerate();
        sources.filter_map(|(number, source)| Some((number, source.leg.as_ref()?)))
    }

    /// Queues a source's packet that arrived `at`.
    pub(crate) fn write(&mut self, source: usize, meta: &PacketMeta, payload: &[u8], at: i64) {
        self.sources[source].track.write(meta, payload, at);
    }

    pub(crate) fn due(&self) -> i64 {
        self.due
    }

    /// The next chunk, if it is due.
    pub(crate) fn next_chunk(&mut self, now: i64) -> Option<Chunk> {
        if now < self.due {
            return None;
        }
        self.include_late_start();
        let end = self.due + self.clock_lead;
        let chunk = self.render(self.next.max(end - SETTLE_DELAY), end);
        self.due += SECOND;
        self.chunks += 1;
        if self.chunks.is_multiple_of(DRIFT_CHUNKS) {
            let lead = self.sources.iter().map(|source| source.track.lead()).max().unwrap_or(0);
            let step = whole_ms(lead.min(MAX_CLOCK_STEP));
            self.clock_lead += step;
            self.sources.iter_mut().for_each(|source| source.track.correct_drift(step));
        }
        Some(chunk)
    }

    /// The last chunk, with everything that has arrived.
    pub(crate) fn finish(&mut self, now: i64) -> Chunk {
        self.include_late_start();
        let ends = self.sources.iter_mut().map(|source| source.track.flush(self.next));
        let end = whole_ms(ends.fold(now + self.clock_lead, i64::max) + MILLISECOND - 1);
        self.render(end, end)
    }

    /// Starts the recording earlier if its first packets were late, to keep the channels aligned.
    fn include_late_start(&mut self) {
        if !self.has_settled {
            let starts = self.sources.iter().filter_map(|source| source.track.start());
            let earliest = self.due - SECOND - SETTLE_DELAY;
            self.next = self.next.min(whole_ms(starts.fold(self.next, i64::min).max(earliest)));
        }
    }

    fn render(&mut self, settled: i64, end: i64) -> Chunk {
        let from = std::mem::replace(&mut self.next, settled);
        self.has_settled |= settled > from;
        let mut channels = [(); 2].map(|()| vec![0; to_count(end - from)]);
        for source in &mut self.sources {
            source.track.render(from, settled, &mut channels[source.channel]);
        }
        let [left, right] = channels;
        let pairs = left.iter().zip(&right).map(|(left, right)| [clip(*left), clip(*right)]);
        let samples = pairs.collect::<Vec<_>>().into_flattened();
        Chunk { samples, settled: 2 * to_count(settled - from) }
    }
}

fn whole_ms(position: i64) -> i64 {
    position - position.rem_euclid(MILLISECOND)
}
