//! Sequence numbers and timestamps of the outgoing RTP stream.

use std::time::{Duration, Instant};

use yunling_switch_contract::SAMPLE_RATE_HZ;

use super::header::Header;
use crate::media::mixer::packet_batch::PacketMeta;

/// A leg's outgoing stream. It has one SSRC for the whole leg, contiguous sequence numbers, and
/// timestamps that follow the clock.
#[derive(Debug, Clone)]
pub(crate) struct Sender {
    ssrc: u32,
    first_sequence: u16,
    /// The next packet's sequence number.
    sequence: u16,
    /// The next packet's timestamp.
    timestamp: u32,
    /// Whether the next packet starts a talk spurt.
    marker: bool,
    packets: u64,
    bytes: u64,
    /// The last packet's timestamp, and when it was due.
    last: Option<(u32, Instant)>,
    /// The stream being relayed. Cleared by each packet of our own.
    relayed: Option<RelayedStream>,
}

/// Maps a relayed stream's numbering to ours, as of its latest packet.
#[derive(Debug, Clone, Copy)]
struct RelayedStream {
    ssrc: u32,
    sequence: u16,
    timestamp: u32,
    our_sequence: u16,
    our_timestamp: u32,
    /// Sequence numbers since its first relayed packet, capped at `MAX_JUMP`.
    span: u16,
    /// Our timestamp at the end of its latest audio, or at the start of a later event.
    our_end: u32,
    /// The source's timestamp of its latest event.
    event_timestamp: Option<u32>,
}

/// A relayed stream whose sequence number jumps this far counts as a new one (RFC 3550 §A.1).
const MAX_JUMP: u16 = 3_000;

/// Audio that is further ahead of the clock than this (200 ms), without loss, has jumped.
const MAX_AUDIO_LEAD: i32 = 1_600;
/// The same for a new event, in either direction (2 s). Events are stamped with their start.
const MAX_EVENT_OFFSET: u32 = 16_000;
/// After a jump, audio follows on directly unless this much time (100 ms) has passed.
const MIN_PAUSE: i32 = 800;

impl Sender {
    /// Creates a stream with these initial values, which should be random (RFC 3550 §5.1).
    pub(crate) fn new(ssrc: u32, sequence: u16, timestamp: u32) -> Self {
        Self {
            ssrc,
            first_sequence: sequence,
            sequence,
            timestamp,
            marker: true,
            packets: 0,
            bytes: 0,
            last: None,
            relayed: None,
        }
    }

    /// Returns our header for a relayed packet. Gaps and order are preserved, so that the peer sees
    /// the loss, but timestamp jumps are removed. Returns `None` if the packet precedes the
    /// stream's first relayed packet or its last jump.
    pub(crate) fn relay_header(
        &mut self,
        meta: &PacketMeta,
        payload_type: u8,
        samples: u16,
        now: Instant,
    ) -> Option<Header> {
        let distance =
            |relayed: &RelayedStream| meta.sequence.wrapping_sub(relayed.sequence).cast_signed();
        let continued = self.relayed.filter(|relayed| {
            relayed.ssrc == meta.ssrc && distance(relayed).unsigned_abs() < MAX_JUMP
        });
        let (relayed, is_new) = match continued {
            Some(relayed) => (relayed, false),
            None => (self.start_relaying(meta, now), true),
        };
        let ahead = distance(&relayed);
        if ahead < 0 && ahead.unsigned_abs() > relayed.span {
            return None;
        }
        let sequence = relayed.our_sequence.wrapping_add_signed(ahead);
        let timestamp_delta = meta.timestamp.wrapping_sub(relayed.timestamp);
        let mut timestamp = relayed.our_timestamp.wrapping_add(timestamp_delta);
        let mut marker = is_new || meta.marker;
        if ahead > 0 || is_new {
            let mut span = relayed.span.saturating_add_signed(ahead).min(MAX_JUMP);
            if !is_new
                && let Some(resumed) = self.timestamp_after_jump(&relayed, meta, samples, now)
            {
                (timestamp, span) = (resumed, 0);
                marker |= resumed != relayed.our_end;
            }
            self.relayed = Some(RelayedStream {
                ssrc: meta.ssrc,
                sequence: meta.sequence,
                timestamp: meta.timestamp,
                our_sequence: sequence,
                our_timestamp: timestamp,
                span,
                our_end: later_of(relayed.our_end, timestamp.wrapping_add(samples.into())),
                event_timestamp: if samples == 0 {
                    Some(meta.timestamp)
                } else {
                    relayed.event_timestamp
                },
            });
            self.sequence = sequence.wrapping_add(1);
            self.timestamp = later_of(self.timestamp, timestamp.wrapping_add(samples.into()));
            // An event's packets all carry its start time, which is in the past.
            if samples > 0 || is_new {
                self.last = Some((timestamp, now));
            }
        }
        self.marker = false;
        Some(Header { marker, payload_type, sequence, timestamp, ssrc: self.ssrc })
    }

