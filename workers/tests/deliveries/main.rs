//! Callback delivery from the outbox to a real receiver on loopback, in simulated time.
#![expect(clippy::unwrap_used, reason = "tests")]

mod addresses;
mod day;
mod endpoint_queues;
mod endpoints;
mod jobs;
mod responses;
mod restarts;
mod schedule;
mod world;
