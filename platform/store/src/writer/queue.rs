use std::any::Any;
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore, TryAcquireError};
use tokio::time::Instant;

use super::merge::{Group, MAX_GROUP_SIZE};
use super::operation::Operation;
use super::{Lane, Merge, Urgency};
use crate::StoreError;

/// Live operations that run between two record operations while both lanes wait. A call's ending
/// costs as much as five requests, so the record lane gets at least a quarter of the writer's time.
const LIVE_PER_RECORD: u32 = 16;

/// With this many record writes waiting, more than a normal burst of endings, they run as fast as
/// requests do, so that endings cannot pile up under a flood of new calls.
const RECORD_BACKLOG: usize = 256;
/// Replaces [`LIVE_PER_RECORD`] during such a backlog.
const LIVE_PER_RECORD_IN_BACKLOG: u32 = 4;

/// The bounded lanes, shared by all writer tasks.
pub(crate) struct Queue {
    lanes: Mutex<Lanes>,
    arrived: Notify,
    /// Ticks are counted from here.
    epoch: Instant,
    live: LaneCapacity,
    record: LaneCapacity,
    bulk: LaneCapacity,
}

#[derive(Default)]
struct Lanes {
    live: VecDeque<Job>,
    record: VecDeque<Job>,
    bulk: VecDeque<Job>,
    /// Groups that wait for their tick, and when that is.
    gathering: Vec<(Instant, Job)>,
    /// Live operations since the last record operation.
    live_streak: u32,
    /// Operations queued so far.
    total: u64,
    /// Non-bulk operations queued so far.
    urgent_total: u64,
    closed: bool,
}

impl Lanes {
    fn lane_mut(&mut self, lane: Lane) -> &mut VecDeque<Job> {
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
        if job.ticket.lane == Lane::Record && job.ticket.urgency == Urgency::Now {
            self.release(|_, waiting| waiting.ticket.lane == Lane::Record);
        }
        self.total += 1;
        self.urgent_total += u64::from(job.ticket.lane != Lane::Bulk);
        (job.ticket.seq, job.ticket.queued_at) = (self.total, Instant::now());
        self.lane_mut(job.ticket.lane).push_back(job);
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
        self.release(|at, job| closed || at <= now || job.ticket.writes() >= MAX_GROUP_SIZE);
    }

    /// Chooses between the live and record lanes.
    fn next_urgent_lane(&self) -> Option<Lane> {
        let backlog: usize =
            self.record.iter().take(RECORD_BACKLOG).map(|job| job.ticket.writes()).sum();
        let live_per_record =
            if backlog < RECORD_BACKLOG { LIVE_PER_RECORD } else { LIVE_PER_RECORD_IN_BACKLOG };
        Some(match (self.live.front(), self.record.front()) {
            (None, None) => return None,
            (Some(_), None) => Lane::Live,
            (None, Some(_)) => Lane::Record,
            // A record write may depend on an earlier live write.
            (Some(live), Some(record))
                if self.live_streak < live_per_record || live.ticket.seq < record.ticket.seq =>
            {
                Lane::Live
            }
            (Some(_), Some(_)) => Lane::Record,
        })
    }
}

struct LaneCapacity {
    permits: Arc<Semaphore>,
    capacity: usize,
}

pub(super) struct Job {
    pub(super) operation: Box<dyn Operation>,
    pub(super) ticket: Ticket,
}

/// An operation's position, and the lane permits that it holds until it is replied to.
pub(super) struct Ticket {
    lane: Lane,
    pub(super) urgency: Urgency,
    permits: OwnedSemaphorePermit,
    queued_at: Instant,
    /// The arrival order across all lanes.
    seq: u64,
}

impl Ticket {
    fn new(lane: Lane, urgency: Urgency, permits: OwnedSemaphorePermit) -> Self {
        Self { lane, urgency, permits, queued_at: Instant::now(), seq: 0 }
    }

    /// How many callers the operation has.
    pub(super) fn writes(&self) -> usize {
        self.permits.num_permits()
    }
}

