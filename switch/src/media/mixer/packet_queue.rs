//! A leg's received audio, still encoded, in the order in which it was sent. Pure.
//!
//! The order comes from sequence numbers, so it survives timestamp jumps. Packets are cut into blocks
//! of a fixed capacity, so none needs an allocation.

use std::collections::VecDeque;

use yunling_switch_contract::Codec;

use super::packet_batch::{PacketMeta, PayloadKind};
use crate::media::g711;

/// The maximum number of samples in a block.
const BLOCK: usize = 160;
/// The number of blocks searched for a reordered packet's position.
const MAX_SEARCH: usize = 200;
/// A packet goes directly after its predecessor if their timestamps are this close (1.5 s).
const MAX_ADJACENT_GAP: i32 = 12_000;
/// A timestamp further back than this (8 s) is a restarted clock, not a reordered packet.
const MAX_REORDER_AGE: i32 = 64_000;

#[derive(Debug)]
pub(crate) struct PacketQueue {
    blocks: VecDeque<Block>,
    capacity: usize,
    /// The block that was removed last.
    popped: Option<Stamp>,
}

/// Up to 20 ms of one packet.
#[derive(Debug)]
pub(crate) struct Block {
    pub(crate) stamp: Stamp,
    /// The time that its packet was queued with, plus its offset in the packet.
    pub(crate) at: i64,
    codec: Codec,
    codes: [u8; BLOCK],
}

/// A block's position in its stream.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Stamp {
    ssrc: u32,
    sequence: u16,
    timestamp: u32,
    length: u16,
    packet_length: u16,
    /// Comfort noise or a telephone-event followed, so a gap after it is not loss.
    pub(crate) ends_spurt: bool,
}

/// The gap between two blocks. Lengths are in samples.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Gap {
    None,
    /// Packets are missing.
    Loss(i64),
    /// The peer sent no audio, or its timestamps jumped forward.
    Pause(i64),
    /// Another source, or timestamps that jumped back.
    Unknown,
}

impl Stamp {
    pub(crate) fn new(meta: &PacketMeta, length: usize) -> Self {
        let length = u16::try_from(length).unwrap_or(u16::MAX);
        let PacketMeta { ssrc, sequence, timestamp, .. } = *meta;
        Self { ssrc, sequence, timestamp, length, packet_length: length, ends_spurt: false }
    }

    pub(crate) fn length(&self) -> i64 {
        self.length.into()
    }

    /// Whether this is a reordered or duplicated packet, given the newest one.
    pub(crate) fn is_behind(&self, newest: &Self) -> bool {
        let (packets, samples) = self.since(newest);
        self.ssrc == newest.ssrc
            && usize::from(packets.unsigned_abs()) <= MAX_SEARCH
            && packets <= 0
            && (-MAX_REORDER_AGE..=0).contains(&samples)
    }

    /// Sequence numbers and samples since another block of the same source.
    pub(crate) fn since(&self, other: &Self) -> (i16, i32) {
        (
            self.sequence.wrapping_sub(other.sequence).cast_signed(),
            self.timestamp.wrapping_sub(other.timestamp).cast_signed(),
        )
    }

    pub(crate) fn gap_to(&self, next: &Self) -> Gap {
        let (packets, samples) = next.since(self);
        let gap = i64::from(samples) - self.length();
        let missing = i64::from(packets) - 1;
        if self.ssrc != next.ssrc || gap < 0 {
            Gap::Unknown
        } else if gap == 0 {
            Gap::None
        } else if !self.ends_spurt
            && gap <= missing * i64::from(self.packet_length.max(next.packet_length))
        {
            Gap::Loss(gap)
        } else {
            Gap::Pause(gap)
        }
    }
}

impl Block {
    pub(crate) fn samples(&self) -> impl ExactSizeIterator<Item = i16> {
        let linear = g711::decode_table(self.codec);
        self.codes[..usize::from(self.stamp.length)].iter().map(|code| linear[usize::from(*code)])
    }
}

impl PacketQueue {
    /// Creates a queue of at most `capacity` blocks. Audio that arrives while it is full is
    /// dropped.
    pub(crate) fn new(capacity: usize) -> Self {
        Self { blocks: VecDeque::new(), capacity, popped: None }
    }

    /// Queues a packet, unless it is a duplicate or its successor has been removed.
    pub(crate) fn push(&mut self, meta: &PacketMeta, payload: &[u8], at: i64) {
        let packet = Stamp::new(meta, payload.len());
        let PayloadKind::Audio(codec) = meta.kind else {
            let newest = self.blocks.back_mut().map(|block| &mut block.stamp);
            if let Some(newest) = newest.or(self.popped.as_mut()) {
                newest.ends_spurt |= packet.since(newest).0 > 0;
            }
            return;
        };
        let Some(index) = self.index_for(&packet) else { return };
        let space = self.capacity - self.blocks.len();
        for (block_index, chunk) in payload.chunks(BLOCK).take(space).enumerate() {
            let offset = (block_index * BLOCK) as u32;
            let timestamp = packet.timestamp.wrapping_add(offset);
            let stamp = Stamp { timestamp, length: chunk.len() as u16, ..packet };
            let mut codes = [0; BLOCK];
            codes[..chunk.len()].copy_from_slice(chunk);
            let block = Block { stamp, at: at + i64::from(offset), codec, codes };
            self.blocks.insert(index + block_index, block);
        }
    }

    fn index_for(&self, packet: &Stamp) -> Option<usize> {
        let end = self.blocks.len();
        let queued = self.blocks.iter().enumerate().map(|(at, block)| (at + 1, &block.stamp));
        let candidates =
            queued.rev().chain(self.popped.iter().map(|stamp| (0, stamp))).take(MAX_SEARCH);
        let mut index = end;
        for (after, other) in candidates.filter(|(_, other)| other.ssrc == packet.ssrc) {
            match packet.since(other) {
                (1.., 0..=MAX_ADJACENT_GAP) => return Some(after),
                (1.., _) => break,
                (0, _) => return (!packet.is_behind(other)).then_some(end),
                _ if packet.is_behind(other) => index = after.checked_sub(1)?,
                _ => {}
            }
        }
        Some(index)
    }

    pub(crate) fn blocks(&self) -> &VecDeque<Block> {
        &self.blocks
    }

    pub(crate) fn popped(&self) -> Option<&Stamp> {
        self.popped.as_ref()
    }

    pub(crate) fn pop(&mut self) {
        self.popped = self.blocks.pop_front().map(|block| block.stamp).or(self.popped);
    }

    /// The blocks from `index` up to the next pause or jump, each with its distance from the first.
    pub(crate) fn run(&self, index: usize) -> impl Iterator<Item = (i64, &Block)> {
        self.blocks.range(index..).scan((0, None::<Stamp>), |(distance, previous), block| {
            if let Some(previous) = previous.replace(block.stamp) {
                *distance += match previous.gap_to(&block.stamp) {
                    Gap::None => previous.length(),
                    Gap::Loss(gap) => previous.length() + gap,
                    Gap::Pause(_) | Gap::Unknown => return None,
                };
            }
            Some((*distance, block))
        })
    }

    /// Decodes the unbroken audio from `index` on, as far as it fits.
    pub(crate) fn peek<'a>(&self, index: usize, buffer: &'a mut [i16]) -> &'a [i16] {
        let mut filled = 0;
        for (distance, block) in self.run(index) {
            if distance != filled as i64 {
                break;
            }
            for (out, sample) in buffer[filled..].iter_mut().zip(block.samples()) {
                *out = sample;
                filled += 1;
            }
        }
        &buffer[..filled]
    }
}
