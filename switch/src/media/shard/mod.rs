//! A shard's (media thread's) loop: waits for a time slot or a command, reads received packets and
//! sends due frames.

pub(crate) mod affinity;
mod commands;
pub(crate) mod meter;
pub(crate) mod poll;
mod reading;
pub(crate) mod wheel;

use std::collections::HashMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use meter::Meter;
use poll::Poll;
use reading::ReadMode;
use tokio::sync::mpsc;
use wheel::{SLOT_MS, Wheel};

use super::ended_leg::EndedLeg;
use super::handle::{Command, LegKey};
use super::leg::{DueFrame, Leg, SAMPLES_PER_MS};
use super::mixer::audio_routes::AudioRoutes;
use super::mixer::packet_batch::{PacketBatch, PayloadKind};
use super::mixer::relay::DATAGRAM_LEN;
use super::recordings::Recordings;
use super::transport::socket::{RecvBuffers, now_in_samples};
use crate::fence::{Fence, Pause};
use crate::recording::RecorderSender;

/// The most slots that a shard with legs sleeps through, which bounds the time between socket
/// reads, and the wait of a command that does not wake it.
const MAX_SLEEP_SLOTS: u64 = 5;

/// A shard that is further behind than this does not catch up, because the burst would overflow the
/// receivers' buffers.
const MAX_BEHIND: Duration = Duration::from_millis(200);

/// A media thread's state.
pub(super) struct Shard {
    number: usize,
    queue: mpsc::Receiver<Command>,
    stop: Arc<AtomicBool>,
    /// The number of open legs, including ended ones whose handles still exist.
    legs: Arc<AtomicUsize>,
    poll: Poll,
    entries: Vec<Option<LegEntry>>,
    /// Indexed like `entries`.
    read_modes: Vec<ReadMode>,
    /// Legs whose review is due, or that may have gained a listener.
    to_review: Vec<u32>,
    /// Every unhandled command was sent after this time, on the clock of the packets' arrivals.
    commands_since: u32,
    free_indexes: Vec<u32>,
    by_key: HashMap<LegKey, u32>,
    wheel: Wheel,
    schedule: Schedule,
    /// Scratch space for the legs due in a slot.
    due: Vec<u32>,
    recv_buffers: RecvBuffers,
    frame: Box<[u8; DATAGRAM_LEN]>,
    /// The packets from the latest socket read.
    batch: PacketBatch,
    routes: AudioRoutes,
    /// Scratch space for one leg's mix.
    mix: Vec<i32>,
    recordings: Recordings,
    /// How long a peer may be silent. Zero disables the check.
    silence_timeout: Duration,
    meter: Meter,
}

/// An entry in the shard's leg table.
enum LegEntry {
    Live(Box<Leg>),
    /// The leg has ended, but its handle still exists.
    Ended(EndedLeg),
}

/// The slots' due times, computed from a fixed start so that they do not drift.
struct Schedule {
    start: Instant,
    next: u64,
    /// The number of slots skipped so far.
    skipped: u64,
}

impl Schedule {
    fn due(&self, slot: u64) -> Instant {
        self.start + Duration::from_millis(slot * SLOT_MS)
    }

    /// The first sample of a slot on the shard's clock, which also counts skipped slots.
    fn position(&self, slot: u64) -> i64 {
        ((slot + self.skipped) * SLOT_MS * u64::from(SAMPLES_PER_MS)).cast_signed()
    }

    /// The position of an instant on the shard's clock.
    fn position_at(&self, now: Instant) -> i64 {
        let elapsed_us = now.saturating_duration_since(self.start).as_micros();
        let samples = elapsed_us * u128::from(SAMPLES_PER_MS) / 1_000;
        self.position(0) + samples as i64
    }

    /// Shifts the schedule if it is too far behind. Returns the number of slots skipped.
    fn catch_up(&mut self, now: Instant) -> u64 {
        let behind = now.saturating_duration_since(self.due(self.next));
        if behind <= MAX_BEHIND {
            return 0;
        }
        let slots = u64::try_from(behind.as_millis()).unwrap_or(u64::MAX) / SLOT_MS;
        self.start += Duration::from_millis(slots * SLOT_MS);
        self.skipped += slots;
        slots
    }
}