impl Job {
    /// Takes the writes of `group`, if this is a group of the same type with spare capacity.
    fn absorb<W: Merge>(&mut self, group: &mut Group<W>) -> bool {
        let operation: &mut dyn Any = &mut *self.operation;
        operation.downcast_mut::<Group<W>>().is_some_and(|own| own.absorb(group))
    }
}

impl LaneCapacity {
    fn new(capacity: usize) -> Self {
        Self { permits: Arc::new(Semaphore::new(capacity)), capacity }
    }
}

impl Queue {
    pub(crate) fn new(live_capacity: usize, bulk_capacity: usize) -> Self {
        Self {
            lanes: Mutex::default(),
            arrived: Notify::new(),
            epoch: Instant::now(),
            live: LaneCapacity::new(live_capacity),
            record: LaneCapacity::new(live_capacity),
            bulk: LaneCapacity::new(bulk_capacity),
        }
    }

    fn capacity(&self, lane: Lane) -> &LaneCapacity {
        match lane {
            Lane::Live => &self.live,
            Lane::Record => &self.record,
            Lane::Bulk => &self.bulk,
        }
    }

    /// Queues an operation, or fails at once if the lane is full.
    pub(super) fn push(&self, lane: Lane, operation: Box<dyn Operation>) -> Result<(), StoreError> {
        let limit = self.capacity(lane);
        match Arc::clone(&limit.permits).try_acquire_owned() {
            Ok(permit) => self.enqueue(lane, operation, permit),
            Err(TryAcquireError::NoPermits) => {
                metrics::counter!("yunling_store_overloaded_total", "lane" => lane.as_str())
                    .increment(1);
                Err(StoreError::Overloaded { lane, capacity: limit.capacity })
            }
            Err(TryAcquireError::Closed) => Err(StoreError::Closed),
        }
    }

    /// Queues an operation, waiting if the lane is full.
    pub(super) async fn push_with_backpressure(
        &self,
        lane: Lane,
        operation: Box<dyn Operation>,
    ) -> Result<(), StoreError> {
        let permit = Arc::clone(&self.capacity(lane).permits).acquire_owned().await;
        self.enqueue(lane, operation, permit.map_err(|_| StoreError::Closed)?)
    }

    fn enqueue(
        &self,
        lane: Lane,
        operation: Box<dyn Operation>,
        permit: OwnedSemaphorePermit,
    ) -> Result<(), StoreError> {
        {
            let mut lanes = self.lanes.lock();
            if lanes.closed {
                return Err(StoreError::Closed);
            }
            lanes.append(Job { operation, ticket: Ticket::new(lane, Urgency::Now, permit) });
        }
        self.arrived.notify_one();
        Ok(())
    }

