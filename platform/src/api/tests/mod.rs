//! Tests of the HTTP APIs, with a real database and no phone network.

#![expect(clippy::unwrap_used, reason = "tests")]

pub(crate) mod accounts;
mod admin;
mod billing;
mod campaigns;
mod cdrs;
pub(crate) mod centre;
mod common_responses;
pub(crate) mod config;
mod creations;
mod ctc;
mod hostile;
mod isolation;
mod jobs;
mod overview_and_logs;
mod pages;
mod roles;
mod saved_files;
pub(crate) mod support;
mod test_events;
mod timelines;
mod trunks;
mod usage;
pub(crate) mod voice;
