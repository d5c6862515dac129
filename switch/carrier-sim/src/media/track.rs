//! Reassembles received audio by sequence number and timestamp. A lost packet leaves a gap of the
//! exact length, and a late one is placed correctly within the reorder window.

use std::collections::BTreeMap;

use crate::media::g711::RATE_HZ;
use crate::media::rtp::Header;

/// How long the track waits for a missing packet: 100 ms.
const REORDER_WINDOW_SAMPLES: i64 = RATE_HZ as i64 / 10;
/// A jump of 10 minutes or more is a restart, not a pause.
const MAX_TIMESTAMP_JUMP: i64 = RATE_HZ as i64 * 600;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Counts {
    /// Packets received, excluding duplicates.
    pub(crate) packets: u64,
    pub(crate) duplicates: u64,
    /// Packets that arrived after their position was written.
    pub(crate) late: u64,
    /// Packets without a marker whose timestamp did not advance in step with their sequence number.
    pub(crate) timestamp_faults: u64,
    /// Stream restarts: a new SSRC, or an implausible timestamp.
    pub(crate) restarts: u64,
    /// Packets lost in earlier streams.
    lost_before: u64,
}

#[derive(Debug, Clone, Copy)]
struct Stream {
    ssrc: u32,
    first_sequence: i64,
    last_sequence: i64,
    last_timestamp: i64,
    last_samples: i64,
    /// The track position of extended timestamp 0.
    origin: i64,
    /// Packets of this stream, excluding duplicates.
    packets: u64,
    /// A bitmap of the last 64 sequence numbers received. Bit 0 is the newest.
    seen: u64,
}

/// One party's received audio.
#[derive(Debug, Default)]
pub(crate) struct Track {
    stream: Option<Stream>,
    written: i64,
    pending: BTreeMap<i64, Vec<i16>>,
    counts: Counts,
}

impl Track {
    /// Adds a packet; `samples` is empty for a telephone-event. Calls `write` with the audio that
    /// is now final, in order and without holes.
    pub(crate) fn put(&mut self, header: &Header, samples: &[i16], write: &mut impl FnMut(&[i16])) {
        let Some(stream) = self.update_stream(header) else {
            return;
        };
        let (sequence, timestamp) = extended(&stream, header);
        let mut stream = stream;
        stream.packets += 1;
        self.counts.packets += 1;
        if sequence > stream.last_sequence {
            let steps = sequence - stream.last_sequence;
            let is_consistent = timestamp - stream.last_timestamp == steps * stream.last_samples;
            if !is_consistent && !header.marker && !samples.is_empty() && stream.last_samples > 0 {
                self.counts.timestamp_faults += 1;
            }
            stream.last_sequence = sequence;
            stream.last_timestamp = timestamp;
            // An event's length is unknown here, so the next timestamp is not checked.
            stream.last_samples = samples.len() as i64;
        }
        let position = timestamp + stream.origin;
        self.stream = Some(stream);
        if !samples.is_empty() {
            if position < self.written {
                self.counts.late += 1;
            } else {
                self.pending.insert(position, samples.to_vec());
            }
        }
        self.write_ready(write);
    }

    /// Writes all pending audio.
    pub(crate) fn finish(&mut self, write: &mut impl FnMut(&[i16])) {
        while let Some((position, samples)) = self.pending.pop_first() {
            self.write_at(position, &samples, write);
        }
    }

    pub(crate) fn counts(&self) -> Counts {
        self.counts
    }

    /// Packets missing by sequence number.
    pub(crate) fn lost(&self) -> u64 {
        self.counts.lost_before + self.stream.as_ref().map_or(0, lost_packets)
    }

    /// Returns the stream state before this packet, restarted if needed, or `None` for a duplicate.
    fn update_stream(&mut self, header: &Header) -> Option<Stream> {
        if let Some(mut stream) = self.stream {
            let (sequence, timestamp) = extended(&stream, header);
            let plausible = (timestamp - stream.last_timestamp).abs() < MAX_TIMESTAMP_JUMP;
            if stream.ssrc == header.ssrc && plausible {
                let ahead = sequence - stream.last_sequence;
                let bit = match ahead {
                    1.. => {
                        stream.seen = u32::try_from(ahead)
                            .ok()
                            .and_then(|by| stream.seen.checked_shl(by))
                            .unwrap_or(0);
                        1
                    }
                    -63..=0 => 1 << -ahead,
                    _ => 0,
                };
                if stream.seen & bit != 0 {
                    self.counts.duplicates += 1;
                    return None;
                }
                stream.seen |= bit;
                stream.first_sequence = stream.first_sequence.min(sequence);
                return Some(stream);
            }
            self.counts.restarts += 1;
            self.counts.lost_before += lost_packets(&stream);
        }
        let end = self
            .pending
            .last_key_value()
            .map_or(self.written, |(position, samples)| position + samples.len() as i64);
        let (sequence, timestamp) = (i64::from(header.sequence), i64::from(header.timestamp));
        Some(Stream {
            ssrc: header.ssrc,
            first_sequence: sequence,
            last_sequence: sequence,
            last_timestamp: timestamp,
            last_samples: 0,
            origin: end - timestamp,
            packets: 0,
            seen: 1,
        })
    }

    fn write_ready(&mut self, write: &mut impl FnMut(&[i16])) {
        while let Some((&position, _)) = self.pending.first_key_value() {
            let newest = self.pending.last_key_value().map_or(position, |(&newest, _)| newest);
            if position > self.written && newest - self.written < REORDER_WINDOW_SAMPLES {
                return;
            }
            if let Some(samples) = self.pending.remove(&position) {
                self.write_at(position, &samples, write);
            }
        }
    }

