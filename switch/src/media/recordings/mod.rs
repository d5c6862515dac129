//! A shard's recordings. Each receives its legs' packets as they arrive, and sends its audio to the
//! recorder once a second. Nothing here waits for the disk.
//!
//! An *owner* is the conversation that a leg belongs to.

pub(crate) mod stereo;
pub(crate) mod track;

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use stereo::{Chunk, StereoMixer};
use yunling_switch_contract::{LegId, Recording, RecordingId, SAMPLE_RATE_HZ};

use super::mixer::packet_batch::{ClockPair, PacketBatch};
use super::shard::affinity::ShardLease;
use crate::recording::{RecorderCommand, RecorderSender, RecordingOwner};

/// After a stall, the shard gets this many samples (50 ms) to read the packets that waited.
const CATCH_UP_SAMPLES: i64 = 400;

/// Chunks buffered per recording while the recorder's queue is full: half a minute. Beyond this,
/// the oldest is replaced by silence and counted as lost.
const MAX_PENDING_CHUNKS: usize = 30;

/// Chunks buffered per shard: 64 MiB plus their provisional ends. Beyond this, each recording retains only
/// its newest.
const MAX_PENDING_PER_SHARD: usize = 2_048;

/// How long a stopping shard waits for the recorder's queue, and how often it retries. A stalled
/// disk must not block the engine's shutdown.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(3);
const DRAIN_INTERVAL: Duration = Duration::from_millis(2);

pub(super) struct Recordings {
    link: RecorderSender,
    active: Vec<ActiveRecording>,
    /// Ended recordings that wait for space in the recorder's queue.
    ended: VecDeque<ActiveRecording>,
    /// For each leg index, the recordings that include the leg and its source number in each.
    by_leg: Vec<Vec<(usize, usize)>>,
    /// No chunk is due before this position.
    due: i64,
    is_catching_up: bool,
}

struct ActiveRecording {
    id: RecordingId,
    stereo: StereoMixer,
    /// Whether any of its legs existed. If so, the recording ends with the last of them.
    had_legs: bool,
    /// The start command, until it is sent to the recorder.
    begin_command: Option<RecorderCommand>,
    /// Dropped sample pairs before `pending`. They are written as silence, to keep the file in sync
    /// with the clock.
    skipped_pairs: u64,
    pending: VecDeque<Chunk>,
    lost_pairs: u64,
    /// Keeps the owner's legs on this shard.
    _lease: ShardLease,
}

impl Recordings {
    pub(super) fn new(link: RecorderSender) -> Self {
        Self {
            link,
            active: Vec::new(),
            ended: VecDeque::new(),
            by_leg: Vec::new(),
            due: 0,
            is_catching_up: false,
        }
    }

    /// Starts a recording, or changes its legs. Call [`Self::resolve_legs`] afterwards.
    pub(super) fn start(&mut self, recording: Recording, lease: ShardLease, now: i64) {
        let Recording { id, owner, leg, left, right, file } = recording;
        if let Some(active) = self.active.iter_mut().find(|active| active.id == id) {
            active.stereo.set_legs([left, right]);
            return;
        }
        let mut active = ActiveRecording {
            id,
            stereo: StereoMixer::new(now),
            had_legs: false,
            begin_command: Some(RecorderCommand::Start(id, RecordingOwner { owner, leg }, file)),
            skipped_pairs: 0,
            pending: VecDeque::new(),
            lost_pairs: 0,
            _lease: lease,
        };
        active.stereo.set_legs([left, right]);
        active.flush(&self.link);
        self.due = self.due.min(active.stereo.due());
        self.active.push(active);
    }

    /// Ends a recording. Call [`Self::resolve_legs`] afterwards.
    pub(super) fn end(&mut self, id: RecordingId, now: i64) {
        let Some(index) = self.active.iter().position(|active| active.id == id) else { return };
        let is_backlogged = self.is_backlogged();
        let mut active = self.active.swap_remove(index);
        active.advance(now, is_backlogged, &self.link);
        let last = active.stereo.finish(now);
        active.queue(last, is_backlogged);
        self.ended.push_back(active);
        self.flush_ended();
    }

    /// Resolves the recorded legs to their indexes. Ends recordings whose legs have all gone, so
    /// that a forgotten one cannot fill the disk with silence.
    pub(super) fn resolve_legs(&mut self, index_of: impl Fn(&LegId) -> Option<u32>, now: i64) {
        self.by_leg.iter_mut().for_each(Vec::clear);
        let mut index = 0;
        while let Some(active) = self.active.get_mut(index) {
            let mut has_legs = false;
            for (source, leg) in active.stereo.legs() {
                let Some(leg_index) = index_of(leg).map(|leg_index| leg_index as usize) else {
                    continue;
                };
                self.by_leg.resize_with(self.by_leg.len().max(leg_index + 1), Vec::new);
                self.by_leg[leg_index].push((index, source));
                has_legs = true;
            }
            if std::mem::replace(&mut active.had_legs, has_legs) && !has_legs {
                let id = active.id;
                self.end(id, now);
            } else {
                index += 1;
            }
        }
    }

