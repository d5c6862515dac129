//! Runs another engine under the same load for comparison. Its directory supplies the scripts that
//! docs/development/benchmarks.md specifies.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use serde_json::{Value, json};
use xtask::workspace::{Workspace, run};

use super::engine_only::{EngineBench, Load, on_time_share};
use super::far_end::FarEnd;
use super::usage::Usage;

pub(crate) const SIP_ADDRESS: SocketAddr =
    SocketAddr::new(IpAddr::V4(Ipv4Addr::new(127, 0, 10, 1)), 5060);
/// The time allowed for the last notice to end.
const NOTICE_TIMEOUT: Duration = Duration::from_secs(30);

/// The `--peer` option.
#[derive(clap::Args)]
pub(crate) struct PeerOption {
    /// Also measure Asterisk with the scripts in bench/peers, or another engine with those in DIR
    #[arg(long, value_name = "DIR")]
    peer: Option<Option<PathBuf>>,
}

impl PeerOption {
    pub(crate) fn folder(&self) -> Result<Option<PathBuf>> {
        let folder = match &self.peer {
            None => return Ok(None),
            Some(None) => Workspace::find()?.root().join("bench/peers"),
            Some(Some(folder)) => folder.clone(),
        };
        ensure!(
            folder.join("asterisk.sh").exists(),
            "--peer: {} has no asterisk.sh",
            folder.display()
        );
        Ok(Some(folder))
    }

    /// Starts the reference engine, if the option is given.
    pub(crate) fn start(&self) -> Result<Option<ReferenceEngine>> {
        self.folder()?.map(|folder| ReferenceEngine::start(&folder, &["start"])).transpose()
    }
}

/// The running reference engine. Stopped when dropped.
pub(crate) struct ReferenceEngine {
    folder: PathBuf,
    pub(crate) pid: u32,
}

impl ReferenceEngine {
    /// Starts the engine with a hotline, whose agents are numbered from 2000.
    pub(crate) fn start_centre(folder: &Path, agents: u32) -> Result<Self> {
        Self::start(folder, &["start-centre", &agents.to_string()])
    }

    fn start(folder: &Path, arguments: &[&str]) -> Result<Self> {
        let output = control(folder, arguments).context(
            "the reference engine did not start; is it installed (`asterisk.sh install`)?",
        )?;
        let pid = output.lines().next_back().and_then(|line| line.trim().parse().ok());
        Ok(Self {
            folder: folder.to_owned(),
            pid: pid.context("asterisk.sh printed no process ID")?,
        })
    }

    /// The engine's `/var/ast`, which may be in a chroot.
    pub(crate) fn data_folder(&self) -> PathBuf {
        format!("/proc/{}/root/var/ast", self.pid).into()
    }

    /// Measures CPU seconds per 1,000 notices.
    pub(crate) fn cost(&self, load: Load, callees: &mut FarEnd<'_>) -> Result<(f64, Value)> {
        let (cost, detail) = self.run_notices(load, callees)?;
        ensure!(
            has_played(load, &detail),
            "the reference engine did not play every notice: {detail}"
        );
        Ok((cost, detail))
    }

    /// Runs a load and returns whether it was clean, by the same rules as for Yunling.
    pub(crate) fn attempt(
        &self,
        load: Load,
        engine_bench: &mut EngineBench<'_, '_>,
    ) -> Result<(bool, Value)> {
        let (_, mut detail) = self.run_notices(load, engine_bench.callees)?;
        let is_clean = has_played(load, &detail)
            && detail["sipp"]["retransmissions"] == 0
            && detail["heard"]["lost"] == 0
            && engine_bench.is_on_time(on_time_share(&detail["heard"]), load, &mut detail)?;
        Ok((is_clean, detail))
    }

