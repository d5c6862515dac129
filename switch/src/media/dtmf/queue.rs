//! Turns queued DTMF digits, such as those received by SIP INFO, into telephone-event packets (RFC
//! 4733). Pure.

use std::collections::VecDeque;

use super::telephone_event;
use crate::media::rtp::header::Packet;

/// More digits than a person dials at once. Further ones are dropped.
const MAX_QUEUED: usize = 64;

/// A digit's length: 160 ms with 20 ms packets, which every detector accepts (ITU-T Q.24 requires
/// 40 ms).
const DIGIT_PACKETS: u16 = 8;

/// The end packet is sent three times, in case of loss (RFC 4733 §2.5.1.4).
const END_PACKETS: u16 = 3;

/// The pause between digits: 60 ms with 20 ms packets (ITU-T Q.24 requires 40 ms).
const PAUSE_PACKETS: u16 = 3;

/// The end bit, and the usual volume, -10 dBm0 (RFC 4733 §2.3).
const END_BIT: u8 = 0x80;
const VOLUME: u8 = 10;

/// DTMF digits waiting to be sent.
#[derive(Debug)]
pub(crate) struct DtmfQueue {
    /// Event codes. The first is being sent.
    waiting: VecDeque<u8>,
    /// The number of completed steps of the current digit.
    step: u16,
    /// The RTP timestamp of the current digit's start.
    timestamp: u32,
    sequence: u16,
    ssrc: u32,
}

/// A generated telephone-event packet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct DtmfPacket {
    marker: bool,
    sequence: u16,
    timestamp: u32,
    ssrc: u32,
    payload: [u8; 4],
}

impl DtmfPacket {
    /// Returns it in the form of a received packet.
    pub(crate) fn packet(&self) -> Packet<'_> {
        let Self { marker, sequence, timestamp, ssrc, .. } = *self;
        Packet { marker, payload_type: 0, sequence, timestamp, ssrc, payload: &self.payload }
    }
}

impl DtmfQueue {
    /// `ssrc` identifies the generated stream, and must differ from the peer's.
    pub(crate) fn new(ssrc: u32) -> Self {
        Self { waiting: VecDeque::new(), step: 0, timestamp: 0, sequence: 0, ssrc }
    }

    /// Whether a digit is being sent.
    pub(crate) fn is_active(&self) -> bool {
        !self.waiting.is_empty()
    }

    /// Queues a digit.
    pub(crate) fn push(&mut self, key: char) {
        if let Some(code) = telephone_event::code(key)
            && self.waiting.len() < MAX_QUEUED
        {
            self.waiting.push_back(code);
        }
    }

    /// Advances one step and returns its packet, if any. `timestamp` is the current time, and
    /// `samples` the length of a step.
    pub(crate) fn next(&mut self, timestamp: u32, samples: u16) -> Option<DtmfPacket> {
        let code = *self.waiting.front()?;
        if self.step == 0 {
            self.timestamp = timestamp;
        }
        self.step += 1;
        let step = self.step;
        if step >= DIGIT_PACKETS + END_PACKETS + PAUSE_PACKETS {
            self.waiting.pop_front();
            self.step = 0;
        }
        if step > DIGIT_PACKETS + END_PACKETS {
            return None;
        }
        self.sequence = self.sequence.wrapping_add(1);
        let end = if step > DIGIT_PACKETS { END_BIT } else { 0 };
        let [high, low] = step.min(DIGIT_PACKETS).saturating_mul(samples).to_be_bytes();
        Some(DtmfPacket {
            marker: step == 1,
            sequence: self.sequence,
            timestamp: self.timestamp,
            ssrc: self.ssrc,
            payload: [code, end | VOLUME, high, low],
        })
    }
}

#[cfg(test)]
mod tests {
    use super::super::telephone_event::TelephoneEvents;
    use super::*;

    #[test]
    fn each_digit_is_one_event_with_three_end_packets() {
        let mut queue = DtmfQueue::new(7);
        "1 19#".chars().for_each(|key| queue.push(key));
        let (mut keys, mut ends, mut events) = (String::new(), 0, TelephoneEvents::default());
        let mut steps = 0;
        while queue.is_active() {
            if let Some(dtmf) = queue.next(steps * 160, 160) {
                let packet = dtmf.packet();
                keys.extend(events.on_packet(packet.marker, packet.timestamp, packet.payload));
                ends += u32::from(packet.payload[1] & END_BIT != 0);
                assert_eq!(packet.ssrc, 7);
            }
            steps += 1;
        }
        assert_eq!((keys.as_str(), ends, steps), ("119#", 12, 4 * 14));
        assert_eq!(queue.next(0, 160), None);
    }

    #[test]
    fn the_queue_is_bounded() {
        let mut queue = DtmfQueue::new(7);
        (0..10_000).for_each(|_| queue.push('5'));
        assert_eq!(queue.waiting.len(), MAX_QUEUED);
    }
}
