//! Builds the web assets that the binary embeds: the console and PhoneKit.
//!
//! `cargo xtask` builds them in the source tree. `platform/build.rs` builds them in Cargo's output
//! directory, so that `cargo install` gives a complete binary.

pub mod command;
pub mod console;
pub mod install;
pub mod npm;
pub mod phonekit;
pub mod sources;
