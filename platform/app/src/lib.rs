//! Yunling's use cases, one per file, built on ports: no HTTP, SIP or clock of their own. The API,
//! the dispatcher and the workers all call them.
//!
//! A use case is a function that takes the [`App`] and the caller. The scope that it requires
//! appears in its signature as [`Granted`]. A rejection is an [`AppError`] with a code from the
//! error table.

pub mod accounts;
pub mod auth;
pub mod callbacks;
pub mod cdrs;
pub mod compliance;
pub mod config;
pub mod conversations;
pub mod jobs;
pub mod mail;
pub mod media;
pub mod ports;
pub mod provisioning;
pub mod recordings;
pub mod requests;
pub mod secrets;
pub mod shared_fakes;
pub mod system;
pub mod trunks;

mod app;
mod background;
pub mod centre;
mod error;
#[cfg(test)]
mod fakes;
mod forwarding;
#[cfg(test)]
mod fuzzing;
pub mod outbound;

pub use app::{App, AppParts, AssembleError};
pub use auth::{Granted, Operator, Principal};
pub use config::directory::Directory;
pub use error::{AppError, ErrorDetails};
pub use ports::{Clock, Events, Ids, Random, Wake};
