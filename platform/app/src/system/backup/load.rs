//! Replaces Yunling's objects in PostgreSQL with those of a dump, in one transaction.
//!
//! `pg_restore` cannot add statements to its own transaction, so its SQL is piped into `psql`.

use std::io;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::process::{Child, ChildStdin, ChildStdout, Command};
use yunling_domain::{Micros, NodeNumber};
use yunling_store::db::restore_target;

use super::pg_tools::{self, DatabaseAddress};
use super::{BackupError, dump_contents};

/// A dump that is loaded but not committed. Dropping it rolls everything back.
pub(super) struct PendingLoad {
    psql: Client,
    input: ChildStdin,
    /// The number of queued calls that will not be dialled.
    pub(super) held_calls: u64,
}

impl PendingLoad {
    /// Loads `dump`, with scratch files beside it. For `hold`, see
    /// [`restore_target::post_restore_sql`].
    pub(super) async fn begin(
        url: &str,
        dump: &Path,
        hold: Option<(NodeNumber, Micros)>,
    ) -> Result<Self, BackupError> {
        let address = DatabaseAddress::parse(url);
        let manual_command = format!(
            "tar -xf ARCHIVE database/yunling.pgdump && pg_restore --no-owner --no-privileges \
             --single-transaction --dbname='{}' database/yunling.pgdump`",
            address.url
        );
        // This also proves that the program is installed and new enough for the dump.
        let mut command = address.command("pg_restore");
        command.args(["--list", "--verbose"]).arg(dump);
        let listing = pg_tools::run("pg_restore", command, &manual_command).await?;
        let list = dump.with_extension("list");
        let selected = dump_contents::select(&String::from_utf8_lossy(&listing));
        tokio::fs::write(&list, selected).await.map_err(BackupError::io("cannot write", &list))?;

        let mut command = address.command("pg_restore");
        command
            .args(["--no-owner", "--no-privileges", "--file=-", "--use-list"])
            .arg(list)
            .arg(dump);
        let mut script = Client::start("pg_restore", command, dump, &manual_command)?;
        let mut command = address.command("psql");
        command.args(["--no-psqlrc", "--quiet", "--no-align", "--tuples-only"]);
        command.args(["--set=ON_ERROR_STOP=1", "--dbname", &address.url]).stdin(Stdio::piped());
        let mut psql = Client::start("psql", command, dump, &manual_command)?;
        let mut input = psql.child.stdin.take().expect("standard input is piped");

        let mut held_calls = None;
        if send_dump(&mut script.output, &mut input).await.is_ok() {
            script.wait().await?;
            held_calls = finalise(&mut input, &mut psql.output, hold).await;
        }
        let Some(held_calls) = held_calls else {
            drop(input);
            psql.wait().await?;
            let message = "exited before the dump was loaded".to_owned();
            return Err(BackupError::Tool { program: "psql", message });
        };
        Ok(Self { psql, input, held_calls })
    }

    pub(super) async fn commit(self) -> Result<(), BackupError> {
        let Self { psql, mut input, .. } = self;
        let sent = input.write_all(b"COMMIT;\n").await;
        drop(input);
        psql.wait().await?;
        sent.map_err(|error| BackupError::Tool { program: "psql", message: error.to_string() })
    }
}

async fn send_dump(script: &mut BufReader<ChildStdout>, psql: &mut ChildStdin) -> io::Result<()> {
    let clear = restore_target::clear_sql();
    let begin =
        format!("BEGIN; SET client_min_messages = error; SET lock_timeout = '30s'; {clear}\n");
    psql.write_all(begin.as_bytes()).await?;
    // Clients from version 17 on open with a setting that older servers reject.
    let mut line = Vec::new();
    while !line.starts_with(b"CREATE ") {
        line.clear();
        if script.read_until(b'\n', &mut line).await? == 0 {
            break;
        }
        if !line.starts_with(b"SET transaction_timeout") {
            psql.write_all(&line).await?;
        }
    }
    tokio::io::copy_buf(script, psql).await.map(drop)
}

/// Returns once the server has run every statement; `None` if one failed.
async fn finalise(
    input: &mut ChildStdin,
    output: &mut BufReader<ChildStdout>,
    hold: Option<(NodeNumber, Micros)>,
) -> Option<u64> {
    input
        .write_all(format!("{}\n", restore_target::post_restore_sql(hold)).as_bytes())
        .await
        .ok()?;
    let mut lines = output.lines();
    loop {
        if let Some(held_calls) = lines.next_line().await.ok()??.strip_prefix("held|") {
            return held_calls.parse().ok();
        }
    }
}

/// A running client program, killed when dropped.
struct Client {
    program: &'static str,
    child: Child,
    output: BufReader<ChildStdout>,
    /// Its standard error goes to a file, because a full pipe would block it.
    log: PathBuf,
}

impl Client {
    fn start(
        program: &'static str,
        mut command: Command,
        dump: &Path,
        manual_command: &str,
    ) -> Result<Self, BackupError> {
        let log = dump.with_extension(program);
        let errors = std::fs::File::create(&log).map_err(BackupError::io("cannot write", &log))?;
        let child = command.stdout(Stdio::piped()).stderr(errors).kill_on_drop(true).spawn();
        let mut child =
            child.map_err(|error| pg_tools::not_started(program, &error, manual_command))?;
        let output = BufReader::new(child.stdout.take().expect("standard output is piped"));
        Ok(Self { program, child, output, log })
    }

    async fn wait(mut self) -> Result<(), BackupError> {
        let status = match self.child.wait().await {
            Ok(status) if status.success() => return Ok(()),
            Ok(status) => status.to_string(),
            Err(error) => error.to_string(),
        };
        let errors = tokio::fs::read(&self.log).await.unwrap_or_default();
        let message = format!("{status}: {}", String::from_utf8_lossy(&errors).trim());
        Err(BackupError::Tool { program: self.program, message })
    }
}
