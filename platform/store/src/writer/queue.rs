use std::{any::Any, collections::VecDeque, sync::Arc, time::Duration};

use parking_lot::Mutex;
use tokio::{
    sync::{Notify, OwnedSemaphorePermit, Semaphore, TryAcquireError},
    time::Instant,
};

use super::{
    Lane, Merge, Urgency,
    merge::{GROUP_SIZE, Group},
    operation::Operation,
};
use crate::StoreError;

/// Live operations that are let pass between two for the record, while both wait. The end of a call takes
/// the writer as long as five requests do: so it has a quarter of its time at least.
const LET_PASS: u32 = 16;

/// From so many operations for the record on, more than calls that end at once leave, they come up as fast
/// as requests do: calls that are over must not pile up under a flood of new ones.
const BACKLOG: usize = 256;
/// What [`LET_PASS`] is then.
const LET_PASS_BACKLOG: u32 = 4;

/// The lanes: bounded, and shared by as many writer tasks as the database takes.
pub(crate) struct Queue {
    lanes: Mutex<Lanes>,
    arrived: Notify,
    /// Ticks are counted from here.
    epoch: Instant,
    live: Room,
    record: Room,
    bulk: Room,
}

#[derive(Default)]
struct Lanes {
    live: VecDeque<Job>,
    record: VecDeque<Job>,
    bulk: VecDeque<Job>,
    /// Groups that wait for their tick, and when that is.
    gathering: Vec<(Instant, Job)>,
    /// Live operations that went by since the last one for the record.
    passed: u32,
    /// Operations that ever came.
    so_far: u64,
    /// Those of them that were no bulk turns.
    urgent_so_far: u64,
    closed: bool,
}

impl Lanes {
    fn of(&mut self, lane: Lane) -> &mut VecDeque<Job> {
        match lane {
            Lane::Live => &mut self.live,
            Lane::Record => &mut self.record,
            Lane::Bulk => &mut self.bulk,
        }
    }

    fn is_empty(&self) -> bool {
        self.live.is_empty() && self.record.is_empty() && self.bulk.is_empty()
    }

    fn append(&mut self, mut job: Job) {
        // Outcomes are recorded in the order in which they happened.
        if job.turn.lane == Lane::Record && job.turn.urgency == Urgency::Now {
            self.release(|_, waiting| waiting.turn.lane == Lane::Record);
        }
        self.so_far += 1;
        self.urgent_so_far += u64::from(job.turn.lane != Lane::Bulk);
        (job.turn.n, job.turn.queued_at) = (self.so_far, Instant::now());
        self.of(job.turn.lane).push_back(job);
    }

    /// Moves gathering groups into their lanes.
    fn release(&mut self, is_due: impl Fn(Instant, &Job) -> bool) {
        let due: Vec<_> = self.gathering.extract_if(.., |(at, job)| is_due(*at, job)).collect();
        for (_, job) in due {
            self.append(job);
        }
    }

    fn release_due(&mut self) {
        let (now, closed) = (Instant::now(), self.closed);
        self.release(|at, job| closed || at <= now || job.turn.writes() >= GROUP_SIZE);
    }

    /// Whose turn it is, of those that go before bulk.
    fn urgent(&self) -> Option<Lane> {
        let backlog: usize = self.record.iter().take(BACKLOG).map(|job| job.turn.writes()).sum();
        let let_pass = if backlog < BACKLOG { LET_PASS } else { LET_PASS_BACKLOG };
        Some(match (self.live.front(), self.record.front()) {
            (None, None) => return None,
            (Some(_), None) => Lane::Live,
            (None, Some(_)) => Lane::Record,
            // What was live before it came may be what it builds on.
            (Some(live), Some(record)) if self.passed < let_pass || live.turn.n < record.turn.n => {
                Lane::Live
            }
            (Some(_), Some(_)) => Lane::Record,
        })
    }
}

struct Room {
    permits: Arc<Semaphore>,
    capacity: usize,
}

/// An operation in the queue.
pub(super) struct Job {
    pub(super) operation: Box<dyn Operation>,
    pub(super) turn: Turn,
}

/// An operation's position, and the places that it takes in its lane until it is answered.
pub(super) struct Turn {
    lane: Lane,
    pub(super) urgency: Urgency,
    places: OwnedSemaphorePermit,
    queued_at: Instant,
    /// Its place among all that ever came, whatever their lane.
    n: u64,
}

