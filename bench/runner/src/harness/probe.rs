//! Counts what `/proc` does not show: a process's syncs, and the wake-ups of threads that have
//! exited. A preloaded library does this without privileges, and unlike a tracer it does not slow
//! down other system calls.

use std::os::linux::net::SocketAddrExt as _;
use std::os::unix::net::{SocketAddr, UnixStream};
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;
use xtask::workspace::run;

/// Totals since the process started.
#[derive(Clone, Copy)]
pub(crate) struct Counts {
    /// Calls of `fsync` and `fdatasync`.
    pub(crate) syncs: f64,
    pub(crate) wake_ups: f64,
}

/// Compiles the library in `folder`. Returns the value for `LD_PRELOAD`.
pub(crate) fn build(folder: &Path) -> Result<PathBuf> {
    let (source, library) = (folder.join("probe.c"), folder.join("probe.so"));
    std::fs::write(&source, include_str!("probe.c"))?;
    run(Command::new("cc").args(["-shared", "-fPIC", "-pthread", "-o"]).args([&library, &source]))?;
    Ok(library)
}

/// Returns `None` if the process has not loaded the library, as with a static executable.
pub(crate) fn read(pid: u32) -> Option<Counts> {
    let address = SocketAddr::from_abstract_name(format!("yunling-bench-probe-{pid}")).ok()?;
    let text = std::io::read_to_string(UnixStream::connect_addr(&address).ok()?).ok()?;
    let (syncs, wake_ups) = text.split_once(' ')?;
    Some(Counts { syncs: syncs.parse().ok()?, wake_ups: wake_ups.parse().ok()? })
}
