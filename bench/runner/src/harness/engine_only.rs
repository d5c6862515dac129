//! The notice benchmarks that need only the engine: (a) cost, (c) rate, (d) spacing, (e) memory and
//! (g) the machine's baseline. The baseline is the *bare loop*, a program that only sends and
//! receives the calls' RTP packets.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Duration;

use anyhow::{Context, Result};
use serde_json::{Value, json};

use super::child::ChildProcess;
use super::far_end::{FarEnd, free_udp};
use super::sipp::SippStats;
use super::table::{Row, Target};
use super::usage::{CpuTime, Usage};
use super::{RunLength, Tools};

pub(crate) const ENGINE_IP: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 77, 1));
/// The callees' ring time, as in callee.xml.
pub(crate) const RING_S: f64 = 0.3;
/// A clean run's share of on-time packets is at least this fraction of the bare loop's.
const MIN_ON_TIME_RATIO: f64 = 0.98;
/// How long the bare loop runs as the baseline for one attempt.
const BASELINE_WINDOW: Duration = Duration::from_secs(3);
/// How long a steady load is measured.
const WINDOW: Duration = Duration::from_secs(8);
/// The wait after the last call ends, before memory is measured again.
const MEMORY_SETTLE_TIME: Duration = Duration::from_secs(3);

/// The calls of one run.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Load {
    pub(crate) calls: u32,
    pub(crate) per_s: f64,
    pub(crate) prompt_s: f64,
}

impl Load {
    /// Returns a load that keeps `concurrent` calls active.
    pub(crate) fn steady(concurrent: f64, prompt_s: f64, calls: u32) -> Self {
        Self { calls, per_s: concurrent / (prompt_s + RING_S), prompt_s }
    }

    fn timeout(self) -> Duration {
        Duration::from_secs_f64(f64::from(self.calls) / self.per_s + self.prompt_s + 60.0)
    }
}

/// The results of one run.
pub(crate) struct Outcome {
    /// CPU time over the whole run.
    cpu: CpuTime,
    before: Usage,
    /// CPU time, usage and media stats while all calls were active. Only for steady runs.
    window: Option<(CpuTime, Usage, Value)>,
    after: Usage,
    engine_stats: Value,
    media_stats: Value,
    sipp_stats: SippStats,
    load: Load,
}

impl Outcome {
    fn cpu_s_per_1_000(&self) -> f64 {
        1_000.0 * self.cpu.cpu_s() / f64::from(self.load.calls)
    }

    fn to_json(&self) -> Value {
        json!({
            "calls": self.load.calls,
            "per_s": self.load.per_s,
            "prompt_s": self.load.prompt_s,
            "cpu_s": self.cpu.cpu_s(),
            "engine": self.engine_stats,
            "heard": self.media_stats,
            "sipp": self.sipp_stats.to_json(),
        })
    }
}

/// Runs the benchmarks of the engine alone.
pub(crate) struct EngineBench<'a, 'b> {
    pub(crate) tools: &'a Tools,
    pub(crate) callees: &'b mut FarEnd<'a>,
}

impl EngineBench<'_, '_> {
    fn run(&mut self, load: Load, steady: bool) -> Result<Outcome> {
        let sipp = self.callees.answer(load.calls)?;
        let arguments = [
            "engine".to_owned(),
            "--address".into(),
            free_udp(ENGINE_IP)?.to_string(),
            "--callee".into(),
            sipp.address.to_string(),
            "--calls".into(),
            load.calls.to_string(),
            "--per-s".into(),
            load.per_s.to_string(),
            "--prompt-ms".into(),
            ((load.prompt_s * 1_000.0) as u32).to_string(),
        ];
        let log = self.tools.out_dir.join("engine.log");
        let mut engine =
            ChildProcess::start_and_wait("the engine", &self.tools.bench, arguments, &log)?;
        let before = engine.usage()?;
        engine.send_line("go")?;
        let mut window = None;
        if steady {
            engine.wait_for("answered", load.timeout())?;
            std::thread::sleep(Duration::from_secs(1));
            self.callees.reset()?;
            let from = engine.usage()?;
            std::thread::sleep(WINDOW);
            let to = engine.usage()?;
            window = Some((to - from, to, self.callees.media_stats()?));
        }
        let engine_stats = engine.wait_for("ended", load.timeout())?;
        let cpu = engine.usage()? - before;
        let media_stats = self.callees.media_stats()?;
        let sipp_stats = sipp.stop()?;
        if steady {
            std::thread::sleep(MEMORY_SETTLE_TIME);
        }
        let after = engine.usage()?;
        engine.stop(Duration::from_secs(5));
        Ok(Outcome { cpu, before, window, after, engine_stats, media_stats, sipp_stats, load })
    }