impl Turn {
    fn new(lane: Lane, urgency: Urgency, places: OwnedSemaphorePermit) -> Self {
        Self { lane, urgency, places, queued_at: Instant::now(), n: 0 }
    }

    /// How many callers the operation has.
    pub(super) fn writes(&self) -> usize {
        self.places.num_permits()
    }
}

impl Job {
    /// Takes the writes of `group`, if this is a group of the same kind with room.
    fn absorb<W: Merge>(&mut self, group: &mut Group<W>) -> bool {
        let operation: &mut dyn Any = &mut *self.operation;
        operation.downcast_mut::<Group<W>>().is_some_and(|own| own.absorb(group))
    }
}

impl Room {
    fn of(capacity: usize) -> Self {
        Self { permits: Arc::new(Semaphore::new(capacity)), capacity }
    }
}

impl Queue {
    pub(crate) fn new(live_capacity: usize, bulk_capacity: usize) -> Self {
        Self {
            lanes: Mutex::default(),
            arrived: Notify::new(),
            epoch: Instant::now(),
            live: Room::of(live_capacity),
            record: Room::of(live_capacity),
            bulk: Room::of(bulk_capacity),
        }
    }

    fn room(&self, lane: Lane) -> &Room {
        match lane {
            Lane::Live => &self.live,
            Lane::Record => &self.record,
            Lane::Bulk => &self.bulk,
        }
    }

    /// Full: the operation is refused at once.
    pub(super) fn push(&self, lane: Lane, operation: Box<dyn Operation>) -> Result<(), StoreError> {
        let room = self.room(lane);
        match Arc::clone(&room.permits).try_acquire_owned() {
            Ok(place) => self.enter(lane, operation, place),
            Err(TryAcquireError::NoPermits) => {
                metrics::counter!("yunling_store_overloaded_total", "lane" => lane.as_str())
                    .increment(1);
                Err(StoreError::Overloaded { lane, capacity: room.capacity })
            }
            Err(TryAcquireError::Closed) => Err(StoreError::Closed),
        }
    }

    /// Full: waits for room.
    pub(super) async fn push_patiently(
        &self,
        lane: Lane,
        operation: Box<dyn Operation>,
    ) -> Result<(), StoreError> {
        let place = Arc::clone(&self.room(lane).permits).acquire_owned().await;
        self.enter(lane, operation, place.map_err(|_| StoreError::Closed)?)
    }

    fn enter(
        &self,
        lane: Lane,
        operation: Box<dyn Operation>,
        place: OwnedSemaphorePermit,
    ) -> Result<(), StoreError> {
        {
            let mut lanes = self.lanes.lock();
            if lanes.closed {
                return Err(StoreError::Closed);
            }
            lanes.append(Job { operation, turn: Turn::new(lane, Urgency::Now, place) });
        }
        self.arrived.notify_one();
        Ok(())
    }

    /// Adds a write to a waiting group of its kind, or queues it as a new group. Full: waits for room.
    pub(super) async fn merge<W: Merge>(
        &self,
        lane: Lane,
        urgency: Urgency,
        mut group: Group<W>,
    ) -> Result<(), StoreError> {
        let place = Arc::clone(&self.room(lane).permits).acquire_owned().await;
        let place = place.map_err(|_| StoreError::Closed)?;
        let mut guard = self.lanes.lock();
        let lanes = &mut *guard;
        if lanes.closed {
            return Err(StoreError::Closed);
        }
        lanes.so_far += 1;
        let n = lanes.so_far;
        let joined = match urgency {
            // Only the last, so that it passes nothing.
            Urgency::Now => lanes.of(lane).back_mut().and_then(|job| {
                (job.turn.urgency == urgency && job.absorb(&mut group)).then_some(job)
            }),
            Urgency::NextTick => lanes.gathering.iter_mut().find_map(|(_, job)| {
                (job.turn.lane == lane && job.absorb(&mut group)).then_some(job)
            }),
        };
        if let Some(job) = joined {
            job.turn.places.merge(place);
            job.turn.n = n;
            if job.turn.writes() < GROUP_SIZE {
                return Ok(());
            }
        } else {
            let job = Job { operation: Box::new(group), turn: Turn::new(lane, urgency, place) };
            match urgency {
                Urgency::Now => lanes.append(job),
                Urgency::NextTick => lanes.gathering.push((self.next_tick(lane), job)),
            }
        }
        lanes.release_due();
        self.arrived.notify_one();
        Ok(())
    }

