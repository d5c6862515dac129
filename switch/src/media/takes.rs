//! A shard's recordings. Each gets its legs' packets as they arrive, and hands its audio to the
//! recorder once a second. Nothing here waits for a disk.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use yunling_switch_contract::{LegId, Recording, RecordingId, SAMPLE_RATE_HZ};

use super::heard::{Heard, Now};
use super::homes::Home;
use super::stereo::{Chunk, Stereo};
use crate::recording::{Order, RecorderLink, RecordingOwner};

/// After a stall, the shard gets this many samples (50 ms) to read the packets that waited.
const CATCH_UP: i64 = 400;

/// Chunks of one recording that wait while the recorder has no room: half a minute. Then the oldest
/// is lost: it is silent in the file, and counted.
const WAITING: usize = 30;

/// Chunks of all recordings of a shard that wait: 64 MiB and their drafts. Beyond, each recording keeps its newest.
const WAITING_IN_ALL: usize = 2_048;

/// How long a shard that ends waits for room with the recorder, and how long between two looks: a
/// disk that stands still must not keep the engine from closing.
const DRAINED_WITHIN: Duration = Duration::from_secs(3);
const DRAIN_PAUSE: Duration = Duration::from_millis(2);

/// The recordings of a shard.
pub(super) struct Takes {
    link: RecorderLink,
    takes: Vec<Take>,
    /// Those that have ended, and wait for room with the recorder.
    ended: VecDeque<Take>,
    /// For each seat, the takes that record it and its source in each.
    by_seat: Vec<Vec<(usize, usize)>>,
    /// No chunk is due before this position.
    due: i64,
    is_catching_up: bool,
}

/// One recording.
struct Take {
    id: RecordingId,
    stereo: Stereo,
    /// A leg of it was there: it ends by itself with its last one.
    was_joined: bool,
    /// Not handed over yet.
    begin: Option<Order>,
    /// Blocks before `waiting` that were thrown away and must become silence, or the file would be
    /// out of step with the time.
    skipped: u64,
    waiting: VecDeque<Chunk>,
    lost: u64,
    /// Keeps its owner's legs on this shard.
    _home: Home,
}

impl Takes {
    pub(super) fn new(link: RecorderLink) -> Self {
        Self {
            link,
            takes: Vec::new(),
            ended: VecDeque::new(),
            by_seat: Vec::new(),
            due: 0,
            is_catching_up: false,
        }
    }

    /// Begins a recording, or changes its legs. Call [`Self::find_legs`] afterwards.
    pub(super) fn begin(&mut self, recording: Recording, home: Home, now: i64) {
        let Recording { id, owner, leg, left, right, file } = recording;
        if let Some(take) = self.takes.iter_mut().find(|take| take.id == id) {
            take.stereo.set_legs([left, right]);
            return;
        }
        let mut take = Take {
            id,
            stereo: Stereo::new(now),
            was_joined: false,
            begin: Some(Order::Begin(id, RecordingOwner { owner, leg }, file)),
            skipped: 0,
            waiting: VecDeque::new(),
            lost: 0,
            _home: home,
        };
        take.stereo.set_legs([left, right]);
        take.hand_on(&self.link);
        self.due = self.due.min(take.stereo.due());
        self.takes.push(take);
    }

    /// Ends a recording. Call [`Self::find_legs`] afterwards.
    pub(super) fn end(&mut self, id: RecordingId, now: i64) {
        let Some(at) = self.takes.iter().position(|take| take.id == id) else { return };
        let crowded = self.is_crowded();
        let mut take = self.takes.swap_remove(at);
        take.advance(now, crowded, &self.link);
        let last = take.stereo.finish(now);
        take.queue(last, crowded);
        self.ended.push_back(take);
        self.hand_on_ended();
    }

