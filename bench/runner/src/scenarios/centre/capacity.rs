//! The most recorded queue calls that an engine carries at once with clean audio. Calls are added
//! in steps and stay up, so the result does not depend on how fast the engine sets them up.

use std::time::{Duration, Instant};

use anyhow::Result;
use serde_json::{Value, json};

use super::hotline::{Engine, Hotline};
use super::parties::HeldCalls;
use crate::harness::far_end::{FarEnd, MediaMode};
use crate::harness::usage::{Usage, cores};
use crate::harness::{RunLength, Tools};

const FIRST_STEP: u32 = 40;
/// The time for a call to pass the menu and reach its agent.
const CONNECT_TIME: Duration = Duration::from_secs(2);
const WINDOW: Duration = Duration::from_secs(3);
/// A packet that has not returned by then is lost.
const DRAIN_TIME: Duration = Duration::from_millis(200);
/// No step starts after this time.
const TIME_LIMIT: Duration = Duration::from_secs(110);
const MAX_LOSS: f64 = 0.001;
/// One packet's length for each pass through the engine.
const MAX_ROUND_TRIP_P99_MS: f64 = 40.0;
/// A generator that is later than this does not deliver a steady load.
const MAX_SENDER_LATENESS_P99_MS: f64 = 20.0;

pub(super) struct Capacity {
    pub(super) calls: u32,
    /// What prevented a higher result.
    pub(super) limit: &'static str,
    pub(super) detail: Value,
}

/// A number of calls with clean audio, and when it was measured.
struct Step {
    calls: u32,
    from_s: f64,
    to_s: f64,
}

pub(super) fn measure(tools: &Tools, engine: Engine<'_>, length: RunLength) -> Result<Capacity> {
    // Asterisk looks at every agent for each call, so it gets no more than it may need.
    let agents_per_core = if matches!(engine, Engine::Node(_)) { 800 } else { 300 };
    let agents = length.full_or_quick((agents_per_core * cores()).min(4_000), 60);
    let mut media = Media::start(tools)?;
    let hotline = Hotline::start(tools, engine, agents, Some(media.agents.media_address))?;
    let mut callers = hotline.hold_calls(media.callers.media_address)?;
    let mut windows = Vec::new();
    let (steps, mut limit) = climb(&mut callers, agents, |calls| {
        let window = media.measure(hotline.pid(), calls)?;
        windows.push(window.clone());
        Ok(window)
    })?;
    // Relieves an overloaded engine, so that it can end its calls.
    media.callers.send_command("hush")?;
    let placed = callers.hang_up()?;
    let records = hotline.records(placed)?;
    let whole_s: Vec<_> = records.iter().flatten().map(|recording| recording.whole_s).collect();
    let recorded = recorded_steps(&steps, &whole_s);
    if recorded.len() < steps.len() {
        limit = "recordings or CDRs";
    }
    let calls = recorded.last().map_or(0, |step| step.calls);
    Ok(Capacity { calls, limit, detail: json!({ "windows": windows, "recorded_s": whole_s }) })
}

/// Adds calls until the audio is not clean twice in a row. Returns the clean steps and the limit.
fn climb(
    callers: &mut HeldCalls,
    agents: u32,
    mut measure: impl FnMut(u32) -> Result<Value>,
) -> Result<(Vec<Step>, &'static str)> {
    let (start, mut steps, mut calls) = (Instant::now(), Vec::new(), FIRST_STEP);
    while start.elapsed() < TIME_LIMIT {
        callers.grow_to(calls)?;
        std::thread::sleep(CONNECT_TIME);
        let mut attempt = || anyhow::Ok((start.elapsed().as_secs_f64(), measure(calls)?));
        let (mut from_s, mut window) = attempt()?;
        if fault(&window).is_some() {
            (from_s, window) = attempt()?;
        }
        if let Some(fault) = fault(&window) {
            return Ok((steps, fault));
        }
        steps.push(Step { calls, from_s, to_s: from_s + WINDOW.as_secs_f64() });
        if calls == agents {
            return Ok((steps, "the benchmark's agents"));
        }
        let busy = number(&window, "engine_cores") + number(&window, "generator_cores");
        // Large steps only while no single thread can be near its limit.
        let added = match busy {
            ..0.4 => calls,
            0.4..0.8 => calls / 3,
            _ => calls / 10,
        };
        calls = agents.min(calls + added);
    }
    Ok((steps, "the benchmark's time"))
}

/// The callers' packet generator and the agents' echo.
struct Media<'a> {
    callers: FarEnd<'a>,
    agents: FarEnd<'a>,
}

