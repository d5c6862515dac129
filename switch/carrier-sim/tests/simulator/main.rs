//! Tests of the carrier simulator as a process.

mod calls;
mod sipp;
mod support;
mod survival;
