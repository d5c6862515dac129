//! A process's resource usage, from `/proc` (proc_pid_stat(5)).

use std::collections::BTreeMap;
use std::ops::Sub;
use std::time::{Duration, Instant};

use anyhow::{Context, Result};

/// The same on every current Linux system.
const TICKS_PER_S: f64 = 100.0;

/// A snapshot of a process's CPU time and memory.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Usage {
    at: Instant,
    /// CPU time of all threads, including those that have exited.
    cpu_s: f64,
    /// Resident memory.
    pub(crate) rss_kb: u64,
}

/// The CPU time used between two snapshots.
#[derive(Debug, Clone, Copy)]
pub(crate) struct CpuTime {
    wall: Duration,
    cpu_s: f64,
}

impl Usage {
    pub(crate) fn from_pid(pid: u32) -> Result<Self> {
        let read = |file: &str| {
            std::fs::read_to_string(format!("/proc/{pid}/{file}"))
                .with_context(|| format!("process {pid} has exited"))
        };
        let cpu_s =
            parse_cpu_s(&read("stat")?).context("/proc/PID/stat has an unexpected format")?;
        let rss_kb = parse_rss_kb(&read("status")?).context("/proc/PID/status has no VmRSS")?;
        Ok(Self { at: Instant::now(), cpu_s, rss_kb })
    }
}

/// What one thread has used since it started.
pub(crate) struct ThreadUsage {
    pub(crate) name: String,
    pub(crate) cpu_s: f64,
    /// Voluntary context switches.
    pub(crate) wake_ups: f64,
}

/// Returns a process's running threads by ID.
pub(crate) fn threads(pid: u32) -> Result<BTreeMap<u32, ThreadUsage>> {
    let threads = std::fs::read_dir(format!("/proc/{pid}/task"))?.flatten().filter_map(|thread| {
        // A thread may exit after it is listed.
        let read = |file: &str| std::fs::read_to_string(thread.path().join(file)).ok();
        // More exact than `stat`, but not every kernel has it.
        let run_ns = read("schedstat").and_then(|text| text.split(' ').next()?.parse::<f64>().ok());
        let usage = ThreadUsage {
            name: read("comm")?.trim_end().to_owned(),
            cpu_s: run_ns.map(|ns| ns / 1e9).or_else(|| parse_cpu_s(&read("stat")?))?,
            wake_ups: parse_status(&read("status")?, "voluntary_ctxt_switches:")? as f64,
        };
        Some((thread.file_name().to_str()?.parse().ok()?, usage))
    });
    Ok(threads.collect())
}

impl Sub for Usage {
    type Output = CpuTime;

    fn sub(self, before: Self) -> CpuTime {
        CpuTime { wall: self.at.duration_since(before.at), cpu_s: self.cpu_s - before.cpu_s }
    }
}

impl CpuTime {
    /// Returns user plus system time.
    pub(crate) fn cpu_s(self) -> f64 {
        self.cpu_s
    }

    /// Returns the fraction of one core used.
    pub(crate) fn core_share(self) -> f64 {
        self.cpu_s / self.wall.as_secs_f64()
    }
}

/// Parses user plus system time. The process name may contain spaces and parentheses.
fn parse_cpu_s(stat: &str) -> Option<f64> {
    let (_, after_name) = stat.rsplit_once(')')?;
    let mut fields = after_name.split_ascii_whitespace().skip(11);
    let mut seconds = || Some(fields.next()?.parse::<f64>().ok()? / TICKS_PER_S);
    Some(seconds()? + seconds()?)
}

fn parse_rss_kb(status: &str) -> Option<u64> {
    parse_status(status, "VmRSS:")
}

fn parse_status(status: &str, field: &str) -> Option<u64> {
    let line = status.lines().find_map(|line| line.strip_prefix(field))?;
    line.split_ascii_whitespace().next()?.parse().ok()
}

pub(crate) fn cores() -> u32 {
    std::thread::available_parallelism().map_or(1, |cores| cores.get() as u32)
}

/// Returns the one-minute load average, which shows how busy the machine is with other work.
pub(crate) fn load_average() -> f64 {
    let text = std::fs::read_to_string("/proc/loadavg").unwrap_or_default();
    text.split_ascii_whitespace().next().and_then(|word| word.parse().ok()).unwrap_or(f64::NAN)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_are_counted_after_the_process_name() {
        let stat = "7 (a (b) c) S 1 7 7 0 -1 4194560 1 0 0 0 250 50 0 0 20 0 3 0 9";
        assert_eq!(parse_cpu_s(stat), Some(3.0));
        assert_eq!(parse_cpu_s("7 (cut"), None);
        assert_eq!(parse_rss_kb("Name:\tx\nVmRSS:\t  1234 kB\n"), Some(1_234));
    }

    #[test]
    fn reads_own_usage() {
        assert!(Usage::from_pid(std::process::id()).is_ok_and(|usage| usage.rss_kb > 0));
        assert!(load_average() >= 0.0);
    }
}