impl<'a> Media<'a> {
    fn start(tools: &'a Tools) -> Result<Self> {
        let mut callers = FarEnd::start_named(tools, "caller-media", MediaMode::Talker)?;
        let mut agents = FarEnd::start_named(tools, "agent-media", MediaMode::Echo)?;
        for side in [&mut callers, &mut agents] {
            side.send_command("poll")?;
            side.raise_priority()?;
        }
        callers.send_command("talk")?;
        Ok(Self { callers, agents })
    }

    /// Measures one window. Returns the generator's report, with the CPU use added.
    fn measure(&mut self, engine_pid: u32, calls: u32) -> Result<Value> {
        let pids = [engine_pid, self.callers.pid(), self.agents.pid()];
        let usages = || pids.into_iter().map(Usage::from_pid).collect::<Result<Vec<_>>>();
        let dropped = |media: &Self| anyhow::Ok(media.callers.dropped()? + media.agents.dropped()?);
        let (dropped_before, before) = (dropped(self)?, usages()?);
        self.callers.reset()?;
        std::thread::sleep(WINDOW);
        self.callers.send_command("close")?;
        let after = usages()?;
        std::thread::sleep(DRAIN_TIME);
        let [engine, sender, echo] =
            [0, 1, 2].map(|index| (after[index] - before[index]).core_share());
        let mut window = self.callers.media_stats()?;
        window["calls"] = calls.into();
        window["engine_cores"] = engine.into();
        window["generator_cores"] = (sender + echo).into();
        window["generator_dropped"] = (dropped(self)? - dropped_before).into();
        eprintln!(
            "  {calls} calls: {:.2}% lost, p99 {:.1} ms; cores: engine {engine:.2}, generator {:.2}; {}",
            100.0 * loss(&window),
            number(&window, "round_trip_p99_ms"),
            sender + echo,
            fault(&window).map_or("clean".to_owned(), |fault| format!("not clean ({fault})")),
        );
        Ok(window)
    }
}

fn number(window: &Value, name: &str) -> f64 {
    window[name].as_f64().unwrap_or(f64::INFINITY)
}

fn loss(window: &Value) -> f64 {
    1.0 - number(window, "returned") / number(window, "sent").max(1.0)
}

/// Returns why a window is not clean.
fn fault(window: &Value) -> Option<&'static str> {
    if number(window, "late_p99_ms") > MAX_SENDER_LATENESS_P99_MS
        || window["generator_dropped"] != 0
    {
        Some("the generator")
    } else if window["streams"] != window["calls"] {
        Some("unanswered calls")
    } else if number(window, "round_trip_p99_ms") > MAX_ROUND_TRIP_P99_MS {
        Some("delay")
    } else {
        (loss(window) > MAX_LOSS).then_some("loss")
    }
}

/// Returns the steps up to whose end every call was recorded whole. Recordings do not name their
/// step, so they are counted: a step needs one per call that is whole for long enough.
fn recorded_steps<'a>(mut steps: &'a [Step], whole_s: &[f64]) -> &'a [Step] {
    while let [earlier @ .., last] = steps {
        let is_covered = |step: &Step| {
            let long_enough = whole_s.iter().filter(|whole_s| **whole_s >= last.to_s - step.from_s);
            long_enough.count() >= step.calls as usize
        };
        if steps.iter().all(is_covered) {
            break;
        }
        steps = earlier;
    }
    steps
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_broken_or_missing_recording_lowers_the_result() {
        let steps =
            [Step { calls: 1, from_s: 2.0, to_s: 5.0 }, Step { calls: 2, from_s: 7.0, to_s: 10.0 }];
        let cases: [(&[f64], usize); 4] =
            [(&[3.0, 8.0], 2), (&[3.0, 7.0], 1), (&[8.0], 1), (&[2.0, 2.0], 0)];
        for (whole_s, expected) in cases {
            assert_eq!(recorded_steps(&steps, whole_s).len(), expected, "{whole_s:?}");
        }
    }

    #[test]
    fn a_window_names_its_fault() {
        for (name, value, expected) in [
            ("returned", 1_499, None),
            ("returned", 1_498, Some("loss")),
            ("round_trip_p99_ms", 41, Some("delay")),
            ("streams", 9, Some("unanswered calls")),
            ("late_p99_ms", 21, Some("the generator")),
            ("generator_dropped", 1, Some("the generator")),
        ] {
            let mut window = json!({
                "calls": 10, "streams": 10, "sent": 1_500, "returned": 1_500,
                "round_trip_p99_ms": 6, "late_p99_ms": 1, "generator_dropped": 0,
            });
            window[name] = value.into();
            assert_eq!(fault(&window), expected, "{window}");
        }
    }
}