    fn write_at(&mut self, position: i64, samples: &[i16], write: &mut impl FnMut(&[i16])) {
        const SILENCE: [i16; 800] = [0; 800];
        while self.written < position {
            let gap =
                usize::try_from(position - self.written).unwrap_or(usize::MAX).min(SILENCE.len());
            write(&SILENCE[..gap]);
            self.written += gap as i64;
        }
        // If a faulty sender's packets overlap, the first one wins.
        let overlap = usize::try_from(self.written - position).unwrap_or(0).min(samples.len());
        write(&samples[overlap..]);
        self.written += (samples.len() - overlap) as i64;
    }
}

/// Returns the extended (non-wrapping) sequence number and timestamp.
fn extended(stream: &Stream, header: &Header) -> (i64, i64) {
    let sequence_delta =
        i64::from(header.sequence.wrapping_sub(stream.last_sequence as u16) as i16);
    let timestamp_delta =
        i64::from(header.timestamp.wrapping_sub(stream.last_timestamp as u32) as i32);
    (stream.last_sequence + sequence_delta, stream.last_timestamp + timestamp_delta)
}

fn lost_packets(stream: &Stream) -> u64 {
    let expected = stream.last_sequence - stream.first_sequence + 1;
    u64::try_from(expected).unwrap_or(0).saturating_sub(stream.packets)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Packets as (sequence, timestamp, SSRC, value of its four samples); 0 for an event packet.
    fn run_track(packets: &[(u16, u32, u32, i16)]) -> (Vec<i16>, Track) {
        let (mut track, mut written) = (Track::default(), Vec::new());
        for &(sequence, timestamp, ssrc, value) in packets {
            let header = Header { marker: false, payload_type: 8, sequence, timestamp, ssrc };
            let samples: &[i16] = if value == 0 { &[] } else { &[value; 4] };
            track.put(&header, samples, &mut |samples| written.extend_from_slice(samples));
        }
        track.finish(&mut |samples| written.extend_from_slice(samples));
        (written, track)
    }

    fn frames(values: &[i16]) -> Vec<i16> {
        values.iter().flat_map(|&value| [value; 4]).collect()
    }

    #[test]
    fn orders_packets_and_fills_gaps() {
        const LAST: u32 = u32::MAX - 3;
        type Case<'a> = (&'a str, &'a [(u16, u32, u32, i16)], &'a [i16], u64);
        let cases: [Case; 7] = [
            ("in order", &[(1, 0, 9, 1), (2, 4, 9, 2), (3, 8, 9, 3)], &[1, 2, 3], 0),
            ("wrapping", &[(65_535, LAST, 9, 1), (0, 0, 9, 2), (1, 4, 9, 3)], &[1, 2, 3], 0),
            ("swapped", &[(1, 0, 9, 1), (3, 8, 9, 3), (2, 4, 9, 2)], &[1, 2, 3], 0),
            ("lost", &[(1, 0, 9, 1), (3, 8, 9, 3)], &[1, 0, 3], 1),
            ("twice", &[(1, 0, 9, 1), (1, 0, 9, 1), (2, 4, 9, 2)], &[1, 2], 0),
            ("a pause in sending", &[(1, 0, 9, 1), (2, 12, 9, 2)], &[1, 0, 0, 2], 0),
            (
                "another stream",
                &[(1, 0, 9, 1), (700, 50_000, 8, 2), (702, 50_008, 8, 3)],
                &[1, 2, 0, 3],
                1,
            ),
        ];
        for (name, packets, expected, lost) in cases {
            let (written, track) = run_track(packets);
            assert_eq!(written, frames(expected), "{name}");
            assert_eq!(track.lost(), lost, "{name}");
        }
    }

    #[test]
    fn counts_stream_faults() {
        let (_, track) =
            run_track(&[(1, 0, 9, 1), (1, 0, 9, 1), (2, 4, 9, 2), (3, 40, 9, 3), (4, 4, 9, 4)]);
        let expected =
            Counts { packets: 4, duplicates: 1, late: 1, timestamp_faults: 2, ..Counts::default() };
        assert_eq!(track.counts(), expected);
        let (written, track) = run_track(&[(1, 0, 9, 1), (2, 1 << 30, 9, 2)]);
        assert_eq!((written, track.counts().restarts), (frames(&[1, 2]), 1));
    }

    #[test]
    fn events_use_a_sequence_number_but_add_no_audio() {
        let (written, track) =
            run_track(&[(1, 0, 9, 1), (2, 4, 9, 0), (3, 4, 9, 0), (4, 12, 9, 2)]);
        assert_eq!(written, frames(&[1, 0, 0, 2]));
        assert_eq!((track.lost(), track.counts().timestamp_faults), (0, 0));
    }

    #[test]
    fn gives_up_on_a_packet_after_the_reorder_window() {
        let (mut track, mut written) = (Track::default(), Vec::new());
        let mut put = |sequence: u16| {
            let timestamp = u32::from(sequence) * 160;
            let header = Header { marker: false, payload_type: 8, sequence, timestamp, ssrc: 1 };
            track.put(&header, &[7; 160], &mut |samples| written.extend_from_slice(samples));
            written.len()
        };
        assert_eq!(put(0), 160);
        assert_eq!(put(2), 160, "packet 1 may still arrive");
        assert_eq!([put(3), put(4), put(5)], [160, 160, 160]);
        assert_eq!(put(6), 7 * 160, "packet 1 is treated as lost");
    }
}
