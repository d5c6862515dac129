//! A temporary PostgreSQL server for one test run, with its own directory and port, and fsync off.

use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};

use crate::provision;

/// The environment variable that gives tests the server's URL (yunling-store's `test_database`).
pub(crate) const URL_ENV_VAR: &str = "YUNLING_TEST_DATABASE";
/// The database superuser, and the system user that runs the server if xtask runs as root.
const USER: &str = "postgres";
const START_TIMEOUT: Duration = Duration::from_secs(60);
const STOP_TIMEOUT: Duration = Duration::from_secs(10);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// A running server; stopped and removed when dropped.
pub struct Server {
    dir: PathBuf,
    port: u16,
    process: Child,
}

impl Server {
    /// Creates and starts a server, and waits until it is ready.
    pub fn start() -> Result<Self> {
        Self::start_in(&std::env::temp_dir())
    }

    /// Like [`start`](Self::start), with the server's directory in `parent`.
    pub(crate) fn start_in(parent: &Path) -> Result<Self> {
        let dir = parent.join(format!("yunling-postgres-{}", std::process::id()));
        std::fs::create_dir_all(&dir)
            .with_context(|| format!("cannot create {}", dir.display()))?;
        let is_root = provision::is_root();
        if is_root {
            // PostgreSQL refuses to run as root.
            run_checked(Command::new("chown").arg(USER).arg(&dir))?;
        }
        let data = dir.join("data");
        let mut init = as_owner(is_root, &find_program("initdb")?);
        init.arg("-D").arg(&data).args(["-U", USER, "-A", "trust", "-E", "UTF8", "--no-sync"]);
        run_checked(init.stdout(Stdio::null()))?;
        let port = TcpListener::bind(("127.0.0.1", 0))?.local_addr()?.port();
        let mut serve = as_owner(is_root, &find_program("postgres")?);
        serve.arg("-D").arg(&data).args(["-p", &port.to_string(), "-k"]).arg(&dir);
        for setting in [
            "listen_addresses=127.0.0.1",
            "max_connections=500",
            "fsync=off",
            "full_page_writes=off",
            "autovacuum=off",
        ] {
            serve.args(["-c", setting]);
        }
        let log = std::fs::File::create(dir.join("log"))?;
        let process = serve
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .spawn()
            .context("cannot start postgres")?;
        let mut server = Self { dir, port, process };
        server.wait_until_ready()?;
        Ok(server)
    }

    fn wait_until_ready(&mut self) -> Result<()> {
        let deadline = Instant::now() + START_TIMEOUT;
        while !self.psql("SELECT 1").status().is_ok_and(|status| status.success()) {
            let ended = self.process.try_wait()?;
            if ended.is_some() || Instant::now() > deadline {
                let log = std::fs::read_to_string(self.dir.join("log")).unwrap_or_default();
                bail!("the tests' PostgreSQL server did not start: {log}");
            }
            std::thread::sleep(POLL_INTERVAL);
        }
        Ok(())
    }

    /// Returns the URL to put in `URL_ENV_VAR`.
    pub fn url(&self) -> String {
        format!("postgres://{USER}@127.0.0.1:{}/postgres", self.port)
    }

    fn psql(&self, sql: &str) -> Command {
        let mut command = Command::new(find_program("psql").unwrap_or_else(|_| "psql".into()));
        command
            .args(["-q", "-A", "-t", "-X", "-d", &self.url(), "-c", sql])
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null());
        command
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.request_shutdown();
        let deadline = Instant::now() + STOP_TIMEOUT;
        while matches!(self.process.try_wait(), Ok(None)) && Instant::now() < deadline {
            std::thread::sleep(POLL_INTERVAL);
        }
        // An exited process has been reaped, so its PID may have been reused.
        if matches!(self.process.try_wait(), Ok(None)) {
            crate::process_tree::kill(self.process.id());
        }
        let _ = self.process.wait();
        let _ = std::fs::remove_dir_all(&self.dir);
    }
}

impl Server {
    /// Sends SIGINT, which lets the server release its shared memory (postgres(1): fast shutdown).
    fn request_shutdown(&self) {
        let pid = std::fs::read_to_string(self.dir.join("data/postmaster.pid"));
        if let Some(pid) = pid.as_deref().unwrap_or_default().lines().next() {
            let _ = Command::new("kill").args(["-s", "INT", pid]).status();
        }
    }
}

/// Finds a server program. Debian does not put these on the PATH.
fn find_program(name: &str) -> Result<PathBuf> {
    provision::find(name).with_context(|| format!("PostgreSQL's `{name}` is missing"))
}

fn as_owner(is_root: bool, program: &Path) -> Command {
    if !is_root {
        return Command::new(program);
    }
    let mut command = Command::new("runuser");
    command.args(["-u", USER, "--"]).arg(program).current_dir("/");
    command
}

fn run_checked(command: &mut Command) -> Result<()> {
    crate::workspace::run(command.stdin(Stdio::null()))
}