    /// (a) CPU seconds per 1,000 notices.
    pub(crate) fn cost(&mut self, load: Load) -> Result<(f64, Value)> {
        let outcome = self.run(load, false)?;
        Ok((outcome.cpu_s_per_1_000(), outcome.to_json()))
    }

    /// (c) Runs a load and returns whether it was clean: every call played, with no retransmissions
    /// and no lost or late packets.
    pub(crate) fn attempt(&mut self, load: Load) -> Result<(bool, Value)> {
        let outcome = self.run(load, false)?;
        let mut detail = outcome.to_json();
        let is_clean = outcome.engine_stats["played"] == load.calls
            && outcome.sipp_stats.retransmissions == 0
            && outcome.media_stats["lost"] == 0
            && self.is_on_time(on_time_share(&outcome.media_stats), load, &mut detail)?;
        Ok((is_clean, detail))
    }

    /// Compares a share of on-time packets with the bare loop's, measured now with the same number
    /// of streams. Adds the bare loop's share to `detail`.
    pub(crate) fn is_on_time(
        &mut self,
        share: f64,
        load: Load,
        detail: &mut Value,
    ) -> Result<bool> {
        if share >= MIN_ON_TIME_RATIO {
            return Ok(true);
        }
        let (_, bare) =
            self.bare_percent((load.per_s * load.prompt_s).ceil() as usize, BASELINE_WINDOW)?;
        let bare = on_time_share(&bare["heard"]);
        detail["bare_loop_in_time"] = bare.into();
        Ok(share > 0.0 && share >= MIN_ON_TIME_RATIO * bare)
    }

    /// (d), (e) Measures CPU, packet spacing and memory at several numbers of concurrent prompts.
    pub(crate) fn concurrency(
        &mut self,
        length: RunLength,
        metrics: ConcurrencyMetrics,
    ) -> Result<Vec<Row>> {
        let levels: &[u32] = match (metrics.spacing, length) {
            (false, _) => &[1_000],
            (true, RunLength::Quick) => &[100, 1_000],
            (true, RunLength::Full) => &[100, 500, 1_000, 2_000],
        };
        let mut rows = Vec::new();
        for calls in levels {
            let outcome = self.run(concurrent_load(*calls), true)?;
            let (cpu, peak_usage, media_stats) =
                outcome.window.as_ref().context("the run has no measurement window")?;
            let detail = json!({
                "window": media_stats,
                "whole": outcome.to_json(),
            });
            let cpu_percent = 100.0 * cpu.core_share();
            let on_time = on_time_share(media_stats);
            let gap = |name: &str| media_stats[name].as_f64().unwrap_or(f64::NAN);
            if metrics.spacing {
                let (bare_cpu_percent, bare_detail) = self.bare_percent(*calls as usize, WINDOW)?;
                rows.push(Row::new(
                    'd',
                    format!("{calls} prompts: % of a core"),
                    cpu_percent,
                    detail,
                ));
                let label = format!(
                    "{calls} prompts: % of packets within 20±2 ms (p50 {:.1}, p99 {:.1}, max {:.1} ms)",
                    gap("gap_p50_ms"),
                    gap("gap_p99_ms"),
                    gap("gap_max_ms"),
                );
                rows.push(Row::new('d', label, 100.0 * on_time, media_stats.clone()));
                for (name, ratio, target) in [
                    ("CPU", cpu_percent / bare_cpu_percent, Target::AtMost(1.4)),
                    (
                        "packets on time",
                        on_time / on_time_share(&bare_detail["heard"]),
                        Target::AtLeast(0.99),
                    ),
                ] {
                    let label = format!("{calls} prompts: {name} ÷ bare loop");
                    let row = Row::new('d', label, ratio, bare_detail.clone());
                    rows.push(if *calls == 1_000 { row.target(target) } else { row });
                }
            }
            if metrics.memory && *calls == 1_000 {
                let kb = |usage: &Usage| usage.rss_kb as f64;
                let kb_per_call = (kb(peak_usage) - kb(&outcome.before)) / f64::from(*calls);
                let detail = json!({
                    "before_kb": outcome.before.rss_kb,
                    "full_kb": peak_usage.rss_kb,
                    "after_kb": outcome.after.rss_kb,
                });
                rows.push(
                    Row::new('e', "KB of memory per call at 1,000", kb_per_call, detail)
                        .target(Target::AtMost(40.0)),
                );
                let retained_mb = (kb(&outcome.after) - kb(&outcome.before)) / 1_024.0;
                let label = format!("MB kept {} s after 1,000 calls", MEMORY_SETTLE_TIME.as_secs());
                rows.push(Row::new('e', label, retained_mb, Value::Null));
            }
        }
        if metrics.spacing && length == RunLength::Full {
            self.callees.set_echo(false)?;
            let outcome = self.run(concurrent_load(1_000), true);
            self.callees.set_echo(true)?;
            let outcome = outcome?;
            let (cpu, _, media_stats) =
                outcome.window.as_ref().context("the run has no measurement window")?;
            let label = "1,000 prompts, callees silent: % of a core";
            rows.push(Row::new('d', label, 100.0 * cpu.core_share(), media_stats.clone()));
        }
        Ok(rows)
    }

