//! A private PostgreSQL server, with its own directory and port, for fault injection.

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Instant;

use tempfile::TempDir;
use yunling_store::db::test_database;

use crate::support::{POLL_INTERVAL, TIMEOUT};

/// The database superuser, and the system user that runs the server when tests run as root.
const USER: &str = "postgres";
/// Debian's installation directory.
const VERSIONS_DIR: &str = "/usr/lib/postgresql";

/// A shutdown mode (postgres(1)).
#[derive(Debug, Clone, Copy)]
pub(crate) enum StopMode {
    /// Rolls back open transactions and disconnects clients cleanly.
    Fast,
    /// Like a crash: the next start runs recovery.
    Immediate,
}

/// A server that can be stopped and restarted. Stopped when dropped.
pub(crate) struct Server {
    folder: TempDir,
    port: u16,
    process: Option<Child>,
}

impl Server {
    /// Creates a server and waits until it responds.
    pub(crate) async fn start() -> Self {
        let mut init = as_owner("initdb");
        init.args(["-U", USER, "-A", "trust", "-E", "UTF8"]);
        Self::create(init).await
    }

    /// Starts a synchronous standby, which reaches this server at `port`.
    pub(crate) async fn add_standby(&self, port: u16) -> Self {
        let mut copy = as_owner("pg_basebackup");
        copy.args(["-U", USER, "-h", "127.0.0.1", "-p", &port.to_string(), "-R", "-c", "fast"]);
        let standby = Self::create(copy).await;
        self.run("ALTER SYSTEM SET synchronous_standby_names = '*'");
        self.run("SELECT pg_reload_conf()");
        self.wait_until("EXISTS (SELECT FROM pg_stat_replication WHERE sync_state = 'sync')").await;
        standby
    }

    /// Starts a server on the data directory that `init` creates.
    async fn create(mut init: Command) -> Self {
        let folder = tempfile::tempdir().unwrap();
        if is_root() {
            run_checked(Command::new("chown").arg(USER).arg(folder.path()));
        }
        run_checked(init.arg("--no-sync").arg("-D").arg(folder.path().join("data")));
        let port = yunling_test_ports::tcp_address().port();
        let mut server = Self { folder, port, process: None };
        server.restart().await;
        server
    }

    pub(crate) fn port(&self) -> u16 {
        self.port
    }

    /// Runs a statement that must succeed.
    pub(crate) fn run(&self, sql: &str) {
        run_checked(&mut self.psql_command(sql));
    }

    /// Waits until the server responds and an SQL condition holds.
    pub(crate) async fn wait_until(&self, condition: &str) {
        wait_until_in(&self.url("postgres"), condition).await;
    }

    /// Starts a stopped server and waits until it responds.
    pub(crate) async fn restart(&mut self) {
        assert!(self.process.is_none(), "the server is already running");
        let mut serve = as_owner("postgres");
        serve.arg("-D").arg(self.data_dir()).args(["-p", &self.port.to_string()]);
        serve.arg("-k").arg(self.folder.path());
        // fsync stays on, so that data survives an immediate stop.
        serve.args(["-c", "listen_addresses=127.0.0.1", "-c", "max_connections=200"]);
        let mut log = std::fs::File::options();
        let log = log.create(true).append(true).open(self.folder.path().join("log")).unwrap();
        let process = serve
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .spawn()
            .expect("PostgreSQL is installed");
        self.process = Some(process);
        self.wait_until("true").await;
    }

