//! Copies a leg's audio to its taps (the platform's media streams) as continuous 20 ms µ-law
//! frames, and reads the audio that they supply.
//!
//! There is no jitter buffer, because a voice agent needs low latency more than even spacing.

use std::sync::Arc;

use yunling_switch_contract::{Codec, TAP_FRAME, Tap, TapTrack};

use super::g711;
use super::mixer::packet_batch::{PacketBatch, PacketMeta, PayloadKind};

/// After this many samples without a packet (100 ms), the peer has paused and silence is supplied.
const PAUSE_SAMPLES: usize = 800;
/// The same for early media (1 s). It is compared with recordings, so its timing matters more than
/// its latency: a shorter gap is measured by the timestamps, and a delay adds no silence.
const EARLY_PAUSE_SAMPLES: usize = 8_000;
/// A packet at most this many samples behind its successor (1 s) was reordered, and is dropped.
const MAX_REORDER_SAMPLES: i32 = 8_000;

pub(super) struct Taps {
    taps: Vec<Arc<dyn Tap>>,
    inbound: Framer,
    outbound: Framer,
}

/// Cuts one track into frames.
struct Framer {
    track: TapTrack,
    frame: [u8; TAP_FRAME],
    is_early: bool,
    filled: usize,
    /// The SSRC and timestamp that continue the last packet.
    expected: Option<(u32, u32)>,
    /// The time since the last audio, in samples.
    idle_samples: usize,
}

impl Taps {
    /// Creates the tap of an unanswered leg.
    pub(super) fn early(tap: Arc<dyn Tap>) -> Box<Self> {
        let inbound = Framer { is_early: true, ..Framer::new(TapTrack::Inbound) };
        Box::new(Self { taps: vec![tap], inbound, outbound: Framer::new(TapTrack::Outbound) })
    }

    pub(super) fn is_early(&self) -> bool {
        self.inbound.is_early
    }

    /// Replaces the taps. Partial frames are retained, so a remaining tap sees no discontinuity.
    pub(super) fn replace(old: Option<Box<Self>>, taps: Vec<Arc<dyn Tap>>) -> Option<Box<Self>> {
        let (inbound, outbound) = match old {
            Some(old) => (old.inbound, old.outbound),
            None => (Framer::new(TapTrack::Inbound), Framer::new(TapTrack::Outbound)),
        };
        (!taps.is_empty()).then(|| Box::new(Self { taps, inbound, outbound }))
    }

    /// Copies packets that the peer sent, or that are relayed to it.
    pub(super) fn on_packets(&mut self, track: TapTrack, batch: &PacketBatch) {
        let framer = match track {
            TapTrack::Inbound => &mut self.inbound,
            TapTrack::Outbound => &mut self.outbound,
        };
        for (meta, payload) in batch.packets() {
            framer.push_packet(meta, payload, &self.taps);
        }
    }

    /// Copies a frame that the leg itself produced.
    pub(super) fn on_sent(&mut self, payload: &[u8], codec: Codec) {
        self.outbound.expected = None;
        self.outbound.push_audio(payload, codec, &self.taps);
    }

    /// Advances by one frame of the leg. Voice activity detection needs to hear the pauses.
    pub(super) fn tick(&mut self, samples: usize) {
        for framer in [&mut self.inbound, &mut self.outbound] {
            framer.idle_samples = framer.idle_samples.saturating_add(samples);
            let pause = framer.pause_samples();
            if framer.idle_samples > pause {
                // The first time, this includes the wait.
                let missing = if framer.idle_samples - samples <= pause { pause } else { samples };
                framer.expected = None;
                framer.push_silence(missing, &self.taps);
            }
        }
    }

    /// Fills the start of a frame with a tap's speech, and returns the number of samples.
    pub(super) fn fill_frame(&self, frame: &mut [u8], codec: Codec) -> usize {
        let mut lengths = self.taps.iter().map(|tap| tap.fill_frame(frame));
        let filled = lengths.find(|filled| *filled > 0).unwrap_or(0).min(frame.len());
        let codes = g711::translation_table(Codec::Pcmu, codec);
        frame[..filled].iter_mut().for_each(|code| *code = codes[usize::from(*code)]);
        filled
    }
}

impl Framer {
    fn new(track: TapTrack) -> Self {
        Self {
            track,
            is_early: false,
            frame: [0; TAP_FRAME],
            filled: 0,
            expected: None,
            idle_samples: 0,
        }
    }

    fn pause_samples(&self) -> usize {
        if self.is_early { EARLY_PAUSE_SAMPLES } else { PAUSE_SAMPLES }
    }

    fn push_packet(&mut self, meta: &PacketMeta, payload: &[u8], taps: &[Arc<dyn Tap>]) {
        let PayloadKind::Audio(codec) = meta.kind else { return };
        if let Some((_, expected)) = self.expected.filter(|(ssrc, _)| *ssrc == meta.ssrc) {
            let gap = meta.timestamp.wrapping_sub(expected).cast_signed();
            match usize::try_from(gap) {
                Ok(lost) if lost <= self.pause_samples() => self.push_silence(lost, taps),
                Err(_) if self.is_early && gap >= -MAX_REORDER_SAMPLES => return,
                // A peer whose timestamps advance slowly is still heard.
                Err(_) if (-MAX_REORDER_SAMPLES..-(payload.len() as i32)).contains(&gap) => return,
                _ => {}
            }
        }
        self.expected = Some((meta.ssrc, meta.timestamp.wrapping_add(payload.len() as u32)));
        self.push_audio(payload, codec, taps);
    }

