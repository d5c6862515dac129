//! Runs another engine under the same load for comparison. Its directory supplies the scripts that
//! docs/development/benchmarks.md specifies.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use serde_json::Value;
use xtask::workspace::run;

use super::engine_only::{EngineBench, Load};

/// The running reference engine. Stopped when dropped.
pub(crate) struct ReferenceEngine {
    folder: PathBuf,
    pid: String,
}

impl ReferenceEngine {
    /// Starts the engine from a copy of `from`, because the scripts write to their own directory.
    pub(crate) fn start(from: &Path, out: &Path) -> Result<Self> {
        let folder = out.join("peer");
        // Left by the last run.
        let _ = std::fs::remove_dir_all(&folder);
        run(Command::new("cp").arg("-R").arg(from).arg(&folder))?;
        run(Command::new("chmod").args(["-R", "u+w"]).arg(&folder))?;
        for tool in ["rtpsink", "rtpgen"] {
            let source = format!("{tool}.c");
            // Scripts that only measure notices need no generator.
            if folder.join(&source).exists() {
                let arguments = ["-O2", "-w", "-o", tool, &source];
                run(Command::new("cc").current_dir(&folder).args(arguments))?;
            }
        }
        let output = Command::new("bash")
            .current_dir(&folder)
            .args(["asterisk.sh", "start"])
            .stderr(Stdio::inherit())
            .output()
            .context("cannot start the reference engine")?;
        let text = String::from_utf8_lossy(&output.stdout);
        let pid = text.lines().next_back().unwrap_or_default().trim().to_owned();
        if !output.status.success() || pid.parse::<u32>().is_err() {
            bail!("the reference engine did not start; is it installed (`asterisk.sh install`)?");
        }
        Ok(Self { folder, pid })
    }

    /// Measures CPU seconds per 1,000 notices.
    pub(crate) fn cost(&self, load: Load) -> Result<(f64, Value)> {
        let result = self.run_notices("cost", load)?;
        let cost = result["cpu_s_per_1000_calls"]
            .as_f64()
            .context("the reference engine's report has no CPU usage")?;
        Ok((cost, result))
    }

    /// Runs a load and returns whether it was clean, by the same rules as for Yunling.
    pub(crate) fn attempt(
        &self,
        load: Load,
        engine_bench: &mut EngineBench<'_, '_>,
    ) -> Result<(bool, Value)> {
        let mut result = self.run_notices("rate", load)?;
        let on_time = result["rtp"]["pct_20+-2ms"].as_f64().unwrap_or(0.0) / 100.0;
        let is_clean = result["uas_ok"] == load.calls
            && result["retrans"] == 0
            && result["rtp"]["lost_by_seq"] == 0
            && engine_bench.is_on_time(on_time, load, &mut result)?;
        Ok((is_clean, result))
    }

    /// Measures the CPU cost and round-trip latency of bridged conversations.
    pub(crate) fn measure_bridges(
        &self,
        conversations: u32,
        recorded: Recorded,
    ) -> Result<ReferenceBridgeStats> {
        let (name, extension) = match recorded {
            Recorded::No => ("bridge", "plain"),
            Recorded::Yes => ("record", "rec"),
        };
        let output = Command::new("bash")
            .current_dir(&self.folder)
            .args(["bridge2.sh", name, "20", &conversations.to_string(), "8", &self.pid])
            .env("EXT", extension)
            .stderr(Stdio::null())
            .output()
            .context("cannot start the reference engine's script")?;
        let result = parse_report(&output.stdout)?;
        eprintln!("  the reference engine: {result}");
        let number = |value: &Value| {
            value.as_f64().context("the reference engine's report is missing a value")
        };
        Ok(ReferenceBridgeStats {
            percent_per_100: number(&result["cpu_pct_per_100_calls"])?,
            round_trip_p99_ms: number(&result["gen"]["p99"])?,
        })
    }

    /// Starts recorded three-party conferences. Returns the folder of the recordings.
    pub(crate) fn start_conferences(
        &self,
        (callers, callees): (&str, &str),
        count: u32,
    ) -> Result<PathBuf> {
        // The reference engine may run in a chroot.
        let recordings = Path::new("/proc").join(&self.pid).join("root/var/ast/rec/quality");
        // Left by the last run.
        let _ = std::fs::remove_dir_all(&recordings);
        run(Command::new("python3")
            .current_dir(&self.folder)
            .args(["notify_ami.py", "--cps", "10", "--calls", &count.to_string()])
            .args(["--chan", "Local/{n}@quality", "--app", "Hangup", "--prompt", ""])
            .args(["--var", &format!("CALLERS={callers},CALLEES={callees}")])
            .stdout(Stdio::null()))?;
        Ok(recordings)
    }

    /// Hangs up all calls, and waits until their recordings are closed.
    pub(crate) fn hang_up(&self) -> Result<()> {
        let cli = |command: &str| {
            let mut bash = Command::new("bash");
            let output = bash.current_dir(&self.folder).args(["asterisk.sh", "cli", command]);
            output.output().context("cannot start the reference engine's script")
        };
        cli("channel request hangup all")?;
        for _ in 0..50 {
            std::thread::sleep(Duration::from_millis(500));
            if cli("core show channels count")?.stdout.starts_with(b"0 active channels") {
                return Ok(());
            }
        }
        bail!("the reference engine's calls did not end")
    }

    fn run_notices(&self, name: &str, load: Load) -> Result<Value> {
        let prompt = format!("{:.0}", load.prompt_s);
        let (per_s, calls) = (load.per_s.to_string(), load.calls.to_string());
        let output = Command::new("bash")
            .current_dir(&self.folder)
            .args(["run_notify.sh", name, &per_s, &calls, &self.pid])
            .args(["python3", "notify_ami.py", "--cps", &per_s, "--calls", &calls])
            .args(["--prompt", &format!("/var/ast/prompts/prompt{prompt}")])
            .env("ECHO", "-e")
            .env("HOLD", &prompt)
            .stderr(Stdio::null())
            .output()
            .context("cannot start the reference engine's script")?;
        parse_report(&output.stdout)
    }
}

/// Parses the last JSON line that a script printed.
fn parse_report(output: &[u8]) -> Result<Value> {
    let text = String::from_utf8_lossy(output);
    let line = text.lines().rev().find(|line| line.starts_with('{'));
    serde_json::from_str(line.unwrap_or_default()).with_context(|| {
        format!("the reference engine's script printed {text:?} instead of a report")
    })
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Recorded {
    No,
    Yes,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct ReferenceBridgeStats {
    /// Percent of a core per 100 conversations.
    pub(crate) percent_per_100: f64,
    pub(crate) round_trip_p99_ms: f64,
}

impl Drop for ReferenceEngine {
    fn drop(&mut self) {
        let stopped = Command::new("bash")
            .current_dir(&self.folder)
            .args(["asterisk.sh", "stop"])
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .status();
        // Check the process itself, because the script's exit status also covers cleaning up the
        // engine's environment.
        let is_running = || Path::new("/proc").join(&self.pid).exists();
        let deadline = Instant::now() + Duration::from_secs(10);
        while is_running() && Instant::now() < deadline {
            std::thread::sleep(Duration::from_millis(100));
        }
        if stopped.is_err() || is_running() {
            eprintln!("xtask: the reference engine has not stopped: process {}", self.pid);
        }
    }
}