    /// Adds a write to a waiting group of its type, or queues it as a new group. Waits if the lane
    /// is full.
    pub(super) async fn merge<W: Merge>(
        &self,
        lane: Lane,
        urgency: Urgency,
        mut group: Group<W>,
    ) -> Result<(), StoreError> {
        let permit = Arc::clone(&self.capacity(lane).permits).acquire_owned().await;
        let permit = permit.map_err(|_| StoreError::Closed)?;
        let mut guard = self.lanes.lock();
        let lanes = &mut *guard;
        if lanes.closed {
            return Err(StoreError::Closed);
        }
        lanes.total += 1;
        let seq = lanes.total;
        let joined = match urgency {
            // Join only the last job, so that the write overtakes nothing.
            Urgency::Now => lanes.lane_mut(lane).back_mut().and_then(|job| {
                (job.ticket.urgency == urgency && job.absorb(&mut group)).then_some(job)
            }),
            Urgency::NextTick => lanes.gathering.iter_mut().find_map(|(_, job)| {
                (job.ticket.lane == lane && job.absorb(&mut group)).then_some(job)
            }),
        };
        if let Some(job) = joined {
            job.ticket.permits.merge(permit);
            job.ticket.seq = seq;
            if job.ticket.writes() < MAX_GROUP_SIZE {
                return Ok(());
            }
        } else {
            let job =
                Job { operation: Box::new(group), ticket: Ticket::new(lane, urgency, permit) };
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
    pub(super) fn put_back(&self, mut ticket: Ticket, retries: Vec<Box<dyn Operation>>) {
        let mut lanes = self.lanes.lock();
        for operation in retries.into_iter().rev() {
            let permits = ticket.permits.split(1).expect("each write of a group has a place");
            lanes
                .lane_mut(ticket.lane)
                .push_front(Job { operation, ticket: Ticket { permits, ..ticket } });
        }
    }

    /// Removes the next non-bulk operation, if `is_wanted` accepts it.
    pub(super) fn pop_urgent(&self, is_wanted: impl Fn(&Ticket) -> bool) -> Option<Job> {
        let job = {
            let mut lanes = self.lanes.lock();
            lanes.release_due();
            let lane = lanes.next_urgent_lane()?;
            lanes.lane_mut(lane).front().filter(|job| is_wanted(&job.ticket))?;
            lanes.live_streak =
                if lane == Lane::Live { lanes.live_streak.saturating_add(1) } else { 0 };
            lanes.lane_mut(lane).pop_front()?
        };
        Some(record_wait(job))
    }

    pub(super) fn pop_bulk(&self) -> Option<Job> {
        let job = self.lanes.lock().bulk.pop_front()?;
        Some(record_wait(job))
    }

    pub(super) fn waiting(&self, lane: Lane) -> usize {
        self.lanes.lock().lane_mut(lane).iter().map(|job| job.ticket.writes()).sum()
    }

    /// Whether a live operation with [`Urgency::Now`] is waiting.
    pub(super) fn has_immediate_live_write(&self) -> bool {
        self.lanes.lock().live.iter().any(|job| job.ticket.urgency == Urgency::Now)
    }

    /// Whether the live and record lanes are empty.
    pub(super) fn has_only_bulk(&self) -> bool {
        let lanes = self.lanes.lock();
        lanes.live.is_empty() && lanes.record.is_empty()
    }

    /// Counts the non-bulk operations ever queued. An increase shows that other writes are
    /// arriving.
    pub(super) fn urgent_total(&self) -> u64 {
        self.lanes.lock().urgent_total
    }

    pub(super) fn is_empty(&self) -> bool {
        self.lanes.lock().is_empty()
    }

    /// Waits until something is queued. Returns false once the queue is closed and empty.
    pub(super) async fn ready(&self) -> bool {
        loop {
            let next_tick = {
                let mut lanes = self.lanes.lock();
                lanes.release_due();
                if !lanes.is_empty() {
                    return true;
                }
                if lanes.closed {
                    // Wake the next writer task too.
                    self.arrived.notify_one();
                    return false;
                }
                lanes.gathering.iter().map(|(at, _)| *at).min()
            };
            // `notify_one` stores a permit if no task is waiting, so nothing queued since the check
            // above is missed.
            match next_tick {
                Some(at) => {
                    tokio::time::timeout_at(at, self.arrived.notified()).await.unwrap_or(())
                }
                None => self.arrived.notified().await,
            }
        }
    }

    /// Removes every queued job, so that all can fail at once when the database is unavailable
    /// instead of timing out one by one.
    pub(super) fn drain(&self) -> Vec<Job> {
        let mut lanes = self.lanes.lock();
        lanes.release(|_, _| true);
        let Lanes { live, record, bulk, .. } = &mut *lanes;
        live.drain(..).chain(record.drain(..)).chain(bulk.drain(..)).collect()
    }

    /// Stops accepting operations. Queued ones still run.
    pub(super) fn close(&self) {
        self.lanes.lock().closed = true;
        self.live.permits.close();
        self.record.permits.close();
        self.bulk.permits.close();
        self.arrived.notify_one();
    }
}

/// Records an operation's waiting time in the metrics.
fn record_wait(job: Job) -> Job {
    let (lane, waited) = (job.ticket.lane, job.ticket.queued_at.elapsed());
    metrics::histogram!("yunling_store_wait_seconds", "lane" => lane.as_str()).record(waited);
    metrics::histogram!("yunling_store_wait_duration_seconds", "lane" => lane.as_str())
        .record(waited);
    job
}
