use std::any::Any;
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::{Mutex, MutexGuard};
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore, TryAcquireError};
use tokio::time::Instant;

use super::availability::Availability;
use super::merge::{Group, MAX_GROUP_SIZE};
use super::operation::Operation;
use super::{MergeableWrite, Urgency, WritePriority};
use crate::StoreError;

/// Live operations that run between two normal-priority operations while both queues are non-empty.
/// A call's ending costs as much as five requests, so normal-priority writes get at least a quarter
/// of the writer's time.
const LIVE_PER_NORMAL: u32 = 16;

/// With this many normal-priority writes waiting, more than a usual burst of call endings, they run
/// as fast as requests do, so that endings cannot pile up under a flood of new calls.
const NORMAL_BACKLOG: usize = 256;
/// Replaces [`LIVE_PER_NORMAL`] during such a backlog.
const LIVE_PER_NORMAL_IN_BACKLOG: u32 = 4;

/// After an immediate live write, a tick waits this long for the next one, whose transaction it can
/// share. Under a steady load of requests, ticks then cause no syncs of their own.
const TICK_SLACK: Duration = Duration::from_millis(40);

/// One bounded queue for each write priority, shared by all writer tasks.
pub(crate) struct Queue {
    state: Mutex<QueueState>,
    arrived: Notify,
    /// Ticks, the periodic moments at which [`Urgency::NextTick`] writes are queued, are counted
    /// from here.
    epoch: Instant,
    live: QueueCapacity,
    normal: QueueCapacity,
    bulk: QueueCapacity,
    pub(super) availability: Availability,
}

#[derive(Default)]
struct QueueState {
    live: VecDeque<Job>,
    normal: VecDeque<Job>,
    bulk: VecDeque<Job>,
    /// Groups that wait for their tick, and when that is.
    awaiting_tick: Vec<(Instant, Job)>,
    /// No tick starts a transaction before this. See [`TICK_SLACK`].
    slack_until: Option<Instant>,
    /// When the writer wakes by itself. Later ticks need not wake it.
    wakes_at: Option<Instant>,
    /// Live operations since the last normal-priority operation.
    live_streak: u32,
    /// Operations queued so far.
    total: u64,
    /// Non-bulk operations queued so far.
    non_bulk_total: u64,
    closed: bool,
}

impl QueueState {
    fn jobs_mut(&mut self, priority: WritePriority) -> &mut VecDeque<Job> {
        match priority {
            WritePriority::Live => &mut self.live,
            WritePriority::Normal => &mut self.normal,
            WritePriority::Bulk => &mut self.bulk,
        }
    }

    fn is_empty(&self) -> bool {
        self.live.is_empty() && self.normal.is_empty() && self.bulk.is_empty()
    }

    fn append(&mut self, mut job: Job) {
        // Outcomes are recorded in the order in which they happened.
        if job.ticket.priority == WritePriority::Normal && job.ticket.urgency == Urgency::Now {
            self.release(|_, waiting| waiting.ticket.priority == WritePriority::Normal);
        }
        if job.ticket.priority == WritePriority::Live && job.ticket.urgency == Urgency::Now {
            self.slack_until = Some(Instant::now() + TICK_SLACK);
        }
        self.total += 1;
        self.non_bulk_total += u64::from(job.ticket.priority != WritePriority::Bulk);
        (job.ticket.seq, job.ticket.queued_at) = (self.total, Instant::now());
        self.jobs_mut(job.ticket.priority).push_back(job);
    }

    /// Moves the due groups from `awaiting_tick` into their queues.
    fn release(&mut self, is_due: impl Fn(Instant, &Job) -> bool) {
        let due: Vec<_> = self.awaiting_tick.extract_if(.., |(at, job)| is_due(*at, job)).collect();
        for (_, job) in due {
            self.append(job);
        }
    }

