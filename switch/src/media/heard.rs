//! Packets of one leg, just taken, on their way to those who hear it. Made once for a shard: nothing
//! is allocated for a packet once it has grown to a batch.

use std::ops::Range;

use yunling_switch_contract::Codec;

use super::rtp::Packet;

/// What one reading of a socket brought.
#[derive(Debug, Default)]
pub(super) struct Heard {
    /// Somebody wants it.
    wanted: bool,
    said: Vec<Said>,
    bytes: Vec<u8>,
}

/// One packet.
#[derive(Debug, Clone)]
pub(super) struct Said {
    pub(super) what: What,
    pub(super) marker: bool,
    pub(super) sequence: u16,
    pub(super) timestamp: u32,
    pub(super) ssrc: u32,
    /// When the kernel got it, in samples; only differences mean anything.
    pub(super) arrived: u32,
    payload: Range<usize>,
}

/// What its payload is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum What {
    /// Samples.
    Audio(Codec),
    /// A key (RFC 4733).
    Event,
    /// Nothing that anybody hears: comfort noise, or what was not agreed on.
    Other,
}

/// The present on the shard's clock and on the kernel's, which stamps packets.
#[derive(Debug, Clone, Copy)]
pub(super) struct Now {
    pub(super) position: i64,
    /// In the unit of [`Said::arrived`].
    pub(super) arrived: u32,
}

/// A packet that seems older than this (2 s) shows that the kernel's clock was set.
const CLOCK_STEP: u32 = 16_000;

impl Now {
    /// The position at which a packet arrived, however late the shard read it.
    pub(super) fn arrival(self, said: &Said) -> i64 {
        let waited = self.arrived.wrapping_sub(said.arrived);
        self.position - if waited > CLOCK_STEP { 0 } else { i64::from(waited) }
    }
}

impl Said {
    /// The header of audio that is made here.
    pub(super) fn audio(codec: Codec, ssrc: u32, sequence: u16, timestamp: u32) -> Self {
        let what = What::Audio(codec);
        Self { what, marker: false, sequence, timestamp, ssrc, arrived: 0, payload: 0..0 }
    }
}

#[cfg(test)]
impl Said {
    /// A packet of 20 ms by its numbers.
    pub(super) fn for_test(ssrc: u32, sequence: u16, timestamp: u32) -> Self {
        Self::audio(Codec::Pcma, ssrc, sequence, timestamp)
    }
}

impl Heard {
    /// Before a reading: forgets the last one.
    pub(super) fn begin(&mut self, wanted: bool) {
        self.wanted = wanted;
        self.said.clear();
        self.bytes.clear();
    }

    /// Keeps the packets of this reading in any case.
    pub(super) fn want(&mut self) {
        self.wanted = true;
    }

    /// Keeps a packet, if anybody wants it; `arrived` is [`Said::arrived`].
    pub(super) fn keep(&mut self, packet: &Packet<'_>, what: What, arrived: u32) {
        if !self.wanted {
            return;
        }
        let from = self.bytes.len();
        self.bytes.extend_from_slice(packet.payload);
        self.said.push(Said {
            what,
            marker: packet.marker,
            sequence: packet.sequence,
            timestamp: packet.timestamp,
            ssrc: packet.ssrc,
            arrived,
            payload: from..self.bytes.len(),
        });
    }

    /// Whether a key is among it.
    pub(super) fn has_keys(&self) -> bool {
        self.said.iter().any(|said| said.what == What::Event)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.said.is_empty()
    }

    /// The packets and their payloads, in the order in which they came.
    pub(super) fn packets(&self) -> impl Iterator<Item = (&Said, &[u8])> {
        self.said.iter().map(|said| (said, &self.bytes[said.payload.clone()]))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_packet_arrived_when_it_was_stamped() {
        let now = Now { position: 50_000, arrived: 100 };
        let stamps =
            [(100, 50_000), (0, 49_900), (u32::MAX, 49_899), (101, 50_000), (20_000, 50_000)];
        for (arrived, at) in stamps {
            assert_eq!(now.arrival(&Said { arrived, ..Said::for_test(1, 1, 1) }), at, "{arrived}");
        }
    }
}