    /// (g) CPU seconds of the bare loop for the packets of 1,000 notices of this load.
    pub(crate) fn bare_cost(&mut self, load: Load) -> Result<(f64, Value)> {
        let (percent, detail) = self.bare_percent(1_000, WINDOW)?;
        Ok((percent / 100.0 * load.prompt_s, detail))
    }

    /// The bare loop's percentage of a core for the packets of `calls` calls.
    pub(crate) fn bare_percent(&mut self, calls: usize, window: Duration) -> Result<(f64, Value)> {
        let arguments = [
            "bare".to_owned(),
            "--address".into(),
            ENGINE_IP.to_string(),
            "--callee".into(),
            self.callees.media_address.to_string(),
            "--calls".into(),
            calls.to_string(),
        ];
        let log = self.tools.out_dir.join("bare.log");
        // An earlier stream's port may be reused.
        self.callees.send_command("forget")?;
        let bare_loop =
            ChildProcess::start_and_wait("the bare loop", &self.tools.bench, arguments, &log)?;
        std::thread::sleep(Duration::from_secs(1));
        self.callees.reset()?;
        let before = bare_loop.usage()?;
        std::thread::sleep(window);
        let cpu = bare_loop.usage()? - before;
        let media_stats = self.callees.media_stats()?;
        bare_loop.stop(Duration::from_secs(2));
        Ok((100.0 * cpu.core_share(), json!({ "heard": media_stats })))
    }
}

/// Selects the metrics to report from the concurrency runs.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ConcurrencyMetrics {
    pub(crate) spacing: bool,
    pub(crate) memory: bool,
}

/// Returns a load whose calls are all active together for [`WINDOW`].
fn concurrent_load(calls: u32) -> Load {
    let per_s = (f64::from(calls) / 4.0).clamp(50.0, 250.0);
    let ramp_up_s = f64::from(calls) / per_s;
    let prompt_s = ramp_up_s + RING_S + 1.0 + WINDOW.as_secs_f64() + 1.5;
    Load { calls, per_s, prompt_s }
}

/// Returns the share of on-time packets in a report of the media tool.
pub(crate) fn on_time_share(media_stats: &Value) -> f64 {
    media_stats["in_time"].as_f64().unwrap_or(0.0)
}

/// Returns an address for a SIP peer that never responds.
pub(crate) fn unresponsive_address() -> SocketAddr {
    SocketAddr::new(ENGINE_IP, 9)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loads_sustain_their_concurrency() {
        let load = Load::steady(300.0, 8.0, 1_000);
        assert!((load.per_s * (8.0 + RING_S) - 300.0).abs() < 1e-9);
        assert!(concurrent_load(2_000).prompt_s > 2_000.0 / 250.0 + WINDOW.as_secs_f64());
    }
}
