//! Yunling's use cases, grouped by feature. The API, the dispatcher and the workers all call them.
//! They reach SIP, the network and the clock only through [`ports`].
//!
//! A use case is a function that takes the [`App`] and the authenticated client, such as
//! [`recordings::list`]. The scope that it requires appears in its signature as [`Granted`]. A
//! rejection is an [`AppError`] with a code from the error table.
//!
//! Each folder is one feature, except [`outbound`] and [`centre`], which group the features for
//! outbound calls and the contact centre. Features import each other in one direction only, which
//! `cargo xtask deps` checks.

pub mod accounts;
pub mod auth;
pub mod billing;
pub mod callbacks;
pub mod cdrs;
pub mod centre;
pub mod compliance;
pub mod config;
pub mod conversations;
pub mod jobs;
pub mod mail;
pub mod media;
pub mod outbound;
pub mod ports;
pub mod provisioning;
pub mod recordings;
pub mod requests;
pub mod secrets;
pub mod system;
pub mod testing;
pub mod trunks;

mod app;
mod background;
mod error;

pub use app::{App, AppParts, AssembleError};
pub use auth::{Granted, Operator, Principal};
pub use config::snapshot::ConfigSnapshot;
pub use error::{AppError, ErrorDetails};
pub use ports::{Clock, Events, Ids, Random, Wake};
