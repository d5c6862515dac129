//! The parts that need only the engine: (a) cost, (c) rate, (d) spacing, (e) memory, (g) the
//! machine's own limit.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Duration;

use anyhow::{Context, Result};
use serde_json::{Value, json};

use super::callees::{Callees, Seen, free_udp};
use super::child::Program;
use super::table::{Aim, Row};
use super::usage::{Spent, Usage};
use super::{Length, Tools};

/// Where the engine's sockets are bound.
pub(super) const ENGINE: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 77, 1));
/// How long a callee rings, as in callee.xml.
pub(super) const RING_S: f64 = 0.3;
/// A clean run has at least this share of the bare loop's share of packets on time.
const CLEAN: f64 = 0.98;
/// How long the bare loop runs to judge one attempt.
const SAMPLE: Duration = Duration::from_secs(3);
/// How long what is steady is watched.
const WINDOW: Duration = Duration::from_secs(8);
/// How long the memory of ended calls may take to come back before it is looked at.
const AFTER: Duration = Duration::from_secs(3);

/// Calls to be made.
#[derive(Debug, Clone, Copy)]
pub(super) struct Load {
    pub(super) calls: u32,
    pub(super) per_s: f64,
    pub(super) prompt_s: f64,
}

impl Load {
    /// A load that keeps so many calls up at once.
    pub(super) fn steady(concurrent: f64, prompt_s: f64, calls: u32) -> Self {
        Self { calls, per_s: concurrent / (prompt_s + RING_S), prompt_s }
    }

    fn longest(self) -> Duration {
        Duration::from_secs_f64(f64::from(self.calls) / self.per_s + self.prompt_s + 60.0)
    }
}

/// What came of it.
pub(super) struct Outcome {
    /// Over the whole run.
    spent: Spent,
    before: Usage,
    /// While every call was up, where that was asked for.
    window: Option<(Spent, Usage, Value)>,
    after: Usage,
    ended: Value,
    heard: Value,
    seen: Seen,
    load: Load,
}

impl Outcome {
    fn cpu_s_per_1_000(&self) -> f64 {
        1_000.0 * self.spent.cpu_s() / f64::from(self.load.calls)
    }

    fn to_json(&self) -> Value {
        json!({
            "calls": self.load.calls,
            "per_s": self.load.per_s,
            "prompt_s": self.load.prompt_s,
            "cpu_s": self.spent.cpu_s(),
            "engine": self.ended,
            "heard": self.heard,
            "sipp": self.seen.to_json(),
        })
    }
}

/// The engine's parts.
pub(super) struct Alone<'a, 'b> {
    pub(super) tools: &'a Tools,
    pub(super) callees: &'b mut Callees<'a>,
}

impl Alone<'_, '_> {
    fn run(&mut self, load: Load, steady: bool) -> Result<Outcome> {
        let answering = self.callees.answer(load.calls)?;
        let arguments = [
            "engine".to_owned(),
            "--address".into(),
            free_udp(ENGINE)?.to_string(),
            "--callee".into(),
            answering.at.to_string(),
            "--calls".into(),
            load.calls.to_string(),
            "--per-s".into(),
            load.per_s.to_string(),
            "--prompt-ms".into(),
            ((load.prompt_s * 1_000.0) as u32).to_string(),
        ];
        let log = self.tools.out.join("engine.log");
        let mut engine = Program::ready("the engine", &self.tools.bench, arguments, &log)?;
        let before = engine.usage()?;
        engine.tell("go")?;
        let mut window = None;
        if steady {
            engine.wait_for("answered", load.longest())?;
            std::thread::sleep(Duration::from_secs(1));
            self.callees.reset()?;
            let from = engine.usage()?;
            std::thread::sleep(WINDOW);
            let to = engine.usage()?;
            window = Some((to - from, to, self.callees.heard()?));
        }
        let ended = engine.wait_for("ended", load.longest())?;
        let spent = engine.usage()? - before;
        let heard = self.callees.heard()?;
        let seen = answering.end()?;
        if steady {
            std::thread::sleep(AFTER);
        }
        let after = engine.usage()?;
        engine.end(Duration::from_secs(5));
        Ok(Outcome { spent, before, window, after, ended, heard, seen, load })
    }

    /// (a) CPU seconds per 1,000 notices.
    pub(super) fn cost(&mut self, load: Load) -> Result<(f64, Value)> {
        let outcome = self.run(load, false)?;
        Ok((outcome.cpu_s_per_1_000(), outcome.to_json()))
    }

    /// (c) Whether every call of a load is played, with nothing repeated, lost or late.
    pub(super) fn attempt(&mut self, load: Load) -> Result<(bool, Value)> {
        let outcome = self.run(load, false)?;
        let mut seen = outcome.to_json();
        let is_clean = outcome.ended["played"] == load.calls
            && outcome.seen.retransmissions == 0
            && outcome.heard["lost"] == 0
            && self.is_on_time(in_time(&outcome.heard), load, &mut seen)?;
        Ok((is_clean, seen))
    }

    /// Compares a share of packets on time with that of the bare loop, which runs now with the
    /// same number of streams. Its share is added to `seen`.
    pub(super) fn is_on_time(&mut self, share: f64, load: Load, seen: &mut Value) -> Result<bool> {
        if share >= CLEAN {
            return Ok(true);
        }
        let (_, bare) = self.bare_percent((load.per_s * load.prompt_s).ceil() as usize, SAMPLE)?;
        let bare = in_time(&bare["heard"]);
        seen["bare_loop_in_time"] = bare.into();
        Ok(share > 0.0 && share >= CLEAN * bare)
    }

