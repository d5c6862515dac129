//! The directory for the tests' temporary files.
//!
//! One fsync on a shared disk can take seconds, and calls wait for their commits. Tests therefore
//! use memory if the machine has enough.

use std::path::PathBuf;
use std::process::Command;

const SHM_DIR: &str = "/dev/shm";
const MIN_FREE_KIB: u64 = 4 << 20;
/// A full run leaves about 7 GiB of PostgreSQL databases.
const MIN_FREE_KIB_WITH_POSTGRES: u64 = 12 << 20;

/// Returns `TMPDIR` if it is set, else a directory in memory, else the system's temporary
/// directory.
pub(crate) fn folder() -> PathBuf {
    folder_with(MIN_FREE_KIB)
}

/// Like [`folder`], for the tests' PostgreSQL server. Deleting its files from a disk takes a minute.
pub(crate) fn postgres_folder() -> PathBuf {
    folder_with(MIN_FREE_KIB_WITH_POSTGRES)
}

fn folder_with(min_free_kib: u64) -> PathBuf {
    let mounts = std::fs::read_to_string("/proc/mounts").unwrap_or_default();
    let in_memory = std::env::var_os("TMPDIR").is_none()
        && allows_exec(&mounts)
        && free_kib().is_some_and(|free| free >= min_free_kib);
    if in_memory { SHM_DIR.into() } else { std::env::temp_dir() }
}

/// Some tests run programs that they have written or installed.
fn allows_exec(mounts: &str) -> bool {
    let mount = mounts.lines().rfind(|line| line.split(' ').nth(1) == Some(SHM_DIR));
    mount.is_some_and(|line| !line.contains("noexec"))
}

fn free_kib() -> Option<u64> {
    let output = Command::new("df").args(["-Pk", SHM_DIR]).output().ok()?;
    let table = String::from_utf8(output.stdout).ok()?;
    table.lines().nth(1)?.split_whitespace().nth(3)?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_topmost_mount_must_allow_programs() {
        for (mounts, expected) in [
            ("tmpfs /dev/shm tmpfs rw,nosuid 0 0\n", true),
            ("tmpfs /dev/shm tmpfs rw 0 0\nshm /dev/shm tmpfs rw,noexec 0 0\n", false),
            ("/dev/vda / ext4 rw 0 0\n", false),
        ] {
            assert_eq!(allows_exec(mounts), expected, "{mounts}");
        }
    }
}
