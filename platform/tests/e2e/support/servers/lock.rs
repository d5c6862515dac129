//! Another process that holds SQLite's write lock, as a careless backup script would.

use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};

/// Takes the lock, prints `locked`, and holds it until standard input closes.
const SCRIPT: &str = "
import sqlite3, sys
database = sqlite3.connect(sys.argv[1], isolation_level=None, timeout=60)
database.execute('BEGIN IMMEDIATE')
print('locked', flush=True)
sys.stdin.read()
database.execute('ROLLBACK')
";

/// Blocks all other writers until dropped.
pub(crate) struct SqliteWriteLock(Child);

impl SqliteWriteLock {
    /// Blocks until the lock is held.
    pub(crate) fn acquire(database: &Path) -> Self {
        let mut child = Command::new("python3")
            .args(["-c", SCRIPT])
            .arg(database)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("python3 is installed");
        let stdout = child.stdout.take().map(BufReader::new);
        let mut line = String::new();
        stdout.expect("its output is piped").read_line(&mut line).unwrap();
        assert_eq!(line.trim(), "locked", "the other process did not get the lock");
        Self(child)
    }
}

impl Drop for SqliteWriteLock {
    fn drop(&mut self) {
        drop(self.0.stdin.take());
        let _ = self.0.wait();
    }
}