    fn release_due(&mut self) {
        let (now, closed) = (Instant::now(), self.closed);
        self.release(|at, _| closed || at <= now);
    }

    /// Returns when the writes of a tick get a transaction of their own.
    fn deadline(&self, tick: Instant) -> Instant {
        self.slack_until.map_or(tick, |until| until.max(tick))
    }

    /// Chooses between the live and normal queues.
    fn next_non_bulk_priority(&self) -> Option<WritePriority> {
        let backlog: usize =
            self.normal.iter().take(NORMAL_BACKLOG).map(|job| job.ticket.writes()).sum();
        let live_per_normal =
            if backlog < NORMAL_BACKLOG { LIVE_PER_NORMAL } else { LIVE_PER_NORMAL_IN_BACKLOG };
        Some(match (self.live.front(), self.normal.front()) {
            (None, None) => return None,
            (Some(_), None) => WritePriority::Live,
            (None, Some(_)) => WritePriority::Normal,
            // A normal-priority write may depend on an earlier live write.
            (Some(live), Some(normal))
                if self.live_streak < live_per_normal || live.ticket.seq < normal.ticket.seq =>
            {
                WritePriority::Live
            }
            (Some(_), Some(_)) => WritePriority::Normal,
        })
    }
}

struct QueueCapacity {
    permits: Arc<Semaphore>,
    capacity: usize,
}

pub(super) struct Job {
    pub(super) operation: Box<dyn Operation>,
    pub(super) ticket: QueueTicket,
}

/// An operation's position, and the queue permits (one per write) that it holds until it is replied
/// to.
pub(super) struct QueueTicket {
    pub(super) priority: WritePriority,
    pub(super) urgency: Urgency,
    permits: OwnedSemaphorePermit,
    queued_at: Instant,
    /// The arrival order across all priorities.
    seq: u64,
    /// How many times the operation has been requeued.
    pub(super) retries: u32,
}

impl QueueTicket {
    fn new(priority: WritePriority, urgency: Urgency, permits: OwnedSemaphorePermit) -> Self {
        Self { priority, urgency, permits, queued_at: Instant::now(), seq: 0, retries: 0 }
    }

    /// How many callers the operation has.
    pub(super) fn writes(&self) -> usize {
        self.permits.num_permits()
    }
}

impl Job {
    /// Takes the writes of `group`, if this is a group of the same type with spare capacity.
    fn absorb<W: MergeableWrite>(&mut self, group: &mut Group<W>) -> bool {
        let operation: &mut dyn Any = &mut *self.operation;
        operation.downcast_mut::<Group<W>>().is_some_and(|own| own.absorb(group))
    }
}

impl QueueCapacity {
    fn new(capacity: usize) -> Self {
        Self { permits: Arc::new(Semaphore::new(capacity)), capacity }
    }
}

impl Queue {
    pub(crate) fn new(live_capacity: usize, bulk_capacity: usize) -> Self {
        Self {
            state: Mutex::default(),
            arrived: Notify::new(),
            epoch: Instant::now(),
            live: QueueCapacity::new(live_capacity),
            normal: QueueCapacity::new(live_capacity),
            bulk: QueueCapacity::new(bulk_capacity),
            availability: Availability::default(),
        }
    }

    fn capacity(&self, priority: WritePriority) -> &QueueCapacity {
        match priority {
            WritePriority::Live => &self.live,
            WritePriority::Normal => &self.normal,
            WritePriority::Bulk => &self.bulk,
        }
    }

    /// Queues an operation, or fails at once if its queue is full.
    pub(super) fn push(
        &self,
        priority: WritePriority,
        operation: Box<dyn Operation>,
    ) -> Result<(), StoreError> {
        let limit = self.capacity(priority);
        match Arc::clone(&limit.permits).try_acquire_owned() {
            Ok(permit) => self.enqueue(operation, QueueTicket::new(priority, Urgency::Now, permit)),
            Err(TryAcquireError::NoPermits) => {
                metrics::counter!("yunling_store_overloaded_total", "lane" => priority.as_str())
                    .increment(1);
                Err(StoreError::Overloaded { priority, capacity: limit.capacity })
            }
            Err(TryAcquireError::Closed) => Err(StoreError::Closed),
        }
    }

