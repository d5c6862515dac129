use std::{collections::VecDeque, sync::Arc};

use parking_lot::Mutex;
use tokio::{
    sync::{Notify, OwnedSemaphorePermit, Semaphore, TryAcquireError},
    time::Instant,
};

use super::{Lane, operation::Operation};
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
    live: Room,
    record: Room,
    bulk: Room,
}

#[derive(Default)]
struct Lanes {
    live: VecDeque<Job>,
    record: VecDeque<Job>,
    bulk: VecDeque<Job>,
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

    /// Whose turn it is, of those that go before bulk.
    fn urgent(&mut self) -> Option<Lane> {
        let let_pass = if self.record.len() < BACKLOG { LET_PASS } else { LET_PASS_BACKLOG };
        let lane = match (self.live.front(), self.record.front()) {
            (None, None) => return None,
            (Some(_), None) => Lane::Live,
            (None, Some(_)) => Lane::Record,
            // What was live before it came may be what it builds on.
            (Some(live), Some(record)) if self.passed < let_pass || live.n < record.n => Lane::Live,
            (Some(_), Some(_)) => Lane::Record,
        };
        self.passed = if lane == Lane::Live { self.passed.saturating_add(1) } else { 0 };
        Some(lane)
    }
}

struct Room {
    permits: Arc<Semaphore>,
    capacity: usize,
}

/// An operation with the place that it takes in its lane, given back once it is answered.
pub(super) struct Job {
    pub(super) operation: Box<dyn Operation>,
    pub(super) place: OwnedSemaphorePermit,
    queued_at: Instant,
    /// Its place among all that ever came, whatever their lane.
    n: u64,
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
            lanes.so_far += 1;
            lanes.urgent_so_far += u64::from(lane != Lane::Bulk);
            let job = Job { operation, place, queued_at: Instant::now(), n: lanes.so_far };
            lanes.of(lane).push_back(job);
        }
        self.arrived.notify_one();
        Ok(())
    }

    /// The next operation of those that go before bulk.
    pub(super) fn pop_urgent(&self) -> Option<Job> {
        let (lane, job) = {
            let mut lanes = self.lanes.lock();
            let lane = lanes.urgent()?;
            (lane, lanes.of(lane).pop_front()?)
        };
        Some(taken(lane, job))
    }

    pub(super) fn pop_bulk(&self) -> Option<Job> {
        let job = self.lanes.lock().bulk.pop_front()?;
        Some(taken(Lane::Bulk, job))
    }

    pub(super) fn waiting(&self, lane: Lane) -> usize {
        self.lanes.lock().of(lane).len()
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
            {
                let lanes = self.lanes.lock();
                if !lanes.is_empty() {
                    return true;
                }
                if lanes.closed {
                    // The next of several tasks must see it too.
                    self.arrived.notify_one();
                    return false;
                }
            }
            // `notify_one` stores a permit where nobody waits, so that nothing queued between the
            // look and this line is missed.
            self.arrived.notified().await;
        }
    }

    /// Everything queued, because the database takes nothing: who waits learns it now and not one
    /// lock time-out after the other.
    pub(super) fn drain(&self) -> Vec<Job> {
        let mut lanes = self.lanes.lock();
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
fn taken(lane: Lane, job: Job) -> Job {
    let waited = job.queued_at.elapsed();
    metrics::histogram!("yunling_store_wait_seconds", "lane" => lane.as_str()).record(waited);
    metrics::histogram!("yunling_store_wait_duration_seconds", "lane" => lane.as_str())
        .record(waited);
    job
}
