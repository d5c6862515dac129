//! The registry of job types.

use std::time::Duration;

use futures_util::future::BoxFuture;
use serde_json::Value;
use tokio_util::sync::CancellationToken;

use super::call_counts::CallCounts;
use super::call_records::CallRecords;
use super::context::{JobContext, KeyedJob};
use super::dead_endpoints::DeadEndpoints;
use super::exports::{self, Exports};
use super::feed::{self, Feed, FeedBatches, FeedCampaigns};
use super::recordings::Recordings;
use super::retention::Retention;
use super::retry_deliveries::RetryDeliveries;
use super::schedule;
use super::sweep::Sweep;
use super::worker::{Job, Queue};

type TaskFn = fn(JobContext, CancellationToken) -> BoxFuture<'static, ()>;
type PushFn = fn(JobContext, String, Value) -> BoxFuture<'static, Result<(), String>>;

/// The role of the processes that run a queue.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    Workers,
    /// Feeds depend on the calling hours and trunks of the nodes that dial.
    Calls,
}

impl Role {
    /// How often the role's queues are checked for jobs.
    pub(super) fn poll_interval(self) -> Duration {
        match self {
            Self::Workers => Duration::from_secs(1),
            Self::Calls => Duration::from_secs(2),
        }
    }
}

/// A job type's queue and type-erased operations.
pub(crate) struct JobKind {
    pub(crate) queue: Queue,
    pub(crate) role: Role,
    /// The schedule's interval, or `None` if the job has no schedule.
    pub(crate) interval_s: Option<u32>,
    /// Enqueues scheduled jobs until the token is cancelled.
    pub(crate) scheduler: TaskFn,
    /// Enqueues a job now, with this key and payload. The payload `{}` covers all subjects.
    pub(crate) push: PushFn,
}

/// Sorted by queue name. A `const` would compile every job again in each crate that reads it.
pub(crate) static JOB_KINDS: [JobKind; 10] = [
    JobKind::new::<CallCounts>(),
    JobKind::new::<CallRecords>(),
    JobKind::new::<DeadEndpoints>(),
    JobKind {
        scheduler: |context, stopping| Box::pin(exports::schedule(context, stopping)),
        ..JobKind::new::<Exports>()
    },
    JobKind::feed::<FeedBatches>(),
    JobKind::feed::<FeedCampaigns>(),
    JobKind::new::<Recordings>(),
    JobKind::new::<Retention>(),
    JobKind::new::<Sweep>(),
    JobKind::new::<RetryDeliveries>(),
];

impl JobKind {
    const fn new<J: Job>() -> Self {
        Self {
            queue: Queue::of::<J>(),
            role: Role::Workers,
            interval_s: J::INTERVAL_S,
            scheduler: |context, stopping| Box::pin(schedule::run::<J>(context, stopping)),
            push: |context, key, payload| {
                Box::pin(async move {
                    let job: J =
                        serde_json::from_value(payload).map_err(|error| error.to_string())?;
                    context.push(vec![KeyedJob { job, key, run_at_s: None }]).await
                })
            },
        }
    }

    const fn feed<J: Feed>() -> Self {
        Self {
            role: Role::Calls,
            scheduler: |context, _| Box::pin(feed::sweep::<J>(context)),
            ..Self::new::<J>()
        }
    }

    pub(crate) fn find(queue: &str) -> Option<&'static Self> {
        JOB_KINDS.iter().find(|kind| kind.queue.name == queue)
    }
}