    /// Queues an operation, waiting if its queue is full.
    pub(super) async fn push_with_backpressure(
        &self,
        priority: WritePriority,
        urgency: Urgency,
        operation: Box<dyn Operation>,
    ) -> Result<(), StoreError> {
        let permit = Arc::clone(&self.capacity(priority).permits).acquire_owned().await;
        let permit = permit.map_err(|_| StoreError::Closed)?;
        self.enqueue(operation, QueueTicket::new(priority, urgency, permit))
    }

    fn enqueue(
        &self,
        operation: Box<dyn Operation>,
        ticket: QueueTicket,
    ) -> Result<(), StoreError> {
        let state = self.state.lock();
        if state.closed {
            return Err(StoreError::Closed);
        }
        self.add(state, Job { operation, ticket });
        Ok(())
    }

    /// Queues a job or holds it for its tick, and wakes the writer unless it will wake in time.
    fn add(&self, mut state: MutexGuard<'_, QueueState>, job: Job) {
        match job.ticket.urgency {
            Urgency::Now => state.append(job),
            Urgency::NextTick => {
                let tick = self.next_tick(job.ticket.priority);
                state.awaiting_tick.push((tick, job));
                if state.wakes_at.is_some_and(|at| at <= state.deadline(tick)) {
                    return;
                }
            }
        }
        drop(state);
        self.arrived.notify_one();
    }

    /// Adds a write to a waiting group of its type, or queues it as a new group. Waits if the queue
    /// is full.
    pub(super) async fn merge<W: MergeableWrite>(
        &self,
        priority: WritePriority,
        urgency: Urgency,
        mut group: Group<W>,
    ) -> Result<(), StoreError> {
        let permit = Arc::clone(&self.capacity(priority).permits).acquire_owned().await;
        let permit = permit.map_err(|_| StoreError::Closed)?;
        let mut guard = self.state.lock();
        let state = &mut *guard;
        if state.closed {
            return Err(StoreError::Closed);
        }
        state.total += 1;
        let seq = state.total;
        let joined_job = match urgency {
            // Join only the last job, so that the write overtakes nothing.
            Urgency::Now => state.jobs_mut(priority).back_mut().and_then(|job| {
                (job.ticket.urgency == urgency && job.absorb(&mut group)).then_some(job)
            }),
            Urgency::NextTick => state.awaiting_tick.iter_mut().find_map(|(_, job)| {
                (job.ticket.priority == priority && job.absorb(&mut group)).then_some(job)
            }),
        };
        if let Some(job) = joined_job {
            job.ticket.permits.merge(permit);
            job.ticket.seq = seq;
            if job.ticket.writes() >= MAX_GROUP_SIZE {
                state.release_due();
                state.release(|_, job| job.ticket.writes() >= MAX_GROUP_SIZE);
                self.arrived.notify_one();
            }
        } else {
            let ticket = QueueTicket::new(priority, urgency, permit);
            self.add(guard, Job { operation: Box::new(group), ticket });
        }
        Ok(())
    }

    fn next_tick(&self, priority: WritePriority) -> Instant {
        let tick_ms = priority.tick_interval().as_millis();
        let next_ms = (self.epoch.elapsed().as_millis() / tick_ms + 1) * tick_ms;
        self.epoch + Duration::from_millis(u64::try_from(next_ms).unwrap_or(0))
    }

    /// Puts the retries of a failed operation at the front of its queue.
    pub(super) fn requeue(&self, mut ticket: QueueTicket, retries: Vec<Box<dyn Operation>>) {
        let mut state = self.state.lock();
        ticket.retries += 1;
        for operation in retries.into_iter().rev() {
            let permits = ticket.permits.split(1).expect("each write has a permit");
            state
                .jobs_mut(ticket.priority)
                .push_front(Job { operation, ticket: QueueTicket { permits, ..ticket } });
        }
    }

