//! A small tmpfs that a test can fill. Mounting needs root, as in CI's container.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use tempfile::TempDir;

/// The size of each write when filling the disk.
const CHUNK_BYTES: usize = 64 * 1024;

/// A mounted tmpfs; unmounted when dropped.
pub(crate) struct Disk {
    folder: TempDir,
}

impl Disk {
    pub(crate) fn mount(mebibytes: u32) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let options = format!("size={mebibytes}m");
        let output = Command::new("mount")
            .args(["-t", "tmpfs", "-o", &options, "tmpfs"])
            .arg(folder.path())
            .output()
            .expect("mount is installed");
        assert!(
            output.status.success(),
            "a tmpfs cannot be mounted (this test needs root): {}",
            String::from_utf8_lossy(&output.stderr)
        );
        Self { folder }
    }

    /// The mount point.
    pub(crate) fn path(&self) -> &Path {
        self.folder.path()
    }

    /// Fills the disk until the guard is dropped.
    pub(crate) fn fill(&self) -> FullDiskGuard {
        let path = self.path().join("ballast");
        let mut file = std::fs::File::create(&path).unwrap();
        let chunk = vec![0; CHUNK_BYTES];
        // Retry with smaller writes until the last byte is used.
        let mut size = CHUNK_BYTES;
        while size > 0 {
            match file.write(&chunk[..size]) {
                Ok(_) => {}
                Err(error) if error.kind() == std::io::ErrorKind::StorageFull => size /= 2,
                Err(error) => panic!("the disk cannot be filled: {error}"),
            }
        }
        FullDiskGuard(path)
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        // Unmount lazily, because a process that is about to be killed may still have files open.
        let _ = Command::new("umount").arg("-l").arg(self.folder.path()).status();
    }
}

/// Keeps the disk full until dropped.
pub(crate) struct FullDiskGuard(PathBuf);

impl Drop for FullDiskGuard {
    fn drop(&mut self) {
        std::fs::remove_file(&self.0).unwrap();
    }
}