    pub(super) fn end_all(&mut self, now: i64) {
        self.by_leg.clear();
        while let Some(active) = self.active.first() {
            self.end(active.id, now);
        }
    }

    /// Flushes the ended recordings, blocking for up to `DRAIN_TIMEOUT`. Only for a shard's
    /// shutdown.
    pub(super) fn drain(&mut self) {
        let deadline = Instant::now() + DRAIN_TIMEOUT;
        self.flush_ended();
        while !self.ended.is_empty() && Instant::now() < deadline {
            std::thread::sleep(DRAIN_INTERVAL);
            self.flush_ended();
        }
        if !self.ended.is_empty() {
            let recordings = self.ended.len();
            tracing::error!(
                recordings,
                "failed to finish recordings: the recorder's queue is full"
            );
        }
    }

    /// The legs of a recording.
    pub(super) fn legs(&self, id: RecordingId) -> Vec<LegId> {
        let legs = self
            .active
            .iter()
            .filter(|active| active.id == id)
            .flat_map(|active| active.stereo.legs());
        legs.map(|(_, leg)| leg.clone()).collect()
    }

    /// Whether this leg is being recorded.
    pub(super) fn is_recording(&self, leg_index: u32) -> bool {
        self.by_leg.get(leg_index as usize).is_some_and(|recordings| !recordings.is_empty())
    }

    /// Adds a leg's packets to its recordings.
    pub(super) fn write(&mut self, leg_index: u32, batch: &PacketBatch, now: ClockPair) {
        for (recording_index, source) in self.by_leg.get(leg_index as usize).into_iter().flatten() {
            for (meta, payload) in batch.packets() {
                self.active[*recording_index].stereo.write(
                    *source,
                    meta,
                    payload,
                    now.arrival(meta),
                );
            }
        }
    }

    /// Whether no recording is active or waiting to be flushed.
    pub(super) fn is_empty(&self) -> bool {
        self.active.is_empty() && self.ended.is_empty()
    }

    /// Whether no recording is active. Ended ones may still be waiting to be flushed.
    pub(super) fn none_active(&self) -> bool {
        self.active.is_empty()
    }

    /// Sends the due chunks to the recorder, unless the shard has just stalled.
    pub(super) fn advance(&mut self, now: i64, has_stalled: bool) {
        self.flush_ended();
        // Only once, so that repeated stalls cannot stop the recordings.
        if has_stalled && !self.active.is_empty() && !self.is_catching_up {
            (self.due, self.is_catching_up) = (now + CATCH_UP_SAMPLES, true);
        }
        if now < self.due {
            return;
        }
        let is_backlogged = self.is_backlogged();
        (self.due, self.is_catching_up) = (i64::MAX, false);
        for active in &mut self.active {
            active.advance(now, is_backlogged, &self.link);
            self.due = self.due.min(active.stereo.due());
        }
    }

    fn is_backlogged(&self) -> bool {
        let pending = |active: &ActiveRecording| active.pending.len();
        self.active.iter().chain(&self.ended).map(pending).sum::<usize>() >= MAX_PENDING_PER_SHARD
    }

    fn flush_ended(&mut self) {
        while let Some(active) = self.ended.front_mut() {
            if !active.flush(&self.link) {
                return;
            }
            let lost_ms = active.lost_pairs * 1_000 / u64::from(SAMPLE_RATE_HZ);
            if self.link.send(RecorderCommand::Finish(active.id, lost_ms)).is_err() {
                return;
            }
            self.ended.pop_front();
        }
    }
}

impl ActiveRecording {
    fn advance(&mut self, now: i64, is_backlogged: bool, link: &RecorderSender) {
        while let Some(chunk) = self.stereo.next_chunk(now) {
            self.queue(chunk, is_backlogged);
            self.flush(link);
        }
    }

    fn queue(&mut self, chunk: Chunk, is_backlogged: bool) {
        if let Some(previous) = self.pending.back_mut() {
            previous.drop_provisional_tail();
        }
        self.pending.push_back(chunk);
        let max = if is_backlogged { 1 } else { MAX_PENDING_CHUNKS };
        while self.pending.len() > max
            && let Some(oldest) = self.pending.pop_front()
        {
            let pairs = (oldest.settled / 2) as u64;
            self.skipped_pairs += pairs;
            self.lost_pairs += pairs;
        }
    }