    /// Removes the next non-bulk operation, if `is_wanted` accepts it.
    pub(super) fn pop_non_bulk(&self, is_wanted: impl Fn(&QueueTicket) -> bool) -> Option<Job> {
        let job = {
            let mut state = self.state.lock();
            state.release_due();
            let priority = state.next_non_bulk_priority()?;
            state.jobs_mut(priority).front().filter(|job| is_wanted(&job.ticket))?;
            state.live_streak = if priority == WritePriority::Live {
                state.live_streak.saturating_add(1)
            } else {
                0
            };
            state.jobs_mut(priority).pop_front()?
        };
        Some(record_wait(job))
    }

    pub(super) fn pop_bulk(&self) -> Option<Job> {
        let job = self.state.lock().bulk.pop_front()?;
        Some(record_wait(job))
    }

    pub(super) fn waiting(&self, priority: WritePriority) -> usize {
        self.state.lock().jobs_mut(priority).iter().map(|job| job.ticket.writes()).sum()
    }

    /// Whether a live operation with [`Urgency::Now`] is waiting.
    pub(super) fn has_immediate_live_write(&self) -> bool {
        self.state.lock().live.iter().any(|job| job.ticket.urgency == Urgency::Now)
    }

    /// Whether the live and normal queues are empty.
    pub(super) fn has_only_bulk(&self) -> bool {
        let state = self.state.lock();
        state.live.is_empty() && state.normal.is_empty()
    }

    /// Counts the non-bulk operations ever queued. An increase shows that other writes are
    /// arriving.
    pub(super) fn non_bulk_total(&self) -> u64 {
        self.state.lock().non_bulk_total
    }

    /// Waits until something is queued. Returns false once the queue is closed and empty.
    pub(super) async fn ready(&self) -> bool {
        // A transaction's callers often write again, so the writer plans to wake at the next tick.
        let mut planned_tick = Some(self.next_tick(WritePriority::Live));
        loop {
            let wakes_at = {
                let (mut state, now) = (self.state.lock(), Instant::now());
                if state.closed || state.slack_until.is_none_or(|until| until <= now) {
                    state.release_due();
                }
                if !state.is_empty() {
                    return true;
                }
                if state.closed {
                    // Wake the next writer task too.
                    self.arrived.notify_one();
                    return false;
                }
                planned_tick.take_if(|tick| state.deadline(*tick) <= now);
                let tick = state.awaiting_tick.iter().map(|(at, _)| *at).chain(planned_tick).min();
                state.wakes_at = tick.map(|tick| state.deadline(tick));
                state.wakes_at
            };
            // `notify_one` stores a permit if no task is waiting, so nothing queued since the check
            // above is missed.
            match wakes_at {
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
        let mut state = self.state.lock();
        state.release(|_, _| true);
        let QueueState { live, normal, bulk, .. } = &mut *state;
        live.drain(..).chain(normal.drain(..)).chain(bulk.drain(..)).collect()
    }

    /// Stops accepting operations. Queued ones still run.
    pub(super) fn close(&self) {
        self.state.lock().closed = true;
        self.live.permits.close();
        self.normal.permits.close();
        self.bulk.permits.close();
        self.arrived.notify_one();
    }
}

/// Records an operation's waiting time in the metrics.
fn record_wait(job: Job) -> Job {
    let (priority, waited) = (job.ticket.priority, job.ticket.queued_at.elapsed());
    metrics::histogram!("yunling_store_wait_seconds", "lane" => priority.as_str()).record(waited);
    metrics::histogram!("yunling_store_wait_duration_seconds", "lane" => priority.as_str())
        .record(waited);
    job
}