    /// Stops the server and waits for it to exit.
    pub(crate) async fn stop(&mut self, mode: StopMode) {
        let signal = match mode {
            StopMode::Fast => "INT",
            StopMode::Immediate => "QUIT",
        };
        run_checked(Command::new("kill").args(["-s", signal, &self.postmaster_pid()]));
        let mut process = self.process.take().expect("the server is running");
        let deadline = Instant::now() + TIMEOUT;
        while process.try_wait().unwrap().is_none() {
            assert!(Instant::now() < deadline, "the server did not stop");
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Suspends the server, with its connections open, until it is thawed.
    pub(crate) fn freeze(&self) {
        // The postmaster is stopped last.
        for pid in self.processes() {
            // The process may have exited already.
            let _ = Command::new("kill").args(["-s", "STOP", &pid]).status();
        }
    }

    /// Resumes the server and `runuser`, which stops when its child does.
    pub(crate) fn thaw(&self) {
        let launcher = self.process.as_ref().map(|process| process.id().to_string());
        for pid in self.processes().into_iter().chain(launcher) {
            let _ = Command::new("kill").args(["-s", "CONT", &pid]).status();
        }
    }

    /// Terminates all other connections.
    pub(crate) fn disconnect_all(&self) {
        let sql = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity \
                   WHERE pid <> pg_backend_pid() AND datname IS NOT NULL";
        self.run(sql);
    }

    /// Creates a database and returns its URL.
    pub(crate) async fn create_database(&self) -> String {
        test_database::fresh_on(&self.url("postgres")).await
    }

    fn url(&self, database: &str) -> String {
        format!("postgres://{USER}@127.0.0.1:{}/{database}", self.port)
    }

    fn psql_command(&self, sql: &str) -> Command {
        psql_command(&self.url("postgres"), sql)
    }

    fn data_dir(&self) -> PathBuf {
        self.folder.path().join("data")
    }

    fn postmaster_pid(&self) -> String {
        let file = std::fs::read_to_string(self.data_dir().join("postmaster.pid")).unwrap();
        file.lines().next().expect("its first line is the process id").to_owned()
    }

    /// The server's process IDs, with the postmaster last.
    fn processes(&self) -> Vec<String> {
        let postmaster = self.postmaster_pid();
        let entries = std::fs::read_dir("/proc").unwrap().flatten();
        let mut processes: Vec<String> = entries
            .filter_map(|entry| {
                let stat = std::fs::read_to_string(entry.path().join("stat")).ok()?;
                // PID (NAME) STATE PARENT …, where the name may hold anything (proc_pid_stat(5)).
                let parent = stat.rsplit_once(')')?.1.split_ascii_whitespace().nth(1)?;
                (parent == postmaster).then(|| entry.file_name().to_string_lossy().into_owned())
            })
            .collect();
        processes.push(postmaster);
        processes
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let Some(mut process) = self.process.take() else { return };
        self.thaw();
        let _ = Command::new("kill").args(["-s", "QUIT", &self.postmaster_pid()]).status();
        let _ = process.wait();
        if std::thread::panicking() {
            let log = std::fs::read_to_string(self.folder.path().join("log")).unwrap_or_default();
            let tail: Vec<&str> = log.lines().rev().take(40).collect();
            eprintln!("--- the PostgreSQL server, newest first ---\n{}", tail.join("\n"));
        }
    }
}

fn as_owner(program: &str) -> Command {
    let program = find_program(program);
    if !is_root() {
        return Command::new(program);
    }
    let mut command = Command::new("runuser");
    command.args(["-u", USER, "--"]).arg(program).current_dir("/");
    command
}

/// Returns the program's path in the newest installed version.
pub(crate) fn find_program(program: &str) -> PathBuf {
    let versions = std::fs::read_dir(VERSIONS_DIR).into_iter().flatten().flatten();
    let mut candidates: Vec<PathBuf> =
        versions.map(|version| version.path().join("bin").join(program)).collect();
    candidates.retain(|file| file.exists());
    candidates.sort();
    candidates.pop().unwrap_or_else(|| Path::new(program).to_owned())
}

fn is_root() -> bool {
    let id = Command::new("id").arg("-u").output().unwrap();
    id.stdout.trim_ascii() == b"0"
}

fn run_checked(command: &mut Command) {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{command:?}: {output:?}");
}

/// Waits until an SQL condition holds in the database at `url`.
pub(crate) async fn wait_until_in(url: &str, condition: &str) {
    let sql = format!("DO $$ BEGIN ASSERT {condition}; END $$");
    crate::support::until(condition, || psql_command(url, &sql).status().unwrap().success()).await;
}

fn psql_command(url: &str, sql: &str) -> Command {
    let mut command = Command::new("psql");
    command.args(["-q", "-X", "-d", url, "-c", sql]);
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    command
}