    /// Sends everything pending to the recorder. Returns false if its queue fills first.
    fn flush(&mut self, link: &RecorderSender) -> bool {
        if let Some(begin) = self.begin_command.take()
            && let Err(begin) = link.send(begin)
        {
            self.begin_command = Some(begin);
            return false;
        }
        if self.skipped_pairs > 0 {
            if link.send(RecorderCommand::Silence(self.id, self.skipped_pairs)).is_err() {
                return false;
            }
            self.skipped_pairs = 0;
        }
        while let Some(Chunk { samples, settled }) = self.pending.pop_front() {
            if let Err(command) = link.send(RecorderCommand::Samples(self.id, samples, settled)) {
                if let RecorderCommand::Samples(_, samples, _) = command {
                    self.pending.push_front(Chunk { samples, settled });
                }
                return false;
            }
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::sync::mpsc::Receiver;

    use yunling_switch_contract::{Codec, ConversationHandle};

    use super::super::g711;
    use super::*;
    use crate::media::mixer::packet_batch::PayloadKind;
    use crate::media::rtp::header::Packet;
    use crate::media::shard::affinity::ShardAffinity;

    fn setup(capacity: usize) -> (Recordings, Receiver<RecorderCommand>) {
        let (link, commands) = RecorderSender::for_test(capacity);
        (Recordings::new(link), commands)
    }

    fn start(recordings: &mut Recordings, id: u64, legs: [&str; 2]) {
        let affinity = Arc::<ShardAffinity>::default();
        let lease = affinity.assign(ConversationHandle(1), || Some(0)).expect("a shard was chosen");
        let [left, right] = legs.map(|leg| vec![LegId::new(leg)]);
        let (owner, leg, file) = (ConversationHandle(1), LegId::new("a"), "a.wav".into());
        let recording = Recording { id: RecordingId(id), owner, leg, left, right, file };
        recordings.start(recording, lease, 0);
    }

    fn resolve_legs(recordings: &mut Recordings, present: &[&str]) {
        let index_of = |leg: &LegId| (0..).zip(present).find(|(_, name)| leg.as_str() == **name);
        recordings.resolve_legs(|leg| index_of(leg).map(|(leg_index, _)| leg_index), 0);
    }

    /// Sends a leg's packet `n`, whose sample code is the number of its second. Leg 1 has the
    /// opposite sign.
    fn send(recordings: &mut Recordings, leg_index: u32, n: u32, now: i64) {
        let payload = &[(n / 50 + 1) as u8 | (leg_index as u8) << 7; 160];
        let (sequence, timestamp) = (n as u16, n * 160);
        let packet =
            Packet { marker: false, payload_type: 8, sequence, timestamp, ssrc: 1, payload };
        let mut batch = PacketBatch::default();
        batch.reset(true);
        batch.push(&packet, PayloadKind::Audio(Codec::Pcma), 0);
        recordings.write(leg_index, &batch, ClockPair { position: now, kernel_time: 0 });
    }

    /// Sends this range of packets from legs `a` and `b`.
    fn send_audio(recordings: &mut Recordings, packets: std::ops::Range<u32>) {
        resolve_legs(recordings, &["a", "b"]);
        for n in packets {
            let now = i64::from(n) * 160;
            recordings.advance(now, false);
            (0..2).for_each(|leg_index| send(recordings, leg_index, n, now));
        }
    }

    /// The file, as the recorder would write it.
    #[derive(Default)]
    struct File {
        samples: Vec<i16>,
        settled: usize,
        lost_ms: Option<u64>,
    }

    impl File {
        fn read(&mut self, commands: &Receiver<RecorderCommand>) -> &mut Self {
            for command in commands.try_iter() {
                let (samples, settled) = match command {
                    RecorderCommand::Start(..) => {
                        assert!(self.samples.is_empty(), "no samples precede the start");
                        continue;
                    }
                    RecorderCommand::Samples(_, samples, settled) => (samples, settled),
                    RecorderCommand::Silence(_, pairs) => {
                        (vec![0; 2 * pairs as usize], 2 * pairs as usize)
                    }
                    RecorderCommand::Finish(_, lost) => {
                        self.lost_ms = Some(lost);
                        continue;
                    }
                };
                self.samples.truncate(self.settled);
                self.samples.extend(samples);
                self.settled += settled;
            }
            self
        }

        /// The code at the start of each second; 0 is silence.
        fn seconds(&self) -> Vec<u8> {
            assert!(
                self.samples.chunks(2).all(|block| block[1] == -block[0]),
                "channels are aligned"
            );
            let code = |sample| if sample == 0 { 0 } else { g711::encode(sample, Codec::Pcma) };
            self.samples.iter().step_by(16_000).map(|sample| code(*sample)).collect()
        }
    }

    #[test]
    fn a_disk_that_keeps_up_loses_nothing() {
        let (mut recordings, commands) = setup(1_000);
        start(&mut recordings, 1, ["a", "b"]);
        send_audio(&mut recordings, 0..1_000);
        recordings.end(RecordingId(1), 20 * 8_000);
        let mut file = File::default();
        assert_eq!((file.read(&commands).seconds(), file.lost_ms), ((1..=20).collect(), Some(0)));
        assert!(recordings.is_empty());
    }

    /// The bound on audio lost in a crash, as stated in docs/operations/recordings.md.
    #[test]
    fn the_recorder_is_at_most_1_1_s_behind() {
        let (mut recordings, commands) = setup(1_000);
        start(&mut recordings, 1, ["a", "b"]);
        let mut file = File::default();
        for n in 0..250 {
            send_audio(&mut recordings, n..n + 1);
            let audible =
                file.read(&commands).samples.iter().filter(|sample| **sample != 0).count();
            assert!(
                (n as usize + 1) * 160 - audible / 2 <= 8_800,
                "{audible} samples after packet {n}"
            );
        }
    }

    #[test]
    fn a_stalled_disk_loses_the_oldest_audio_and_stays_in_sync() {
        let (mut recordings, commands) = setup(3);
        start(&mut recordings, 1, ["a", "b"]);
        send_audio(&mut recordings, 0..2_000);
        recordings.end(RecordingId(1), 40 * 8_000);
        let mut file = File::default();
        while !recordings.is_empty() {
            assert_eq!(file.read(&commands).lost_ms, None);
            recordings.advance(0, false);
        }
        // The first two chunks were queued, the last thirty were buffered, and nine were lost.
        let expected: Vec<u8> = [1].into_iter().chain([0; 9]).chain(11..=40).collect();
        assert_eq!((file.read(&commands).seconds(), file.lost_ms), (expected, Some(9_000)));
    }

    #[test]
    fn a_recording_ends_with_its_last_leg() {
        let (mut recordings, commands) = setup(100);
        start(&mut recordings, 1, ["a", "b"]);
        resolve_legs(&mut recordings, &[]);
        assert!(!recordings.none_active(), "the recording waits for its first leg");
        resolve_legs(&mut recordings, &["a"]);
        resolve_legs(&mut recordings, &["x", "b"]);
        assert!(
            !recordings.none_active() && !recordings.is_recording(0) && recordings.is_recording(1)
        );
        resolve_legs(&mut recordings, &[]);
        assert!(recordings.none_active() && !recordings.is_recording(1));
        assert_eq!(File::default().read(&commands).lost_ms, Some(0));
    }

    #[test]
    fn a_leg_that_leaves_keeps_its_audio_and_late_packets_of_others_still_count() {
        let (mut recordings, commands) = setup(100);
        start(&mut recordings, 1, ["a", "b"]);
        send_audio(&mut recordings, 0..60);
        (60..100).for_each(|n| send(&mut recordings, 1, n, i64::from(n) * 160));
        start(&mut recordings, 1, ["a", "c"]);
        resolve_legs(&mut recordings, &["a"]);
        recordings.advance(16_000, false);
        (60..100).for_each(|n| send(&mut recordings, 0, n, 16_000));
        recordings.end(RecordingId(1), 16_000);
        assert_eq!(File::default().read(&commands).seconds(), [1, 2]);
    }

    #[test]
    fn packets_that_waited_out_a_stall_of_the_shard_are_recorded() {
        let (mut recordings, commands) = setup(100);
        start(&mut recordings, 1, ["a", "b"]);
        send_audio(&mut recordings, 0..50);
        for n in 50..250 {
            if n % 50 == 0 {
                recordings.advance(40_000, n == 50);
            }
            (0..2).for_each(|leg_index| send(&mut recordings, leg_index, n, 40_000));
        }
        recordings.advance(40_000 + CATCH_UP_SAMPLES, false);
        assert_eq!(File::default().read(&commands).seconds(), [1, 2, 3, 4, 5]);
    }

    #[test]
    fn drain_flushes_pending_chunks() {
        let (mut recordings, commands) = setup(1);
        start(&mut recordings, 1, ["a", "b"]);
        recordings.end_all(5 * 8_000);
        let reader = std::thread::spawn(move || {
            let mut count = 0;
            while !matches!(commands.recv().expect("Finish is sent"), RecorderCommand::Finish(_, 0))
            {
                count += 1;
            }
            count
        });
        recordings.drain();
        assert!(recordings.is_empty());
        assert_eq!(
            reader.join().expect("the reader receives every command"),
            1 + 5 + 1,
            "one start, five one-second blocks and the remainder"
        );
    }
}
