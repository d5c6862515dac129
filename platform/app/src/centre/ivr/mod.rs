//! Tools for flow authors: versions, validation, the simulator and scenario tests.

mod drafts;
pub mod scenarios;
pub mod simulator;
pub mod versions;

pub use drafts::{Problem, simulate, validate};