    /// Our timestamp for the stream's newest packet, if the source's has jumped.
    fn timestamp_after_jump(
        &self,
        relayed: &RelayedStream,
        meta: &PacketMeta,
        samples: u16,
        now: Instant,
    ) -> Option<u32> {
        let timestamp_delta = meta.timestamp.wrapping_sub(relayed.timestamp);
        let timestamp = relayed.our_timestamp.wrapping_add(timestamp_delta);
        let since = |earlier: u32| timestamp.wrapping_sub(earlier).cast_signed();
        let lost = meta.sequence.wrapping_sub(relayed.sequence) - 1;
        let expected = relayed.our_end.wrapping_add(u32::from(lost) * u32::from(samples));
        if samples > 0 && since(relayed.our_end) >= 0 && since(expected) <= 0 {
            return None;
        }
        let by_clock = self.timestamp_at(now)?;
        if samples == 0 {
            let has_jumped = relayed.event_timestamp != Some(meta.timestamp)
                && since(by_clock).unsigned_abs() > MAX_EVENT_OFFSET
                && timestamp_delta.cast_signed().unsigned_abs() > MAX_EVENT_OFFSET;
            // Two events with one timestamp would be one digit.
            return has_jumped.then(|| later_of(by_clock, expected.wrapping_add(1)));
        }
        let has_jumped = since(relayed.our_end) < 0 || since(by_clock) > MAX_AUDIO_LEAD;
        let has_paused = by_clock.wrapping_sub(expected).cast_signed() > MIN_PAUSE;
        has_jumped.then_some(if has_paused { by_clock } else { expected })
    }

    /// Omits a packet of the relayed stream, so that later ones follow without a gap.
    pub(crate) fn omit(&mut self, meta: &PacketMeta) {
        let Some(relayed) = self.relayed.filter(|relayed| relayed.ssrc == meta.ssrc) else {
            return;
        };
        let ahead = meta.sequence.wrapping_sub(relayed.sequence);
        if (1..MAX_JUMP).contains(&ahead) {
            let our_sequence = relayed.our_sequence.wrapping_add(ahead - 1);
            self.sequence = our_sequence.wrapping_add(1);
            // An older packet would now get a sequence number that is already used.
            let sequence = meta.sequence;
            self.relayed = Some(RelayedStream { sequence, our_sequence, span: 0, ..relayed });
        }
    }

    fn start_relaying(&mut self, meta: &PacketMeta, now: Instant) -> RelayedStream {
        let by_clock = self.timestamp_at(now).unwrap_or(self.timestamp);
        let our_timestamp = later_of(self.timestamp, by_clock);
        let relayed = RelayedStream {
            ssrc: meta.ssrc,
            sequence: meta.sequence,
            timestamp: meta.timestamp,
            our_sequence: self.sequence,
            our_timestamp,
            span: 0,
            our_end: our_timestamp,
            event_timestamp: None,
        };
        self.relayed = Some(relayed);
        relayed
    }

