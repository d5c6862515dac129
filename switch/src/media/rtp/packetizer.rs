//! Cuts relayed G.711 into the packet length that the listener negotiated, without decoding it.
//! Pure.
//!
//! Frames lie on a grid of timestamps and are numbered by their position in it, so loss and
//! reordering reach the listener unchanged. A frame is sent as soon as it is complete.

use yunling_switch_contract::Codec;

use crate::media::mixer::packet_batch::{PacketMeta, PayloadKind};
use crate::media::mixer::packet_queue::{Gap, Stamp};

/// The longest frame, 60 ms.
const MAX_FRAME: usize = 480;
/// An incomplete frame waits until the stream is 80 ms past it, and is then sent padded with
/// silence.
const MAX_WAIT: i64 = 640;
/// The maximum number of incomplete frames.
const MAX_OPEN: usize = 8;

/// Receives each frame, as a packet of a stream with its own SSRC and sequence numbers.
pub(crate) type Emit<'a> = &'a mut dyn FnMut(&PacketMeta, &[u8]);

#[derive(Debug, Default)]
pub(crate) struct Packetizer {
    grid: Option<Grid>,
    /// Incomplete frames, oldest first.
    open_frames: Vec<Frame>,
    /// The sequence number of the grid's first frame.
    sequence: u16,
}

/// One talk spurt.
#[derive(Debug)]
struct Grid {
    ssrc: u32,
    codec: Codec,
    frame_samples: usize,
    /// The first packet's timestamp and marker.
    origin: (u32, bool),
    /// The newest packet, and its distance from the origin.
    newest: (Stamp, i64),
    /// Bit n is set if the nth packet before the newest has arrived.
    seen: u64,
    /// Frames before this one are closed.
    first_open: i64,
    /// One more than the highest frame index emitted.
    frames: i64,
}

#[derive(Debug)]
struct Frame {
    index: i64,
    filled: usize,
    codes: [u8; MAX_FRAME],
}

impl Packetizer {
    /// Whether a talk spurt is being repacketised. If so, all its packets must be pushed, whatever
    /// their length.
    pub(crate) fn is_active(&self) -> bool {
        self.grid.is_some()
    }

    /// Takes an audio packet, and emits the frames of `frame_samples` samples that it completes.
    pub(crate) fn push(
        &mut self,
        meta: &PacketMeta,
        mut payload: &[u8],
        frame_samples: usize,
        emit: Emit<'_>,
    ) {
        let PayloadKind::Audio(codec) = meta.kind else { return };
        let stamp = Stamp::new(meta, payload.len());
        let continues = |grid: &Grid| {
            let newest = &grid.newest.0;
            (grid.ssrc, grid.codec, grid.frame_samples) == (meta.ssrc, codec, frame_samples)
                && (stamp.is_behind(newest)
                    || matches!(newest.gap_to(&stamp), Gap::None | Gap::Loss(_)))
        };
        if !self.grid.as_ref().is_some_and(continues) {
            self.flush(emit);
        }
        let grid = self.grid.get_or_insert(Grid {
            ssrc: meta.ssrc,
            codec,
            frame_samples,
            origin: (meta.timestamp, meta.marker),
            newest: (stamp, 0),
            seen: 0,
            first_open: 0,
            frames: 0,
        });
        let Some(mut position) = grid.locate(stamp) else { return };
        let length = frame_samples as i64;
        while let Some(oldest) = self.open_frames.first()
            && ((oldest.index + 1) * length + MAX_WAIT <= position
                || self.open_frames.len() >= MAX_OPEN)
        {
            grid.first_open = oldest.index + 1;
            grid.emit(self.sequence, oldest.index, &oldest.codes, emit);
            self.open_frames.remove(0);
        }
        while !payload.is_empty() {
            let (index, offset) =
                (position.div_euclid(length), position.rem_euclid(length) as usize);
            let chunk;
            (chunk, payload) = payload.split_at(payload.len().min(frame_samples - offset));
            position += chunk.len() as i64;
            if index < grid.first_open {
                continue;
            }
            let at = self
                .open_frames
                .binary_search_by_key(&index, |frame| frame.index)
                .unwrap_or_else(|at| {
                    self.open_frames
                        .insert(at, Frame { index, filled: 0, codes: [codec.silence(); _] });
                    at
                });
            let frame = &mut self.open_frames[at];
            frame.codes[offset..][..chunk.len()].copy_from_slice(chunk);
            frame.filled += chunk.len();
            if frame.filled >= frame_samples {
                grid.emit(self.sequence, index, &frame.codes, emit);
                self.open_frames.remove(at);
            }
        }
    }

    /// Notes a packet without audio, so that the next gap is not treated as loss.
    pub(crate) fn pause(&mut self) {
        if let Some(grid) = &mut self.grid {
            grid.newest.0.ends_spurt = true;
        }
    }

    /// Ends the talk spurt, and emits its incomplete frames padded with silence.
    pub(crate) fn flush(&mut self, emit: Emit<'_>) {
        let Some(mut grid) = self.grid.take() else { return };
        for frame in self.open_frames.drain(..) {
            grid.emit(self.sequence, frame.index, &frame.codes, emit);
        }
        self.sequence = self.sequence.wrapping_add(grid.frames as u16);
    }
}

impl Grid {
    /// Records a packet and returns its distance from the origin, or `None` for a duplicate.
    fn locate(&mut self, stamp: Stamp) -> Option<i64> {
        let (packets, samples) = stamp.since(&self.newest.0);
        let position = self.newest.1 + i64::from(samples);
        let packets = u32::from(packets.unsigned_abs());
        if stamp.is_behind(&self.newest.0) {
            let bit = 1_u64.checked_shl(packets).filter(|bit| self.seen & bit == 0)?;
            self.seen |= bit;
        } else {
            self.seen = self.seen.unbounded_shl(packets) | 1;
            self.newest = (stamp, position);
        }
        Some(position)
    }

    fn emit(&mut self, first_sequence: u16, index: i64, codes: &[u8], emit: Emit<'_>) {
        self.frames = self.frames.max(index + 1);
        let (origin, marker) = self.origin;
        // Both numbers wrap.
        let sequence = first_sequence.wrapping_add(index as u16);
        let timestamp = origin.wrapping_add((index * self.frame_samples as i64) as u32);
        let mut meta = PacketMeta::audio(self.codec, !self.ssrc, sequence, timestamp);
        meta.marker = marker && index == 0;
        emit(&meta, &codes[..self.frame_samples]);
    }
}
