//! Inbound calls, one real call per feature. The IVR and ACD rules are tested on simulated time in
//! `yunling-domain`.

#![expect(clippy::unwrap_used, reason = "tests")]

mod callers;
mod crash;
mod demo;
mod flows;
mod numbers;
mod queues;
mod rescue;