    /// Starts two-party conversations, and gives them time to connect.
    pub(crate) fn start_bridges(
        &self,
        (callers, callees): (&str, &str),
        count: u32,
        recorded: Recorded,
    ) -> Result<()> {
        let extension = if recorded == Recorded::Yes { "rec" } else { "plain" };
        // The first party learns from the sound where to send its packets.
        let variables = format!("BTGT={callees},BRIDGE_PLAY_SOUND=/var/ast/prompts/prompt1");
        let action = ["--context", "click", "--exten", extension, "--var", &variables];
        self.originate(count, 20.0, &sip_channel(callers), &action)?;
        std::thread::sleep(Duration::from_secs(2));
        Ok(())
    }

    /// Starts recorded three-party conferences. Returns the folder of the recordings.
    pub(crate) fn start_conferences(
        &self,
        (callers, callees): (&str, &str),
        count: u32,
    ) -> Result<PathBuf> {
        let recordings = self.data_folder().join("rec/quality");
        // Left by the last run.
        let _ = std::fs::remove_dir_all(&recordings);
        let variables = format!("CALLERS={callers},CALLEES={callees}");
        let action = ["--app", "Hangup", "--prompt", "", "--var", &variables];
        self.originate(count, 10.0, "Local/{n}@quality", &action)?;
        Ok(recordings)
    }

    /// Hangs up all calls, and waits until their recordings are closed.
    pub(crate) fn hang_up(&self) -> Result<()> {
        let cli = |command| control(&self.folder, &["cli", command]);
        cli("channel request hangup all")?;
        for _ in 0..50 {
            std::thread::sleep(Duration::from_millis(500));
            if cli("core show channels count")?.starts_with("0 active channels") {
                return Ok(());
            }
        }
        bail!("the reference engine's calls did not end")
    }

    fn run_notices(&self, load: Load, callees: &mut FarEnd<'_>) -> Result<(f64, Value)> {
        let sipp = callees.answer(load.calls)?;
        let before = Usage::from_pid(self.pid)?;
        let prompt = format!("/var/ast/prompts/prompt{:.0}", load.prompt_s);
        let channel = sip_channel(&sipp.address.to_string());
        self.originate(load.calls, load.per_s, &channel, &["--prompt", &prompt])?;
        let signalling = sipp.finish(NOTICE_TIMEOUT)?.to_json();
        let cpu_s = (Usage::from_pid(self.pid)? - before).cpu_s();
        let detail = json!({ "cpu_s": cpu_s, "heard": callees.media_stats()?, "sipp": signalling });
        Ok((1_000.0 * cpu_s / f64::from(load.calls), detail))
    }

    /// Returns when the last call has been requested.
    fn originate(&self, calls: u32, per_s: f64, channel: &str, action: &[&str]) -> Result<()> {
        run(Command::new("python3")
            .arg(self.folder.join("notify_ami.py"))
            .args(["--calls", &calls.to_string(), "--cps", &per_s.to_string(), "--chan", channel])
            .args(action)
            .stdout(Stdio::null()))
    }
}

fn has_played(load: Load, detail: &Value) -> bool {
    detail["sipp"]["ended_well"] == load.calls
        && detail["heard"]["streams"].as_u64() >= Some(load.calls.into())
}

fn sip_channel(address: &str) -> String {
    format!("PJSIP/load/sip:{{n}}@{address}")
}

/// Runs `asterisk.sh` and returns its output.
fn control(folder: &Path, arguments: &[&str]) -> Result<String> {
    let output = Command::new("bash")
        .arg(folder.join("asterisk.sh"))
        .args(arguments)
        .stderr(Stdio::inherit())
        .output()
        .context("cannot start bash")?;
    ensure!(output.status.success(), "`asterisk.sh {}` failed", arguments.join(" "));
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Recorded {
    No,
    Yes,
}

impl Drop for ReferenceEngine {
    fn drop(&mut self) {
        // Check the process itself, because the script's exit status also covers cleaning up the
        // engine's environment.
        let _ = control(&self.folder, &["stop"]);
        let is_running = || Usage::from_pid(self.pid).is_ok();
        let deadline = Instant::now() + Duration::from_secs(10);
        while is_running() && Instant::now() < deadline {
            std::thread::sleep(Duration::from_millis(100));
        }
        if is_running() {
            eprintln!("xtask: the reference engine has not stopped: process {}", self.pid);
        }
    }
}
