//! Tests of the carrier simulator as a process.

mod calls;
mod placing;
mod sipp;
mod support;
mod survival;