impl Shard {
    /// Creates an empty shard. Call it on the shard's own thread.
    pub(super) fn new(
        number: usize,
        queue: mpsc::Receiver<Command>,
        poll: Poll,
        legs: Arc<AtomicUsize>,
        stop: Arc<AtomicBool>,
        recorder: RecorderSender,
        silence_timeout: Duration,
    ) -> Self {
        let now = Instant::now();
        Self {
            number,
            queue,
            stop,
            legs,
            poll,
            entries: Vec::new(),
            read_modes: Vec::new(),
            to_review: Vec::new(),
            commands_since: now_in_samples(),
            free_indexes: Vec::new(),
            by_key: HashMap::new(),
            wheel: Wheel::default(),
            schedule: Schedule { start: now, next: 0, skipped: 0 },
            due: Vec::new(),
            recv_buffers: RecvBuffers::new(),
            frame: Box::new([0; DATAGRAM_LEN]),
            batch: PacketBatch::default(),
            routes: AudioRoutes::default(),
            mix: Vec::new(),
            recordings: Recordings::new(recorder),
            silence_timeout,
            meter: Meter::new(number, now),
        }
    }

    /// Runs until the plane is closed, then ends every leg.
    pub(super) fn run(mut self, fence: &Fence) {
        if catch_unwind(AssertUnwindSafe(|| self.serve(fence))).is_err() {
            // The panic hook has printed the location. New legs now go to the other shards.
            tracing::error!(shard = self.number, "a media thread panicked; ending its legs");
        }
        self.queue.close();
        while let Ok(command) = self.queue.try_recv() {
            self.handle_command(command);
        }
        for leg_index in self.by_key.values().copied().collect::<Vec<_>>() {
            self.end(leg_index);
        }
        self.recordings.end_all(self.position());
        self.legs.store(0, Ordering::Relaxed);
        self.recordings.drain();
    }

    fn serve(&mut self, fence: &Fence) {
        let mut last_pause = Pause::default();
        let mut has_more_commands = false;
        while !self.stop.load(Ordering::Acquire) {
            let ready = if has_more_commands { self.poll.poll_ready() } else { self.sleep() };
            let now = Instant::now();
            let pause = fence.observe(now);
            if std::mem::replace(&mut last_pause, pause) != pause {
                self.live_legs().for_each(|leg| leg.on_pause(pause));
            }
            has_more_commands = self.process_commands();
            self.receive(ready);
            self.send();
            if self.meter.is_due(now) {
                self.sweep();
                self.check_silence(now);
                self.meter.publish(now, self.by_key.len());
            }
        }
    }

    /// Sleeps until a leg is due, a packet needs relaying or a command arrives. Returns the number
    /// of ready sockets.
    fn sleep(&mut self) -> usize {
        // The count includes legs whose `Open` is still queued. A finished recording may still be
        // waiting for space in the recorder's queue.
        if self.legs.load(Ordering::Relaxed) == 0 && self.recordings.is_empty() {
            self.meter.publish(Instant::now(), 0);
            self.poll.sleep(None);
            // Nothing was due while idle, so restart the schedule.
            self.schedule.start = Instant::now();
            self.schedule.next = 0;
            return 0;
        }
        let due = self.schedule.due(self.wheel.next_busy(self.schedule.next, MAX_SLEEP_SLOTS));
        if self.routes.has_relays() {
            return self.poll.sleep_for_packets(due);
        }
        self.poll.sleep(Some(due));
        self.poll.poll_ready()
    }

    /// The current position on the shard's clock.
    fn position(&self) -> i64 {
        self.schedule.position_at(Instant::now())
    }

    /// Mixes a leg's sources for the due frame. Returns false if the leg does not hear a mix.
    fn mix(&mut self, leg_index: u32, slot: u64) -> bool {
        let sources = self.routes.mix_sources(leg_index);
        let Some(Some(LegEntry::Live(leg))) = self.entries.get(leg_index as usize) else {
            return false;
        };
        if sources.is_empty() && !leg.has_overlay() {
            return false;
        }
        self.mix.clear();
        self.mix.resize(leg.frame_samples(), 0);
        let position = self.schedule.position(slot);
        let failed = sources.iter().copied().find(|source| {
            !catch_leg_panic(&mut self.entries, *source, |leg| leg.add_to(position, &mut self.mix))
        });
        if let Some(source) = failed {
            self.end(source);
        }
        true
    }

    /// Call after a recording or one of its legs has started or ended.
    fn update_recordings(&mut self) {
        self.recordings.resolve_legs(|leg| self.routes.index_of(leg), self.position());
    }

    /// Updates the routes after a leg's overlay may have started or ended.
    fn update_overlay(&mut self, leg_index: Option<u32>) {
        let Some(leg_index) = leg_index else { return };
        if let Some(Some(LegEntry::Live(leg))) = self.entries.get(leg_index as usize) {
            self.routes.set_overlay(leg_index, leg.has_overlay());
        }
    }