    /// (d), (e) What so many prompts at once cost, how even their packets are, what they take of
    /// the memory.
    pub(super) fn concurrency(&mut self, length: Length, wanted: Wanted) -> Result<Vec<Row>> {
        let levels: &[u32] = match (wanted.spacing, length) {
            (false, _) => &[1_000],
            (true, Length::Quick) => &[100, 1_000],
            (true, Length::Full) => &[100, 500, 1_000, 2_000],
        };
        let mut rows = Vec::new();
        for calls in levels {
            let outcome = self.run(upright(*calls), true)?;
            let (spent, full, heard) = outcome.window.as_ref().context("it was watched")?;
            let detail = json!({
                "window": heard,
                "whole": outcome.to_json(),
            });
            let share = 100.0 * spent.share();
            let on_time = in_time(heard);
            let gap = |name: &str| heard[name].as_f64().unwrap_or(f64::NAN);
            if wanted.spacing {
                let (bare_share, bare) = self.bare_percent(*calls as usize, WINDOW)?;
                rows.push(Row::new('d', format!("{calls} prompts: % of a core"), share, detail));
                let what = format!(
                    "{calls} prompts: % of packets within 20±2 ms (p50 {:.1}, p99 {:.1}, max {:.1} ms)",
                    gap("gap_p50_ms"),
                    gap("gap_p99_ms"),
                    gap("gap_max_ms"),
                );
                rows.push(Row::new('d', what, 100.0 * on_time, heard.clone()));
                for (name, ratio, aim) in [
                    ("CPU", share / bare_share, Aim::AtMost(1.4)),
                    ("packets on time", on_time / in_time(&bare["heard"]), Aim::AtLeast(0.99)),
                ] {
                    let what = format!("{calls} prompts: {name} ÷ bare loop");
                    let row = Row::new('d', what, ratio, bare.clone());
                    rows.push(if *calls == 1_000 { row.aim(aim) } else { row });
                }
            }
            if wanted.memory && *calls == 1_000 {
                let kb = |usage: &Usage| usage.rss_kb as f64;
                let of_calls = (kb(full) - kb(&outcome.before)) / f64::from(*calls);
                let detail = json!({
                    "before_kb": outcome.before.rss_kb,
                    "full_kb": full.rss_kb,
                    "after_kb": outcome.after.rss_kb,
                });
                rows.push(
                    Row::new('e', "KB of memory per call at 1,000", of_calls, detail)
                        .aim(Aim::AtMost(40.0)),
                );
                let kept = (kb(&outcome.after) - kb(&outcome.before)) / 1_024.0;
                let what = format!("MB kept {} s after 1,000 calls", AFTER.as_secs());
                rows.push(Row::new('e', what, kept, Value::Null));
            }
        }
        if wanted.spacing && length == Length::Full {
            self.callees.speak(false)?;
            let outcome = self.run(upright(1_000), true);
            self.callees.speak(true)?;
            let outcome = outcome?;
            let (spent, _, heard) = outcome.window.as_ref().context("it was watched")?;
            let what = "1,000 prompts, callees silent: % of a core";
            rows.push(Row::new('d', what, 100.0 * spent.share(), heard.clone()));
        }
        Ok(rows)
    }

    /// (g) CPU seconds of the bare loop for the packets of 1,000 notices of this load.
    pub(super) fn bare_cost(&mut self, load: Load) -> Result<(f64, Value)> {
        let (percent, detail) = self.bare_percent(1_000, WINDOW)?;
        Ok((percent / 100.0 * load.prompt_s, detail))
    }

    /// The bare loop's percentage of a core for the packets of `calls` calls.
    pub(super) fn bare_percent(&mut self, calls: usize, window: Duration) -> Result<(f64, Value)> {
        let arguments = [
            "bare".to_owned(),
            "--address".into(),
            ENGINE.to_string(),
            "--callee".into(),
            self.callees.media_at.to_string(),
            "--calls".into(),
            calls.to_string(),
        ];
        let log = self.tools.out.join("bare.log");
        // A port of an earlier stream may be used again.
        self.callees.tell("forget")?;
        let bare = Program::ready("the bare loop", &self.tools.bench, arguments, &log)?;
        std::thread::sleep(Duration::from_secs(1));
        self.callees.reset()?;
        let before = bare.usage()?;
        std::thread::sleep(window);
        let spent = bare.usage()? - before;
        let heard = self.callees.heard()?;
        bare.end(Duration::from_secs(2));
        Ok((100.0 * spent.share(), json!({ "heard": heard })))
    }
}

/// Which figures of the same runs are asked for.
#[derive(Debug, Clone, Copy)]
pub(super) struct Wanted {
    pub(super) spacing: bool,
    pub(super) memory: bool,
}

/// So many calls, all up for [`WINDOW`].
fn upright(calls: u32) -> Load {
    let per_s = (f64::from(calls) / 4.0).clamp(50.0, 250.0);
    let climbing_s = f64::from(calls) / per_s;
    let prompt_s = climbing_s + RING_S + 1.0 + WINDOW.as_secs_f64() + 1.5;
    Load { calls, per_s, prompt_s }
}

/// The share of packets on time in a report of the media tool.
pub(super) fn in_time(heard: &Value) -> f64 {
    heard["in_time"].as_f64().unwrap_or(0.0)
}

/// Where a SIP peer that says nothing may be.
pub(super) fn silent_address() -> SocketAddr {
    SocketAddr::new(ENGINE, 9)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_steady_load_keeps_its_calls_up() {
        let load = Load::steady(300.0, 8.0, 1_000);
        assert!((load.per_s * (8.0 + RING_S) - 300.0).abs() < 1e-9);
        assert!(upright(2_000).prompt_s > 2_000.0 / 250.0 + WINDOW.as_secs_f64());
    }
}
