//! Reads the legs' sockets, and delivers their packets.
//!
//! The packets of a leg that only plays are needed for little more than statistics. Its connected
//! socket is therefore not polled, and several packets are read with each system call.

use super::poll::MAX_READY;
use super::wheel::SLOT_MS;
use super::{LegEntry, Shard, catch_leg_panic};
use crate::media::mixer::packet_batch::ClockPair;
use crate::media::transport::socket::{SocketKind, now_in_samples};

/// The most reads of one socket before the slots are served: about a second of packets.
const MAX_READS: usize = 6;

/// Enough reads to empty a socket's buffer.
const READS_TO_DRAIN: usize = 40;

/// The time between reviews of a leg's [`ReadMode`], and so between deferred reads.
const REVIEW_SLOTS: u64 = 100 / SLOT_MS;

/// How a leg's connected socket is read. Its other sockets are always polled.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ReadMode {
    /// It has not been opened yet.
    Pending,
    /// It could not be opened.
    Unavailable,
    Polled,
    Deferred,
}

/// Whether a leg is reviewed after its frame in `slot`. The legs of a slot take turns.
pub(super) fn is_review_due(leg_index: u32, slot: u64, period: u64) -> bool {
    (slot / period + u64::from(leg_index)).is_multiple_of(REVIEW_SLOTS / period)
}

impl Shard {
    /// Reads the ready sockets, starting with the `ready` events of the last poll.
    pub(super) fn receive(&mut self, mut ready: usize) {
        // Bounded, so that a flood cannot delay due frames.
        for _ in 0..=self.by_key.len() * 2 / MAX_READY {
            for index in 0..ready {
                let Some((leg_index, kind)) = self.poll.socket(index) else { continue };
                self.read_up_to(MAX_READS, leg_index, kind);
            }
            if ready < MAX_READY {
                break;
            }
            ready = self.poll.poll_more();
        }
    }

    pub(super) fn review_legs(&mut self) {
        while let Some(leg_index) = self.to_review.pop() {
            self.review(leg_index);
        }
    }

    /// Reads a leg's deferred packets, and chooses how its next ones are read.
    fn review(&mut self, leg_index: u32) {
        self.read_deferred(leg_index);
        let is_heard = self.is_heard(leg_index);
        let Some(LegEntry::Live(leg)) = &mut self.entries[leg_index as usize] else { return };
        let mode = &mut self.read_modes[leg_index as usize];
        if *mode == ReadMode::Pending {
            let Some(is_open) = leg.connect_socket() else { return };
            *mode = if is_open { ReadMode::Deferred } else { ReadMode::Unavailable };
        }
        let result = match (*mode, is_heard || leg.is_listening()) {
            (ReadMode::Deferred, true) => {
                *mode = ReadMode::Polled;
                self.poll.watch(leg_index, leg, SocketKind::Connected)
            }
            (ReadMode::Polled, false) => {
                *mode = ReadMode::Deferred;
                self.poll.unwatch(leg, SocketKind::Connected)
            }
            _ => Ok(()),
        };
        self.end_if_unpolled(leg_index, result);
    }

    pub(super) fn end_if_unpolled(&mut self, leg_index: u32, result: nix::Result<()>) {
        if let Err(error) = result {
            tracing::error!(%error, "failed to poll a leg's sockets; ending the leg");
            self.end(leg_index);
        }
    }

    pub(super) fn read_deferred(&mut self, leg_index: u32) {
        if self.read_modes[leg_index as usize] == ReadMode::Deferred {
            self.read_up_to(READS_TO_DRAIN, leg_index, SocketKind::Connected);
        }
    }

    /// Reads all of a leg's waiting RTP.
    pub(super) fn drain(&mut self, leg_index: u32) {
        self.read_up_to(READS_TO_DRAIN, leg_index, SocketKind::Rtp);
        self.read_up_to(READS_TO_DRAIN, leg_index, SocketKind::Connected);
    }

    /// Whether another leg or a recording gets this leg's audio.
    fn is_heard(&self, leg_index: u32) -> bool {
        !self.routes.relay_listeners(leg_index).is_empty()
            || self.routes.is_mixed(leg_index)
            || self.recordings.is_recording(leg_index)
    }

    fn read_up_to(&mut self, reads: usize, leg_index: u32, kind: SocketKind) {
        for _ in 0..reads {
            self.read(leg_index, kind);
            if !self.recv_buffers.may_have_more() {
                break;
            }
        }
    }

    fn read(&mut self, leg_index: u32, kind: SocketKind) {
        self.batch.reset(self.is_heard(leg_index));
        if kind == SocketKind::Connected
            && self.read_modes[leg_index as usize] == ReadMode::Deferred
        {
            // A new listener must not hear what was said before it joined.
            self.batch.skip_before(self.commands_since);
        }
        let ok = catch_leg_panic(&mut self.entries, leg_index, |leg| {
            leg.receive(kind, &mut self.recv_buffers, &mut self.batch, &mut self.meter);
        });
        if !ok {
            self.end(leg_index);
        } else if !self.batch.is_empty() {
            self.distribute(leg_index);
        }
    }

    /// Delivers a leg's received packets to its listeners and recordings.
    fn distribute(&mut self, leg_index: u32) {
        let is_mixed = self.routes.is_mixed(leg_index);
        if is_mixed || self.recordings.is_recording(leg_index) {
            let now = ClockPair { position: self.position(), kernel_time: now_in_samples() };
            self.recordings.write(leg_index, &self.batch, now);
            if is_mixed
                && !catch_leg_panic(&mut self.entries, leg_index, |leg| {
                    leg.buffer_for_mix(&self.batch, now)
                })
            {
                self.end(leg_index);
                return;
            }
        }
        let has_info_dtmf =
            |entry: &LegEntry| matches!(entry, LegEntry::Live(leg) if leg.has_info_dtmf());
        if !self.entries[leg_index as usize].as_ref().is_some_and(has_info_dtmf) {
            self.relay(leg_index);
        }
    }

    /// Relays the batch to the leg's direct listeners, and its DTMF to listeners that hear a mix.
    pub(super) fn relay(&mut self, leg_index: u32) {
        for index in 0..self.routes.relay_listeners(leg_index).len() {
            let listener = self.routes.relay_listeners(leg_index)[index];
            if !self.relay_to(listener, false) {
                break;
            }
        }
        if self.batch.has_dtmf() {
            for listener in self.routes.mix_listeners(leg_index) {
                self.relay_to(listener, true);
            }
        }
    }

    fn relay_to(&mut self, listener: u32, dtmf_only: bool) -> bool {
        let ok = catch_leg_panic(&mut self.entries, listener, |leg| {
            leg.forward(&self.batch, dtmf_only, &mut self.frame, &mut self.meter);
        });
        if !ok {
            self.end(listener);
        }
        ok
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::media::shard::wheel;

    #[test]
    fn every_packet_time_is_reviewed_within_the_interval() {
        for period in [10, 20, 30, 40, 50, 60].map(wheel::period) {
            let slots = (0..100).map(|frame| 7 + frame * period);
            let due: Vec<_> = slots.filter(|slot| is_review_due(3, *slot, period)).collect();
            let gaps = REVIEW_SLOTS / 2..=REVIEW_SLOTS;
            assert!(
                due.len() > 1 && due.windows(2).all(|pair| gaps.contains(&(pair[1] - pair[0])))
            );
        }
    }
}