    /// Returns the header for our next packet, which has `samples` samples. After relayed packets,
    /// the timestamp catches up with the clock.
    pub(crate) fn next_header(&mut self, payload_type: u8, samples: u16, due: Instant) -> Header {
        if self.relayed.take().is_some() {
            self.marker = true;
            if let Some(by_clock) = self.timestamp_at(due)
                && by_clock.wrapping_sub(self.timestamp).cast_signed() > 0
            {
                self.timestamp = by_clock;
            }
        }
        let header = Header {
            marker: std::mem::take(&mut self.marker),
            payload_type,
            sequence: self.sequence,
            timestamp: self.timestamp,
            ssrc: self.ssrc,
        };
        self.last = Some((self.timestamp, due));
        self.sequence = self.sequence.wrapping_add(1);
        self.timestamp = self.timestamp.wrapping_add(u32::from(samples));
        header
    }

    /// Counts a sent packet.
    pub(crate) fn on_sent(&mut self, bytes: usize) {
        self.packets += 1;
        self.bytes += bytes as u64;
    }

    /// Advances the timestamp without a packet, because the peer holds the call. Packets relayed
    /// afterwards follow without a sequence gap, since none was lost.
    pub(crate) fn skip_on_hold(&mut self, samples: u32) {
        self.skip(samples);
        self.relayed = None;
    }

    /// Advances the timestamp over a stall of this machine. A relayed stream keeps its mapping:
    /// packets that arrived meanwhile were still read, and the others were lost.
    pub(crate) fn skip(&mut self, samples: u32) {
        self.timestamp = self.timestamp.wrapping_add(samples);
        self.marker = true;
    }

    /// Marks the next packet as the start of a talk spurt (RFC 3551 §4.1).
    pub(crate) fn begin_spurt(&mut self) {
        self.marker = true;
    }

    pub(crate) fn ssrc(&self) -> u32 {
        self.ssrc
    }

    pub(crate) fn first_sequence(&self) -> u16 {
        self.first_sequence
    }

    pub(crate) fn packets(&self) -> u64 {
        self.packets
    }

    pub(crate) fn bytes(&self) -> u64 {
        self.bytes
    }

    /// The RTP timestamp of an instant, extrapolated from the last packet (RFC 3550 §6.4.1). `None`
    /// before the first packet.
    pub(crate) fn timestamp_at(&self, now: Instant) -> Option<u32> {
        let (timestamp, due) = self.last?;
        Some(timestamp.wrapping_add(samples_in(now.saturating_duration_since(due))))
    }
}

/// The later of two timestamps.
fn later_of(one: u32, other: u32) -> u32 {
    if other.wrapping_sub(one).cast_signed() > 0 { other } else { one }
}

