//! Property tests that compare billing with a model in decimal arithmetic.

#![expect(clippy::unwrap_used, reason = "tests")]

mod decimal;
mod model;
mod platform;
mod rating;
mod sequences;
