//! A shard's (media thread's) loop: waits for a time slot or a command, reads received packets and
//! sends due frames.
//!
//! Long because the loop and the sole owner of a shard's legs belong together.

pub(crate) mod affinity;
pub(crate) mod meter;
pub(crate) mod poll;
pub(crate) mod wheel;

use std::collections::HashMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use meter::Meter;
use poll::{MAX_READY, Poll};
use tokio::sync::mpsc;
use wheel::{SLOT_MS, Wheel};
use yunling_switch_contract::RecordingId;

use super::ended_leg::EndedLeg;
use super::handle::{Command, LegKey};
use super::leg::{DueFrame, Leg, SAMPLES_PER_MS};
use super::mixer::audio_routes::AudioRoutes;
use super::mixer::packet_batch::{ClockPair, PacketBatch, PayloadKind};
use super::mixer::relay::DATAGRAM_LEN;
use super::recordings::Recordings;
use super::transport::socket::{Port, RecvBuffers, now_in_samples};
use crate::fence::{Fence, Pause};
use crate::recording::RecorderSender;

/// The most slots that a shard with legs sleeps through, which bounds the time between socket
/// reads.
const MAX_SLEEP_SLOTS: u64 = 5;

/// A shard that is further behind than this does not catch up, because the burst would overflow the
/// receivers' buffers.
const MAX_BEHIND: Duration = Duration::from_millis(200);

/// The most commands handled before the slots are served again.
const MAX_COMMAND_BATCH: usize = 256;

/// The most reads of one socket before the slots are served: about a second of packets.
const MAX_READS: usize = 6;

/// Enough reads to empty a socket's buffer.
const READS_TO_DRAIN: usize = 40;

