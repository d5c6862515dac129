//! A batch of packets just received on one leg, for delivery to its listeners. Each shard reuses
//! one batch, so packets need no allocation once it has grown.

use std::ops::Range;

use yunling_switch_contract::Codec;

use crate::media::rtp::header::Packet;

/// The packets from one socket read.
#[derive(Debug, Default)]
pub(crate) struct PacketBatch {
    /// Whether the packets have a consumer. If not, they are not stored.
    is_wanted: bool,
    /// Packets that arrived before this are not stored either.
    wanted_from: Option<u32>,
    packets: Vec<PacketMeta>,
    bytes: Vec<u8>,
}

/// A packet's header fields, payload kind and arrival time.
#[derive(Debug, Clone)]
pub(crate) struct PacketMeta {
    pub(crate) kind: PayloadKind,
    pub(crate) marker: bool,
    pub(crate) sequence: u16,
    pub(crate) timestamp: u32,
    pub(crate) ssrc: u32,
    /// The kernel's arrival time, in samples. Only differences are meaningful.
    pub(crate) arrived: u32,
    payload: Range<usize>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PayloadKind {
    Audio(Codec),
    /// A telephone-event (RFC 4733).
    Event,
    /// Comfort noise, or a payload type that was not negotiated. It is not forwarded.
    Other,
}

/// The current time on the shard's clock and on the kernel clock that timestamps packets.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ClockPair {
    pub(crate) position: i64,
    /// In the unit of [`PacketMeta::arrived`].
    pub(crate) kernel_time: u32,
}

/// A packet that appears older than this (2 s) indicates a step in the kernel's clock.
const MAX_PACKET_AGE: u32 = 16_000;

impl ClockPair {
    /// The position at which a packet arrived, however late the shard read it.
    pub(crate) fn arrival(self, meta: &PacketMeta) -> i64 {
        let waited = self.kernel_time.wrapping_sub(meta.arrived);
        self.position - if waited > MAX_PACKET_AGE { 0 } else { i64::from(waited) }
    }
}

impl PacketMeta {
    /// Creates the metadata for locally generated audio.
    pub(crate) fn audio(codec: Codec, ssrc: u32, sequence: u16, timestamp: u32) -> Self {
        let kind = PayloadKind::Audio(codec);
        Self { kind, marker: false, sequence, timestamp, ssrc, arrived: 0, payload: 0..0 }
    }
}

#[cfg(test)]
impl PacketMeta {
    /// Creates the metadata for an A-law packet.
    pub(crate) fn for_test(ssrc: u32, sequence: u16, timestamp: u32) -> Self {
        Self::audio(Codec::Pcma, ssrc, sequence, timestamp)
    }
}

impl PacketBatch {
    /// Clears the batch before a read.
    pub(crate) fn reset(&mut self, is_wanted: bool) {
        self.is_wanted = is_wanted;
        self.wanted_from = None;
        self.packets.clear();
        self.bytes.clear();
    }

    /// Stores this read's packets regardless of `reset`'s argument.
    pub(crate) fn set_wanted(&mut self) {
        self.is_wanted = true;
    }

    /// Omits this read's packets that arrived before a time, in the unit of [`PacketMeta::arrived`].
    pub(crate) fn skip_before(&mut self, time: u32) {
        self.wanted_from = Some(time);
    }

    /// Stores a packet if the batch is wanted. `arrived` is [`PacketMeta::arrived`].
    pub(crate) fn push(&mut self, packet: &Packet<'_>, kind: PayloadKind, arrived: u32) {
        let is_stale = |from| arrived.wrapping_sub(from).cast_signed() < 0;
        if !self.is_wanted || self.wanted_from.is_some_and(is_stale) {
            return;
        }
        let start = self.bytes.len();
        self.bytes.extend_from_slice(packet.payload);
        self.packets.push(PacketMeta {
            kind,
            marker: packet.marker,
            sequence: packet.sequence,
            timestamp: packet.timestamp,
            ssrc: packet.ssrc,
            arrived,
            payload: start..self.bytes.len(),
        });
    }

    /// Whether the batch contains a telephone-event.
    pub(crate) fn has_dtmf(&self) -> bool {
        self.packets.iter().any(|meta| meta.kind == PayloadKind::Event)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.packets.is_empty()
    }

    /// The packets and their payloads, in arrival order.
    pub(crate) fn packets(&self) -> impl Iterator<Item = (&PacketMeta, &[u8])> {
        self.packets.iter().map(|meta| (meta, &self.bytes[meta.payload.clone()]))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arrival_follows_the_kernel_timestamp() {
        let now = ClockPair { position: 50_000, kernel_time: 100 };
        let stamps =
            [(100, 50_000), (0, 49_900), (u32::MAX, 49_899), (101, 50_000), (20_000, 50_000)];
        for (arrived, at) in stamps {
            assert_eq!(
                now.arrival(&PacketMeta { arrived, ..PacketMeta::for_test(1, 1, 1) }),
                at,
                "{arrived}"
            );
        }
    }
}
