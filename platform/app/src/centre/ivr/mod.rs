//! Tools for flow authors: versions, validation, the simulator and scenario tests.

mod conversion;
mod drafts;
pub mod scenarios;
pub mod simulator;
pub mod versions;

pub use conversion::convert;
pub use drafts::{Problem, simulate, validate};