    /// Looks up the seats of the recorded legs, and ends the recordings whose legs have all gone: a
    /// platform that forgot one must not fill the disk with silence.
    pub(super) fn find_legs(&mut self, seat_of: impl Fn(&LegId) -> Option<u32>, now: i64) {
        self.by_seat.iter_mut().for_each(Vec::clear);
        let mut at = 0;
        while let Some(take) = self.takes.get_mut(at) {
            let mut is_joined = false;
            for (source, leg) in take.stereo.legs() {
                let Some(seat) = seat_of(leg).map(|seat| seat as usize) else { continue };
                self.by_seat.resize_with(self.by_seat.len().max(seat + 1), Vec::new);
                self.by_seat[seat].push((at, source));
                is_joined = true;
            }
            if std::mem::replace(&mut take.was_joined, is_joined) && !is_joined {
                let id = take.id;
                self.end(id, now);
            } else {
                at += 1;
            }
        }
    }

    /// Ends all.
    pub(super) fn end_all(&mut self, now: i64) {
        self.by_seat.clear();
        while let Some(take) = self.takes.first() {
            self.end(take.id, now);
        }
    }

    /// Hands on what has ended and found no room, as far as there is room in time. It blocks: only
    /// for a shard's end.
    pub(super) fn drain(&mut self) {
        let until = Instant::now() + DRAINED_WITHIN;
        self.hand_on_ended();
        while !self.ended.is_empty() && Instant::now() < until {
            std::thread::sleep(DRAIN_PAUSE);
            self.hand_on_ended();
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
        let legs =
            self.takes.iter().filter(|take| take.id == id).flat_map(|take| take.stereo.legs());
        legs.map(|(_, leg)| leg.clone()).collect()
    }

    /// Whether the leg on this seat is recorded.
    pub(super) fn records(&self, seat: u32) -> bool {
        self.by_seat.get(seat as usize).is_some_and(|takes| !takes.is_empty())
    }

    /// Takes the packets of the leg on this seat.
    pub(super) fn write(&mut self, seat: u32, heard: &Heard, now: Now) {
        for (take, source) in self.by_seat.get(seat as usize).into_iter().flatten() {
            for (said, payload) in heard.packets() {
                self.takes[*take].stereo.write(*source, said, payload, now.arrival(said));
            }
        }
    }

    /// Whether nothing is to be done.
    pub(super) fn is_empty(&self) -> bool {
        self.takes.is_empty() && self.ended.is_empty()
    }

    /// Whether nothing runs; something may still be on its way to the recorder.
    pub(super) fn are_over(&self) -> bool {
        self.takes.is_empty()
    }

    /// Hands on the chunks that are due, unless the shard has just stalled.
    pub(super) fn advance(&mut self, now: i64, has_stalled: bool) {
        self.hand_on_ended();
        // Only once, so that repeated stalls cannot stop the recordings.
        if has_stalled && !self.takes.is_empty() && !self.is_catching_up {
            (self.due, self.is_catching_up) = (now + CATCH_UP, true);
        }
        if now < self.due {
            return;
        }
        let crowded = self.is_crowded();
        (self.due, self.is_catching_up) = (i64::MAX, false);
        for take in &mut self.takes {
            take.advance(now, crowded, &self.link);
            self.due = self.due.min(take.stereo.due());
        }
    }

    fn is_crowded(&self) -> bool {
        let waiting = |take: &Take| take.waiting.len();
        self.takes.iter().chain(&self.ended).map(waiting).sum::<usize>() >= WAITING_IN_ALL
    }

    fn hand_on_ended(&mut self) {
        while let Some(take) = self.ended.front_mut() {
            if !take.hand_on(&self.link) {
                return;
            }
            let lost_ms = take.lost * 1_000 / u64::from(SAMPLE_RATE_HZ);
            if self.link.send(Order::Finish(take.id, lost_ms)).is_err() {
                return;
            }
            self.ended.pop_front();
        }
    }
}

impl Take {
    fn advance(&mut self, now: i64, crowded: bool, link: &RecorderLink) {
        while let Some(chunk) = self.stereo.chunk(now) {
            self.queue(chunk, crowded);
            self.hand_on(link);
        }
    }

    fn queue(&mut self, chunk: Chunk, crowded: bool) {
        if let Some(previous) = self.waiting.back_mut() {
            previous.drop_draft();
        }
        self.waiting.push_back(chunk);
        let most = if crowded { 1 } else { WAITING };
        while self.waiting.len() > most
            && let Some(oldest) = self.waiting.pop_front()
        {
            let blocks = (oldest.settled / 2) as u64;
            self.skipped += blocks;
            self.lost += blocks;
        }
    }

