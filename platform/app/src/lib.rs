//! What Yunling does for its callers, one use case a file, over ports: no HTTP, no SIP, no clock of
//! its own. The platform's API, its dispatcher and the workers all come in here.
//!
//! A use case is a function that takes the [`App`] and whoever asks; the scope that it needs stands
//! in its signature as [`Granted`]. What is refused comes back as a [`AppError`] with a code of the
//! one table.

pub mod accounts;
pub mod agents;
pub mod auth;
pub mod batches;
pub mod callbacks;
pub mod campaigns;
pub mod cdrs;
pub mod click_to_call;
pub mod compliance;
pub mod config;
pub mod conversations;
pub mod ivr;
pub mod jobs;
pub mod mail;
pub mod media;
pub mod notices;
pub mod ports;
pub mod provisioning;
pub mod recordings;
pub mod reports;
pub mod request_log;
pub mod requests;
pub mod secrets;
pub mod system;
pub mod trace_context;
pub mod trunks;
pub mod voicemail;

mod app;
mod background;
mod error;
#[cfg(test)]
mod fakes;
mod forwarding;
#[cfg(test)]
mod fuzzing;

pub use app::{App, AssembleError, Parts};
pub use auth::{Granted, Operator, Principal};
pub use config::directory::Directory;
pub use error::{AppError, Reason};
pub use ports::{Clock, Events, Ids, Poke, Random};
