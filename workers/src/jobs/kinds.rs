//! Every kind of job.

use futures_util::future::BoxFuture;
use serde_json::Value;
use tokio_util::sync::CancellationToken;

use super::call_counts::CallCounts;
use super::call_records::CallRecords;
use super::context::{JobContext, Keyed};
use super::dead_endpoints::DeadEndpoints;
use super::exports::Exports;
use super::feed::{self, Feed, FeedBatches, FeedCampaigns};
use super::recordings::Recordings;
use super::retention::Retention;
use super::retry_deliveries::RetryDeliveries;
use super::schedule;
use super::sweep::Sweep;
use super::worker::{self, Job};

type Task = fn(JobContext, CancellationToken) -> BoxFuture<'static, ()>;
type Push = fn(JobContext, String, Value) -> BoxFuture<'static, Result<(), String>>;

/// The role of the processes that run a queue.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    Workers,
    /// Feeds depend on the calling hours and trunks of the nodes that dial.
    Calls,
}

/// A kind of job, by what can be done with it.
pub(crate) struct Kind {
    /// The queue's name.
    pub(crate) queue: &'static str,
    pub(crate) role: Role,
    /// How often it comes again.
    pub(crate) every_s: Option<u32>,
    /// Works until the token is cancelled.
    pub(crate) work: Task,
    /// Keeps its schedule until the token is cancelled.
    pub(crate) keep: Task,
    /// Pushes one now, with this key and payload. The payload `{}` covers all subjects.
    pub(crate) push: Push,
}

/// By name.
pub(crate) const KINDS: [Kind; 10] = [
    Kind::of::<CallCounts>(),
    Kind::of::<CallRecords>(),
    Kind::of::<DeadEndpoints>(),
    Kind::of::<Exports>(),
    Kind::feed::<FeedBatches>(),
    Kind::feed::<FeedCampaigns>(),
    Kind::of::<Recordings>(),
    Kind::of::<Retention>(),
    Kind::of::<Sweep>(),
    Kind::of::<RetryDeliveries>(),
];

impl Kind {
    const fn of<J: Job>() -> Self {
        Self {
            queue: J::QUEUE,
            role: Role::Workers,
            every_s: J::EVERY_S,
            work: |context, stopping| Box::pin(worker::work::<J>(context, stopping)),
            keep: |context, stopping| Box::pin(schedule::keep::<J>(context, stopping)),
            push: |context, key, payload| {
                Box::pin(async move {
                    let job: J =
                        serde_json::from_value(payload).map_err(|error| error.to_string())?;
                    context.push(vec![Keyed { job, key, run_at_s: None }]).await
                })
            },
        }
    }

    const fn feed<J: Feed>() -> Self {
        Self {
            role: Role::Calls,
            keep: |context, _| Box::pin(feed::sweep::<J>(context)),
            ..Self::of::<J>()
        }
    }

    pub(crate) fn named(queue: &str) -> Option<&'static Self> {
        const { &KINDS }.iter().find(|kind| kind.queue == queue)
    }
}