    fn push_audio(&mut self, payload: &[u8], codec: Codec, taps: &[Arc<dyn Tap>]) {
        let codes = g711::translation_table(codec, Codec::Pcmu);
        self.idle_samples = 0;
        self.push(payload.iter().map(|code| codes[usize::from(*code)]), taps);
    }

    fn push_silence(&mut self, samples: usize, taps: &[Arc<dyn Tap>]) {
        self.push(std::iter::repeat_n(Codec::Pcmu.silence(), samples), taps);
    }

    fn push(&mut self, codes: impl Iterator<Item = u8>, taps: &[Arc<dyn Tap>]) {
        for code in codes {
            self.frame[self.filled] = code;
            self.filled = (self.filled + 1) % TAP_FRAME;
            if self.filled == 0 {
                taps.iter().for_each(|tap| tap.on_frame(self.track, &self.frame));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use parking_lot::Mutex;

    use super::*;

    const SILENT: u8 = 0xff;

    /// Collects the inbound samples, and always supplies the same code.
    #[derive(Debug, Default)]
    struct Probe(Mutex<Vec<u8>>);

    impl Tap for Probe {
        fn on_frame(&self, track: TapTrack, frame: &[u8; TAP_FRAME]) {
            if track == TapTrack::Inbound {
                self.0.lock().extend(frame);
            }
        }

        fn fill_frame(&self, frame: &mut [u8]) -> usize {
            frame[..100].fill(0x10);
            100
        }
    }

    impl Probe {
        /// Each run of equal samples, with its length.
        fn runs(&self) -> Vec<(u8, usize)> {
            self.0.lock().chunk_by(|a, b| a == b).map(|run| (run[0], run.len())).collect()
        }
    }

    fn tapped() -> (Arc<Probe>, Box<Taps>) {
        let probe = Arc::new(Probe::default());
        (Arc::clone(&probe), Taps::replace(None, vec![probe]).unwrap())
    }

    fn receive(taps: &mut Taps, timestamp: u32, code: u8, samples: usize) {
        let mut meta = PacketMeta::for_test(1, 0, timestamp);
        meta.kind = PayloadKind::Audio(Codec::Pcmu);
        taps.inbound.push_packet(&meta, &vec![code; samples], &taps.taps);
    }

    #[test]
    fn packets_of_any_length_become_frames() {
        let (probe, mut taps) = tapped();
        receive(&mut taps, 0, 1, 240);
        assert_eq!(probe.runs(), [(1, 160)]);
        receive(&mut taps, 240, 2, 240);
        assert_eq!(probe.runs(), [(1, 240), (2, 240)]);
    }

    #[test]
    fn loss_becomes_silence_and_a_late_packet_is_dropped() {
        let (probe, mut taps) = tapped();
        for (timestamp, code) in [(0, 1), (320, 3), (160, 2), (480, 4)] {
            receive(&mut taps, timestamp, code, 160);
        }
        assert_eq!(probe.runs(), [(1, 160), (SILENT, 160), (3, 160), (4, 160)]);
    }

    #[test]
    fn a_pause_becomes_silence_of_the_same_length() {
        let (probe, mut taps) = tapped();
        receive(&mut taps, 0, 1, 160);
        (0..50).for_each(|_| taps.tick(160));
        receive(&mut taps, 8_000, 2, 160);
        assert_eq!(probe.runs(), [(1, 160), (SILENT, 7_840), (2, 160)]);
    }

    #[test]
    fn loss_delay_and_duplicates_do_not_shift_early_media() {
        let probe = Arc::new(Probe::default());
        let mut taps = Taps::early(Arc::clone(&probe) as _);
        // (frames waited, timestamp, code): a duplicate, a delay of 300 ms, then a loss of 400 ms.
        for (waited, timestamp, code) in [(0, 0, 1), (0, 0, 1), (15, 160, 2), (7, 3_520, 3)] {
            (0..waited).for_each(|_| taps.tick(160));
            receive(&mut taps, timestamp, code, 160);
        }
        assert_eq!(probe.runs(), [(1, 160), (2, 160), (SILENT, 3_200), (3, 160)]);
    }

    #[test]
    fn speech_is_converted_to_the_codec_of_the_leg() {
        let mut frame = [0; 160];
        assert_eq!(tapped().1.fill_frame(&mut frame, Codec::Pcma), 100);
        let (converted, original) = (
            g711::decode_table(Codec::Pcma)[usize::from(frame[0])],
            g711::decode_table(Codec::Pcmu)[0x10],
        );
        assert!((converted - original).abs() < 1_024, "{converted} for {original}");
    }
}