    /// Hands everything to the recorder; false if it has no room for all of it.
    fn hand_on(&mut self, link: &RecorderLink) -> bool {
        if let Some(begin) = self.begin.take()
            && let Err(begin) = link.send(begin)
        {
            self.begin = Some(begin);
            return false;
        }
        if self.skipped > 0 {
            if link.send(Order::Silence(self.id, self.skipped)).is_err() {
                return false;
            }
            self.skipped = 0;
        }
        while let Some(Chunk { samples, settled }) = self.waiting.pop_front() {
            if let Err(order) = link.send(Order::Samples(self.id, samples, settled)) {
                if let Order::Samples(_, samples, _) = order {
                    self.waiting.push_front(Chunk { samples, settled });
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

    use yunling_switch_contract::{Codec, Owner};

    use super::super::g711;
    use super::super::heard::What;
    use super::super::homes::Homes;
    use super::super::rtp::Packet;
    use super::*;

    fn takes(room: usize) -> (Takes, Receiver<Order>) {
        let (link, orders) = RecorderLink::for_test(room);
        (Takes::new(link), orders)
    }

    fn begin(takes: &mut Takes, id: u64, legs: [&str; 2]) {
        let homes = Arc::<Homes>::default();
        let home = homes.settle(Owner(1), || Some(0)).expect("a shard was chosen");
        let [left, right] = legs.map(|leg| vec![LegId::new(leg)]);
        let (owner, leg, file) = (Owner(1), LegId::new("a"), "a.wav".into());
        let recording = Recording { id: RecordingId(id), owner, leg, left, right, file };
        takes.begin(recording, home, 0);
    }

    fn find_legs(takes: &mut Takes, present: &[&str]) {
        let seat_of = |leg: &LegId| (0..).zip(present).find(|(_, name)| leg.as_str() == **name);
        takes.find_legs(|leg| seat_of(leg).map(|(seat, _)| seat), 0);
    }

    /// Sends packet `n` of a seat, whose code is the number of its second. Seat 1 has the other sign.
    fn send(takes: &mut Takes, seat: u32, n: u32, now: i64) {
        let payload = &[(n / 50 + 1) as u8 | (seat as u8) << 7; 160];
        let (sequence, timestamp) = (n as u16, n * 160);
        let packet =
            Packet { marker: false, payload_type: 8, sequence, timestamp, ssrc: 1, payload };
        let mut heard = Heard::default();
        heard.begin(true);
        heard.keep(&packet, What::Audio(Codec::Pcma), 0);
        takes.write(seat, &heard, Now { position: now, arrived: 0 });
    }

    /// The legs `a` and `b` talk during these packets.
    fn talk(takes: &mut Takes, packets: std::ops::Range<u32>) {
        find_legs(takes, &["a", "b"]);
        for n in packets {
            let now = i64::from(n) * 160;
            takes.advance(now, false);
            (0..2).for_each(|seat| send(takes, seat, n, now));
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
        fn read(&mut self, orders: &Receiver<Order>) -> &mut Self {
            for order in orders.try_iter() {
                let (samples, settled) = match order {
                    Order::Begin(..) => {
                        assert!(self.samples.is_empty(), "it begins once");
                        continue;
                    }
                    Order::Samples(_, samples, settled) => (samples, settled),
                    Order::Silence(_, blocks) => {
                        (vec![0; 2 * blocks as usize], 2 * blocks as usize)
                    }
                    Order::Finish(_, lost) => {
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
            assert!(self.samples.chunks(2).all(|block| block[1] == -block[0]), "in step");
            let code = |sample| if sample == 0 { 0 } else { g711::encoded(sample, Codec::Pcma) };
            self.samples.iter().step_by(16_000).map(|sample| code(*sample)).collect()
        }
    }

    #[test]
    fn a_disk_that_keeps_up_loses_nothing() {
        let (mut takes, orders) = takes(1_000);
        begin(&mut takes, 1, ["a", "b"]);
        talk(&mut takes, 0..1_000);
        takes.end(RecordingId(1), 20 * 8_000);
        let mut file = File::default();
        assert_eq!((file.read(&orders).seconds(), file.lost_ms), ((1..=20).collect(), Some(0)));
        assert!(takes.is_empty());
    }

    /// What a crash can lose, as docs/operations/recordings.md states it.
    #[test]
    fn the_recorder_is_at_most_1_1_s_behind() {
        let (mut takes, orders) = takes(1_000);
        begin(&mut takes, 1, ["a", "b"]);
        let mut file = File::default();
        for n in 0..250 {
            talk(&mut takes, n..n + 1);
            let audible = file.read(&orders).samples.iter().filter(|sample| **sample != 0).count();
            assert!((n as usize + 1) * 160 - audible / 2 <= 8_800, "{audible} after packet {n}");
        }
    }

    #[test]
    fn a_disk_that_stands_still_for_long_loses_the_oldest_and_the_rest_stays_in_step() {
        let (mut takes, orders) = takes(3);
        begin(&mut takes, 1, ["a", "b"]);
        talk(&mut takes, 0..2_000);
        takes.end(RecordingId(1), 40 * 8_000);
        let mut file = File::default();
        while !takes.is_empty() {
            assert_eq!(file.read(&orders).lost_ms, None);
            takes.advance(0, false);
        }
        // The first two chunks found room, the last thirty waited, and nine were lost.
        let expected: Vec<u8> = [1].into_iter().chain([0; 9]).chain(11..=40).collect();
        assert_eq!((file.read(&orders).seconds(), file.lost_ms), (expected, Some(9_000)));
    }

    #[test]
    fn a_recording_ends_with_its_last_leg() {
        let (mut takes, orders) = takes(100);
        begin(&mut takes, 1, ["a", "b"]);
        find_legs(&mut takes, &[]);
        assert!(!takes.are_over(), "nobody was there yet");
        find_legs(&mut takes, &["a"]);
        find_legs(&mut takes, &["x", "b"]);
        assert!(!takes.are_over() && !takes.records(0) && takes.records(1));
        find_legs(&mut takes, &[]);
        assert!(takes.are_over() && !takes.records(1));
        assert_eq!(File::default().read(&orders).lost_ms, Some(0));
    }

    #[test]
    fn a_leg_that_leaves_keeps_its_audio_and_late_packets_of_others_still_count() {
        let (mut takes, orders) = takes(100);
        begin(&mut takes, 1, ["a", "b"]);
        talk(&mut takes, 0..60);
        (60..100).for_each(|n| send(&mut takes, 1, n, i64::from(n) * 160));
        begin(&mut takes, 1, ["a", "c"]);
        find_legs(&mut takes, &["a"]);
        takes.advance(16_000, false);
        (60..100).for_each(|n| send(&mut takes, 0, n, 16_000));
        takes.end(RecordingId(1), 16_000);
        assert_eq!(File::default().read(&orders).seconds(), [1, 2]);
    }

    #[test]
    fn packets_that_waited_out_a_stall_of_the_shard_are_recorded() {
        let (mut takes, orders) = takes(100);
        begin(&mut takes, 1, ["a", "b"]);
        talk(&mut takes, 0..50);
        for n in 50..250 {
            if n % 50 == 0 {
                takes.advance(40_000, n == 50);
            }
            (0..2).for_each(|seat| send(&mut takes, seat, n, 40_000));
        }
        takes.advance(40_000 + CATCH_UP, false);
        assert_eq!(File::default().read(&orders).seconds(), [1, 2, 3, 4, 5]);
    }

    #[test]
    fn what_found_no_room_is_handed_on_at_the_end() {
        let (mut takes, orders) = takes(1);
        begin(&mut takes, 1, ["a", "b"]);
        takes.end_all(5 * 8_000);
        let reader = std::thread::spawn(move || {
            let mut got = 0;
            while !matches!(orders.recv().expect("the end comes"), Order::Finish(_, 0)) {
                got += 1;
            }
            got
        });
        takes.drain();
        assert!(takes.is_empty());
        assert_eq!(
            reader.join().expect("it got all"),
            1 + 5 + 1,
            "the beginning, the seconds and the rest"
        );
    }
}