/// Converts a duration to samples, modulo 2^32.
fn samples_in(time: Duration) -> u32 {
    let samples = time.as_nanos() * u128::from(SAMPLE_RATE_HZ) / 1_000_000_000;
    (samples & u128::from(u32::MAX)) as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sequence_and_timestamp_wrap() {
        let due = Instant::now();
        let mut sender = Sender::new(7, u16::MAX, u32::MAX - 159);
        let first = sender.next_header(8, 160, due);
        let second = sender.next_header(8, 160, due);
        assert_eq!(
            (first.marker, first.sequence, first.timestamp),
            (true, u16::MAX, u32::MAX - 159)
        );
        assert_eq!((second.marker, second.sequence, second.timestamp), (false, 0, 0));
        assert_eq!((first.ssrc, first.payload_type), (7, 8));
    }

    #[test]
    fn time_without_packets_moves_the_timestamp_alone() {
        let due = Instant::now();
        let mut sender = Sender::new(7, 0, 0);
        sender.next_header(8, 160, due);
        sender.skip_on_hold(480);
        let after = sender.next_header(8, 160, due);
        assert_eq!((after.marker, after.sequence, after.timestamp), (true, 1, 640));
        sender.begin_spurt();
        assert!(sender.next_header(8, 160, due).marker);
    }

    #[test]
    fn timestamp_at_follows_the_clock() {
        let due = Instant::now();
        let mut sender = Sender::new(7, 0, 1_000);
        assert_eq!(sender.timestamp_at(due), None);
        sender.next_header(8, 160, due);
        assert_eq!(sender.timestamp_at(due + Duration::from_millis(5)), Some(1_040));
    }

    #[test]
    fn only_sent_packets_are_counted() {
        let mut sender = Sender::new(7, 0, 0);
        sender.next_header(8, 160, Instant::now());
        assert_eq!((sender.packets(), sender.bytes()), (0, 0));
        sender.on_sent(160);
        assert_eq!((sender.packets(), sender.bytes()), (1, 160));
    }

    fn packet(ssrc: u32, sequence: u16, timestamp: u32) -> PacketMeta {
        PacketMeta::for_test(ssrc, sequence, timestamp)
    }

    /// Relays packets 20 ms apart, and returns the marker, sequence number and timestamp of each.
    fn relay_all(
        sender: &mut Sender,
        packets: &[(u32, u16, u32)],
    ) -> Vec<Option<(bool, u16, u32)>> {
        let start = Instant::now();
        let headers = (0u32..).zip(packets).map(|(n, (ssrc, sequence, timestamp))| {
            let now = start + Duration::from_millis(20) * n;
            let header = sender.relay_header(&packet(*ssrc, *sequence, *timestamp), 8, 160, now)?;
            Some((header.marker, header.sequence, header.timestamp))
        });
        headers.collect()
    }

    #[test]
    fn relayed_stream_preserves_gaps_and_order() {
        let mut sender = Sender::new(7, 100, 5_000);
        let relayed = relay_all(
            &mut sender,
            &[(1, 65_534, 800), (1, 65_535, 960), (1, 2, 1_440), (1, 1, 1_280), (1, 3, 1_600)],
        );
        let expected = [
            (true, 100, 5_000),
            (false, 101, 5_160),
            (false, 104, 5_640),
            (false, 103, 5_480),
            (false, 105, 5_800),
        ];
        assert_eq!(relayed, expected.map(Some));
        let own = sender.next_header(8, 160, Instant::now());
        assert_eq!((own.marker, own.sequence, own.timestamp), (true, 106, 5_960));
    }

    #[test]
    fn own_packet_after_a_relay_pause_follows_the_clock() {
        let mut sender = Sender::new(7, 100, 5_000);
        let start = Instant::now();
        let relayed =
            sender.relay_header(&packet(1, 9, 9), 8, 160, start).expect("a new packet is relayed");
        let own = sender.next_header(8, 160, start + Duration::from_millis(120));
        assert_eq!(own.sequence, relayed.sequence + 1);
        assert_eq!(own.timestamp, relayed.timestamp + 960);
        assert!(own.marker);
    }

    #[test]
    fn relayed_stream_resumes_without_a_gap_after_hold() {
        let mut sender = Sender::new(7, 100, 5_000);
        let start = Instant::now();
        let before = sender
            .relay_header(&packet(1, 9, 1_440), 8, 160, start)
            .expect("a new packet is relayed");
        (0..500).for_each(|_| sender.skip_on_hold(160));
        let after_hold = start + Duration::from_secs(10);
        let after = sender
            .relay_header(&packet(1, 509, 81_440), 8, 160, after_hold)
            .expect("a new packet is relayed");
        assert_eq!(after.sequence, before.sequence + 1);
        assert_eq!(after.timestamp, before.timestamp + 501 * 160);
        assert!(after.marker);
    }

    #[test]
    fn relayed_stream_preserves_its_gap_after_a_stall() {
        let mut sender = Sender::new(7, 100, 5_000);
        let start = Instant::now();
        sender.relay_header(&packet(1, 9, 1_440), 8, 160, start);
        sender.skip(2_400);
        let after_stall = start + Duration::from_millis(320);
        let after = sender
            .relay_header(&packet(1, 25, 4_000), 8, 160, after_stall)
            .expect("a later packet is relayed");
        assert_eq!((after.sequence, after.timestamp), (116, 7_560));
    }

    #[test]
    fn an_event_does_not_stop_the_clock() {
        let mut sender = Sender::new(7, 100, 5_000);
        let start = Instant::now();
        sender.relay_header(&packet(1, 9, 1_440), 8, 160, start);
        for (n, sequence) in (1..=10).zip(10..) {
            let now = start + Duration::from_millis(20 * n);
            sender.relay_header(&packet(1, sequence, 1_600), 101, 0, now);
        }
        let now = start + Duration::from_millis(200);
        assert_eq!(sender.timestamp_at(now), Some(5_000 + 1_600));
    }

    #[test]
    fn omitted_packets_leave_no_gap() {
        let mut sender = Sender::new(7, 100, 5_000);
        let now = Instant::now();
        let mut relay = |sequence| {
            let meta = packet(1, sequence, u32::from(sequence) * 160);
            sender.relay_header(&meta, 8, 160, now).map(|header| header.sequence)
        };
        assert_eq!(relay(10), Some(100));
        let mut omitting = sender.clone();
        omitting.omit(&packet(1, 11, 1_760));
        omitting.omit(&packet(1, 13, 2_080));
        let after = omitting
            .relay_header(&packet(1, 14, 2_240), 8, 160, now)
            .expect("a later packet is relayed");
        assert_eq!((after.sequence, after.timestamp), (102, 5_640), "lost packet 12 leaves a gap");
        assert_eq!(
            omitting.relay_header(&packet(1, 10, 1_600), 8, 160, now),
            None,
            "a used sequence number is not relayed again"
        );
        sender.omit(&packet(2, 11, 0));
        assert_eq!(
            sender.next_header(8, 160, now).sequence,
            101,
            "other streams' omissions are ignored"
        );
    }

    #[test]
    fn a_new_source_continues_our_numbering() {
        let mut sender = Sender::new(7, 100, 5_000);
        let start = Instant::now();
        sender.next_header(8, 160, start);
        let first =
            sender.relay_header(&packet(1, 9, 9), 8, 160, start + Duration::from_millis(100));
        let first = first.expect("a new packet is relayed");
        assert_eq!((first.marker, first.sequence, first.timestamp), (true, 101, 5_800));
        let other =
            sender.relay_header(&packet(2, 700, 4), 8, 160, start + Duration::from_millis(120));
        let other = other.expect("a new packet is relayed");
        assert_eq!((other.marker, other.sequence, other.timestamp), (true, 102, 5_960));
        let jump =
            sender.relay_header(&packet(2, 40_000, 4), 8, 160, start + Duration::from_millis(140));
        assert_eq!(jump.map(|header| header.sequence), Some(103), "a jump counts as a new stream");
    }

    #[test]
    fn drops_packets_older_than_the_first_relayed() {
        let mut sender = Sender::new(7, 100, 5_000);
        let relayed = relay_all(&mut sender, &[(1, 10, 1_600), (1, 9, 1_440), (1, 11, 1_760)]);
        assert_eq!(relayed.iter().map(Option::is_some).collect::<Vec<_>>(), [true, false, true]);
    }

    #[test]
    fn a_long_stream_wraps_without_a_gap() {
        let mut sender = Sender::new(7, 100, 0);
        let start = Instant::now();
        for n in 0..200_000_u32 {
            let source = packet(1, (n & 0xFFFF) as u16, n.wrapping_mul(160));
            let header =
                sender.relay_header(&source, 8, 160, start).expect("a later packet is relayed");
            assert_eq!(header.sequence, (100 + n) as u16);
            assert_eq!(header.timestamp, n.wrapping_mul(160));
        }
    }
}