/// A media thread's state.
pub(super) struct Shard {
    number: usize,
    queue: mpsc::Receiver<Command>,
    stop: Arc<AtomicBool>,
    /// The number of open legs, including ended ones whose handles still exist.
    legs: Arc<AtomicUsize>,
    poll: Poll,
    entries: Vec<Option<LegEntry>>,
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
        // A finished recording may still be waiting for space in the recorder's queue.
        if self.by_key.is_empty() && self.recordings.is_empty() {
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

    /// Handles a batch of commands. Returns true if more may be waiting.
    fn process_commands(&mut self) -> bool {
        for _ in 0..MAX_COMMAND_BATCH {
            let Ok(command) = self.queue.try_recv() else {
                return false;
            };
            self.handle_command(command);
        }
        true
    }

    fn handle_command(&mut self, command: Command) {
        match command {
            Command::Open(leg) => self.open(leg),
            Command::Connect(key, params, requested_at) => {
                let now = Instant::now();
                let mut first_period = None;
                let leg_index = self.with_leg(key, |leg| {
                    first_period = leg.connect(*params, requested_at, now).then(|| leg.period());
                });
                if let (Some(leg_index), Some(period)) = (leg_index, first_period) {
                    self.wheel.add(leg_index, self.schedule.next, period);
                }
            }
            Command::SetAudioSources(key, sources) => {
                let mut leg = None;
                if self.with_leg(key, |listener| leg = Some(listener.id().clone())).is_some()
                    && let Some(leg) = leg
                {
                    self.routes.set_sources(leg, sources);
                }
            }
            Command::Play(key, play, items, mode) => {
                if let Some(ended) = self.ended(key) {
                    ended.play(play);
                } else {
                    let leg_index = self.with_leg(key, |leg| leg.play(play, items, mode));
                    self.update_overlay(leg_index);
                }
            }
            Command::Stop(key, play) => {
                let leg_index = self.with_leg(key, |leg| leg.stop(play));
                self.update_overlay(leg_index);
            }
            Command::Record(recording, lease) => {
                self.drain_recorded(recording.id);
                self.recordings.start(*recording, lease, self.position());
                self.update_recordings();
            }
            Command::StopRecording(id) => {
                self.drain_recorded(id);
                self.recordings.end(id, self.position());
                self.update_recordings();
            }
            Command::AwaitDtmf(key, on) => {
                self.with_leg(key, |leg| leg.await_dtmf(on));
            }
            Command::Tap(key, taps) => {
                self.with_leg(key, |leg| leg.set_taps(taps));
            }
            Command::TapEarlyMedia(key, tap) => {
                self.with_leg(key, |leg| leg.tap_early_media(tap));
            }
            Command::InfoDtmf(key, dtmf) => {
                self.with_leg(key, |leg| leg.on_info_dtmf(dtmf));
            }
            Command::SendDtmf(key, digits) => {
                self.with_leg(key, |leg| leg.send_dtmf(&digits));
            }
            Command::WebRtc(key, webrtc) => {
                self.with_leg(key, |leg| leg.set_webrtc(webrtc));
            }
            Command::Close(key) => {
                if let Some(leg_index) = self.by_key.get(&key).copied() {
                    let is_tapped = matches!(&self.entries[leg_index as usize], Some(LegEntry::Live(leg)) if leg.has_early_tap());
                    if is_tapped || self.recordings.is_recording(leg_index) {
                        self.read_up_to(READS_TO_DRAIN, leg_index, Port::Rtp);
                    }
                    self.end(leg_index);
                    self.free_entry(key, leg_index);
                }
            }
        }
    }

    fn open(&mut self, leg: Box<Leg>) {
        let leg_index = self.free_indexes.pop().unwrap_or_else(|| {
            self.entries.push(None);
            u32::try_from(self.entries.len() - 1).expect("there are fewer legs than ports")
        });
        self.by_key.insert(leg.key(), leg_index);
        self.routes.add_leg(leg.id().clone(), leg_index);
        if !self.recordings.none_active() {
            self.update_recordings();
        }
        let watch_result = self.poll.watch(leg_index, &leg);
        self.entries[leg_index as usize] = Some(LegEntry::Live(leg));
        if let Err(error) = watch_result {
            tracing::error!(%error, "failed to poll a leg's sockets; ending the leg");
            self.end(leg_index);
        }
    }

    /// Reads the ready sockets, starting with the `ready` events of the last poll.
    fn receive(&mut self, mut ready: usize) {
        // Bounded, so that a flood cannot delay due frames.
        for _ in 0..=self.by_key.len() * 2 / MAX_READY {
            for index in 0..ready {
                let Some((leg_index, port)) = self.poll.socket(index) else { continue };
                self.read_up_to(MAX_READS, leg_index, port);
            }
            if ready < MAX_READY {
                break;
            }
            ready = self.poll.poll_more();
        }
    }

    fn read_up_to(&mut self, reads: usize, leg_index: u32, port: Port) {
        for _ in 0..reads {
            self.read(leg_index, port);
            if !self.recv_buffers.was_full() {
                break;
            }
        }
    }

    fn read(&mut self, leg_index: u32, port: Port) {
        let is_relayed = !self.routes.relay_listeners(leg_index).is_empty();
        self.batch.reset(
            is_relayed
                || self.routes.is_mixed(leg_index)
                || self.recordings.is_recording(leg_index),
        );
        let ok = catch_leg_panic(&mut self.entries, leg_index, |leg| {
            leg.receive(port, &mut self.recv_buffers, &mut self.batch, &mut self.meter);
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
    fn relay(&mut self, leg_index: u32) {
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

    /// Reads a recording's waiting packets, before it ends or its legs change.
    fn drain_recorded(&mut self, id: RecordingId) {
        for leg in self.recordings.legs(id) {
            if let Some(leg_index) = self.routes.index_of(&leg) {
                self.read_up_to(READS_TO_DRAIN, leg_index, Port::Rtp);
            }
        }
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
                    Some(period) => self.wheel.insert(leg_index, slot + period),
                    None if !ok => self.end(leg_index),
                    None => {}
                }
            }
        }
        self.due = legs;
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

    /// Runs `work` on a leg and returns its index. A panic ends the leg.
    fn with_leg(&mut self, key: LegKey, work: impl FnOnce(&mut Leg)) -> Option<u32> {
        let leg_index = self.by_key.get(&key).copied()?;
        if catch_leg_panic(&mut self.entries, leg_index, work) {
            Some(leg_index)
        } else {
            self.end(leg_index);
            None
        }
    }

    fn ended(&self, key: LegKey) -> Option<&EndedLeg> {
        match &self.entries[*self.by_key.get(&key)? as usize] {
            Some(LegEntry::Ended(ended)) => Some(ended),
            _ => None,
        }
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