    fn next_tick(&self, lane: Lane) -> Instant {
        let tick_ms = lane.tick().as_millis();
        let next_ms = (self.epoch.elapsed().as_millis() / tick_ms + 1) * tick_ms;
        self.epoch + Duration::from_millis(u64::try_from(next_ms).unwrap_or(0))
    }

    /// Puts the writes of a failed group at the front of its lane.
    pub(super) fn put_back(&self, mut turn: Turn, retries: Vec<Box<dyn Operation>>) {
        let mut lanes = self.lanes.lock();
        for operation in retries.into_iter().rev() {
            let places = turn.places.split(1).expect("each write of a group has a place");
            lanes.of(turn.lane).push_front(Job { operation, turn: Turn { places, ..turn } });
        }
    }

    /// The next operation of those that go before bulk, if it is wanted.
    pub(super) fn pop_urgent(&self, is_wanted: impl Fn(&Turn) -> bool) -> Option<Job> {
        let job = {
            let mut lanes = self.lanes.lock();
            lanes.release_due();
            let lane = lanes.urgent()?;
            lanes.of(lane).front().filter(|job| is_wanted(&job.turn))?;
            lanes.passed = if lane == Lane::Live { lanes.passed.saturating_add(1) } else { 0 };
            lanes.of(lane).pop_front()?
        };
        Some(taken(job))
    }

    pub(super) fn pop_bulk(&self) -> Option<Job> {
        let job = self.lanes.lock().bulk.pop_front()?;
        Some(taken(job))
    }

    pub(super) fn waiting(&self, lane: Lane) -> usize {
        self.lanes.lock().of(lane).iter().map(|job| job.turn.writes()).sum()
    }

    /// Whether a live operation waits that no tick has delayed.
    pub(super) fn is_anyone_waiting(&self) -> bool {
        self.lanes.lock().live.iter().any(|job| job.turn.urgency == Urgency::Now)
    }

    /// Whether nothing waits but bulk turns.
    pub(super) fn is_nothing_urgent(&self) -> bool {
        let lanes = self.lanes.lock();
        lanes.live.is_empty() && lanes.record.is_empty()
    }

    /// How many operations but bulk turns have ever come: more than before tells that somebody is
    /// waiting, or was.
    pub(super) fn urgent_so_far(&self) -> u64 {
        self.lanes.lock().urgent_so_far
    }

    pub(super) fn is_empty(&self) -> bool {
        self.lanes.lock().is_empty()
    }

    /// Waits until something is queued; false once the queue is closed and empty.
    pub(super) async fn ready(&self) -> bool {
        loop {
            let next_tick = {
                let mut lanes = self.lanes.lock();
                lanes.release_due();
                if !lanes.is_empty() {
                    return true;
                }
                if lanes.closed {
                    // The next of several tasks must see it too.
                    self.arrived.notify_one();
                    return false;
                }
                lanes.gathering.iter().map(|(at, _)| *at).min()
            };
            // `notify_one` stores a permit where nobody waits, so that nothing queued between the
            // look and this line is missed.
            match next_tick {
                Some(at) => {
                    tokio::time::timeout_at(at, self.arrived.notified()).await.unwrap_or(())
                }
                None => self.arrived.notified().await,
            }
        }
    }

    /// Everything queued, because the database takes nothing: who waits learns it now and not one
    /// lock time-out after the other.
    pub(super) fn drain(&self) -> Vec<Job> {
        let mut lanes = self.lanes.lock();
        lanes.release(|_, _| true);
        let Lanes { live, record, bulk, .. } = &mut *lanes;
        live.drain(..).chain(record.drain(..)).chain(bulk.drain(..)).collect()
    }

    /// Takes no more; what is queued is still carried out.
    pub(super) fn close(&self) {
        self.lanes.lock().closed = true;
        self.live.permits.close();
        self.record.permits.close();
        self.bulk.permits.close();
        self.arrived.notify_one();
    }
}

/// Notes how long an operation has waited.
fn taken(job: Job) -> Job {
    let (lane, waited) = (job.turn.lane, job.turn.queued_at.elapsed());
    metrics::histogram!("yunling_store_wait_seconds", "lane" => lane.as_str()).record(waited);
    metrics::histogram!("yunling_store_wait_duration_seconds", "lane" => lane.as_str())
        .record(waited);
    job
}
