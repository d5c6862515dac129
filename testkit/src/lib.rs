//! Fixtures that the tests of several crates share.
//!
//! This crate imports no product crate, so it builds early and delays no test. The shared app
//! set-up is in `yunling_app::testing::shared_fakes`.

pub mod customer;
pub mod signal;