    /// Serves the slots that are due.
    fn send(&mut self) {
        let now = Instant::now();
        let newly_skipped = self.schedule.catch_up(now);
        if newly_skipped > 0 {
            self.meter.count_skipped(newly_skipped * SLOT_MS);
        }
        let mut legs = std::mem::take(&mut self.due);
        while self.schedule.due(self.schedule.next) <= now {
            let slot = self.schedule.next;
            self.schedule.next += 1;
            let (at, skipped) = (self.schedule.due(slot), self.schedule.skipped);
            self.wheel.take(slot, &mut legs);
            for leg_index in legs.drain(..) {
                let due = DueFrame {
                    at,
                    skipped_slots: skipped,
                    is_relayed: self.routes.has_relay_source(leg_index),
                };
                let (mut period, mut dtmf) = (None, None);
                let is_mixed = self.mix(leg_index, slot);
                let background = is_mixed.then_some(&mut self.mix[..]);
                let ok = catch_leg_panic(&mut self.entries, leg_index, |leg| {
                    leg.send_frame(due, background, &mut self.frame, &mut self.meter);
                    period = Some(leg.period());
                    dtmf = leg.next_info_dtmf(self.schedule.position(slot) as u32);
                });
                if let Some(dtmf_packet) = dtmf {
                    self.batch.reset(true);
                    self.batch.push(&dtmf_packet.packet(), PayloadKind::Event, now_in_samples());
                    self.relay(leg_index);
                }
                if is_mixed {
                    self.update_overlay(Some(leg_index));
                }
                match period {
                    Some(period) => {
                        self.wheel.insert(leg_index, slot + period);
                        if reading::is_review_due(leg_index, slot, period) {
                            self.to_review.push(leg_index);
                        }
                    }
                    None if !ok => self.end(leg_index),
                    None => {}
                }
            }
        }
        self.due = legs;
        // After the frames, so that reading does not disturb their spacing.
        self.review_legs();
        self.recordings.advance(self.schedule.position_at(now), newly_skipped > 0);
    }

    /// Ends the legs whose commands were lost, and frees those whose handle was dropped.
    fn sweep(&mut self) {
        for leg_index in 0..self.entries.len() {
            if let Some(LegEntry::Live(leg)) = &self.entries[leg_index]
                && leg.is_abandoned()
            {
                self.end(leg_index as u32);
            }
            if let Some(LegEntry::Ended(ended)) = &self.entries[leg_index]
                && ended.sweep()
            {
                self.free_entry(ended.key(), leg_index as u32);
            }
        }
    }

    fn check_silence(&mut self, now: Instant) {
        let timeout = self.silence_timeout;
        if !timeout.is_zero() {
            self.live_legs().for_each(|leg| leg.check_silence(timeout, now));
        }
    }

    fn live_legs(&mut self) -> impl Iterator<Item = &mut Leg> {
        self.entries.iter_mut().filter_map(|entry| match entry {
            Some(LegEntry::Live(leg)) => Some(&mut **leg),
            _ => None,
        })
    }

    /// Ends a leg. Its entry remains until its handle is dropped.
    fn end(&mut self, leg_index: u32) {
        match self.entries[leg_index as usize].take() {
            Some(LegEntry::Live(mut leg)) => {
                self.wheel.remove(leg_index);
                self.routes.remove_leg(leg.id(), leg_index);
                if !self.recordings.none_active() {
                    self.update_recordings();
                }
                if catch_unwind(AssertUnwindSafe(|| leg.end())).is_err() {
                    tracing::error!(shard = self.number, "a leg's media panicked while closing");
                }
                self.entries[leg_index as usize] = Some(LegEntry::Ended(leg.into_ended()));
            }
            other => self.entries[leg_index as usize] = other,
        }
    }

    fn free_entry(&mut self, key: LegKey, leg_index: u32) {
        self.by_key.remove(&key);
        self.entries[leg_index as usize] = None;
        self.free_indexes.push(leg_index);
        self.legs.fetch_sub(1, Ordering::Relaxed);
    }
}

/// Runs `work` on a leg if it is live. Returns false if it panicked.
fn catch_leg_panic(
    entries: &mut [Option<LegEntry>],
    leg_index: u32,
    work: impl FnOnce(&mut Leg),
) -> bool {
    match entries.get_mut(leg_index as usize) {
        Some(Some(LegEntry::Live(leg))) => catch_unwind(AssertUnwindSafe(|| work(leg))).is_ok(),
        _ => true,
    }
}
